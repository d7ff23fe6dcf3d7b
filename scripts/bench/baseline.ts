// Compares the managers of the working tree with those of an earlier commit. Each round runs a benchmark once on a new
// swarm of each version. The order alternates, so that a drift in the machine's speed affects both alike.
import { runOrThrow, say } from "../lib/base/run.ts";
import { buildRelease } from "../lib/swarm/previous-release.ts";
import type { Figure } from "./report.ts";
import { ratios, summarize } from "./statistics.ts";

export type Pair<Value> = readonly [before: Value, after: Value];

/** Returns the path of the commit's swarmd. */
export async function buildBaseline(commit: string): Promise<string> {
  // Resolve the name to a commit, because builds are cached by name and a branch can move.
  const { stdout } = await runOrThrow("git", ["rev-parse", "--short=12", `${commit}^{commit}`]);
  return (await buildRelease(stdout.trim())).swarmd;
}

/** `measure` receives the swarmd to run, or undefined for that of the working tree. */
export async function compareWithBaseline(
  commit: string,
  rounds: number,
  measure: (swarmd: string | undefined) => Promise<readonly Figure[]>,
): Promise<readonly Figure[]> {
  const programs = [await buildBaseline(commit), undefined];
  const runs: Pair<(readonly Figure[])[]> = [[], []];
  for (let round = 1; round <= rounds; round += 1) {
    for (const side of orderOfSides(round)) {
      say(`pair ${round} of ${rounds}: ${side === 0 ? commit : "the working tree"}`);
      runs[side].push(await measure(programs[side]));
    }
  }
  return (runs[0][0] ?? []).flatMap(({ name, unit }, row) => {
    const medians = (side: 0 | 1): readonly number[] =>
      runs[side].map((figures) => figures[row]?.summary.median ?? Number.NaN);
    return comparePair(name, unit, [medians(0), medians(1)]);
  });
}

export function orderOfSides(round: number): readonly (0 | 1)[] {
  return round % 2 === 0 ? [0, 1] : [1, 0];
}

/** Returns both series and, unless it would divide by zero, their ratio within each round. */
export function comparePair(
  name: string,
  unit: string,
  [before, after]: Pair<readonly number[]>,
): readonly Figure[] {
  const both = [
    { name: `${name}, before`, unit, summary: summarize(before) },
    { name: `${name}, after`, unit, summary: summarize(after) },
  ];
  if (before.includes(0)) return both;
  const summary = summarize(ratios(after, before));
  return [...both, { name: `${name}, after / before`, unit: "×", summary }];
}
