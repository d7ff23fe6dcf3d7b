// Lets a node that was down keep the tasks that nothing has replaced.
//
// While the node is down, the store looks as it does in SwarmKit: its tasks are shut down and have replacements. The node
// has no session, so it has heard nothing of that. The shutdowns are revoked before it is marked READY, and therefore
// before it gets its assignments, so no agent sees a desired state move backward.

import type { Node, Service, Task } from "@swarmkit/proto/types";
import {
  isGlobal,
  isOfThisRun,
  isTaskDirty,
  isTerminal,
  isUpdatePaused,
  isWanted,
} from "@swarmkit/spec";
import { type Binding, bindingsOf, findDataNode } from "@swarmkit/spec/data-model";
import { findVersionFor } from "@swarmkit/spec/in-force";
import { taskMarkers } from "@swarmkit/spec/labels";
import { hasStarted, isOnNode, moveMarkerOf } from "@swarmkit/spec/local-data";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { isEqual } from "../lib/equal.ts";
import { RestoreHolds } from "../local-data/restore-holds.ts";
import { isFixed } from "../model/networks/fixed-addresses.ts";
import { addressRoleOf } from "../model/networks/kept-addresses.ts";
import { mayRun } from "../records/task-liveness.ts";
import { findHold } from "../releases/holds.ts";
import { listRuns } from "../releases/runs.ts";
import { selectWithinRules } from "../scheduler/rules/within-rules.ts";
import type { Batch, ReadView, WriteTransaction } from "../store/types.ts";
import { isAssigned } from "./task-updates.ts";

export function reinstateLostTasks(node: Node, store: Batch): void {
  const lost = store
    .find("task", { by: "node", nodeId: node.id })
    .filter(({ annotations }) => taskMarkers.lost in annotations.labels);
  if (lost.length === 0) return;
  const holds = new RestoreHolds();
  holds.refresh(store);
  const needed = lost.filter(
    (task) =>
      isNeeded(store, task, node) &&
      holds.explain(store, task) === undefined &&
      !isReplaced(store, task),
  );
  const kept = new Set(selectWithinRules(store, node, needed));
  for (const task of lost) {
    const { [taskMarkers.lost]: _, ...labels } = task.annotations.labels;
    const unmarked = { ...task, annotations: { ...task.annotations, labels } };
    // An interrupted update leaves two tasks of one slot, and the first one to be reinstated replaces the other.
    const isKept = kept.has(task) && !isReplaced(store, task);
    store.update((transaction) => {
      transaction.update("task", isKept ? reinstate(transaction, unmarked) : unmarked);
    });
  }
}

/** Whether the task would still be meant to run if its node had never been down. */
function isNeeded(view: ReadView, task: Task, node: Node): boolean {
  const service = view.get("service", task.serviceId);
  if (service === undefined || task.desiredState !== "SHUTDOWN") return false;
  if (isTerminal(task.status.state) || moveMarkerOf(task) === "abandoned") return false;
  if (node.spec.availability === "DRAIN") return false;
  if (!isOfThisRun(task, service) || isFinishedRun(view, service)) return false;
  const version = findVersionFor(view, service, task);
  // A failed update leaves the remaining tasks of the old version alone. A hold names the version of each slot.
  const isStalled = isUpdatePaused(service) && findHold(view, service) === undefined;
  return isStalled || !isTaskDirty(version, task, node);
}

function isFinishedRun(view: ReadView, { id, spec }: Service): boolean {
  const ownerId = ownerIdOf(spec);
  const runs = ownerId === undefined ? [] : listRuns(view, ownerId);
  return runs.some(({ result, serviceId }) => serviceId === id && result !== "running");
}

function isReplaced(view: ReadView, task: Task): boolean {
  const data = findDataNode(view, task);
  if (data !== undefined && data.nodeId !== task.nodeId) return true;
  // Its other data can tie the slot to this node, but the task has no claim for a volume whose current copy has left.
  const hasLeft = ({ isWritable, location }: Binding): boolean =>
    isWritable && location !== undefined && !isOnNode(location.current, task.nodeId);
  if (bindingsOf(view, task).some(hasLeft)) return true;
  if (addressRoleOf(task) === "standby" || recoverAddresses(view, task) === undefined) return true;
  // A replacement that has a node may have started unseen. That is harmless only if the two share nothing.
  const mayOverlap =
    task.status.state === "RUNNING" &&
    task.jobIteration === undefined &&
    data === undefined &&
    task.volumes.length === 0;
  return findSiblings(view, task).some((other) => {
    if (other.jobIteration !== undefined && other.status.state === "COMPLETE") return true;
    if (!isWanted(other)) return mayRun(view, other) && (!mayOverlap || hasStarted(other));
    if (moveMarkerOf(other) === "planned" || other.nodeId === task.nodeId) return true;
    return isAssigned(other) && (!mayOverlap || hasStarted(other));
  });
}

/** Withdraws the task's replacements, and returns the task as it was before its node went down. */
function reinstate(transaction: WriteTransaction, task: Task): Task {
  const networks = recoverAddresses(transaction, task) ?? task.networks;
  for (const other of findSiblings(transaction, task).filter(isWanted)) {
    if (isAssigned(other)) transaction.update("task", { ...other, desiredState: "REMOVE" });
    else transaction.remove("task", other.id);
  }
  const desiredState = task.jobIteration === undefined ? "RUNNING" : "COMPLETE";
  return { ...task, desiredState, networks };
}

/** The allocator passes a lost task's fixed addresses to its replacement. Returns undefined if one cannot be taken back. */
function recoverAddresses(view: ReadView, task: Task): Task["networks"] | undefined {
  const unused = findSiblings(view, task)
    .filter((other) => isWanted(other) && !isAssigned(other))
    .filter((other) => isEqual(other.spec.networks, task.spec.networks))
    .flatMap((other) => other.networks.filter((attachment) => isFixed(other, attachment)));
  const networks = task.networks.map((attachment) => {
    const id = attachment.network?.id;
    const isRevoked =
      attachment.addresses.length === 0 &&
      task.spec.networks.some(({ addresses, target }) => target === id && addresses.length > 0);
    return isRevoked ? unused.find(({ network }) => network?.id === id) : attachment;
  });
  return networks.every((attachment) => attachment !== undefined) ? networks : undefined;
}

/** Returns the other tasks of the slot or, for a global service, of the node. */
function findSiblings(view: ReadView, task: Task): readonly Task[] {
  const { id, nodeId, serviceId, slot } = task;
  const service = view.get("service", serviceId);
  if (service === undefined) return [];
  return view
    .find("task", isGlobal(service.spec) ? { by: "node", nodeId } : { by: "slot", serviceId, slot })
    .filter((it) => it.serviceId === serviceId && it.id !== id && isOfThisRun(it, service));
}
