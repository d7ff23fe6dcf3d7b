import type { Claim } from "./claims.ts";

/** An inclusive range. */
export interface Range {
  readonly first: number;
  readonly last: number;
}

/**
 * Tracks which object holds which numbers. The pool mirrors the store: `settle` records an object's stored claims.
 * Between two calls to `settle`, numbers are picked tentatively for the one object being allocated.
 *
 * A leader running another implementation may have allocated a number twice, so claims are reference-counted.
 */
export class AllocationPool {
  readonly #claims = new Map<string, readonly Claim[]>();
  /** Reference counts, keyed by space and then by number. */
  readonly #counts = new Map<string, Map<number, number>>();
  /** The most recently picked number in each space. */
  readonly #latest = new Map<string, number>();
  #picked: readonly Claim[] = [];
  readonly #prepare: (space: string) => void;

  /** `prepare` is called before a space is searched, and may still `add` claims. */
  constructor(prepare: (space: string) => void = () => undefined) {
    this.#prepare = prepare;
  }

  /** Records the claims of an object that has none, and keeps the tentative picks. */
  add(owner: string, claims: readonly Claim[]): void {
    for (const claim of claims) this.#count(claim, 1);
    if (claims.length > 0) this.#claims.set(owner, claims);
  }

  /** Replaces an object's claims and discards tentative picks. Returns the claims that became free. */
  settle(owner: string, claims: readonly Claim[]): readonly Claim[] {
    this.#picked = [];
    const before = this.#claims.get(owner) ?? [];
    if (before.length === 0 && claims.length === 0) return [];
    for (const claim of claims) this.#count(claim, 1);
    if (claims.length === 0) this.#claims.delete(owner);
    else this.#claims.set(owner, claims);
    return before.filter((claim) => this.#count(claim, -1) === 0);
  }

  claimsOf(owner: string): readonly Claim[] {
    return this.#claims.get(owner) ?? [];
  }

  /** Picks a specific number. Returns false if an object other than `owner` and `sharers` holds it. */
  pick(owner: string, claim: Claim, sharers: readonly string[] = []): boolean {
    this.#prepare(claim.space);
    const isSame = ({ space, number }: Claim): boolean =>
      space === claim.space && number === claim.number;
    const own = [owner, ...sharers].flatMap((it) => this.claimsOf(it)).filter(isSame).length;
    const count = this.#counts.get(claim.space)?.get(claim.number) ?? 0;
    if (count > own || this.#picked.some(isSame)) return false;
    this.#picked = [...this.#picked, claim];
    return true;
  }

  /**
   * Picks the next free number, round-robin, or returns undefined if there is none. A released number is reused as late
   * as possible, because old connections and caches may still refer to it.
   */
  pickNext(
    space: string,
    range: Range,
    skipped?: { has(number: number): boolean },
  ): number | undefined {
    this.#prepare(space);
    const size = range.last - range.first + 1;
    const held = this.#counts.get(space) ?? new Map<number, number>();
    const latest = this.#latest.get(space) ?? highestIn(range, held.keys());
    const start = latest >= range.first && latest < range.last ? latest + 1 : range.first;
    for (let step = 0; step < size; step += 1) {
      const number = range.first + ((start - range.first + step) % size);
      if (held.has(number) || skipped?.has(number)) continue;
      if (this.#picked.some((claim) => claim.space === space && claim.number === number)) continue;
      this.#picked = [...this.#picked, { space, number }];
      this.#latest.set(space, number);
      return number;
    }
    return undefined;
  }

  /** Whether these ranges contain more than `count` free numbers. */
  hasMoreFree(space: string, ranges: readonly Range[], count: number): boolean {
    this.#prepare(space);
    const held = this.#counts.get(space) ?? new Map<number, number>();
    let free = ranges.reduce((sum, { first, last }) => sum + Math.max(0, last - first + 1), 0);
    if (free - held.size > count) return true;
    // Some held numbers may be outside the ranges.
    for (const number of held.keys()) {
      if (ranges.some(({ first, last }) => first <= number && number <= last)) free -= 1;
    }
    return free > count;
  }

  /** Whether any object other than `owner` holds a number in this space. */
  isUsedByOthers(space: string, owner: string): boolean {
    this.#prepare(space);
    const own = (this.#claims.get(owner) ?? []).filter((claim) => claim.space === space).length;
    let count = 0;
    for (const claims of this.#counts.get(space)?.values() ?? []) {
      count += claims;
      if (count > own) return true;
    }
    return false;
  }

  /** Returns all held numbers, repeated once per claim. */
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

/** A new leader continues after the highest number in use. */
function highestIn({ first, last }: Range, numbers: Iterable<number>): number {
  let highest = first - 1;
  for (const number of numbers) if (number <= last && number > highest) highest = number;
  return highest;
}
