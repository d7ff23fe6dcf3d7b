// Decides which task updates must be sent to the agent. Most updates are the agent's own status reports and are not
// sent back.
import type { Task } from "@swarmkit/proto/types";
import { compareTaskStates } from "@swarmkit/spec";
import { isEqual } from "../lib/equal.ts";

/** A task is not sent until the scheduler has assigned it. */
export function isAssigned({ status }: Task): boolean {
  return compareTaskStates(status.state, "ASSIGNED") >= 0;
}

/**
 * Every change is sent until the agent accepts the task. After that, changes that affect only the status are skipped.
 */
export function isWorthSending(sent: Task, task: Task): boolean {
  if (sent === task) return false;
  if (task.status.state === "ASSIGNED" || task.desiredState !== sent.desiredState) return true;
  return !isSameApartFromStatus(sent, task);
}

function isSameApartFromStatus(left: Task, right: Task): boolean {
  return isEqual({ ...left, status: right.status, meta: right.meta }, right);
}
