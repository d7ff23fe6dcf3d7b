// Limits failed logins by source IP. An attempt counts from its start, so that parallel attempts gain nothing.

import { addCount, setNewest } from "../lib/keyed.ts";
import type { Millis } from "../lib/time.ts";

const burstMax = 30;
const refillMs = 2000;
const sourcesMax = 10_000;
const exchangesMax = 16;

export class LoginLimiter {
  /** When each source has its full burst again, least recently used first. */
  readonly #fullAt = new Map<string, Millis>();
  readonly #exchanges = new Map<string, number>();

  /** Returns false if the source must wait. `address` is `HOST:PORT`. */
  begin(address: string, now: Millis): boolean {
    const source = sourceOf(address);
    const fullAt = Math.max(now, this.#fullAt.get(source) ?? 0) + refillMs;
    if (fullAt - now > burstMax * refillMs) return false;
    setNewest(this.#fullAt, source, fullAt, sourcesMax);
    return true;
  }

  /** Takes back an attempt that has succeeded. */
  succeed(address: string): void {
    const source = sourceOf(address);
    const fullAt = this.#fullAt.get(source);
    if (fullAt !== undefined) this.#fullAt.set(source, fullAt - refillMs);
  }

  /** Limits only how many codes of a source are exchanged at once. Returns the function that ends the exchange. */
  beginExchange(address: string): (() => void) | undefined {
    const source = sourceOf(address);
    if (this.#exchanges.get(source) === exchangesMax) return undefined;
    addCount(this.#exchanges, source, 1);
    return () => addCount(this.#exchanges, source, -1);
  }
}

function sourceOf(address: string): string {
  return address.replace(/:\d+$/, "");
}
