// Predicates on tasks and their nodes, shared by the orchestrator's parts.

import type { Task, TaskState } from "@swarmkit/proto/types";
import { compareTaskStates, isTerminal, isWanted, meetsConstraints } from "@swarmkit/spec";
import { bindingsOf, guardsRemoteWrites } from "@swarmkit/spec/data-model";
import { isNodeLost } from "@swarmkit/spec/fitness";
import { isUnhealthy } from "@swarmkit/spec/health";
import { findServiceOf } from "@swarmkit/spec/in-force";
import { taskMarkers } from "@swarmkit/spec/labels";
import { mayRun, replaceAfterMsOf } from "../records/task-liveness.ts";
import type { ReadView } from "../store/types.ts";
import { availabilityFor } from "./availability.ts";

export { isNodeLost } from "@swarmkit/spec/fitness";
export { isWrittenOff, mayRun, mustConfirmStop } from "../records/task-liveness.ts";

/** Whether the task is a job task that has completed. */
export function isDone(task: Task): boolean {
  return task.jobIteration !== undefined && task.status.state === "COMPLETE";
}

/** Whether a task that is meant to run has terminated, is recalled to its files, or is on a node that can no longer run it. */
export function needsRestart(view: ReadView, task: Task): boolean {
  if (!isWanted(task) || isDone(task)) return false;
  if (isTerminal(task.status.state) || taskMarkers.recalledBy in task.annotations.labels)
    return true;
  if (task.nodeId === "") return false;
  const node = view.get("node", task.nodeId);
  if (node === undefined) return true;
  // The mover decides when to replace the other tasks of these nodes.
  if (isNodeLost(node)) return replaceAfterMsOf(view, task) === 0;
  return (
    availabilityFor(node, task.serviceAnnotations) === "DRAIN" && task.status.state !== "RUNNING"
  );
}

/**
 * Whether a replica must leave its node because of its constraints, and may still write its first files, or to a remote
 * volume. The constraint enforcer's rejection would start the replacement before the task has stopped.
 */
export function leavesWhileWriting(view: ReadView, task: Task): boolean {
  if (task.slot === 0 || !task.spec.container?.mounts.length) return false;
  const [node, service] = [view.get("node", task.nodeId), findServiceOf(view, task)];
  if (!node || !service || !isServing(view, task) || node.spec.availability !== "ACTIVE")
    return false;
  if (meetsConstraints(service.spec.task, node)) return false;
  return (
    guardsRemoteWrites(view, task) ||
    bindingsOf(view, task).some((it) => it.isWritable && it.isUnused)
  );
}

/** Whether the task has been told to stop but may still be running. */
export function isStopping(view: ReadView, task: Task): boolean {
  return !isWanted(task) && mayRun(view, task);
}

/** Whether `desired` is later than the task's current desired state. No agent ever sees one move backward. */
export function isForward(task: Task, desired: TaskState): boolean {
  return compareTaskStates(desired, task.desiredState) > 0;
}

/** Whether the task is running and is meant to keep running. */
export function isRunning(task: Task): boolean {
  return isWanted(task) && task.status.state === "RUNNING";
}

/** A lost node's last report does not count. */
export function isServing(view: ReadView, task: Task): boolean {
  return isRunning(task) && !isNodeLost(view.get("node", task.nodeId));
}

/** Whether stopping the task would cost its service any availability. */
export function takesTraffic(view: ReadView, task: Task): boolean {
  return isServing(view, task) && !isUnhealthy(task.status);
}
