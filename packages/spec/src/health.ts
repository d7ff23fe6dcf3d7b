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
  const limit = readLabel(labels, taskMarkers.overtime);
  // A member may be waiting for its peers. Only a move, which can take it back, has a reason to give up.
  if (taskMarkers.member in labels && limit !== "0") return Number.POSITIVE_INFINITY;
  return Number(limit) || 0;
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
export function unhealthyMsMax(task: Task): number {
  const { annotations, jobIteration, serviceAnnotations, spec } = task;
  const { container } = spec;
  if (container === undefined || jobIteration !== undefined) return 0;
  // A member fails its check when its cluster has lost the majority, and a restart would delay the recovery.
  const mayAwaitPeers =
    taskMarkers.member in annotations.labels &&
    !readLabel(serviceAnnotations.labels, healthActionPolicy.label);
  if (!mayAwaitPeers && readTaskPolicy(healthActionPolicy, container) === "restart") return 0;
  return readTaskPolicy(healthRestartAfterPolicy, container);
}
