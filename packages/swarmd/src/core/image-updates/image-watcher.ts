// Looks for newer images on the swarm's schedule, one request at a time, and releases them where a service asks for it.
// Reads the cluster, services and backup statuses. Writes the records in `core/releases/image-watch.ts`, notifications,
// backup requests, and services as a client would. It has no deadline while the checks are off.
import type { Platform, Service, ServiceSpec } from "@swarmkit/proto/types";
import { statusRecords } from "@swarmkit/spec/backups";
import {
  describeLostPlatform,
  listTrackedImages,
  toLimitKey,
  watchRecords,
} from "@swarmkit/spec/images";
import { ownerIdOf } from "@swarmkit/spec/releases";
import type { ControlContext } from "../control/context.ts";
import { isEqual } from "../lib/equal.ts";
import { earliest, type Millis } from "../lib/time.ts";
import { shorten } from "../notify/announcer.ts";
import { changedKey, listRecords, removeRecord } from "../records/records.ts";
import { changeWatch, findWatch, limitRecords } from "../releases/image-watch.ts";
import type { JobPlanner, JobWorld } from "../store/job-planner.ts";
import type { Batch, Commit, StoreEvent } from "../store/types.ts";
import {
  beginBackup,
  findBackupState,
  findIntervalMs,
  listDueImages,
  type NewerImage,
  recordFailure,
  release,
  toUpdatedSpec,
} from "./auto-update.ts";
import {
  findNextLookup,
  findRetryAt,
  type LookupJob,
  type LookupResult,
  type RegistryFailure,
  recordLimit,
  recordLookup,
} from "./lookups.ts";
import { tellNews } from "./notices.ts";

/** The pause before each job, which spreads the requests out and groups the commits of a deployment. */
export const pauseMs: Millis = 2000;
/** The time of day can jump while a timer waits, and some obstacles end without an event that concerns this planner. */
const sleepMsMax: Millis = 60_000;
/** One message reports a whole round of lookups, unless that takes longer than this. */
const newsDelayMsMax: Millis = 5 * 60_000;

/** Reads what a release needs: the manifests of the newer images, and their signatures. */
export interface InspectJob {
  readonly kind: "inspect";
  readonly serviceId: string;
  readonly images: readonly NewerImage[];
  /** The spec to release. */
  readonly spec: ServiceSpec;
}

export interface Inspection extends Pick<ControlContext, "signatures"> {
  /** What each image's tag points to now. */
  readonly found: readonly { readonly digest: string; readonly platforms: readonly Platform[] }[];
}

export type ImageJob = LookupJob | InspectJob;
export type ImageResult = LookupResult | Inspection | RegistryFailure;

interface ImageWatcherOptions {
  readonly context: () => ControlContext;
  readonly wallNow: () => Millis;
}

export class ImageWatcher implements JobPlanner<ImageJob, ImageResult> {
  readonly #options: ImageWatcherOptions;
  #planAt: Millis | undefined;
  #isRunning = false;
  #tellAt: Millis | undefined;

  constructor(options: ImageWatcherOptions) {
    this.#options = options;
  }

  concerns(event: StoreEvent): boolean {
    if (event.table === "cluster")
      return (
        event.kind !== "update" ||
        !isEqual(event.old.spec.annotations, event.object.spec.annotations)
      );
    const isRelevant = event.table === "service" || changedKey(event, statusRecords) !== undefined;
    return isRelevant && this.#planAt !== undefined;
  }

  start({ now, store }: JobWorld): readonly never[] {
    if (findIntervalMs(store) < Infinity) this.#planAt = now + pauseMs;
    return [];
  }

