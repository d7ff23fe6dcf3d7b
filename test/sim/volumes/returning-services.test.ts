// A removed service that returns is told about the data that it lacks, and a new service is not taken for it.

import { expect, test } from "vitest";
import { readFindings } from "../../../packages/spec/src/admission/index.ts";
import { AnonymousWorld } from "./anonymous-world.ts";

const named = { image: "box", volumes: ["data:/a"] };
const global = { deploy: { mode: "global", placement: { constraints: ["node.hostname==h2"] } } };
const toFiles = (services: object) => ({
  "compose.yaml": JSON.stringify({ services, volumes: { data: {}, other: {} } }),
});
const deploy = (world: AnonymousWorld, services: object, flags = "") =>
  world.run({ line: `stack deploy --resolve-image never ${flags} shop`, files: toFiles(services) });

async function start(services: object, defaults = "safe") {
  const world = new AnonymousWorld();
  await world.ctl(`cluster update --defaults ${defaults}`);
  await world.deploy(services);
  world.write("row");
  await world.list()[0].node.report();
  return { ...world.list()[0], world };
}

async function vanish(db: object, defaults = "safe") {
  const { node, source, world } = await start({ db }, defaults);
  await world.ctl("stack rm -y shop");
  node.remove(source);
  await node.report();
  await world.do("new-leader");
  await world.wait(5000);
  return world;
}

test.each([named, { image: "store-a" }, { ...named, ...global }])(
  "%j returns without the volume that has vanished only with consent",
  async (db) => {
    const world = await vanish(db);
    const { exitCode, stderr } = await deploy(world, { db });
    expect(stderr).toMatch(/has disappeared from h\d.*--accept-risk drop:shop_db:\/a/s);
    expect(exitCode).toBe(1);
    expect((await deploy(world, { db }, "--accept-risk drop:shop_db:/a")).exitCode).toBe(0);
    expect(world.read()).toEqual([{}]);
    await world.ctl("stack rm -y shop");
    await world.deploy({ db });
  },
);

test("with Docker's defaults, a vanished volume is created again", async () => {
  expect(await (await vanish(named, "docker")).deploy({ db: named })).not.toContain("disappeared");
});

test("a service that returns while its node is down waits if that node has lost the volume", async () => {
  const { host, node, source, world } = await start({ db: named });
  await world.ctl("stack rm -y shop");
  await world.do(`power-off ${host}`);
  node.remove(source);
  await deploy(world, { db: named }, "-d");
  await world.do(`power-on ${host}`);
  await world.wait(60_000);
  expect(world.read()).toEqual([]);
  expect(await world.ctl("task why shop_db")).toContain("volume choose");
  await world.ctl(`volume choose ${source} --node ${host} --force`);
  await world.wait(60_000);
  expect(world.read()).toEqual([{}]);
});

test("a service does not return without the directory that has vanished", async () => {
  const db = { image: "box", volumes: ["/srv/files:/a"] };
  const world = await vanish(db);
  await deploy(world, { db }, "-d");
  await world.wait(30_000);
  expect(world.read()).toEqual([]);
});

test.each([named, { image: "store-a" }])("%j starts afresh after 'volume rm'", async (db) => {
  const { host, source, world } = await start({ db });
  await world.ctl("stack rm -y shop", `volume rm --force --node ${host} ${source}`);
  expect(await world.deploy({ db })).not.toContain("disappeared");
  expect(world.read()).toEqual([{}]);
});

test("a global service returns with an image that may lack its VOLUME only with consent", async () => {
  const { world } = await start({ db: { image: "store-a", ...global } });
  await world.ctl("stack rm -y shop");
  const { stderr } = await world.attempt({ db: { image: "box", ...global } });
  expect(stderr).toContain("--accept-risk drop:shop_db:/a");
  await world.deploy({ db: { image: "store-a:2", ...global } });
});

test.each([
  ["safe", true],
  ["docker", false],
])("with %s defaults, a Docker client that may rename a service is warned: %s", async (...args) => {
  const { world } = await start({ db: named }, args[0]);
  const [{ spec }] = world.view.find("service", { by: "all" });
  const renamed = JSON.parse(JSON.stringify(spec).replace(/shop_d(b|ata)/g, "shop_new"));
  const response = await world.connect().call("CreateService", { spec: renamed });
  const found = readFindings(response).filter(({ remedy }) => remedy.includes("replaces shop_db"));
  expect(found.map(({ severity }) => severity)).toEqual(args[1] ? ["warning"] : []);
});

test("swarmctl tells a rename from a second service with the same image", async () => {
  const { world } = await start({ db: named });
  const pg = { image: "box", volumes: ["other:/a"] };
  expect((await deploy(world, { pg })).stderr).toContain("--accept-risk drop:shop_pg:/a");
  const { exitCode, stderr } = await deploy(world, { db: named, pg });
  expect([exitCode, stderr.includes("replaces")], stderr).toEqual([0, false]);
});

test.each(["", "-d"])("a later service may have the image of a pruned one (%s)", async (flag) => {
  const web = { image: "app" };
  const { world } = await start({ db: named, web });
  expect((await deploy(world, { web }, `--prune --yes ${flag}`)).exitCode).toBe(0);
  await world.wait(120_000);
  const other = { image: "box", volumes: ["other:/a"] };
  expect((await deploy(world, { db: other, web })).stderr).toContain("drop:shop_db:/a");
  const { exitCode, stderr } = await deploy(world, { queue: other, tool: { image: "box" }, web });
  expect(exitCode, stderr).toBe(0);
});

test("the advice after a rolled-back copy into a named volume leads to the newest files", async () => {
  const { host, world } = await start({ db: { image: "store-a" } });
  const db = { image: "store-a", volumes: ["data:/a"] };
  await world.deploy({ db });
  await world.ctl("service rollback shop_db --accept-risk drop:shop_db:/a");
  const files = world.write("later");
  const { stderr } = await world.attempt({ db });
  const removal = `volume rm --force --node ${host} shop_data`;
  expect(stderr).toContain(removal);
  await world.ctl(removal);
  await world.deploy({ db });
  expect(world.read()).toEqual(files);
});
