// The set of candidate linearizations of a history so far, with redundant candidates pruned.

/** The state that the search needs to extend one candidate linearization. */
export interface Explanation<State> {
  /** The model's state after the last operation. */
  readonly state: State;
  /** The positions of operations that are already linearized but have not yet returned, in ascending order. */
  readonly early: readonly number[];
  /** The number of unanswered operations of each kind that are already linearized. */
  readonly spent: readonly number[];
}

/** The work done by the search, in steps of roughly equal cost. */
export interface Effort {
  stepsCount: number;
}

/**
 * If two candidates differ only in `spent`, the one that spent less dominates: it can be extended in all the same ways.
 */
export class Explanations<State> {
  readonly #fingerprint: (state: State) => string;
  readonly #effort: Effort;
  readonly #groups = new Map<string, Explanation<State>[]>();

  constructor(fingerprint: (state: State) => string, effort: Effort) {
    this.#fingerprint = fingerprint;
    this.#effort = effort;
  }

  /** Adds a candidate. Returns false and adds nothing if an existing candidate dominates it. */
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
