// Limits failed logins by source IP. An attempt counts from its start, so that parallel attempts gain nothing.

import { setNewest } from "../lib/keyed.ts";
import type { Millis } from "../lib/time.ts";

const burstMax = 30;
const refillMs = 2000;
const sourcesMax = 10_000;

export class LoginLimiter {
  /** When each source has its full burst again, least recently used first. */
  readonly #fullAt = new Map<string, Millis>();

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
}

function sourceOf(address: string): string {
  return address.replace(/:\d+$/, "");
}
