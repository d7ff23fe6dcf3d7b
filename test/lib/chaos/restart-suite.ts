// Tests that swarmd resumes its work after being killed and restarted. The same suite runs with every executor.
import { expect, test } from "vitest";
import type { TestSwarm } from "../swarm/test-swarm.ts";
import { type KillPlan, KillRun } from "./kill-run.ts";

/** The seed determines which nodes are killed and when. Failures report it. */
const seed = Number(process.env["SWARMKIT_TEST_SEED"] ?? 20_260_101);

/** Defines the tests. `swarm` returns a running swarm of one manager and two workers. */
export function testRestarts(swarm: () => TestSwarm, plan: KillPlan): void {
  for (const victim of ["manager-1", "worker-1"]) {
    test(`${victim} comes back from a kill as it was, and its tasks have gone on`, async () => {
      const id = await swarm().create("steady", 3);
      await swarm().untilRunning(id, 3);
      const before = await snapshot(swarm());
      const node = swarm().local.nodes.find(({ name }) => name === victim);
      if (node === undefined) throw new Error(`there is no ${victim}`);
      await swarm().kill(node);
      expect(await running(swarm()), `with ${victim} down`).toEqual(before.running);
      node.start();
      await node.waitUntilReady();
      await swarm().untilNodesReady();
      await swarm().untilRunning(id, 3);
      expect(await snapshot(swarm())).toEqual(before);
    });
  }

  test("a task that ends while its swarmd is down is replaced", async () => {
    const id = await swarm().create("ended", 3, "--restart-delay", "100ms");
    const before = await swarm().untilRunning(id, 3);
    for (const node of swarm().local.nodes) await swarm().kill(node);
    for (const task of before) await swarm().workload.kill(swarm().traces, task.id);
    for (const node of swarm().local.nodes) node.start();
    await swarm().local.waitUntilServing();
    const after = await swarm().untilRunning(id, 3);
    const old = before.map((task) => task.id);
    expect(after.filter((task) => old.includes(task.id))).toEqual([]);
  });

  test("whatever is killed when, nothing acknowledged is lost and nothing runs twice", async () => {
    await new KillRun(swarm(), seed, plan).run();
  });
}

interface Snapshot {
  readonly nodes: readonly unknown[];
  readonly services: readonly unknown[];
  readonly tasks: readonly string[];
  readonly running: readonly string[];
}

async function snapshot(swarm: TestSwarm): Promise<Snapshot> {
  const nodes = (await swarm.nodes()).map(({ id, description }) => [id, description?.hostname]);
  const services = (await swarm.services()).map(({ id, spec }) => [id, spec]);
  const tasks = (await swarm.tasks()).map(({ id }) => id).sort();
  return { nodes, services, tasks, running: await running(swarm) };
}

/** Lists each task's process or container, sorted. */
async function running(swarm: TestSwarm): Promise<readonly string[]> {
  return (await swarm.observe()).map(({ taskId, instance }) => `${taskId}: ${instance}`).sort();
}
