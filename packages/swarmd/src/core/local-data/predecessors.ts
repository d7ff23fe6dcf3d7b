// Keeps a task with local data from starting while an earlier task of its slot is still stopping on this node.
// Managers cannot ensure that for a task that they have rejected or deleted, or whose service was recreated.

import type { Task } from "@swarmkit/proto/types";
import { isTerminal, isWanted } from "@swarmkit/spec";
import { taskMarkers } from "@swarmkit/spec/labels";
import { localVolumesOf, moveMarkerOf, type VolumeUser } from "@swarmkit/spec/local-data";
import { isSameSlot, writesDataOf } from "@swarmkit/spec/local-data-operations";
import { isPod } from "@swarmkit/spec/pods";
import { readPolicy, stickyVolumesPolicy } from "@swarmkit/spec/policies";
import type { ReadView } from "../store/types.ts";

interface LocalTask {
  readonly task: Task;
  readonly isRemoving: boolean;
}

export function hasStoppingPredecessor(task: Task, machines: Iterable<LocalTask>): boolean {
  const { serviceAnnotations: annotations } = task;
  const hasData =
    localVolumesOf(task.spec).length > 0 ||
    readPolicy(stickyVolumesPolicy, { annotations }) ||
    taskMarkers.strictDirectoryClaims in task.annotations.labels;
  if (!hasData) return false;
  for (const { isRemoving, task: other } of machines) {
    const mayRun = other.status.state === "STARTING" || other.status.state === "RUNNING";
    const isStopping = mayRun && (isRemoving || !isWanted(other));
    if (isStopping && maySucceed(task, other) && writesDataOf(other, task)) return true;
  }
  return false;
}

/** A container that joins or leaves a pod takes its volume to another service. Other tasks are meant to share it. */
function maySucceed(task: Task, other: Task): boolean {
  if (task.slot !== 0 && isSameSlot(task, other)) return true;
  return task.serviceId !== other.serviceId && (isPod(task.spec) || isPod(other.spec));
}

/** Returns the tasks of removed services on the node that may be writing to the user's data. */
export function listEarlierWriters(
  view: ReadView,
  user: VolumeUser,
  nodeId: string,
): readonly Task[] {
  return view
    .find("task", { by: "node", nodeId })
    .filter(({ serviceId, status }) => !isTerminal(status.state) && !view.get("service", serviceId))
    .filter((task) => writesDataOf(task, user) && moveMarkerOf(task) !== "abandoned");
}
