// The volumes of the swarm in the hands of one manager: worked on while it leads, by a VolumeManager for each time.
// Its host makes the calls that come out.
import type { Millis } from "../lib/time.ts";
import type { Batch, Commit, ReadView } from "../store/types.ts";
import { type VolumeCall, VolumeManager, type VolumeWorld } from "./volume-manager.ts";
import type { JobResult } from "./volume-results.ts";

/** The manager's store. */
export interface VolumeStore {
  /** The committed state. */
  view(): ReadView;
  /** Runs updates of the leader; false, and nothing is run, when this manager does not lead. */
  batch(run: (batch: Batch) => void): boolean;
}

/**
 * Plug-ins cannot tell a replaced leader's calls from its successor's. One that is cut off steps down within two election
 * timeouts and gives its calls up, so the successor waits that long (the lock-delay of Burrows: The Chubby lock service,
 * §2.4).
 */
export const lockDelayMs: Millis = 2_000;

const nothing: readonly VolumeCall[] = [];

export class LeaderVolumes {
  readonly #store: VolumeStore;
  #manager: VolumeManager | undefined;
  /** Whether the store took the last updates. */
  #isLeading = false;
  /** Calls whose end is awaited. */
  readonly #calls = new Set<VolumeCall>();

  constructor(store: VolumeStore) {
    this.#store = store;
  }

  /** Undefined also when the lead is lost, and `stop` is about to tell: a tick could do nothing then. */
  nextDeadline(): Millis | undefined {
    return this.#isLeading ? this.#manager?.nextDeadline() : undefined;
  }

  /** This manager leads from now on. */
  start(now: Millis): readonly VolumeCall[] {
    this.#manager = new VolumeManager(now + lockDelayMs);
    return this.#run(now, (manager, world) => manager.start(world));
  }

  /** The host gives up all calls: the next leader makes them again, and they must not come after its own. */
  stop(): void {
    this.#manager = undefined;
    this.#calls.clear();
  }

  handle(commit: Commit, now: Millis): readonly VolumeCall[] {
    // Most commits are about tasks, and cost nothing here.
    if (!commit.events.some(({ table }) => table === "volume" || table === "node")) return nothing;
    return this.#run(now, (manager, world) => manager.handle(commit, world));
  }

  tick(now: Millis): readonly VolumeCall[] {
    return this.#run(now, (manager, world) => manager.tick(world));
  }

  /** Undefined for a call that was given up: its end means nothing any more. */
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