  handle(_commit: Commit, { now, store }: JobWorld): readonly never[] {
    // Turning the checks on again starts with new ones, however soon it follows.
    if (findIntervalMs(store) === Infinity) forgetUnused(store, [], this.#options.wallNow());
    if (!this.#isRunning) this.#planAt = earliest([this.#planAt, now + pauseMs]);
    return [];
  }

  tick({ now, store }: JobWorld): readonly ImageJob[] {
    if (now < (this.#planAt ?? Infinity)) return [];
    this.#planAt = undefined;
    const wallNow = Math.floor(this.#options.wallNow());
    const intervalMs = findIntervalMs(store);
    const services = intervalMs < Infinity ? listWatched(store) : [];
    forgetUnused(store, services, wallNow);
    if (intervalMs === Infinity) return [];
    const inspection = planUpdate(store, services, now, wallNow);
    const lookup = findNextLookup(store, services, { intervalMs, wallNow });
    const waitMs = (lookup?.dueAt ?? Infinity) - wallNow;
    this.#tellAt ??= now + newsDelayMsMax;
    if (waitMs > pauseMs || now >= this.#tellAt) this.#tell(store, now, wallNow);
    const job = inspection ?? (waitMs <= 0 ? lookup?.job : undefined);
    this.#isRunning = job !== undefined;
    if (job === undefined) this.#planAt = now + Math.min(waitMs, sleepMsMax);
    return job === undefined ? [] : [job];
  }

  finished(job: ImageJob, result: ImageResult, { now, store }: JobWorld): readonly never[] {
    const wallNow = Math.floor(this.#options.wallNow());
    this.#isRunning = false;
    this.#planAt = now + pauseMs;
    const limit = "error" in result ? result.limit : undefined;
    if (limit !== undefined) store.update((tx) => recordLimit(tx, limit, wallNow));
    if (job.kind === "lookup" && !("found" in result)) {
      recordLookup(store, job, result, wallNow);
    } else if (job.kind === "inspect" && !("digest" in result) && limit === undefined) {
      this.#update(store, job, result, now, wallNow);
    }
    return [];
  }

  nextDeadline(): Millis | undefined {
    return this.#planAt;
  }

  /** A backup is only worth making for an image that can be released, so its inspection comes both before and after. */
  #update(
    store: Batch,
    job: InspectJob,
    result: Inspection | RegistryFailure,
    now: Millis,
    wallNow: Millis,
  ): void {
    const service = store.get("service", job.serviceId);
    if (service === undefined || !isEqual(listDueImages(store, service, now), job.images)) return;
    const fail = (why: string): void =>
      store.update((tx) => recordFailure(tx, service.id, shorten(why)));
    const fault = "error" in result ? result.error : findFault(store, job, result);
    const backup = findBackupState(store, service, wallNow);
    if (fault !== undefined) fail(fault);
    else if (backup === "missing") store.update((tx) => beginBackup(tx, service, wallNow));
    else if (backup === "ready" && "found" in result) {
      // The store drops an update that is too large without telling, which must not become a loop.
      fail("the update could not be stored");
      const context = { ...this.#options.context(), signatures: result.signatures };
      store.update((tx) => release(tx, service, job.images, context));
      this.#tell(store, now, wallNow);
    }
  }

  #tell(store: Batch, now: Millis, wallNow: Millis): void {
    this.#tellAt = undefined;
    tellNews(store, listWatched(store), { ids: this.#options.context().ids, now, wallNow });
  }
}

/** Runs of hooks and cron jobs have the images of their services. */
function listWatched(store: Batch): readonly Service[] {
  return store.find("service", { by: "all" }).filter(({ spec }) => ownerIdOf(spec) === undefined);
}

function planUpdate(
  store: Batch,
  services: readonly Service[],
  now: Millis,
  wallNow: Millis,
): InspectJob | undefined {
  for (const service of services) {
    const images = listDueImages(store, service, now);
    const backup = images.length > 0 && findBackupState(store, service, wallNow);
    if (typeof backup === "object")
      store.update((tx) =>
        recordFailure(tx, service.id, shorten(`its backup has failed: ${backup.error}`)),
      );
    if (backup !== "missing" && backup !== "ready") continue;
    if (images.some((it) => findRetryAt(store, it, wallNow) > wallNow)) continue;
    return {
      kind: "inspect",
      serviceId: service.id,
      images,
      spec: toUpdatedSpec(service.spec, images),
    };
  }
  return undefined;
}

function findFault(
  store: Batch,
  { images }: InspectJob,
  { found, signatures }: Inspection,
): string | undefined {
  if (signatures?.ok === false) return signatures.message;
  const faults = images.map((image, index) => {
    const { digest, platforms = [] } = found[index] ?? {};
    return digest === image.latest
      ? describeLostPlatform(store, image, platforms)
      : `${image.tag} has moved again since the last check`;
  });
  return faults.find((it) => it !== undefined);
}

/** The barred digests outlast the checks. Another leader may have removed a service without its record. */
function forgetUnused(store: Batch, services: readonly Service[], wallNow: Millis): void {
  const images = new Map(services.map(({ id, spec }) => [id, listTrackedImages(spec)]));
  for (const id of listRecords(store, watchRecords).keys()) {
    const checks = findWatch(store, id).checks.filter((check) =>
      images.get(id)?.some(({ image }) => image === check.image),
    );
    store.update((tx) => {
      if (tx.get("service", id) === undefined) removeRecord(tx, watchRecords, id);
      else changeWatch(tx, id, { checks, ...(checks.length === 0 && { failure: "", ticket: 0 }) });
    });
  }
  const used = new Set([...images.values()].flat().map(toLimitKey));
  for (const [key, { retryAt }] of listRecords(store, limitRecords)) {
    if (!used.has(key) && retryAt <= wallNow)
      store.update((tx) => removeRecord(tx, limitRecords, key));
  }
}
