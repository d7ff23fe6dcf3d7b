// Decides whether a task must run on, or should prefer, one particular node: the target of its move, or the node that
// has its local data.

import type { Node, Service, Task } from "@swarmkit/proto/types";
import { compareTaskStates, isTerminal, isWanted } from "@swarmkit/spec";
import { isClusterMember, listStranded, noFreeHost } from "@swarmkit/spec/clusters";
import {
  type DataNode,
  describeLackedFiles,
  failsOver,
  findDataNode,
  findKeptNodeId,
  findSlotNodeId,
  isSticky,
  listGivenVolumes,
  listLaterData,
  listMounted,
  locateDirectories,
  locateVolume,
  type PathVerdict,
  protectsData,
  tracksSlots,
  waitsForNode,
} from "@swarmkit/spec/data-model";
import { judgeFitness, takesTasks } from "@swarmkit/spec/fitness";
import { findServiceOf } from "@swarmkit/spec/in-force";
import { readLabel, serviceMarkers, taskMarkers } from "@swarmkit/spec/labels";
import {
  formatAwaitedNode,
  isMoveOver,
  isPerNodeWriter,
  listVolumeMounts,
  lostNodeObstacles,
  moveMarkerOf,
  moveRecords,
  movingObstacle,
  reconnectingObstacle,
  repairObstacle,
  slotKey,
  unfitObstacle,
  type VolumeMount,
} from "@swarmkit/spec/local-data";
import { copyLeaseRecords } from "@swarmkit/spec/local-data-operations";
import { hasFeature, moveVolumesPolicy, readPolicy } from "@swarmkit/spec/policies";
import { exclusiveOneOff, writerObstacles } from "@swarmkit/spec/records";
import { ownerIdOf } from "@swarmkit/spec/releases";
import type { Millis } from "../lib/time.ts";
import { listPathVerdicts } from "../local-data/directories.ts";
import { unreportedMessage } from "../local-data/forgotten-copies.ts";
import { listEarlierWriters } from "../local-data/predecessors.ts";
import { hostOf } from "../model/engine-support.ts";
import { hasMounts } from "../model/volume-sources.ts";
import { listRecords } from "../records/records.ts";
import { findReplaceAfterMs } from "../records/slot-data.ts";
import type { ReadView, StoreEvent } from "../store/types.ts";
import type { AwaitedNodes } from "./awaited-nodes.ts";
import { explainFailures, type Filter, judge } from "./filter.ts";
import type { NodeInfo } from "./node-info.ts";
import type { NodeSet } from "./node-set.ts";
import { findSharedNode } from "./shared-place.ts";
import { findExpiredNodeId } from "./slot-history.ts";
import { awaitsRepair, findUnfitWait, type WaitContext } from "./unfit-wait.ts";

export type NodeDecision =
  | { readonly kind: "assign"; readonly node: NodeInfo }
  /** The reason is empty while the task only waits for its predecessor to stop, or for another replica's assignment. */
  | { readonly kind: "wait"; readonly reason: string; readonly until?: Millis | undefined }
  | { readonly kind: "anywhere" };

type Context = WaitContext & { readonly awaited: AwaitedNodes; readonly isPlan?: boolean };

const drainedObstacle = "it is drained";
const anywhere: NodeDecision = { kind: "anywhere" };

/** Whether `chooseOwnNode` could ever return anything but `anywhere` for the task, given the service's current spec. */
export function mayHaveOwnNode(task: Task, view: ReadView): boolean {
  const service = findServiceOf(view, task);
  if (service === undefined) return false;
  return (
    tracksSlots(view, service.spec) ||
    listVolumeMounts(task).length > 0 ||
    locateDirectories(view, task) !== undefined ||
    findReplaceAfterMs(view, service, task) > 0 ||
    moveMarkerOf(task) === "planned" ||
    findSharedNode(task, view) !== undefined ||
    findKeptNodeId(view, service, task.slot) !== undefined ||
    listLaterData(view, service.spec.annotations.name).length > 0 ||
    (hasMounts(task) && listPathVerdicts(view, task).length > 0)
  );
}

