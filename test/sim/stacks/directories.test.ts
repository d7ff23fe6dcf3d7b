// Every task must see the directory that the first task saw.
import { expect, test } from "vitest";
import { homeRecords } from "../../../packages/spec/src/local-data/directories.ts";
import { writesLocalData } from "../../../packages/spec/src/local-data/local-volumes.ts";
import { reaches } from "../../../packages/spec/src/local-data/model.ts";
import { backupMethodPolicy } from "../../../packages/spec/src/policies/backup-policies.ts";
import { detectUnprotectedData } from "../../../packages/spec/src/problems/detect/detect-swarm.ts";
import { listUnsaved } from "../../../packages/swarmd/src/core/backups/saved-data.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { createPrng } from "../../../packages/swarmd/src/core/lib/prng.ts";
import { findHostData } from "../../../packages/swarmd/src/core/node-groups/protection.ts";
import {
  changeRecord,
  findRecord,
  removeRecord,
} from "../../../packages/swarmd/src/core/records/records.ts";
import { listSeeds } from "../../../packages/swarmd/src/testing/seeds.ts";
import { Share } from "../node/memory-files.ts";
import { colleague, Hosts, namesake, server, web } from "./directory-hosts.ts";
import { callAs } from "./user-calls.ts";

const spellings = [
  ["./data", "/srv/shop/data"],
  ["../data", "/srv/data"],
  [".", "/srv/shop"],
  ["~/data", "/users/node-2/data"],
  ["$PWD/data", "/srv/shop/data"],
  ["$HOME/data", "/users/node-2/data"],
  ["device", "/srv/shop/disk"],
] as const;

test.each(spellings.map((it, seed) => [...it, seed + 1] as const))(
  "%s stays %s through random events",
  async (source, path, seed) => {
    const hosts = new Hosts(seed);
    const random = createPrng(seed);
    const pick = <T>(items: readonly T[]): T => items[Math.floor(random() * items.length)] as T;
    const compose = (): string => `services:
  ${pick(["web", "app"])}: {image: 'web:${pick([1, 2])}', volumes: ['${source}:/data'], x-pre_deploy: {command: migrate}}
  proxy: {image: proxy, volumes: ['${source}:/site:ro', 'cache:/cache']}
  cache: {image: cache, volumes: ['cache:/cache']}
  seed: {image: seed, volumes: ['${source}:/data'], deploy: {mode: replicated-job}}
volumes: {cache: {}, device: {driver_opts: {type: none, o: bind, device: ./disk}}}`;
    const events = [
      () => hosts.ctl("stack rm shop"),
      () => hosts.swarm.changeLeader(),
      () => hosts.setPower("node-2", false).then(() => hosts.setPower("node-2", true)),
      // As if an earlier release had deployed the stack.
      () => hosts.swarm.write((tx) => succeed(removeRecord(tx, homeRecords, "shop"))),
    ];
    expect(await hosts.ctl("stack deploy", compose())).toContain("/srv/shop on node-2;");
    for (let step = 0; step < 8; step += 1) {
      await pick(events)();
      await hosts.wait(10_000);
      await hosts.ctl("stack deploy --prune", compose(), pick([server, colleague, namesake]));
      expect([...hosts.seen]).toEqual([`node-2:${path}`]);
      expect(hosts.runningOn).toEqual(["node-2", "node-2", "node-2"]);
    }
  },
);

test.each(listSeeds("1+1"))("tasks get the copy that was last in use (seed %i)", async (seed) => {
  const hosts = new Hosts(seed);
  const random = createPrng(seed);
  const pick = <T>(items: readonly T[]): T => items[Math.floor(random() * items.length)] as T;
  const path = "/srv/shop/data";
  const nodes = ["node-1", "node-2", "node-3"];
  let current = "node-2";
  await hosts.ctl("stack deploy", web("./data"));
  for (let step = 0; step < 10; step += 1) {
    await hosts.writeFiles(path);
    const way = pick(["constraint", "constraint", "home", "stay", "stay", "stay"]);
    const target = way === "stay" ? current : pick(nodes);
    if (way === "home" || random() < 0.3) await hosts.ctl("stack rm shop");
    const constraint = way === "constraint" ? `node.hostname==${target}` : "";
    const deploy = `deploy: {replicas: ${pick([1, 2])}, placement: {constraints: [${constraint}]}}`;
    const compose = web("./data", deploy).replace("web", pick(["web", "app", "site"]));
    const line = `stack deploy --prune${way === "home" ? ` --home ${target}` : ""}`;
    if (target !== current && hosts.listHostsWith(path).includes(target))
      expect(await hosts.ctl(line, compose, server, 1)).toContain(
        `last used in ${path} on ${current}\n`,
      );
    hosts.copyTo(target, path);
    hosts.seen.clear();
    await hosts.ctl(
      target === current ? line : `${line} --lenient`,
      compose,
      pick([server, colleague]),
    );
    current = target;
    expect([...hosts.seen].filter((it) => it !== `${current}:${path}`)).toEqual([]);
    expect([...new Set(hosts.runningOn)]).toEqual([current]);
  }
});

