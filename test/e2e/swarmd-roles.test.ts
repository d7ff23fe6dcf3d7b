// Tests role changes on nodes with running tasks, and managers that restart without their Raft log.
import { X509Certificate } from "node:crypto";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { Node } from "../../packages/proto/gen/types.ts";
import type { LocalNode } from "../../scripts/lib/swarm/local-swarm.ts";
import { endWithTest, startManagers } from "../lib/swarm/own-world.ts";
import { TestSwarm } from "../lib/swarm/test-swarm.ts";
import { processWorkload } from "../lib/swarm/workload.ts";

async function startSwarm(managers: number, workers: number): Promise<TestSwarm> {
  const swarm = await TestSwarm.startMany(processWorkload, { managers, workers });
  endWithTest(swarm, () => swarm.destroy());
  return swarm;
}

/** Waits until a node has a role in the store, and the certificate and the control socket of that role. */
async function untilRole(swarm: TestSwarm, node: LocalNode, role: Node["role"]): Promise<Node> {
  const isManager = role === "MANAGER";
  await node.waitFor(`have the files of a ${role}`, () => {
    const certificate = readFileSync(join(node.stateDirectory, "certificates", "swarm-node.crt"));
    const isCertified = new X509Certificate(certificate).subject.includes(
      isManager ? "OU=swarm-manager" : "OU=swarm-worker",
    );
    return (isCertified && existsSync(node.controlSocket) === isManager) || undefined;
  });
  return await swarm.untilState(`${node.name} to be a ${role}`, ({ nodes }) =>
    nodes.find((found) => found.description?.hostname === node.name && found.role === role),
  );
}

test("a worker's task keeps running through repeated promotion and demotion", async () => {
  const swarm = await startSwarm(1, 1);
  const [manager, worker] = swarm.local.nodes;
  if (manager === undefined || worker === undefined) throw new Error("there are two nodes");
  const here = ["--constraint", `node.hostname==${worker.name}`];
  const serviceId = await swarm.create("web", 1, ...here);
  await swarm.untilRunning(serviceId, 1);
  const before = await swarm.observe();
  const first = await untilRole(swarm, worker, "WORKER");

  for (const _ of ["once", "and again"]) {
    await swarm.local.mustCtl("node", "promote", worker.name);
    await swarm.local.waitUntilReachable(2, worker);
    // The new manager serves like the other one.
    await swarm.local.mustCtlOn(worker, "service", "ls");
    expect((await untilRole(swarm, worker, "MANAGER")).id).toBe(first.id);

    await swarm.local.mustCtl("node", "demote", worker.name);
    await untilRole(swarm, worker, "WORKER");
    await swarm.local.waitUntilReachable(1, manager);
  }
  // Taken back before the node has noticed.
  await swarm.local.mustCtl("node", "promote", worker.name);
  await swarm.local.waitUntilReachable(2, worker);
  await swarm.local.mustCtl("node", "demote", worker.name);
  await swarm.local.waitUntilReachable(1, manager);
  await swarm.local.mustCtl("node", "promote", worker.name);
  await swarm.local.waitUntilReachable(2, manager);
  await swarm.local.mustCtl("node", "demote", worker.name);
  await untilRole(swarm, worker, "WORKER");

  await swarm.untilRunning(serviceId, 1);
  expect(await swarm.observe()).toEqual(before);
  // Nothing of a manager is left on the worker.
  expect(existsSync(join(worker.stateDirectory, "raft", "wal-v3-encrypted"))).toBe(false);
  // Its role is that of its files too: it starts as a worker again.
  await swarm.kill(worker);
  worker.start();
  await worker.waitUntilReady();
  expect(existsSync(worker.controlSocket)).toBe(false);
  expect(await swarm.observe()).toEqual(before);
});

test("a worker promoted while it is down restarts as a manager", async () => {
  const swarm = await startSwarm(1, 1);
  const [manager, worker] = swarm.local.nodes;
  if (manager === undefined || worker === undefined) throw new Error("there are two nodes");
  await swarm.kill(worker);
  await swarm.local.mustCtl("node", "promote", worker.name);
  worker.start();
  await swarm.local.waitUntilReachable(2, manager);
  await swarm.local.waitUntilServing(worker);
});

