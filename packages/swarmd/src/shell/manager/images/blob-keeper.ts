// Keeps this manager's blobs in line with the store: copies the missing ones from other managers, and deletes those that
// no image needs.
import type { Blob } from "@swarmkit/spec/images";
import { type BlobPass, BlobReplication } from "../../../core/images/blob-replication.ts";
import type { Commit, ReadView } from "../../../core/store/types.ts";
import type { Clock } from "../../base/clock.ts";
import { DeadlineTimer } from "../../base/deadline-timer.ts";
import type { Logger } from "../../base/log.ts";
import { type BlobHolder, fetchBlob } from "../../grpc/client/fetch-blob.ts";
import type { BlobFiles } from "./blob-files.ts";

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
  readonly #replication: BlobReplication;
  readonly #timer: DeadlineTimer;
  #isFailing = false;

  constructor(options: BlobKeeperOptions) {
    const { clock, signal, view } = options;
    this.#options = options;
    this.#replication = new BlobReplication(view);
    this.#timer = new DeadlineTimer(clock, {
      nextDeadline: () => (signal.aborted ? undefined : this.#replication.nextDeadline()),
      tick: () => this.wake(),
    });
    signal.addEventListener("abort", () => this.#timer.cancel(), { once: true });
  }

  async start(): Promise<void> {
    const { clock, files } = this.#options;
    this.#run(this.#replication.start(await files.list(), clock.now()));
  }

  handle(commit: Commit): void {
    this.#run(this.#replication.handle(commit, this.#options.clock.now()));
  }

  lease(digest: string): void {
    this.#replication.lease(digest, this.#options.clock.now());
    this.#timer.arm();
  }

  /** Resolves when the blob is on this manager's disk. */
  async copy(blob: Blob): Promise<void> {
    const { files, peers, signal } = this.#options;
    await files.write(blob, (offset) =>
      fetchBlob(peers(), { digest: blob.digest, offset, imageDigest: "" }, signal),
    );
  }

  wake(): void {
    this.#run(this.#replication.wake(this.#options.clock.now()));
  }

  #run(pass: BlobPass | undefined): void {
    this.#timer.arm();
    if (pass !== undefined) void this.#perform(pass);
  }

  async #perform(pass: BlobPass): Promise<void> {
    const { clock, log, signal } = this.#options;
    const failure = await this.#pass(pass).catch((error: unknown) => error);
    if (signal.aborted) return;
    if (failure !== undefined && !this.#isFailing) {
      log.warn("this manager lacks a part of a pushed image; retrying", { error: String(failure) });
    }
    this.#isFailing = failure !== undefined;
    this.#run(this.#replication.finished(!this.#isFailing, clock.now()));
  }

  /** Deletes first, which makes room. Returns the last error, because one lost blob must not hold up the others. */
  async #pass(needed: BlobPass): Promise<unknown> {
    const { files, signal } = this.#options;
    for (const digest of await files.list()) {
      const isKept = (): boolean => needed.has(digest) || !this.#replication.isGarbage(digest);
      if (!isKept()) await files.remove(digest, isKept);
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
}
