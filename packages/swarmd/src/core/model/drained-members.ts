import type { Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { clusterPolicy, drainedFrom } from "@swarmkit/spec/clusters";
import { isNodeLost } from "@swarmkit/spec/fitness";
import { taskMarkers } from "@swarmkit/spec/labels";
import { moveMarkerOf } from "@swarmkit/spec/local-data";
import type { SwarmState } from "@swarmkit/spec/swarm-state";
import { withTaskLabels } from "./task-markers.ts";
import { compareByCreation } from "./task-time.ts";

/**
 * Marks the new task of a cluster member that is leaving a drained node, whatever has caused the replacement. A task that
 * has found no node passes the mark on, because the task history may be too short to show where the member was.
 */
export function withDrainedNode(state: SwarmState, task: Task): Task {
  const { serviceAnnotations, serviceId, slot } = task;
  if (!(clusterPolicy.label in serviceAnnotations.labels)) return task;
  const earlier = state
    .find("task", { by: "slot", serviceId, slot })
    .filter((it) => it.desiredState !== "REMOVE" && moveMarkerOf(it) !== "abandoned")
    .sort(compareByCreation);
  const [nodeId] = [...earlier.filter(isWanted), ...earlier.slice(-1)].flatMap((it) => {
    if (it.nodeId === "") return drainedFrom(it) ?? [];
    const node = state.get("node", it.nodeId);
    return node?.spec.availability === "DRAIN" && !isNodeLost(node) ? node.id : [];
  });
  return nodeId === undefined ? task : withTaskLabels(task, { [taskMarkers.drainedFrom]: nodeId });
}
