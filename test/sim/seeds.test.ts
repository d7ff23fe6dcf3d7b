import { expect, test } from "vitest";
import type { ManagerCore } from "../../packages/swarmd/src/core/manager/manager-core.ts";
import type { ClusterFounding } from "../../packages/swarmd/src/core/model/new-cluster.ts";
import type { MakeManager } from "./machine/cluster.ts";
import { SimManager } from "./machine/manager.ts";
import { runSeeds } from "./run-seeds.ts";
import { type RunResult, runSimulation } from "./simulation.ts";

/** As many as the project promises; `npm run sim -- --seeds N --from M` runs others. */
const seedsCount = 1000;

test("a thousand swarms break no guarantee, and work again once all faults end", () => {
  const { failures, results, summary } = runSeeds({
    from: 1,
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

test("nor do clients that are so many that their writes share entries", () => {
  let sharedCount = 0;
  class Counting extends SimManager {
    protected override createCore(founding: ClusterFounding | undefined): ManagerCore {
      const core = super.createCore(founding);
      core.store.onCommit(({ events, isRestored }) => {
        const written = events.filter(({ table }) => table === "config");
        if (isRestored !== true && written.length > 1) sharedCount += 1;
      });
      return core;
    }
  }
  const makeManager: MakeManager = (options) => new Counting(options);
  const clients = { clientsCount: 16, keysCount: 16, clientPauseMs: 5, valueBytes: 0 };
  const run = { config: { ...clients, agentsCount: 0, hasServices: false }, makeManager };
  const { failures, results } = runSeeds({ from: 1, count: 10, wallNow: () => 0, run });
  expect(failures.map(({ message }) => message)).toEqual([]);
  expect(results.filter(({ isJudged }) => !isJudged)).toEqual([]);
  expect(sharedCount).toBeGreaterThan(100);
});

test("a client that calls seldom, as in long runs, is not taken for one that gets no answer", () => {
  const run = { config: { clientsCount: 1, clientPauseMs: 120_000 } };
  const { failures } = runSeeds({ from: 1, count: 10, wallNow: () => 0, run });
  expect(failures.map(({ message }) => message)).toEqual([]);
});

test("one seed gives one run", () => {
  const first = runSimulation(7);
  expect(runSimulation(7)).toEqual(first);
  expect(runSimulation(8)).not.toEqual(first);
});

test("a run whose history takes too long to check is counted by itself", () => {
  const run = { config: { historyStepsMax: 1 } };
  const { failures, results, summary } = runSeeds({ from: 7, count: 1, wallNow: () => 0, run });
  expect([failures, results.map(({ isJudged }) => isJudged)]).toEqual([[], [false]]);
  expect(summary).toMatch(/^0 runs without a violation, 0 with one, 1 not judged;/);
});
