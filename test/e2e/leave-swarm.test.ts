// Tests nodes that leave their swarm through a command on the node itself.
import { existsSync } from "node:fs";
import { expect, test } from "vitest";
import type { LocalNode } from "../../scripts/lib/swarm/local-swarm.ts";
import { endWithTest } from "../lib/swarm/own-world.ts";
import { TestSwarm } from "../lib/swarm/test-swarm.ts";
import { processWorkload } from "../lib/swarm/workload.ts";

async function untilDown(swarm: TestSwarm, nodeId: string): Promise<void> {
  await swarm.untilState("the node to be DOWN", ({ nodes }) =>
    nodes.find(({ id, status }) => id === nodeId && status.state === "DOWN"),
  );
}

async function idOf(swarm: TestSwarm, { name }: LocalNode): Promise<string> {
  return (await swarm.untilNodesReady()).get(name)?.id ?? "";
}

test("a worker that leaves stops its tasks, exits, and can rejoin as a new node", async () => {
  const swarm = await TestSwarm.startMany(processWorkload, { workers: 1, heartbeatSeconds: 2 });
  endWithTest(swarm, () => swarm.destroy());
  const [, worker] = swarm.local.nodes;
  if (worker === undefined) throw new Error("there are two nodes");
  const id = await idOf(swarm, worker);
  const here = ["--constraint", `node.hostname==${worker.name}`];
  await swarm.untilRunning(await swarm.create("web", 1, ...here), 1);

  const { status, stderr, stdout } = await swarm.local.ctlOn(worker, "swarm", "leave");
  expect(stderr).toContain(`swarmctl node remove ${id}`);
  expect({ status, stdout }).toEqual({ status: 0, stdout: "Node left the swarm.\n" });
  expect(await swarm.observe()).toEqual([]);
  await worker.waitUntilEnded();
  expect(worker.process?.exitCode).toBe(0);
  expect(existsSync(`${worker.controlSocket}.node`)).toBe(false);

  await untilDown(swarm, id);
  await swarm.local.mustCtl("node", "remove", id);
  worker.start();
  await worker.waitUntilReady();
  expect(await idOf(swarm, worker)).not.toBe(id);
  await swarm.until("its task to run there again", async () =>
    (await swarm.observe()).length === 1 ? true : undefined,
  );
});

test("a manager leaves only with --force, and the other managers can remove it", async () => {
  const swarm = await TestSwarm.startMany(processWorkload, {
    managers: 3,
    workers: 0,
    heartbeatSeconds: 2,
  });
  endWithTest(swarm, () => swarm.destroy());
  const { local } = swarm;
  await local.waitUntilReachable();
  const [first, leaving] = local.nodes;
  if (first === undefined || leaving === undefined) throw new Error("there are three managers");
  const id = await idOf(swarm, leaving);

  const refused = await local.ctlOn(leaving, "swarm", "leave");
  expect(refused.status).toBe(1);
  expect(refused.stderr).toContain("2 of 3 managers would remain and quorum requires 2");
  expect(refused.stderr).toContain("swarmctl node demote self");
  expect(leaving.isRunning).toBe(true);

  await local.mustCtlOn(leaving, "swarm", "leave", "--force");
  await leaving.waitUntilEnded();
  await local.mustCtlOn(first, "node", "demote", id);
  await local.waitUntilReachable(2, first);
  await untilDown(swarm, id);
  await local.mustCtlOn(first, "node", "remove", id);
  expect(await local.listManagers(first)).toHaveLength(2);
});

test("the last manager deletes the swarm when it leaves, and initializes a new one on restart", async () => {
  const swarm = await TestSwarm.start(processWorkload, 0);
  endWithTest(swarm, () => swarm.destroy());
  const { local } = swarm;
  await swarm.untilRunning(await swarm.create("web", 1), 1);
  const { stderr } = await local.ctl("swarm", "leave");
  expect(stderr).toContain("the swarm's only manager");
  expect(await local.mustCtl("swarm", "leave", "--force")).toBe("Node left the swarm.\n");
  await local.manager.waitUntilEnded();
  expect(await swarm.observe()).toEqual([]);
  local.manager.start();
  await local.waitUntilServing();
  expect(await swarm.services()).toEqual([]);
});
