// Performs a manager's blob passes, like the real manager's BlobKeeper. A blob is only its digest.
import {
  type BlobPass,
  BlobReplication,
} from "../../../packages/swarmd/src/core/images/blob-replication.ts";
import type { Commit } from "../../../packages/swarmd/src/core/store/types.ts";
import { Random } from "../engine/random.ts";
import type { SimManager } from "./manager.ts";

const passMsMax = 500;

export class BlobHost {
  /** Survives crashes. */
  readonly stored: Set<string> = new Set();
  readonly #manager: SimManager;
  readonly #random: Random;
  #replication: BlobReplication;

  constructor(manager: SimManager) {
    this.#manager = manager;
    this.#random = new Random(manager.options.seed, `${manager.name} blobs`);
    this.#replication = new BlobReplication(() => manager.view());
  }

  nextDeadline(): number | undefined {
    return this.#replication.nextDeadline();
  }

  start(): void {
    this.#replication = new BlobReplication(() => this.#manager.view());
    this.#run(this.#replication.start(this.stored, this.#manager.now()));
  }

  handle(commit: Commit): void {
    this.#run(this.#replication.handle(commit, this.#manager.now()));
  }

  tick(): void {
    this.#run(this.#replication.wake(this.#manager.now()));
  }

  /** Stores a blob of a push that has not been committed yet. */
  receive(digest: string): void {
    this.#replication.lease(digest, this.#manager.now());
    this.stored.add(digest);
  }

  #run(pass: BlobPass | undefined): void {
    if (pass === undefined) return;
    this.#manager.later(this.#random.between(1, passMsMax), "blob pass", () => {
      for (const digest of this.stored) {
        if (!pass.has(digest) && this.#replication.isGarbage(digest)) this.stored.delete(digest);
      }
      for (const digest of pass.keys()) if (this.#isOnPeer(digest)) this.stored.add(digest);
      const isComplete = [...pass.keys()].every((digest) => this.stored.has(digest));
      this.#run(this.#replication.finished(isComplete, this.#manager.now()));
    });
  }

  #isOnPeer(digest: string): boolean {
    const { address, options, replica } = this.#manager;
    return replica.membership.members().some(({ raftId }) => {
      const peer = options.findManager(raftId);
      if (!peer?.isUp || options.network.isCut(peer.address, address)) return false;
      return peer.blobs.stored.has(digest);
    });
  }
}
