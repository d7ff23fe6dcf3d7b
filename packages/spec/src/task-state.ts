import type { TaskState } from "@swarmkit/proto/types";

/** The wire values of the states. A task only ever moves to a higher value. */
const order: Readonly<Record<TaskState, number>> = {
  NEW: 0,
  PENDING: 64,
  ASSIGNED: 192,
  ACCEPTED: 256,
  PREPARING: 320,
  READY: 384,
  STARTING: 448,
  RUNNING: 512,
  COMPLETE: 576,
  SHUTDOWN: 640,
  FAILED: 704,
  REJECTED: 768,
  REMOVE: 800,
  ORPHANED: 832,
};

/** All states, in lifecycle order. */
export const taskStates: readonly TaskState[] = Object.keys(order) as TaskState[];

/** Negative when `left` comes before `right`, zero when equal, positive when after. */
export function compareTaskStates(left: TaskState, right: TaskState): number {
  return order[left] - order[right];
}

/** Whether the state is final, so that the task is no longer running. */
export function isTerminal(state: TaskState): boolean {
  return compareTaskStates(state, "RUNNING") > 0;
}

/** The status message of a task that should be running but is SHUTDOWN because the engine stopped it. */
export const engineShutdownMessage = "stopped by a shutdown of Docker";
