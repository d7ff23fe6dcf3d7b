// Removes the records of pushed images that have neither a name nor a user. Each manager then deletes their blobs.
import { imageRecords, tagRecords } from "@swarmkit/spec/images";
import { stackRecords } from "@swarmkit/spec/releases";
import type { Millis } from "../lib/time.ts";
import { changedKey, listRecords, removeRecord } from "../records/records.ts";
import type { Component } from "../store/component.ts";
import type { Batch, Commit, StoreEvent } from "../store/types.ts";
import { findGarbage } from "./pushed-images.ts";

const delayMs: Millis = 5 * 60_000;

export class ImageCollector implements Component {
  readonly name = "image-collector";
  #collectAt: Millis | undefined;
  #hasImages = false;

  concerns(event: StoreEvent): boolean {
    return changedKey(event, tagRecords) !== undefined || (this.#hasImages && mayFreeImage(event));
  }

  start(store: Batch, now: Millis): void {
    this.#hasImages = listRecords(store, imageRecords).size > 0;
    if (this.#hasImages) this.#collectAt ??= now + delayMs;
  }

  handle(_commit: Commit, store: Batch, now: Millis): void {
    if (this.#collectAt === undefined) this.start(store, now);
  }

  tick(store: Batch, now: Millis): void {
    const { digests, waitingCount } = findGarbage(store, now);
    for (const digest of digests)
      store.update((transaction) => removeRecord(transaction, imageRecords, digest));
    this.#collectAt = waitingCount > 0 ? now + delayMs : undefined;
  }

  nextDeadline(): Millis | undefined {
    return this.#collectAt;
  }
}

function mayFreeImage(event: StoreEvent): boolean {
  return event.table === "service" || changedKey(event, stackRecords) !== undefined;
}
