// Tells a task that never ran from one that ran and failed. Reports can skip states, but a failure keeps the message of
// the state before it, in Go SwarmKit's agent too.
import type { Task, TaskStatus } from "@swarmkit/proto/types";
import { isHostFailure } from "@swarmkit/spec/fitness";
import { moveMarkerOf } from "@swarmkit/spec/local-data";

export const startingMessage = "starting";

export function hasFailedToStart({ message, state }: TaskStatus): boolean {
  return state === "REJECTED" || (state === "FAILED" && message === startingMessage);
}

/** Whether a fault of the host kept the task from ever having a process. */
export function wasRefusedByHost(status: TaskStatus): boolean {
  return isHostFailure(status) && hasFailedToStart(status) && !status.container?.pid;
}

/** A report can skip states, so a task that has exited may never have been seen starting. */
export function hasStarted(task: Task): boolean {
  const isStarted = ["STARTING", "RUNNING", "COMPLETE", "FAILED"].includes(task.status.state);
  return isStarted && moveMarkerOf(task) !== "abandoned";
}
