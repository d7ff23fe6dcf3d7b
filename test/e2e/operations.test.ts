// Runs the manual's operational procedures on real processes. docs/inside/procedure-tests.md maps each procedure to its
// tests, and a tidy test checks that table.
import { closeSync, openSync, readdirSync, readFileSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { statePaths } from "../../packages/swarmd/src/shell/identity/state-dir/state-paths.ts";
import { freePort, type LocalNode } from "../../scripts/lib/swarm/local-swarm.ts";
import { letExpire } from "../lib/swarm/expired-certificate.ts";
import type { ManagersWorld } from "../lib/swarm/managers-world.ts";
import { startManagers } from "../lib/swarm/own-world.ts";

/** A manager without a quorum must fail a request within this time. */
const refusalMaxMs = 5000;

test("a manager is added, leadership is transferred, and a manager is removed", async () => {
  // Without --force, only a node that is DOWN can be removed.
  const swarm = await startManagers(1, { heartbeatSeconds: 2 });
  const added = [await swarm.local.startManager(), await swarm.local.startManager()];
  await swarm.local.waitUntilReachable(3);

  const [leader, next] = await swarm.order();
  await leader.stop("SIGTERM");
  if (next === undefined) throw new Error("nobody else is there");
  expect(await swarm.local.waitForLeader(next)).not.toBe(leader);
  leader.start();
  await swarm.local.waitUntilReachable(3, next);

  const removed = added.find((node) => node !== next) ?? next;
  await swarm.local.mustCtl("node", "demote", removed.name);
  await swarm.local.waitUntilReachable(2);
  await removed.stop();
  await swarm.swarm.untilState(`${removed.name} to be DOWN`, ({ nodes }) =>
    nodes.find(
      ({ description, status }) =>
        description?.hostname === removed.name && status.state === "DOWN",
    ),
  );
  await swarm.local.mustCtl("node", "remove", removed.name);
  await swarm.write(next === removed ? leader : next, "after");
  await swarm.expectSteadyKnown();
});

test("a failed manager is shown as unreachable, removed and replaced", async () => {
  const swarm = await startManagers(3);
  const lost = await pickFollower(swarm);
  await swarm.lose(lost);
  await swarm.local.untilManagers(`${lost.name} to be unreachable`, swarm.manager(1), (managers) =>
    managers.find(({ hostname, isReachable }) => hostname === lost.name && !isReachable),
  );
  const table = await swarm.local.mustCtl("node", "ls");
  expect(table.split("\n").find((line) => line.includes(lost.name))).toContain("UNREACHABLE");
  await swarm.write(swarm.manager(1), "meanwhile");

  await swarm.local.mustCtl("node", "demote", lost.name);
  await swarm.local.waitUntilReachable(2);
  await swarm.local.mustCtl("node", "remove", "--force", lost.name);
  await swarm.local.startManager("manager-4");
  await swarm.local.waitUntilReachable(3);
  await swarm.expectSteadyKnown();
});

test("managers that all change their addresses at once find each other with --join-addr", async () => {
  const swarm = await startManagers(3);
  const { managers } = swarm;
  const names = await swarm.writeMany(swarm.manager(1), "kept", 5);
  await swarm.kill(...managers);
  // Each manager must know the new ports of the others before it starts, so it cannot bind port 0.
  const addresses = await Promise.all(managers.map(async () => `127.0.0.1:${await freePort()}`));
  for (const [position, manager] of managers.entries()) {
    const others = addresses.filter((_, other) => other !== position);
    const own = addresses[position] ?? "";
    manager.start(["--listen-remote-api", own, "--join-addr", others.join(",")]);
  }
  await swarm.local.waitUntilReachable(3);
  await swarm.write(swarm.manager(2), "after");
  expect(await swarm.names(swarm.manager(3))).toEqual(["after", ...names].sort());
  // Each manager announces its address shortly afterward. Addresses are Raft membership, which a watch misses.
  const isKnown = async (): Promise<true | undefined> => {
    const nodes = await swarm.swarm.nodes();
    const known = nodes.map(({ managerStatus }) => managerStatus?.addr);
    return addresses.every((address) => known.includes(address)) ? true : undefined;
  };
  await swarm.swarm.until("the swarm to know the new addresses", isKnown, 60_000);
  await swarm.kill(...managers);
  for (const [position, manager] of managers.entries()) {
    manager.start(["--listen-remote-api", addresses[position] ?? ""]);
  }
  await swarm.local.waitUntilReachable(3);
});

test("after quorum loss, --force-new-cluster recovers the swarm from one manager", async () => {
  const swarm = await startManagers(3);
  const survivor = swarm.manager(1);
  const names = await swarm.writeMany(survivor, "kept", 20);
  const before = await swarm.clusterIdentity();
  await swarm.lose(swarm.manager(2));
  await swarm.kill(swarm.manager(3));
  await expectNoQuorum(swarm, survivor);

  await survivor.stop();
  survivor.start(["--force-new-cluster"]);
  await swarm.local.waitUntilServing();
  expect(survivor.logOfThisRun()).toContain("is now the only manager");
  expect(await swarm.names(survivor)).toEqual([...names].sort());
  expect(await swarm.clusterIdentity()).toEqual(before);
  await swarm.expectSteadyKnown();
  for (const node of [swarm.manager(2), swarm.manager(3)]) {
    await swarm.local.mustCtl("node", "demote", node.name);
    await swarm.local.mustCtl("node", "remove", "--force", node.name);
  }

  await survivor.stop();
  survivor.start();
  await swarm.local.waitUntilServing();
  // Who is not to be started again, and is, finds that he is out.
  swarm.manager(3).start();
  await swarm.manager(3).waitUntilEnded();
  expect(swarm.manager(3).logOfThisRun()).toContain("removed");
  for (const name of ["manager-4", "manager-5"]) await swarm.local.startManager(name);
  await swarm.local.waitUntilReachable(3);
  await swarm.kill(survivor);
  await swarm.write(swarm.managers.at(-1) ?? survivor, "without-the-survivor");
  await swarm.expectSteady();
});

test("a manager with a corrupt log exits, and rejoins as a new node", async () => {
  const swarm = await startManagers(3);
  const names = await swarm.writeMany(swarm.manager(1), "kept", 20);
  const damaged = await pickFollower(swarm);
  await swarm.kill(damaged);
  flipBit(segmentOf(damaged), 0.5);
  damaged.start();
  await damaged.waitUntilEnded();
  expect(damaged.logOfThisRun()).toContain("[wal-corrupt]");

  await swarm.local.mustCtl("node", "demote", damaged.name);
  await swarm.local.waitUntilReachable(2);
  await swarm.local.mustCtl("node", "remove", "--force", damaged.name);
  rmSync(damaged.stateDirectory, { recursive: true });
  damaged.start();
  await swarm.local.waitUntilServing(damaged);
  await swarm.local.waitUntilReachable(3);
  expect(await swarm.names(damaged)).toEqual([...names].sort());
  await swarm.expectSteadyKnown();
});

test("a corrupt snapshot is moved aside, and a lost log is replicated from the other managers", async () => {
  const swarm = await startManagers(3);
  await swarm.local.mustCtl("cluster", "update", "default", "--snapshot-interval", "20");
  const names = await swarm.writeMany(swarm.manager(1), "kept", 100);
  const node = await pickFollower(swarm);
  const { raft, snapshots } = statePaths(node.stateDirectory);
  await swarm.swarm.until("a snapshot to be taken", async () =>
    readdirSync(snapshots).some((name) => name.endsWith(".snap")) ? true : undefined,
  );
  await node.stop();
  const [snapshot = ""] = readdirSync(snapshots);
  flipBit(join(snapshots, snapshot), 0.5);
  node.start();
  await swarm.local.waitUntilServing(node);
  expect(node.logOfThisRun()).toContain("moved a corrupt snapshot aside");
  expect(await swarm.names(node)).toEqual([...names].sort());

  await node.stop();
  rmSync(raft, { recursive: true });
  node.start();
  await swarm.local.waitUntilServing(node);
  await swarm.local.waitUntilReachable(3);
  expect(await swarm.names(node)).toEqual([...names].sort());
  await swarm.expectSteadyKnown();
});

test("nodes whose certificates expired while they were down renew them automatically", async () => {
  const swarm = await startManagers(3);
  const names = await swarm.writeMany(swarm.manager(1), "kept", 5);
  const before = await nodeIds(swarm);
  const worker = await stopAll(swarm);
  for (const node of swarm.managers) await letExpire(node);
  await letExpire(worker, swarm.manager(1));
  // The worker is there first, and has to wait for a manager that can help it.
  worker.start();
  await swarm.restart(...swarm.managers);
  await worker.waitUntilReady();
  await swarm.local.waitUntilReachable(3);
  expect(await swarm.names(swarm.manager(2))).toEqual([...names].sort());
  expect(await nodeIds(swarm)).toEqual(before);
  await swarm.expectSteadyKnown();
});

test("a certificate that expired before the grace period requires manual recovery", async () => {
  const swarm = await startManagers(1);
  const manager = swarm.manager(1);
  await swarm.write(manager, "kept");
  await swarm.local.mustCtl("cluster", "update", "default", "--certexpiry-grace", "1h");
  const worker = await stopAll(swarm);
  await letExpire(worker, manager);
  await letExpire(manager);
  manager.start();
  await manager.waitUntilEnded();
  expect(manager.logOfThisRun()).toMatch(/--force-new-cluster.* \[certificate-expired\]/);
  manager.start(["--force-new-cluster"]);
  await swarm.local.waitUntilServing();
  expect(await swarm.names(manager)).toEqual(["kept"]);

  worker.start();
  await worker.waitUntilEnded();
  expect(worker.logOfThisRun()).toMatch(/--certexpiry-grace.* \[certificate-expired\]/);
  await swarm.local.mustCtl("cluster", "update", "default", "--certexpiry-grace", "48h");
  worker.start();
  await worker.waitUntilReady();
  await manager.stop();
  manager.start();
  await swarm.local.waitUntilServing();
  await swarm.expectSteadyKnown();
});

test("a locked manager and a locked backup require the unlock key", async () => {
  const swarm = await startManagers(1);
  const manager = swarm.manager(1);
  await swarm.write(manager, "kept");
  const first = findKey(await swarm.local.mustCtl("cluster", "update", "default", "--autolock"));
  await expectLocked(manager);
  manager.start(["--unlock-key", first]);
  await swarm.local.waitUntilServing();

  const rotate = ["cluster", "update", "default", "--rotate-unlock-key"] as const;
  const second = findKey(await swarm.local.mustCtl(...rotate));
  expect(second).not.toBe(first);
  expect(findKey(await swarm.local.mustCtl("cluster", "unlock-key", "default"))).toBe(second);
  await expectLocked(manager, ["--unlock-key", first]);
  manager.start(["--unlock-key", second]);
  await swarm.local.waitUntilServing();

  const file = join(swarm.swarm.directory, "backup");
  await swarm.local.mustCtl("cluster", "snapshot", "save", file);
  await swarm.lose(manager);
  manager.start(["--restore", file]);
  await manager.waitUntilEnded();
  expect(manager.logOfThisRun()).toContain("[backup-locked]");
  manager.start(["--restore", file, "--unlock-key", second]);
  await swarm.local.waitUntilServing();
  expect(await swarm.names(manager)).toEqual(["kept"]);
  await expectLocked(manager);
  manager.start(["--unlock-key", second]);
  await swarm.local.waitUntilServing();
  await swarm.expectSteadyKnown();
});

/** Stops every node in order; the worker is the answer. */
async function stopAll(swarm: ManagersWorld): Promise<LocalNode> {
  const worker = swarm.local.nodes.find(({ name }) => name === "worker-1");
  if (worker === undefined) throw new Error("there is no worker");
  await swarm.local.stopAll();
  return worker;
}

/** The swarm's nodes by their ids. */
async function nodeIds(swarm: ManagersWorld): Promise<readonly string[]> {
  return (await swarm.swarm.nodes()).map(({ id }) => id).sort();
}

/** A manager that neither leads nor has founded the swarm. */
async function pickFollower(swarm: ManagersWorld): Promise<LocalNode> {
  const [, ...followers] = await swarm.order();
  const follower = followers.find((node) => node !== swarm.manager(1));
  if (follower === undefined) throw new Error("there is no follower");
  return follower;
}

/** Checks that reads and writes fail promptly, and with the reason. */
async function expectNoQuorum(swarm: ManagersWorld, node: LocalNode): Promise<void> {
  const text = /does not have a leader|more than half|lost leader/i;
  const caller = swarm.caller(node, refusalMaxMs);
  // The first requests may reach a leader that has not stepped down yet.
  await swarm.swarm.until(`${node.name} to have no leader`, async () => {
    const end = await caller.call("ListServices", {});
    return end.kind === "unknown" && text.test(end.message) ? true : undefined;
  });
  for (const command of ["service ls", "service create --replicas 0 --no-resolve-image none"]) {
    const words = ["--timeout", `${refusalMaxMs}ms`, ...command.split(" ")];
    expect(await swarm.local.ctlOn(node, ...words)).toMatchObject({
      status: 6,
      stderr: expect.stringContaining("The swarm does not have a leader"),
    });
  }
}

/** Stops a manager; it does not start with these flags, as it is locked. */
async function expectLocked(node: LocalNode, flags: readonly string[] = []): Promise<void> {
  await node.stop();
  node.start(flags);
  await node.waitUntilEnded();
  expect(node.logOfThisRun()).toContain("[node-locked]");
}

function findKey(output: string): string {
  return /SWMKEY-1-\S+/.exec(output)?.[0] ?? "";
}

function segmentOf(node: LocalNode): string {
  const { wal } = statePaths(node.stateDirectory);
  const [name = ""] = readdirSync(wal).sort();
  return join(wal, name);
}

/** Changes one bit at a part of what a file holds before its zeros. */
function flipBit(path: string, part: number): void {
  const bytes = readFileSync(path);
  const used = bytes.findLastIndex((byte) => byte !== 0) + 1;
  const position = Math.floor(used * part);
  const file = openSync(path, "r+");
  writeSync(file, Uint8Array.of((bytes[position] ?? 0) ^ 1), 0, 1, position);
  closeSync(file);
}
