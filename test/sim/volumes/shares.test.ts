// Whatever the shape of a service, it neither runs on a share's bare mount point nor becomes a second writer unasked.

import { expect, test } from "vitest";
import { Share } from "../node/memory-files.ts";
import { AnonymousWorld } from "./anonymous-world.ts";

const path = "/mnt/share/up";
const labels = { "swarmkit.ts.mounts": "/a=shared" };
const writer = (deploy: object) => ({ image: "box", volumes: [`${path}:/a`], deploy });
const reader = (deploy: object) => ({ image: "other", volumes: [`${path}:/a:ro`], deploy });
const on = (host: string) => ({ placement: { constraints: [`node.hostname==${host}`] } });
const hostsOf = (world: AnonymousWorld) => world.list().map(({ host }) => host);

/** h3 lacks the share. */
async function start() {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  world.hosts[0].node.write(path, { photo: "1" });
  world.hosts[2].node.unmount("/mnt/share");
  return world;
}

async function submit(world: AnonymousWorld, services: object, volumes = {}, stack = "shop") {
  const files = { "compose.yaml": JSON.stringify({ services, volumes }) };
  const line = `stack deploy -d --resolve-image never ${stack}`;
  const { stderr } = await world.run({ line, files });
  await world.wait(10_000);
  return stderr;
}

test.each([
  [{ web: reader({ mode: "global" }) }],
  [{ web: writer({ mode: "global-job", labels }) }],
  [{ db: writer({ labels, ...on("h1") }), web: writer({ labels, ...on("h3") }) }],
])("a task that must run on a node without the share needs consent: %j", async (services) => {
  expect(await submit(await start(), services)).toContain("--accept-risk split:shop_web:/a");
});

test("a replica per node waits for a node with the share", async () => {
  const world = await start();
  const placement = { max_replicas_per_node: 1 };
  await submit(world, { db: writer({ replicas: 3, labels, placement }) });
  expect(hostsOf(world).sort()).toEqual(["h1", "h2"]);
});

test.each([[writer({ labels, ...on("h3") })], [reader(on("h3"))]])(
  "a later service does not start on the mount point: %j",
  async (web) => {
    const world = await start();
    const db = writer({ labels, ...on("h1") });
    await submit(world, { db });
    expect(await submit(world, { db, web })).toContain("split:shop_web:/a");
    const accepted = await submit(world, { db, web }, {}, "--accept-risk split:shop_web:/a shop");
    expect(accepted).not.toContain("Error");
    expect(hostsOf(world)).toEqual(["h1"]);
  },
);

test("a later node does not create a share's directory that has no files yet", async () => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe", "node drain h3");
  await submit(world, { db: writer({ mode: "global", labels }) });
  world.hosts[2].node.unmount("/mnt/share");
  await world.ctl("node activate h3");
  await world.wait(10_000);
  expect(hostsOf(world)).toEqual(["h1", "h2"]);
});

test("new services on separate nodes need consent to write to one share", async () => {
  const services = { db: writer(on("h1")), web: writer(on("h2")) };
  expect(await submit(await start(), services)).toContain("--accept-risk share:shop_db:/a");
});

test("so do two stacks whose volumes lead to one export", async () => {
  const world = await start();
  const services = { db: { image: "box", volumes: ["data:/a"] } };
  const at = (device: string) => ({
    data: { driver_opts: { type: "nfs", o: "addr=nas", device } },
  });
  await submit(world, services, at(":/x"));
  expect(await submit(world, services, at(":/x/"), "two")).toContain("share:two_db:/a");
  expect(await submit(world, services, at(":/y"), "two")).not.toContain("Error");
});

test("nobody is told to copy a share, which is one old copy", async () => {
  const world = await start();
  await submit(world, { db: writer({}) });
  const other = hostsOf(world)[0] === "h1" ? "h2" : "h1";
  expect(await submit(world, { db: writer(on(other)) })).toContain("allow both nodes first, run");
  expect(await world.ctl(`service move shop_db.1 ${other}`)).not.toContain("without the data");
  await world.ctl("stack rm -y shop", "node drain h3");
  await submit(world, {
    db: writer({ mode: "global", labels, placement: { constraints: ["node.hostname!=h3"] } }),
  });
  expect(hostsOf(world)).toEqual(["h1", "h2"]);
  await world.ctl("stack rm -y shop");
  const { stderr, stdout } = await world.run({ line: "volume ls --old" });
  expect(stdout.match(/unmounted/g)).toHaveLength(1);
  expect(stderr).toContain(`deleting ${path} would delete the files for every host`);
});

