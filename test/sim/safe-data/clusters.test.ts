// What one label gives the members of a cluster, and what a replica's identity survives. `identity-oracle.ts` watches too.
import { expect, test } from "vitest";
import { identityRecords } from "../../../packages/spec/src/clusters/index.ts";
import { findRecord } from "../../../packages/spec/src/swarm-state.ts";
import { dnsNamesOf } from "../../../packages/swarmd/src/core/model/networks/task-dns-names.ts";
import { addressOf } from "../volumes/stack-steps.ts";
import { member, node, safeWorld, World, withoutAddress } from "./cluster-world.ts";

test("members get predictable names and their own volumes, under Docker's defaults too", async () => {
  const world = new World(1);
  const services = { mq: member(2), zoo_a: member() };
  await world.deploy(services);
  const first = world.identities();
  expect(first.map(withoutAddress)).toEqual([
    "mq-1 shop_data-mq-1",
    "mq-2 shop_data-mq-2",
    "zoo-a-1 shop_data-zoo_a-1",
  ]);
  expect(await world.deploy(services)).not.toContain("Updating");
  await world.ctl("service update --force shop_mq");
  expect(world.identities()).toEqual(first);
});

test("a stack that is removed and deployed again has its addresses, although another stack came first", async () => {
  const world = await safeWorld();
  await world.deploy({ mq: member(3) });
  const first = world.identities();
  await world.ctl("stack rm shop");
  await world.deploy({ web: { image: "box" } }, "blog");
  await world.deploy({ api: { image: "box", deploy: { replicas: 5 } }, mq: member(3) });
  expect(world.identities().filter((it) => it.startsWith("mq-"))).toEqual(first);
});

test("adding and removing the label gives no replica other data or another name", async () => {
  const world = await safeWorld();
  const plain = { ...member(), deploy: {} };
  await world.deploy({ db: plain });
  const [first] = world.identities();
  expect(withoutAddress(first)).toBe("shop-db-1 shop_data");
  await world.deploy({ db: member() });
  expect(dnsNamesOf(world.running()[0], node)).toContain("db-1");
  await world.ctl("service update --force shop_db");
  expect(world.identities()).toEqual([first]);
  await world.ctl("stack rm shop");
  await world.deploy({ db: member() });
  expect(world.identities()).toEqual([first]);

  await world.deploy({ db: member() }, "new");
  const own = world.identities();
  await world.deploy({ db: { ...plain, environment: { A: "1" } } }, "new");
  expect(world.identities()).toEqual(own);
});

test("switching the defaults keeps a replica's hostname, in both directions", async () => {
  const world = new World(1);
  await world.deploy({ db: { ...member(), deploy: {} } });
  const [{ id, networks }] = world.running();
  await world.ctl("cluster update --defaults safe");
  await world.ctl("service update --force shop_db");
  expect(world.identities()).toEqual([`${id.slice(0, 12)} ${networks[0].addresses[0]} shop_data`]);
  await world.ctl("cluster update --defaults docker");
  await world.ctl("service update --force shop_db");
  expect(world.running()[0].spec.container.hostname).toBe(id.slice(0, 12));
  expect(await world.ctl("stack rm shop")).toContain(`hostname: "${id.slice(0, 12)}"`);
});

test.each([
  ["has no data", { volumes: [] }],
  ["mounts the engine's socket", { volumes: ["data:/a", "/var/run/docker.sock:/s"] }],
  ["declines", { deploy: { labels: { "swarmkit.ts.keep-identity": "false" } } }],
  ["shares its data", { deploy: { labels: { "swarmkit.ts.mounts": "/a=shared" } } }],
])("a service that %s keeps no identity", async (_, more) => {
  const world = await safeWorld();
  for (const host of world.hosts) host.node.write("/var/run/docker.sock", { socket: "" });
  await world.deploy({ db: { ...member(), deploy: {}, ...more } });
  const [first] = world.identities();
  await world.ctl("service update --force shop_db");
  expect([first, ...world.identities()].map((it) => it[0])).toEqual(["-", "-"]);
  expect(world.identities()).not.toEqual([first]);
});

