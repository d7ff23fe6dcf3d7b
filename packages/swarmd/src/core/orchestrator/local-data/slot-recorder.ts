// Records on which node each slot of a stateful service has written its data, so that the scheduler can return to it.
// Reads tasks, services and nodes, and writes slot and directory records. During a move, the mover writes the record instead.

import type { Node, Service, ServiceSpec, Task } from "@swarmkit/proto/types";
import {
  compareTaskStates,
  isCurrent,
  isGlobal,
  isTerminal,
  isWanted,
  meetsConstraints,
} from "@swarmkit/spec";
import {
  bindingsOf,
  findDirectory,
  findLabels,
  findNodeOf,
  findSlotNodeId,
  guardsRemoteWrites,
  isLeftOver,
  listDirectoryMounts,
  listMounted,
  protectsData,
  roleOf,
  toPathPrefix,
  tracksSlots,
} from "@swarmkit/spec/data-model";
import {
  type DirectoryRecord,
  directoryRecords,
  findMissingBind,
  hostPathOf,
  isDataPath,
  isOnOwnDisk,
} from "@swarmkit/spec/directories";
import { findVersionFor, listVersions } from "@swarmkit/spec/in-force";
import { listKeptPaths, takenOverBy } from "@swarmkit/spec/kept-mounts";
import {
  hasStarted,
  isStateful,
  localVolumesOf,
  moveMarkerOf,
  slotKey,
  slotRecords,
} from "@swarmkit/spec/local-data";
import { hasStopped, unmountedKey, unmountedRecords } from "@swarmkit/spec/local-data-operations";
import { forgetScratchDirectories, recordDirectories } from "../../local-data/directories.ts";
import { expandPaths } from "../../local-data/templated-paths.ts";
import { compareByCreation } from "../../model/task-time.ts";
import { hasMounts } from "../../model/volume-sources.ts";
import { findRecord, listRecords, putRecord, removeRecord } from "../../records/records.ts";
import { changesReplaceAfter, recordDataNode } from "../../records/slot-data.ts";
import type { Component } from "../../store/component.ts";
import type { Batch, Commit, StoreEvent } from "../../store/types.ts";
import { mayNotHaveRun } from "./infer-copies.ts";
import { followMounts, reviewMounts } from "./unmounted-data.ts";

/** A removed service's volumes stay on their nodes, and so do its records, up to this number. */
const unusedRecordsMax = 10_000;

export class SlotRecorder implements Component {
  readonly name = "slot-recorder";

  start(store: Batch): void {
    for (const service of store.find("service", { by: "all" })) recordService(store, service);
    removeUnused(store);
    reviewMounts(store);
  }

  handle({ events }: Commit, store: Batch): void {
    for (const event of events) {
      followMounts(store, event);
      if (event.table === "task" && event.kind === "update") {
        const service = store.get("service", event.object.serviceId);
        if (service === undefined) recordLeftover(store, event.object);
        else if (hasStarted(event.object)) recordTask(store, service, event.object);
        const isOver = service === undefined || event.object.status.state === "SHUTDOWN";
        if (isOver && compareTaskStates(event.old.status.state, "RUNNING") < 0)
          recordFirstDirectories(store, event.object);
        if (hasMounts(event.object) && hasStarted(event.object) && !hasStarted(event.old))
          forgetScratchDirectories(store, expandPaths(store, event.object));
      } else if (event.table === "task" && event.kind === "remove") {
        forgetRemoteWriter(store, event.object);
      } else if (event.table === "service" && event.kind === "update") {
        const service = store.get("service", event.object.id);
        if (service !== undefined && !tracksSlots(store, event.old.spec))
          recordService(store, service);
        if (service !== undefined) removeUnread(store, event.old, service);
      } else if (event.table === "service" && event.kind === "remove") {
        removeScratch(store, event.object);
      } else if (event.table === "cluster" && changesReplaceAfter(event)) this.start(store);
    }
    if (events.some(mayFreeRecords)) removeUnused(store, listRemovedNodes(events));
  }

  tick(): void {}

  nextDeadline(): undefined {
    return undefined;
  }
}

function recordService(store: Batch, service: Service): void {
  const mayHaveData = ({ spec }: Service): boolean =>
    tracksSlots(store, spec) || hasMounts({ spec: spec.task });
  if (!listVersions(store, service).some(mayHaveData)) return;
  for (const task of store.find("task", { by: "service", serviceId: service.id })) {
    if (hasStarted(task)) recordTask(store, service, task);
  }
}

