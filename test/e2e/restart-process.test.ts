// Tests that swarmd resumes its work after it is killed and restarted.
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { chaosHeartbeatSeconds, chaosSeed } from "../lib/chaos/chaos-run.ts";
import { KillRun } from "../lib/chaos/kill-run.ts";
import { TestSwarm } from "../lib/swarm/test-swarm.ts";
import { processWorkload } from "../lib/swarm/workload.ts";

let swarm: TestSwarm;
beforeAll(async () => {
  swarm = await TestSwarm.startMany(processWorkload, {
    workers: 2,
    heartbeatSeconds: chaosHeartbeatSeconds,
  });
});
afterEach(() => swarm.clear());
afterAll(() => swarm?.destroy());

for (const victim of ["manager-1", "worker-1"]) {
  test(`${victim} recovers its state after a kill, and its tasks keep running`, async () => {
    const id = await swarm.create("steady", 3);
    await swarm.untilRunning(id, 3);
    const before = await snapshot(swarm);
    const node = swarm.local.nodes.find(({ name }) => name === victim);
    if (node === undefined) throw new Error(`there is no ${victim}`);
    await swarm.kill(node);
    expect(await running(swarm), `with ${victim} down`).toEqual(before.running);
    node.start();
    await node.waitUntilReady();
    await swarm.untilNodesReady();
    await swarm.untilRunning(id, 3);
    expect(await snapshot(swarm)).toEqual(before);
  });
}

test("a task that exits while swarmd is down is replaced", async () => {
  const id = await swarm.create("ended", 3, "--restart-delay", "100ms");
  const before = await swarm.untilRunning(id, 3);
  for (const node of swarm.local.nodes) await swarm.kill(node);
  for (const task of before) await swarm.workload.kill(swarm.traces, task.id);
  for (const node of swarm.local.nodes) node.start();
  await swarm.local.waitUntilServing();
  const after = await swarm.untilRunning(id, 3);
  const old = before.map((task) => task.id);
  expect(after.filter((task) => old.includes(task.id))).toEqual([]);
});

test("random kills lose no acknowledged change and duplicate no task", async () => {
  await new KillRun(swarm, chaosSeed, { rounds: 12, roundsPerCheck: 3 }).run();
});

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
