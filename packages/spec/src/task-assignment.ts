import type { Task } from "@swarmkit/proto/types";
import { compareTaskStates, isTerminal } from "./task-state.ts";

/** Whether the scheduler has given the task to a node, and the task has not terminated. */
export function isOnNode({ status }: Pick<Task, "status">): boolean {
  return compareTaskStates(status.state, "ASSIGNED") >= 0 && !isTerminal(status.state);
}
