import type { Task } from "@swarmkit/proto/types";
import { isTerminal } from "@swarmkit/spec";
import { type Labels, readLabel, taskMarkers } from "@swarmkit/spec/labels";
import type { MoveMarker } from "@swarmkit/spec/local-data";
import { hasFailedToStart } from "./start-failure.ts";

export function withTaskLabels(task: Task, labels: Labels): Task {
  const { annotations } = task;
  return { ...task, annotations: { ...annotations, labels: { ...annotations.labels, ...labels } } };
}

export function withMoveMarker(task: Task, marker: MoveMarker): Task {
  return withTaskLabels(task, { [taskMarkers.move]: marker });
}

export function failedOn({ annotations }: Task): string | undefined {
  return readLabel(annotations.labels, taskMarkers.failedOn);
}

/**
 * Records the failure on the replacement, because the task history may be too short. A task that never ran passes it on,
 * unless the slot has already moved to another node.
 */
export function withFailureOf(task: Task, replacement: Task): Task {
  const { status } = task;
  if (status.state === "RUNNING") return replacement;
  const hasRun = isTerminal(status.state) && !hasFailedToStart(status);
  const nodeId = hasRun ? task.nodeId : failedOn(task);
  if (!nodeId || (task.nodeId !== "" && task.nodeId !== nodeId)) return replacement;
  return withTaskLabels(replacement, { [taskMarkers.failedOn]: nodeId });
}
