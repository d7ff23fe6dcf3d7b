// Makes the leader's storage plugin calls, like the real manager's VolumeService.
import { LeaderVolumes } from "../../../packages/swarmd/src/core/csi/leader-volumes.ts";
import type { VolumeCall } from "../../../packages/swarmd/src/core/csi/volume-manager.ts";
import type { JobResult } from "../../../packages/swarmd/src/core/csi/volume-results.ts";
import type { Commit } from "../../../packages/swarmd/src/core/store/types.ts";
import type { SimManager } from "./manager.ts";
import type { StorageCall } from "./storage.ts";

export class VolumeHost {
  readonly #manager: SimManager;
  readonly #volumes: LeaderVolumes;
  readonly #calls = new Set<StorageCall>();

  constructor(manager: SimManager) {
    this.#manager = manager;
    this.#volumes = new LeaderVolumes({
      view: () => manager.view(),
      batch: (run) => manager.core.store.batch(manager.now(), run),
    });
  }

  nextDeadline(): number | undefined {
    return this.#volumes.nextDeadline();
  }

  start(): void {
    this.#make(this.#volumes.start(this.#manager.now()));
  }

  /** Cancels all pending calls. Some may already have taken effect. */
  stop(): void {
    this.#volumes.stop();
    for (const call of this.#calls) call.isGivenUp = true;
    this.#calls.clear();
  }

  handle(commit: Commit): void {
    this.#make(this.#volumes.handle(commit, this.#manager.now()));
  }

  tick(): void {
    this.#make(this.#volumes.tick(this.#manager.now()));
  }

  answered(asked: StorageCall, result: JobResult): boolean {
    this.#calls.delete(asked);
    const next = this.#volumes.finished(asked.call, result, this.#manager.now());
    if (next !== undefined) this.#make(next);
    return next !== undefined;
  }

  #make(calls: readonly VolumeCall[]): void {
    for (const call of calls) {
      const asked: StorageCall = { caller: this.#manager, call, isGivenUp: false };
      this.#calls.add(asked);
      this.#manager.options.storage.ask(asked);
    }
  }
}