test("neither a rollback nor a new service returns to the home's outdated copy", async () => {
  const hosts = new Hosts();
  await hosts.ctl("stack deploy", web("./data"));
  await hosts.writeFiles("/srv/shop/data");
  hosts.copyTo("node-3", "/srv/shop/data");
  const moved = web("./data", "deploy: {placement: {constraints: [node.hostname==node-3]}}");
  await hosts.ctl("stack deploy --prune", moved.replace("web", "app"));
  await hosts.ctl("stack rollback shop --to 1");
  expect([...new Set(hosts.runningOn)]).toEqual(["node-3"]);
  const reader = moved.replace("{web", "{proxy: {image: proxy, volumes: ['./data:/a:ro']}, web");
  expect(await hosts.ctl("stack deploy", reader, server, 1)).toContain("outdated copy on node-2");
  await hosts.ctl("stack deploy --prune", moved);
  await hosts.writeFiles("/srv/shop/data");
  await hosts.ctl("stack deploy --lenient", moved.replace("node-3", "node-2"));
  for (const line of ["stack rollback shop", "service rollback shop_web"])
    expect(await hosts.ctl(line, "", server, 1)).toContain("has moved to node-2");
});

test("replicas with separate copies are reported until they are protected, and survive a rename", async () => {
  const hosts = new Hosts();
  const compose = (source: string) => web(source, "deploy: {replicas: 3}");
  const detect = () => detectUnprotectedData({ nodes: [], state: hosts.view } as never);
  const places = () => hosts.tasks.map(({ nodeId, slot }) => `${slot} ${nodeId}`).sort();
  await hosts.ctl("stack deploy", compose("/srv/shop/data"));
  await hosts.writeFiles("/srv/shop/data");
  expect(detect()).toHaveLength(1);
  const before = places();
  await hosts.ctl("stack deploy --prune", compose("./data").replace("web", "app"));
  expect(detect()).toEqual([]);
  expect(places()).toEqual(before);
});

test("a pinned service without mounts does not wait for data", async () => {
  const hosts = new Hosts();
  await hosts.ctl("stack deploy", web("./data").replace("{web", "{edge: {image: edge}, web"));
  hosts.swarm.write((tx) =>
    succeed(changeRecord(tx, homeRecords, "shop", { services: ["shop_edge"] })),
  );
  await hosts.ctl("service update --force shop_edge");
  await hosts.setPower("node-2", false);
  const output = await hosts.ctl("task why shop_edge");
  expect(output).toContain("waits for node node-2");
  expect(output).not.toContain("data");
});

test("a stack of an earlier release gets its home without a restart or a warning", async () => {
  const hosts = new Hosts();
  await hosts.ctl("stack deploy", web("/srv/shop/data"));
  const { tasks } = hosts;
  const output = await hosts.ctl("stack deploy", web("./data"), colleague);
  expect(output).toContain(`/srv/shop on ${tasks[0]?.nodeId}, not to this checkout`);
  expect(output).not.toContain("Warning");
  expect(hosts.tasks).toEqual(tasks);
});

test.each([false, true])(
  "an absolute path fails over only if it is shared: %s",
  async (isShared) => {
    const hosts = new Hosts();
    const share = new Share();
    if (isShared) for (const node of hosts.nodes.values()) node.mount("/mnt/a", share);
    await hosts.ctl("stack deploy", web("plain:/db', '/mnt/a"));
    const [first = ""] = hosts.runningOn;
    await hosts.setPower(first, false);
    expect(hosts.runningOn).toHaveLength(isShared ? 1 : 0);
    if (isShared) return;
    expect(await hosts.ctl(`task why ${hosts.tasks[0]?.id}`)).toContain(
      `${first}, which has its data in /mnt/a`,
    );
    await hosts.setPower(first, true);
    expect(hosts.runningOn).toEqual([first]);
    expect(hosts.listHostsWith("/mnt/a")).toEqual([first]);
  },
);

test("a directory that has disappeared is not created again", async () => {
  const hosts = new Hosts();
  await hosts.ctl("stack deploy", web("./data"));
  await hosts.ctl("stack rm shop");
  hosts.node("node-2").remove("/srv/shop/data");
  await hosts.ctl("stack deploy", web("./data").replace("web", "app"), server, 7);
  expect(hosts.listHostsWith("/srv/shop/data")).toEqual([]);
});

