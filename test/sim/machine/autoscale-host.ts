// Answers the autoscaler's queries from the simulated load, where the real manager's AutoscaleService asks the nodes.
import {
  Autoscaler,
  type UsageQuery,
} from "../../../packages/swarmd/src/core/autoscale/autoscaler.ts";
import { Random } from "../engine/random.ts";
import { demandAt, elastic, hasMetricsAt, spreadLoad } from "./load.ts";
import type { SimManager } from "./manager.ts";

const answerMsMax = 3000;

export class AutoscaleHost {
  readonly autoscaler: Autoscaler;
  readonly #manager: SimManager;
  readonly #random: Random;

  constructor(manager: SimManager) {
    this.#manager = manager;
    this.#random = new Random(manager.options.seed, `${manager.name} usage`);
    this.autoscaler = new Autoscaler({
      view: () => manager.view(),
      batch: (run) => manager.core.store.batch(manager.now(), run),
    });
  }

  tick(): void {
    const query = this.autoscaler.tick(this.#manager.now());
    this.#manager.options.world.post(
      this.#random.between(1, answerMsMax),
      this.#manager,
      "usage-answered",
      query,
    );
  }

  answer(query: UsageQuery): boolean {
    const { nowMs } = this.#manager.options.world;
    const cores =
      demandAt(nowMs) *
      elastic.coresPerReplica *
      this.#random.between(1 - elastic.noise, 1 + elastic.noise);
    const tasks = hasMetricsAt(nowMs)
      ? query.serviceIds.flatMap((id) => spreadLoad(this.#manager.view(), id, cores))
      : [];
    this.autoscaler.finish(query, { tasks, unavailable: [] }, this.#manager.now());
    return true;
  }
}
