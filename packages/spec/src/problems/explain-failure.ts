// Explains why a task or its predecessors in the slot failed, and suggests a fix.

import type { Node, Task } from "@swarmkit/proto/types";
import { isHostFailure } from "../fitness/index.ts";
import { isGatewayTask } from "../gateway/index.ts";
import { isAvailable, isInOvertime } from "../health.ts";
import { isWanted, restartCondition, restartDelay } from "../index.ts";
import { explainOtherDirectory } from "../local-data/directories.ts";
import { formatShellLine } from "../parse/shell-line.ts";
import { backOffOf } from "../releases/index.ts";
import { stackLabel } from "../stack/labels.ts";
import { advise, type Remedy } from "../text/action.ts";
import { nodeName } from "../text/names.ts";
import { formatPast, formatRelative, formatSpan, toMs } from "../text/time.ts";
import { wireTexts } from "../text/wire-texts.ts";
import type { Reason } from "./reason.ts";

/** A task that has run this long has recovered from earlier failures, unless those spanned a longer time. */
const recoveredMs = 10 * 60_000;
/** A task that follows several crashes must run at least this long before their advice is dropped. */
const provenMsMin = 60_000;
/** A restart delay this long is a schedule, so the task is meant to exit. */
export const scheduleDelayMsMin = 60_000;
/** Includes the container's startup. A task that exits with 0 after a longer time has done some work. */
const earlyExitMsMax = 30_000;

const portTaken = /port is already allocated|address already in use|ports are not available/i;

const rateLimited =
  /toomanyrequests|pull rate limit|(?:no such image|failed to resolve).*too many requests/i;
const loginRefused =
  /--with-registry-auth|no basic auth credentials|no such image: \S+ .*(?:unauthorized|denied:|: denied|403 forbidden|token has expired)/i;
const expiryAdvice = "if the stored credentials have expired, use a long-lived read-only token";

/**
 * Remedies by error message. LOGS is replaced by the command that prints the log, and UPDATE by the command that updates its service. Nodes
 * keep these phrases when they mask an error, so add a new one to swarmd's `task-text.ts` too.
 */
