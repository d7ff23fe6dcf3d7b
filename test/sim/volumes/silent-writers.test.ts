// A node that does not answer may still run its task, so no request starts that replica elsewhere on a share unasked.

import { expect, test } from "vitest";
import { moveRecords, newMove } from "../../../packages/spec/src/local-data/records.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { putRecord } from "../../../packages/swarmd/src/core/records/records.ts";
import { AnonymousWorld } from "./anonymous-world.ts";

const share = "--volume /mnt/share/db:/a";
const nfs =
  "--mount type=volume,source=nas,target=/a,volume-opt=type=nfs,volume-opt=device=:/x,volume-opt=o=addr=nas";
const consent = "--accept-risk share:db:/a";

async function start(flags: string) {
  const world = new AnonymousWorld();
  world.hosts[0].node.write("/mnt/share/db", { row: "1" });
  if (flags.includes("/srv/db")) world.hosts[0].node.write("/srv/db", { row: "1" });
  await world.ctl("cluster update --defaults safe", `service create -d --name db ${flags} box`);
  if (flags.includes(":/b")) world.write("row", "/b");
  await world.wait(70_000);
  const host = world.list()[0]?.host;
  return { world, host, other: host === "h1" ? "h2" : "h1" };
}

async function lose(world: AnonymousWorld, host: string | undefined): Promise<void> {
  await world.do(`power-off ${host}`);
  await world.wait(60_000);
}

const runsOn = (world: AnonymousWorld, host: string) => world.list().some((it) => it.host === host);

test.each([
  [share, "service move db.1 NODE --no-copy"],
  [share, "service move db.1 NODE"],
  [`${nfs} --volume data:/b`, "--accept-risk drop:db:/b service move db.1 NODE --no-copy"],
  [`${share} --volume data:/b`, "volume choose data --node NODE --force"],
  [`${share} --volume /srv/db:/b`, "volume choose /srv/db --node NODE --force"],
])("with %s, '%s' needs consent", async (flags, command) => {
  const { world, host, other } = await start(flags);
  await lose(world, host);
  const line = command.replace("NODE", other);
  const { exitCode, stderr } = await world.run({ line });
  expect(stderr).toMatch(
    /power it off first;\s+to go ahead anyway, add --accept-risk share:db:\/a/,
  );
  expect(exitCode).toBe(1);
  await world.wait(20_000);
  expect(runsOn(world, other)).toBe(false);
  await world.ctl(`${consent} ${line}`);
  await world.wait(20_000);
  if (!line.includes("/srv")) expect(runsOn(world, other)).toBe(true);
});

test("so does a move after an update, and the advice says to power the node off", async () => {
  const { world, host, other } = await start(share);
  await lose(world, host);
  const why = async () => (await world.run({ line: "task why db" })).stdout;
  expect(await why()).toMatch(/power it off.*--no-copy/s);
  await world.ctl("service update -d db --env-add A=1");
  expect(await why()).toMatch(/power it off.*--no-copy/s);
  const { stderr } = await world.run({ line: `service move db.1 ${other} --no-copy` });
  expect(stderr).toContain(consent);
});

test("the choice of the share's path is refused, since the replica would go on waiting", async () => {
  const { world, host, other } = await start(share);
  await lose(world, host);
  const { exitCode, stderr } = await world.run({
    line: `volume choose /mnt/share/db --node ${other}`,
  });
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining("move db.1 NODE --no-copy")]);
});

test("a removed service's task needs consent only until its successor has started", async () => {
  const { world, host, other } = await start(nfs);
  await lose(world, host);
  await world.ctl("service rm db", `service create -d --name db ${nfs} box`);
  await world.ctl(`${consent} service move db.1 ${other} --no-copy`, "service move db.1 h3");
  await world.ctl("node drain --move-volumes h3");
  await world.wait(30_000);
  expect(world.list().map((it) => it.host)).toEqual([other]);
});

