// Serves the leases of fenced tasks on the leader, and keeps their timer.
import type { RenewLeasesRequest, RenewLeasesResponse } from "@swarmkit/proto/types";
import { LeaseKeeper } from "../../../core/dispatcher/lease-keeper.ts";
import type { Outcome } from "../../../core/lib/outcome.ts";
import type { Commit } from "../../../core/store/types.ts";
import type { Clock } from "../../base/clock.ts";
import { DeadlineTimer } from "../../base/deadline-timer.ts";
import type { StoreClient } from "../store/store-client.ts";

export class LeaseApi {
  readonly #keeper: LeaseKeeper;
  readonly #timer: DeadlineTimer;

  constructor(store: StoreClient, clock: Clock) {
    this.#keeper = new LeaseKeeper(
      {
        view: () => store.view(),
        batch: (run, done) => store.batch(run, done),
        readFresh: (done) => void store.readFresh().then(done),
      },
      () => clock.now(),
    );
    this.#timer = new DeadlineTimer(clock, {
      nextDeadline: () => this.#keeper.nextDeadline(),
      tick: () => {
        this.#keeper.tick();
        this.#timer.arm();
      },
    });
  }

  start(): void {
    this.#keeper.start();
    this.#timer.arm();
  }

  handle(commit: Commit): void {
    this.#keeper.handle(commit);
    this.#timer.arm();
  }

  stop(): void {
    this.#keeper.stop();
    this.#timer.cancel();
  }

  /** A renewal only postpones deadlines, so the timer can stay as it is. */
  renew(request: RenewLeasesRequest, nodeId: string): Promise<Outcome<RenewLeasesResponse>> {
    return new Promise((resolve) => this.#keeper.renew(request, nodeId, resolve));
  }
}
