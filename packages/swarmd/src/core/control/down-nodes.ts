// Finds the nodes that the `remove-down-nodes-after` policy removes.
import type { Node, Service } from "@swarmkit/proto/types";
import { isTerminal, isWanted } from "@swarmkit/spec";
import { moveMarkerOf, slotRecords } from "@swarmkit/spec/local-data";
import { readPolicy, removeDownNodesPolicy } from "@swarmkit/spec/policies";
import { copyRecords } from "@swarmkit/spec/records";
import type { Millis } from "../lib/time.ts";
import { downSince } from "../model/down-since.ts";
import { findDataNode, findReplaceAfterMs, isSticky } from "../records/slot-data.ts";
import { listRecordsOn } from "../records/volume-copies.ts";
import { findCluster } from "../store/find-cluster.ts";
import type { ReadView } from "../store/types.ts";

/** A removed node can never rejoin with its identity, so a node that anything still depends on is kept. */
export function findDownNodes(view: ReadView, now: Millis): readonly Node[] {
  const cluster = findCluster(view);
  const afterMs = cluster ? readPolicy(removeDownNodesPolicy, cluster.spec) : Infinity;
  const nodes = Number.isFinite(afterMs) ? view.find("node", { by: "role", role: "WORKER" }) : [];
  return nodes
    .filter(({ spec, status }) => status.state === "DOWN" && spec.desiredRole === "WORKER")
    .filter((node) => downSince(node) + afterMs <= now && !isAwaited(view, node));
}

function isAwaited(view: ReadView, { id: nodeId }: Node): boolean {
  const hasTask = view.find("task", { by: "node", nodeId }).some((task) => {
    const service = view.get("service", task.serviceId);
    if (service === undefined || isTerminal(task.status.state)) return false;
    const afterMs = findReplaceAfterMs(view, service);
    return isWanted(task)
      ? afterMs > 0
      : !Number.isFinite(afterMs) && moveMarkerOf(task) !== "abandoned";
  });
  return (
    hasTask ||
    listRecordsOn(view, slotRecords, nodeId).some(({ serviceId, slot }) => {
      const service = findSticky(view, serviceId);
      return service !== undefined && findDataNode(view, service, slot) === nodeId;
    }) ||
    listRecordsOn(view, copyRecords, nodeId).some(
      ({ state, presence, serviceId }) =>
        state === "current" && presence !== "missing" && findSticky(view, serviceId) !== undefined,
    )
  );
}

function findSticky(view: ReadView, serviceId: string): Service | undefined {
  const service = view.get("service", serviceId);
  return service !== undefined && isSticky(view, service) ? service : undefined;
}
