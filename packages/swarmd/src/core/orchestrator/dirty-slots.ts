import type { Service, Task } from "@swarmkit/proto/types";
import { isTaskDirty } from "@swarmkit/spec";
import { isIncoming } from "@swarmkit/spec/local-data";
import type { ReadView } from "../store/types.ts";

/** Whether the slot (or node) has a task that is out of date, or more than one task for a reason other than a move. */
export function isSlotDirty(view: ReadView, service: Service, tasks: readonly Task[]): boolean {
  const [first] = tasks;
  if (first === undefined) return false;
  if (tasks.length === 1) return isTaskDirtyIn(view, service, first);
  const isMoving = tasks.length === 2 && tasks.some(isIncoming);
  return !isMoving || tasks.some((task) => isTaskDirtyIn(view, service, task));
}

/** Calls `isTaskDirty` with the task's node from the store. */
export function isTaskDirtyIn(view: ReadView, service: Service, task: Task): boolean {
  const node = task.nodeId === "" ? undefined : view.get("node", task.nodeId);
  return isTaskDirty(service, task, node);
}