const remedies: readonly (readonly [RegExp, string])[] = [
  [
    /no space left on device|disk quota exceeded/i,
    "the node's disk is full: run 'swarmctl node df' to see what is using the space, and 'docker image prune --all' on that node to remove unused images",
  ],
  [/did not start within/, "repair the mount or the volume's storage on that node"],
  [
    /failed to mount local volume|mount device url/,
    "the node cannot mount the volume: check the volume's options (type, device, o), and that the node can reach the storage",
  ],
  [
    /its subnet overlaps a Docker network/,
    "give one of the two another subnet: recreate the swarm's network with a --subnet that no node uses, and choose such a range for new networks with 'swarmctl cluster update --default-addr-pool'",
  ],
  [
    /network \S+ cannot be made here/,
    "check the network's options ('swarmctl network inspect'); its driver needs support in the host's kernel, and 'parent' must be an interface of the host",
  ],
  [
    /network \S+ is encrypted/,
    "recreate the network without '--opt encrypted', or detach the service from it ('UPDATE --network-rm NETWORK')",
  ],
  [
    rateLimited,
    "the registry's pull rate limit is reached: wait until it resets, raise it with 'docker login' and --with-registry-auth, give the nodes a registry mirror, or use 'swarmctl image push'",
  ],
  [
    loginRefused,
    `run 'docker login' for the registry, then 'UPDATE --with-registry-auth'; or check the image name; ${expiryAdvice}`,
  ],
  [
    /no manager has blob/,
    "the managers lack this pushed image, as they do after a restore: push it again with 'swarmctl image push' or 'swarmctl stack deploy'",
  ],
  [
    /no such image|manifest|pull access denied|repository does not exist/i,
    "check the image name ('UPDATE --image IMAGE'), and that the node can pull it",
  ],
  [
    /out of memory/i,
    "raise the memory limit ('UPDATE --limit-memory SIZE'), or set one if the whole node ran out",
  ],
  [
    /non-zero exit \(137\)|exited \(137\) before/,
    "the container was killed, either manually or for exceeding its memory limit ('--limit-memory')",
  ],
  [
    /non-zero exit \(12[67]\)|exited \(12[67]\) before/,
    "a command was not found or is not executable: check LOGS for its name",
  ],
  [/before it became healthy/, "the program exited during its startup: run LOGS to see why"],
  [/unhealthy/, "the health check failed: run LOGS to see the logs"],
  [
    /did not accept connections/,
    "run LOGS to see whether it listens on that port, and on all addresses; if it only needs longer to start, give it a health check",
  ],
  [
    portTaken,
    "another process on the node is using the port: stop it, or publish another port ('UPDATE --publish-rm OLD --publish-add NEW')",
  ],
  [
    /bind source path is not on its disk/,
    "mount that disk or share on the task's node; to write to the directory below the mount point instead, run 'swarmctl volume choose PATH --node NODE --force'",
  ],
  [
    /bind source path is not on its export/,
    "mount the export with the files on the task's node, by the same server address; to continue without those files, on the node's own export, run 'swarmctl volume choose PATH --node NODE --force'",
  ],
  [
    /bind source path is not the file/,
    "if it is a configuration file, mount it with :ro; otherwise mount its disk or move the original directory back, or accept the new file with 'swarmctl volume choose PATH --node NODE'",
  ],
  [
    /bind source path (?:does not exist|is empty|is not)|invalid mount config/i,
    "if that path has had data, mount its share or disk on the task's node, bring back the node that has it ('swarmctl volume ls --local' names the node), or restore it; if the project's directory was renamed, deploy it with 'swarmctl stack deploy --home NODE:DIRECTORY'; to start without that data, create the directory on the task's node with any file in it, and accept it with 'swarmctl volume choose PATH --node NODE'",
  ],
  [
    /executable file not found|command not found|no such file or directory|permission denied/i,
    "check that the image has the command, or change it ('UPDATE --command COMMAND')",
  ],
  [
    /assigned node no longer meets constraints/,
    "the task is rescheduled automatically if an eligible node exists",
  ],
];

/** Starts the errors that concern a sidecar or a step. The usual remedies would change the main container. */
const memberPrefix = /^(sidecar|step) ([\w.-]+): /;

/** The status message of a starting task. It stays in place if the start fails. */
export const startingMessage = "starting";

/** Whether a task that is meant to keep running exited with 0 right after its start, as a daemon does when it forks. */
export function hasExitedEarly(task: Task): boolean {
  if (task.status.state !== "COMPLETE" || task.jobIteration !== undefined) return false;
  const delayMs = restartDelay(task);
  if (restartCondition(task) !== "ANY" || delayMs >= scheduleDelayMsMin) return false;
  return endedMs(task) - toMs(task.meta.createdAt) - delayMs < earlyExitMsMax;
}

export function explainFailure(task: Task): Reason {
  const why = hasExitedEarly(task)
    ? "it exited with code 0 right after its start"
    : lastWords(task);
  return { why, ...findRemedy(task) };
}

/** A failed `pre_stop` step does not fail its task. */
export function explainStopFailure(task: Task): readonly Reason[] {
  const { err, state } = task.status;
  const isStopped = state === "SHUTDOWN" || state === "COMPLETE";
  return isStopped && memberPrefix.test(err) ? [{ why: err, ...findRemedy(task) }] : [];
}

/**
 * Explains the failures of earlier tasks in the slot. A crash-looping slot is usually observed between two attempts,
 * when its current task shows no error.
 */
