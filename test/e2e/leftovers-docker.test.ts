// Tests orphaned containers of nodes that rejoin with a new identity on the same engine.

import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runOrThrow } from "../../scripts/lib/base/run.ts";
import { callEngine } from "../../scripts/lib/engine/engine-api.ts";
import type { LocalNode } from "../../scripts/lib/swarm/local-swarm.ts";
import { hasEngineFor, testEngine } from "../lib/base/test-engine.ts";
import { endWithTest } from "../lib/swarm/own-world.ts";
import { TestSwarm } from "../lib/swarm/test-swarm.ts";
import { type Container, dockerWorkload } from "../lib/swarm/workload.ts";

const isPossible = hasEngineFor("orphaned containers on Docker Engine");

/** The containers of a service that run on the engine, whoever started them. */
async function findRunning(service: string): Promise<readonly string[]> {
  const label = [`com.docker.swarm.service.name=${service}`];
  const path = `/containers/json?filters=${encodeURIComponent(JSON.stringify({ label }))}`;
  const found: Container[] = JSON.parse(await callEngine(testEngine, { method: "GET", path }));
  return found.map(({ Labels }) => Labels["com.docker.swarm.node.id"] ?? "");
}

async function startSwarm(workers: number, heartbeatSeconds?: number): Promise<TestSwarm> {
  const swarm = await TestSwarm.startMany(await dockerWorkload(testEngine), {
    workers,
    heartbeatSeconds,
  });
  endWithTest(swarm, () => swarm.destroy());
  return swarm;
}

/** This also tells the swarm which containers to remove when it is destroyed. */
async function untilNewNode(swarm: TestSwarm, { name }: LocalNode, oldId?: string): Promise<void> {
  await swarm.untilState(`${name} to be a new node`, ({ nodes }) =>
    nodes.find(({ id, description }) => description?.hostname === name && id !== oldId),
  );
}

const on = (node: LocalNode): readonly string[] => ["--constraint", `node.hostname==${node.name}`];

test.runIf(isPossible)(
  "a removed node that rejoins loses its old containers, and other nodes keep theirs",
  async () => {
    const swarm = await startSwarm(2);
    const [, worker, neighbour] = swarm.local.nodes;
    if (worker === undefined || neighbour === undefined) throw new Error("there are three nodes");
    await swarm.untilRunning(await swarm.create("theirs", 1, ...on(neighbour)), 1);
    const theirs = await findRunning("theirs");
    const web = await swarm.create("leftover", 1, ...on(worker), "--ports", "web:80:18123");
    const [before] = await swarm.untilRunning(web, 1);
    await swarm.kill(worker);
    await swarm.local.mustCtl("node", "remove", "--force", worker.name);
    rmSync(worker.stateDirectory, { recursive: true });
    // A node that is only down must keep its containers.
    await swarm.kill(neighbour);
    worker.start();
    await untilNewNode(swarm, worker, before?.nodeId);
    const after = await swarm.until("the task to run on the new node only", async () => {
      const running = await findRunning("leftover");
      return running.length === 1 && running[0] !== before?.nodeId ? running : undefined;
    });
    expect(after).toHaveLength(1);
    expect(await findRunning("theirs")).toEqual(theirs);
    // All three nodes share the engine, so another node's periodic scan may find the orphan first.
    const logs = swarm.local.nodes.map((node) => node.logOfThisRun()).join("");
    expect(logs).toContain("removing an orphaned task that another node left");
  },
);

test.runIf(isPossible)(
  "a manager restored on its original host does not duplicate its tasks",
  async () => {
    // The task moves once the manager's former node is DOWN.
    const swarm = await startSwarm(0, 2);
    const { local } = swarm;
    const { manager } = local;
    await swarm.untilRunning(await swarm.create("single", 1), 1);
    const [before] = await findRunning("single");
    const backup = join(swarm.directory, "backup");
    await local.mustCtl("cluster", "snapshot", "save", backup);
    await swarm.kill(manager);
    rmSync(manager.stateDirectory, { recursive: true });
    manager.start(["--restore", backup]);
    await untilNewNode(swarm, manager, before);
    await swarm.until(
      "the task to run once, on the new node",
      async () => {
        const running = await findRunning("single");
        expect(running.length).toBeLessThan(2);
        return running.length === 1 && running[0] !== before ? true : undefined;
      },
      90_000,
    );
  },
);

test.runIf(isPossible)(
  "containers of an unknown node are logged with a command that stops them",
  async () => {
    const first = await startSwarm(0);
    await first.untilRunning(await first.create("foreign", 1), 1);
    const [owner] = await findRunning("foreign");
    await first.kill(first.local.manager);
    const second = await startSwarm(0);
    const { manager } = second.local;
    await manager.waitFor("name them", () =>
      manager.logOfThisRun().includes(`label=com.docker.swarm.node.id=${owner}`) ? true : undefined,
    );
    expect(await findRunning("foreign")).toEqual([owner]);
    const warning = manager
      .logOfThisRun()
      .split("\n")
      .find((line) => line.includes(`node.id=${owner}`));
    const { command }: { command: string } = JSON.parse(warning ?? "{}");
    await runOrThrow("sh", ["-c", command]);
    expect(await findRunning("foreign")).toEqual([]);
  },
);