function recordTask(store: Batch, service: Service, task: Task): void {
  const { nodeId, slot } = task;
  const expanded = hasMounts(task) ? expandPaths(store, task) : task;
  const hasDirectories =
    listDirectoryMounts(store, expanded).length > 0 &&
    !findMissingBind(expanded) &&
    !hadNoContainer(store, service, task);
  if (
    hasDirectories &&
    (isGlobal(service.spec) || !(isOutdated(store, task) || isLeftBehind(store, service, task)))
  )
    store.update((transaction) => recordDirectories(transaction, expanded, nodeId));
  if (!tracksSlots(store, findVersionFor(store, service, task).spec)) return;
  const known = findSlotNodeId(store, service, slot);
  // The record says which anonymous volumes a recreated service takes over, so it stays until the copy is certain.
  const takesOver = task.spec.container?.mounts.some((it) => takenOverBy(it) !== undefined);
  if (known === nodeId && takesOver && mayNotHaveRun(task)) return;
  const mayOverrule = isWanted(task) && moveMarkerOf(task) !== "planned";
  if (known !== undefined && known !== nodeId && !mayOverrule) return;
  if (!isOutdated(store, task))
    store.update((transaction) => recordDataNode(transaction, service, slot, nodeId, task.spec));
}

/** Such a task has not created its directories, and a record would forbid the next one to. */
function hadNoContainer(store: Batch, { spec }: Service, { status }: Task): boolean {
  return status.state === "FAILED" && !status.container?.containerId && protectsData(store, spec);
}

/** A restore moves a slot's directories before a task has started on them, and a late report of the old task must not undo that. */
function isLeftBehind(store: Batch, { spec }: Service, task: Task): boolean {
  // A job's finished task stays wanted, and must not undo a choice either.
  if (protectsData(store, spec) ? isCurrent(task) : isWanted(task)) return false;
  return bindingsOf(store, task).some(
    ({ directory }) => directory?.isWritable && directory.nodeId !== task.nodeId,
  );
}

function isOutdated(store: Batch, task: Task): boolean {
  return store
    .find("task", { by: "slot", serviceId: task.serviceId, slot: task.slot })
    .filter((other) => hasStarted(other) && (isWanted(other) || !isWanted(task)))
    .some((other) => compareByCreation(other, task) > 0);
}

/** A removed service's task that may have started gives its slot a record, so that a recreated service finds the data. */
function recordLeftover(store: Batch, task: Task): void {
  const { jobIteration, nodeId, serviceAnnotations, serviceId, slot, spec, status } = task;
  const volumes = localVolumesOf(spec);
  if (
    volumes.length === 0 ||
    slot === 0 ||
    jobIteration !== undefined ||
    store.get("node", nodeId) === undefined
  )
    return;
  const mayHaveData =
    hasStarted(task) || (!isTerminal(status.state) && moveMarkerOf(task) === undefined);
  const key = slotKey(serviceAnnotations.name, slot);
  if (!mayHaveData || findRecord(store, slotRecords, key) !== undefined) return;
  store.update((transaction) =>
    putRecord(transaction, slotRecords, key, {
      serviceId,
      slot,
      nodeId,
      volumes,
      keptPaths: listKeptPaths(spec),
      isIndexed: true,
    }),
  );
}

/** A replica's first task can start as it, or its mount, is being removed. Its files are listed only if their directories have records. */
function recordFirstDirectories(store: Batch, task: Task): void {
  // A report can skip states, so a task that has had a container may have run.
  const { container, state } = task.status;
  if (!container?.containerId || state === "REJECTED" || moveMarkerOf(task) !== undefined) return;
  const isReplica = task.slot > 0 && task.jobIteration === undefined;
  if (!isReplica || !protectsData(store, findLabels(store, task))) return;
  const user = expandPaths(store, task);
  // A successor that mounts the path is placed by a survey, and gets the record.
  const pending = store
    .find("task", { by: "slot", serviceId: task.serviceId, slot: task.slot })
    .filter((it) => it.id !== task.id && isWanted(it))
    .flatMap((it) => listDirectoryMounts(store, expandPaths(store, it)).map(hostPathOf));
  // The records of scratch space end with their service.
  const paths = listDirectoryMounts(store, user)
    .filter((it) => roleOf(findLabels(store, task), it) !== "scratch")
    .map(hostPathOf)
    .filter((path) => !pending.includes(path) && findDirectory(store, user, path) === undefined);
  if (paths.length > 0)
    store.update((tx) => recordDirectories(tx, user, task.nodeId, (it) => paths.includes(it)));
}

