// Notes the data that a change has taken from a service, whichever client or rollback has caused it.

import type { Mount, Resource, Service } from "@swarmkit/proto/types";
import { currentKey, recoveryRecords } from "@swarmkit/spec/backups";
import {
  formatRemovedService,
  isStale,
  listCopies,
  listDirectories,
  listLaterData,
  listMounted,
  listMountings,
  listSlotRecords,
  type Mounting,
  roleOf,
  toSpecKey,
} from "@swarmkit/spec/data-model";
import { findInForce } from "@swarmkit/spec/in-force";
import { keptOriginOf } from "@swarmkit/spec/kept-mounts";
import { unmountedKey, unmountedRecords } from "@swarmkit/spec/local-data-operations";
import { programOf } from "@swarmkit/spec/pods";
import type { CopyRecord } from "@swarmkit/spec/records";
import { stackOf } from "@swarmkit/spec/stack";
import { cacheByIdentity, findResources } from "@swarmkit/spec/swarm-state";
import { isEqual } from "../../lib/equal.ts";
import { fromTimestamp } from "../../lib/time.ts";
import { releaseHomeVolumes } from "../../local-data/directories.ts";
import { listSpecs } from "../../local-data/forgotten-copies.ts";
import { releaseLaterImages } from "../../local-data/later-images.ts";
import { changeRecord, findRecord, putRecord, removeRecord } from "../../records/records.ts";
import type { Batch, ReadView, StoreEvent, WriteTransaction } from "../../store/types.ts";

export function followMounts(store: Batch, event: StoreEvent): void {
  if (event.table !== "service") return;
  releaseLaterData(store, event.object.id);
  releaseLaterImages(store, event.object.id);
  if (event.kind !== "remove") forgetRemoval(store, event.object);
  const before = event.kind === "update" ? event.old : event.object;
  if (!mountsOf(before)?.length && !mountsOf(event.object)?.length) return;
  if (event.kind === "update" && isEqual(mountsOf(before), mountsOf(event.object))) return;
  const after = store.get("service", before.id);
  compareMounts(store, before, after);
  if (after !== undefined) releaseHomeVolumes(store, before, after);
}

export function followCopyRemoval(store: Batch, copy: CopyRecord): void {
  if (copy.state === "current" && isRemoved(copy) && !hasFiles(store, copy.name))
    store.update((tx) => forgetOwners(tx, copy.name));
}

/** `volume rm` clears the copy's service, unlike a report that the volume has disappeared. */
function isRemoved({ presence, serviceId }: CopyRecord): boolean {
  return presence === "missing" && serviceId === "";
}

/** Files that have disappeared count too. */
function hasFiles(view: ReadView, name: string): boolean {
  return listCopies(view, name).some(
    (it) => it.state === "current" && !it.isUnused && !isRemoved(it),
  );
}

/** After a recovery, a removed service's record alone says that the volume had files. */
function forgetOwners(tx: WriteTransaction, name: string): void {
  for (const resource of findResources(tx, unmountedRecords, unmountedKey(name))) {
    const { removed, service } = unmountedRecords.read(resource);
    if (removed) changeRecord(tx, unmountedRecords, unmountedKey(name, service), { removed: "" });
  }
}

/** Precedes a recovery's emptying of the index, after which a volume without files would look like lost data. */
export function forgetGoneData(tx: WriteTransaction): void {
  for (const key of listGoneData(tx)) removeRecord(tx, unmountedRecords, key);
  const unused = listCopies(tx).filter((it) => it.state === "current" && it.isUnused);
  for (const { name } of unused) if (!hasFiles(tx, name)) forgetOwners(tx, name);
}

/** A wait lasts while a task can get the restored spec. Data that the user has decided against becomes an ordinary old copy. */
function releaseLaterData(store: Batch, serviceId: string): void {
  const service = store.get("service", serviceId);
  if (service === undefined) return;
  for (const record of listLaterData(store, service.spec.annotations.name)) {
    if (listSpecs(store, service).some((it) => isStale(record, toSpecKey(service, it)))) continue;
    const key = unmountedKey(record.name, record.service);
    const isMounted = listWritten(store, service, [record.slot]).some(
      (it) => it.name === record.name && endsUnmounting(it),
    );
    store.update((tx) =>
      isMounted
        ? removeRecord(tx, unmountedRecords, key)
        : putRecord(tx, unmountedRecords, key, { ...record, staleSpec: "" }),
    );
  }
}

/**
 * A service that has returned without some of its data is not asked about it again. One that is staged at its hook has
 * yet to return, and its deployment compares it once more.
 */
function forgetRemoval(store: Batch, service: Service): void {
  const left = groupByService(findResources(store, unmountedRecords, "")).get(
    service.spec.annotations.name,
  );
  for (const record of left ?? []) {
    if (!record.removed || !hasReturned(store, service.id)) continue;
    const key = unmountedKey(record.name, record.service);
    store.update((tx) => putRecord(tx, unmountedRecords, key, { ...record, removed: "" }));
  }
}

function hasReturned(view: ReadView, serviceId: string): boolean {
  const service = view.get("service", serviceId);
  return service !== undefined && findInForce(view, service).hold?.isStaged !== true;
}

const groupByService = cacheByIdentity((resources: readonly Resource[]) =>
  Map.groupBy(resources.map(unmountedRecords.read), ({ service }) => service),
);

