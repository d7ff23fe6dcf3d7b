// Decides which tag to look up next, and stores the answers.
import type { Service } from "@swarmkit/proto/types";
import { backOffDelayMs } from "@swarmkit/spec";
import {
  listTrackedImages,
  type ServiceImage,
  toLimitKey,
  toLookupKey,
} from "@swarmkit/spec/images";
import type { Millis } from "../lib/time.ts";
import { shorten } from "../notify/announcer.ts";
import { findRecord, putRecord, removeRecord } from "../records/records.ts";
import { changeWatch, findWatch, limitRecords } from "../releases/image-watch.ts";
import type { Batch, ReadView, WriteTransaction } from "../store/types.ts";

/** A failed lookup is repeated after this long, or after the interval if that is shorter. */
const retryMs: Millis = 3_600_000;
/** For a registry that does not say how long to wait, or that keeps refusing. */
const limitDelays = { firstMs: 60_000, maxMs: 6 * 3_600_000 };
const retryAfterMsMax: Millis = 7 * 24 * 3_600_000;

export interface LookupJob {
  readonly kind: "lookup";
  readonly image: ServiceImage;
  /** The services that share the lookup, each with the image that it has now. */
  readonly users: readonly { readonly serviceId: string; readonly image: string }[];
}

export interface RegistryFailure {
  readonly error: string;
  /** Set for status 429. `key` is from `toLimitKey`, and `retryAfterMs` is 0 unless it has named a time. */
  readonly limit?: { readonly key: string; readonly retryAfterMs: Millis } | undefined;
}

export type LookupResult = { readonly digest: string } | RegistryFailure;

/** Returns the lookup that is due first, and when. */
export function findNextLookup(
  view: ReadView,
  services: readonly Service[],
  { intervalMs, wallNow }: { readonly intervalMs: Millis; readonly wallNow: Millis },
): { readonly job: LookupJob; readonly dueAt: Millis } | undefined {
  const uses = services.flatMap(({ id: serviceId, spec }) =>
    listTrackedImages(spec).map((own) => {
      const check = findWatch(view, serviceId).checks.find(({ image }) => image === own.image);
      const waitMs = check?.error ? Math.min(intervalMs, retryMs) : intervalMs;
      // A time far in the future comes from a clock that was wrong.
      const dueAt = check && check.checkedAt < wallNow + waitMs ? check.checkedAt + waitMs : 0;
      return { serviceId, own, dueAt: Math.max(dueAt, findRetryAt(view, own, wallNow)) };
    }),
  );
  const [first] = uses.sort((left, right) => left.dueAt - right.dueAt);
  if (first === undefined) return undefined;
  const users = uses
    .filter(({ own }) => toLookupKey(own) === toLookupKey(first.own))
    .map(({ own, serviceId }) => ({ serviceId, image: own.image }));
  return { job: { kind: "lookup", image: first.own, users }, dueAt: first.dueAt };
}

export function recordLookup(
  store: Batch,
  { image: asked, users }: LookupJob,
  result: LookupResult,
  checkedAt: Millis,
): void {
  // A client's request may have met the limit meanwhile.
  if ("digest" in result && findRetryAt(store, asked, checkedAt) <= checkedAt)
    store.update((tx) => removeRecord(tx, limitRecords, toLimitKey(asked)));
  const [latest, error] = "digest" in result ? [result.digest, ""] : ["", shorten(result.error)];
  for (const { image, serviceId } of users) {
    const service = store.get("service", serviceId);
    if (service === undefined) continue;
    const { checks } = findWatch(store, serviceId);
    const present = listTrackedImages(service.spec).map((it) => it.image);
    const failures = latest ? 0 : (checks.find((it) => it.image === image)?.failures ?? 0) + 1;
    const next = [
      ...checks.filter((it) => it.image !== image),
      { image, latest, error, failures, checkedAt },
    ].filter((it) => present.includes(it.image));
    store.update((tx) => changeWatch(tx, serviceId, { checks: next, failure: "" }));
  }
}

export function recordLimit(
  tx: WriteTransaction,
  { key, retryAfterMs }: NonNullable<RegistryFailure["limit"]>,
  wallNow: Millis,
): void {
  const count = findRecord(tx, limitRecords, key)?.count ?? 0;
  const delayMs = Math.max(backOffDelayMs(limitDelays, count), retryAfterMs);
  const retryAt = wallNow + Math.min(delayMs, retryAfterMsMax);
  putRecord(tx, limitRecords, key, { retryAt, count: count + 1 });
}

/** Returns the time before which the registry must get no request with these credentials, which may have passed. */
export function findRetryAt(view: ReadView, image: ServiceImage, wallNow: Millis): Millis {
  const retryAt = findRecord(view, limitRecords, toLimitKey(image))?.retryAt ?? 0;
  return retryAt > wallNow + 2 * retryAfterMsMax ? 0 : retryAt;
}
