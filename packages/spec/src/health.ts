// Whether a running task passes its health check. SwarmKit has no task state for this, so the status message tells.
import type { Task, TaskStatus } from "@swarmkit/proto/types";
import { readLabel, taskMarkers } from "./labels.ts";
import { healthActionPolicy, healthRestartAfterPolicy } from "./policies/container-policies.ts";
import { readTaskPolicy } from "./policies/task-policies.ts";
import { wireTexts } from "./text/wire-texts.ts";

export const unhealthyMessage = "unhealthy";
/** With this message, the status timestamp is the time of the recovery, not of the start. */
export const recoveredMessage = "healthy again";
/** The error of an unhealthy task that its node is starting again. */
export const restartingError = "restarting without a manager";

/** Whether the status is that of a restart, finished or not, by a node that could not reach a manager. */
export function wasRestartedByNode({ err, message }: TaskStatus): boolean {
  return err === restartingError || wireTexts.restartedByNode.parse(message) !== undefined;
}

/** An unhealthy task receives no new connections. It is being stopped, unless it `isUnrouted`. */
export function isUnhealthy({ message, state }: TaskStatus): boolean {
  return state === "RUNNING" && message === unhealthyMessage;
}

/** Whether the task has used up its start period without passing its health check, and goes on starting. */
export function isInOvertime({ message, state }: TaskStatus): boolean {
  return state === "STARTING" && message === unhealthyMessage;
}

/** Takes the labels of a task or its container. Zero if the first verdict of the health check ends the task. */
export function overtimeMsMax(labels: Readonly<Record<string, string>>): number {
  return Number(readLabel(labels, taskMarkers.overtime)) || 0;
}

/** Whether the task is running and not unhealthy. */
export function isAvailable({ message, state }: TaskStatus): boolean {
  return state === "RUNNING" && message !== unhealthyMessage;
}

/** Whether the task is unhealthy, but keeps running so that it can recover. */
export function isUnrouted(task: Task): boolean {
  return isUnhealthy(task.status) && unhealthyMsMax(task) > 0;
}

/** How long the task may stay unhealthy before it is stopped. Zero for a job, which would otherwise never finish. */
export function unhealthyMsMax({ jobIteration, spec: { container } }: Task): number {
  if (container === undefined || jobIteration !== undefined) return 0;
  if (readTaskPolicy(healthActionPolicy, container) === "restart") return 0;
  return readTaskPolicy(healthRestartAfterPolicy, container);
}
