// A snapshot brings back the mounts of its time, which must not take a replica back to its earlier data unasked.

import { expect, test } from "vitest";
import { recordLaterData } from "../../../packages/swarmd/src/core/local-data/forgotten-copies.ts";
import { prepareSnapshot } from "../../../packages/swarmd/src/core/restore/record-fates.ts";
import { AnonymousWorld } from "./anonymous-world.ts";

async function restoreAfterUpdate(world: AnonymousWorld) {
  const snapshot = world.swarm.save();
  await world.ctl("service update db --volume data:/a");
  const later = world.write("second");
  await world.wait(5000);
  world.swarm.restore(snapshot);
  for (const { node } of world.hosts) node.restart();
  await world.crash();
  return later;
}

async function restoreEarlierSpec() {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe", "service create --name db store-a");
  const earlier = world.write("first");
  await world.crash();
  const later = await restoreAfterUpdate(world);
  expect(world.read()).toEqual([]);
  expect(await world.ctl("volume ls --old")).not.toMatch(/^data /m);
  expect((await world.run({ line: "task why db" })).stdout).toMatch(/since the snapshot.*--force/s);
  return { earlier, later, world };
}

test("the replica waits until its later volume is mounted again", async () => {
  const { later, world } = await restoreEarlierSpec();
  await world.ctl("service update db --volume data:/a");
  expect(world.read()).toEqual(later);
});

test("a forced update starts it on the earlier data, but only with consent", async () => {
  const { earlier, world } = await restoreEarlierSpec();
  const { stderr } = await world.run({ line: "service update db --force" });
  expect(stderr).toContain("--accept-risk drop:db:data");
  expect(world.read()).toEqual([]);
  const { stdout } = await world.run({ line: "task why db" });
  await world.ctl(/'swarmctl (service update --force .*?)'/.exec(stdout)[1]);
  expect(world.read()).toEqual(earlier);
  expect(await world.ctl("volume ls --old")).toMatch(/^data .*unmounted/m);
});

test("scaling and other updates do not end the wait", async () => {
  const { world } = await restoreEarlierSpec();
  await world.ctl("service update -d db --replicas 0", "service update -d db --replicas 1");
  await world.ctl("service update -d db --env A=1");
  await world.wait(10_000);
  expect(world.read()).toEqual([]);
});

test("a removal does not hide the later volume, which the service may mount again", async () => {
  const { later, world } = await restoreEarlierSpec();
  await world.ctl("service rm db");
  const { stderr } = await world.run({ line: "service create --name db store-a" });
  expect(stderr).toContain("--accept-risk drop:db:data");
  await world.ctl("service create --name db --volume data:/a store-a");
  expect(world.read()).toEqual(later);
});

test("a replica that had no mount in the snapshot waits too", async () => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe", "service create --name db box");
  await restoreAfterUpdate(world);
  expect(world.list()).toEqual([]);
});

test.each([
  { kind: "a directory", first: "/s/a", second: "/s/b", isKnown: false },
  { kind: "a known directory", first: "/s/a", second: "/s/b", isKnown: true },
  { kind: "a known volume", first: "one", second: "two", isKnown: true },
  { kind: "a volume in place of a directory", first: "/s/a", second: "two", isKnown: false },
])("a replica waits if it has since written to $kind", async ({ first, isKnown, second }) => {
  const world = new AnonymousWorld();
  const mount = (source: string) => `service update db --volume ${source}:/a`;
  const accept = " --accept-risk drop:db:/a";
  const initial = isKnown ? second : first;
  await world.ctl("cluster update --defaults safe");
  await world.ctl(`service create --name db --volume ${initial}:/a box`);
  world.write("first");
  if (isKnown) await world.ctl(mount(first) + accept);
  world.write("earlier");
  await world.wait(5000);
  const snapshot = world.swarm.save();
  await world.ctl(mount(second) + accept);
  const later = world.write("later");
  await world.wait(5000);
  world.swarm.restore(snapshot);
  for (const { node } of world.hosts) node.restart();
  await world.crash();
  expect(world.read()).toEqual([]);
  expect(await world.ctl("volume ls --old")).not.toContain(second);
  const { stdout } = await world.run({ line: "task why db" });
  expect(stdout).toContain(`waits for volume ${second}`);
  await world.ctl(mount(second));
  expect(world.read()).toEqual(later);
  expect(await world.ctl("volume ls --old")).toContain(first);
});

