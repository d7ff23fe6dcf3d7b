// Derives copy records from tasks and slot records, for the time before a node reports and for nodes that never do.

import type { Task } from "@swarmkit/proto/types";
import { isTerminal, isWanted } from "@swarmkit/spec";
import { findCopy, findMount, listCopies } from "@swarmkit/spec/data-model";
import { hasMarkedMounts, serviceOfKeptVolume } from "@swarmkit/spec/kept-mounts";
import { readLabel, taskMarkers } from "@swarmkit/spec/labels";
import {
  hasStarted,
  isPerNodeWriter,
  isSuperseded,
  listVolumeMounts,
  planCopyRecord,
  type SlotRecord,
  slotRecords,
  toVolumeMount,
  type VolumeMount,
} from "@swarmkit/spec/local-data";
import { hasFeature } from "@swarmkit/spec/policies";
import type { CopyMarker, CopyRecord } from "@swarmkit/spec/records";
import { putCopy, removeCopy } from "../../local-data/volume-copies.ts";
import { emptyAnnotations } from "../../model/empty.ts";
import { statusTime } from "../../model/task-time.ts";
import { readClaims } from "../../model/volume-claims.ts";
import { withUse } from "../../model/volume-use.ts";
import { listRecords, putRecord } from "../../records/records.ts";
import type { Batch, ReadView } from "../../store/types.ts";

/** Adds the volumes that a leader without the index has recorded. */
export function adoptSlots(store: Batch): void {
  for (const [key, slot] of listRecords(store, slotRecords)) {
    if (slot.isIndexed) continue;
    const { serviceId, nodeId } = slot;
    for (const mount of listSlotMounts(store, key, slot)) {
      const copy = assumeCopy(store, mount, { serviceId, nodeId }, { writer: key, serviceId });
      if (copy !== undefined) store.update((transaction) => putCopy(transaction, copy));
    }
    store.update((transaction) =>
      putRecord(transaction, slotRecords, key, { ...slot, isIndexed: true }),
    );
  }
}

/** A reservation becomes a copy when a task starts on it, and lapses when none will. */
export function followTask(store: Batch, task: Task): void {
  const isReplicaOrJob = task.slot > 0 || task.jobIteration !== undefined;
  const isStarted = hasStarted(task);
  if (!isReplicaOrJob || task.nodeId === "" || !(isStarted || isTerminal(task.status.state)))
    return;
  for (const mount of listVolumeMounts(task)) {
    const old = findCopy(store, mount.name, task.nodeId);
    const used = isStarted ? findUsedCopy(store, task, mount, old) : undefined;
    if (used !== undefined) {
      const copy = withUse(used, task, mount, statusTime(task));
      store.update((transaction) => putCopy(transaction, copy));
    } else if (old?.presence === "reserved" && !isStarted && hasLapsed(store, task, old)) {
      store.update((transaction) => removeCopy(transaction, old));
    }
  }
}

function findUsedCopy(
  view: ReadView,
  task: Task,
  mount: VolumeMount,
  old: CopyRecord | undefined,
): CopyRecord | undefined {
  const claim = readClaims(task).get(mount.name);
  if (claim === undefined) {
    // A running task's node creates a kept volume only once it has learned of it, and then reports it.
    const isPledged =
      serviceOfKeptVolume(mount.name) !== undefined &&
      readLabel(task.annotations.labels, taskMarkers.keepsVolumes) !== undefined;
    const isWriting = mount.isWritable && isWanted(task) && old === undefined && !isPledged;
    return isWriting ? assumeCopy(view, mount, task, {}) : undefined;
  }
  if (old?.dataId !== claim.dataId || old.state !== "current") return undefined;
  const node = mayNotHaveRun(task) ? view.get("node", task.nodeId) : undefined;
  if (node !== undefined && hasFeature(node, "volume-markers")) return undefined;
  if (old.presence === "reserved" || old.presence === "chosen")
    return { ...old, presence: "assumed" };
  const isLater = task.status.state === "RUNNING" && statusTime(task) > old.usedAt;
  return old.presence === "assumed" && isLater ? old : undefined;
}

/**
 * A task can still be shut down before its container starts, or fail without one, or while a volume gets its first files.
 * That volume must stay blank, so that the next task repeats the copy. A node with markers reports what has happened.
 */
export function mayNotHaveRun({ spec, status: { container, state } }: Task): boolean {
  if (state === "FAILED") return !container?.containerId || hasMarkedMounts(spec);
  return state === "STARTING";
}

/** A report can skip states, so a task that had a container may have run. */
function hasLapsed(view: ReadView, { status }: Task, copy: CopyRecord): boolean {
  const hadContainer = (status.container?.containerId ?? "") !== "";
  if (status.state === "ORPHANED" || (status.state !== "REJECTED" && hadContainer)) return false;
  // A later generation has replaced the record of an existing copy.
  if (copy.generation > 1) return false;
  return !view
    .find("task", { by: "node", nodeId: copy.nodeId })
    .some((task) => !isTerminal(task.status.state) && findMount(task, copy.name) !== undefined);
}

/** Returns undefined if the index already has the copy. */
function assumeCopy(
  view: ReadView,
  mount: VolumeMount,
  { serviceId, nodeId }: Pick<SlotRecord, "serviceId" | "nodeId">,
  marker: Partial<CopyMarker>,
): CopyRecord | undefined {
  const copies = listCopies(view, mount.name);
  const old = findCopy(view, mount.name, nodeId);
  if (old !== undefined && old.generation > 0 && !isSuperseded(old)) return undefined;
  const service = view.get("service", serviceId);
  const hostname = view.get("node", nodeId)?.description?.hostname ?? old?.hostname ?? "";
  return planCopyRecord(copies, { name: mount.name, nodeId, hostname }, "assumed", {
    ...marker,
    dataId: `${nodeId}.${old?.generation ?? 0}.${serviceId}`,
    isPerNode: service !== undefined && isPerNodeWriter(service.spec, mount),
  });
}

/** The record's service may be gone, or use other volumes by now. */
function listSlotMounts(
  view: ReadView,
  key: string,
  { serviceId, slot, volumes }: SlotRecord,
): readonly VolumeMount[] {
  const name = key.slice(0, key.lastIndexOf("."));
  const annotations = view.get("service", serviceId)?.spec.annotations;
  const serviceAnnotations = annotations ?? { ...emptyAnnotations, name };
  return volumes.flatMap(
    (source) => toVolumeMount(source, true, { serviceId, serviceAnnotations, slot }) ?? [],
  );
}