test("a host that rejoins is the home again", async () => {
  const hosts = new Hosts();
  await hosts.ctl("stack deploy", web("./data"));
  await hosts.setPower("node-2", false);
  hosts.swarm.removeNode("node-2");
  await hosts.wait(60_000);
  expect(hosts.runningOn).toEqual([]);
  hosts.join("again", 2);
  await hosts.wait(60_000);
  expect(hosts.runningOn).toEqual(["again"]);
});

test("the home moves only on request, and not under a running writer", async () => {
  const hosts = new Hosts();
  const move = "stack deploy --home node-1:/new";
  await hosts.ctl("stack deploy", web("./data"));
  expect(await hosts.ctl(move, web("./data"), server, 1)).toContain("a task is writing to");
  expect(await hosts.ctl("node drain node-2")).toContain("needs directory /srv/shop on node-2");
  await hosts.ctl("stack rm shop");
  expect(await hosts.ctl(move, web("./data"), server, 1)).toContain("that node does not say");
  await hosts.ctl(`${move} --lenient`, web("./data"));
  await hosts.ctl("stack deploy", web("./data", "command: other"));
  expect([...hosts.seen]).toEqual(["node-2:/srv/shop/data", "node-1:/new/data"]);
});

test.each([
  ["mode: global", ["node-1", "node-2", "node-3"]],
  ["replicas: 3, placement: {max_replicas_per_node: 1}", ["node-1", "node-2", "node-3"]],
  ["placement: {constraints: [node.hostname==node-3]}", ["node-3"]],
  ["replicas: 2", ["node-2", "node-2"]],
])("a service with %s runs on %j", async (deploy, nodes) => {
  const hosts = new Hosts();
  await hosts.ctl("stack deploy", web("./data", `deploy: {${deploy}}`));
  expect(hosts.runningOn).toEqual(nodes);
});

test("local files are reported unless the checkout is the home", async () => {
  const files = { "compose.yaml": web("./data"), "data/upload": "1" };
  const diff = async (checkout: typeof server) =>
    (await new Hosts().run({ line: "stack diff", files, checkout })).stderr;
  expect(await diff(server)).not.toContain("Warning");
  expect(await diff(namesake)).toMatch(/may be missing on node-1.* \| ssh node-1 /);
  expect(await diff(namesake)).not.toContain("--upload-binds");
});

test.each([
  ["plain", ", and volume shop_plain starts empty"],
  ["./other", "; unless /srv/shop/other already has them, stop the service and copy them there"],
])("replacing a directory by %s is reported", async (source, text) => {
  const hosts = new Hosts();
  await hosts.ctl("stack deploy", web("./data"));
  expect(await hosts.ctl("stack diff", web(source))).toContain(`/srv/shop/data${text}`);
});

test("a deployment that is not confirmed leaves the home alone", async () => {
  const hosts = new Hosts();
  const compose = (name: string) => `services: {${name}: {image: web, volumes: ['./a:/a:ro']}}`;
  await hosts.ctl("stack deploy", compose("web"));
  const line = "stack deploy --prune --home node-1";
  const files = { "compose.yaml": compose("app") };
  for (const answer of [false, true]) {
    await hosts.run({ line, files, checkout: server, answer });
    expect(findRecord(hosts.view, homeRecords, "shop")?.nodeId).toBe(answer ? "node-1" : "node-2");
  }
});

test.each([false, true])(
  "--home leaves a reader with its volume (removed: %s)",
  async (isRemoved) => {
    const hosts = new Hosts();
    const compose = `services:
  web: {image: web, volumes: ['./data:/data'], deploy: {replicas: 0}}
  db: {image: db, volumes: ['./init.sql:/init.sql:ro', 'plain:/db']}
volumes: {plain: {}}`;
    await hosts.ctl("cluster update --sticky-volumes");
    await hosts.ctl("stack deploy", compose);
    if (isRemoved) await hosts.ctl("stack rm shop");
    for (const flags of [" --home node-1 --lenient", ""]) {
      await hosts.ctl(`stack deploy${flags}`, compose);
      expect(findRecord(hosts.view, homeRecords, "shop")?.exempt).toEqual(["shop_db"]);
      expect(hosts.runningOn).toEqual(["node-2"]);
    }
  },
);

