// Keeps this manager's blobs in line with the store: copies the missing ones from other managers, and deletes those that
// no image needs. It has no timer while there are no images.
import { type Blob, imageRecords, parseBlobs } from "@swarmkit/spec/images";
import { listBlobs } from "../../../core/images/pushed-images.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { changedKey } from "../../../core/store/records.ts";
import type { Commit, ReadView } from "../../../core/store/types.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { type BlobHolder, fetchBlob } from "../../grpc/client/fetch-blob.ts";
import type { BlobFiles } from "./blob-files.ts";

/** How long the blobs of an unfinished push are kept. */
export const leaseMs: Millis = 60 * 60_000;
/** A pass is repeated this soon if a blob is missing. */
export const retryMs: Millis = 10_000;
/** The interval between passes otherwise. They also notice a snapshot from the leader, which has no events. */
const passIntervalMs: Millis = 5 * 60_000;

export interface BlobKeeperOptions {
  readonly files: BlobFiles;
  readonly view: () => ReadView;
  /** The other managers, the reachable ones first. */
  readonly peers: () => readonly BlobHolder[];
  readonly signal: AbortSignal;
  readonly clock: Clock;
  readonly log: Logger;
}

export class BlobKeeper {
  readonly #options: BlobKeeperOptions;
  /** When each protected blob may be deleted, by digest. */
  readonly #leases = new Map<string, Millis>();
  #cancelTimer: CancelTimer | undefined;
  #state: "stopped" | "idle" | "running" | "outdated" = "stopped";
  #isFailing = false;

  constructor(options: BlobKeeperOptions) {
    this.#options = options;
    options.signal.addEventListener("abort", () => this.#cancelTimer?.(), { once: true });
  }

  /** The store may be behind at first, so every blob gets a lease. */
  async start(): Promise<void> {
    for (const digest of await this.#options.files.list()) this.lease(digest);
    this.#state = "idle";
    this.wake();
  }

  handle({ events }: Commit): void {
    for (const event of events) {
      if (event.table !== "resource" || changedKey(event, imageRecords) === undefined) continue;
      // From here on, the record protects its blobs, and removing it frees them at once.
      if (event.kind !== "remove")
        for (const { digest } of parseBlobs(imageRecords.read(event.object)))
          this.#leases.delete(digest);
      this.wake();
    }
  }

  lease(digest: string): void {
    this.#leases.set(digest, this.#options.clock.now() + leaseMs);
    if (this.#state === "idle" && this.#cancelTimer === undefined) this.#arm(passIntervalMs);
  }

  /** Resolves when the blob is on this manager's disk. */
  async copy(blob: Blob): Promise<void> {
    const { files, peers, signal } = this.#options;
    await files.write(blob, (offset) =>
      fetchBlob(peers(), { digest: blob.digest, offset, imageDigest: "" }, signal),
    );
  }

  /** Starts a pass, or schedules another after the current one. */
  wake(): void {
    if (this.#state === "running") this.#state = "outdated";
    if (this.#state === "idle") void this.#run();
  }

  async #run(): Promise<void> {
    const { log, signal } = this.#options;
    this.#state = "running";
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    const failure = await this.#pass().catch((error: unknown) => error);
    if (signal.aborted) return;
    if (failure !== undefined && !this.#isFailing) {
      log.warn("this manager lacks a part of a pushed image; retrying", { error: String(failure) });
    }
    this.#isFailing = failure !== undefined;
    this.#finishPass();
  }

  #finishPass(): void {
    const isOutdated = this.#state === "outdated";
    this.#state = "idle";
    if (isOutdated) this.wake();
    else if (this.#isFailing) this.#arm(retryMs);
    else if (this.#leases.size > 0 || listBlobs(this.#options.view()).size > 0)
      this.#arm(passIntervalMs);
  }

  /** Deletes first, which makes room. Returns the last error, because one lost blob must not hold up the others. */
  async #pass(): Promise<unknown> {
    const { clock, files, signal, view } = this.#options;
    for (const [digest, endsAt] of this.#leases)
      if (endsAt <= clock.now()) this.#leases.delete(digest);
    const needed = listBlobs(view());
    for (const digest of (await files.list()).filter(
      (other) => !needed.has(other) && !this.#leases.has(other),
    )) {
      await files.remove(digest, () => this.#leases.has(digest) || listBlobs(view()).has(digest));
    }
    let failure: unknown;
    for (const [digest, size] of needed) {
      if (signal.aborted) break;
      await this.copy({ digest, size }).catch((error: unknown) => {
        failure = error;
      });
    }
    return failure;
  }

  #arm(delayMs: Millis): void {
    const { clock, signal } = this.#options;
    if (!signal.aborted)
      this.#cancelTimer = clock.setTimer(clock.now() + delayMs, () => this.wake());
  }
}
