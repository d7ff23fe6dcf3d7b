// Removes the records of pushed images that have neither a name nor a user. Each manager then deletes their blobs.
import { imageRecords, tagRecords } from "@swarmkit/spec/images";
import { stackRecords } from "@swarmkit/spec/releases";
import { findGarbage } from "../../../core/images/pushed-images.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { changedKey, listRecords, removeRecord } from "../../../core/store/records.ts";
import type { Commit, StoreEvent } from "../../../core/store/types.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";
import type { StoreClient } from "../store/store-client.ts";

const delayMs: Millis = 5 * 60_000;

export class ImageCollector {
  readonly #store: Pick<StoreClient, "batch" | "view">;
  readonly #clock: Clock;
  #cancelTimer: CancelTimer | undefined;
  #hasImages = false;

  constructor(store: Pick<StoreClient, "batch" | "view">, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
  }

  start(): void {
    this.#hasImages = listRecords(this.#store.view(), imageRecords).size > 0;
    if (this.#hasImages) this.#arm();
  }

  handle({ events }: Commit): void {
    if (events.some((event) => changedKey(event, tagRecords) !== undefined)) this.start();
    else if (this.#hasImages && events.some(mayFreeImage)) this.#arm();
  }

  stop(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }

  #arm(): void {
    this.#cancelTimer ??= this.#clock.setTimer(this.#clock.now() + delayMs, () => this.#collect());
  }

  #collect(): void {
    this.#cancelTimer = undefined;
    this.#store.batch((batch) => {
      const { digests, waitingCount } = findGarbage(batch, this.#clock.now());
      for (const digest of digests)
        batch.update((transaction) => removeRecord(transaction, imageRecords, digest));
      if (waitingCount > 0) this.#arm();
    });
  }
}

function mayFreeImage(event: StoreEvent): boolean {
  return event.table === "service" || changedKey(event, stackRecords) !== undefined;
}