test("a revert does not empty another mount inside its target on a share", async () => {
  const world = await start();
  await world.ctl(`service create -d --name db --volume ${path}:/a box`);
  const [host] = hostsOf(world);
  const mounts = "--volume /mnt/share/data:/a --volume /mnt/share/data/up:/u";
  await world.ctl(`--accept-risk drop:db:/a service update -d db ${mounts}`);
  world.write("row", "/u");
  await world.wait(70_000);
  const { stderr } = await world.run({ line: `volume revert ${path} --node ${host}` });
  expect(stderr).toContain("/mnt/share/data/up lies inside /mnt/share/data");
});

test("a database is not offered the mark", async () => {
  const deploy = { replicas: 2, labels: { "swarmkit.ts.backup-method": "postgres" } };
  const stderr = await submit(await start(), { db: writer(deploy) });
  expect(stderr).toContain("share:shop_db:/a");
  expect(stderr).not.toContain("/a=shared");
});

test("an exclusion inside a saved directory gets a warning", async () => {
  const policies = { "swarmkit.ts.backup-method": "live", "swarmkit.ts.backup-exclude": "/m" };
  const volumes = ["/srv/x:/a", "/srv/x/media:/m"];
  const db = { image: "box", volumes, deploy: { labels: policies } };
  expect(await submit(await start(), { db })).toContain("is excluded, but lies inside /srv/x");
});

test("a service that is pinned to a node without its share needs consent", async () => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  world.hosts[2].node.unmount("/mnt/share");
  const on = (host: string) => ({
    db: {
      image: "box",
      volumes: ["/mnt/share/db:/a"],
      deploy: { placement: { constraints: [`node.hostname==${host}`] } },
    },
  });
  expect((await world.attempt(on("h3"))).stderr).toContain("is a share, but not on h3");
  await world.deploy(on("h2"));
});

test("a global service may have a directory for each node on a share", async () => {
  const world = await start();
  const db = {
    image: "box",
    volumes: [`${path}/{{.Node.Hostname}}:/a`],
    deploy: { mode: "global" },
  };
  expect(await submit(world, { db })).not.toContain("share:");
});

const nfs = { driver_opts: { type: "nfs", o: "addr=nas", device: ":/x" } };

test.each([
  ["{{.Task.Slot}}", { replicas: 2 }],
  ["{{.Node.Hostname}}", { mode: "global" }],
])("volumes with %s in their names share their one export", async (template, deploy) => {
  const db = { image: "box", volumes: ["data:/a"], deploy };
  const stderr = await submit(await start(), { db }, { data: { ...nfs, name: `d-${template}` } });
  expect(stderr).toContain("--accept-risk share:shop_db:/a");
  expect(stderr).not.toContain("give each its own");
});

const everywhere = (more: object) => ({
  db: { image: "box", volumes: ["data:/a"], deploy: { mode: "global", ...more } },
});

test("a global service that is pinned to one node is an export's only writer", async () => {
  const world = await start();
  expect(await submit(world, everywhere(on("h1")), { data: nfs })).not.toContain("Error");
  const constraints = ["node.hostname!=h2", "node.hostname!=h3"];
  const open = everywhere({ placement: { constraints } });
  expect(await submit(world, open, { data: nfs })).toContain("share:shop_db:/a");
});

test("protection adds no writer to a global service's export", async () => {
  const world = new AnonymousWorld();
  await submit(world, everywhere({}), { data: nfs });
  await world.ctl("service update -d shop_db --protect-data");
});

