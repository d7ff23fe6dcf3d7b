// Which changes of a task its agent has to hear of. Most are the agent's own reports, and are no news to it.
import type { Task } from "@swarmkit/proto/types";
import { compareTaskStates } from "@swarmkit/spec";
import { isEqual } from "../lib/equal.ts";

/** Nothing may be sent before the scheduler has spoken. */
export function isForAgent({ status }: Task): boolean {
  return compareTaskStates(status.state, "ASSIGNED") >= 0;
}

/** An agent is told of all changes until it has taken the task on, then only of what it did not do. */
export function isWorthSending(sent: Task, task: Task): boolean {
  if (sent === task) return false;
  if (task.status.state === "ASSIGNED" || task.desiredState !== sent.desiredState) return true;
  return !isSameApartFromStatus(sent, task);
}

function isSameApartFromStatus(left: Task, right: Task): boolean {
  return isEqual({ ...left, status: right.status, meta: right.meta }, right);
}