export function explainPast(
  task: Task,
  places: readonly Task[],
  nowMs: number,
  nodes: readonly Node[] = [],
): readonly Reason[] {
  const failures = findFailures(task, places, nowMs);
  if (failures === undefined) return [];
  // The remedy may concern the failed task's node, which the reader would take for the current one.
  const { nodeId } = failures.last;
  const other = ![nodeId, ""].includes(task.nodeId) && nodes.find(({ id }) => id === nodeId);
  const why = `${other ? `on ${nodeName(other)}, ` : ""}${describeFailures(failures, nowMs)}`;
  if (hasOvercome(task, failures, nowMs))
    return [{ why, remedy: "no action is needed unless it fails again" }];
  return [{ why, ...findRemedy(failures.last) }];
}

/** Whether the task runs, and is not just between two crashes. The advice about the failures is then out of date. */
export function hasOvercome({ status }: Task, { count, last }: Failures, nowMs: number): boolean {
  if (!isAvailable(status)) return false;
  if (last.status.state === "REJECTED" || last.status.message === startingMessage) return true;
  // The next crash of a loop may take somewhat longer than the last one.
  const lifeMs = endedMs(last) - toMs(last.meta.createdAt);
  const proofMs =
    count > 1 ? Math.max(provenMsMin, 2 * lifeMs) : lifeMs < provenMsMin ? 2 * lifeMs : 0;
  return nowMs - toMs(status.timestamp) >= proofMs;
}

/** The recent failures of one slot. */
export interface Failures {
  readonly count: number;
  readonly first: Task;
  readonly last: Task;
  /** Set if the leader counts the crashes, in which case `count` is exact. 0 once the next attempt has started. */
  readonly retryAtMs?: number;
}

/** Finds the failures of earlier tasks in the slot. Undefined if there are none or the task has recovered. */
export function findFailures(
  task: Task,
  places: readonly Task[],
  nowMs: number,
): Failures | undefined {
  const backOff = backOffOf(task);
  // With back-off, a task that exits with 0 and is restarted has crashed too.
  const states = ["FAILED", "REJECTED", ...(backOff === undefined ? [] : ["COMPLETE"])];
  const failed = places
    .filter((other) => toMs(other.meta.createdAt) < toMs(task.meta.createdAt))
    .filter((other) => states.includes(other.status.state) || hasExitedEarly(other))
    .filter((other) => isAskedAlike(other, task) && !isHostFailure(other.status))
    .filter((other) => !hasFollowedData(other) && !wireTexts.newerData.parse(lastWords(other)))
    .sort((left, right) => endedMs(left) - endedMs(right));
  const [first] = failed;
  const last = failed.at(-1);
  if (first === undefined || last === undefined) return undefined;
  // This task then replaces one that has not failed, as in a move. After a start-first update, a slot can have two loops.
  const others = places.filter((other) => !isWanted(other) && !failed.includes(other));
  const hasTaskBetween = others.some(
    ({ meta }) =>
      toMs(meta.createdAt) > toMs(last.meta.createdAt) &&
      toMs(meta.createdAt) < toMs(task.meta.createdAt),
  );
  if (hasTaskBetween) return undefined;
  const isOver = nowMs - endedMs(last) > Math.max(recoveredMs, endedMs(last) - endedMs(first));
  if (task.status.state === "RUNNING" && isOver) return undefined;
  if (backOff === undefined || backOff.crashes === 0) return { count: failed.length, first, last };
  const retryAtMs = task.desiredState === "READY" ? toMs(task.meta.createdAt) + backOff.delayMs : 0;
  return { count: backOff.crashes, first, last, retryAtMs };
}

function describeFailures(failures: Failures, nowMs: number): string {
  const { count, last } = failures;
  if (count > 1) return `it ${describeLoop(failures, nowMs)}`;
  return `the previous task failed ${formatPast(last.status.timestamp, nowMs)}${describeEnd(last)}`;
}

/**
 * For example `has failed at least 6 times in 2 minutes, most recently with exit code 3`. The count is a lower bound, because
 * task history is limited, unless the service has restart back-off.
 */
