// The orders of operations that explain a history so far, without those that others make needless.

/** What the search has to know of one order of operations, to go on with it. */
export interface Explanation<State> {
  /** After the last of them. */
  readonly state: State;
  /** Positions of operations that it has, though their answers are still to come; lowest first. */
  readonly early: readonly number[];
  /** How many operations without answer it has, of each kind. */
  readonly spent: readonly number[];
}

/** How long the search has taken, in steps that cost about the same. */
export interface Effort {
  stepsCount: number;
}

/** Of two explanations that differ only in what they spent, the one that spent less can go on as the other can. */
export class Explanations<State> {
  readonly #fingerprint: (state: State) => string;
  readonly #effort: Effort;
  readonly #groups = new Map<string, Explanation<State>[]>();

  constructor(fingerprint: (state: State) => string, effort: Effort) {
    this.#fingerprint = fingerprint;
    this.#effort = effort;
  }

  /** False, and nothing is added, when there is one that is as good. */
  add(explanation: Explanation<State>): boolean {
    const { early, spent, state } = explanation;
    const key = `${early.join()} ${this.#fingerprint(state)}`;
    const group = this.#groups.get(key);
    if (group === undefined) {
      this.#groups.set(key, [explanation]);
      return true;
    }
    this.#effort.stepsCount += group.length;
    if (group.some((other) => isWithin(other.spent, spent))) return false;
    const kept = group.filter((other) => !isWithin(spent, other.spent));
    this.#groups.set(key, [...kept, explanation]);
    return true;
  }

  list(): readonly Explanation<State>[] {
    return [...this.#groups.values()].flat();
  }
}

function isWithin(less: readonly number[], more: readonly number[]): boolean {
  return less.every((count, kind) => count <= (more[kind] ?? 0));
}
