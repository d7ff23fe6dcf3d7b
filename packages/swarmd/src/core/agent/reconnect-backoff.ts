import type { Prng } from "../lib/prng.ts";
import type { Millis } from "../lib/time.ts";

/** Initial backoff step (SwarmKit: 100 ms). */
const reconnectBackoffMsStep = 100;

/** Maximum backoff (SwarmKit: 8 s). */
const reconnectBackoffMsMax = 8000;

/** A heartbeat period longer than this indicates a swarm with thousands of nodes. */
export const crowdPeriodMs: Millis = 6000;
/**
 * Fraction of the heartbeat period over which a large swarm spreads its reconnects, to give the managers time to elect
 * a leader.
 */
const crowdSpread = 0.25;

/** Exponential backoff with jitter: each delay is random, below a bound that grows with every consecutive failure. */
export class ReconnectBackoff {
  readonly #prng: Prng;
  #bound: Millis = 0;

  constructor(prng: Prng) {
    this.#prng = prng;
  }

  /** Resets the backoff once a session is established with the given heartbeat period. */
  reset(heartbeatPeriodMs: Millis): void {
    this.#bound = heartbeatPeriodMs > crowdPeriodMs ? (heartbeatPeriodMs * crowdSpread) / 2 : 0;
  }

  /** Returns the delay before the next attempt. */
  nextDelayMs(): Millis {
    this.#bound = Math.min(reconnectBackoffMsStep + 2 * this.#bound, reconnectBackoffMsMax);
    return this.#prng() * this.#bound;
  }
}
