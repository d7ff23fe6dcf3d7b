// Wraps the core's store for the services, adding promises and the current time.

import { type Outcome, succeed } from "../../../core/lib/outcome.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { ReplicatedStore } from "../../../core/replica/replicated-store.ts";
import type { StoreFork } from "../../../core/store/memory-store.ts";
import type { Batch, ReadView, Scratch, WriteTransaction } from "../../../core/store/types.ts";
import type { Clock } from "../../base/clock.ts";
import { idleMeter, type Meter, type Timed } from "../../base/metrics/meter.ts";

export class StoreClient {
  readonly #store: ReplicatedStore;
  readonly #clock: Clock;
  readonly #meter: Meter;

  constructor(store: ReplicatedStore, clock: Clock, meter: Meter = idleMeter) {
    this.#store = store;
    this.#clock = clock;
    this.#meter = meter;
  }

  /** Returns the committed state known to this manager, which may be stale. */
  view(): ReadView {
    return this.#store.view();
  }

  /** Returns a view that includes every write acknowledged before the call. */
  readFresh(): Promise<Outcome<ReadView>> {
    return this.#time(["store_read_tx_latency"], (done) => this.#store.readFresh(done));
  }

  /** Returns a private copy that includes every write acknowledged before the call. */
  async scratch(): Promise<Outcome<Scratch>> {
    const fresh = await this.readFresh();
    return fresh.ok ? succeed(this.#store.scratch(this.#clock.now())) : fresh;
  }

  /** Like `scratch`, but a whole store, on which components can run. */
  async fork(): Promise<Outcome<StoreFork>> {
    const fresh = await this.readFresh();
    return fresh.ok ? succeed(this.#store.fork()) : fresh;
  }

  /** Runs a transaction and resolves when it is committed. A rejected transaction has no effect. A write for a client names its `author`. */
  write<T>(
    change: (transaction: WriteTransaction) => Outcome<T>,
    author = "",
  ): Promise<Outcome<T>> {
    return this.#time(["store_write_tx_latency", "raft_transaction_latency"], (done) =>
      this.#store.write(this.#clock.now(), change, done, author),
    );
  }

  /** Runs the leader's internal updates, and calls `done` when they are settled. Returns false if this manager is not the leader. */
  batch(run: (batch: Batch) => void, done?: () => void): boolean {
    const now = this.#clock.now();
    let isRunning = true;
    const isLeading = this.#store.batch(now, run, () => {
      // A synchronous callback means that there was nothing to write.
      if (!isRunning) this.#observe(["store_batch_latency", "raft_transaction_latency"], now);
      done?.();
    });
    isRunning = false;
    return isLeading;
  }

  #time<T>(
    what: readonly Timed[],
    begin: (done: (outcome: Outcome<T>) => void) => void,
  ): Promise<Outcome<T>> {
    const since = this.#clock.now();
    return new Promise((resolve) => {
      begin((outcome) => {
        this.#observe(what, since);
        resolve(outcome);
      });
    });
  }

  #observe(what: readonly Timed[], since: Millis): void {
    const durationMs = this.#clock.now() - since;
    for (const timed of what) this.#meter.observe(timed, durationMs);
  }
}