test("a lost node's task gives up its address to the one that replaces it, and is not taken back", async () => {
  const world = await safeWorld();
  const labels = { "swarmkit.ts.keep-identity": "true" };
  await world.deploy({ web: { image: "box", deploy: { labels } } });
  const [[old], first] = [world.running(), world.identities()];
  const host = world.hostOf(old.nodeId);
  host.agent.isCutOff = true;
  await world.wait(60_000);
  expect(world.identities()).toEqual(first);
  expect(world.view.get("task", old.id).annotations.labels).toMatchObject({
    "swarmkit.ts.kept-addresses": "standby",
  });
  host.agent.isCutOff = false;
  await world.wait(30_000);
  expect(world.identities()).toEqual(first);
  expect(world.running()[0].nodeId).not.toBe(old.nodeId);
});

test("a task that its engine neither starts nor stops gives up its address too", async () => {
  const world = await safeWorld();
  await world.deploy({ web: member(1, {}, { volumes: [] }) });
  const [[old], first] = [world.running(), world.identities()];
  const { agent } = world.hostOf(old.nodeId);
  const { enter } = agent;
  agent.enter = (task, state) => (task.id === old.id ? enter(task, state) : new Promise(() => {}));
  await world.ctl("service update -d --force shop_web");
  await world.wait(5000);
  world.swarm.write((tx) => {
    const hung = structuredClone(tx.get("node", old.nodeId));
    hung.description.engine.labels["swarmkit.ts.fault.engine-hung"] = "";
    return tx.update("node", hung);
  });
  await world.wait(600_000);
  const next = world.running().find(({ id }) => id !== old.id);
  expect(first[0]).toContain(` ${next?.networks[0].addresses[0]} `);
});

test("a replica that has once kept its identity can move with start-first", async () => {
  const world = await safeWorld();
  await world.ctl("network create --driver overlay back");
  const create = "service create --name web --network back --update-order start-first";
  await world.ctl(`${create} --keep-identity box`);
  await world.ctl("service update web --label-rm swarmkit.ts.keep-identity");
  await world.ctl("service move web.1 h3");
  expect(world.running().map(({ nodeId }) => world.hostOf(nodeId).name)).toEqual(["h3"]);
});

test("a drain stops both members of its host, but only while the others are a healthy majority", async () => {
  const world = await safeWorld();
  await world.deploy({ redis: member(6) });
  await world.do("power-off h2");
  await world.wait(60_000);
  await world.ctl("node drain h1");
  await world.wait(900_000);
  expect(world.running()).toHaveLength(4);
  await world.do("power-on h2");
  await world.ctl("node drain h1 --wait");
  expect(
    world
      .running()
      .map(({ nodeId }) => world.hostOf(nodeId).name)
      .sort(),
  ).toEqual(["h2", "h2", "h3", "h3"]);
});

test("a volume that another service mounts too is refused, with advice that shares no member's data", async () => {
  const world = await safeWorld();
  const setup = { image: "setup", volumes: ["data:/certs"] };
  const refused = await world.deploy({ es: member(), setup }, "shop", 1);
  expect(refused).toMatch(/^(?!.*=shared;).*name: shop_data-es-1.*read-only in the members/s);
  await world.deploy({ es: member(1, {}, { volumes: ["data:/a:ro"] }), setup });

  await world.deploy({ mq: member(2) }, "new");
  const dump = { image: "dump", volumes: ["data:/source:ro"] };
  expect(await world.deploy({ mq: member(2), dump }, "new", 1)).not.toContain("in the members");
  const services = { mq: member(2), dump: { ...dump, volumes: ["first:/source:ro"] } };
  const file = { services, volumes: { data: {}, first: { name: "new_data-mq-1" } } };
  await world.ctl("stack deploy --resolve-image never new", {
    "compose.yaml": JSON.stringify(file),
  });
  expect(world.identities().map((it) => it.split(" ")[2])).toEqual([
    "new_data-mq-1",
    "new_data-mq-1",
    "new_data-mq-2",
    "shop_data",
    "shop_data",
  ]);
});

test.each(["./data", "/srv/files"])(
  "a replica whose data is in %s keeps its identity",
  async (path) => {
    const world = await safeWorld();
    const files = {
      "compose.yaml": JSON.stringify({
        services: { db: { image: "box", volumes: [`${path}:/a`] } },
      }),
    };
    const checkout = { dir: "/srv/shop", hostname: "h1", addresses: [addressOf("h1")] };
    await world.run({ line: "stack deploy --resolve-image never shop", files, checkout });
    const first = world.identities();
    await world.ctl("service update --force shop_db");
    expect([first[0].split(" ")[0], world.identities()]).toEqual(["shop-db-1", first]);
  },
);

