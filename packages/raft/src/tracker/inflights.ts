import { assert } from "../errors.ts";

/** Limits on the in-flight appends to one follower. */
export interface InflightLimits {
  readonly messagesMax: number;
  readonly bytesMax: number;
}

interface Inflight {
  readonly lastIndex: number;
  readonly bytes: number;
}

/**
 * A queue of the unacknowledged appends to one follower, with the last index and size of each. The queue is bounded to
 * limit the memory and bandwidth spent on an unresponsive follower.
 * Invariants: indexes increase, and `bytes` is the sum over the queue.
 */
export class Inflights {
  bytes = 0;
  private readonly limits: InflightLimits;
  private queue: Inflight[] = [];

  constructor(limits: InflightLimits) {
    this.limits = limits;
  }

  get count(): number {
    return this.queue.length;
  }

  /** The append that crosses the byte limit is still sent. The next one waits. */
  isFull(): boolean {
    return this.queue.length >= this.limits.messagesMax || this.bytes >= this.limits.bytesMax;
  }

  add(lastIndex: number, bytes: number): void {
    assert(!this.isFull(), "an append was sent although the window is full");
    assert(lastIndex > (this.queue.at(-1)?.lastIndex ?? 0), "appends must be sent in order");
    this.queue.push({ lastIndex, bytes });
    this.bytes += bytes;
  }

  /** Frees all appends up to and including `index`, since acknowledgments are cumulative. */
  freeTo(index: number): void {
    const kept = this.queue.findIndex(({ lastIndex }) => lastIndex > index);
    this.queue = kept < 0 ? [] : this.queue.slice(kept);
    this.bytes = this.queue.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  reset(): void {
    this.queue = [];
    this.bytes = 0;
  }
}
