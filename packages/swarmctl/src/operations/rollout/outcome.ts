// What has become of a service that a command has changed, for the error about another service.
import { isUpdateUnderWay } from "@swarmkit/spec";
import { findHoldReason } from "@swarmkit/spec/releases";
import type { WatchedService } from "./watched-service.ts";

/** In the order in which an error lists them. */
export const outcomes = [
  "failed",
  "rolled back",
  "still rolling back",
  "still updating",
  "held",
  "updated",
  "partly updated",
  "removed",
  "not changed",
] as const;

export type Outcome = (typeof outcomes)[number];

export function toOutcome({ progress: { verdict }, view }: WatchedService): Outcome {
  const service = view?.service;
  if (service === undefined) return "removed";
  if (verdict.kind === "rolled-back") return "rolled back";
  if (verdict.kind === "under-way" || verdict.kind === "waiting")
    return service.updateStatus?.state === "ROLLBACK_STARTED"
      ? "still rolling back"
      : "still updating";
  const hold = findHoldReason(service);
  if (hold !== undefined && !hold.endsWith("-failed")) return "held";
  return verdict.kind === "done" ? "updated" : "failed";
}

/** Whether the managers will bring the service to an outcome. A held update has the state PAUSED. */
export function isSettling({ progress, view }: WatchedService): boolean {
  const service = view?.service;
  return progress.verdict.kind === "under-way" && !!service && isUpdateUnderWay(service);
}

/** Whether a task waits for something that may never come, such as a node, a dependency or a choice of its data. */
export function isBlocked({ progress: { instances, obstacle } }: WatchedService): boolean {
  const pending = instances?.pending ?? [];
  return (
    obstacle !== undefined ||
    pending.some(({ status: { err, state } }) => err !== "" && ["NEW", "PENDING"].includes(state))
  );
}