test.each(["/tmp/a", "/var/tmp/a", "/var/log/a", "/var/cache/a", "/run/a", "/dev/dri"])(
  "no task waits for %s",
  async (path) => {
    const hosts = new Hosts();
    await hosts.ctl("stack deploy", web(path));
    expect(hosts.tasks.map(({ spec }) => writesLocalData(spec))).toEqual([false]);
    await hosts.setPower(hosts.runningOn[0] ?? "", false);
    expect(hosts.runningOn).toHaveLength(1);
  },
);

test("a home below /tmp is data", async () => {
  const hosts = new Hosts();
  await hosts.ctl("stack deploy", web("./data"), { ...server, dir: "/tmp/shop" });
  await hosts.ctl("stack rm shop");
  hosts.node("node-2").remove("/tmp/shop/data");
  await hosts.ctl("stack deploy", web("./data"), server, 7);
});

test.each(["activate", "move"])(
  "a drain warns of an absolute path, and the task waits: %s",
  async (remedy) => {
    const hosts = new Hosts();
    await hosts.ctl("stack deploy", web("/mnt/a"));
    const [first] = hosts.runningOn;
    expect(await hosts.ctl(`node drain ${first}`)).toContain("shop_web.1 needs /mnt/a");
    await hosts.wait(300_000);
    expect(hosts.view.find("task", { by: "all" })).toHaveLength(3);
    expect(hosts.tasks[0]?.status.err).toContain("its data in /mnt/a: it is drained");
    const next = remedy === "activate" ? first : first === "node-1" ? "node-2" : "node-1";
    hosts.copyTo(next, "/mnt/a");
    await hosts.ctl(
      remedy === "move" ? `service move shop_web.1 ${next} --no-copy` : `node activate ${first}`,
    );
    await hosts.wait(60_000);
    expect(hosts.runningOn).toEqual([next]);
  },
);

test("a backup omits another service's directory and an adopted share", async () => {
  const hosts = new Hosts();
  const deploy = `deploy: {labels: {${backupMethodPolicy.label}: live}}`;
  await hosts.ctl(
    "stack deploy",
    `services:
  web: {image: web, volumes: ['.:/app', './uploads:/uploads', '/mnt/nas:/media'], ${deploy}}
  db: {image: db, volumes: ['./pgdata:/data'], ${deploy}}
  proxy: {image: proxy, volumes: ['.:/site:ro']}`,
  );
  const paths = [...(findRecord(hosts.view, homeRecords, "shop")?.paths ?? []), "/mnt/nas"];
  hosts.swarm.write((tx) => succeed(changeRecord(tx, homeRecords, "shop", { paths })));
  const omitted = hosts.view
    .find("service", { by: "all" })
    .flatMap((it) => listUnsaved(hosts.view, it));
  expect(omitted.sort()).toEqual(["/mnt/nas", "/srv/shop"]);
  const held = hosts.tasks.filter((it) =>
    reaches(hosts.view, it, it.nodeId, { kind: "path", name: "/srv/shop/pgdata", site: it.nodeId }),
  );
  expect(held.map((it) => it.serviceAnnotations.name).sort()).toEqual(["shop_db", "shop_web"]);
});

test("a home protects its volumes and its machine, and a removal names it", async () => {
  const hosts = new Hosts();
  await hosts.ctl("stack deploy", web("plain:/db', './data"));
  const nodes = hosts.view.find("node", { by: "all" });
  expect(detectUnprotectedData({ nodes, state: hosts.view } as never)).toEqual([]);
  expect(nodes.filter(({ id }) => findHostData(hosts.view, id)).map(({ id }) => id)).toEqual([
    "node-2",
  ]);
  expect(await hosts.ctl("node rm --force node-2")).toContain("(/srv/shop/data)");
});

test.each([true, false])("a deployer changes the other services (home: %s)", async (hasHome) => {
  const hosts = new Hosts();
  const user = {
    kind: "user",
    name: "ci",
    role: "deployer",
    stacks: ["shop"],
    routes: [],
    ports: [],
    networks: [],
  } as never;
  const compose = (tag: number) =>
    `services: {web: {image: web, volumes: ['./data:/data']}, api: {image: 'api:${tag}'}}`;
  await hosts.ctl("stack deploy", compose(1));
  await hosts.ctl("stack deploy other", web("./private"));
  if (!hasHome) hosts.swarm.write((tx) => succeed(removeRecord(tx, homeRecords, "shop")));
  hosts.swarm.advance(1000);
  const files = { "compose.yaml": compose(2) };
  const result = await hosts.run({ line: "stack deploy", files, checkout: colleague, user });
  expect(result.exitCode, result.stderr).toBe(0);
  expect(result.stdout.match(/~ service \w+/g)).toEqual(["~ service shop_api"]);
  const visible = JSON.stringify(await callAs(hosts.swarm, user, "ListResources", {}));
  expect(visible).toContain("/srv/shop/data");
  expect(visible).not.toContain("private");
});

