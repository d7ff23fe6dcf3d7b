import type { Claim } from "./claims.ts";

/** Both ends belong to it. */
export interface Range {
  readonly first: number;
  readonly last: number;
}

/**
 * Who holds which numbers. It follows the store: `settle` is told what an object has there. Between
 * two calls of it, numbers are picked for the one object that is being allocated.
 *
 * Another program's leader may have given a number twice; it is free when both have let go of it.
 */
export class HeldNumbers {
  readonly #claims = new Map<string, readonly Claim[]>();
  /** By space and number: how many claims there are. */
  readonly #counts = new Map<string, Map<number, number>>();
  /** By space: the number that a search found last. */
  readonly #latest = new Map<string, number>();
  #picked: readonly Claim[] = [];

  /** Sets what an object holds, and forgets what was picked. Gives the claims that are free now. */
  settle(owner: string, claims: readonly Claim[]): readonly Claim[] {
    this.#picked = [];
    const before = this.#claims.get(owner) ?? [];
    if (before.length === 0 && claims.length === 0) return [];
    for (const claim of claims) this.#count(claim, 1);
    if (claims.length === 0) this.#claims.delete(owner);
    else this.#claims.set(owner, claims);
    return before.filter((claim) => this.#count(claim, -1) === 0);
  }

  /** Picks this very number; false when somebody else has it. */
  pick(owner: string, claim: Claim): boolean {
    const isSame = ({ space, number }: Claim): boolean =>
      space === claim.space && number === claim.number;
    const own = (this.#claims.get(owner) ?? []).filter(isSame).length;
    const count = this.#counts.get(claim.space)?.get(claim.number) ?? 0;
    if (count > own || this.#picked.some(isSame)) return false;
    this.#picked = [...this.#picked, claim];
    return true;
  }

  /**
   * Picks a free number, in turn: one that was given back rests as long as there are others, for old
   * connections and caches may still know it. Undefined when there is none.
   */
  pickNext(space: string, range: Range): number | undefined {
    const size = range.last - range.first + 1;
    const held = this.#counts.get(space) ?? new Map<number, number>();
    const latest = this.#latest.get(space) ?? highestIn(range, held.keys());
    const start = latest >= range.first && latest < range.last ? latest + 1 : range.first;
    for (let step = 0; step < size; step += 1) {
      const number = range.first + ((start - range.first + step) % size);
      if (held.has(number)) continue;
      if (this.#picked.some((claim) => claim.space === space && claim.number === number)) continue;
      this.#picked = [...this.#picked, { space, number }];
      this.#latest.set(space, number);
      return number;
    }
    return undefined;
  }

  /** Whether more than `count` numbers of these ranges are free. */
  hasMoreFree(space: string, ranges: readonly Range[], count: number): boolean {
    const held = this.#counts.get(space) ?? new Map<number, number>();
    let free = ranges.reduce((sum, { first, last }) => sum + Math.max(0, last - first + 1), 0);
    if (free - held.size > count) return true;
    // Some may lie outside the ranges.
    for (const number of held.keys()) {
      if (ranges.some(({ first, last }) => first <= number && number <= last)) free -= 1;
    }
    return free > count;
  }

  /** Whether anybody but `owner` has a number of this space. */
  isUsedByOthers(space: string, owner: string): boolean {
    const own = (this.#claims.get(owner) ?? []).filter((claim) => claim.space === space).length;
    let count = 0;
    for (const claims of this.#counts.get(space)?.values() ?? []) {
      count += claims;
      if (count > own) return true;
    }
    return false;
  }

  /** All numbers that somebody holds, each as often as it is held. */
  all(): readonly Claim[] {
    return [...this.#counts].flatMap(([space, numbers]) =>
      [...numbers].flatMap(([number, count]) => Array<Claim>(count).fill({ space, number })),
    );
  }

  #count({ space, number }: Claim, change: 1 | -1): number {
    const counts = this.#counts.get(space) ?? new Map<number, number>();
    const count = (counts.get(number) ?? 0) + change;
    if (count === 0) counts.delete(number);
    else counts.set(number, count);
    if (counts.size === 0) {
      this.#counts.delete(space);
    } else {
      this.#counts.set(space, counts);
    }
    return count;
  }
}

/** A new leader goes on after the highest number that is in use. */
function highestIn({ first, last }: Range, numbers: Iterable<number>): number {
  let highest = first - 1;
  for (const number of numbers) if (number <= last && number > highest) highest = number;
  return highest;
}
