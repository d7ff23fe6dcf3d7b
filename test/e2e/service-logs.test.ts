import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import type { LocalNode } from "../../scripts/lib/swarm/local-node.ts";
import { CountingReader, createCounting } from "../lib/swarm/counting-service.ts";
import { TestSwarm } from "../lib/swarm/test-swarm.ts";
import { processWorkload } from "../lib/swarm/workload.ts";

/** One task on each of the three nodes. */
const spread = ["--replicas-max-per-node", "1"];

let swarm: TestSwarm;
let reader: CountingReader | undefined;
beforeAll(async () => {
  // `service logs` gives up on a paused node once the node is DOWN.
  swarm = await TestSwarm.startMany(processWorkload, {
    managers: 3,
    workers: 0,
    heartbeatSeconds: 2,
  });
});
afterEach(async () => {
  reader?.kill();
  await swarm.clear();
});
afterAll(() => swarm?.destroy());

/** The leader, the manager whose socket is used, and one more. */
async function findParts(): Promise<readonly [LocalNode, LocalNode, LocalNode]> {
  const leader = await swarm.local.waitForLeader();
  const [used, other] = swarm.local.managers.filter((node) => node !== leader);
  if (used === undefined || other === undefined) throw new Error("there are fewer managers");
  return [leader, used, other];
}

test("when a node hangs, service logs prints the available lines and names the missing tasks", async () => {
  const [leader, used, other] = await findParts();
  const id = await createCounting(swarm, "cut", 3, ...spread);
  const tasks = await swarm.tasks(id);
  other.pause();
  try {
    const { status, stdout, stderr } = await swarm.local.ctlOn(used, "service", "logs", "cut");
    expect(status).toBe(1);
    expect(stdout).toMatch(new RegExp(`^cut\\.\\d\\.\\w+@${leader.name} \\| 0$`, "m"));
    expect(stdout).not.toContain(`@${other.name}`);
    expect(stderr).toMatch(
      /^Error: the logs of cut are incomplete: node manager-\d .+\n {2}Fix: .+\n( {7}.+\n)*$/,
    );
    // Another node's agent may have its session with the manager that hangs; then it is named as well.
    const isTold = tasks.map(({ id, slot }) =>
      `${stdout}${stderr}`.includes(`cut.${slot}.${id.slice(0, 12)}`),
    );
    expect(isTold).toEqual([true, true, true]);
  } finally {
    other.resume();
  }
  await swarm.untilNodesReady();
});

test("followed logs have no gaps or duplicates when a node and the leader are killed", async () => {
  const [leader, used, other] = await findParts();
  await createCounting(swarm, "counted", 3, ...spread);
  reader = new CountingReader(swarm, "counted", used);
  await reader.untilCounted(3, 10);
  await swarm.kill(other);
  other.start();
  await reader.untilCounted(3, 50);
  await swarm.kill(leader);
  leader.start();
  await reader.untilCounted(3, 110);
  expect(await reader.interrupt()).toBe(130);
});
