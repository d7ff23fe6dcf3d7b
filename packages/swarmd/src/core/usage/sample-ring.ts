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

  /** Stores a sample for each of its rounds. Rounds must increase. Skipped rounds become gaps. */
  add({ from, to }: Rounds, sample: UsageSample): void {
    const values = figures.map((figure) => sample[figure]);
    for (let round = Math.max(this.#lastRound, to - roundsKept) + 1; round <= to; round += 1) {
      const slot = round % roundsKept;
      this.#isPresent[slot] = Number(round >= from);
      this.#values.set(values, slot * figures.length);
    }
    this.#lastRound = to;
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
