// Explains a service update that was paused or rolled back.

import type { Service, Task } from "@swarmkit/proto/types";
import { deploymentRecords, listStackRevisions } from "../deployments/records.ts";
import { isAvailable, isInOvertime } from "../health.ts";
import { isEqual, isTaskDirty, isUpdatePaused, isWanted, shortenImageName } from "../index.ts";
import { adviseOnReason, parseReasons } from "../placement/index.ts";
import { findHoldReason, findHookObstacle, revisionRecords } from "../releases/index.ts";
import { listWrites } from "../releases/update-rules.ts";
import { stackOf } from "../stack/labels.ts";
import { findRecord, listRecords, type SwarmState, toSwarmState } from "../swarm-state.ts";
import { advise, keepAction } from "../text/action.ts";
import { nameSome, serviceName } from "../text/names.ts";
import { formatPast, toMs } from "../text/time.ts";
import { wireTexts } from "../text/wire-texts.ts";
import { describeEnd, findRemedy, hasExitedEarly, suggestStartPeriod } from "./explain-failure.ts";
import { describeOvertime } from "./explain-health-check.ts";
import type { Reason } from "./reason.ts";
import { phaseOf } from "./task-phase.ts";
import { adviseWayBack, chooseWayBack, listServices, type WayBack } from "./way-back.ts";

/** A rollback starts right after the failure that triggers it. Older failures belong to earlier updates. */
const failureLeadMsMax = 60_000;
/** For this long after an update, the new version is the likeliest cause of a crash. */
const suspectMsMax = 60 * 60_000;

/**
 * Returns at most one reason. `tasks` must include all of the service's tasks, because the update may have failed in any
 * slot.
 */
export function explainUpdate(
  service: Service,
  tasks: readonly Task[],
  nowMs: number,
  wayBack: WayBack = chooseWithoutHistory(service, tasks),
  isRollback: boolean = service.updateStatus?.state === "ROLLBACK_PAUSED",
): readonly Reason[] {
  const { completedAt, message = "", state } = service.updateStatus ?? {};
  const { name } = service.spec.annotations;
  const hold = findHoldReason(service);
  if (hold !== undefined && hold !== "canary-failed") {
    const why = hold === "promotion" ? "update paused until the canaries are promoted" : message;
    const remedy = adviseOnPause(service, wayBack);
    const kind = hold === "promotion" ? "promote" : hold === "paused" ? "resume" : "job-logs";
    return [{ why, remedy, ...keepAction({ remedy, action: { kind, name } }) }];
  }
  if (state !== "PAUSED" && !state?.startsWith("ROLLBACK")) return [];
  const failed = findFailedInUpdate(service, tasks);
  const end = failed && `failed${describeEnd(failed)}`;
  if (isUpdatePaused(service)) {
    const [version, change] = isRollback ? ["restored", "rollback"] : ["new", "update"];
    if (!failed && hasPassedLate(message, tasks)) {
      const why = `the ${version} version has passed its health check, but only after the ${change} had paused`;
      return [{ why, ...advise({ kind: "resume", name }, (run) => `run ${run} to finish it`) }];
    }
    const isLate = failed !== undefined && isInOvertime(failed.status) && isWanted(failed);
    const image = shortenImageName(service.spec.task.container?.image ?? "");
    const outcome = isLate ? `(${image}) ${describeOvertime(failed, nowMs)}` : end;
    const why = outcome ? `the ${version} version ${outcome}` : message || `${change} paused`;
    const back = adviseWayBack(wayBack);
    if (back === undefined) return [{ why, ...adviseOnDeadEnd(service, failed) }];
    // The reports quote the log, so only the advice for a known cause is added.
    const own = failed && !isLate ? findRemedy(failed) : undefined;
    const fix =
      failed && own?.action?.kind === "task-logs" ? suggestStartPeriod(failed) : own?.remedy;
    return [
      { why, ...back, remedy: back.remedy + (fix ? `; before the next attempt: ${fix}` : "") },
    ];
  }
  const next = adviseOnCause(service, failed);
  const rollback =
    state === "ROLLBACK_STARTED"
      ? "is being rolled back"
      : `was rolled back ${formatPast(completedAt, nowMs)}`.trimEnd();
  const what = `the last update of ${name} ${rollback}`;
  if (end) return [{ why: `${what}: the new version ${end}`, ...next }];
  return [{ why: state === "ROLLBACK_STARTED" ? `${what}: ${message}` : what, ...next }];
}

/** An automatic rollback covers one service, and leaves the others of its deployment on the new version. */
export function withRestOfStack(reason: Reason, service: Service, state: SwarmState): Reason {
  const stack = stackOf(service);
  if (stack === undefined || service.updateStatus?.state !== "ROLLBACK_COMPLETED") return reason;
  // If the last deployment has succeeded, the failed update was of this service alone.
  if (listStackRevisions(state, stack).at(-1)?.outcome === "deployed") return reason;
  const { startedAt = Infinity } = findRecord(state, deploymentRecords, stack) ?? {};
  const isUpdated = ({ updateStatus }: Service): boolean =>
    toMs(updateStatus?.startedAt) >= startedAt;
  const others = listServices(state, stack)
    .filter((it) => isUpdated(it) && it.updateStatus?.state === "COMPLETED")
    .map(serviceName);
  if (!isUpdated(service) || others.length === 0) return reason;
  const why = `${reason.why}; ${nameSome(others)} ${others.length > 1 ? "keep" : "keeps"} the new version`;
  const wayBack = chooseWayBack(state, { service, stack });
  const back =
    wayBack.action?.kind === "rollback-stack" &&
    adviseWayBack(wayBack, (run) => `run ${run} to undo the whole deployment`);
  return back
    ? { why, ...back, remedy: `${back.remedy}; before the next attempt: ${reason.remedy}` }
    : { ...reason, why };
}