test("a manager demoted while it is down restarts as a worker", async () => {
  const world = await startManagers(3);
  const [leader, , follower] = await world.order();
  if (follower === undefined) throw new Error("there is no follower");
  await world.kill(follower);
  await world.local.mustCtlOn(leader, "node", "demote", follower.name);
  await world.local.waitUntilReachable(2, leader);
  follower.start();
  await untilRole(world.swarm, follower, "WORKER");
  await world.swarm.untilNodesReady();
  await world.write(leader, "after");
  await world.expectSteadyKnown();
});

test("every leader but the last can be demoted, and promoted again", async () => {
  const world = await startManagers(3);
  const [first] = await world.order();
  const rest = world.managers.filter((node) => node !== first);
  const [observer] = rest;
  if (observer === undefined) throw new Error("there is no follower");
  await world.local.mustCtlOn(observer, "node", "demote", first.name);
  await world.local.waitUntilReachable(2, observer);
  const second = await world.local.waitForLeader(observer);
  const last = rest.find((node) => node !== second) ?? observer;
  await world.local.mustCtlOn(last, "node", "demote", second.name);
  await world.local.waitUntilReachable(1, last);
  await world.write(last, "alone");
  const { status, stderr } = await world.local.ctlOn(last, "node", "demote", last.name);
  expect([status, stderr]).toEqual([
    1,
    expect.stringContaining("attempting to demote the last manager of the swarm"),
  ]);
  await untilRole(world.swarm, first, "WORKER");
  await untilRole(world.swarm, second, "WORKER");
  await world.local.mustCtlOn(last, "node", "promote", first.name);
  await world.local.waitUntilReachable(2, last);
  await untilRole(world.swarm, first, "MANAGER");
  await world.write(first, "back");
  await world.expectSteady();
});

test("a demotion that would lose the quorum requires --force", async () => {
  const world = await startManagers(3);
  const [leader, other, down] = await world.order();
  if (other === undefined || down === undefined) throw new Error("there are not three managers");
  await world.kill(down);
  await world.local.untilManagers(`${down.name} to be unreachable`, leader, (managers) =>
    managers.find(({ isReachable }) => !isReachable),
  );
  const refused = await world.local.ctlOn(leader, "node", "demote", other.name);
  expect([refused.status, refused.stderr]).toEqual([
    1,
    expect.stringContaining("this would result in a loss of quorum"),
  ]);
  await world.local.mustCtlOn(leader, "node", "demote", "--force", other.name);
  // What was lost is found again with the manager that was down.
  down.start();
  await world.local.waitUntilReachable(2, leader);
  await world.write(leader, "two");
  await untilRole(world.swarm, other, "WORKER");
  const nodes = await world.caller(leader).must("ListNodes", {});
  const demoted = nodes.nodes.find(({ description }) => description?.hostname === other.name);
  expect(demoted?.spec.annotations.labels).toEqual({});
  await world.expectSteady();
});

test("a manager that has lost its log rejoins as a new member, but only with --join-addr", async () => {
  const world = await startManagers(3);
  const [leader, , unlucky] = await world.order();
  if (unlucky === undefined) throw new Error("there is no follower");
  const memberIds = async (): Promise<readonly (string | undefined)[]> => {
    const { nodes } = await world.caller(leader).must("ListNodes", {});
    return nodes.flatMap(({ managerStatus, description }) =>
      managerStatus === undefined ? [] : [`${description?.hostname} ${managerStatus.raftId}`],
    );
  };
  const before = await memberIds();
  await world.kill(unlucky);
  await world.write(leader, "kept");
  rmSync(join(unlucky.stateDirectory, "raft"), { recursive: true });
  const isFounder = !unlucky.flags.includes("--join-addr");
  if (isFounder) {
    unlucky.start();
    await unlucky.waitUntilEnded();
    expect(unlucky.logOfThisRun()).toContain("[wal-corrupt]");
  }
  unlucky.start(["--join-addr", leader.address ?? ""]);
  // The empty log has an id of its own: the old one has voted and acknowledged. Until it has joined, the
  // old member may seem to be back, as something answers at its address.
  await world.swarm.until("it to be another member", async () => {
    const kept = (await memberIds()).filter((member) => before.includes(member));
    return kept.length === 2 ? true : undefined;
  });
  await world.local.waitUntilReachable(3, leader);
  // It counts, and it has what was written while it was away.
  await world.kill(world.managers.find((node) => node !== leader && node !== unlucky) ?? leader);
  await world.write(unlucky, "last");
  expect(await world.names(unlucky)).toEqual(["kept", "last"]);
});
