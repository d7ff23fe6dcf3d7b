// Lets a stop-first update pull the new image while the old task is still running. The new task is created with the
// desired state READY, and its delayed start stops the old task once it is prepared. The same order protects a task whose
// node may be unable to start the new one.
import type { Service, Task } from "@swarmkit/proto/types";
import { compareTaskStates, isWanted } from "@swarmkit/spec";
import { judgeFitness } from "@swarmkit/spec/fitness";
import { moveMarkerOf, pressuresOf } from "@swarmkit/spec/local-data";
import { listImages } from "@swarmkit/spec/pods";
import { pullsFirst } from "@swarmkit/spec/policies";
import type { ReadView } from "../../store/types.ts";
import { findInstanceTasks, type Instance } from "../instance.ts";
import { isServing, needsRestart } from "../task-health.ts";

/** A leader without this logic would start the new task beside the old one, so every manager must have it. */
export function shouldPullFirst(
  view: ReadView,
  { spec }: Service,
  standing: readonly Task[],
): boolean {
  const images = listImages(spec.task);
  const lacksImage = (task: Task): boolean =>
    images.some((image) => !listImages(task.spec).includes(image));
  const isAtRisk = (task: Task): boolean =>
    lacksImage(task) || isOnClosedNode(view, task) || isUnderPressure(view, task);
  if (!standing.some((task) => isServing(view, task) && isAtRisk(task))) return false;
  return view.find("node", { by: "role", role: "MANAGER" }).every(pullsFirst);
}

/** Returns the tasks that are still meant to run because `task` has yet to replace them. */
export function findSpared(view: ReadView, task: Task, instance: Instance): readonly Task[] {
  if (moveMarkerOf(task) !== "pull-first") return [];
  return findInstanceTasks(view, instance).filter(
    (other) => other.id !== task.id && isWanted(other),
  );
}

/** Whether the task was meant to pull first, and its predecessors have been stopped since. */
export function hasStoppedSpared(view: ReadView, task: Task, instance: Instance): boolean {
  return moveMarkerOf(task) === "pull-first" && findSpared(view, task, instance).length === 0;
}

/** Whether it is worth keeping the spared tasks. A task without a node may need the room that they take. */
export function isPulling(view: ReadView, task: Task, spared: readonly Task[]): boolean {
  const { err, state } = task.status;
  if (needsRestart(view, task) || !spared.some((other) => isServing(view, other))) return false;
  if (state === "PENDING" && spared.every((other) => isOnClosedNode(view, other))) return true;
  return compareTaskStates(state, "ASSIGNED") < 0
    ? err === ""
    : compareTaskStates(state, "READY") < 0;
}

/** Stopping such a task makes no room that its replacement could use, unless it releases a cluster volume. */
function isOnClosedNode(view: ReadView, { nodeId, volumes }: Task): boolean {
  const { contact, isDisabled } = judgeFitness(view.get("node", nodeId));
  return volumes.length === 0 && (isDisabled || contact === "outage");
}

/** The node may be unable to create another container. */
function isUnderPressure(view: ReadView, { nodeId }: Task): boolean {
  const node = view.get("node", nodeId);
  return node !== undefined && pressuresOf(node).length > 0;
}
