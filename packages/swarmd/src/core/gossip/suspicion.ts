import type { Millis } from "../lib/time.ts";

/** The minimum time a suspect has to refute, with up to ten members. */
const shortestMs: Millis = 4000;
const longestFactor = 6;
/** The number of confirmations from other members that reduces the timeout to its minimum. */
const confirmationsWanted = 2;

/** The timer for a member that failed a probe. It runs until the member refutes or is declared dead. */
export class Suspicion {
  readonly #since: Millis;
  readonly #accusers: Set<string>;
  readonly #wanted: number;
  readonly #shortest: Millis;

  constructor(accuser: string, members: number, now: Millis) {
    this.#since = now;
    this.#accusers = new Set([accuser]);
    // There may be too few members to confirm, not counting this one and the suspect.
    this.#wanted = members - 2 < confirmationsWanted ? 0 : confirmationsWanted;
    this.#shortest = shortestMs * Math.max(1, Math.log10(members));
  }

  get deadline(): Millis {
    const shortest = this.#shortest;
    if (this.#wanted === 0) return this.#since + shortest;
    const longest = longestFactor * shortest;
    const share = Math.log(this.#accusers.size) / Math.log(this.#wanted + 1);
    return this.#since + Math.max(shortest, longest - share * (longest - shortest));
  }

  /** Records a confirmation. Returns true if it is new and still needed. */
  confirm(accuser: string): boolean {
    if (this.#accusers.has(accuser) || this.#accusers.size > this.#wanted) return false;
    this.#accusers.add(accuser);
    return true;
  }
}
