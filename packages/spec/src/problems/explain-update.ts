// Explains a service update that was paused or rolled back.

import type { Service, Task } from "@swarmkit/proto/types";
import { listStackRevisions } from "../deployments/records.ts";
import { isEqual, isTaskDirty, isUpdatePaused } from "../index.ts";
import { hasStarted } from "../local-data/index.ts";
import { adviseOnReason, parseReasons } from "../placement/index.ts";
import {
  findHoldReason,
  findHookObstacle,
  revisionRecords,
  type StackRecord,
} from "../releases/index.ts";
import { listUpdatedWriters, listWrites } from "../releases/update-rules.ts";
import { stackOf } from "../stack/index.ts";
import { listRecords, type SwarmState } from "../swarm-state.ts";
import { type Action, advise, keepAction, type Remedy } from "../text/action.ts";
import { nameSome } from "../text/names.ts";
import { formatPast, toMs } from "../text/time.ts";
import { describeEnd, findRemedy, hasExitedEarly } from "./explain-failure.ts";
import type { Reason } from "./reason.ts";
import { phaseOf } from "./task-phase.ts";

/** A rollback starts right after the failure that triggers it. Older failures belong to earlier updates. */
const failureLeadMsMax = 60_000;
/** For this long after an update, the new version is the likeliest cause of a crash. */
const suspectMsMax = 60 * 60_000;

/**
 * Returns at most one reason. `tasks` must include all of the service's tasks, because the update may have failed in any
 * slot. `history` is that of the service's stack, if the caller has it.
 */
export function explainUpdate(
  service: Service,
  tasks: readonly Task[],
  nowMs: number,
  history?: readonly StackRecord[],
): readonly Reason[] {
  const { completedAt, message = "", state } = service.updateStatus ?? {};
  const { name } = service.spec.annotations;
  const hold = findHoldReason(service);
  if (hold !== undefined && hold !== "canary-failed") {
    const why = hold === "promotion" ? "update paused until the canaries are promoted" : message;
    const remedy = adviseOnPause(service);
    const kind = hold === "promotion" ? "promote" : hold === "paused" ? "resume" : "job-logs";
    return [{ why, remedy, ...keepAction({ remedy, action: { kind, name } }) }];
  }
  if (state !== "PAUSED" && !state?.startsWith("ROLLBACK")) return [];
  const failed = findFailedInUpdate(service, tasks);
  const end = failed && `failed${describeEnd(failed)}`;
  if (state === "PAUSED") {
    const why = end ? `the new version ${end}` : message || "update paused";
    const back = adviseOnFailure(service, tasks, chooseRollback(service, history));
    // The reports quote the log, so only the advice for a known cause is added.
    const own = failed && findRemedy(failed);
    const fix =
      own === undefined || own.action?.kind === "task-logs"
        ? ""
        : `; before the next attempt: ${own.remedy}`;
    return [{ why, ...back, remedy: back.remedy + fix }];
  }
  const next = failed
    ? findRemedy(failed)
    : advise({ kind: "list-tasks", name }, (run) => `run ${run} to see the tasks of both versions`);
  if (state === "ROLLBACK_PAUSED")
    return [{ why: end ? `the restored version ${end}` : message || "rollback paused", ...next }];
  const rollback =
    state === "ROLLBACK_STARTED"
      ? "is being rolled back"
      : `was rolled back ${formatPast(completedAt, nowMs)}`.trimEnd();
  const what = `the last update of ${name} ${rollback}`;
  if (end) return [{ why: `${what}: the new version ${end}`, ...next }];
  return [{ why: state === "ROLLBACK_STARTED" ? `${what}: ${message}` : what, ...next }];
}

/** An update succeeds if its tasks crash only after the monitor period. `crash` explains a task that has failed since. */
export function blameUpdate(
  crash: Reason,
  service: Service,
  tasks: readonly Task[],
  nowMs: number,
): Reason {
  const { previousSpec, spec, updateStatus } = service;
  const { completedAt, state } = updateStatus ?? {};
  const isSuspect =
    state === "COMPLETED" &&
    nowMs - toMs(completedAt) < suspectMsMax &&
    previousSpec !== undefined &&
    !isEqual(previousSpec.task.container, spec.task.container);
  // A known cause has better advice.
  if (!isSuspect || crash.action?.kind !== "task-logs") return crash;
  const why = `${crash.why}; the service was updated ${formatPast(completedAt, nowMs)}`;
  return { why, ...adviseOnFailure(service, tasks, chooseRollback(service, undefined)) };
}

export function isPausedByFailure(service: Service): boolean {
  return isUpdatePaused(service) && (findHoldReason(service)?.endsWith("-failed") ?? true);
}

