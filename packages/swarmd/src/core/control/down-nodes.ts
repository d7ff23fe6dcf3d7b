// Finds the nodes that the `remove-down-nodes-after` policy removes.

import type { Node, Service } from "@swarmkit/proto/types";
import { isTerminal, isWanted } from "@swarmkit/spec";
import { findSlotNodeId, isSticky, listDataOn } from "@swarmkit/spec/data-model";
import { moveMarkerOf } from "@swarmkit/spec/local-data";
import { readPolicy, removeDownNodesPolicy } from "@swarmkit/spec/policies";
import { findCluster, listRecordsOn } from "@swarmkit/spec/swarm-state";
import type { Millis } from "../lib/time.ts";
import { downSince } from "../model/down-since.ts";
import { machineRecords } from "../records/node-groups.ts";
import { replaceAfterMsOf } from "../records/task-liveness.ts";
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
  return (
    hasAwaitedTask(view, nodeId) ||
    findStickyUser(view, nodeId) !== undefined ||
    listDataOn(view, nodeId).volumes.some(
      ({ state, presence, serviceId }) =>
        state === "current" && presence !== "missing" && findSticky(view, serviceId) !== undefined,
    ) ||
    // A node group removes its own nodes, together with their machines.
    listRecordsOn(view, machineRecords, nodeId).length > 0
  );
}

/** Whether a task is not replaced yet because its node may return. */
export function hasAwaitedTask(view: ReadView, nodeId: string): boolean {
  return view.find("task", { by: "node", nodeId }).some((task) => {
    const service = view.get("service", task.serviceId);
    if (service === undefined || isTerminal(task.status.state)) return false;
    const afterMs = replaceAfterMsOf(view, task);
    return isWanted(task)
      ? afterMs > 0
      : !Number.isFinite(afterMs) && moveMarkerOf(task) !== "abandoned";
  });
}

/** Returns a service with sticky volumes that has a slot's data on the node. */
export function findStickyUser(view: ReadView, nodeId: string): Service | undefined {
  for (const { serviceId, slot } of listDataOn(view, nodeId).slots) {
    const service = findSticky(view, serviceId);
    if (service !== undefined && findSlotNodeId(view, service, slot) === nodeId) return service;
  }
  return undefined;
}

function findSticky(view: ReadView, serviceId: string): Service | undefined {
  const service = view.get("service", serviceId);
  return service !== undefined && isSticky(view, service) ? service : undefined;
}
