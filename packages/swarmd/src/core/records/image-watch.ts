// What the leader knows about newer images. Times are Unix milliseconds.
import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { listServiceImages } from "@swarmkit/spec/images";
import { resourceKinds } from "@swarmkit/spec/labels";
import { defineRecordKind, json, type RecordKind, selectLike } from "@swarmkit/spec/records";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { findRecord, putRecord } from "./records.ts";

const rememberedMax = 50;

export interface ImageCheck {
  /** What the service had when the lookup began. The answer may be older than any image that it has got since. */
  readonly image: string;
  /** The tag's digest. Empty if the lookup failed. */
  readonly latest: string;
  readonly error: string;
  /** The number of failed lookups in a row. */
  readonly failures: number;
  readonly checkedAt: number;
}

/** Keyed by the service's ID. */
export interface ImageWatch {
  readonly checks: readonly ImageCheck[];
  /** The digests that must not be released automatically, oldest first. */
  readonly barred: readonly string[];
  /** The keys of the notices that the receivers have got, oldest first. */
  readonly told: readonly string[];
  /** The digests that the last automatic update has released. */
  readonly applied: readonly string[];
  /** Why the automatic update has failed since the last check. The next check clears it. */
  readonly failure: string;
  /** The backup that the update waits for, or 0, and when it was requested. */
  readonly ticket: number;
  readonly requestedAt: number;
}

const anyCheck: ImageCheck = { image: "", latest: "", error: "", failures: 0, checkedAt: 0 };
const noWatch = { barred: [], told: [], applied: [], failure: "", ticket: 0, requestedAt: 0 };

export const watchRecords: RecordKind<ImageWatch> = defineRecordKind<ImageWatch>(
  resourceKinds.imageWatch,
  "Checks for newer images, and automatic updates",
  { ...noWatch, checks: json((list) => selectLike(list, anyCheck)) },
);

/** Keyed by `toLimitKey`, from a status 429 until the registry answers those credentials again. */
export const limitRecords: RecordKind<{ readonly retryAt: number; readonly count: number }> =
  defineRecordKind(resourceKinds.registryLimit, "The rate limits of registries", {
    retryAt: 0,
    count: 0,
  });

export function findWatch(view: ReadView, serviceId: string): ImageWatch {
  return findRecord(view, watchRecords, serviceId) ?? { ...noWatch, checks: [] };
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

/** Keeps automatic updates from bringing back the images that the next spec drops. */
export function barDroppedImages(tx: WriteTransaction, service: Service, next: ServiceSpec): void {
  const kept = listServiceImages(next).map(({ digest }) => digest);
  const dropped = listServiceImages(service.spec)
    .filter(({ digest, untracked }) => digest && untracked !== "pushed" && !kept.includes(digest))
    .map(({ digest }) => digest);
  if (dropped.length === 0) return;
  changeWatch(tx, service.id, { barred: remember(findWatch(tx, service.id).barred, dropped) });
}