test.each([nfs, share])("with %s, so does the removal of the task", async (flags) => {
  const { world } = await start(flags);
  await world.crash();
  const line = `task rm ${world.taskIds[0]}`;
  await lose(world, world.list()[0]?.host);
  const { exitCode, stderr } = await world.run({ line });
  await world.wait(20_000);
  expect(world.list()).toEqual([]);
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining(consent)]);
  await world.ctl(`${consent} ${line}`);
});

test("a drain does not give the task up", async () => {
  const { world, host } = await start(share);
  await lose(world, host);
  await world.ctl(`node drain --move-volumes ${host}`);
  await world.wait(30_000);
  expect(world.list().map((it) => it.host)).toEqual([]);
});

test("nor does the record with which an older client moves it", async () => {
  const { world, host, other } = await start(share);
  await lose(world, host);
  const serviceId = world.findService("db")?.id ?? "";
  const move = { ...newMove, serviceId, slot: 1, targetId: `node-${other.slice(1)}` };
  world.swarm.write((tx) => succeed(putRecord(tx, moveRecords, "db.1", move)));
  await world.wait(30_000);
  expect(world.list()).toEqual([]);
  expect((await world.run({ line: "task why db" })).stdout).toContain(consent);
});

test("a restore needs consent", async () => {
  const { world, host, other } = await start(`${share} --backup-method live`);
  await world.ctl("backup run db");
  await lose(world, host);
  const line = `backup restore db --node ${other}`;
  expect((await world.run({ line })).stderr).toContain(consent);
  await world.ctl(`${consent} ${line}`);
  expect(runsOn(world, other)).toBe(true);
});

test("so does a revert", async () => {
  const { world, host, other } = await start(`${share} --volume data:/b`);
  await world.ctl(`service move db.1 ${other}`);
  await lose(world, other);
  const line = `volume revert data --node ${host}`;
  expect((await world.run({ line })).stderr).toContain(consent);
  await world.ctl(`${consent} ${line}`);
  expect(world.list().map((it) => it.host)).toEqual([host]);
});

test.each([[[]], [["stack rm -y -d shop"]]])("a new home needs consent after %j", async (steps) => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  world.hosts[0].node.write("/mnt/share/db", { row: "1" });
  for (const { node } of world.hosts) node.write("/srv/shop/data", { row: "1" });
  const services = { db: { image: "box", volumes: ["/mnt/share/db:/a", "./data:/b:ro"] } };
  const files = { "compose.yaml": JSON.stringify({ services }) };
  const deploy = (flags: string) =>
    world.run({ line: `stack deploy -d --resolve-image never --lenient ${flags} shop`, files });
  await deploy("--home h2:/srv/shop");
  await world.wait(10_000);
  await lose(world, "h2");
  await world.ctl(...steps);
  const line = "--accept-risk drop:shop_db:/b --home h1:/srv/shop";
  expect((await deploy(line)).stderr).toContain("share:shop_db:/a");
  expect(await deploy(`--accept-risk share:shop_db:/a ${line}`)).toMatchObject({ exitCode: 0 });
});

test.each([
  [`${share} --label swarmkit.ts.mounts=/a=shared --volume data:/b`],
  [`${share} --protect-data=false --volume data:/b`],
  ["--volume /srv/db:/a --volume data:/b"],
])("with %s, a move adds no writer", async (flags) => {
  const { world, host, other } = await start(flags);
  await lose(world, host);
  const drops = "--accept-risk drop:db:/a --accept-risk drop:db:/b";
  await world.ctl(`${drops} service move -d db.1 ${other} --no-copy`);
});

test("a mark that has been removed exempts no task that started with it", async () => {
  const flags = `${share} --label swarmkit.ts.mounts=/a=shared --volume data:/b`;
  const { world, host, other } = await start(flags);
  await world.ctl("service update -d db --label-rm swarmkit.ts.mounts");
  await lose(world, host);
  const line = `volume choose data --node ${other} --force`;
  expect((await world.run({ line })).stderr).toContain(consent);
});
