// Runs the manual's operational procedures on real processes. test/README.md maps each procedure to its
// tests, and a tidy test checks that table.
import { closeSync, openSync, readdirSync, readFileSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { statePaths } from "../../packages/swarmd/src/shell/identity/state-dir/state-paths.ts";
import { freePort, type LocalNode } from "../../scripts/lib/swarm/local-swarm.ts";
import { letExpire } from "../lib/swarm/expired-certificate.ts";
import { ManagersWorld } from "../lib/swarm/managers-world.ts";
import { startManagers } from "../lib/swarm/own-world.ts";

/** A manager without a quorum must fail a request within this time. */
const refusalMaxMs = 5000;

/** Three managers and a worker. Each procedure on this swarm continues where the previous one ended. */
let swarm: ManagersWorld;
let names: readonly string[] = [];

beforeAll(async () => {
  swarm = await ManagersWorld.start({ managers: 3 });
  await writeMore(20);
});

afterEach(({ task }) => {
  if (task.result?.state === "fail") swarm.swarm.keepDir();
});

afterAll(() => swarm?.destroy());

test("a manager with a corrupt log exits, and rejoins as a new node", async () => {
  const damaged = await pickFollower();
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
  expect(await swarm.names(damaged)).toEqual(names);
  await swarm.expectSteadyKnown();
});

test("a corrupt snapshot is moved aside, and a lost log is replicated from the other managers", async () => {
  await swarm.local.mustCtl("cluster", "update", "default", "--snapshot-interval", "20");
  await writeMore(100);
  const node = await pickFollower();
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
  expect(await swarm.names(node)).toEqual(names);

  await node.stop();
  rmSync(raft, { recursive: true });
  node.start();
  await swarm.local.waitUntilServing(node);
  await swarm.local.waitUntilReachable(3);
  expect(await swarm.names(node)).toEqual(names);
  await swarm.expectSteadyKnown();
});

test("nodes whose certificates expired while they were down renew them automatically", async () => {
  const before = await nodeIds();
  const worker = await stopAll(swarm);
  for (const node of swarm.managers) await letExpire(node);
  await letExpire(worker, swarm.manager(1));
  // The worker is there first, and has to wait for a manager that can help it.
  worker.start();
  await swarm.restart(...swarm.managers);
  await worker.waitUntilReady();
  await swarm.local.waitUntilReachable(3);
  expect(await swarm.names(swarm.manager(2))).toEqual(names);
  expect(await nodeIds()).toEqual(before);
  await swarm.expectSteadyKnown();
});

test("a failed manager is shown as unreachable, removed and replaced", async () => {
  const lost = await pickFollower();
  await swarm.lose(lost);
  await swarm.local.untilManagers(`${lost.name} to be unreachable`, swarm.manager(1), (managers) =>
    managers.find(({ hostname, isReachable }) => hostname === lost.name && !isReachable),
  );
  const table = await swarm.local.mustCtl("node", "ls");
  expect(table.split("\n").find((line) => line.includes(lost.name))).toContain("UNREACHABLE");
  await writeMore(1);

  await swarm.local.mustCtl("node", "demote", lost.name);
  await swarm.local.waitUntilReachable(2);
  await swarm.local.mustCtl("node", "remove", "--force", lost.name);
  await swarm.local.startManager("manager-4");
  await swarm.local.waitUntilReachable(3);
  await swarm.expectSteadyKnown();
});

test("after quorum loss, --force-new-cluster recovers the swarm from one manager", async () => {
  const survivor = swarm.manager(1);
  const [gone, down] = swarm.managers.filter((node) => node !== survivor && node.isRunning);
  if (gone === undefined || down === undefined) throw new Error("there are not three managers");
  const before = await swarm.clusterIdentity();
  await swarm.lose(gone);
  await swarm.kill(down);
  await expectNoQuorum(survivor);

  await survivor.stop();
  survivor.start(["--force-new-cluster"]);
  await swarm.local.waitUntilServing();
  expect(survivor.logOfThisRun()).toContain("is now the only manager");
  expect(await swarm.names(survivor)).toEqual(names);
  expect(await swarm.clusterIdentity()).toEqual(before);
  await swarm.expectSteadyKnown();
  for (const node of [gone, down]) {
    await swarm.local.mustCtl("node", "demote", node.name);
    await swarm.local.mustCtl("node", "remove", "--force", node.name);
  }

  await survivor.stop();
  survivor.start();
  await swarm.local.waitUntilServing();
  // A former manager that is started again learns that it has been removed.
  down.start();
  await down.waitUntilEnded();
  expect(down.logOfThisRun()).toContain("removed");
  for (const name of ["manager-5", "manager-6"]) await swarm.local.startManager(name);
  await swarm.local.waitUntilReachable(3);
  await swarm.kill(survivor);
  await swarm.write(swarm.managers.at(-1) ?? survivor, "without-the-survivor");
  await swarm.expectSteady();
});

test("managers that all change their addresses at once find each other with --join-addr", async () => {
  const managers = [1, 5, 6].map((number) => swarm.manager(number));
  await swarm.kill(...managers);
  // Each manager must know the new ports of the others before it starts, so it cannot bind port 0.
  const addresses = await Promise.all(managers.map(async () => `127.0.0.1:${await freePort()}`));
  for (const [position, manager] of managers.entries()) {
    const others = addresses.filter((_, other) => other !== position);
    const own = addresses[position] ?? "";
    manager.start(["--listen-remote-api", own, "--join-addr", others.join(",")]);
  }
  await swarm.local.waitUntilReachable(3);
  await swarm.write(swarm.manager(5), "after");
  const all = ["after", ...names, "without-the-survivor"];
  expect(await swarm.names(swarm.manager(6))).toEqual(all);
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

test("a manager is added, leadership is transferred, and a manager is removed", async () => {
  // Without --force, only a node that is DOWN can be removed.
  const own = await startManagers(1, { heartbeatSeconds: 2 });
  const added = [await own.local.startManager(), await own.local.startManager()];
  await own.local.waitUntilReachable(3);

  const [leader, next] = await own.order();
  await leader.stop("SIGTERM");
  if (next === undefined) throw new Error("nobody else is there");
  expect(await own.local.waitForLeader(next)).not.toBe(leader);
  leader.start();
  await own.local.waitUntilReachable(3, next);

  const removed = added.find((node) => node !== next) ?? next;
  await own.local.mustCtl("node", "demote", removed.name);
  await own.local.waitUntilReachable(2);
  await removed.stop();
  await own.swarm.untilState(`${removed.name} to be DOWN`, ({ nodes }) =>
    nodes.find(
      ({ description, status }) =>
        description?.hostname === removed.name && status.state === "DOWN",
    ),
  );
  await own.local.mustCtl("node", "remove", removed.name);
  await own.write(next === removed ? leader : next, "after");
  await own.expectSteadyKnown();
});

test("a certificate that expired before the grace period requires manual recovery", async () => {
  const own = await startManagers(1);
  const manager = own.manager(1);
  await own.write(manager, "kept");
  await own.local.mustCtl("cluster", "update", "default", "--certexpiry-grace", "1h");
  const worker = await stopAll(own);
  await letExpire(worker, manager);
  await letExpire(manager);
  manager.start();
  await manager.waitUntilEnded();
  expect(manager.logOfThisRun()).toMatch(/--force-new-cluster.* \[certificate-expired\]/);
  manager.start(["--force-new-cluster"]);
  await own.local.waitUntilServing();
  expect(await own.names(manager)).toEqual(["kept"]);

  worker.start();
  await worker.waitUntilEnded();
  expect(worker.logOfThisRun()).toMatch(/--cert-expiry-grace.* \[certificate-expired\]/);
  await own.local.mustCtl("cluster", "update", "default", "--certexpiry-grace", "48h");
  worker.start();
  await worker.waitUntilReady();
  await manager.stop();
  manager.start();
  await own.local.waitUntilServing();
  await own.expectSteadyKnown();
});

test("a locked manager and a locked backup require the unlock key", async () => {
  const own = await startManagers(1);
  const manager = own.manager(1);
  await own.write(manager, "kept");
  const first = findKey(await own.local.mustCtl("cluster", "update", "default", "--autolock"));
  await expectLocked(manager);
  manager.start(["--unlock-key", first]);
  await own.local.waitUntilServing();

  const rotate = ["cluster", "update", "default", "--rotate-unlock-key"] as const;
  const second = findKey(await own.local.mustCtl(...rotate));
  expect(second).not.toBe(first);
  expect(findKey(await own.local.mustCtl("cluster", "unlock-key", "default"))).toBe(second);
  await expectLocked(manager, ["--unlock-key", first]);
  manager.start(["--unlock-key", second]);
  await own.local.waitUntilServing();

  const file = join(own.swarm.directory, "backup");
  await own.local.mustCtl("cluster", "snapshot", "save", file);
  await own.lose(manager);
  manager.start(["--restore", file]);
  await manager.waitUntilEnded();
  expect(manager.logOfThisRun()).toContain("[backup-locked]");
  manager.start(["--restore", file, "--unlock-key", second]);
  await own.local.waitUntilServing();
  expect(await own.names(manager)).toEqual(["kept"]);
  await expectLocked(manager);
  manager.start(["--unlock-key", second]);
  await own.local.waitUntilServing();
  await own.expectSteadyKnown();
});

/** Adds services to the shared swarm, and their names to `names`. */
async function writeMore(count: number): Promise<void> {
  const added = await swarm.writeMany(swarm.manager(1), `kept-${names.length}`, count);
  names = [...names, ...added].sort();
}

/** Stops every node in order; the worker is the answer. */
async function stopAll({ local }: ManagersWorld): Promise<LocalNode> {
  const worker = local.nodes.find(({ name }) => name === "worker-1");
  if (worker === undefined) throw new Error("there is no worker");
  await local.stopAll();
  return worker;
}

/** The swarm's nodes by their ids. */
async function nodeIds(): Promise<readonly string[]> {
  return (await swarm.swarm.nodes()).map(({ id }) => id).sort();
}

/** A manager that neither leads nor has founded the swarm. */
async function pickFollower(): Promise<LocalNode> {
  const [, ...followers] = await swarm.order();
  const follower = followers.find((node) => node !== swarm.manager(1));
  if (follower === undefined) throw new Error("there is no follower");
  return follower;
}

/** Checks that reads and writes fail promptly, and with the reason. */
async function expectNoQuorum(node: LocalNode): Promise<void> {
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
