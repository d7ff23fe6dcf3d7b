// The dispatcher's writes to nodes, and to the tasks of lost nodes. Writes Node.Status, Node.Description and
// Task.Status.

import type { Node, NodeDescription } from "@swarmkit/proto/types";
import { isOnNode, overlayDriver } from "@swarmkit/spec";
import { outageMessages, slowRestartMessage } from "@swarmkit/spec/fitness";
import { readLabel, reportedLabels } from "@swarmkit/spec/labels";
import {
  encryptsNetworks,
  networkHindranceOf,
  tunnelKeyOf,
  withTunnelKey,
} from "@swarmkit/spec/overlay";
import { supportsOverlays } from "@swarmkit/spec/problems";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { swarmdVersionOf } from "@swarmkit/spec/swarmd-version";
import { isEqual } from "../lib/equal.ts";
import { type Millis, toTimestamp } from "../lib/time.ts";
import { unreportedMessage } from "../local-data/forgotten-copies.ts";
import { findReplaceAfterMs } from "../records/slot-data.ts";
import { holdsFixedAddress } from "../records/task-liveness.ts";
import type { Batch } from "../store/types.ts";
import { orphanAfterMs } from "./limits.ts";
import { excludeIfPlaintext } from "./plaintext-nodes.ts";

const unknownMessage = 'Node moved to "unknown" state due to leadership change in cluster';
export const heartbeatFailure = "heartbeat failure";
export const unknownHeartbeatFailure = 'heartbeat failure for node in "unknown" state';

/** Marks the node READY. Skips the write if nothing has changed. */
export function markReady(
  nodeId: string,
  report: {
    readonly address: string;
    readonly description: NodeDescription | undefined;
    /** A warning for the operator, shown even though the node is READY. */
    readonly message?: string;
  },
  store: Batch,
): void {
  const describe = (node: Node): NodeDescription | undefined => {
    if (report.description === undefined) return node.description;
    const description = keepOverlays(node, report.description);
    return encryptsNetworks(findCluster(store)?.spec)
      ? excludeIfPlaintext(description)
      : description;
  };
  changeNode(nodeId, store, (node) => ({
    ...node,
    description: describe(node),
    status: { ...node.status, state: "READY", message: report.message ?? "", addr: report.address },
  }));
}

/** Sets the status message of a READY node. An empty message clears the warning. */
export function noteReady(nodeId: string, message: string, store: Batch): void {
  changeNode(nodeId, store, (node) => {
    if (node.status.state !== "READY") return node;
    return { ...node, status: { ...node.status, message } };
  });
}

/** Marks the node UNKNOWN, unless it is already DOWN or awaited in an outage. */
export function markUnknown(nodeId: string, store: Batch, message: string = unknownMessage): void {
  changeNode(nodeId, store, (node) => {
    if (node.status.state === "DOWN" || node.status.message === outageMessages.awaited) return node;
    const isKept = [unreportedMessage, slowRestartMessage].includes(node.status.message);
    if (isKept && message === unknownMessage) return node;
    return { ...node, status: { ...node.status, state: "UNKNOWN", message } };
  });
}

export function markDown(nodeId: string, message: string, store: Batch): void {
  changeNode(nodeId, store, (node) => ({
    ...node,
    status: { ...node.status, state: "DOWN", message },
  }));
}

/** Marks the non-terminal tasks of a node that has been down for a long time as ORPHANED. */
export function orphanTasks(
  nodeId: string,
  stamp: { readonly leaderId: string; readonly now: Millis },
  store: Batch,
): void {
  const timestamp = toTimestamp(stamp.now);
  for (const task of store.find("task", { by: "node", nodeId })) {
    const service = store.get("service", task.serviceId);
    // An orphaned task is replaced, which its service may not allow yet.
    const isAwaited =
      service !== undefined && findReplaceAfterMs(store, service, task) > orphanAfterMs;
    if (!isOnNode(task) || isAwaited || holdsFixedAddress(store, task)) continue;
    store.update((transaction) => {
      const current = transaction.get("task", task.id);
      if (current === undefined || !isOnNode(current)) return;
      const applied = { appliedBy: stamp.leaderId, appliedAt: timestamp };
      const status = { ...current.status, state: "ORPHANED", timestamp, ...applied } as const;
      transaction.update("task", { ...current, status });
    });
  }
}

function changeNode(nodeId: string, store: Batch, change: (node: Node) => Node): void {
  const node = store.get("node", nodeId);
  if (node === undefined || isEqual(change(node), node)) return;
  store.update((transaction) => {
    const current = transaction.get("node", nodeId);
    if (current !== undefined) transaction.update("node", change(current));
  });
}

/**
 * After a reboot, swarmd registers before it has set up overlay networks. It keeps them until it reports why they are
 * unavailable. Otherwise it would lose its addresses, and its tasks would restart on other nodes, without their volumes.
 */
function keepOverlays(before: Node, description: NodeDescription): NodeDescription {
  const { engine } = description;
  const after = { ...before, description };
  if (engine === undefined || supportsOverlays(after) || !supportsOverlays(before))
    return description;
  const isStarting =
    [before, after].every((node) => swarmdVersionOf(node) !== "") &&
    readLabel(engine.labels, reportedLabels.executor) !== "process" &&
    networkHindranceOf(engine) === "";
  if (!isStarting) return description;
  const plugins = [...engine.plugins, { type: "Network", name: overlayDriver }];
  const key = tunnelKeyOf(engine) || tunnelKeyOf(before.description?.engine) || undefined;
  return { ...description, engine: withTunnelKey({ ...engine, plugins }, key) };
}
