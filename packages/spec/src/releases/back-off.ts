// The markers on a task that replaces a crashed one, in a service with restart back-off. Old tasks are deleted, so
// the task history cannot count the crashes.
import type { Task } from "@swarmkit/proto/types";
import { readLabel, taskMarkers } from "../labels.ts";

export interface BackOff {
  /** Consecutive crashes of the task's predecessors. */
  readonly crashes: number;
  /** The task starts this long after its creation. */
  readonly delayMs: number;
}

export function backOffOf({ annotations: { labels } }: Task): BackOff | undefined {
  const crashes = Number(readLabel(labels, taskMarkers.crashes));
  const delayMs = Number(readLabel(labels, taskMarkers.backOff));
  return Number.isFinite(crashes + delayMs) ? { crashes, delayMs } : undefined;
}

export function withBackOff(task: Task, { crashes, delayMs }: BackOff): Task {
  const markers = {
    [taskMarkers.crashes]: String(crashes),
    [taskMarkers.backOff]: String(delayMs),
  };
  const { annotations } = task;
  return {
    ...task,
    annotations: { ...annotations, labels: { ...annotations.labels, ...markers } },
  };
}
