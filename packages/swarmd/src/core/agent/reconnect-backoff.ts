import { backOffDelayMs } from "@swarmkit/spec";
import type { Prng } from "../lib/prng.ts";
import type { Millis } from "../lib/time.ts";

/** As in SwarmKit, each bound is twice the previous one plus this step, up to the maximum. */
const stepMs = 100;
const boundMsMax = 8000;
/** Managers are too few to overload each other. */
const managerBoundMsMax = 1000;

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
  #baseMs: Millis = 0;
  #failures = 0;

  constructor(prng: Prng) {
    this.#prng = prng;
  }

  /** Resets the backoff once a session is established with the given heartbeat period. */
  reset(heartbeatPeriodMs: Millis): void {
    this.#failures = 0;
    this.#baseMs = heartbeatPeriodMs > crowdPeriodMs ? (heartbeatPeriodMs * crowdSpread) / 2 : 0;
  }

  /** Returns the delay before the next attempt. */
  nextDelayMs(isManager = false): Millis {
    this.#failures += 1;
    // The sum of the bound and the step doubles each time.
    const sums = {
      firstMs: this.#baseMs + stepMs,
      maxMs: (isManager ? managerBoundMsMax : boundMsMax) + stepMs,
    };
    return this.#prng() * (backOffDelayMs(sums, this.#failures) - stepMs);
  }
}
