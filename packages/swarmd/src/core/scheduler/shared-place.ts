// A task that pulls its image first starts only after its predecessor has stopped, so it can wait on the same node even
// if the two could not run there together.
import type { Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { moveMarkerOf } from "@swarmkit/spec/local-data";
import { hostPorts } from "../model/networks/host-ports.ts";
import type { ReadView } from "../store/types.ts";

/** Returns the node on which the task takes over its predecessor's host ports and its place among the replicas. */
export function findSharedNode(task: Task, view: ReadView): string | undefined {
  if (moveMarkerOf(task) !== "pull-first") return undefined;
  const { id, nodeId, serviceId, slot, spec } = task;
  const ports = hostPorts(task);
  const maxReplicas = spec.placement?.maxReplicas ?? 0;
  if (ports.length === 0 && maxReplicas === 0) return undefined;
  const others =
    slot === 0
      ? view.find("task", { by: "node", nodeId })
      : view.find("task", { by: "slot", serviceId, slot });
  return others.find(
    (old) =>
      old.id !== id &&
      old.serviceId === serviceId &&
      isWanted(old) &&
      old.status.state === "RUNNING" &&
      ports.every((port) => hostPorts(old).includes(port)) &&
      maxReplicas === (old.spec.placement?.maxReplicas ?? 0),
  )?.nodeId;
}
