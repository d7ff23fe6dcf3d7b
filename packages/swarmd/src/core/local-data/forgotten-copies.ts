// A restored or recovered swarm learns from its nodes of data that its services do not mount. A replica waits if its last
// task has had that data. Any other volume becomes an old copy.

import type { LastMounts, Service, Task, TaskSpec } from "@swarmkit/proto/types";
import { isOnNode, isWanted } from "@swarmkit/spec";
import {
  findCopy,
  listDataOn,
  listMountings,
  protectsData,
  toData,
  toSpecKey,
} from "@swarmkit/spec/data-model";
import { directoryRecords } from "@swarmkit/spec/directories";
import { findVersionFor, listVersions } from "@swarmkit/spec/in-force";
import {
  pathKeyOf,
  serviceOfKeptVolume,
  toAnonymousMount,
  withMounts,
} from "@swarmkit/spec/kept-mounts";
import { slotOfService } from "@swarmkit/spec/local-data";
import { unmountedKey, unmountedRecords } from "@swarmkit/spec/local-data-operations";
import { programOf } from "@swarmkit/spec/pods";
import type { CopyRecord } from "@swarmkit/spec/records";
import { stackOf } from "@swarmkit/spec/stack";
import { findResources, keyOf } from "@swarmkit/spec/swarm-state";
import { toMs, wireTexts } from "@swarmkit/spec/text";
import { fromTimestamp, type Millis } from "../lib/time.ts";
import { findRecord, putRecord } from "../records/records.ts";
import { listRevisions } from "../releases/image-watch.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { recordDirectories } from "./directories.ts";
import { findLostPeriodEnd } from "./lost-periods.ts";

/** The number of slots that a node remembers. */
export const lastMountsMax = 1000;

/** The status message of a node that has not reported since the swarm was restored from a snapshot. */
export const unreportedMessage = "has not reconnected since the restore";

export interface Forgotten {
  readonly service: Service;
  readonly slot: number;
  /** A volume's name, or a host path. */
  readonly name: string;
  readonly target: string;
  /** Undefined if the node has not said. */
  readonly subpath?: string | undefined;
}

/** `copy` is new to the index. Returns whether a record was written. */
export function noteForgottenCopy(tx: WriteTransaction, copy: CopyRecord): boolean {
  const { isUnused, name, serviceId, state, writer } = copy;
  const service = tx.get("service", serviceId);
  if (service === undefined || state !== "current" || isUnused) return false;
  const data = { service, slot: Number(writer.split(".").at(-1)), name, target: "" };
  if (!isUnmounted(tx, data) || findRecord(tx, unmountedRecords, toKey(data))) return false;
  putUnmounted(tx, data, "");
  return true;
}

/** Notes the data that replicas have had under later specs than the swarm's, up to `countMax` mounts. Returns whether there was any. */
export function recordLaterData(
  tx: WriteTransaction,
  nodeId: string,
  lastMounts: readonly LastMounts[],
  countMax: number,
): boolean {
  const later = lastMounts
    .flatMap((it) => listUnknownMounts(tx, it, nodeId))
    .filter((it) => mayHaveFiles(tx, it.name, nodeId))
    .filter(
      (it) =>
        !findRecord(tx, unmountedRecords, toKey(it))?.staleSpec ||
        // The nodes of a global service share one record.
        (it.slot === 0 && listStale(tx, it, nodeId).length > 0),
    );
  for (const data of later.slice(0, countMax)) {
    const { name: source, service, slot, target } = data;
    const stale = [
      findVersionFor(tx, service, { slot, nodeId }).spec.task,
      ...listSpecs(tx, service),
    ]
      .filter((task) => !hasMount({ ...service, spec: { ...service.spec, task } }, tx, data))
      .map((task) => toSpecKey(service, task));
    putUnmounted(tx, data, [...new Set(stale)].join(" "));
    rejectStale(tx, data, nodeId);
    if (toData(source).kind !== "path") continue;
    // The slot returns to this node's directory when it gets the mount again.
    const bind = { ...toAnonymousMount(target), type: "BIND", source } as const;
    const spec = withMounts(service.spec.task, [bind]);
    recordDirectories(tx, { ...slotOfService(service, slot), spec }, nodeId);
  }
  return later.length > 0;
}

