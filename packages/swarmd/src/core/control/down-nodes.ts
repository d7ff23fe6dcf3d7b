// Finds the nodes that the `remove-down-nodes-after` policy removes.
import type { Node } from "@swarmkit/proto/types";
import { isTerminal, isWanted } from "@swarmkit/spec";
import { readPolicy, removeDownNodesPolicy } from "@swarmkit/spec/policies";
import {
  hasStickyVolumes,
  moveMarkerOf,
  replaceAfterMs,
  slotRecords,
} from "@swarmkit/spec/stateful";
import type { Millis } from "../lib/time.ts";
import { downSince } from "../model/down-since.ts";
import { findCluster } from "../store/find-cluster.ts";
import { listRecords } from "../store/records.ts";
import { findDataNode } from "../store/slot-data.ts";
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
    const afterMs = replaceAfterMs(service.spec);
    return isWanted(task)
      ? afterMs > 0
      : !Number.isFinite(afterMs) && moveMarkerOf(task) !== "abandoned";
  });
  return (
    hasTask ||
    [...listRecords(view, slotRecords).values()].some(({ serviceId, slot }) => {
      const service = view.get("service", serviceId);
      const isBound = service !== undefined && hasStickyVolumes(service.spec);
      return isBound && findDataNode(view, service, slot) === nodeId;
    })
  );
}