/** Whether a failure, and not a user, has paused or rolled back the latest update. */
export function hasUpdateFailed(service: Service, state: SwarmState): boolean {
  if (isUpdatePaused(service)) return isPausedByFailure(service);
  if (!service.updateStatus?.state.startsWith("ROLLBACK")) return false;
  const revisions = [...listRecords(state, revisionRecords, `${service.id}/`).values()];
  const [latest] = revisions.sort((left, right) => right.number - left.number);
  return latest?.nextCause === "automatic rollback";
}

/** For the action of a failed update. Empty if a rollback of the stack would also undo the update of another service that has data. */
export function readStackHistory(service: Service, state: SwarmState): readonly StackRecord[] {
  const stack = isPausedByFailure(service) ? stackOf(service) : undefined;
  if (stack === undefined) return [];
  const isSafe = listUpdatedWriters(state, stack).every(({ id }) => id === service.id);
  return isSafe ? listStackRevisions(state, stack) : [];
}

/** A new version that has started may have migrated its data, so only the user can tell whether a rollback is safe. */
export function adviseOnFailure(
  service: Service,
  tasks: readonly Task[],
  rollback: Action,
): Remedy {
  const writes = [service.spec, service.previousSpec ?? []].flat().flatMap(listWrites);
  const data = [...new Set(writes.map(({ source }) => source))];
  const newest = tasks.filter((task) => hasCurrentSpec(service, task));
  if (data.length === 0 || (newest.length > 0 && !newest.some(mayHaveRun))) return advise(rollback);
  // Without the action, no UI offers the rollback as one click.
  const { remedy } = advise(
    rollback,
    (run) =>
      `decide whether the previous version can still read ${nameSome(data)}, which the new one may have changed: if so, run ${run}; if not, deploy a fix`,
  );
  return { remedy };
}

function mayHaveRun(task: Task): boolean {
  return hasStarted(task) || Boolean(task.status.container?.containerId);
}

function chooseRollback(service: Service, history: readonly StackRecord[] | undefined): Action {
  const name = stackOf(service);
  const own = { kind: "rollback", name: service.spec.annotations.name } as const;
  if (name === undefined || history === undefined) return own;
  const latest = history.at(-1);
  const good = history.findLast(({ outcome }) => outcome === "deployed");
  // If the last deployment has succeeded, the failed update was of this service alone.
  if (good === undefined || good === latest) return own;
  // Without a revision, the command would repeat a rollback that has failed.
  const isRepeated = latest?.cause.startsWith("rollback") === true;
  return { kind: "rollback-stack", name, ...(isRepeated && { revision: good.number }) };
}

export function adviseOnPause(service: Service): string {
  const { name } = service.spec.annotations;
  const hold = findHoldReason(service);
  const run = (verb: string): string => `'swarmctl ${verb} ${name}'`;
  const stack = stackOf(service);
  const stackBack = `'swarmctl stack rollback ${stack}'`;
  if (hold === "staged")
    return `unless a deployment is running, run 'swarmctl stack deploy' again, or ${stackBack}`;
  const fix = `apply a fix with ${run("service update")}`;
  if (hold === "hook" || hold === "hook-failed") {
    const obstacle = findHookObstacle(service.updateStatus?.message ?? "");
    if (obstacle === undefined) return `run ${run("job logs")} to see the hook's output`;
    const reason = parseReasons(obstacle).find(({ code }) => code !== undefined);
    const update = `swarmctl service update ${name}`;
    const remedy = reason ? adviseOnReason(reason, update) : `resolve that, or ${fix}`;
    return hold === "hook" ? remedy : `${remedy}; '${update} --force' runs the hook again`;
  }
  const next =
    hold === "promotion"
      ? `run ${run("service promote")}`
      : hold === "paused"
        ? `run ${run("service resume")}`
        : fix;
  // An update without a hook or canaries may be a stack rollback, which the command repeats unless it has --to.
  const back =
    hold === undefined || hold === "paused"
      ? `find the last deployed revision with 'swarmctl stack history ${stack}', and run 'swarmctl stack rollback ${stack} --to REVISION'`
      : `run ${stackBack}`;
  const whole = stack === undefined ? "" : `; to undo a deployment of the stack, ${back}`;
  return `${next}, or run ${run("service rollback")}${whole}`;
}

/** Returns the latest failure of the version that has paused the update, or has been rolled back. */
export function findFailedInUpdate(service: Service, tasks: readonly Task[]): Task | undefined {
  if (findHoldReason(service) === "hook-failed") return undefined;
  const endedMs = ({ status }: Task): number => toMs(status.timestamp);
  return tasks
    .filter((task) => phaseOf(task) === "failed" || hasExitedEarly(task))
    .filter((task) => endedMs(task) >= toMs(service.updateStatus?.startedAt) - failureLeadMsMax)
    .filter((task) => hasCurrentSpec(service, task) === isUpdatePaused(service))
    .sort((left, right) => endedMs(right) - endedMs(left))[0];
}

export function hasCurrentSpec(service: Service, task: Task): boolean {
  return !isTaskDirty(service, task, undefined);
}
