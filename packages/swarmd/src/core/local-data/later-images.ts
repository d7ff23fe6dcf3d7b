// A restored swarm learns from its nodes that replicas have run later images on their data, and makes those replicas wait.

import type { LastMounts, Service, TaskSpec } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import type { RestoreRecord } from "@swarmkit/spec/backups";
import {
  findHostOf,
  laterImageKey,
  laterImageRecords,
  listInheritedImages,
  protectsData,
  toImageKey,
} from "@swarmkit/spec/data-model";
import { listVersions } from "@swarmkit/spec/in-force";
import { hasStarted } from "@swarmkit/spec/local-data";
import { toMs } from "@swarmkit/spec/text";
import { findRecord, listRecords, putRecord, removeRecord } from "../records/records.ts";
import type { Batch, ReadView, WriteTransaction } from "../store/types.ts";
import {
  type Forgotten,
  listSlotTasks,
  listStale,
  mayHaveFiles,
  mayHaveRun,
  rejectStale,
} from "./forgotten-copies.ts";

/** Holds up to `countMax` slots. Returns whether there were any. */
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
    const staleSpec = toImageKey(data.service.spec.task);
    const isHeld = findRecord(tx, laterImageRecords, key)?.staleSpec === staleSpec;
    // The nodes of a global service share one record.
    return isHeld && listStale(tx, data, nodeId).length === 0 ? [] : { data, key, last, staleSpec };
  });
  for (const { data, key, last, staleSpec } of later.slice(0, countMax)) {
    const [{ image }, { name }] = [last, data];
    putRecord(tx, laterImageRecords, key, { image, name, nodeId, hostname, staleSpec });
    rejectStale(tx, data, nodeId);
  }
  return later.length > 0;
}

/** A removed service's record stays until its data is gone, or until the admission rules have let a successor have it. */
export function releaseLaterImages(store: Batch, serviceId: string): void {
  const service = store.get("service", serviceId);
  for (const [key, { name, staleSpec }] of listRecords(store, laterImageRecords)) {
    const [ownerId = ""] = key.split("/");
    const isOver = store.get("service", ownerId)
      ? service?.id === ownerId && !listSpecs(store, service).map(toImageKey).includes(staleSpec)
      : findHostOf(store, name) === undefined ||
        (service && listInheritedImages(store, service.spec).some(([it]) => it === key));
    if (isOver) store.update((tx) => removeRecord(tx, laterImageRecords, key));
  }
}

/** Returns the keys of the waiting slots whose data a restore has replaced with a backup's. */
export function listRestoredWaits(view: ReadView, restore: RestoreRecord): readonly string[] {
  return restore.steps
    .filter(({ isUnfilled }) => !isUnfilled)
    .flatMap(({ name, users }) =>
      users
        .map(({ slot }) => laterImageKey(restore.serviceId, slot))
        .filter((key) => findRecord(view, laterImageRecords, key)?.name === name),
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
  for (const key of listRestoredWaits(tx, restore)) removeRecord(tx, laterImageRecords, key);
  // Nodes keep reporting their last tasks, which no longer count once the service is newer.
  tx.update("service", service);
}

/** Only a task from the history that the swarm has lost can be newer than its service, and yet have another image. */
function findDowngradedData(
  view: ReadView,
  last: LastMounts,
  nodeId: string,
): Forgotten | undefined {
  const { createdAt, image, slot, targets, taskId } = last;
  if (image === "" || view.get("task", taskId) !== undefined) return undefined;
  const [service] = view.find("service", { by: "name", name: last.service });
  if (service === undefined || createdAt <= toMs(service.meta.updatedAt)) return undefined;
  if (!protectsData(view, service.spec) || usesImage(view, service, image)) return undefined;
  const data = Object.entries(targets)
    .map(([name, target]) => ({ service, slot, name, target }))
    .find(({ name }) => mayHaveFiles(view, name, nodeId));
  if (data === undefined || !mayHaveRun(view, last, service, nodeId)) return undefined;
  // The node still remembers the last task of a slot that has since run elsewhere.
  const isSucceeded = listSlotTasks(view, data, nodeId).some(
    (task) => hasStarted(task) && toMs(task.meta.createdAt) > createdAt,
  );
  return isSucceeded ? undefined : data;
}

function usesImage(view: ReadView, service: Service, image: string): boolean {
  return listSpecs(view, service).some(({ container }) => container?.image === image);
}

/** While an update is paused, tasks restart with specs that no version in force has. */
function listSpecs(view: ReadView, service: Service): readonly TaskSpec[] {
  const tasks = view.find("task", { by: "service", serviceId: service.id }).filter(isWanted);
  return [
    ...listVersions(view, service).map(({ spec }) => spec.task),
    ...tasks.map(({ spec }) => spec),
  ];
}
