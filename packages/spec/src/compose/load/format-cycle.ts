/** How many links are shown at each end of a long cycle. */
const shownMax = 5;

/** Formats the cycle that starts at index `start` of the chain, as `a → b → a`. */
export function formatCycle(chain: readonly string[], start: number): string {
  const hidden = chain.length - start - 2 * shownMax;
  const links =
    hidden > 1
      ? [...chain.slice(start, start + shownMax), `(${hidden} more)`, ...chain.slice(-shownMax)]
      : chain.slice(start);
  return [...links, chain[start]].join(" → ");
}
