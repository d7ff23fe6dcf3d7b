/** Links shown at each end of a long cycle. */
const shownMax = 5;

/** `a → b → a`, for the cycle that begins at index `start` of a chain and returns there from its end. */
export function formatCycle(chain: readonly string[], start: number): string {
  const hidden = chain.length - start - 2 * shownMax;
  const links =
    hidden > 1
      ? [...chain.slice(start, start + shownMax), `(${hidden} more)`, ...chain.slice(-shownMax)]
      : chain.slice(start);
  return [...links, chain[start]].join(" → ");
}