export function describeLoop({ count, first, last, retryAtMs }: Failures, nowMs: number): string {
  if (retryAtMs !== undefined) {
    const next =
      retryAtMs === 0 ? "" : ` (next attempt ${formatRelative(Math.max(retryAtMs, nowMs), nowMs)})`;
    return `has crashed ${count} times in a row, most recently${describeEnd(last)}${next}`;
  }
  const span = formatSpan(nowMs - endedMs(first)) || "1 second";
  return `has failed at least ${count} times in ${span}, most recently${describeEnd(last)}`;
}

/** A failure is relevant only if the task had the same spec. */
function isAskedAlike(left: Task, right: Task): boolean {
  return JSON.stringify(left.spec) === JSON.stringify(right.spec);
}

/** The leader ends a task whose volume or directory is not the chosen copy. */
function hasFollowedData(task: Task): boolean {
  return lastWords(task).startsWith("the current copy of ");
}

function endedMs({ status }: Task): number {
  return toMs(status.timestamp);
}

function lastWords({ status }: Task): string {
  return status.err === "" ? status.message : status.err;
}

/** Returns the text after "failed": ` with exit code 3`, or the node's error message. */
export function describeEnd(task: Task): string {
  if (task.status.state === "COMPLETE") return " with exit code 0";
  const words = lastWords(task);
  if (words === "") return " without an error message";
  const [, code, cause] = /non-zero exit \((\d+)\)(?:: (.*))?/.exec(words) ?? [];
  if (code === undefined || memberPrefix.test(words))
    return `: ${memberPrefix.test(words) ? words : shortenPortError(words).replace(/^task: /, "")}`;
  return ` with exit code ${code}${cause === undefined ? "" : ` (${cause})`}`;
}

/** Names the missing setting if the program may be sound, but runs once. Compose needs none. */
export function suggestSetting(task: Task): string | undefined {
  const { err, message } = task.status;
  const isOfStack = stackLabel in task.serviceAnnotations.labels;
  if (hasExitedEarly(task)) {
    const once = isOfStack
      ? 'set restart: "no" in the Compose file, in place of any deploy.restart_policy'
      : "create the service as a job ('--mode replicated-job')";
    return `if the command is meant to run once, ${once}; otherwise, keep it in the foreground`;
  }
  if (message !== startingMessage || isHostFailure(task.status)) return undefined;
  if (err.includes("exited (0) before it became healthy")) {
    const key = isOfStack ? "healthcheck: {disable: true}" : "--no-healthcheck";
    return `if the command is meant to exit, turn off its health check with ${key}`;
  }
  return undefined;
}

/** Follows other advice, because a health check that has never passed more often means a broken version than a slow one. */
export function suggestStartPeriod({ serviceAnnotations, status }: Task): string | undefined {
  const isOfStart = status.message === startingMessage || isInOvertime(status);
  if (!isOfStart || isHostFailure(status) || !status.err.includes("unhealthy ")) return undefined;
  const isOfStack = stackLabel in serviceAnnotations.labels;
  const key = isOfStack ? "healthcheck.start_period in the Compose file" : "--health-start-period";
  return `if the program only needs longer to start, set ${key} to more than its startup time`;
}

/** Reduces the engine's long error about a host port to its cause. Returns other errors unchanged. */
export function shortenPortError(error: string): string {
  const port = /(?:\d\.\d+|\]|::):(\d+)/.exec(error)?.[1];
  const cause = portTaken.exec(error)?.[0];
  return port && cause ? `cannot publish port ${port}: ${cause}` : error;
}

export function isPortTaken(task: Task): boolean {
  return portTaken.test(lastWords(task));
}

export function adviseAfter(task: Task): string {
  return findRemedy(task).remedy;
}

