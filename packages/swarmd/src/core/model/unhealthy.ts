import type { TaskStatus } from "@swarmkit/proto/types";

/** The status message of a RUNNING task that has failed its health check, while its container is being stopped. */
export const unhealthyMessage = "unhealthy";

/** Such a task gets no new connections. It becomes FAILED, and is replaced, only once its container has exited. */
export function isUnhealthy({ message, state }: TaskStatus): boolean {
  return state === "RUNNING" && message === unhealthyMessage;
}