test.each(spellings.slice(0, -1))(
  "no client resolves %s in another checkout",
  async (source, path) => {
    const hosts = new Hosts();
    await hosts.ctl("stack deploy", web(source));
    const [service] = hosts.view.find("service", { by: "all" });
    const other = path.replace("/srv", "/opt/ci").replace("shop", "copy").replace("node-2", "me");
    const spec = structuredClone(service.spec);
    spec.task.container.mounts[0].source = other;
    const reason = `would mount ${other}, but its data is in ${path}`;
    const client = hosts.connect();
    const updateService = { serviceId: service.id, serviceVersion: service.meta.version, spec };
    await expect(client.call("UpdateService", updateService)).rejects.toThrow(reason);
    const { refusals } = await callAs(
      hosts.swarm,
      { kind: "user", role: "admin" },
      "CheckChanges",
      { changes: [{ updateService }] },
    );
    expect(refusals[0]?.message).toContain(reason);
    await hosts.ctl("service rm shop_web");
    await expect(client.call("CreateService", { spec })).rejects.toThrow(reason);
    await client.call("CreateService", { spec: service.spec });
    // An absolute path is deliberate, and the way back must not overwrite the data.
    await hosts.ctl("stack deploy", web(other));
    expect(await hosts.ctl("stack deploy", web(source))).toContain(`${path} already has data`);
  },
);

test("a rollback follows every move of the home", async () => {
  const hosts = new Hosts();
  await hosts.ctl("stack deploy", web("./data"));
  for (const home of ["node-1:/a", "node-3:/b", "node-2:/srv/shop"]) {
    await hosts.ctl("service scale shop_web=0");
    hosts.seen.clear();
    await hosts.ctl(`stack deploy --lenient --home ${home}`, web("./data", "command: new"));
    expect(await hosts.ctl("service rollback shop_web", "", server, 1)).toContain("home has moved");
    await hosts.ctl("stack rollback shop --to 1");
    expect(hosts.tasks.map(({ spec }) => spec.container?.args)).toEqual([[]]);
    expect([...hosts.seen]).toEqual([`${home}/data`]);
  }
});

test.each(["web", "app"])("a constraint that takes %s from the data is reported", async (name) => {
  const hosts = new Hosts();
  await hosts.ctl("stack deploy", web("./data"));
  const compose = web("./data", "deploy: {placement: {constraints: [node.hostname==node-3]}}");
  expect(await hosts.ctl("stack diff --prune", compose.replace("web", name))).toContain(
    "the files are on node-2",
  );
});

test("a second stack in the same directory of the same node is reported", async () => {
  const hosts = new Hosts();
  await hosts.ctl("stack deploy first", web("./data"));
  expect(await hosts.ctl("stack diff", web("./data"), server, 1)).toContain("runs as stack first");
  expect(await hosts.ctl("stack diff --lenient", web("./data"))).toContain(
    "both write to /srv/shop/data",
  );
  expect(await hosts.ctl("stack diff --home node-1", web("./data"))).not.toContain("Warning");
});

test.each([server, colleague])("a dry run on $hostname assumes the new home", async (checkout) => {
  const hosts = new Hosts();
  const output = await hosts.ctl("stack deploy --dry-run", web("plain:/db', './data"), checkout);
  expect(output).toMatch(new RegExp(`start +shop_web.1 +${checkout.hostname}`));
  expect(output).not.toContain("Warning");
  expect(findRecord(hosts.view, homeRecords, "shop")).toBeUndefined();
});

test.each([
  ["./data", "stops"],
  ["/mnt/a", "stops"],
  ["plain:/db', './data", "cannot be moved"],
])("a drain with moves says that a task with %s %s", async (source, fate) => {
  const hosts = new Hosts();
  await hosts.ctl("stack deploy", web(source));
  const output = await hosts.ctl(`node drain ${hosts.runningOn[0]} --move-volumes --dry-run`);
  expect(output).toContain(`so it ${fate}`);
  expect(output).not.toContain("without the data");
});

test("a moved Compose file needs only --home", async () => {
  const hosts = new Hosts();
  await hosts.ctl("stack deploy", web("./data"));
  const checkout = { ...server, dir: "/srv/shop/deploy" };
  expect(await hosts.ctl("stack diff shop", web("../data"), checkout)).toContain("with --home");
  expect(
    await hosts.ctl(`stack deploy shop --home node-2:${checkout.dir}`, web("../data"), checkout),
  ).toContain("up to date");
});
