// A replica that reads a host path to which no service writes runs on any node that has files there.

import { expect, test } from "vitest";
import { listDirectories } from "../../../packages/spec/src/local-data/read-model/directory-locator.ts";
import { AnonymousWorld } from "./anonymous-world.ts";

const path = "/srv/conf";
const web = (mount: string, replicas = 1) => ({
  web: { image: "box", volumes: [mount], deploy: { replicas } },
});

async function start(): Promise<AnonymousWorld> {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  for (const { node } of world.hosts) node.write(path, { file: "1" });
  return world;
}

const listHosts = (world: AnonymousWorld) => world.list().map(({ host }) => host);
const drain = (host: string) => `node update --availability drain ${host}`;

test.each(["drained", "down"])("a reader leaves a node that is %s", async (fate) => {
  const world = await start();
  await world.deploy(web(`${path}:/a:ro`));
  const [own] = listHosts(world);
  await (fate === "down" ? world.do(`power-off ${own}`) : world.ctl(drain(own)));
  await world.wait(fate === "down" ? 45_000 : 5000);
  expect(listHosts(world).filter((it) => it !== own)).toHaveLength(1);
});

test("a reader waits for the node on which a removed service has written", async () => {
  const world = await start();
  const constraint = "--constraint node.hostname==h1";
  await world.ctl(`service create --name bot ${constraint} --bind ${path}:/b store`);
  await world.deploy(web(`${path}:/a:ro`));
  await world.ctl("service rm bot", drain("h1"));
  await world.wait(5000);
  expect(listHosts(world)).toEqual([]);
});

test("readers can be rebalanced", async () => {
  const world = await start();
  await world.ctl(drain("h2"), drain("h3"));
  await world.deploy(web(`${path}:/a:ro`, 3));
  await world.ctl("node activate h2", "node activate h3", "service rebalance shop_web");
  expect(listHosts(world).sort()).toEqual(["h1", "h2", "h3"]);
});

test("only the paths of the present and the previous release have records", async () => {
  const world = await start();
  for (const release of ["/srv/1", "/srv/2", "/srv/3", "/srv/4"]) {
    for (const { node } of world.hosts) node.write(release, { file: "1" });
    await world.deploy(web(`${release}:/a:ro`));
  }
  expect(listDirectories(world.view).map((it) => it.path)).toEqual(["/srv/3", "/srv/4"]);
});

async function startOnOneNode(): Promise<AnonymousWorld> {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  world.hosts.find(({ name }) => name === "h2").node.write(path, { file: "1" });
  await world.deploy(web(`${path}:/a:ro`));
  return world;
}

test("a drain warns about a reader of files that only its node has", async () => {
  const world = await startOnOneNode();
  expect(await world.ctl(drain("h2"))).toContain("shop_web.1 is bound to h2, so it stops");
});

test("a drain that moves volumes keeps that reader running, and fails", async () => {
  const world = await startOnOneNode();
  const { taskIds } = world;
  const { exitCode, stderr } = await world.run({ line: "node drain h2 --move-volumes --wait" });
  expect(stderr).toContain(`shop_web.1 needs ${path} on h2`);
  expect(stderr).toContain("was not moved");
  expect([exitCode > 0, world.taskIds]).toEqual([true, taskIds]);
  world.hosts.find(({ name }) => name === "h3").node.write(path, { file: "1" });
  await world.ctl("service move shop_web.1 h3 --no-copy");
  expect(listHosts(world)).toEqual(["h3"]);
});

test("a reader of files that other nodes have is no obstacle to a drain", async () => {
  const world = await start();
  await world.deploy(web(`${path}:/a:ro`));
  const [own] = listHosts(world);
  expect(await world.ctl(`node drain ${own} --move-volumes --wait`)).not.toContain("Warning");
  await world.wait(5000);
  expect(listHosts(world)).toHaveLength(1);
});

test("a node's removal does not warn about a path that was only read", async () => {
  const world = await startOnOneNode();
  expect(await world.ctl("node rm --force h2")).not.toContain("still has directories");
});

test.each(["docker", "safe"])(
  "with %s defaults, it warns about a project's files that were only read",
  async (defaults) => {
    const world = new AnonymousWorld();
    await world.ctl(`cluster update --defaults ${defaults}`);
    await world.deploy(web("./media:/a:ro"));
    const [home] = listHosts(world);
    const { stderr } = await world.run({ line: `node rm --force ${home}` });
    expect(stderr).toContain("still has directories");
  },
);