function hasPassedLate(message: string, tasks: readonly Task[]): boolean {
  const blamed = tasks.find(({ id }) => id === wireTexts.parseFailedTask(message));
  return !!wireTexts.startOverdue.parse(message) && !!blamed && isAvailable(blamed.status);
}

function adviseOnCause({ spec }: Service, failed: Task | undefined): Omit<Reason, "why"> {
  const list = { kind: "list-tasks", name: spec.annotations.name } as const;
  return failed
    ? findRemedy(failed)
    : advise(list, (run) => `run ${run} to see the tasks of both versions`);
}

/** No earlier version is left to return to, as after a rollback that has failed too. */
function adviseOnDeadEnd(service: Service, failed: Task | undefined): Omit<Reason, "why"> {
  const cause = adviseOnCause(service, failed);
  const data =
    listWrites(service.spec).length > 0
      ? "; if a later version has migrated the data, deploy one that can read it, or restore a backup"
      : "";
  return { ...cause, remedy: cause.remedy + data };
}

function chooseWithoutHistory(service: Service, tasks: readonly Task[]): WayBack {
  return chooseWayBack(toSwarmState({ task: tasks }), { service });
}

/** An update succeeds if its tasks crash only after the monitor period. `crash` explains a task that has failed since. */
export function blameUpdate(
  crash: Reason,
  service: Service,
  state: SwarmState,
  nowMs: number,
): Reason {
  const { previousSpec, spec, updateStatus } = service;
  const completedAt = updateStatus?.completedAt;
  const isSuspect =
    updateStatus?.state === "COMPLETED" &&
    nowMs - toMs(completedAt) < suspectMsMax &&
    previousSpec !== undefined &&
    !isEqual(previousSpec.task.container, spec.task.container);
  // A known cause has better advice.
  if (!isSuspect || crash.action?.kind !== "task-logs") return crash;
  const why = `${crash.why}; the service was updated ${formatPast(completedAt, nowMs)}`;
  return { why, ...(adviseWayBack(chooseWayBack(state, { service })) ?? { remedy: crash.remedy }) };
}

export function isPausedByFailure(service: Service): boolean {
  return isUpdatePaused(service) && (findHoldReason(service)?.endsWith("-failed") ?? true);
}

/** Whether a failure, and not a user, has paused or rolled back the latest update. */
export function hasUpdateFailed(service: Service, state: SwarmState): boolean {
  if (isUpdatePaused(service)) return isPausedByFailure(service);
  if (!service.updateStatus?.state.startsWith("ROLLBACK")) return false;
  return findCause(service, state) === "automatic rollback";
}

/** A rollback to a chosen revision, or of a whole stack, has the status of an ordinary update. */
export function isRestored(service: Service, state: SwarmState): boolean {
  return (
    service.updateStatus?.state === "ROLLBACK_PAUSED" ||
    findCause(service, state).includes("rollback to ")
  );
}

function findCause({ id }: Service, state: SwarmState): string {
  const revisions = [...listRecords(state, revisionRecords, `${id}/`).values()];
  return revisions.sort((left, right) => right.number - left.number)[0]?.nextCause ?? "";
}

export function adviseOnPause(
  service: Service,
  wayBack: WayBack = chooseWithoutHistory(service, []),
): string {
  const { name } = service.spec.annotations;
  const hold = findHoldReason(service);
  const run = (verb: string): string => `'swarmctl ${verb} ${name}'`;
  const orBack = (next: string): string =>
    [next, adviseWayBack(wayBack)?.remedy ?? []].flat().join(", or ");
  if (hold === "staged")
    return orBack("unless a deployment is running, run 'swarmctl stack deploy' again");
  const fix = `apply a fix with ${run("service update")}`;
  if (hold === "hook" || hold === "hook-failed") {
    const obstacle = findHookObstacle(service.updateStatus?.message ?? "");
    if (obstacle === undefined) return `run ${run("job logs")} to see the hook's output`;
    const reason = parseReasons(obstacle).find(({ code }) => code !== undefined);
    const update = `swarmctl service update ${name}`;
    const remedy = reason ? adviseOnReason(reason, update) : `resolve that, or ${fix}`;
    return hold === "hook" ? remedy : `${remedy}; '${update} --force' runs the hook again`;
  }
  if (hold === "promotion") return orBack(`run ${run("service promote")}`);
  return orBack(hold === "paused" ? `run ${run("service resume")}` : fix);
}

/** Returns the latest failure of the version that has paused the update, or has been rolled back. */
export function findFailedInUpdate(service: Service, tasks: readonly Task[]): Task | undefined {
  if (findHoldReason(service) === "hook-failed") return undefined;
  const endedMs = ({ status }: Task): number => toMs(status.timestamp);
  return tasks
    .filter(
      (task) => phaseOf(task) === "failed" || hasExitedEarly(task) || isInOvertime(task.status),
    )
    .filter((task) => endedMs(task) >= toMs(service.updateStatus?.startedAt) - failureLeadMsMax)
    .filter((task) => hasCurrentSpec(service, task) === isUpdatePaused(service))
    .sort((left, right) => endedMs(right) - endedMs(left))[0];
}

export function hasCurrentSpec(service: Service, task: Task): boolean {
  return !isTaskDirty(service, task, undefined);
}
