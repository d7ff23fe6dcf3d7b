// Writes that are safe against stale state. Each reads the latest object and changes it only if the change still
// applies.

import type { Service, Task, TaskState } from "@swarmkit/proto/types";
import { isOnNode, isTerminal } from "@swarmkit/spec";
import { taskMarkers } from "@swarmkit/spec/labels";
import { assert } from "../lib/assert.ts";
import { withDrainedNode } from "../model/drained-members.ts";
import { withTaskLabels } from "../model/task-markers.ts";
import type { Batch, ReadView, WriteResult, WriteTransaction } from "../store/types.ts";
import { isForward, isWrittenOff } from "./task-health.ts";

/**
 * Advances a task's desired state, unless the task is gone or already at or past that state. Returns true if it wrote
 * anything.
 */
export function setDesiredState(
  transaction: WriteTransaction,
  taskId: string,
  desired: TaskState,
): boolean {
  const task = transaction.get("task", taskId);
  if (task === undefined || !isForward(task, desired)) return false;
  const isRevocable = desired === "SHUTDOWN" && mayRunOnDownNode(transaction, task);
  const marked = isRevocable ? withTaskLabels(task, { [taskMarkers.lost]: "true" }) : task;
  mustWrite(transaction.update("task", { ...marked, desiredState: desired }));
  return true;
}

/** The dispatcher may reinstate such a task when its node returns (`core/dispatcher/lost-tasks.ts`). */
function mayRunOnDownNode(view: ReadView, { desiredState, nodeId, status }: Task): boolean {
  if (!isOnNode({ status }) || desiredState === "READY") return false;
  return view.get("node", nodeId)?.status.state === "DOWN";
}

/**
 * Deletes a task that no longer belongs to a live instance. A task that may still be running is marked for removal
 * instead, and the task reaper deletes it once it has stopped. SwarmKit deletes it immediately, which reassigns the
 * node's resources while they are still in use. Returns true if it wrote anything.
 */
export function discardTask(transaction: WriteTransaction, taskId: string): boolean {
  const task = transaction.get("task", taskId);
  if (task === undefined) return false;
  const isOver =
    isTerminal(task.status.state) || task.nodeId === "" || isWrittenOff(transaction, task);
  if (!isOver) return setDesiredState(transaction, taskId, "REMOVE");
  mustWrite(transaction.remove("task", taskId));
  return true;
}

export function createTask(transaction: WriteTransaction, task: Task): void {
  mustWrite(transaction.create("task", withDrainedNode(transaction, task)));
}

/** Creates a task, unchanged, in its own update. */
export function addTaskAsItIs(task: Task, store: Batch): void {
  store.update((transaction) => createTask(transaction, task));
}

/** Updates fields of a service that was read in the same transaction. */
export function updateService(
  transaction: WriteTransaction,
  service: Service,
  parts: Partial<Service>,
): void {
  mustWrite(transaction.update("service", { ...service, ...parts }));
}

/** Asserts that a write succeeded. An object read in the same transaction can be neither stale nor missing. */
export function mustWrite(result: WriteResult): void {
  assert(result.ok, result.ok ? "" : `an orchestrator write failed: ${result.message}`);
}
