// A connection pool or a browser opens thousands of forwarded connections, which must not displace the audit log.

import { setNewest } from "../../../core/lib/keyed.ts";
import type { Millis } from "../../../core/lib/time.ts";

const repeatAfterMs: Millis = 10 * 60_000;
/** Beyond this, the oldest is forgotten and recorded again. */
const rememberedMax = 1000;

export class RecentForwards {
  readonly #recordedMs = new Map<string, Millis>();

  /** Whether to record a connection. `key` identifies the client, the container and the port. */
  isDue(key: string, nowMs: Millis): boolean {
    if (nowMs - (this.#recordedMs.get(key) ?? -Infinity) < repeatAfterMs) return false;
    setNewest(this.#recordedMs, key, nowMs, rememberedMax);
    return true;
  }
}
