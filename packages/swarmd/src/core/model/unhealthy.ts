import type { TaskStatus } from "@swarmkit/proto/types";

/** The status message of a RUNNING task that failed its health check and whose container is being stopped. */
export const unhealthyMessage = "unhealthy";

/**
 * An unhealthy task receives no new connections. It becomes FAILED and is replaced only after its container has exited.
 */
export function isUnhealthy({ message, state }: TaskStatus): boolean {
  return state === "RUNNING" && message === unhealthyMessage;
}
