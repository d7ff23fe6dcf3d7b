import { expect, test } from "vitest";
import { runSeeds } from "./run-seeds.ts";
import type { RunResult } from "./simulation.ts";

/** As `FIRST+COUNT`. The gate's seeds are fixed, so that an old bug cannot fail an unrelated change by chance. */
const { SWARMKIT_TEST_SEEDS: range = "1+12" } = process.env;
const [from = 0, seedsCount = 0] = range.split("+").map(Number);

test(`${seedsCount} swarms from seed ${from} violate no invariant, and recover after the faults`, () => {
  const { failures, results, summary } = runSeeds({
    from,
    count: seedsCount,
    wallNow: () => performance.now(),
  });
  process.stdout.write(`${summary}\n`);
  expect(failures.map(({ message }) => message)).toEqual([]);
  // A simulator in which nothing happens finds nothing.
  const sum = (pick: (result: RunResult) => number): number =>
    results.reduce((total, result) => total + pick(result), 0);
  expect(sum(({ leadersCount }) => leadersCount)).toBeGreaterThan(2 * seedsCount);
  expect(sum(({ faultsCount }) => faultsCount)).toBeGreaterThan(10 * seedsCount);
  expect(sum(({ answeredCount }) => answeredCount)).toBeGreaterThan(100 * seedsCount);
  expect(sum(({ snapshotsCount }) => snapshotsCount)).toBeGreaterThan(seedsCount / 10);
  expect(sum(({ isJudged }) => (isJudged ? 1 : 0))).toBeGreaterThan(0.99 * seedsCount);
});
