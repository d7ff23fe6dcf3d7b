// Keeps a task with local data from starting while an earlier task of its slot is still stopping on this node.
// Managers cannot ensure that for a task that they have rejected or deleted, or whose service was recreated.
import type { Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { localVolumesOf } from "@swarmkit/spec/local-data";
import { readPolicy, stickyVolumesPolicy } from "@swarmkit/spec/policies";
import type { TaskMachine } from "./task-machine.ts";

export function hasStoppingPredecessor(task: Task, machines: Iterable<TaskMachine>): boolean {
  const { serviceAnnotations: annotations, slot } = task;
  const hasData =
    localVolumesOf(task.spec).length > 0 || readPolicy(stickyVolumesPolicy, { annotations });
  if (slot === 0 || !hasData) return false;
  for (const { isRemoving, task: other } of machines) {
    const isOfSlot = other.slot === slot && other.serviceAnnotations.name === annotations.name;
    const mayRun = other.status.state === "STARTING" || other.status.state === "RUNNING";
    if (isOfSlot && mayRun && (isRemoving || !isWanted(other))) return true;
  }
  return false;
}
