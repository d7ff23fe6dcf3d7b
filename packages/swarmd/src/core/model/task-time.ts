import type { Task } from "@swarmkit/proto/types";
import { compareText } from "@swarmkit/spec";
import { fromTimestamp, type Millis } from "../lib/time.ts";

/** Returns the time of the task's status, by the manager's clock if available and otherwise by the agent's. */
export function statusTime(task: Task): Millis {
  const timestamp = task.status.appliedAt ?? task.status.timestamp;
  return timestamp === undefined ? 0 : fromTimestamp(timestamp);
}

const skewMsMax: Millis = 60_000;

/** Whether the status was dated by a clock that was far ahead, so that no wait can count from it. */
export function isDatedAhead(task: Task, now: Millis): boolean {
  return statusTime(task) > now + skewMsMax;
}

/** Returns when the task was created, by the clock of the manager that created it. */
export function creationTime(task: Task): Millis {
  const timestamp = task.meta.createdAt ?? task.status.timestamp;
  return timestamp === undefined ? 0 : fromTimestamp(timestamp);
}

/** Sorts oldest first, breaking ties by ID. */
export function compareByCreation(left: Task, right: Task): number {
  return creationTime(left) - creationTime(right) || compareText(left.id, right.id);
}

/** Sorts by status time, oldest first, breaking ties by creation time. */
export function compareByStatusTime(left: Task, right: Task): number {
  return statusTime(left) - statusTime(right) || compareByCreation(left, right);
}
