// Decides when a manager compares its blobs with the store, and which of them it keeps. Every manager has one, and the
// shell or the simulator performs its passes. It has no deadline while there are no images.
import { imageRecords, parseBlobs } from "@swarmkit/spec/images";
import type { Millis } from "../lib/time.ts";
import { changedKey } from "../records/records.ts";
import type { Commit, ReadView } from "../store/types.ts";
import { listBlobs } from "./pushed-images.ts";

/** How long the blobs of an unfinished push are kept. */
export const leaseMs: Millis = 60 * 60_000;
/** A pass is repeated this soon if a blob is missing. */
export const retryMs: Millis = 10_000;
/** The interval between passes otherwise. They also notice a snapshot from the leader, which has no events. */
const passIntervalMs: Millis = 5 * 60_000;

/** The sizes of the needed blobs, by digest. The host deletes the others if they are garbage, and copies the missing ones. */
export type BlobPass = ReadonlyMap<string, number>;

export class BlobReplication {
  readonly #view: () => ReadView;
  /** When each protected blob may be deleted, by digest. */
  readonly #leases = new Map<string, Millis>();
  #passAt: Millis | undefined;
  #state: "stopped" | "idle" | "running" | "outdated" = "stopped";

  constructor(view: () => ReadView) {
    this.#view = view;
  }

  /** The store may be behind at first, so every stored blob gets a lease. */
  start(digests: Iterable<string>, now: Millis): BlobPass | undefined {
    for (const digest of digests) this.lease(digest, now);
    this.#state = "idle";
    return this.wake(now);
  }

  handle({ events }: Commit, now: Millis): BlobPass | undefined {
    let isChanged = false;
    for (const event of events) {
      if (event.table !== "resource" || changedKey(event, imageRecords) === undefined) continue;
      isChanged = true;
      // From here on, the record protects its blobs, and removing it frees them at once.
      if (event.kind !== "remove")
        for (const { digest } of parseBlobs(imageRecords.read(event.object)))
          this.#leases.delete(digest);
    }
    return isChanged ? this.wake(now) : undefined;
  }

  lease(digest: string, now: Millis): void {
    this.#leases.set(digest, now + leaseMs);
    if (this.#state === "idle") this.#passAt ??= now + passIntervalMs;
  }

  /** The host asks immediately before it deletes a blob, because a push may have begun during the pass. */
  isGarbage(digest: string): boolean {
    return !this.#leases.has(digest) && !listBlobs(this.#view()).has(digest);
  }

  /** Starts a pass, or schedules another after the current one. Also called at the deadline. */
  wake(now: Millis): BlobPass | undefined {
    if (this.#state === "running") this.#state = "outdated";
    if (this.#state !== "idle") return undefined;
    this.#state = "running";
    this.#passAt = undefined;
    for (const [digest, endsAt] of this.#leases) if (endsAt <= now) this.#leases.delete(digest);
    return listBlobs(this.#view());
  }

  finished(isComplete: boolean, now: Millis): BlobPass | undefined {
    const isOutdated = this.#state === "outdated";
    this.#state = "idle";
    if (isOutdated) return this.wake(now);
    const hasBlobs = this.#leases.size > 0 || listBlobs(this.#view()).size > 0;
    if (!isComplete || hasBlobs) this.#passAt = now + (isComplete ? passIntervalMs : retryMs);
    return undefined;
  }

  nextDeadline(): Millis | undefined {
    return this.#passAt;
  }
}
