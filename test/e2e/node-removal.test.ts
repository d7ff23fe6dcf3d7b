// Tests what happens to the tasks of nodes that were removed from the swarm or are unknown to it.
import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { LocalNode } from "../../scripts/lib/swarm/local-swarm.ts";
import { endWithTest } from "../lib/swarm/own-world.ts";
import { TestSwarm } from "../lib/swarm/test-swarm.ts";
import { processWorkload } from "../lib/swarm/workload.ts";

interface World {
  readonly swarm: TestSwarm;
  readonly worker: LocalNode;
}

/** A manager, and a worker that runs a task. */
async function startWorld(): Promise<World> {
  const swarm = await TestSwarm.start(processWorkload, 1);
  endWithTest(swarm, () => swarm.destroy());
  const [, worker] = swarm.local.nodes;
  if (worker === undefined) throw new Error("there are two nodes");
  const here = ["--constraint", `node.hostname==${worker.name}`];
  await swarm.untilRunning(await swarm.create("web", 1, ...here), 1);
  return { swarm, worker };
}

async function expectGone({ swarm, worker }: World): Promise<void> {
  await worker.waitUntilEnded();
  expect(worker.logOfThisRun()).toContain("was removed from the swarm, and its tasks have been");
  expect(worker.logOfThisRun()).toContain("[node-removed]");
  expect(await swarm.observe()).toEqual([]);
}

test("a removed worker stops its tasks and exits", async () => {
  const world = await startWorld();
  await world.swarm.local.mustCtl("node", "remove", "--force", world.worker.name);
  await expectGone(world);
  // A supervisor starts it again: nothing comes back.
  world.worker.start();
  await expectGone(world);
});

test("a worker removed while it is down stops its tasks when it restarts", async () => {
  const world = await startWorld();
  const { swarm, worker } = world;
  await swarm.kill(worker);
  await swarm.local.mustCtl("node", "remove", "--force", worker.name);
  expect(await swarm.observe()).toHaveLength(1);
  worker.start();
  await expectGone(world);
});

test("a worker that is missing from a restored backup keeps its tasks", async () => {
  const swarm = await TestSwarm.start(processWorkload, 0);
  endWithTest(swarm, () => swarm.destroy());
  const { local } = swarm;
  const backup = join(swarm.directory, "backup");
  await local.mustCtl("cluster", "snapshot", "save", backup);
  const worker = await local.startWorker("late");
  await swarm.untilNodesReady();
  const here = ["--constraint", `node.hostname==${worker.name}`];
  await swarm.untilRunning(await swarm.create("web", 1, ...here), 1);
  const before = await swarm.observe();

  const { address = "" } = local.manager;
  await swarm.kill(local.manager);
  const place = { address, launcher: [] };
  const restored = local.addNode("restored", ["--restore", backup], place);
  restored.start();
  await local.waitUntilServing(restored);
  await worker.waitFor("hear that it is unknown", () =>
    worker.logOfThisRun().includes("node not found") ? true : undefined,
  );
  // Whatever else asks for a certificate is refused, too, and proves nothing.
  await swarm.kill(worker);
  worker.start();
  await worker.waitFor("hear it again", () =>
    worker.logOfThisRun().includes("node not found") ? true : undefined,
  );
  expect(await swarm.observe()).toEqual(before);
  expect(worker.isRunning).toBe(true);
});

test("a host that rejoins with an empty state directory stops its old tasks", async () => {
  const world = await startWorld();
  const { swarm, worker } = world;
  const [old] = await swarm.observe();
  await swarm.kill(worker);
  await swarm.local.mustCtl("node", "remove", "--force", worker.name);
  rmSync(worker.stateDirectory, { recursive: true });
  worker.start();
  await swarm.until("the new node to run it alone", async () => {
    const running = await swarm.observe();
    return running.length === 1 && running[0]?.taskId !== old?.taskId ? true : undefined;
  });
});

test("a manager removed while it is down stops its tasks when it restarts", async () => {
  const swarm = await TestSwarm.startMany(processWorkload, { managers: 3, workers: 0 });
  endWithTest(swarm, () => swarm.destroy());
  await swarm.local.waitUntilReachable();
  const [, , lost] = swarm.local.nodes;
  if (lost === undefined) throw new Error("there are three managers");
  const here = ["--constraint", `node.hostname==${lost.name}`];
  await swarm.untilRunning(await swarm.create("web", 1, ...here), 1);
  await swarm.kill(lost);
  await swarm.local.mustCtl("node", "demote", lost.name);
  await swarm.local.waitUntilReachable(2);
  await swarm.local.mustCtl("node", "remove", "--force", lost.name);
  lost.start();
  await expectGone({ swarm, worker: lost });
});
