import type { Task } from "@swarmkit/proto/types";
import { type Labels, taskMarkers } from "@swarmkit/spec/labels";
import type { MoveMarker } from "@swarmkit/spec/local-data";

export function withTaskLabels(task: Task, labels: Labels): Task {
  const { annotations } = task;
  return { ...task, annotations: { ...annotations, labels: { ...annotations.labels, ...labels } } };
}

export function withMoveMarker(task: Task, marker: MoveMarker): Task {
  return withTaskLabels(task, { [taskMarkers.move]: marker });
}