/** Leaves out the changes of nodes. Any change of an unassigned task may end its wait for a node. */
export function affectsOwnNodes(event: StoreEvent): boolean {
  if (event.table !== "task") return ["service", "resource", "cluster"].includes(event.table);
  const { nodeId, spec } = event.kind === "update" ? event.old : event.object;
  return nodeId === "" && hasMounts({ spec });
}

export function chooseOwnNode(
  task: Task,
  view: ReadView,
  nodes: Pick<NodeSet, "get" | "values">,
  filters: readonly Filter[],
  context: Context,
): NodeDecision {
  const decision = followData(task, view, nodes, filters, context);
  // A plan precedes the user's consent to a split.
  if (decision.kind === "wait" || context.isPlan || listGivenVolumes(view, task).length === 0)
    return decision;
  const possible =
    decision.kind === "assign"
      ? [decision.node]
      : [...nodes.values()].filter((it) => judge(filters, it) === undefined);
  const doubts = possible.map(({ id }) => describeLackedFiles(view, { ...task, nodeId: id }));
  const reason = doubts.find((it) => it !== undefined);
  if (reason === undefined) return decision;
  const node = possible[doubts.indexOf(undefined)];
  return node === undefined ? { kind: "wait", reason } : { kind: "assign", node };
}

function followData(
  task: Task,
  view: ReadView,
  nodes: Pick<NodeSet, "get" | "values">,
  filters: readonly Filter[],
  context: Context,
): NodeDecision {
  const service = findServiceOf(view, task);
  if (service === undefined) return anywhere;
  const paths = listPathVerdicts(view, task);
  const reason = explainUnsettledData(task, context.isPlan ? [] : paths, view);
  if (reason !== undefined) return { kind: "wait", reason };
  const own = followFiles(findOwnNode(task, service, view), paths);
  if (own?.doubt !== undefined && own.isRequired) return { kind: "wait", reason: own.doubt };
  const node = own && nodes.get(own.nodeId);
  const isUnknown = own === undefined || node === undefined || own.doubt !== undefined;
  // The copy that has been reported first need not be the one for a slot that has never run.
  const isFirst =
    own?.hasData === true &&
    tracksSlots(view, service.spec) &&
    findSlotNodeId(view, service, task.slot) === undefined;
  const isOpen = isFirst || (isUnknown && !own?.isRequired);
  const silent = isOpen
    ? findSilentNode(task, service, view)
    : findUnreportedNode(task, service, view);
  if (silent !== undefined)
    return { kind: "wait", reason: formatAwaitedNode(hostOf(silent), false, reconnectingObstacle) };
  const elsewhere = (): NodeDecision => {
    // A task whose own node is usable awaits that node itself, and two such tasks could wait for each other.
    const awaited =
      node && takesTasks(node.node) ? undefined : context.awaited.find(task, nodes, filters);
    if (awaited === undefined) return anywhere;
    const reason = formatAwaitedNode(hostOf(awaited.node.node), false, writerObstacles.awaited);
    return { kind: "wait", reason: awaited.isBrief ? "" : reason };
  };
  if (own === undefined) return findUnfitWait(view, task, undefined, context) ?? elsewhere();
  const wait = (obstacle: string): NodeDecision => {
    const name = node === undefined ? own.hostname : hostOf(node.node);
    return { kind: "wait", reason: formatAwaitedNode(name, own.hasData, obstacle, own.path) };
  };
  if (node === undefined) return own.isRequired ? wait(lostNodeObstacles.removed) : elsewhere();
  if (!own.isRequired && leavesOwnNode(task, service, node.node, view)) return anywhere;
  const user = own.hasData ? describeOtherUser(task, node.id, view) : undefined;
  const verdict = judge(filters, node);
  if (verdict === undefined) return user === undefined ? { kind: "assign", node } : wait(user);
  if (own.hasData && !own.isRequired && awaitsRepair(view, task, node.node))
    return wait(repairObstacle);
  const obstacle =
    describeStranded(task, node.node, view) ??
    describeUnavailable(node.node) ??
    explainFailures(filters, [verdict]);
  // The predecessor may hold the ports or resources that this task needs.
  const isFull = filters[verdict.position]?.isStatic === false;
  const predecessor = isFull ? findPredecessor(task, view) : undefined;
  if (predecessor?.nodeId === node.id) {
    return isWanted(predecessor) ? wait(obstacle) : { kind: "wait", reason: "" };
  }
  if (isFull && countsEndedTask(node, task, view)) return { kind: "wait", reason: "" };
  const isTransient =
    mayReturn(node.node, task) || (user !== undefined && node.node.status.state !== "DOWN");
  if (own.isRequired || isTransient) return wait(obstacle);
  return findUnfitWait(view, task, own.hasData ? node.node : undefined, context) ?? elsewhere();
}

