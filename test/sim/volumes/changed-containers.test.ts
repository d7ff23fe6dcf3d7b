// Data belongs to one container of a pod, and to one node of a global service. A change of either is compared too.

import { expect, test } from "vitest";
import { AnonymousWorld } from "./anonymous-world.ts";

const sidecar = (more: object) => ({ ...more, network_mode: "service:db" });
const protectData = "swarmkit.ts.protect-data";
const withVolume = (name: string) => ({ image: "box", volumes: [`${name}:/a`] });

async function start(services: object) {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  await world.deploy(services);
  return world;
}

test("a renamed sidecar loses its image's volume only with consent", async () => {
  const [db, side] = [{ image: "box" }, sidecar({ image: "store-a" })];
  const world = await start({ db, side });
  world.write("row", "@side:/a");
  await world.crash();
  const { exitCode, stderr } = await world.attempt({ db, other: side });
  expect(stderr).toMatch(/at \/a of sidecar side.*--accept-risk drop:shop_db:\/a/s);
  expect(exitCode).toBe(1);
});

test.each([
  ["stack rm -y shop", "stack deploy --resolve-image never shop"],
  ["service rm shop_db", "service create --name pg --volume shop_data:/a nested"],
])("after %s, a service with a new name lacks the image's volume", async (removal, line) => {
  const db = { image: "nested", volumes: ["data:/a"] };
  const world = await start({ db });
  world.write("row", "/a/db");
  await world.crash();
  await world.ctl(removal);
  const files = { "compose.yaml": JSON.stringify({ services: { pg: db }, volumes: { data: {} } }) };
  expect((await world.run({ line, files })).stderr).toMatch(/--accept-risk drop:\w+:\/a\/db/);
  await world.deploy({ db, second: { image: "nested" } });
});

test("two containers swap their data only with consent", async () => {
  const other = { image: "box", volumes: ["/srv/other:/a"] };
  const world = await start({ db: withVolume("data"), side: sidecar(other) });
  world.write("main");
  await world.crash();
  const swapped = await world.attempt({ db: other, side: sidecar(withVolume("data")) });
  expect(swapped.stderr).toContain("--accept-risk drop:shop_db:/a");
  await world.deploy({ db: withVolume("data"), renamed: sidecar(other) });
});

test("the advice for a sidecar's data does not name that of the main container", async () => {
  const [db, bound] = [withVolume("data"), (it: string) => sidecar(withVolume(`/srv/${it}`))];
  const world = await start({ db, side: bound("one") });
  world.write("main");
  world.write("side", "@side:/a");
  const { stderr } = await world.attempt({ db, side: bound("two") });
  expect(stderr).toContain("unless /srv/two already has them");
});

test("a removed stack comes back without its directory only with consent", async () => {
  const world = await start({ db: { image: "store-a", volumes: ["/srv/files:/a"] } });
  world.write("row");
  await world.crash();
  await world.ctl("stack rm -y shop");
  const { stderr } = await world.attempt({ db: { image: "store-a" } });
  expect(stderr).toContain("--accept-risk drop:shop_db:/a");
});

const elsewhere = { placement: { constraints: ["node.hostname==h3"] } };

test.each([
  ["--accept-risk drop:shop_db:/a", { volumes: ["data:/a", "/srv/new:/a/db"] }],
  ["--accept-risk split:shop_db:/a", { deploy: { mode: "global" } }],
  ["--accept-risk split:shop_db:/b", { deploy: { replicas: 2 }, volumes: ["data:/a:ro"] }],
  ["--accept-risk drop:shop_db:/a", { deploy: elsewhere }],
  ["may no longer run on h1", { deploy: { ...elsewhere, labels: { [protectData]: "false" } } }],
])("a removed stack's return is compared as an update: %s", async (expected, change) => {
  const db = { image: "moved", volumes: ["data:/a", "/a/cache"], tmpfs: ["/a/tmp"] };
  const world = await start({ db });
  expect([world.write("row"), world.write("row", "/b"), world.list()[0]?.host]).toContain("h1");
  await world.crash();
  await world.ctl("stack rm -y shop");
  await world.deploy({ db });
  await world.ctl("stack rm -y shop");
  expect((await world.attempt({ db: { ...db, ...change } })).stderr).toContain(expected);
});