/** Returns what to do about a failed task. */
export function findRemedy(task: Task): Remedy {
  const { id, nodeId, serviceAnnotations, status } = task;
  if (isHostFailure(status))
    return advise(
      { kind: "inspect-node", name: nodeId },
      (it) => `the service is not at fault: run ${it} to see whether its node has recovered`,
    );
  const special = adviseOnSpecialCase(task);
  if (special !== undefined) return { remedy: special };
  const period = suggestStartPeriod(task);
  if (period !== undefined)
    return advise(
      { kind: "task-logs", name: id },
      (it) => `run ${it} to see why its health check has never passed; ${period}`,
    );
  // A task that never ran has no logs.
  const usual =
    status.state === "REJECTED" || status.message === startingMessage
      ? "the node rejected the task before it started: fix the service's settings ('UPDATE')"
      : "run LOGS to see the logs";
  const known = remedies.find(([pattern]) => pattern.test(lastWords(task)))?.[1] ?? usual;
  const logs = advise({ kind: "task-logs", name: id }, (it) =>
    known
      .replace("LOGS", it)
      .replace("UPDATE", `swarmctl service update ${serviceAnnotations.name}`),
  );
  return /^[^']*LOGS/.test(known) ? logs : { remedy: logs.remedy };
}

function adviseOnSpecialCase(task: Task): string | undefined {
  const { id } = task;
  const words = lastWords(task);
  const [, kind, name] = memberPrefix.exec(words) ?? [];
  if (name !== undefined) return adviseOnMember(task, kind === "step", name);
  if (isGatewayTask(task) && isPortTaken(task))
    return "stop the process or container that uses the port, or run 'swarmctl gateway enable --http-port PORT --https-port PORT'";
  const [, emptied] = wireTexts.dataEmptied.parse(words) ?? [];
  if (emptied !== undefined) {
    const choose = formatShellLine([
      "swarmctl",
      "volume",
      "choose",
      emptied,
      "--node",
      task.nodeId,
    ]);
    return `mount its disk or put the files back, or restore a backup; to start without the files, run '${choose} --force'`;
  }
  if (wireTexts.newerData.parse(words))
    return "the service is not at fault: the task was stopped because the restored service is older than its data";
  const setting = suggestSetting(task);
  if (setting !== undefined) return `${setting}; run 'swarmctl task logs ${id}' to see the logs`;
  if (hasFollowedData(task))
    return `wait for its replacement, which needs that node; if it does not start, run 'swarmctl task why ${task.serviceAnnotations.name}'`;
  return undefined;
}

/** Returns the remedy if the node has rejected the task because its data is replaced, missing or emptied. */
export function adviseOnHostData(task: Task): string | undefined {
  const words = lastWords(task);
  const [, kind, path] =
    /^bind source path is .*?not the (file|directory) [^:]*: (.+)/.exec(words) ?? [];
  if (path !== undefined) {
    const place = { hostname: task.nodeId, identity: "", isFile: kind === "file", path };
    return explainOtherDirectory(place).remedy;
  }
  const isLost =
    wireTexts.dataEmptied.parse(words) !== undefined ||
    words.includes("bind source path does not exist");
  return isLost ? adviseAfter(task) : undefined;
}

function adviseOnMember(task: Task, isStep: boolean, name: string): string {
  const { id, status } = task;
  const error = status.err.replace(memberPrefix, "").replace(/( with output|container): .*/s, "");
  if (error === "exited (0)")
    return `if ${name} is meant to exit, give it restart: "no" in the Compose file, and deploy again`;
  if (loginRefused.test(error) && !rateLimited.test(error))
    return `run 'docker login' for the registry, and deploy again with --with-registry-auth; or check the image name; ${expiryAdvice}`;
  const general = remedies.find(([pattern]) => pattern.test(error))?.[1];
  if (general !== undefined && !/UPDATE|LOGS/.test(general)) return general;
  const fix = `fix ${name} in the Compose file, and deploy again`;
  const hasLog = /^(?:exited|unhealthy)/.test(error) && (!isStep || name.includes(".pre_start."));
  if (!hasLog) return fix;
  const check = `check 'swarmctl task logs --container ${name} ${id}', or ${fix}`;
  return [suggestSetting(task), check, suggestStartPeriod(task)].filter(Boolean).join("; ");
}