/** On shared storage, a task prefers its last node, which certainly has the mount, but never waits for it. */
function leavesOwnNode(task: Task, service: Service, node: Node, view: ReadView): boolean {
  if (!failsOver(view, task) || findReplaceAfterMs(view, service, task) > 0) return false;
  return !takesTasks(node) || findExpiredNodeId(task, view) === node.id;
}

/** Returns why it is not known yet where the task's data is. */
function explainUnsettledData(
  task: Task,
  paths: readonly PathVerdict[],
  view: ReadView,
): string | undefined {
  const importer = findImporter(task, view);
  if (importer !== undefined)
    return formatAwaitedNode(hostOf(importer), true, writerObstacles.import);
  return paths.some((it) => it.isAwaited) ? "" : paths.find((it) => it.doubt)?.doubt;
}

/** The only node with a path's files outranks a node that the task merely prefers. */
function followFiles(
  own: DataNode | undefined,
  paths: readonly PathVerdict[],
): DataNode | undefined {
  const { nodeIds: [nodeId] = [], path } = paths.find((it) => it.nodeIds?.length === 1) ?? {};
  if (own?.isRequired || nodeId === undefined) return own;
  return { nodeId, hostname: nodeId, path, hasData: true, isRequired: true };
}

/** Returns the node that is importing a volume that the task would otherwise find empty. */
function findImporter(task: Task, view: ReadView): Node | undefined {
  for (const { operation, name, nodeId } of listRecords(view, copyLeaseRecords).values()) {
    const mount = listVolumeMounts(task).find((it) => it.name === name);
    if (operation !== "import" || mount === undefined) continue;
    const own = locateVolume(view, task, mount)?.node;
    if (own === undefined || !takesTasks(own)) return view.get("node", nodeId);
  }
  return undefined;
}

function findOwnNode(task: Task, service: Service, view: ReadView): DataNode | undefined {
  const at = (nodeId: string | undefined, hasData: boolean, isRequired: boolean) =>
    nodeId === undefined ? undefined : { nodeId, hostname: nodeId, hasData, isRequired };
  if (moveMarkerOf(task) === "planned")
    return at(readLabel(task.annotations.labels, taskMarkers.moveTarget), false, true);
  const own = findDataNode(view, task);
  if (own !== undefined) return own;
  const keptOn = findKeptNodeId(view, service, task.slot);
  if (keptOn !== undefined) return at(keptOn, true, false);
  if (!tracksSlots(view, service.spec)) return at(findSharedNode(task, view), false, false);
  // A first task may have started and written data without having reported that yet.
  return at(findPredecessor(task, view)?.nodeId, true, waitsForNode(view, task));
}

/** Nodes report their volumes before they register, so a node that is about to may have the data. */
function findSilentNode(task: Task, service: Service, view: ReadView): Node | undefined {
  const mayBeAnywhere = (mount: VolumeMount): boolean =>
    isPerNodeWriter(service.spec, mount) && !isSticky(view, service);
  if (listVolumeMounts(task).every(mayBeAnywhere)) return undefined;
  return view
    .find("node", { by: "all" })
    .find((node) => isReconnecting(node) && hasFeature(node, "volume-markers"));
}

/** After the restore of a snapshot, another node may have the replica's later directory. */
function findUnreportedNode(task: Task, service: Service, view: ReadView): Node | undefined {
  const writesPath = listMounted(task).some((it) => it.kind === "path" && it.isWritable);
  if (task.slot === 0 || !writesPath || !protectsData(view, service.spec)) return undefined;
  return view.find("node", { by: "all" }).find((it) => it.status.message === unreportedMessage);
}

