import { createPrng, type Prng } from "../../../packages/swarmd/src/core/lib/prng.ts";

/** A seeded stream of random numbers. */
export class Random {
  readonly next: Prng;

  /** Streams with the same seed but different names are independent. */
  constructor(seed: number, stream: string) {
    this.next = createPrng((Math.imul(seed, 0x9e3779b1) ^ hashText(stream)) >>> 0);
  }

  chance(probability: number): boolean {
    return probability > 0 && this.next() < probability;
  }

  /** Returns an integer from `low` to `high`, inclusive. */
  whole(low: number, high: number): number {
    return low + Math.floor(this.next() * (high - low + 1));
  }

  between(low: number, high: number): number {
    return low + this.next() * (high - low);
  }

  /** Returns an exponentially distributed value, such as the time between independent events. */
  exponential(mean: number): number {
    return -Math.log(1 - this.next()) * mean;
  }

  pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.next() * items.length)] as T;
  }
}

/** FNV-1a. */
export function hashText(text: string): number {
  let hash = 0x811c9dc5;
  for (let position = 0; position < text.length; position += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(position), 0x01000193);
  }
  return hash >>> 0;
}
