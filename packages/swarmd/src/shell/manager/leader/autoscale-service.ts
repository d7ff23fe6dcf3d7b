// Runs the autoscaler on the leader, and fetches the usage that it asks for.
import { Autoscaler } from "../../../core/autoscale/autoscaler.ts";
import type { Commit } from "../../../core/store/types.ts";
import type { Clock } from "../../base/clock.ts";
import { DeadlineTimer } from "../../base/deadline-timer.ts";
import { messageOf } from "../../base/message-of.ts";
import type { UsageApi } from "../api/usage-api.ts";
import type { StoreClient } from "../store/store-client.ts";

export class AutoscaleService {
  readonly #clock: Clock;
  readonly #usage: UsageApi;
  readonly #autoscaler: Autoscaler;
  readonly #timer: DeadlineTimer;

  constructor(store: StoreClient, clock: Clock, usage: UsageApi) {
    this.#clock = clock;
    this.#usage = usage;
    this.#autoscaler = new Autoscaler(store);
    this.#timer = new DeadlineTimer(clock, {
      nextDeadline: () => this.#autoscaler.nextDeadline(),
      tick: () => void this.#evaluate(),
    });
  }

  start(): void {
    this.#autoscaler.start(this.#clock.now());
    this.#timer.arm();
  }

  handle(commit: Commit): void {
    this.#autoscaler.handle(commit, this.#clock.now());
    this.#timer.arm();
  }

  stop(): void {
    this.#autoscaler.stop();
    this.#timer.cancel();
  }

  async #evaluate(): Promise<void> {
    const query = this.#autoscaler.tick(this.#clock.now());
    const result = await this.#usage
      .get({ serviceIds: query.serviceIds, withTasks: true })
      .catch((error: unknown) => ({
        error: messageOf(error),
      }));
    this.#autoscaler.finish(query, result, this.#clock.now());
    this.#timer.arm();
  }
}