test("a replica that has started without its later data stops when that host returns", async () => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe", "service create --name db box");
  const snapshot = world.swarm.save();
  await world.ctl("service update db --volume data:/a");
  const later = world.write("second");
  const host = world.list()[0]?.host;
  await world.wait(5000);
  await world.do(`power-off ${host}`);
  world.swarm.restore(snapshot);
  await world.wait(120_000);
  expect(world.list()).toHaveLength(1);
  await world.do(`power-on ${host}`);
  await world.wait(30_000);
  expect(world.list()).toEqual([]);
  await world.ctl("service update db --volume data:/a");
  expect(world.read()).toEqual(later);
});

test("an update before its host has reported does not hide the later volume", async () => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe", "service create --name db box");
  const snapshot = world.swarm.save();
  await world.ctl("service update db --volume data:/a");
  const later = world.write("second");
  const host = world.list()[0]?.host;
  await world.wait(5000);
  await world.do(`power-off ${host}`);
  world.swarm.restore(snapshot);
  await world.ctl("service update -d db --env A=1");
  await world.do(`power-on ${host}`);
  await world.wait(60_000);
  expect(world.list()).toEqual([]);
  await world.ctl("service update db --volume data:/a");
  expect(world.read()).toEqual(later);
});

test.each([
  { kind: "a global service", mode: "--mode global", first: "src=one", second: "src=two" },
  {
    kind: "a global service's directory",
    mode: "--mode global",
    first: "type=bind,src=/s/a",
    second: "type=bind,src=/s/b",
  },
  {
    kind: "a subpath",
    mode: "--replicas 1",
    first: "src=one",
    second: "src=one,volume-subpath=new",
  },
])("$kind does not return to earlier data", async ({ first, mode, second }) => {
  const world = new AnonymousWorld();
  const update = `service update db --mount-add ${second},dst=/a --accept-risk drop:db:/a`;
  for (const { node } of world.hosts) for (const path of ["/s/a", "/s/b"]) node.write(path, {});
  await world.ctl("cluster update --defaults safe");
  await world.ctl(`service create --name db ${mode} --mount ${first},dst=/a box`);
  world.write("first");
  await world.wait(5000);
  const snapshot = world.swarm.save();
  await world.ctl(update);
  const later = world.write("later");
  await world.wait(5000);
  world.swarm.restore(snapshot);
  for (const { node } of world.hosts) node.restart();
  await world.crash();
  expect(world.read()).toEqual([]);
  expect((await world.run({ line: "task why db" })).stdout).toMatch(/since the snapshot.*--force/s);
  await world.ctl(update);
  expect(world.read()).toEqual(later);
});

test("an update before its host has reported does not hide a later directory", async () => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe", "service create --name db box");
  const snapshot = world.swarm.save();
  await world.ctl("service update db --volume /s/b:/a");
  world.write("second");
  const host = world.list()[0]?.host;
  await world.wait(5000);
  await world.do(`power-off ${host}`);
  world.swarm.restore(snapshot);
  await world.ctl("service update -d db --env A=1");
  await world.do(`power-on ${host}`);
  await world.wait(60_000);
  expect(world.list()).toEqual([]);
  await world.ctl("service update db --force --accept-risk drop:db:/s/b");
  await world.crash();
  expect(world.list()).toHaveLength(1);
});