test.each([
  ["h1", "/mnt/b/db", true],
  ["h2", "/mnt/b/db/new", true],
  ["h2", "/mnt/b", true],
  ["h2", "/mnt/b/apart", false],
])("a writer on %s of one export at %s is a second one: %s", async (host, source, isRisk) => {
  const world = await start();
  const share = new Share();
  world.hosts[0].node.mount("/mnt/a", share);
  world.hosts.find(({ name }) => name === host)?.node.mount("/mnt/b", share);
  world.hosts[0].node.write("/mnt/a/db", { rows: "1" });
  const db = { image: "box", volumes: ["/mnt/a/db:/a"] };
  await submit(world, { db });
  const both = { db, web: { image: "box", volumes: [`${source}:/a`], deploy: on(host) } };
  expect((await submit(world, both)).includes("--accept-risk share:shop_web:/a")).toBe(isRisk);
  if (isRisk) await submit(world, both, {}, "--accept-risk share:shop_web:/a shop");
  expect(await submit(world, both)).not.toContain("--accept-risk");
  expect(hostsOf(world)).toHaveLength(2);
});

test.each([{}, { mode: "global", labels }])(
  "a service that no node may run yet needs consent if some node lacks its share, with %j",
  async (deploy) => {
    const placement = { constraints: ["node.labels.web==1"] };
    const stderr = await submit(await start(), { web: writer({ ...deploy, placement }) });
    expect(stderr).toMatch(/is a share, but not on h3.*--accept-risk split:shop_web:\/a/s);
  },
);

test("a new constraint does not take a service that has never run to a node without its share", async () => {
  const world = await start();
  await submit(world, { web: writer({ ...on("h1"), replicas: 0 }) });
  expect(await submit(world, { web: writer(on("h3")) })).toContain("is a share, but not on h3");
});

/** h2 has another export at the path. */
async function startWithOtherExport(files: Record<string, string>, isDeployed = false) {
  const world = await start();
  if (isDeployed) {
    await world.ctl("node pause h2");
    await submit(world, { db: writer({ labels }) });
    await world.ctl("node activate h2");
  }
  const [, { node }] = world.hosts;
  node.unmount("/mnt/share");
  node.mount("/mnt/share", new Share());
  node.write(path, files);
  return world;
}

test.each([{}, { other: "1" }])(
  "a drain takes no replica to another export with %j",
  async (files) => {
    const world = await startWithOtherExport(files, true);
    await world.ctl("node update --availability drain h1");
    await world.wait(60_000);
    expect(hostsOf(world)).toEqual([]);
    await world.ctl("node activate h1");
    await world.wait(60_000);
    expect(world.read()).toEqual([{ photo: "1" }]);
  },
);

test("new replicas start on the only export that has files", async () => {
  const world = await startWithOtherExport({});
  await submit(world, { db: writer({ labels, replicas: 3 }) });
  expect(hostsOf(world)).toEqual(["h1", "h1", "h1"]);
});

test("new replicas wait for a choice between exports with files", async () => {
  const world = await startWithOtherExport({ other: "1" });
  await submit(world, { db: writer({ labels, replicas: 2 }) });
  expect(hostsOf(world)).toEqual([]);
  await world.ctl(`volume choose ${path} --node h2`, "service scale shop_db=3");
  expect(hostsOf(world)).toEqual(["h2", "h2", "h2"]);
});

test("a global service needs consent to run on different exports", async () => {
  const world = await startWithOtherExport({});
  const placement = { constraints: ["node.hostname!=h3"] };
  const stderr = await submit(world, { db: writer({ labels, mode: "global", placement }) });
  expect(stderr).toMatch(/is a share, but not on h2.*--accept-risk split:shop_db:\/a/s);
});

test("the choice of another export prints a command that returns to the first", async () => {
  const world = await startWithOtherExport({ other: "1" }, true);
  await world.ctl("node update --availability drain h1");
  const output = await world.ctl(`volume choose ${path} --node h2 --force`);
  await world.wait(30_000);
  expect(world.read()).toEqual([{ other: "1" }]);
  const [, undo = ""] = /run 'swarmctl (.*)'/.exec(output) ?? [];
  await world.ctl("node activate h1", "service scale shop_db=0", undo, "service scale shop_db=1");
  expect(world.read()).toEqual([{ photo: "1" }]);
});

