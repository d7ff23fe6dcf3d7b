import { expect, test } from "vitest";
import { replicasOf } from "../../packages/spec/src/index.ts";
import type { ManagerCore } from "../../packages/swarmd/src/core/manager/manager-core.ts";
import type { ClusterInit } from "../../packages/swarmd/src/core/model/new-cluster.ts";
import { listSeeds } from "../../packages/swarmd/src/testing/seeds.ts";
import { autoscaling } from "./autoscale-bugs.ts";
import { SimManager } from "./machine/manager.ts";
import type { RunConfig } from "./run-config.ts";
import { runSimulation } from "./simulation.ts";

/** Returns the successive replica counts of a run. */
function followReplicas(seed: number, config: Partial<RunConfig>): readonly number[] {
  const counts: number[] = [];
  let lastIndex = 0;
  class Following extends SimManager {
    protected override createCore(clusterInit: ClusterInit | undefined): ManagerCore {
      const core = super.createCore(clusterInit);
      core.store.onCommit(({ events, index }) => {
        if (index <= lastIndex) return;
        lastIndex = index;
        counts.push(
          ...events.flatMap(({ object, table }) =>
            table === "service" ? [replicasOf(object)] : [],
          ),
        );
      });
      return core;
    }
  }
  runSimulation(seed, { config, makeManager: (options) => new Following(options) });
  return counts.filter((count, at) => count !== counts[at - 1]);
}

test("replicas follow a load that rises and falls, through dips, an update and a rollback", () => {
  expect(followReplicas(1, autoscaling).join(" ")).toMatch(/^2 4 .*\b(9|10) .*5 2$/);
});

test.each(listSeeds("1+1"))(
  "replicas rise once and fall once despite faults, with seed %i",
  (seed) => {
    const faults = {
      kill: 150_000,
      partition: 200_000,
      transfer: 300_000,
      pause: 200_000,
      "agent crash": 200_000,
    };
    const counts = followReplicas(seed, { ...autoscaling, managersCount: 3, faults });
    const turns = counts.filter(
      (count, at) => count > (counts[at - 1] ?? 0) && count > (counts[at + 1] ?? 0),
    );
    expect(turns, counts.join(" ")).toHaveLength(1);
    expect(turns[0]).toBeGreaterThanOrEqual(8);
  },
);