/** Catches up with the updates that the previous leader has not handled, and forgets the data that is gone. */
export function reviewMounts(store: Batch): void {
  for (const service of store.find("service", { by: "all" })) {
    const before = { ...service, spec: service.previousSpec ?? service.spec };
    if (!isEqual(mountsOf(before), mountsOf(service)))
      compareMounts(store, before, service, { keepsRecords: true });
  }
  const gone = listGoneData(store);
  // A task that has stopped before it could report its start may have written files that its node has yet to report.
  const tasks = gone.length > 0 ? store.find("task", { by: "all" }) : [];
  const mounted = new Set(
    tasks.flatMap((task) =>
      listMounted(task).map(({ name }) => unmountedKey(name, task.serviceAnnotations.name)),
    ),
  );
  for (const key of gone.filter((it) => !mounted.has(it)))
    store.update((tx) => removeRecord(tx, unmountedRecords, key));
}

/** Returns the keys of records. A recovered swarm cannot tell which copies are gone until their hosts return. */
function listGoneData(view: ReadView): readonly string[] {
  const { savedAt = -1 } = findRecord(view, recoveryRecords, currentKey) ?? {};
  return findResources(view, unmountedRecords, "").flatMap((resource) => {
    const { name, service } = unmountedRecords.read(resource);
    const { updatedAt } = resource.meta;
    const mayExist = hasCopies(view, name) || (updatedAt && fromTimestamp(updatedAt) <= savedAt);
    return mayExist ? [] : unmountedKey(name, service);
  });
}

/** A previous spec can be several updates old, so it adds only the records that are missing. */
function compareMounts(
  store: Batch,
  before: Service,
  after: Service | undefined,
  { keepsRecords = false } = {},
): void {
  const service = before.spec.annotations.name;
  // A slot that has been scaled away returns to its data, for as long as the mounts stay.
  const slots = listSlotRecords(store, service).map(({ slot }) => slot);
  const written = after ? listWritten(store, after, slots) : [];
  const previous = listMountings(store, before, slots);
  // Only a mark at the data's own path gives it up.
  const isNewScratch = (it: Mounting): boolean =>
    roleOf(it.service.spec, it) === "scratch" &&
    !previous.some(({ source, target }) => source === it.source && target === it.target);
  const mounted = new Set(written.filter((it) => !isNewScratch(it)).map(({ name }) => name));
  for (const key of written.filter(endsUnmounting).map(({ name }) => unmountedKey(name, service)))
    if (findRecord(store, unmountedRecords, key)?.staleSpec === "")
      store.update((tx) => removeRecord(tx, unmountedRecords, key));
  const owner = {
    service,
    stack: stackOf(before) ?? "",
    program: programOf(before.spec.task) ?? "",
    removed: after === undefined ? formatRemovedService(store, before) : "",
  };
  const noted = new Set<string>();
  // Data that several slots have had is noted for the first, since the idle ones come last.
  for (const { isWritable, name, source, target, user } of previous) {
    const isScratch = mountsOf(before)?.some(
      (it) => it.target === target && roleOf(before.spec, it) === "scratch",
    );
    const key = unmountedKey(name, service);
    const old = findRecord(store, unmountedRecords, key);
    const isOwn = isWritable || (after === undefined && old);
    if (!isOwn || isScratch || mounted.has(name) || noted.has(key) || (keepsRecords && old))
      continue;
    noted.add(key);
    // Of the data's paths, one that has another mount now tells where an old copy returns to.
    const taken = mountsOf(before)?.find(
      (it) => it.source === source && written.some((one) => one.target === it.target),
    );
    const place = { slot: user.slot, target: taken?.target ?? target };
    const record = { name, ...owner, ...place, staleSpec: old?.staleSpec ?? "" };
    // The record's date must be that of the last unmounting, or a task in between would seem to be from a lost history.
    if (isEqual(old, record)) store.update((tx) => removeRecord(tx, unmountedRecords, key));
    store.update((tx) => putRecord(tx, unmountedRecords, key, record));
  }
}

/** Data that is only read stays noted, because nothing notes the end of a read-only mount. */
function listWritten(
  view: ReadView,
  service: Service,
  slots: readonly number[],
): readonly Mounting[] {
  return listMountings(view, service, slots).filter((it) => it.isWritable);
}

/** An image's volume returns only after its task has been placed, which may be on another node than the data. So may scratch space. */
function endsUnmounting(mounting: Mounting): boolean {
  const { service, source } = mounting;
  const isOfImage = mountsOf(service)?.some(
    (it) => it.source === source && keptOriginOf(it) === "image",
  );
  return !isOfImage && roleOf(service.spec, mounting) !== "scratch";
}

function mountsOf({ spec }: Service): readonly Mount[] | undefined {
  return spec.task.container?.mounts;
}

function hasCopies(view: ReadView, name: string): boolean {
  // A template may stand for any name that begins as it does.
  const [prefix = "", template] = name.split("{{");
  if (template !== undefined)
    return (
      listCopies(view).some((it) => it.name.startsWith(prefix)) ||
      listDirectories(view).some((it) => it.path.startsWith(prefix))
    );
  return listCopies(view, name).length + listDirectories(view, name).length > 0;
}