test("a replica leaves a node whose share has died", async () => {
  const world = await start();
  await submit(world, { db: writer({ labels }) });
  const [{ host, node }] = world.list();
  node.deadPaths.add(path);
  await world.crash();
  expect(hostsOf(world)).toEqual([host === "h1" ? "h2" : "h1"]);
});

test("a new replica takes no empty export while a node cannot read the path", async () => {
  const world = await startWithOtherExport({});
  const { deadPaths } = world.hosts[0].node;
  deadPaths.add(path);
  await submit(world, { db: writer({ labels }) });
  expect(hostsOf(world)).toEqual([]);
  deadPaths.clear();
  await world.wait(20_000);
  expect(world.read()).toEqual([{ photo: "1" }]);
});

test("a replica fails over once a node has mounted its export", async () => {
  const world = await startWithOtherExport({ other: "1" }, true);
  const [first, { node }] = world.hosts;
  await world.do("power-off h1");
  const share = first.node.unmount("/mnt/share");
  await world.wait(90_000);
  expect(hostsOf(world)).toEqual([]);
  node.unmount("/mnt/share");
  node.mount("/mnt/share", share);
  await world.wait(30_000);
  expect(world.read()).toEqual([{ photo: "1" }]);
});

test("a drain's plan does not say that a protected replica leaves its share's files", async () => {
  const world = await start();
  await submit(world, { db: writer({ labels }) });
  const plan = await world.ctl(`node drain ${hostsOf(world)[0]} --dry-run`);
  expect(plan).toMatch(/shop_db.1 will start on h. only if that node has the same share at/);
  expect(plan).not.toContain("without the data");
});

test("a replica still waits for a choice between exports once one of their nodes is down", async () => {
  const world = await startWithOtherExport({ other: "1" });
  await submit(world, { db: writer({ labels }) });
  await world.do("power-off h1");
  await world.wait(90_000);
  expect(hostsOf(world)).toEqual([]);
  await world.ctl("node rm --force h1");
  await world.wait(20_000);
  expect(hostsOf(world)).toEqual(["h2"]);
});

test("an unprotected replica fails over past a node whose share has died", async () => {
  const world = new AnonymousWorld();
  world.hosts[0].node.write(path, { photo: "1" });
  await world.ctl("node pause h2", "node pause h3");
  await submit(world, { db: writer({}) });
  world.hosts[1].node.deadPaths.add(path);
  await world.ctl("node activate h2", "node update --availability drain h1", "node activate h3");
  await world.wait(120_000);
  expect(hostsOf(world)).toEqual(["h3"]);
});

/** A replica waits for the only share with files, which has died on h1, and has then been unmounted. */
async function startWithUnmountedShare(hasOtherExport = true) {
  const world = await startWithOtherExport({});
  const [{ node }, other] = world.hosts;
  if (!hasOtherExport) other.node.unmount("/mnt/share");
  node.deadPaths.add(path);
  await submit(world, { db: writer({ labels }) });
  node.deadPaths.clear();
  const share = node.unmount("/mnt/share");
  await world.wait(60_000);
  expect(hostsOf(world)).toEqual([]);
  return { world, remount: () => node.mount("/mnt/share", share) };
}

test.each([true, false])("a replica waits until a dead share is mounted again: %s", async (has) => {
  const { remount, world } = await startWithUnmountedShare(has);
  expect(await world.ctl("task why shop_db")).toMatch(
    /h1 could not read the file system.*unmount the share at \/mnt\/share\/up, and mount it again/s,
  );
  remount();
  await world.wait(20_000);
  expect(world.read()).toEqual([{ photo: "1" }]);
});

test("the printed choice ends the wait for a dead share", async () => {
  const { world } = await startWithUnmountedShare();
  const why = await world.ctl("task why shop_db");
  const [, choose = ""] = /'swarmctl (volume choose.*?)'/.exec(why) ?? [];
  await world.ctl(choose.replace("NODE", "h2"));
  await world.wait(20_000);
  expect(hostsOf(world)).toEqual(["h2"]);
});

test("a dead share holds up a replica while its node is down, until that is removed", async () => {
  const { world } = await startWithUnmountedShare();
  await world.do("power-off h1");
  await world.wait(90_000);
  expect(hostsOf(world)).toEqual([]);
  await world.ctl("node rm --force h1");
  await world.wait(20_000);
  expect(hostsOf(world)).toEqual(["h2"]);
});

