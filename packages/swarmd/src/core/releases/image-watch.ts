// What the leader knows about newer images. Times are Unix milliseconds.
import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import {
  autoUpdatePolicy,
  checkImagesPolicy,
  type ImageWatch,
  listServiceImages,
  newWatch,
  watchRecords,
} from "@swarmkit/spec/images";
import { resourceKinds } from "@swarmkit/spec/labels";
import { isPolicySet, readPolicy } from "@swarmkit/spec/policies";
import { defineRecordKind, type RecordKind } from "@swarmkit/spec/records";
import {
  describeCurrent,
  type noRevision,
  readRevisionSpec,
  revisionRecords,
} from "@swarmkit/spec/releases";
import { stackOf } from "@swarmkit/spec/stack";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { findRecord, findResources, putRecord, removeRecord } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";

const rememberedMax = 50;
const removedServicesMax = 500;

/** Keyed by `toLimitKey`, from a status 429 until the registry answers those credentials again. */
export const limitRecords: RecordKind<{ readonly retryAt: number; readonly count: number }> =
  defineRecordKind(resourceKinds.registryLimit, "The rate limits of registries", {
    retryAt: 0,
    count: 0,
  });

interface BarredImages {
  readonly digests: readonly string[];
}

/** Keyed by `STACK/SERVICE`, from a service's removal until it is created again. */
export const barredRecords: RecordKind<BarredImages> = defineRecordKind<BarredImages>(
  resourceKinds.barredImages,
  "The images that have failed in removed services",
  { digests: [] },
);

export function findWatch(view: ReadView, serviceId: string): ImageWatch {
  return findRecord(view, watchRecords, serviceId) ?? newWatch;
}

export function changeWatch(
  tx: WriteTransaction,
  serviceId: string,
  changes: Partial<ImageWatch>,
): void {
  putRecord(tx, watchRecords, serviceId, { ...findWatch(tx, serviceId), ...changes });
}

export function remember(old: readonly string[], added: readonly string[]): readonly string[] {
  return [...old.filter((it) => !added.includes(it)), ...new Set(added)].slice(-rememberedMax);
}

/** Returns the service's earlier revisions, oldest first. One that was too large has no spec. */
export function listRevisions(
  view: ReadView,
  serviceId: string,
): readonly (typeof noRevision & { readonly spec: ServiceSpec | undefined })[] {
  return findResources(view, revisionRecords, `${serviceId}/`)
    .map((it) => ({ ...revisionRecords.read(it), spec: readRevisionSpec(it) }))
    .sort((left, right) => left.number - right.number);
}

/** Without automatic updates, the service's history has the failures from while the swarm did not check. */
export function listBarred(view: ReadView, { id, spec }: Service): readonly string[] {
  const { barred } = findWatch(view, id);
  if (readPolicy(autoUpdatePolicy, spec)) return barred;
  const failed = listRevisions(view, id).flatMap((old, index, all) =>
    old.spec && old.outcome !== "deployed"
      ? listDropped(old.spec, all[index + 1]?.spec ?? spec)
      : [],
  );
  return remember(failed, barred);
}

/** Keeps automatic updates from bringing back the images that the next spec drops. Writes nothing unless the feature is in use. */
export function barDroppedImages(
  tx: WriteTransaction,
  service: Service,
  next: ServiceSpec,
  hasWorked: boolean,
): void {
  const [wasAutomatic, isAutomatic] = [service.spec, next].map((it) =>
    readPolicy(autoUpdatePolicy, it),
  );
  // A user who replaces a working image may be going back to an earlier one.
  const dropped = hasWorked && !wasAutomatic ? [] : listDropped(service.spec, next);
  if (dropped.length === 0 && !isAutomatic) return;
  const cluster = findCluster(tx);
  const isChecked = cluster !== undefined && isPolicySet(checkImagesPolicy, cluster.spec);
  if (!isChecked && !wasAutomatic && !isAutomatic) return;
  const barred = remember(listBarred(tx, service), dropped);
  if (barred.length > 0) changeWatch(tx, service.id, { barred });
}

/** Call this before a removal, which takes the service's history with it. */
export function keepBarred(tx: WriteTransaction, service: Service): void {
  const { previousSpec, spec, updateStatus } = service;
  const { outcome } = describeCurrent(service, undefined);
  // An automatic update bars its own digests in advance.
  const worked = outcome === "deployed" ? listServiceImages(spec).map(({ digest }) => digest) : [];
  const hasFailed = outcome === "failed" && updateStatus?.state === "PAUSED";
  const failed = hasFailed && previousSpec ? listDropped(spec, previousSpec) : [];
  const digests = remember(listBarred(tx, service), failed).filter((it) => !worked.includes(it));
  if (digests.length === 0) return;
  const newestFirst = findResources(tx, barredRecords, "").toSorted(
    (left, right) => right.meta.version.index - left.meta.version.index,
  );
  for (const { id } of newestFirst.slice(removedServicesMax - 1)) tx.remove("resource", id);
  putRecord(tx, barredRecords, toBarredKey(service), { digests });
}

export function inheritBarred(tx: WriteTransaction, service: Service): void {
  const kept = findRecord(tx, barredRecords, toBarredKey(service));
  if (kept === undefined) return;
  changeWatch(tx, service.id, { barred: kept.digests });
  removeRecord(tx, barredRecords, toBarredKey(service));
}

/** Another stack's service of the same name may have another owner. */
function toBarredKey(service: Service): string {
  return `${stackOf(service) ?? ""}/${service.spec.annotations.name}`;
}

function listDropped(spec: ServiceSpec, next: ServiceSpec): readonly string[] {
  const kept = listServiceImages(next).map(({ digest }) => digest);
  return listServiceImages(spec)
    .filter(({ digest, untracked }) => digest && untracked !== "pushed" && !kept.includes(digest))
    .map(({ digest }) => digest);
}
