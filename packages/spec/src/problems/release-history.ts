// What the records of hooks and deployments add to the report of a failed update.
import type { Service, Task } from "@swarmkit/proto/types";
import { type RunRecord, revisionRecords, runRecords, stackRecords } from "../releases/index.ts";
import { stackOf } from "../stack/labels.ts";
import { findResources, listRecords, type SwarmState } from "../swarm-state.ts";
import { newestFirst, toMs } from "../text/time.ts";
import { hasUpdateFailed } from "./explain-update.ts";

/** Returns the failed task of the service's latest pre-deploy hook. */
export function findHookTask(state: SwarmState, serviceId: string): Task | undefined {
  const run = findLatestHook(state, serviceId);
  return run && findRunTask(state, run.serviceId);
}

/** Returns the job's newest task that has not completed. */
export function findRunTask(state: SwarmState, jobId: string): Task | undefined {
  return state
    .find("task", { by: "service", serviceId: jobId })
    .filter(({ nodeId, status }) => nodeId !== "" && status.state !== "COMPLETE")
    .sort(newestFirst)[0];
}

/** Adds to the cause of a rollback that the version's hook has succeeded, because the old version now runs on its result. */
export function noteHook(why: string, state: SwarmState, { id, updateStatus }: Service): string {
  if (!updateStatus?.state.startsWith("ROLLBACK")) return why;
  const run = findLatestHook(state, id);
  if (run?.result !== "succeeded") return why;
  const undone = findLatest(listRecords(state, revisionRecords, `${id}/`).values());
  if (!undone?.createdAt || run.startedAt < undone.createdAt) return why;
  return `${why}; its pre-deploy hook has already run, and a rollback does not undo a migration`;
}

/** Whether the service's latest update has failed, and nothing has settled that yet. */
export function hasOpenFailure(state: SwarmState, service: Service): boolean {
  return hasUpdateFailed(service, state) && !isRollbackConfirmed(state, service);
}

/** Whether a deployment or rollback of the stack has succeeded since the service's rollback, and so has confirmed it. */
function isRollbackConfirmed(state: SwarmState, service: Service): boolean {
  const stack = stackOf(service);
  if (stack === undefined || service.updateStatus?.state !== "ROLLBACK_COMPLETED") return false;
  // A revision's own time comes from a client's clock.
  const completedMs = toMs(service.updateStatus.completedAt);
  return findResources(state, stackRecords, `${stack}/`)
    .filter(({ meta }) => toMs(meta.createdAt) >= completedMs)
    .map((resource) => stackRecords.read(resource))
    .some(({ cause, outcome }) => outcome === "deployed" && cause !== "other changes");
}

function findLatestHook(state: SwarmState, serviceId: string): RunRecord | undefined {
  const runs = listRecords(state, runRecords, `${serviceId}/`).values();
  return findLatest(runs.filter(({ trigger }) => trigger === "hook"));
}

function findLatest<T extends { readonly number: number }>(records: Iterable<T>): T | undefined {
  return [...records].sort((left, right) => right.number - left.number)[0];
}
