// An hour of samples in 18 kB. Samples are addressed by round, which counts sampling intervals, so no times are stored.
import type { UsageSample } from "@swarmkit/proto/types";
import { type Figure, figures } from "./samples.ts";
import { historySecondsMax, sampleSeconds } from "./usage.ts";

export const roundsKept: number = historySecondsMax / sampleSeconds;

/** Both ends are inclusive. */
export interface Rounds {
  readonly from: number;
  readonly to: number;
}

export class SampleRing {
  readonly #values = new Float32Array(roundsKept * figures.length);
  readonly #isPresent = new Uint8Array(roundsKept);
  #lastRound = -1;

  get lastRound(): number {
    return this.#lastRound;
  }

  /** Rounds must increase. Skipped rounds become gaps. */
  add(round: number, sample: UsageSample): void {
    for (let gap = Math.max(this.#lastRound + 1, round - roundsKept); gap < round; gap += 1) {
      this.#isPresent[gap % roundsKept] = 0;
    }
    const slot = round % roundsKept;
    this.#isPresent[slot] = 1;
    this.#values.set(
      figures.map((figure) => sample[figure]),
      slot * figures.length,
    );
    this.#lastRound = round;
  }

  count(rounds: Rounds): number {
    return this.#total(rounds, () => 1);
  }

  sum(figure: Figure, rounds: Rounds): number {
    const column = figures.indexOf(figure);
    return this.#total(rounds, (slot) => this.#values[slot * figures.length + column] ?? 0);
  }

  #total({ from, to }: Rounds, read: (slot: number) => number): number {
    const first = Math.max(0, from, this.#lastRound - roundsKept + 1);
    let total = 0;
    for (let round = first; round <= Math.min(to, this.#lastRound); round += 1) {
      if (this.#isPresent[round % roundsKept] === 1) total += read(round % roundsKept);
    }
    return total;
  }
}
