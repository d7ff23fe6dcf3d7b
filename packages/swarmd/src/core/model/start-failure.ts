// Tells a task that never ran from one that ran and failed. Reports can skip states, but a failure keeps the message of
// the state before it, in Go SwarmKit's agent too.
import type { TaskStatus } from "@swarmkit/proto/types";
import { isHostFailure } from "@swarmkit/spec/fitness";

export const startingMessage = "starting";

export function hasFailedToStart({ message, state }: TaskStatus): boolean {
  return state === "REJECTED" || (state === "FAILED" && message === startingMessage);
}

/** Whether a fault of the host kept the task from ever having a process. */
export function wasRefusedByHost(status: TaskStatus): boolean {
  return isHostFailure(status) && hasFailedToStart(status) && !status.container?.pid;
}
