import type { Millis } from "../lib/time.ts";
import { batchWaitMsMax, batchWaitMsMin, batchWaitMsPerItem } from "./limits.ts";

/**
 * Adaptive batching. The first item after an idle period is sent immediately, so a single change has no added latency.
 * After that, the delay is proportional to the size of the previous batch. Light traffic stays fast, while heavy
 * traffic is batched up to the maximum delay, which bounds the number of batches per second.
 */
export class Pacer {
  #freeAt: Millis = Number.NEGATIVE_INFINITY;

  /** The earliest time at which the next batch may be sent. */
  get freeAt(): Millis {
    return this.#freeAt;
  }

  /** Delays the next batch until at least the given time. */
  hold(until: Millis): void {
    this.#freeAt = Math.max(this.#freeAt, until);
  }

  /** Records that a batch of `itemCount` items was sent. */
  spend(itemCount: number, now: Millis): void {
    const wait = Math.max(itemCount * batchWaitMsPerItem, batchWaitMsMin);
    this.#freeAt = now + Math.min(wait, batchWaitMsMax);
  }
}
