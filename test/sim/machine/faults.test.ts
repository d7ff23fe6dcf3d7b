import { expect, test } from "vitest";
import { Checks } from "../check/checks.ts";
import { History } from "../check/history.ts";
import { World } from "../engine/world.ts";
import { drawConfig } from "../run-config.ts";
import { Cluster } from "./cluster.ts";
import { Faults } from "./faults.ts";
import { SimManager } from "./manager.ts";

// What comes to a machine that stands still waits for the end of that: were the end to move, later messages of a
// stream would come first.
test("a pause's end is scheduled once, and no later than the end of the fault period", () => {
  const faultsMs = 20_000;
  const config = drawConfig(1, {
    managersCount: 1,
    agentsCount: 2,
    faultsMs,
    faults: { pause: 300 },
  });
  const world = new World();
  const checks = new Checks(() => world.nowMs);
  const history = new History(checks.store);
  const makeManager = (options: ConstructorParameters<typeof SimManager>[0]) =>
    new SimManager(options);
  const cluster = new Cluster({ world, config, checks, history, makeManager });
  const faults = new Faults(world, cluster, config);
  faults.start();
  const machines = [...cluster.managers, ...cluster.agents];
  const ends = machines.map(() => [0]);
  while (world.nowMs < faultsMs) {
    world.runUntil(world.nowMs + 10);
    for (const [index, { pausedUntilMs }] of machines.entries()) {
      const last = ends[index]?.at(-1) ?? 0;
      if (pausedUntilMs === last) continue;
      expect(last).toBeLessThanOrEqual(world.nowMs);
      ends[index]?.push(pausedUntilMs);
    }
  }
  expect(faults.count).toBeGreaterThan(30);
  expect(Math.max(...ends.flat())).toBeLessThanOrEqual(faultsMs);
});
