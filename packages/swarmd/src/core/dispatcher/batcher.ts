import type { Millis } from "../lib/time.ts";
import { batchWaitMsMax, batchWaitMsMin, batchWaitMsPerItem } from "./limits.ts";

/**
 * Adaptive batching. The first item after an idle period is sent immediately, so a single change has no added latency.
 * After that, the delay is proportional to the size of the previous batch. Light traffic stays fast, while heavy
 * traffic is batched up to the maximum delay, which bounds the number of batches per second.
 */
export class Batcher {
  #nextBatchAt: Millis = Number.NEGATIVE_INFINITY;

  /** The earliest time at which the next batch may be sent. */
  get nextBatchAt(): Millis {
    return this.#nextBatchAt;
  }

  /** Delays the next batch until at least the given time. */
  hold(until: Millis): void {
    this.#nextBatchAt = Math.max(this.#nextBatchAt, until);
  }

  /** Records that a batch of `itemCount` items was sent. */
  recordBatch(itemCount: number, now: Millis): void {
    const wait = Math.max(itemCount * batchWaitMsPerItem, batchWaitMsMin);
    this.#nextBatchAt = now + Math.min(wait, batchWaitMsMax);
  }
}