/** Whether `oneOff` began while its service was scaled to 0, and so must not run beside `replica`. */
function excludes({ serviceAnnotations: annotations }: Task, replica: Task): boolean {
  const isExclusive = readLabel(annotations.labels, serviceMarkers.oneOff) === exclusiveOneOff;
  return isExclusive && ownerIdOf({ annotations }) === replica.serviceId;
}

/** Returns why the task must not use the data on the node yet. */
function describeOtherUser(task: Task, nodeId: string, view: ReadView): string | undefined {
  if (listEarlierWriters(view, task, nodeId).length > 0) return writerObstacles.removed;
  for (const other of view.find("task", { by: "node", nodeId })) {
    if (isTerminal(other.status.state)) continue;
    if (excludes(other, task)) return writerObstacles.oneOff;
    if (excludes(task, other)) return writerObstacles.replica;
  }
  const names = listVolumeMounts(task).map(({ name }) => name);
  if (names.length === 0) return undefined;
  for (const lease of listRecords(view, copyLeaseRecords).values())
    if (names.includes(lease.name) && [nodeId, ""].includes(lease.nodeId))
      return writerObstacles[lease.operation];
  const own = slotKey(task.serviceAnnotations.name, task.slot);
  const isMoving = [...listRecords(view, moveRecords)].some(
    ([key, move]) =>
      move.sourceId === nodeId &&
      !isMoveOver(move) &&
      move.volumes.some((name) => names.includes(name)) &&
      ![key, ...move.companions].includes(own),
  );
  return isMoving ? movingObstacle : undefined;
}

/** The view includes writes that are not committed, so a task can have ended before its node's totals show it. */
function countsEndedTask(node: NodeInfo, { serviceId, slot }: Task, view: ReadView): boolean {
  return view
    .find("task", { by: "slot", serviceId, slot })
    .some(({ id, status }) => isTerminal(status.state) && node.has(id));
}

/** Returns another task of the slot that is on a node and has not terminated. */
function findPredecessor({ id, serviceId, slot }: Task, view: ReadView): Task | undefined {
  return view.find("task", { by: "slot", serviceId, slot }).find((other) => {
    const { state } = other.status;
    const isOnNode = compareTaskStates(state, "ASSIGNED") >= 0 && !isTerminal(state);
    const marker = moveMarkerOf(other);
    const hasNoData = marker === "abandoned" || other.desiredState === "READY";
    return other.id !== id && isOnNode && !hasNoData;
  });
}

/**
 * Whether it is worth waiting for the node's data. After a leader change every node is briefly UNKNOWN, and a drain
 * that moves volumes brings the data to the task, unless that only reads paths.
 */
function mayReturn(node: Node, task: Task): boolean {
  const { spec, status } = node;
  if (status.state === "DOWN") return false;
  if (spec.availability !== "DRAIN") return judgeFitness(node).contact !== "connected";
  const data = listMounted(task);
  const onlyReads = data.length > 0 && data.every((it) => it.kind === "path" && !it.isWritable);
  return !onlyReads && readPolicy(moveVolumesPolicy, spec);
}

function isReconnecting({ status }: Node): boolean {
  return status.state !== "READY" && status.state !== "DOWN";
}

function describeStranded(task: Task, node: Node, view: ReadView): string | undefined {
  if (!isClusterMember(view.get("service", task.serviceId)) || moveMarkerOf(task) === "planned")
    return undefined;
  if (describeUnavailable(node) !== drainedObstacle) return undefined;
  const isStranded = listStranded(view, node.id).some((it) => it.service.id === task.serviceId);
  return isStranded ? `${drainedObstacle}, and ${noFreeHost}` : undefined;
}

function describeUnavailable(node: Node): string | undefined {
  const { spec } = node;
  const { contact, isDisabled } = judgeFitness(node);
  if (contact === "down") return lostNodeObstacles.down;
  if (isDisabled) return unfitObstacle;
  if (spec.availability === "ACTIVE")
    return contact === "connected" ? undefined : reconnectingObstacle;
  return spec.availability === "DRAIN" ? drainedObstacle : "it is paused";
}
