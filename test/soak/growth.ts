// Decides whether a series of measurements shows a leak. docs/inside/soak.md explains the rule.

export interface Point {
  readonly minute: number;
  readonly value: number;
}

export interface Growth {
  /** The lower quartile of each third of the series after the warm-up. */
  readonly levels: readonly number[];
  readonly isGrowing: boolean;
}

/** Caches, compiled code and task histories fill during this time. */
const warmUpMinutes = 15;
export const seriesMinutesMin: number = warmUpMinutes + 30;

/** Returns undefined if the series is too short to tell. */
export function judgeGrowth(points: readonly Point[], allowance: number): Growth | undefined {
  const start = points[0]?.minute ?? 0;
  if ((points.at(-1)?.minute ?? 0) - start < seriesMinutesMin) return undefined;
  const values = points
    .filter(({ minute }) => minute >= start + warmUpMinutes)
    .map(({ value }) => value);
  const levelOf = (third: number): number =>
    lowerQuartile(values.slice((third * values.length) / 3, ((third + 1) * values.length) / 3));
  const [first, second, last] = [levelOf(0), levelOf(1), levelOf(2)];
  // A single step, as when a manager becomes the leader, is not a leak unless it is very large.
  const isSteady = Math.min(second - first, last - second) > allowance / 4;
  // A host that has lost tasks to a move or a drain gets others gradually, which is not a leak.
  const initial = lowerQuartile(points.slice(0, -values.length).map(({ value }) => value));
  return {
    levels: [first, second, last],
    isGrowing: last - Math.max(first, initial) > (isSteady ? 1 : 3) * allowance,
  };
}

/** Ignores both the peaks before garbage collections and the dips while a node is drained. */
function lowerQuartile(values: readonly number[]): number {
  return values.toSorted((left, right) => left - right)[Math.floor(values.length / 4)] ?? 0;
}
