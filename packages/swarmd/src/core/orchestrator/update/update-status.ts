// The outcomes of an update as they are written into its service. Each function gets the service as
// the transaction sees it, after its caller has made sure that the update is still the newest.
import type { Service, UpdateStatus, UpdateStatusUpdateState } from "@swarmkit/proto/types";
import { isUpdateUnderWay } from "@swarmkit/spec";
import { type Millis, toTimestamp } from "../../lib/time.ts";
import type { WriteTransaction } from "../../store/types.ts";
import { updateService } from "../writes.ts";
import { findRollbackObstacle } from "./rollback-obstacle.ts";

/** A task that did not do what the update wants of it. */
export interface UpdateFailure {
  readonly taskId: string;
  /** Given when the task has not ended, and so has no words of its own for it. */
  readonly reason?: string;
  readonly now: Millis;
}

/**
 * Does nothing when the service has a status: a rollback, or an update taken over, goes on with it.
 */
export function writeStarted(transaction: WriteTransaction, service: Service, now: Millis): void {
  if (service.updateStatus !== undefined) return;
  updateService(transaction, service, {
    updateStatus: {
      state: "UPDATING",
      startedAt: toTimestamp(now),
      completedAt: undefined,
      message: "update in progress",
    },
  });
}

export function writeCompleted(transaction: WriteTransaction, service: Service, now: Millis): void {
  if (!isUpdateUnderWay(service)) return;
  const isRollback = service.updateStatus?.state === "ROLLBACK_STARTED";
  const state = isRollback ? "ROLLBACK_COMPLETED" : "COMPLETED";
  const message = isRollback ? "rollback completed" : "update completed";
  writeState(transaction, service, { state, message, completedAt: toTimestamp(now) });
}

/** Stops the update until the user decides. */
export function writePaused(
  transaction: WriteTransaction,
  service: Service,
  failure: UpdateFailure,
): void {
  const isRollback = service.updateStatus?.state === "ROLLBACK_STARTED";
  const state: UpdateStatusUpdateState = isRollback ? "ROLLBACK_PAUSED" : "PAUSED";
  const what = isRollback ? "rollback paused" : "update paused";
  writeState(transaction, service, { state, message: explain(what, failure) });
}

/**
 * Restores the previous spec. The update pauses if the service has no previous spec, or if its tasks could not start.
 */
export function writeRolledBack(
  transaction: WriteTransaction,
  service: Service,
  failure: UpdateFailure,
): void {
  const { previousSpec } = service;
  const obstacle = previousSpec && findRollbackObstacle(transaction, service.id, previousSpec);
  if (previousSpec === undefined || obstacle !== undefined) {
    const reason = obstacle && `it cannot be rolled back, since ${obstacle}`;
    writePaused(transaction, service, reason === undefined ? failure : { ...failure, reason });
    return;
  }
  updateService(transaction, service, {
    spec: previousSpec,
    specVersion: service.previousSpecVersion,
    previousSpec: undefined,
    previousSpecVersion: undefined,
    updateStatus: {
      state: "ROLLBACK_STARTED",
      startedAt: toTimestamp(failure.now),
      completedAt: undefined,
      message: explain("update rolled back", failure),
    },
  });
}

/** Says of an update that goes on which task it does not wait for any more, if that is the failure. */
export function writeGivenUp(
  transaction: WriteTransaction,
  service: Service,
  { taskId, reason }: UpdateFailure,
): void {
  const { updateStatus } = service;
  if (updateStatus === undefined || reason === undefined || !isUpdateUnderWay(service)) return;
  const isRollback = updateStatus.state === "ROLLBACK_STARTED";
  const message = `${isRollback ? "rollback" : "update"} goes on without task ${taskId}: ${reason}`;
  writeState(transaction, service, { state: updateStatus.state, message });
}

/** SwarmKit's text, which clients show; the reason is ours. */
function explain(what: string, { taskId, reason }: UpdateFailure): string {
  const text = `${what} due to failure or early termination of task ${taskId}`;
  return reason === undefined ? text : `${text}: ${reason}`;
}

function writeState(
  transaction: WriteTransaction,
  service: Service,
  parts: Partial<UpdateStatus> & Pick<UpdateStatus, "state" | "message">,
): void {
  const { updateStatus } = service;
  const startedAt = updateStatus?.startedAt;
  const completedAt = updateStatus?.completedAt;
  updateService(transaction, service, { updateStatus: { startedAt, completedAt, ...parts } });
}