test.each([
  { kind: "a known directory", first: "/s/a", second: "/s/b" },
  { kind: "a known volume", first: "one", second: "two" },
])("an update before its host has reported does not hide $kind", async ({ first, second }) => {
  const world = new AnonymousWorld();
  const mount = (it: string) => `service update db --volume ${it}:/a --accept-risk drop:db:/a`;
  await world.ctl("cluster update --defaults safe");
  await world.ctl(`service create --name db --volume ${second}:/a box`);
  world.write("first");
  await world.ctl(mount(first));
  const earlier = world.write("earlier");
  await world.wait(5000);
  const snapshot = world.swarm.save();
  await world.ctl(mount(second));
  world.write("later");
  const host = world.list()[0]?.host;
  await world.wait(5000);
  await world.do(`power-off ${host}`);
  world.swarm.restore(snapshot);
  await world.ctl("service update -d db --env A=1");
  await world.do(`power-on ${host}`);
  await world.wait(60_000);
  expect(world.read()).toEqual([]);
  await world.ctl(`service update db --force --accept-risk drop:db:${second}`);
  await world.crash();
  expect(world.read()).toEqual(earlier);
});

test("a replica waits if it has since written to a directory on another node", async () => {
  const world = new AnonymousWorld();
  const on = (host: string) => `node.hostname==${host}`;
  await world.ctl("cluster update --defaults safe");
  await world.ctl(`service create --name db --constraint ${on("h1")} box`);
  const snapshot = world.swarm.save();
  await world.ctl(
    `service update db --constraint-rm ${on("h1")} --constraint-add ${on("h2")} --volume /s/b:/a`,
  );
  world.write("later");
  await world.wait(5000);
  world.swarm.restore(snapshot);
  for (const { node } of world.hosts) node.restart();
  await world.crash();
  expect(world.list()).toEqual([]);
});

test("a node that has had nothing of a service neither stops nor holds its slot", async () => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe", "service create --name db box");
  const [{ task }] = world.list();
  const other = world.view.find("node", { by: "all" }).find(({ id }) => id !== task.nodeId);
  const targets = { "/srv/x": "/a" };
  const report = { createdAt: Infinity, service: "db", slot: 1, targets, taskId: "unknown" };
  world.swarm.write((tx) => {
    const namesake = { ...report, serviceId: "of-another-swarm", subpaths: {} };
    return { ok: true, value: recordLaterData(tx, other.id, [namesake], 10) };
  });
  expect(world.view.get("task", task.id).status.state).toBe("RUNNING");
  await world.crash();
  expect(world.list()).toHaveLength(1);
});

test("each node's report stops only its own task of a global service", async () => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe", "service create --name db --mode global box");
  const tasks = world.list().map(({ task }) => task);
  const targets = { "/srv/x": "/a" };
  const report = { createdAt: Infinity, service: "db", slot: 0, targets, taskId: "unknown" };
  const states = world.swarm.scratch()((tx) => {
    const value = [0, 1, 1].map((at) => [
      recordLaterData(tx, tasks[at].nodeId, [{ ...report, subpaths: {} }], 10),
      ...tasks.map(({ id }) => tx.get("task", id).status.state),
    ]);
    return { ok: true, value };
  });
  expect(states.value).toEqual([
    [true, "REJECTED", "RUNNING", "RUNNING"],
    [true, "REJECTED", "REJECTED", "RUNNING"],
    [false, "REJECTED", "REJECTED", "RUNNING"],
  ]);
});

test("an image's volume that is unmounted again gets a new date, which tells its tasks from a lost history's", async () => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe", "service create --name db store-a");
  world.write("row");
  const update = "--accept-risk drop:db:/a service update db";
  const findDate = () =>
    world.view
      .find("resource", { by: "all" })
      .find(({ annotations }) => annotations.name.includes("unmounted/db-anon"))?.meta.updatedAt;
  await world.ctl(`${update} --volume /srv/db:/a`);
  const first = findDate();
  await world.ctl(`${update} --mount-rm /a`, `${update} --volume /srv/db:/a`);
  expect(findDate().seconds).toBeGreaterThan(first.seconds);
});

async function moveDirectory(world: AnonymousWorld, host: string) {
  world.hosts.find(({ name }) => name === host).node.write("/s/a", world.read()[0]);
  await world.ctl(`service move db.1 ${host} --no-copy --accept-risk drop:db:/a`);
  const files = world.write(`on-${host}`);
  await world.wait(5000);
  return files;
}

