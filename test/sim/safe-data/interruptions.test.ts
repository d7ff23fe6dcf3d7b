// Sequences in which a task ends at a moment that only a particular seed or host produces.
import { expect, test } from "vitest";
import { Scenario } from "./scenario.ts";
import { runSequence } from "./sequences.ts";

test("a task that stops before its start is reported leaves an old copy", async () => {
  const steps =
    "wait 1; safe; files h2 /srv/files; file accept db /a=own roles=none replicas=2 host=h3; file accept web /a=/srv/files:ro; wait 4; file accept web remove; wait 6; file accept web /a=/mnt/share/files:ro; wait 6; write; power-off h1; wait 30; wait 6; after 3 power-off h2; after 28 power-on h2; docker web replicas=3; wait 6; undo; wait 1; file yes web remove; wait 6; writing file accept web /a=/mnt/share/files:ro /b=/srv/files; wait 6; backup web; file accept web /b=own";
  // Few seeds let the task write on h2, and which ones do changes whenever a deployment draws another ID.
  for (let seed = 1; seed <= 60; seed += 1) {
    const { world } = await runSequence({ seed, steps: steps.split("; ") });
    if (world.disks.read("h2", "/srv/files").length === 1) continue;
    expect(world.log.join("\n")).toContain("\n/srv/files h2\n");
    return;
  }
  expect.fail("no seed lets the task write on h2");
});

test("a host that is down at the switch passes its task's anonymous volume on", async () => {
  const steps =
    "wait 1; file accept db /a=anonymous /c=own; wait 5; power-off h1; safe; power-on h1";
  const scenario = new Scenario(1);
  const { world } = scenario;
  for (const { node } of world.hosts) node.keepExitedContainers();
  for (const step of steps.split("; ")) await scenario.do(step);
  await scenario.finish();
  const [sight] = world.replicas.sights.filter(({ path }) => path === "/a");
  expect(sight.writes).toContain("w0001");
});

test("a task that learns of the switch only with its removal leaves its files", async () => {
  const scenario = new Scenario(1);
  const { world } = scenario;
  const [{ agent, node }] = world.hosts;
  node.keepExitedContainers();
  await scenario.do("file accept db /a=own image=store host=h1");
  agent.isCutOff = true;
  for (const step of ["safe", "flags script db replicas=0"]) await scenario.do(step);
  agent.isCutOff = false;
  await scenario.do("wait 20");
  expect(world.disks.read("h1", "shop_db-anon.1.b.b49cd414")).not.toEqual([]);
});

test("a task that is told to keep its volumes and to stop at once leaves its files despite a prune", async () => {
  const scenario = new Scenario(1);
  const steps =
    "safe; file accept db /a=anonymous image=store roles=/b=scratch replicas=2; wait 6; grpc db roles=none replicas=1; wait 6";
  for (const step of steps.split("; ")) await scenario.do(step);
  const { disks } = scenario.world;
  expect(disks.hosts.flatMap((it) => disks.read(it, "shop_db-anon.2.b.b49cd414"))).not.toEqual([]);
});

test("a move hands an anonymous volume's files to a named volume that has yet to get them", async () => {
  const steps =
    "safe; file accept db /a=anonymous; wait 4; power-off h1; wait 30; file no db /a=own; ctl accept node drain h1 --move-volumes; power-on h1; wait 30";
  const { counts, world } = await runSequence({ seed: 1, steps: steps.split("; ") });
  expect(counts).toMatchObject({ accepted: 0 });
  expect(world.listRunningMounts()).toMatchObject([{ host: "h2", source: "shop_own" }]);
});

test("a drain does not say that such a volume stays behind", async () => {
  const steps =
    "safe; file accept db /a=anonymous; wait 4; power-off h1; wait 30; file no db /a=own";
  const scenario = new Scenario(1);
  for (const step of steps.split("; ")) await scenario.do(step);
  const line = "node drain h1 --move-volumes";
  const { exitCode, stderr, stdout } = await scenario.world.run({ line });
  expect(exitCode, stderr).toBe(0);
  expect(stdout + stderr).not.toContain("takes it along");
});