/** A record without tasks makes a replica on remote volumes wait for a lost node, so it ends when the replica has stopped. */
function forgetRemoteWriter(store: Batch, task: Task): void {
  const { nodeId, serviceAnnotations, serviceId, slot } = task;
  // A user can remove a running task, and a lost node's last task can be reaped together with stopped ones.
  const isOver = hasStopped(task) && store.get("node", nodeId)?.status.state === "READY";
  if (!isOver || !guardsRemoteWrites(store, task)) return;
  if (listMounted(task).some(({ isWritable, kind }) => isWritable || kind === "volume")) return;
  if (store.find("task", { by: "slot", serviceId, slot }).length > 0) return;
  const key = slotKey(serviceAnnotations.name, slot);
  const record = findRecord(store, slotRecords, key);
  if (record?.serviceId === serviceId && record.nodeId === nodeId && record.volumes.length === 0)
    store.update((tx) => removeRecord(tx, slotRecords, key));
}

/** A service may read another path with each release. The records last as long as a rollback can return to it. */
function removeUnread(store: Batch, old: Service, service: Service): void {
  const listPaths = (spec: ServiceSpec | undefined): readonly string[] =>
    spec?.task.container?.mounts.map(hostPathOf).filter(isDataPath) ?? [];
  const earlier = listPaths(old.previousSpec);
  if (earlier.length === 0 || !protectsData(store, service.spec)) return;
  const versions = listVersions(store, service).map(({ spec }) => spec);
  const kept = [service.spec, service.previousSpec, ...versions].flatMap(listPaths);
  for (const path of earlier.filter((it) => !kept.includes(it)))
    for (const [key, { isWritable }] of listOwnRecords(store, service, path))
      if (!isWritable) store.update((tx) => removeRecord(tx, directoryRecords, key));
}

/** Another service would take over these records, and with them scratch space for its data. */
function removeScratch(store: Batch, service: Service): void {
  const { spec } = service;
  const scratch = spec.task.container?.mounts.filter((it) => roleOf(spec, it) === "scratch") ?? [];
  for (const path of scratch.map(hostPathOf).filter(isDataPath))
    for (const [key, record] of listOwnRecords(store, service, path))
      if (!isOldCopy(store, record)) store.update((tx) => removeRecord(tx, directoryRecords, key));
}

/** Only its record says which host has the data that a change has taken from a service. */
function isOldCopy(store: Batch, { isWritable, path, service }: DirectoryRecord): boolean {
  return (
    isWritable && findRecord(store, unmountedRecords, unmountedKey(path, service)) !== undefined
  );
}

/**
 * Constraints leave a global task's files as an old copy too, and its host may rejoin with them. The record stays if the
 * host is unknown, because the leader can no longer tell.
 */
function mayBeExcluded(store: Batch, record: DirectoryRecord, removed: readonly Node[]): boolean {
  const task = store.find("service", { by: "name", name: record.service })[0]?.spec.task;
  if (!task?.placement?.constraints.length || !record.isWritable || !isOnOwnDisk(record))
    return false;
  const node = removed.find(({ id }) => id === record.nodeId) ?? findNodeOf(store, record);
  return node === undefined || !meetsConstraints(task, node);
}

function listRemovedNodes(events: readonly StoreEvent[]): readonly Node[] {
  return events.flatMap((it) => (it.table === "node" && it.kind === "remove" ? it.object : []));
}

function listOwnRecords(
  store: Batch,
  { spec }: Service,
  path: string,
): ReadonlyMap<string, DirectoryRecord> {
  return listRecords(store, directoryRecords, `${toPathPrefix(path)}${spec.annotations.name}.`);
}

function mayFreeRecords(event: StoreEvent): boolean {
  if (event.kind !== "remove") return false;
  if (event.table !== "service") return event.table === "node";
  return isStateful(event.object.spec) || hasMounts({ spec: event.object.spec.task });
}

/** Removes the records of removed services whose nodes are gone too, and any beyond the limit. */
function removeUnused(store: Batch, removedNodes: readonly Node[] = []): void {
  const directories = [...listRecords(store, directoryRecords)];
  const leftOver = directories
    .filter(([, it]) => isLeftOver(store, it))
    .sort(([, left], [, right]) => Number(right.isWritable) - Number(left.isWritable));
  // A global task has no successor on another node.
  const ofGoneNodes = directories
    .filter(([key, it]) => key.endsWith(`.${it.nodeId}`) && !store.get("node", it.nodeId))
    .filter(([, it]) => !isOldCopy(store, it) && !mayBeExcluded(store, it, removedNodes));
  for (const [key] of [...leftOver.slice(unusedRecordsMax), ...ofGoneNodes])
    store.update((transaction) => removeRecord(transaction, directoryRecords, key));
  let count = 0;
  for (const [key, { nodeId, serviceId }] of listRecords(store, slotRecords)) {
    if (store.get("service", serviceId) !== undefined) continue;
    if (store.get("node", nodeId) !== undefined && count < unusedRecordsMax) count += 1;
    else store.update((transaction) => removeRecord(transaction, slotRecords, key));
  }
}
