import type { Service, Task } from "@swarmkit/proto/types";
import { isTaskDirty } from "../model/task-dirty.ts";
import type { ReadView } from "../store/types.ts";

/** Whether the slot (or node) has more than one task, or a task that is out of date. */
export function isSlotDirty(view: ReadView, service: Service, tasks: readonly Task[]): boolean {
  const [first] = tasks;
  if (first === undefined) return false;
  return tasks.length > 1 || isTaskDirtyIn(view, service, first);
}

/** Calls `isTaskDirty` with the task's node from the store. */
export function isTaskDirtyIn(view: ReadView, service: Service, task: Task): boolean {
  const node = task.nodeId === "" ? undefined : view.get("node", task.nodeId);
  return isTaskDirty(service, task, node);
}
