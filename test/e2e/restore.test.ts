// Runs the manual's backup and restore procedures on real processes. See test/README.md.
import { join } from "node:path";
import { expect, test } from "vitest";
import { startManagers } from "../lib/swarm/own-world.ts";

test("a swarm that lost all managers is restored from its backup", async () => {
  const swarm = await startManagers(3);
  const [leader, follower = leader] = await swarm.order();
  const names = await swarm.writeMany(leader, "kept", 20);
  const before = await swarm.clusterIdentity();
  const file = join(swarm.swarm.directory, "backup");
  const save = ["cluster", "snapshot", "save", file] as const;
  const saved = await swarm.local.mustCtlOn(follower, ...save);
  expect(saved).toMatch(/^Objects\s+: 4 nodes, 21 services, 3 networks, 1 task, 1 cluster$/m);
  expect((await swarm.local.ctlOn(follower, ...save)).status).toBe(5);
  await swarm.write(leader, "after-the-backup");
  for (const node of swarm.managers) await swarm.lose(node);
  await swarm.expectSteady();

  const restored = swarm.manager(1);
  restored.start(["--restore", file]);
  await swarm.local.waitUntilServing();
  expect(await swarm.names(restored)).toEqual([...names].sort());
  expect(await swarm.clusterIdentity()).toEqual(before);
  await swarm.expectSteadyKnown();
  const former = (await swarm.swarm.nodes()).filter(
    ({ managerStatus, spec }) => spec.desiredRole === "MANAGER" && managerStatus === undefined,
  );
  expect(former).toHaveLength(3);
  for (const { id } of former) {
    await swarm.local.mustCtl("node", "demote", id);
    await swarm.local.mustCtl("node", "remove", "--force", id);
  }

  // A supervisor may restart swarmd with the same flags. A different backup is rejected.
  await restored.stop();
  restored.start(["--restore", file]);
  await swarm.local.waitUntilServing();
  await swarm.local.mustCtl(...save, "--force");
  await restored.stop();
  restored.start(["--restore", file]);
  await restored.waitUntilEnded();
  expect(restored.logOfThisRun()).toContain("[restore-refused]");
  restored.start();
  await swarm.local.waitUntilServing();

  for (const name of ["manager-4", "manager-5"]) await swarm.local.startManager(name);
  await swarm.local.waitUntilReachable(3);
  await swarm.expectSteadyKnown();
});