test.each([true, false])(
  "a drain gives up a share that is dead (%s) or unmounted",
  async (isDead) => {
    const { world } = await startWithUnmountedShare();
    if (isDead) world.hosts[0].node.deadPaths.add(path);
    await world.ctl("node drain h1");
    await world.wait(20_000);
    expect(hostsOf(world)).toEqual(["h2"]);
  },
);

test("a node that was only silent holds up no replica once it has answered", async () => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  await world.do("power-off h1");
  await submit(world, { db: { image: "box", volumes: ["/srv/new:/a"] } });
  expect(hostsOf(world)).toEqual([]);
  await world.do("power-on h1");
  await world.wait(30_000);
  expect(hostsOf(world)).toHaveLength(1);
});

test("unmounting a dead share is no choice of the other export", async () => {
  const world = await startWithOtherExport({ other: "1" });
  await submit(world, { db: writer({ labels }) });
  const [{ node }] = world.hosts;
  node.deadPaths.add(path);
  await world.wait(20_000);
  node.deadPaths.clear();
  node.unmount("/mnt/share");
  await world.wait(30_000);
  expect(hostsOf(world)).toEqual([]);
});

test("a move to another export advises mounting the right one", async () => {
  const world = await startWithOtherExport({ other: "1" }, true);
  await world.ctl("node update --availability drain h1");
  await world.wait(30_000);
  for (const line of ["service move shop_db.1 h2 --no-copy", `volume choose ${path} --node h2`]) {
    const { stderr } = await world.run({ line });
    expect(stderr).toMatch(/has \/\/\S+ there, whereas the data is on \/\/\S+, so mount that/);
    expect(stderr).not.toMatch(/copy it|rsync/);
  }
});

test("replicas that share a mount wait for a choice between exports, even with a node each", async () => {
  const world = await startWithOtherExport({ other: "1" });
  const placement = { max_replicas_per_node: 1 };
  await submit(world, { db: writer({ labels, replicas: 2, placement }) });
  expect(hostsOf(world)).toEqual([]);
  expect(await world.ctl("task why shop_db")).toContain("h1, h2 each have files there");
});

test("a move to a node without the share advises mounting it", async () => {
  const world = await start();
  await submit(world, { db: writer({ labels }) });
  const { stderr } = await world.run({ line: "service move shop_db.1 h3 --no-copy" });
  expect(stderr).toMatch(/the data is on \/\/\S+, so mount that on the node/);
  expect(stderr).not.toMatch(/copy it|rsync/);
});

test("a node on which the task could not start cannot be chosen", async () => {
  const world = await startWithOtherExport({ other: "1" });
  await world.ctl(`service create -d --name x --bind ${path}:/a box`);
  await world.wait(20_000);
  const { exitCode, stderr } = await world.run({ line: `volume choose ${path} --node h3 --force` });
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining("has no such directory")]);
});

test("the advice about a share that is mounted over a task's directory leads to its files", async () => {
  const world = await start();
  const [{ node }, other] = world.hosts;
  other.node.unmount("/mnt/share");
  const share = node.unmount("/mnt/share");
  await submit(world, { db: writer({ labels, ...on("h1") }) });
  node.mount("/mnt/share", share);
  await world.wait(90_000);
  const { stdout } = await world.run({ line: "status" });
  const [, choose = ""] = /mounted over it.*'swarmctl (.*)' before you restart/.exec(stdout) ?? [];
  await world.ctl(choose, "service update -d --force shop_db");
  await world.wait(30_000);
  expect(world.read()).toEqual([{ photo: "1" }]);
});

test("a writer needs consent to start apart from files that only a reader has used", async () => {
  const world = await start();
  world.hosts[0].node.write("/srv/files", { photo: "1" });
  const db = { image: "box", volumes: ["/srv/files:/b:ro"] };
  await submit(world, { db });
  const web = { image: "other", volumes: ["/srv/files:/a"], deploy: on("h3") };
  expect(await submit(world, { db, web })).toContain("--accept-risk split:shop_web:/a");
});
