// Why a task has failed, or the ones before it in its place, and what to do about it.
import type { Task } from "@swarmkit/proto/types";
import type { Reason } from "./explain-placement.ts";
import { formatAgo, formatSpan, toMs } from "./time.ts";

/** A task that has run for this long is over the failures of those before it, unless they took longer still. */
const recoveredMs = 10 * 60_000;

/** What to do by a task's last words; TASK and UPDATE stand for its id and for a command that changes its service. */
const remedies: readonly (readonly [RegExp, string])[] = [
  [
    /no space left on device|disk quota exceeded/i,
    "its node's disk is full: 'swarmctl node df' shows what uses the space, and 'docker image prune --all' on that node removes unused images",
  ],
  [
    /failed to mount local volume|mount device url/,
    "its node cannot mount the volume: check the volume's options (type, device, o), and that the node can reach the storage",
  ],
  [
    /network \S+ cannot be made here/,
    "see what the network asks for ('swarmctl network inspect'); its driver needs the host's kernel, and 'parent' a device of it",
  ],
  [
    /network \S+ is encrypted/,
    "make the network anew without '--opt encrypted', or have the service leave it ('UPDATE --network-rm')",
  ],
  [
    /--with-registry-auth|no basic auth credentials/,
    "'docker login' to its registry, then 'UPDATE --with-registry-auth'; or check the image's name",
  ],
  [
    /no such image|manifest|pull access denied|repository does not exist/i,
    "check the image's name ('UPDATE --image'), and that the node can pull it",
  ],
  [
    /out of memory/i,
    "allow it more memory ('UPDATE --limit-memory'), or see in 'swarmctl task logs TASK' what it did",
  ],
  [
    /non-zero exit \(137\)/,
    "it was killed: somebody did it, or it used more memory than it may ('--limit-memory')",
  ],
  [
    /non-zero exit \(12[67]\)/,
    "a command in it was not found, or is no program: 'swarmctl task logs TASK' may name it",
  ],
  [
    /unhealthy|before it became healthy/,
    "its health check failed: 'swarmctl task logs TASK' shows what it wrote",
  ],
  [
    /port is already allocated|address already in use|ports are not available/i,
    "something else on the node uses the port: end it, or publish another ('UPDATE --publish-rm' and '--publish-add')",
  ],
  [
    /bind source path does not exist|invalid mount config/i,
    "make that directory on each node where it may run, or mount another ('UPDATE --bind')",
  ],
  [
    /executable file not found|command not found|no such file or directory|permission denied/i,
    "check --command and the image",
  ],
  [/assigned node no longer meets constraints/, "it moves by itself, if there is a node for it"],
];

/** What a node says of a task while it starts it, and leaves there if that fails. */
const startingMessage = "starting";

export function explainFailure(task: Task): Reason {
  return { why: lastWords(task), remedy: adviseAfter(task) };
}

/**
 * What became of the tasks before this one in its place. One that fails again and again is nearly always found
 * between two attempts, where its own state says nothing.
 */
export function explainPast(task: Task, places: readonly Task[], nowMs: number): readonly Reason[] {
  const failures = findFailures(task, places, nowMs);
  return failures === undefined
    ? []
    : [{ why: describeFailures(failures, nowMs), remedy: adviseAfter(failures.last) }];
}

/** Failures of one place that are not over yet. */
export interface Failures {
  readonly count: number;
  readonly first: Task;
  readonly last: Task;
}

/** How the tasks before this one failed in its place; undefined when none did, or when it is over that. */
export function findFailures(
  task: Task,
  places: readonly Task[],
  nowMs: number,
): Failures | undefined {
  const failed = places
    .filter((other) => toMs(other.meta.createdAt) < toMs(task.meta.createdAt))
    .filter(({ status }) => status.state === "FAILED" || status.state === "REJECTED")
    .filter((other) => isAskedAlike(other, task))
    .sort((left, right) => endedMs(left) - endedMs(right));
  const [first] = failed;
  const last = failed.at(-1);
  if (first === undefined || last === undefined) return undefined;
  const isOver = nowMs - endedMs(last) > Math.max(recoveredMs, endedMs(last) - endedMs(first));
  if (task.status.state === "RUNNING" && isOver) return undefined;
  return { count: failed.length, first, last };
}

function describeFailures(failures: Failures, nowMs: number): string {
  const { count, last } = failures;
  if (count > 1) return `it ${describeLoop(failures, nowMs)}`;
  return `the task before it failed ${formatAgo(last.status.timestamp, nowMs)}${describeEnd(last)}`;
}

/** `has failed at least 6 times in 2 minutes, last with exit code 3`: managers keep only a slot's last few tasks. */
export function describeLoop({ count, first, last }: Failures, nowMs: number): string {
  const span = formatSpan(nowMs - endedMs(first)) || "1 second";
  return `has failed at least ${count} times in ${span}, last${describeEnd(last)}`;
}

/** A failure says nothing about a task that was asked for in another way since. */
function isAskedAlike(left: Task, right: Task): boolean {
  return JSON.stringify(left.spec) === JSON.stringify(right.spec);
}

function endedMs({ status }: Task): number {
  return toMs(status.timestamp);
}

function lastWords({ status }: Task): string {
  return status.err === "" ? status.message : status.err;
}

/** What follows "failed": ` with exit code 3`, or the words of its node. */
export function describeEnd(task: Task): string {
  const words = lastWords(task);
  const [, code, cause] = /non-zero exit \((\d+)\)(?:: (.*))?/.exec(words) ?? [];
  if (code === undefined) return `: ${words}`;
  return ` with exit code ${code}${cause === undefined ? "" : ` (${cause})`}`;
}

export function adviseAfter(task: Task): string {
  const { id, serviceAnnotations, status } = task;
  const words = lastWords(task);
  const known = remedies.find(([pattern]) => pattern.test(words))?.[1];
  // One that never ran has written nothing.
  const usual =
    status.state === "REJECTED" || status.message === startingMessage
      ? "its node refused it before it ran: change what it asks for ('UPDATE')"
      : "'swarmctl task logs TASK' shows what it wrote";
  return (known ?? usual)
    .replace("TASK", id)
    .replace("UPDATE", `swarmctl service update ${serviceAnnotations.name}`);
}