/** Returns the specs that tasks have or will get. While an update is paused, tasks restart with specs that no version in force has. */
export function listSpecs(view: ReadView, service: Service): readonly TaskSpec[] {
  const tasks = view.find("task", { by: "service", serviceId: service.id }).filter(isWanted);
  return [
    ...[service, ...listVersions(view, service)].map(({ spec }) => spec.task),
    ...tasks.map(({ spec }) => spec),
  ];
}

export function mayHaveFiles(view: ReadView, name: string, nodeId: string): boolean {
  const copy = findCopy(view, name, nodeId);
  return copy === undefined ? toData(name).kind === "path" : !copy.isUnused;
}

/** Any node may have a later copy of a directory, of which the earlier host may not have heard. */
export function awaitNodeReports(tx: WriteTransaction): void {
  if (findResources(tx, directoryRecords, "").length === 0) return;
  const unreported = { state: "UNKNOWN", message: unreportedMessage } as const;
  for (const node of tx.find("node", { by: "all" }))
    if (node.status.state === "READY")
      tx.update("node", { ...node, status: { ...node.status, ...unreported } });
}

export function rejectStale(
  tx: WriteTransaction,
  data: Forgotten,
  nodeId: string,
  tasks: readonly Task[] = listStale(tx, data, nodeId),
): void {
  const err = wireTexts.newerData.format(data.name);
  for (const task of tasks)
    tx.update("task", { ...task, status: { ...task.status, state: "REJECTED", err } });
}

/** A node speaks only for its own task of a global service. */
export function listSlotTasks(
  view: ReadView,
  { service, slot }: Forgotten,
  nodeId: string,
): readonly Task[] {
  return view
    .find("task", { by: "service", serviceId: service.id })
    .filter((it) => it.slot === slot && (slot > 0 || it.nodeId === nodeId));
}

/** The slot may have started while the node was away. */
export function listStale(view: ReadView, data: Forgotten, nodeId: string): readonly Task[] {
  return listSlotTasks(view, data, nodeId).filter((it) => isWanted(it) && isOnNode(it));
}

/**
 * Any node can name any service, and a host may come from another swarm that has one of that name. Only a node that has had
 * a task of the service knows its ID. A service that the lost history has recreated counts where the slot has been before.
 */
export function mayHaveRun(
  view: ReadView,
  last: LastMounts,
  service: Service,
  nodeId: string,
): boolean {
  if (last.serviceId === service.id) return true;
  const { slots, volumes } = listDataOn(view, nodeId);
  const isOfSlot = (it: Pick<Task, "serviceId" | "slot">): boolean =>
    it.serviceId === service.id && it.slot === last.slot;
  return (
    [...slots, ...view.find("task", { by: "node", nodeId })].some(isOfSlot) ||
    volumes.some((it) => it.serviceId === service.id && it.name in last.targets)
  );
}

/**
 * Only a task from the history that the swarm has lost can be newer than its service, and yet have other mounts. A volume
 * that the swarm knows only from its node is from that history too, however often the service has been updated since.
 */
