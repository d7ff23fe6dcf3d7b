// Tests failover and a full restart with real manager processes. test/sim/quorum.test.ts covers catch-up and quorum.
import { expect, test } from "vitest";
import { startManagers } from "../lib/swarm/own-world.ts";

test("a leader demoted during writes loses none of them, and becomes a worker", async () => {
  const swarm = await startManagers(3);
  const [leader, other] = await swarm.order();
  if (other === undefined) throw new Error("there is no follower");
  const written: string[] = [];
  let isDemoted = false;
  const writing = (async () => {
    for (let number = 1; !isDemoted || number < 50; number += 1) {
      await swarm.write(other, `write-${number}`);
      written.push(`write-${number}`);
    }
  })();
  await swarm.local.mustCtlOn(other, "node", "demote", leader.name);
  await swarm.local.waitUntilReachable(2, other);
  isDemoted = true;
  await writing;
  expect(await swarm.names(other)).toEqual(written.sort());
  await swarm.swarm.untilState("the demoted node to be a READY worker", ({ nodes }) => {
    const node = nodes.find(({ description }) => description?.hostname === leader.name);
    return (node?.role === "WORKER" && node.status.state === "READY") || undefined;
  });
  expect(leader.isRunning, "the demoted swarmd runs").toBe(true);
  await swarm.expectSteadyKnown();
});

test("killing all managers at once loses no data and stops no task", async () => {
  const swarm = await startManagers(3);
  const [leader] = await swarm.order();
  const names = await swarm.writeMany(leader, "kept", 50);
  await swarm.kill(...swarm.managers);
  await swarm.expectSteady();
  await swarm.restart(...swarm.managers);
  await swarm.local.waitUntilReachable(3);
  for (const node of swarm.managers) expect(await swarm.names(node)).toEqual([...names].sort());
  await swarm.swarm.untilNodesReady();
  await swarm.expectSteadyKnown();
});

test("a worker reconnects after each of three failovers, and its task keeps running", async () => {
  const swarm = await startManagers(3);
  for (let round = 1; round <= 3; round += 1) {
    const [leader, other] = await swarm.order();
    if (other === undefined) throw new Error("there is no follower");
    await swarm.kill(leader);
    await swarm.write(other, `round-${round}`);
    await swarm.restart(leader);
    await swarm.local.waitUntilReachable(3, other);
    await swarm.swarm.untilNodesReady();
    await swarm.expectSteadyKnown();
  }
});
