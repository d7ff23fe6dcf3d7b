// A replica that its data keeps on one node is not stopped for a new mount whose files are on another.

import { expect, test } from "vitest";
import { listNewPaths } from "../../../packages/spec/src/admission/index.ts";
import { withMounts } from "../../../packages/spec/src/local-data/kept-mounts.ts";
import { AnonymousWorld } from "./anonymous-world.ts";

const db = (...more: string[]) => ({ db: { image: "box", volumes: ["data:/a", ...more] } });

async function start() {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  await world.deploy(db());
  world.write("row");
  await world.wait(3000);
  const [own] = world.list();
  const other = world.hosts.find(({ name }) => name !== own.host);
  other.node.write("/srv/conf", { file: "1" });
  return { other, own, world };
}

test.each([
  ["/srv/conf:/b:ro", []],
  ["/srv/conf:/b", []],
  ["/srv/conf:/b:ro", ["stack rm -y shop"]],
])("%s needs consent until the replica's node has the files, after %j", async (mount, lines) => {
  const { other, own, world } = await start();
  await world.ctl(...lines);
  const { taskIds } = world;
  const { exitCode, stderr } = await world.attempt(db(mount));
  expect(stderr).toContain(`keeps it on ${own.host}, but /srv/conf has files on ${other.name}`);
  expect([exitCode, world.taskIds]).toEqual([1, taskIds]);
  own.node.write("/srv/conf", { file: "1" });
  if (!mount.endsWith(":ro")) {
    expect((await world.attempt(db(mount))).stderr).toContain("move the files");
    other.node.clear("/srv/conf");
  }
  await world.deploy(db(mount, "/srv/new:/c"));
});

test("a project's files need consent too", async () => {
  const { other, world } = await start();
  other.node.write("/srv/shop/conf", { file: "1" });
  const { taskIds } = world;
  const compose = JSON.stringify({ services: db("./conf:/b:ro"), volumes: { data: {} } });
  const { exitCode, stderr } = await world.run({
    line: "stack deploy --resolve-image never shop",
    files: { "compose.yaml": compose, "conf/file": "1" },
    checkout: { dir: "/srv/shop", hostname: other.name, addresses: [`10.9.0.${other.name[1]}`] },
  });
  expect(stderr).toContain("--accept-risk drop:shop_db:/");
  expect([exitCode, world.taskIds]).toEqual([1, taskIds]);
});

test.each(["--bind /srv/conf:/b:ro", "--volume far:/b:ro"])(
  "%s needs consent if its files are distant",
  async (flag) => {
    const { other, world } = await start();
    const constraint = `--constraint node.hostname==${other.name}`;
    await world.ctl(`service create --name web ${constraint} --volume far:/a box`);
    world.write("row");
    await world.wait(3000);
    const { stderr } = await world.run({ line: `service update -d shop_db ${flag}` });
    expect(stderr).toMatch(/would stay stopped.*--accept-risk drop:shop_db:\/b/s);
  },
);

test("each node is asked once about a path that several services gain", async () => {
  const { world } = await start();
  await world.ctl("service create --name other --volume other:/a box");
  const bind = { type: "BIND", source: "/srv/conf", target: "/b", readonly: true } as const;
  const changes = world.services.map(({ id: serviceId, spec }) => {
    const task = withMounts(spec.task, [...spec.task.container.mounts, bind]);
    return { updateService: { serviceId, spec: { ...spec, task } } };
  });
  const asked = listNewPaths(world.view, changes).map(({ nodes, path }) => [path, nodes.length]);
  expect(asked).toEqual([["/srv/conf", world.view.find("node", { by: "all" }).length]]);
});

test.each(["data:/b", "/srv/new:/b"])(
  "replicas on two nodes cannot start to share %s",
  async (mount) => {
    const world = new AnonymousWorld();
    await world.ctl("cluster update --defaults safe");
    const deploy = { replicas: 2, labels: { "swarmkit.ts.mounts": "/b=shared" } };
    await world.deploy({ db: { image: "store-a", deploy } });
    world.write("row");
    await world.wait(3000);
    const { taskIds } = world;
    const { stderr } = await world.attempt({ db: { image: "store-a", volumes: [mount], deploy } });
    expect(stderr).toContain("can be on only one node");
    expect(world.taskIds).toEqual(taskIds);
  },
);

test.each([
  [{ mode: "global" }],
  [{ mode: "global", placement: { constraints: ["node.labels.db==1"] } }],
  [{ replicas: 2, placement: { max_replicas_per_node: 1 } }],
])("tasks on separate nodes need consent to write to a share, with %j", async (deploy) => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  const on = (path: string) => ({ db: { image: "box", volumes: [`${path}:/a`], deploy } });
  expect((await world.attempt(on("/mnt/share/db"))).stderr).toContain("share:shop_db:/a");
  expect((await world.attempt(on("/srv/db"))).stderr).not.toContain("share:");
});

