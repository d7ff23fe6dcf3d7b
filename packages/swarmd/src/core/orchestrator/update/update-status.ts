// Writes an update's status to its service. Each function takes the service as read in the transaction. The caller must
// have checked that the update is still current.

import type { Service, UpdateStatus, UpdateStatusUpdateState } from "@swarmkit/proto/types";
import { isUpdateUnderWay } from "@swarmkit/spec";
import { type BudgetWait, withBudgetWait } from "@swarmkit/spec/budget-wait";
import { holdRecords } from "@swarmkit/spec/releases";
import { serviceName, wireTexts } from "@swarmkit/spec/text";
import { type Millis, toTimestamp } from "../../lib/time.ts";
import { removeRecord } from "../../records/records.ts";
import { findHold, findRollbackSpec, writeHold } from "../../releases/holds.ts";
import { recordRevision } from "../../releases/revisions.ts";
import type { WriteTransaction } from "../../store/types.ts";
import { updateService } from "../writes.ts";
import { findRollbackObstacle } from "./rollback-obstacle.ts";

const inProgress = "update in progress";

/** A failure during an update. */
export interface UpdateFailure {
  /** Empty if the update has not begun. */
  readonly taskId: string;
  /** Set if the task has not terminated, and so has no error message of its own. */
  readonly reason?: string;
  readonly now: Millis;
}

/**
 * Marks the update as started. Does nothing if the service already has a status, which a rollback or a resumed update
 * keeps.
 */
export function writeStarted(transaction: WriteTransaction, service: Service, now: Millis): void {
  if (service.updateStatus !== undefined) return;
  updateService(transaction, service, {
    updateStatus: {
      state: "UPDATING",
      startedAt: toTimestamp(now),
      completedAt: undefined,
      message: inProgress,
    },
  });
}

/** Says which service's update must finish first. Clients recognize a canary update by its message, so that one stays. */
export function writeAwaited(
  transaction: WriteTransaction,
  service: Service,
  dependency: Service | undefined,
): void {
  const before = withBudgetWait(service.updateStatus?.message ?? "", undefined);
  const message = dependency
    ? wireTexts.awaitsDependency.format(serviceName(dependency))
    : inProgress;
  if (message !== before && (before === inProgress || wireTexts.awaitsDependency.parse(before)))
    writeState(transaction, service, { state: "UPDATING", message });
}

export function writeBudgetWait(
  transaction: WriteTransaction,
  service: Service,
  wait: BudgetWait | undefined,
): void {
  const { updateStatus } = service;
  if (updateStatus === undefined) return;
  const message = withBudgetWait(updateStatus.message, wait);
  if (message !== updateStatus.message)
    writeState(transaction, service, { ...updateStatus, message });
}

/** An update that was limited to its canaries is not complete, and waits to be promoted. */
export function writeCompleted(transaction: WriteTransaction, service: Service, now: Millis): void {
  if (!isUpdateUnderWay(service)) return;
  const hold = findHold(transaction, service);
  if (hold !== undefined) {
    writeHold(transaction, service, { ...hold, stage: "promotion", since: now }, now);
    return;
  }
  const isRollback = service.updateStatus?.state === "ROLLBACK_STARTED";
  const state = isRollback ? "ROLLBACK_COMPLETED" : "COMPLETED";
  const message = isRollback ? "rollback completed" : "update completed";
  writeState(transaction, service, { state, message, completedAt: toTimestamp(now) });
}

/** Pauses the update until the user intervenes. */
export function writePaused(
  transaction: WriteTransaction,
  service: Service,
  failure: UpdateFailure,
): void {
  const hold = findHold(transaction, service);
  if (hold !== undefined) {
    const { reason, taskId } = failure;
    const why =
      reason === undefined ? `task ${taskId} exited` : `${taskId && `task ${taskId}: `}${reason}`;
    writeHold(transaction, service, { ...hold, failure: why }, failure.now);
    return;
  }
  const isRollback = service.updateStatus?.state === "ROLLBACK_STARTED";
  const state: UpdateStatusUpdateState = isRollback ? "ROLLBACK_PAUSED" : "PAUSED";
  const what = isRollback ? "rollback paused" : "update paused";
  writeState(transaction, service, { state, message: explain(what, failure) });
}

/**
 * Restores the previous spec. Pauses the update instead if there is no previous spec, or if its tasks could not start.
 */
export function writeRolledBack(
  transaction: WriteTransaction,
  service: Service,
  failure: UpdateFailure,
): void {
  const previousSpec = findRollbackSpec(transaction, service);
  const obstacle = previousSpec && findRollbackObstacle(transaction, service.id, previousSpec);
  if (previousSpec === undefined || obstacle !== undefined) {
    const reason = obstacle && `cannot roll back because ${obstacle}`;
    writePaused(transaction, service, reason === undefined ? failure : { ...failure, reason });
    return;
  }
  const cause = "automatic rollback";
  recordRevision(transaction, service, {
    spec: previousSpec,
    cause,
    isRollback: true,
    now: failure.now,
  });
  removeRecord(transaction, holdRecords, service.id);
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

/** If the failure is a timeout and the update continues, reports which task it has stopped waiting for. */
export function writeGivenUp(
  transaction: WriteTransaction,
  service: Service,
  { taskId, reason }: UpdateFailure,
): void {
  const { updateStatus } = service;
  if (updateStatus === undefined || reason === undefined || !isUpdateUnderWay(service)) return;
  const isRollback = updateStatus.state === "ROLLBACK_STARTED";
  const message = `${isRollback ? "rollback" : "update"} continues without task ${taskId}: ${reason}`;
  writeState(transaction, service, { state: updateStatus.state, message });
}

/** Uses SwarmKit's message, which clients display, and appends the reason if there is one. */
function explain(what: string, { taskId, reason }: UpdateFailure): string {
  if (taskId === "") return `${what}: ${reason}`;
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
