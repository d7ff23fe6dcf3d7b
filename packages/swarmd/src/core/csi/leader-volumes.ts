// Runs a VolumeManager while this manager is the leader, creating a new one for each leadership term. The host performs
// the plugin calls that are returned.
import type { Millis } from "../lib/time.ts";
import type { Batch, Commit, ReadView } from "../store/types.ts";
import { type VolumeCall, VolumeManager, type VolumeWorld } from "./volume-manager.ts";
import type { JobResult } from "./volume-results.ts";

/** The subset of the manager's store that volume management needs. */
export interface VolumeStore {
  /** Returns the committed state. */
  view(): ReadView;
  /** Runs a batch of leader writes. Returns false without running it if this manager is not the leader. */
  batch(run: (batch: Batch) => void): boolean;
}

/**
 * How long a new leader waits before calling plugins, which cannot distinguish a deposed leader's calls from its
 * successor's. A partitioned leader steps down and cancels its calls within two election timeouts. This is the
 * lock-delay from Burrows, "The Chubby lock service", §2.4.
 */
export const lockDelayMs: Millis = 2_000;

const nothing: readonly VolumeCall[] = [];

export class LeaderVolumes {
  readonly #store: VolumeStore;
  #manager: VolumeManager | undefined;
  /** Whether the store accepted the last batch. */
  #isLeading = false;
  /** The calls in flight. */
  readonly #calls = new Set<VolumeCall>();

  constructor(store: VolumeStore) {
    this.#store = store;
  }

  /** Also returns undefined between the loss of leadership and the call to `stop`, when a tick could do nothing. */
  nextDeadline(): Millis | undefined {
    return this.#isLeading ? this.#manager?.nextDeadline() : undefined;
  }

  /** Called when this manager becomes the leader. */
  start(now: Millis): readonly VolumeCall[] {
    this.#manager = new VolumeManager(now + lockDelayMs);
    return this.#run(now, (manager, world) => manager.start(world));
  }

  /**
   * Called when leadership is lost. The host must cancel all calls, so that none arrives after the next leader has
   * repeated it.
   */
  stop(): void {
    this.#manager = undefined;
    this.#calls.clear();
  }

  handle(commit: Commit, now: Millis): readonly VolumeCall[] {
    // Fast path: most commits affect only tasks.
    if (!commit.events.some(({ table }) => table === "volume" || table === "node")) return nothing;
    return this.#run(now, (manager, world) => manager.handle(commit, world));
  }

  tick(now: Millis): readonly VolumeCall[] {
    return this.#run(now, (manager, world) => manager.tick(world));
  }

  /** Records a call's result. Returns undefined if the call was abandoned, in which case the result is ignored. */
  finished(call: VolumeCall, result: JobResult, now: Millis): readonly VolumeCall[] | undefined {
    if (!this.#calls.delete(call)) return undefined;
    return this.#run(now, (manager, world) => manager.finished(call.volume.id, result, world));
  }

  #run(
    now: Millis,
    step: (manager: VolumeManager, world: VolumeWorld) => readonly VolumeCall[],
  ): readonly VolumeCall[] {
    const manager = this.#manager;
    if (manager === undefined) return nothing;
    let calls = nothing;
    this.#isLeading = this.#store.batch((store) => {
      calls = step(manager, { committed: this.#store.view(), store, now });
    });
    for (const call of calls) this.#calls.add(call);
    return calls;
  }
}
