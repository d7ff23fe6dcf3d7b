// A manager that runs but cannot do its job must not take any node DOWN or restart any task.
import { renameSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { run, runOrThrow } from "../../scripts/lib/base/run.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import type { LocalNode } from "../../scripts/lib/swarm/local-swarm.ts";
import {
  hasLoopDisksFor,
  mountLoopDisk,
  unmountLoopDisk,
  whileFrozen,
} from "../lib/base/loop-disk.ts";
import type { ManagersWorld } from "../lib/swarm/managers-world.ts";
import { startManagers } from "../lib/swarm/own-world.ts";

/** The default. An agent's timeouts leave no time to change managers within a shorter one. */
const heartbeatSeconds = 5;
/** Longer than a new leader waits for a node. */
const faultMs = 38_000;

describe.skipIf(!hasLoopDisksFor("managers with a failing disk"))("a failing disk", () => {
  test.each([
    { role: "the leader", count: 3, position: 0 },
    { role: "a follower", count: 3, position: 1 },
    { role: "the only manager", count: 1, position: 0 },
  ])("$role withdraws while its disk hangs, and returns", async ({ count, position }) => {
    const world = await startOnLoopDisks(count);
    const expectUnharmed = await runEverywhere(world);
    const order = await world.order();
    const sick = order[position] ?? order[0];
    const healthy = order.find((node) => node !== sick);
    await whileFrozen(sick.stateDirectory, async () => {
      await writeOnce(world, sick);
      // An agent that registers now cannot be answered by the sick manager.
      const worker = world.local.nodes.at(-1);
      await worker?.stop();
      worker?.start();
      await (healthy ? expectReadyDuringFault(world, healthy) : setTimeout(faultMs));
      expect(sick.logOfThisRun()).toContain("a write to the Raft log hangs");
      await expectRefusal(world, sick, /disk is not responding.*check this manager's disk/);
      if (healthy === undefined) return;
      await world.write(healthy, "during");
      expect(await world.local.listManagers(healthy)).toContainEqual(
        expect.objectContaining({ hostname: sick.name, isReachable: false }),
      );
    });
    await expectUnharmed(sick);
  });

  test("a manager whose disk turns read-only exits with the cause", async () => {
    const world = await startOnLoopDisks(1);
    const sick = world.manager(1);
    await runOrThrow("mount", ["-o", "remount,abort", sick.stateDirectory]);
    await writeOnce(world, sick);
    await sick.waitUntilEnded();
    expect(sick.tail()).toMatch(/error: cannot write the Raft log .*the kernel log/);
  });

  test("a manager whose disk is full exits with the cause", async () => {
    const world = await startOnLoopDisks(1);
    const sick = world.manager(1);
    await run("dd", ["if=/dev/zero", `of=${join(sick.stateDirectory, "filler")}`, "bs=4k"]);
    await expect(world.writeMany(sick, "many", 10_000)).rejects.toThrow();
    await sick.waitUntilEnded();
    expect(sick.tail()).toMatch(/error: cannot write the Raft log .*no space left/);
  });
});

test.skipIf(!hasNetworkLabFor("a manager that is cut off from the leader"))(
  "a follower that is cut off from the leader releases its agents, and refers clients to another manager",
  async () => {
    const world = await startManagers(3, { heartbeatSeconds, isolated: true });
    const expectUnharmed = await runEverywhere(world);
    const [leader, sick = leader] = await world.order();
    await world.lab?.cut([{ from: leader.name, to: sick.name }]);
    await expectReadyDuringFault(world, leader);
    await expectRefusal(world, sick, /no contact with a leader, but 2 of 3.*another manager first/);
    await world.lab?.heal();
    await expectUnharmed(sick);
  },
);

test.each([
  { role: "leader", position: 0 },
  { role: "follower", position: 1 },
])("a suspended $role takes no other node DOWN", async ({ position }) => {
  const world = await startManagers(3, { heartbeatSeconds });
  const order = await world.order();
  const sick = order[position] ?? order[0];
  const token = await world.local.joinToken("worker");
  await world.local.startWorker("worker-2", [
    "--join-addr",
    sick.address ?? "",
    "--join-token",
    token,
  ]);
  await world.swarm.untilNodesReady();
  sick.pause();
  await expectReadyDuringFault(world, order[2] ?? order[0], sick);
  await world.expectSteady();
});

async function startOnLoopDisks(count: number): Promise<ManagersWorld> {
  const world = await startManagers(count, { heartbeatSeconds });
  await world.kill(...world.managers);
  for (const { stateDirectory } of world.managers) {
    renameSync(stateDirectory, `${stateDirectory}.old`);
    await mountLoopDisk(stateDirectory);
    onTestFinished(async () => {
      await world.kill(...world.managers);
      await unmountLoopDisk(stateDirectory);
    });
    await runOrThrow("cp", ["-aT", `${stateDirectory}.old`, stateDirectory]);
  }
  // One hung write then blocks the whole thread pool, as several do on a busy host.
  vi.stubEnv("UV_THREADPOOL_SIZE", "1");
  await world.restart(...world.managers).finally(() => vi.unstubAllEnvs());
  await world.local.waitUntilReachable();
  await world.swarm.untilNodesReady();
  return world;
}

/** Starts a task on each node. Returns a check that a manager has recovered, and that no task was replaced. */
async function runEverywhere(world: ManagersWorld): Promise<(sick: LocalNode) => Promise<void>> {
  const { local, swarm } = world;
  const serviceId = await swarm.create("everywhere", local.nodes.length);
  await swarm.untilRunning(serviceId, local.nodes.length);
  const list = async (): Promise<ReadonlySet<string>> =>
    new Set([
      ...(await swarm.tasks()).map(({ id, desiredState }) => `${id} ${desiredState}`),
      ...(await swarm.observe()).map(({ instance }) => instance),
    ]);
  const before = await list();
  return async (sick) => {
    await local.waitUntilReachable(undefined, sick);
    await world.write(sick, "after");
    await swarm.untilNodesReady();
    expect(await list()).toEqual(before);
  };
}

/** Makes the managers write to their logs, whether or not the request succeeds. */
async function writeOnce(world: ManagersWorld, node: LocalNode): Promise<void> {
  const spec = { annotations: { name: "trigger" }, data: Buffer.from("data") };
  await world.caller(node).call("CreateConfig", { spec });
}

/** Polls, because a watch would end with the leader. Nodes may be UNKNOWN after an election, but not to the end. */
async function expectReadyDuringFault(
  world: ManagersWorld,
  asked: LocalNode,
  except?: LocalNode,
): Promise<void> {
  const caller = world.caller(asked);
  let states: readonly string[] = [];
  for (const endMs = Date.now() + faultMs; Date.now() < endMs; await setTimeout(250)) {
    const end = await caller.call("ListNodes", {});
    if (end.kind !== "ok") continue;
    states = end.value.nodes
      .filter(({ description }) => description?.hostname !== except?.name)
      .map(({ status }) => status.state);
    expect(states).not.toContain("DOWN");
  }
  expect(new Set(states)).toEqual(new Set(["READY"]));
}

async function expectRefusal(world: ManagersWorld, node: LocalNode, text: RegExp): Promise<void> {
  const result = await world.local.ctlOn(node, "--timeout", "5s", "node", "ls");
  expect(result).toMatchObject({ status: 6, stderr: expect.stringMatching(text) });
}