test.each([
  { how: "move", isLater: true },
  { how: "move", isLater: false },
  { how: "move back", isLater: true },
  { how: "move to a host that is down", isLater: true },
  { how: "move, unknown to the first host, to one that is down", isLater: true },
  { how: "restore", isLater: true },
  { how: "move", isLater: true, end: "service move db.1 NODE --no-copy" },
  { how: "move", isLater: false, end: "--timeout 120s backup restore db --node NODE" },
])("a directory that has since changed hosts waits for a choice: %j", async (row) => {
  const { end = "volume choose /s/a --node NODE", how, isLater } = row;
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  await world.ctl("service create --name db --backup-method live --volume /s/a:/a box");
  world.write("first");
  await world.ctl("backup run db");
  const first = world.list()[0].host;
  const second = world.hosts.find(({ name }) => name !== first).name;
  const [from, to] = how === "move back" ? [second, first] : [first, second];
  const earlier = how === "move back" ? await moveDirectory(world, from) : world.read();
  const snapshot = world.swarm.save();
  const isUnknown = how.includes("unknown");
  if (isUnknown) {
    await world.do(`power-off ${from}`);
    await world.wait(40_000);
    world.hosts.find(({ name }) => name === to).node.write("/s/a", earlier[0]);
    await world.ctl(`service move db.1 ${to} --no-copy --accept-risk drop:db:/a`);
  } else if (how === "restore") await world.ctl(`backup restore db --node ${to}`);
  else await moveDirectory(world, to);
  const later = world.write("later");
  await world.wait(5000);
  if (how.endsWith("down")) await world.do(`power-off ${to}`);
  const stamp = { ...world.swarm.controlContext(), index: 1 };
  world.swarm.restore(prepareSnapshot(snapshot, stamp));
  if (isUnknown) await world.do(`power-on ${from}`);
  if (how.endsWith("down")) {
    while (world.view.find("node", { by: "all" }).every((it) => it.status.state !== "DOWN")) {
      expect(world.list()).toEqual([]);
      await world.wait(1000);
    }
    await world.wait(120_000);
    if (isUnknown) expect(world.read()).toEqual(earlier);
    else expect(world.list()).toEqual([]);
    await world.do(`power-on ${to}`);
  } else for (const { node } of world.hosts) node.restart();
  await world.wait(60_000);
  expect(world.list()).toEqual([]);
  const { stdout } = await world.run({ line: "task why db" });
  expect(stdout).toContain(`${from}, ${to} each have files`);
  const isForced = !isLater && end.includes("choose");
  await world.ctl(end.replace("NODE", isLater ? to : from) + (isForced ? " --force" : ""));
  expect(world.read()).toEqual(isLater ? later : earlier);
  for (const { node } of world.hosts) node.restart();
  await world.crash();
  expect(world.read()).toEqual(isLater ? later : earlier);
  expect(await world.ctl("volume ls --old")).toMatch(new RegExp(`/s/a .*${isLater ? from : to}`));
});

test("only the replica whose directory has moved waits for a host that is down, until the choice", async () => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  await world.ctl("service create --name db --volume /s/a:/a box");
  world.write("first");
  const from = world.list()[0].host;
  const to = world.hosts.find(({ name }) => name !== from).name;
  await world.wait(5000);
  await moveDirectory(world, to);
  await world.wait(35_000);
  await moveDirectory(world, from);
  await world.wait(35_000);
  // Neither host takes the return for a forgotten move.
  expect(world.list().map(({ host }) => host)).toEqual([from]);
  const returned = world.swarm.save();
  await world.do(`power-off ${to}`);
  const restore = async () => {
    world.swarm.restore(prepareSnapshot(returned, { ...world.swarm.controlContext(), index: 1 }));
    for (const { name, node } of world.hosts) if (name !== to) node.restart();
    await world.wait(180_000);
    return world.list().map(({ host }) => host);
  };
  expect(await restore()).toEqual([from]);
  await world.do(`power-on ${to}`);
  await world.wait(35_000);
  await moveDirectory(world, to);
  await world.wait(35_000);
  await world.do(`power-off ${to}`);
  expect(await restore()).toEqual([]);
  await world.ctl(`volume choose /s/a --node ${from} --force`);
  await world.wait(60_000);
  expect(world.list().map(({ host }) => host)).toEqual([from]);
});