function listUnknownMounts(view: ReadView, last: LastMounts, nodeId: string): readonly Forgotten[] {
  const { createdAt, slot, subpaths, targets, taskId } = last;
  const [service] = view.find("service", { by: "name", name: last.service });
  const updatedAt = service?.meta.updatedAt;
  if (!service || !updatedAt || view.get("task", taskId) !== undefined) return [];
  if (!mayHaveRun(view, last, service, nodeId)) return [];
  const isLater = (data: Forgotten): boolean =>
    createdAt > fromTimestamp(updatedAt) ||
    findRecord(view, unmountedRecords, toKey(data))?.target === "" ||
    isNewPath(view, data, createdAt) ||
    followsKnownTask(view, data, createdAt, nodeId);
  // Canaries may have the mount again while this slot keeps the restored version.
  const versions =
    findLostPeriodEnd(view, createdAt) === undefined
      ? undefined
      : [findVersionFor(view, service, { slot, nodeId })];
  const mounted = (service.spec.task.container?.mounts ?? [])
    .filter(({ source }) => source !== "")
    .map(({ target }) => pathKeyOf(target));
  return (
    Object.entries(targets)
      // The next task finds a kept volume by itself, unless other data has its path.
      .filter(([name, target]) => !serviceOfKeptVolume(name) || mounted.includes(pathKeyOf(target)))
      .map(([name, target]) => ({ service, slot, name, target, subpath: subpaths[name] }))
      .filter((it) => isLater(it) && isUnmounted(view, it, versions))
  );
}

/**
 * A slot's oldest tasks are deleted first, so an unknown one that is newer than a known one is from the lost history. The
 * swarm would also have noted the end of a mount that it had added in between.
 */
function followsKnownTask(
  view: ReadView,
  data: Forgotten,
  createdAt: Millis,
  nodeId: string,
): boolean {
  const [key, { service }] = [toKey(data), data];
  const isNotedSince = findResources(view, unmountedRecords, key).some(
    (it) => keyOf(unmountedRecords, it) === key && toMs(it.meta.updatedAt) >= createdAt,
  );
  return (
    !isNotedSince &&
    listSlotTasks(view, data, nodeId).some(
      ({ meta, spec: task }) =>
        toMs(meta.createdAt) < createdAt &&
        !hasMount({ ...service, spec: { ...service.spec, task } }, view, data),
    )
  );
}

/** Whether the service's history, which goes back to the task's creation, has no trace of the path. */
function isNewPath(view: ReadView, data: Forgotten, createdAt: Millis): boolean {
  const { name, service } = data;
  if (toData(name).kind !== "path" || findRecord(view, unmountedRecords, toKey(data))) return false;
  const history = listRevisions(view, service.id);
  // The oldest revision may have been kept beyond a gap.
  const isWhole = history.every(({ number }, at) => number === at + 1);
  const since = isWhole ? toMs(service.meta.createdAt) : (history[1]?.nextAt ?? Infinity);
  return (
    createdAt > since &&
    history.every(({ spec }) => spec && !hasMount({ ...service, spec }, view, data))
  );
}

function isUnmounted(view: ReadView, data: Forgotten, versions?: readonly Service[]): boolean {
  const { service, slot } = data;
  const isReplica = service.spec.replicated ? slot > 0 : service.spec.global && slot === 0;
  if (!isReplica || !protectsData(view, service.spec)) return false;
  return !(versions ?? listVersions(view, service)).some((version) =>
    hasMount(version, view, data),
  );
}

function hasMount(version: Service, view: ReadView, { name, slot, subpath }: Forgotten): boolean {
  const hasSubpath = (source: string): boolean =>
    (version.spec.task.container?.mounts ?? []).some(
      (it) => it.source === source && (it.volumeOptions?.subpath ?? "") === subpath,
    );
  return listMountings(view, version, [slot]).some(
    (it) => it.name === name && (subpath === undefined || hasSubpath(it.source)),
  );
}

function toKey({ name, service }: Forgotten): string {
  return unmountedKey(name, service.spec.annotations.name);
}

export function putUnmounted(tx: WriteTransaction, data: Forgotten, staleSpec: string): void {
  const { name, service, slot, target } = data;
  putRecord(tx, unmountedRecords, toKey(data), {
    name,
    service: service.spec.annotations.name,
    stack: stackOf(service) ?? "",
    program: programOf(service.spec.task) ?? "",
    slot,
    target,
    staleSpec,
  });
}
