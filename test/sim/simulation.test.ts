import { expect, test } from "vitest";
import type { ManagerCore } from "../../packages/swarmd/src/core/manager/manager-core.ts";
import type { ClusterInit } from "../../packages/swarmd/src/core/model/new-cluster.ts";
import type { MakeManager } from "./machine/cluster.ts";
import { SimManager } from "./machine/manager.ts";
import { runSeeds } from "./run-seeds.ts";
import { runSimulation } from "./simulation.ts";

test("writes of many clients that share log entries are linearizable", () => {
  let sharedCount = 0;
  class Counting extends SimManager {
    protected override createCore(clusterInit: ClusterInit | undefined): ManagerCore {
      const core = super.createCore(clusterInit);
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

test("a client that rarely calls is not reported as unanswered", () => {
  const run = { config: { clientsCount: 1, clientPauseMs: 120_000 } };
  const { failures } = runSeeds({ from: 1, count: 10, wallNow: () => 0, run });
  expect(failures.map(({ message }) => message)).toEqual([]);
});

test("a seed determines its run", () => {
  const first = runSimulation(7);
  expect(runSimulation(7)).toEqual(first);
  expect(runSimulation(8)).not.toEqual(first);
});

test("a run whose history takes too long to check is reported as inconclusive", () => {
  const run = { config: { historyStepsMax: 1 } };
  const { failures, results, summary } = runSeeds({ from: 7, count: 1, wallNow: () => 0, run });
  expect([failures, results.map(({ isJudged }) => isJudged)]).toEqual([[], [false]]);
  expect(summary).toMatch(/^0 runs without a violation, 0 with one, 1 not judged;/);
});
