// Predicates on tasks and their nodes, shared by the orchestrator's parts.

import type { Node, Task, TaskState } from "@swarmkit/proto/types";
import { compareTaskStates, isTerminal, isWanted } from "@swarmkit/spec";
import { moveMarkerOf } from "@swarmkit/spec/stateful";
import { availabilityFor } from "../model/availability.ts";
import { findReplaceAfterMs } from "../store/slot-data.ts";
import type { ReadView } from "../store/types.ts";

/** Whether the task is a job task that has completed. */
export function isDone(task: Task): boolean {
  return task.jobIteration !== undefined && task.status.state === "COMPLETE";
}

/**
 * Whether the node's tasks must be moved, because it is removed, DOWN or drained. UNKNOWN and DISCONNECTED nodes may
 * return soon, so they keep their tasks.
 */
export function isNodeInvalid(node: Node | undefined): boolean {
  return node === undefined || isNodeLost(node) || node.spec.availability === "DRAIN";
}

/** Whether the node is removed or DOWN, so that no more status reports are expected from it. */
export function isNodeLost(node: Node | undefined): boolean {
  return node === undefined || node.status.state === "DOWN";
}

/** Whether a task that is meant to run has terminated, or is on a node that can no longer run it. */
export function needsRestart(view: ReadView, task: Task): boolean {
  if (!isWanted(task) || isDone(task)) return false;
  if (isTerminal(task.status.state)) return true;
  if (task.nodeId === "") return false;
  const node = view.get("node", task.nodeId);
  if (node === undefined) return true;
  // The mover decides when to replace the other tasks of these nodes.
  if (isNodeLost(node)) return replaceAfterMsOf(view, task) === 0;
  return (
    availabilityFor(node, task.serviceAnnotations) === "DRAIN" && task.status.state !== "RUNNING"
  );
}

/** Whether the task's replacement must wait until the task is known to have stopped, even if its node is down. */
export function mustConfirmStop(view: ReadView, task: Task): boolean {
  return replaceAfterMsOf(view, task) === Number.POSITIVE_INFINITY;
}

/** Whether the task is assumed to have stopped because of its node. */
export function isWrittenOff(view: ReadView, task: Task): boolean {
  const node = view.get("node", task.nodeId);
  if (node === undefined || moveMarkerOf(task) === "abandoned") return true;
  return isNodeLost(node) && !mustConfirmStop(view, task);
}

function replaceAfterMsOf(view: ReadView, { serviceId }: Task): number {
  const service = view.get("service", serviceId);
  return service === undefined ? 0 : findReplaceAfterMs(view, service);
}

/** Whether the task has been told to stop but may still be running. */
export function isStopping(view: ReadView, task: Task): boolean {
  return !isWanted(task) && mayRun(view, task);
}

/** Whether the task may still be running, as far as its replacement is concerned. */
export function mayRun(view: ReadView, task: Task): boolean {
  if (isTerminal(task.status.state)) return false;
  // The task has not been sent to a node yet, even though a global task has a node ID from the start.
  if (compareTaskStates(task.status.state, "ASSIGNED") < 0) return false;
  return !isWrittenOff(view, task);
}

/** Whether `desired` is later than the task's current desired state. Desired states never move backward. */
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