test.each([
  ["drop:shop_pg:/a", { volumes: ["data:/a", "/srv/new:/a/db"] }],
  ["split:shop_pg:/a", { deploy: { mode: "global" } }],
])("a removed service that returns under another name has the risk %s", async (risk, change) => {
  const world = await start({ db: withVolume("data") });
  world.write("row");
  await world.ctl("stack rm -y shop");
  const { stderr } = await world.attempt({ pg: { ...withVolume("data"), ...change } });
  expect(stderr).toContain(`--accept-risk ${risk}`);
  await world.deploy({ pg: withVolume("data") });
  await world.deploy({ pg: withVolume("data"), more: withVolume("/srv/more") });
});

test("an unchanged service returns without a question, whatever has become of the others", async () => {
  const db = { image: "store-a", deploy: { replicas: 2 } };
  const world = await start({ db, other: { image: "store-a" } });
  world.write("row");
  await world.crash();
  await world.ctl("service scale shop_db=1");
  await world.deploy({ db, other: { image: "store-a" } });
  await world.ctl("stack rm -y shop");
  await world.deploy({ db });
  expect(world.read().map((it) => Object.keys(it ?? {}))).toEqual([["row"], ["row"]]);
});

test("a service that is renamed back is compared with its successor", async () => {
  const world = await start({ db: withVolume("data") });
  world.write("row");
  await world.ctl("stack rm -y shop");
  await world.deploy({ pg: { image: "box", volumes: ["data:/a", "/srv/up:/up"] } });
  world.write("upload", "/up");
  await world.crash();
  await world.ctl("stack rm -y shop");
  const { stderr } = await world.attempt({ db: withVolume("data") });
  expect(stderr).toContain("--accept-risk drop:shop_db:/up");
});

test("a renamed service continues the one whose data it mounts, with any image", async () => {
  const world = await start({ db: withVolume("data"), other: withVolume("/srv/other") });
  world.write("row");
  await world.crash();
  await world.ctl("stack rm -y shop");
  const { stderr } = await world.attempt({ pg: { image: "both", volumes: ["data:/typo"] } });
  expect(stderr).toContain("--accept-risk drop:shop_pg:/a");
  await world.deploy({ pg: withVolume("data") });
});

test("a failed deployment in between does not hide a dropped directory", async () => {
  const db = { image: "store-a", volumes: ["/srv/files:/a"] };
  const world = await start({ db });
  world.write("row");
  await world.ctl("stack rm -y shop");
  await world.deploy({ db: { ...db, image: "typo", deploy: { replicas: 0 } } });
  await world.ctl("stack rm -y shop");
  const { stderr } = await world.attempt({ db: { image: "store-a" } });
  expect(stderr).toContain("--accept-risk drop:shop_db:/a");
});

test("a running program loses its empty mount only with consent", async () => {
  const world = await start({ db: withVolume("data") });
  const { exitCode, stderr } = await world.attempt({ db: { image: "box" } });
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining("before it stops")]);
});

test("a corrected path gets one warning, whose advice keeps the image's volume", async () => {
  const world = await start({ db: { image: "store-a", volumes: ["data:/typo"] } });
  const files = world.write("row");
  const corrected = { db: { image: "store-a", volumes: ["data:/a"] } };
  const { exitCode, stderr } = await world.attempt(corrected);
  expect(stderr).toMatch(/shop_data would stay empty.*a name other than shop_data is enough/s);
  expect([exitCode, stderr.includes("drop:shop_db:/typo")]).toEqual([1, false]);
  expect(await world.deploy(corrected, { name: "other" })).not.toContain("no longer see");
  expect([world.list()[0]?.source, world.read()]).toEqual(["other", files]);
});

test("an empty volume gets another path without consent", async () => {
  const world = await start({ db: { image: "box", volumes: ["data:/typo"] } });
  expect(await world.deploy({ db: withVolume("data") })).not.toContain("no longer see");
});

