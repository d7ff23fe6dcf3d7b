// What the records of hooks and deployments add to the report of a failed update.
import type { Service, Task } from "@swarmkit/proto/types";
import { type RunRecord, revisionRecords, runRecords, stackRecords } from "../releases/index.ts";
import { readProof } from "../releases/proof.ts";
import { listUnstated } from "../releases/update-rules.ts";
import { stackOf } from "../stack/labels.ts";
import { findResources, listRecords, type SwarmState } from "../swarm-state.ts";
import { newestFirst, toMs } from "../text/time.ts";
import { findFailedInUpdate, hasUpdateFailed } from "./explain-update.ts";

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

/** Adds to the cause of a rollback what the failed task's log cannot show. */
export function annotateRollback(why: string, state: SwarmState, service: Service): string {
  if (!service.updateStatus?.state.startsWith("ROLLBACK")) return why;
  return [why, ...noteOverlap(state, service), ...noteHook(state, service)].join("; ");
}

/** A service that others depend on starts first although it names no port, and may be a scheduler that takes a lock. */
function noteOverlap(state: SwarmState, service: Service): readonly string[] {
  const tasks = state.find("task", { by: "service", serviceId: service.id });
  const failed = findFailedInUpdate(service, tasks);
  if (failed?.status.state !== "FAILED" || readProof(failed)?.ports.length !== 0) return [];
  return listUnstated(service.spec).includes("order")
    ? [
        "it ran beside the previous version, so if its log shows a lock that the other holds, use the update order stop-first",
      ]
    : [];
}

/** The old version now runs on the hook's result. */
function noteHook(state: SwarmState, { id }: Service): readonly string[] {
  const run = findLatestHook(state, id);
  if (run?.result !== "succeeded") return [];
  const undone = findLatest(listRecords(state, revisionRecords, `${id}/`).values());
  if (!undone?.createdAt || run.startedAt < undone.createdAt) return [];
  return ["its pre-deploy hook has already run, and a rollback does not undo a migration"];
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
