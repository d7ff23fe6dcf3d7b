// A manager that runs but cannot do its job must not take any node DOWN or restart any task. The tests of a
// suite share a swarm, in order.
import { randomUUID } from "node:crypto";
import { renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from "vitest";
import { run, runOrThrow } from "../../scripts/lib/base/run.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import type { LocalNode } from "../../scripts/lib/swarm/local-swarm.ts";
import {
  hasLoopDisksFor,
  mountLoopDisk,
  unmountLoopDisk,
  whileFrozen,
} from "../lib/base/loop-disk.ts";
import { ManagersWorld, type ManagersWorldOptions } from "../lib/swarm/managers-world.ts";

/** The default. An agent's timeouts leave no time to change managers within a shorter one. */
const heartbeatSeconds = 5;
/** Longer than a new leader waits for a node. */
const leaderFaultMs = 38_000;
/** Longer than a leader waits for a node's heartbeat, after the 5 s for which a hung follower still forwards them. */
const faultMs = 25_000;

const hasDisks = hasLoopDisksFor("sick and suspended managers");
const hasLab = hasNetworkLabFor("sick and suspended managers");

let world: ManagersWorld;

afterEach(({ task }) => {
  if (task.result?.state === "fail") world.swarm.keepDir();
});

describe.runIf(hasDisks && hasLab)("of three managers,", () => {
  useWorld({ managers: 3, isolated: true });

  describe.each([
    { role: "follower", position: 1, durationMs: faultMs },
    { role: "leader", position: 0, durationMs: leaderFaultMs },
  ])("a $role", ({ role, position, durationMs }) => {
    test("that is suspended takes no other node DOWN", async () => {
      const [sick, healthy] = await pickManagers(position);
      const token = await world.local.joinToken("worker");
      const flags = ["--join-addr", sick.address ?? "", "--join-token", token];
      await world.local.startWorker(`worker-of-${role}`, flags);
      await world.swarm.untilNodesReady();
      sick.pause();
      await expectReadyDuringFault(healthy, durationMs, sick).finally(() => sick.resume());
      await world.expectSteady();
      await world.local.waitUntilReachable(3, sick);
      await world.swarm.untilNodesReady();
    });

    test("withdraws while its disk hangs, and returns", async () => {
      const [sick, healthy] = await pickManagers(position);
      await hangDisk(sick, async () => {
        await expectReadyDuringFault(healthy, durationMs);
        await world.write(healthy, `during-${role}`);
        expect(await world.local.listManagers(healthy)).toContainEqual(
          expect.objectContaining({ hostname: sick.name, isReachable: false }),
        );
      });
    });
  });

  test("a follower keeps its node and tasks while its disk is full, and returns", async () => {
    const [sick, healthy] = await pickManagers(1);
    await fillDisk(sick, () => expectReadyDuringFault(healthy, faultMs));
  });

  test("a follower that is cut off from the leader releases its agents, and refers clients to another manager", async () => {
    const expectUnharmed = await runEverywhere();
    const [leader, sick = leader] = await world.order();
    await world.lab?.cut([{ from: leader.name, to: sick.name }]);
    await expectReadyDuringFault(leader, faultMs);
    await expectRefusal(sick, /no contact with a leader, but 2 of 3.*another manager first/s);
    await world.lab?.heal();
    await expectUnharmed(sick);
  });
});

describe.runIf(hasDisks)("the only manager", () => {
  useWorld({ managers: 1 });

  test("withdraws while its disk hangs, and returns", () =>
    hangDisk(world.manager(1), () => setTimeout(faultMs)));

  test("withdraws while its disk is full, and returns", () =>
    fillDisk(world.manager(1), () => setTimeout(faultMs)));

  test("exits with the cause if its disk turns read-only", async () => {
    const sick = world.manager(1);
    await runOrThrow("mount", ["-o", "remount,abort", sick.stateDirectory]);
    await writeOnce(sick);
    await sick.waitUntilEnded();
    expect(sick.tail()).toMatch(/error: cannot write the Raft log .*the kernel log/);
  });
});

/** Starts `world` for the current suite, with each manager's state directory on its own disk. */
function useWorld(options: ManagersWorldOptions): void {
  beforeAll(async () => {
    world = await ManagersWorld.start({ ...options, heartbeatSeconds });
    await moveToLoopDisks();
  });
  afterAll(async () => {
    await world.kill(...world.managers);
    for (const { stateDirectory } of world.managers) await unmountLoopDisk(stateDirectory);
    await world.destroy();
  });
}

async function moveToLoopDisks(): Promise<void> {
  await world.kill(...world.managers);
  for (const { stateDirectory } of world.managers) {
    renameSync(stateDirectory, `${stateDirectory}.old`);
    await mountLoopDisk(stateDirectory);
    await runOrThrow("cp", ["-aT", `${stateDirectory}.old`, stateDirectory]);
  }
  // One hung write then blocks the whole thread pool, as several do on a busy host.
  vi.stubEnv("UV_THREADPOOL_SIZE", "1");
  await world.restart(...world.managers).finally(() => vi.unstubAllEnvs());
  await world.local.waitUntilReachable();
  await world.swarm.untilNodesReady();
}

/** Returns the leader for position 0 or else a follower, and another manager. */
async function pickManagers(position: number): Promise<readonly [LocalNode, LocalNode]> {
  const order = await world.order();
  return [order[position] ?? order[0], order[2] ?? order[0]];
}

/** Hangs a manager's disk while `during` runs, and checks that the manager withdraws and recovers. */
async function hangDisk(sick: LocalNode, during: () => Promise<void>): Promise<void> {
  const expectUnharmed = await runEverywhere();
  await whileFrozen(sick.stateDirectory, async () => {
    await writeOnce(sick);
    // An agent that registers now cannot be answered by the sick manager.
    const worker = world.local.nodes.at(-1);
    await worker?.stop();
    worker?.start();
    await during();
    expect(sick.logOfThisRun()).toContain("a write to the Raft log hangs");
    await expectRefusal(sick, /disk is not responding.*check this manager's disk/s);
  });
  await expectUnharmed(sick);
}

async function fillDisk(sick: LocalNode, during: () => Promise<void>): Promise<void> {
  const expectUnharmed = await runEverywhere();
  const filler = join(sick.stateDirectory, "filler");
  await run("dd", ["if=/dev/zero", `of=${filler}`, "bs=4k"]);
  await Promise.all([writeOnce(sick, 400_000), during()]);
  expect(sick.logOfThisRun()).toContain("cannot write the Raft log: no space left");
  await expectRefusal(sick, /the disk is full.*check this manager's disk space/s);
  rmSync(filler);
  await expectUnharmed(sick);
}

/**
 * Starts a task on each node. Returns a check that a manager has recovered, and that no task was replaced, and
 * then removes those tasks.
 */
async function runEverywhere(): Promise<(sick: LocalNode) => Promise<void>> {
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
    await world.write(sick, `after-${serviceId}`);
    await swarm.untilNodesReady();
    expect(await list()).toEqual(before);
    await local.mustCtl("service", "rm", serviceId);
    await swarm.untilState("only the steady task to be left", ({ tasks }) =>
      tasks.length === 1 ? true : undefined,
    );
  };
}

/** Makes the managers write to their logs, whether or not the request succeeds. */
async function writeOnce(node: LocalNode, bytes = 4): Promise<void> {
  const spec = { annotations: { name: randomUUID() }, data: Buffer.alloc(bytes) };
  await world.caller(node).call("CreateConfig", { spec });
}

/** Polls, because a watch would end with the leader. Nodes may be UNKNOWN after an election, but not to the end. */
async function expectReadyDuringFault(
  asked: LocalNode,
  durationMs: number,
  except?: LocalNode,
): Promise<void> {
  const caller = world.caller(asked);
  let states: readonly string[] = [];
  for (const endMs = Date.now() + durationMs; Date.now() < endMs; await setTimeout(250)) {
    const end = await caller.call("ListNodes", {});
    if (end.kind !== "ok") continue;
    states = end.value.nodes
      .filter(({ description }) => description?.hostname !== except?.name)
      .map(({ status }) => status.state);
    expect(states).not.toContain("DOWN");
  }
  expect(new Set(states)).toEqual(new Set(["READY"]));
}

async function expectRefusal(node: LocalNode, text: RegExp): Promise<void> {
  const result = await world.local.ctlOn(node, "--timeout", "5s", "node", "ls");
  expect(result).toMatchObject({ status: 6, stderr: expect.stringMatching(text) });
}