test("an identity follows its data to another service name and another stack", async () => {
  const world = await safeWorld();
  const deploy = (stack: string, name: string) => {
    const file = {
      services: { [name]: { ...member(), deploy: {} } },
      volumes: { data: { name: "q" } },
    };
    const line = `stack deploy --prune --resolve-image never ${stack}`;
    return world.ctl(line, { "compose.yaml": JSON.stringify(file) });
  };
  await deploy("shop", "mq");
  const first = world.identities();
  for (const name of ["broker", "mq"]) {
    await deploy("shop", name);
    expect(world.identities()).toEqual(first);
  }
  await world.ctl("stack rm shop");
  await deploy("store", "mq");
  expect(world.identities().map(withoutAddress)).toEqual(["shop-mq-1 q"]);
});

test("a server grows into a cluster by following the advice", async () => {
  const world = await safeWorld();
  await world.deploy({ mq: { ...member(), deploy: {} } });
  world.work(true);
  const refused = await world.deploy({ mq: member(3) }, "shop", 1);
  expect(refused).toMatch(/^(?!.*=shared;).*as a second service with the label/s);
  const services = { mq: member(), more: member(2, {}, { volumes: ["more:/a"] }) };
  const files = { "compose.yaml": JSON.stringify({ services, volumes: { data: {}, more: {} } }) };
  await world.ctl("stack deploy --resolve-image never shop", files);
  expect(world.identities().map(withoutAddress)).toEqual([
    "more-1 shop_more-more-1",
    "more-2 shop_more-more-2",
    "shop-mq-1 shop_data",
  ]);
});

test("a member that is scaled to zero counts as down", async () => {
  const world = await safeWorld();
  await world.deploy({ zoo1: member(), zoo2: member(), zoo3: member() });
  await world.ctl("service scale shop_zoo2=0");
  const before = world.running().map(({ id }) => id);
  expect(await world.ctl("service update --force shop_zoo1", {}, 7)).toContain("shop_zoo2.1");
  expect(world.running().map(({ id }) => id)).toEqual(before);
  await world.ctl("service scale shop_zoo2=1");
  await world.wait(60_000);
  expect(world.running()[0].id).not.toBe(before[0]);
});

test("a stack that has only a scratch directory in common with a removed one does not replace it", async () => {
  const world = await safeWorld();
  const labels = { "swarmkit.ts.mounts": "/a=scratch" };
  const cli = { image: "box", volumes: ["/srv/files:/a"], deploy: { labels } };
  await world.deploy({ cli: { ...cli, volumes: [...cli.volumes, "/b"] }, db: member() }, "old");
  world.work(true);
  await world.ctl("stack rm old");
  await world.deploy({ cli, store: member() }, "new");
});

test("an update that waits for a replica without a node ends with the way to continue", async () => {
  const world = await safeWorld();
  await world.ctl("service create --name web --replicas 3 --replicas-max-per-node 1 box");
  await world.ctl("node drain h3 --wait");
  expect(await world.ctl("service update --force web", {}, 7)).toContain("--max-unavailable 2");
  await world.ctl("service update web --max-unavailable 2 -d");
  await world.wait(120_000);
  expect(world.running().map(({ spec }) => spec.forceUpdate)).toEqual([1, 1]);
});

test("a removed service keeps its identity while another one mounts part of its data", async () => {
  const world = await safeWorld();
  const files = "/srv/files:/b";
  const mq = { image: "box", volumes: ["data:/a", files] };
  world.hosts[0].node.write("/srv/files", { seed: "seed" });
  await world.deploy({ mq });
  const first = world.identities();
  await world.ctl("stack rm shop");
  await world.ctl("--accept-risk drop:blog_web:/a stack deploy --resolve-image never blog", {
    "compose.yaml": JSON.stringify({ services: { web: { image: "box", volumes: [files] } } }),
  });
  await world.ctl("stack rm blog");
  expect(findRecord(world.view, identityRecords, "shop_mq.1")).toBeDefined();
  await world.deploy({ mq });
  expect(world.identities()).toEqual(first);
});
