// The real replica, instrumented to report to the invariant checks.
import { Replica, type Work } from "../../../packages/swarmd/src/core/replica/replica.ts";
import type { SimManager } from "./manager.ts";

export class WatchedReplica extends Replica {
  readonly #manager: SimManager;

  constructor(manager: SimManager, options: ConstructorParameters<typeof Replica>[0]) {
    super(options);
    this.#manager = manager;
  }

  override takeWork(): Work | undefined {
    const work = super.takeWork();
    if (work !== undefined) this.#manager.options.checks.sawWork(this.#manager, work);
    return work;
  }

  override apply(work: Work): void {
    const { snapshot } = work;
    if (snapshot !== undefined) {
      this.#manager.options.checks.sawSnapshotInstalled(this.#manager, snapshot);
    }
    super.apply(work);
    this.#manager.options.checks.sawApplied(this.#manager, this.appliedIndex);
  }
}