test("a global service becomes a replicated one only when its copy is known", async () => {
  const world = await start({ db: { ...withVolume("data"), deploy: { mode: "global" } } });
  const [, files] = world.write("row");
  await world.crash();
  const [taskIds, [, second]] = [world.taskIds, world.list()];
  const refused = await world.attempt({ db: withVolume("data") });
  expect(refused.stderr).toMatch(/different data.*constraint.*--accept-risk drop:shop_db:\/a/s);
  expect(world.taskIds).toEqual(taskIds);
  const placement = { constraints: [`node.hostname==${second?.host}`] };
  const services = { db: { ...withVolume("data"), deploy: { placement } } };
  const { exitCode, stderr } = await world.run({
    line: "stack deploy --resolve-image never --accept-risk drop:shop_db:/a shop",
    files: { "compose.yaml": JSON.stringify({ services, volumes: { data: {} } }) },
  });
  expect(exitCode, stderr).toBe(0);
  expect(world.read()).toEqual([files]);
});

test("a removed stack's return is not asked about a directory that it had given up before", async () => {
  const world = await start({ db: { image: "box", volumes: ["/srv/files:/a"] } });
  world.write("row");
  await world.crash();
  await world.ctl(
    "service update shop_db --volume shop_data:/a --accept-risk drop:shop_db:/a",
    "stack rm -y shop",
  );
  expect(await world.deploy({ db: withVolume("data") })).not.toContain("/srv/files");
});

test("a removed stack returns without a question after its inner volume has been removed", async () => {
  const db = { image: "box", volumes: ["/srv/files:/a", "data:/a/cache"] };
  const world = await start({ db });
  world.write("row");
  await world.crash();
  await world.ctl("stack rm -y shop", "volume rm --force --node h1 shop_data");
  world.repository.changeLeader();
  await world.wait(5000);
  expect(await world.deploy({ db })).not.toContain("hides");
});

const reader = { image: "store-a", volumes: ["data:/a:ro", "/srv/files:/b:ro"] };

test.each([
  ["--accept-risk drop:shop_db:/a", { volumes: ["/srv/new:/a", "/srv/files:/b"] }],
  ["--accept-risk drop:shop_db:/b", { volumes: ["data:/a"] }],
  ["--accept-risk drop:shop_db:/b", { volumes: ["data:/a", "/srv/files/part:/b"] }],
  [
    "--accept-risk drop:shop_db:/b",
    { volumes: ["data:/a"], deploy: { labels: { [protectData]: "false" } } },
  ],
])(
  "a reader does not stand for the writer that returns without its data: %s",
  async (expected, change) => {
    const db = { image: "box", volumes: ["data:/a", "/srv/files:/b"] };
    const world = await start({ db });
    world.write("row");
    world.write("row", "/b");
    await world.crash();
    await world.ctl("stack rm -y shop");
    expect((await world.attempt({ db: { ...db, ...change }, reader })).stderr).toContain(expected);
  },
);

test("a service that has returned without its directory is not asked again", async () => {
  const world = new AnonymousWorld();
  await world.ctl(
    "cluster update --defaults safe",
    "service create --name db --bind /srv/files:/a box",
  );
  world.write("row");
  await world.crash();
  await world.ctl("service rm db", "service create --name db --accept-risk drop:db:/srv/files box");
  expect(await world.ctl("service rm db", "service create --name db box")).not.toContain("/srv");
});

test.each([
  ["data:/a", { driver_opts: { type: "none", o: "bind", device: "/srv/files" } }],
  ["/srv/files/:/a", {}],
])("a removed stack returns unchanged without a question: %s", async (volume, data) => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  for (const { node } of world.hosts) node.write("/srv/files", {});
  const db = { image: "box", volumes: [volume] };
  await world.deploy({ db }, data);
  const files = world.write("row");
  await world.crash();
  await world.ctl("stack rm -y shop");
  await world.deploy({ db }, data);
  expect(world.read()).toEqual(files);
});

test("the switch needs consent while a node cannot tell its tasks' volumes", async () => {
  const world = new AnonymousWorld();
  await world.ctl("service create -d --name db store-a");
  await world.do(`power-off ${world.list()[0].host}`);
  const { exitCode, stderr } = await world.run({ line: "cluster update --defaults safe" });
  expect(stderr).toContain("did not answer, so db may fail over");
  expect(exitCode).toBe(1);
});

test("a scale says that each replica gets its own volume, even if that is still empty", async () => {
  const world = await start({ db: { image: "store-a" } });
  expect(await world.ctl("service scale shop_db=2")).toContain("will not have the same data");
});
