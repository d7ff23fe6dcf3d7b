// Tests two machines with the same node identity, because one has a copy of the other's state directory.
import { cpSync } from "node:fs";
import { expect, test } from "vitest";
import { endWithTest } from "../lib/swarm/own-world.ts";
import { TestSwarm } from "../lib/swarm/test-swarm.ts";
import { processWorkload } from "../lib/swarm/workload.ts";

test("of two machines with one state directory one runs the tasks, and managers say so", async () => {
  const swarm = await TestSwarm.startMany(processWorkload, { workers: 1, heartbeatSeconds: 2 });
  endWithTest(swarm, () => swarm.destroy());
  const { local } = swarm;
  const [manager, worker] = local.nodes;
  if (manager === undefined || worker === undefined) throw new Error("there are two nodes");
  await worker.stop();
  const copy = local.addNode("copy", ["--listen-remote-api", "127.0.0.1:0"]);
  cpSync(worker.stateDirectory, copy.stateDirectory, { recursive: true });
  worker.start();
  copy.start();
  await manager.waitFor("warn of the copy", () =>
    manager.logOfThisRun().includes("two hosts have the same node identity") ? true : undefined,
  );
  const { stdout } = await swarm.ctl("node", "ls");
  expect(stdout).toMatch(
    /(worker-1|copy) \(127\.0\.0\.1\) is a clone of this node and will receive no tasks/,
  );

  const name = "node.role==worker";
  const serviceId = await swarm.create("web", 3, "--constraint", name);
  await swarm.untilRunning(serviceId, 3);
  const before = await swarm.observe();
  expect(before).toHaveLength(3);

  // The clone takes over once the node is DOWN.
  const idle = [worker, copy].find((node) =>
    node.logOfThisRun().includes("and runs this node's tasks"),
  );
  const keeper = idle === worker ? copy : worker;
  await keeper.stop();
  await idle?.waitFor("have the node's tasks", async () => {
    const running = await swarm.observe();
    return running.some(({ taskId }) => !before.some((old) => old.taskId === taskId))
      ? true
      : undefined;
  });
});
