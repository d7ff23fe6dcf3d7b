// The choice for or against sticky volumes, clean reboots, and data whose service has stopped.
import { expect, test } from "vitest";
import { toBackupSequence } from "./backup-sequences.ts";
import { create } from "./sequences.ts";
import { VolumeWorld } from "./volume-world.ts";

const db = (flags = "") => `${create} db --volume data:/a ${flags} box`;
const schedule = "--backup @yearly --backup-method live";
const choices = ["", "--sticky-volumes", "--sticky-volumes=false"];

async function run(world: VolumeWorld, ...steps: readonly string[]): Promise<string> {
  let output = "";
  for (const step of steps) output += await world.do(step);
  return output;
}

function whereRuns(world: VolumeWorld): string {
  const hosts = world.hosts.filter(({ agent }) =>
    [...agent.tasks.values()].some(({ state }) => state === "RUNNING"),
  );
  return hosts.map(({ name }) => name).join();
}

test.each(
  choices.flatMap((swarm) =>
    choices.flatMap((own) => ["", schedule].map((it) => [swarm, own, it])),
  ),
)("the swarm has '%s', and the service '%s' and '%s'", async (swarm, own, backup) => {
  const world = new VolumeWorld(1);
  const choice = own || backup || swarm;
  const isSticky = choice !== "" && !choice.endsWith("false");
  if (swarm) await world.do(`cluster update ${swarm}`);
  const output = await run(world, db(`${own} ${backup}`), "wait 20", "status");
  expect(output.includes("stores data in local volume")).toBe(choice === "");
  expect(output.includes("[data-unprotected]")).toBe(choice === "");
  expect(world.hosts[0].node.kept.has("data")).toBe(isSticky);
  await run(world, "power-off h1", "wait 400");
  expect(whereRuns(world)).toBe(isSticky ? "" : "h2");
});

test.each([
  ["--volume data:/a", ["wait 200", "power-on h1"], "h1"],
  ["--volume data:/a", ["new-leader", "wait 100", "power-on h1"], "h1"],
  ["--volume data:/a", ["service update -d --force db", "wait 100", "power-on h1"], "h1"],
  ["--volume data:/a", ["wait 300"], "h2"],
  ["--volume data:/a", ["node drain h1"], "h2"],
  ["--volume data:/a", ["service move db.1 h3 --no-copy"], "h3"],
  ["--volume data:/a", ["power-on h1", "wait 400", "power-off h1"], "h2"],
  ["--bind /srv:/a", ["wait 100"], ""],
  ["--bind /srv:/a", ["wait 100", "power-on h1"], "h1"],
  ["--bind /srv:/a", ["service move db.1 h3 --no-copy"], "h3"],
  ["--bind /srv:/a:ro", [], "h2"],
  ["", [], "h2"],
])("after a clean shutdown, a task with '%s' and %j runs on '%s'", async (mount, steps, host) => {
  const world = new VolumeWorld(1);
  await run(world, `${create} db ${mount} box`, "wait 9", "shut-down h1", "wait 40");
  await run(world, ...steps, "wait 60");
  expect(whereRuns(world), world.log.join("\n")).toBe(host);
});

test.each([
  [["service rm db"], ["data"]],
  [["service update db --mount-rm /a"], ["data"]],
  [
    ["service scale db=0", "volume import data /shop/a.tar --replace"],
    ["data", "data.replaced"],
  ],
  [["service move db.1 h2"], []],
  [["service move db.1 h2", "power-off h2", "wait 40"], ["data"]],
])("after %j, a host's prune leaves %j", async (steps, left) => {
  const world = new VolumeWorld(1);
  const [host] = world.hosts;
  await run(world, db("--sticky-volumes"), "wait 9");
  // The advice to remove an outdated copy is not followed.
  for (const line of steps) await (line.includes("move") ? world.run({ line }) : world.do(line));
  await run(world, "wait 9", "prune h1");
  expect(host.listVolumes().map((name) => name.replace(/-.*/, ""))).toEqual(left);
});

test.each([false, true])("a recreated service warns if its data is lost: %s", async (isLost) => {
  const world = toBackupSequence(1, []).createWorld(1);
  await run(world, db(schedule), "wait 9", "backup run db", "service rm db", "wait 9");
  if (isLost) await run(world, "volume rm --node h1 data --force", "wait 9");
  for (const step of [db(schedule), "task why db"]) {
    const output = await run(world, step, "wait 9");
    expect(/empty volume data.*backup\s+restore\s+db/s.test(output), output).toBe(isLost);
  }
  await run(world, "backup restore db", "wait 9");
  expect(await world.do("task why db")).not.toContain("empty volume");
});

test("a task whose volume has disappeared is offered its backup", async () => {
  const world = toBackupSequence(1, []).createWorld(1);
  await run(world, db(schedule), "wait 9", "backup run db", "service scale db=0");
  world.hosts[0].remove("data");
  await run(world, "wait 9", "service scale -d db=1", "wait 9");
  expect(await world.do("task why db")).toContain("backup restore db");
  expect(await run(world, "backup restore db", "wait 9")).not.toContain("stays on");
  expect(whereRuns(world)).not.toBe("");
});

test("the first backup after a restore refuses data that has become empty", async () => {
  const world = toBackupSequence(1, []).createWorld(1);
  await run(world, db(schedule), "wait 9", "backup run db", "service scale db=0");
  world.hosts[0].node.after.inspect = ({ query }, result) =>
    query.outer === undefined ? result : { ...result, hasFiles: false };
  await run(world, "backup restore db", "service scale db=1");
  expect((await world.run({ line: "backup run db" })).stderr).toContain("has become empty");
});

test("with sticky volumes as the default, a prune leaves imported data that is only read", async () => {
  const world = new VolumeWorld(1);
  await run(world, "volume import data /shop/a.tar --node h1", "wait 9");
  await run(world, "service create -d --name app --volume data:/a:ro box", "wait 9");
  await run(world, "cluster update --sticky-volumes", "service scale app=0", "wait 9", "prune h1");
  expect(world.hosts[0].listVolumes()).toEqual(["data"]);
});
