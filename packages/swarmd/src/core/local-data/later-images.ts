// A restored swarm learns from its nodes that replicas have run later images on their data, and makes those replicas wait.

import type { LastMounts, TaskSpec } from "@swarmkit/proto/types";
import type { RestoreRecord } from "@swarmkit/spec/backups";
import {
  findHostOf,
  findLatestImage,
  isStale,
  type LaterImageRecord,
  laterImageKey,
  laterImageRecords,
  listInheritedImages,
  protectsData,
  toImageKey,
} from "@swarmkit/spec/data-model";
import { hasStarted } from "@swarmkit/spec/local-data";
import { toMs } from "@swarmkit/spec/text";
import type { Millis } from "../lib/time.ts";
import {
  changeRecord,
  findRecord,
  listRecords,
  putRecord,
  removeRecord,
} from "../records/records.ts";
import { listRevisions } from "../releases/image-watch.ts";
import type { Batch, ReadView, WriteTransaction } from "../store/types.ts";
import {
  type Forgotten,
  listSlotTasks,
  listSpecs,
  listStale,
  mayHaveFiles,
  mayHaveRun,
  rejectStale,
} from "./forgotten-copies.ts";
import { findLostPeriodEnd } from "./lost-periods.ts";

/**
 * Holds up to `countMax` slots. Returns whether there were any. A node reports its last task until the slot starts another
 * one there, so the record decides about each lost spec once: every later change passes the admission rules.
 */
export function recordLaterImages(
  tx: WriteTransaction,
  { hostname, nodeId }: { readonly hostname: string; readonly nodeId: string },
  lastMounts: readonly LastMounts[],
  countMax: number,
): boolean {
  const later = lastMounts.flatMap((last) => {
    const data = findDowngradedData(tx, last, nodeId);
    if (data === undefined) return [];
    const key = laterImageKey(data.service.id, data.slot);
    const old = findRecord(tx, laterImageRecords, key);
    const record =
      old && old.specIndex >= last.specIndex ? old : toRecord(tx, data, last, { hostname, nodeId });
    // The nodes of a global service share one record.
    const tasks = listStale(tx, data, nodeId).filter((it) => isStale(record, toImageKey(it.spec)));
    return record === old && tasks.length === 0 ? [] : { data, key, record, tasks };
  });
  for (const { data, key, record, tasks } of later.slice(0, countMax)) {
    putRecord(tx, laterImageRecords, key, record);
    rejectStale(tx, data, nodeId, tasks);
  }
  return later.length > 0;
}

function toRecord(
  view: ReadView,
  { name, service }: Forgotten,
  { image, specIndex }: LastMounts,
  host: Pick<LaterImageRecord, "hostname" | "nodeId">,
): LaterImageRecord {
  const latest = findLatestImage(view, laterImageKey(service.id), { image, specIndex });
  const stale = listSpecs(view, service)
    .filter(({ container }) => container?.image !== image && container?.image !== latest)
    .map(toImageKey);
  return { ...host, image, specIndex, name, staleSpec: [...new Set(stale)].join(" ") };
}

/** A removed service's wait stays until its data is gone, or until the admission rules have let a successor have it. */
export function releaseLaterImages(store: Batch, serviceId: string): void {
  const service = store.get("service", serviceId);
  for (const [key, record] of listRecords(store, laterImageRecords)) {
    const [ownerId = ""] = key.split("/");
    if (store.get("service", ownerId) === undefined) {
      const isOver =
        record.staleSpec === "" ||
        findHostOf(store, record.name) === undefined ||
        (service && listInheritedImages(store, service.spec).some(([it]) => it === key));
      if (isOver) store.update((tx) => removeRecord(tx, laterImageRecords, key));
    } else if (service?.id === ownerId && record.staleSpec !== "") {
      const isNeeded = listSpecs(store, service).some((it) => isStale(record, toImageKey(it)));
      if (!isNeeded) store.update((tx) => endWait(tx, key));
    }
  }
}

function endWait(tx: WriteTransaction, key: string): void {
  changeRecord(tx, laterImageRecords, key, { staleSpec: "" });
}

/** Returns the keys of the waiting slots whose data a restore has replaced with a backup's. */
export function listRestoredWaits(view: ReadView, restore: RestoreRecord): readonly string[] {
  return restore.steps
    .filter(({ isUnfilled }) => !isUnfilled)
    .flatMap(({ name, users }) =>
      users
        .map(({ slot }) => laterImageKey(restore.serviceId, slot))
        .filter((key) => {
          const record = findRecord(view, laterImageRecords, key);
          return record?.name === name && record.staleSpec !== "";
        }),
    );
}

/** `savedImage` has written the restored data. */
export function endRestoredWaits(
  tx: WriteTransaction,
  restore: RestoreRecord,
  savedImage: string | undefined,
): void {
  const service = tx.get("service", restore.serviceId);
  if (service === undefined || service.spec.task.container?.image !== savedImage) return;
  for (const key of listRestoredWaits(tx, restore)) endWait(tx, key);
}

function findDowngradedData(
  view: ReadView,
  last: LastMounts,
  nodeId: string,
): Forgotten | undefined {
  const { createdAt, image, slot, targets, taskId } = last;
  if (image === "" || view.get("task", taskId) !== undefined) return undefined;
  const [service] = view.find("service", { by: "name", name: last.service });
  if (service === undefined || !protectsData(view, service.spec)) return undefined;
  const data = Object.entries(targets)
    .map(([name, target]) => ({ service, slot, name, target }))
    .find(({ name }) => mayHaveFiles(view, name, nodeId));
  if (data === undefined || !mayHaveRun(view, last, service, nodeId)) return undefined;
  // The node still remembers the last task of a slot that has since run elsewhere.
  const isSucceeded = listSlotTasks(view, data, nodeId).some(
    (task) => hasStarted(task) && toMs(task.meta.createdAt) > createdAt,
  );
  return isSucceeded || !hasLaterImage(view, last, data, nodeId) ? undefined : data;
}

/** Whether the task is from a history that the swarm has lost, in which its slot got another image. */
function hasLaterImage(
  view: ReadView,
  { createdAt, image }: LastMounts,
  data: Forgotten,
  nodeId: string,
): boolean {
  const { service } = data;
  if (findLostPeriodEnd(view, createdAt) !== undefined) {
    const restored = findSpecAt(view, data, nodeId, createdAt);
    return restored !== undefined && restored.container?.image !== image;
  }
  // A manager whose disk was rolled back has noted no period.
  return (
    createdAt > toMs(service.meta.updatedAt) &&
    listSpecs(view, service).every(({ container }) => container?.image !== image)
  );
}

/** Returns the spec that the slot had as far as the swarm knows, or undefined if the service's history starts later. */
function findSpecAt(
  view: ReadView,
  data: Forgotten,
  nodeId: string,
  at: Millis,
): TaskSpec | undefined {
  const task = listSlotTasks(view, data, nodeId)
    .filter(({ meta }) => toMs(meta.createdAt) < at)
    .toSorted((left, right) => toMs(left.meta.createdAt) - toMs(right.meta.createdAt))
    .at(-1);
  if (task !== undefined) return task.spec;
  const { id, meta, spec } = data.service;
  const { createdAt, spec: then } = listRevisions(view, id).find(({ nextAt }) => nextAt > at) ?? {
    createdAt: toMs(meta.createdAt),
    spec,
  };
  return createdAt < at ? then?.task : undefined;
}
