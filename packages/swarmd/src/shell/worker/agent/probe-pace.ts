// Paces usage samples and disk probes. They slow down while the node is at rest, which means that no task has changed, the
// host has had no fault, and nobody has asked for usage or whether the node can serve clients.
import type { Millis } from "../../../core/lib/time.ts";
import { restingRounds, sampleSeconds } from "../../../core/usage/usage.ts";
import { originOf } from "../../base/beat.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";

export const roundMs: Millis = sampleSeconds * 1000;
/** Spans Prometheus's default scrape interval. */
export const restAfterMs: Millis = 120_000;

export class ProbePace {
  readonly #clock: Clock;
  readonly #startMs: Millis;
  /** For each waiting probe, the function that sets its timer again. */
  readonly #waiting = new Set<() => void>();
  #restsAt: Millis;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#startMs = originOf(clock);
    this.#restsAt = clock.now() + restAfterMs;
  }

  /** The number of the round that is nearest to the present. */
  get round(): number {
    return Math.round((this.#clock.now() - this.#startMs) / roundMs);
  }

  /** Ends or postpones the rest. */
  wake(): void {
    const now = this.#clock.now();
    const mayRest = now + restingRounds * roundMs >= this.#restsAt;
    this.#restsAt = now + restAfterMs;
    if (mayRest) for (const arm of this.#waiting) arm();
  }

  /** Resolves in the next round in which probes run, or when the signal is aborted. All probes share that wakeup. */
  next(signal: AbortSignal): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const earliest = this.round + 1;
    let dueAt = Infinity;
    let cancel: CancelTimer | undefined;
    const end = (): void => {
      cancel?.();
      this.#waiting.delete(arm);
      signal.removeEventListener("abort", end);
      resolve();
    };
    const arm = (): void => {
      cancel?.();
      dueAt = Math.min(dueAt, this.#findTime(earliest));
      cancel = this.#clock.setTimer(dueAt, end);
    };
    this.#waiting.add(arm);
    arm();
    if (signal.aborted) end();
    else signal.addEventListener("abort", end);
    return promise;
  }

  #findTime(earliest: number): Millis {
    const toTime = (round: number): Millis => this.#startMs + round * roundMs;
    const round = Math.max(earliest, Math.ceil((this.#clock.now() - this.#startMs) / roundMs));
    if (toTime(round) <= this.#restsAt) return toTime(round);
    return toTime(Math.ceil(round / restingRounds) * restingRounds);
  }
}