test("a global service does not start on the mount point of a node that lacks its share", async () => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe", "node drain h3");
  const [, h2, h3] = world.hosts;
  h2.node.write("/mnt/share/up", { photo: "1" });
  const labels = { "swarmkit.ts.mounts": "/a=shared" };
  const on = (constraints: readonly string[]) => ({
    db: {
      image: "box",
      volumes: ["/mnt/share/up:/a"],
      deploy: { mode: "global", labels, placement: { constraints } },
    },
  });
  h2.node.unmount("/mnt/share");
  expect((await world.attempt(on([]))).stderr).toContain("is a share, but not on h2");
  await world.deploy(on(["node.hostname!=h2"]));
  h3.node.unmount("/mnt/share");
  await world.ctl("node activate h3");
  await world.wait(10_000);
  expect(world.list().map(({ host }) => host)).toEqual(["h1"]);
});

test("a revert does not empty another mount inside its target", async () => {
  const world = new AnonymousWorld();
  await world.ctl(
    "cluster update --defaults safe",
    "service create -d --name db --volume /srv/a:/a box",
  );
  world.write("row");
  await world.wait(3000);
  const [{ host }] = world.list();
  const mounts = "--volume /srv/data:/a --volume /srv/data/up:/u";
  await world.ctl(`--accept-risk drop:db:/a service update -d db ${mounts}`);
  const { stderr } = await world.run({ line: `volume revert /srv/a --node ${host}` });
  expect(stderr).toContain("/srv/data/up lies inside /srv/data");
});

test("an update does not stop a replica that its paused node would not start again", async () => {
  const { own, world } = await start();
  const { taskIds } = world;
  await world.ctl(`node pause ${own.host}`);
  const { exitCode, stderr } = await world.run({ line: "service update --force shop_db" });
  expect(stderr).toContain("which is paused");
  expect([exitCode, world.taskIds]).toEqual([1, taskIds]);
  await world.ctl(`node activate ${own.host}`, "service update --force shop_db");
});

test("a volume's first writer needs consent if its running reader could not follow it", async () => {
  const world = new AnonymousWorld();
  const create = (name: string, mount: string, host: string) =>
    `service create --name ${name} --volume ${mount} --constraint node.hostname==${host} box`;
  await world.ctl("cluster update --defaults safe", create("web", "data:/a:ro", "h2"));
  const { exitCode, stderr } = await world.run({ line: create("db", "data:/b", "h1") });
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining("web would lack what db writes")]);
  await world.ctl(create("db", "data:/b", "h2"));
});

test.each([
  ["/var/log/app", { placement: { constraints: ["node.hostname==h3"] } }],
  ["data", { replicas: 3, placement: { max_replicas_per_node: 1 } }],
])("a global agent reads each node's %s without consent", async (source, deploy) => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  const labels = { "swarmkit.ts.mounts": "/a=shared" };
  await world.deploy({
    web: { image: "box", volumes: [`${source}:/a`], deploy: { ...deploy, labels } },
    agent: { image: "agent", volumes: [`${source}:/a:ro`], deploy: { mode: "global" } },
  });
});

test.each(["node.hostname==h2", "node.labels.db==1"])(
  "the constraint %s needs consent if only another node has the path's files",
  async (constraint) => {
    const world = new AnonymousWorld();
    await world.ctl("cluster update --defaults safe");
    world.hosts[2].node.write("/srv/db", { row: "1" });
    const line = `service create -d --name db --volume /srv/db:/a --constraint ${constraint} box`;
    const { stderr } = await world.run({ line });
    expect(stderr).toMatch(/has files on h3, but not on .*h2.*--accept-risk split:db:\/a/s);
  },
);

test("after a label is removed, a replica with an empty volume stops before its replacement starts", async () => {
  const world = new AnonymousWorld();
  const create = "service create --name db --volume data:/a --constraint node.labels.db==1 box";
  await world.ctl("cluster update --defaults safe", "node update h2 --label-add db=1", create);
  const { agent } = world.hosts[1];
  agent.conduct = { ...agent.conduct, isStubborn: true };
  await world.ctl("node update h3 --label-add db=1", "node update h2 --label-rm db");
  await world.wait(10_000);
  expect(world.list().map(({ host }) => host)).toEqual(["h2"]);
  const files = world.write("dump");
  agent.conduct = { ...agent.conduct, isStubborn: false };
  await world.wait(10_000);
  expect(world.list()).toEqual([]);
  await world.ctl("service move db.1 h3");
  expect(world.read()).toEqual(files);
});
