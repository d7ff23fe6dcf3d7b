// A snapshot brings back the image of its time, which must not start unasked on what a later image has written.

import { expect, test } from "vitest";
import { laterImageRecords } from "../../../packages/spec/src/local-data/later-images.ts";
import { findResources } from "../../../packages/spec/src/swarm-state.ts";
import { AnonymousWorld } from "./anonymous-world.ts";

const listImages = (world: AnonymousWorld) =>
  world.list().map(({ task }) => task.spec.container.image);

const listWaits = (world: AnonymousWorld) =>
  findResources(world.view, laterImageRecords).filter((it) => laterImageRecords.read(it).staleSpec);

async function restoreAfter(create: string, ...lost: readonly string[]) {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe", `service create --name db ${create}`);
  world.write("first");
  await world.wait(5000);
  const snapshot = world.swarm.save();
  await world.ctl(...lost);
  const later = world.write("later");
  await world.wait(5000);
  world.swarm.restore(snapshot);
  for (const { node } of world.hosts) node.restart();
  await world.wait(30_000);
  return { later, world };
}

const volume = "--volume data:/a box:1";
const release = "service update db --image box:2";

test.each([volume, "--volume /s/a:/a box:1", `--mode global ${volume}`])(
  "with %s, the replica waits, and the advised command starts it on its data",
  async (create) => {
    const { later, world } = await restoreAfter(create, release);
    expect(listImages(world)).toEqual([]);
    const { stdout } = await world.run({ line: "task why db" });
    const [, advised] = /'swarmctl (service update --image .*?)'/.exec(stdout);
    await world.ctl(advised);
    expect(new Set(listImages(world))).toEqual(new Set(["box:2"]));
    expect(world.read()).toEqual(later);
    expect(listWaits(world)).toEqual([]);
  },
);

test("only consent starts the earlier image", async () => {
  const { world } = await restoreAfter(volume, release);
  await world.ctl("service update -d db --replicas 0", "service update -d db --replicas 1");
  await world.ctl("service update -d db --env A=1");
  for (const line of ["service update db --force", "service update db --image box:1.5"])
    expect((await world.run({ line })).stderr).toContain("--accept-risk downgrade:db:data");
  await world.wait(40_000);
  expect(listImages(world)).toEqual([]);
  const { stdout } = await world.run({ line: "task why db" });
  await world.ctl(/'swarmctl (service update --force .*?)'/.exec(stdout)[1]);
  await world.wait(40_000);
  expect(listImages(world)).toEqual(["box:1"]);
});

const toServices = (image: string) => ({ db: { image, volumes: ["data:/a"] } });

async function restoreStack() {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  await world.deploy(toServices("box:1"));
  world.write("first");
  await world.wait(5000);
  const snapshot = world.swarm.save();
  await world.deploy(toServices("box:2"));
  await world.wait(5000);
  world.swarm.restore(snapshot);
  for (const { node } of world.hosts) node.restart();
  await world.wait(30_000);
  return world;
}

test("after a removal, only the later image returns without consent", async () => {
  const world = await restoreStack();
  await world.ctl("stack rm shop");
  const { stderr } = await world.attempt(toServices("box:1"));
  expect(stderr).toContain("--accept-risk downgrade:shop_db:shop_data");
  await world.deploy(toServices("box:2"));
  expect(listImages(world)).toEqual(["box:2"]);
  expect(listWaits(world)).toEqual([]);
});

test.each([
  ["with consent", [], "--accept-risk downgrade:db:data --name db"],
  ["once the volume is gone", ["volume rm --force --node h1 data"], "--name db"],
])("after a removal, the earlier image starts %s", async (_, lines, flags) => {
  const { world } = await restoreAfter(volume, release);
  await world.ctl("service rm db", ...lines, `service create ${flags} ${volume}`);
  expect(listImages(world)).toEqual(["box:1"]);
  expect(listWaits(world)).toEqual([]);
});

test.each([
  ["its image is the same", volume, ["service update db --env A=1"]],
  ["the release was undone", volume, [release, "service update db --image box:1"]],
  ["its volume is scratch", `--label swarmkit.ts.mounts=/a=scratch ${volume}`, [release]],
])("a replica starts if %s", async (_, create, lost) => {
  const { world } = await restoreAfter(create, ...lost);
  expect(listImages(world)).toEqual(["box:1"]);
});

test("without a restore, a replica that was scaled away starts with any image", async () => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe", `service create --name db ${volume}`);
  world.write("first");
  await world.ctl("service scale db=0", release);
  for (const { node } of world.hosts) node.restart();
  await world.wait(40_000);
  await world.ctl("service scale db=1");
  expect(listImages(world)).toEqual(["box:2"]);
});

test("the replica keeps waiting while a hook holds the later image", async () => {
  const { world } = await restoreAfter(volume, release);
  const started = new Set<string>();
  const { onStep } = world;
  world.onStep = () => {
    onStep();
    for (const { spec, status } of world.view.find("task", { by: "all" }))
      if (status.state === "RUNNING") started.add(spec.container.image);
  };
  await world.ctl("service update -d db --image box:2 --pre-deploy migrate");
  await world.wait(60_000);
  expect([...started]).toEqual(["box:2"]);
  expect(listImages(world)).toEqual(["box:2"]);
  expect(listWaits(world)).toEqual([]);
});

test("a restart warns once of the risk that it has accepted", async () => {
  const world = await restoreStack();
  const output = await world.ctl("restart -p shop --accept-risk downgrade:shop_db:shop_data");
  expect(output.match(/may be unable to read/g)).toHaveLength(1);
});

test("a restore on a host that has rejoined does not warn of its former node", async () => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  await world.ctl(`service create --name db --backup-method live ${volume}`);
  world.write("first");
  await world.ctl("backup run db");
  await world.do(`rejoin ${world.list()[0].host}`);
  await world.wait(40_000);
  expect(await world.ctl("backup restore db")).not.toContain("may keep using");
});

test("the task that the wait has stopped does not count as a failure", async () => {
  const { world } = await restoreAfter(volume, release);
  expect((await world.run({ line: "task why db" })).stdout).not.toContain("task failed");
});
