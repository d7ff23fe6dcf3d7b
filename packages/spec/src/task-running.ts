import type { Task } from "@swarmkit/proto/types";

/** Whether the task may have a container or a process that is running. */
export function mayBeRunning({ spec, status: { state } }: Task): boolean {
  return spec.container !== undefined && (state === "STARTING" || state === "RUNNING");
}
