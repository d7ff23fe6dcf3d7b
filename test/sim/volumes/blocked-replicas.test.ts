// An update does not stop a replica unasked if the node with its data could not start the new task.

import { expect, test } from "vitest";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { systemClock } from "../../../packages/swarmd/src/shell/base/clock.ts";
import { inspectPorts } from "../../../packages/swarmd/src/shell/manager/local-data/inspect-ports.ts";
import { present } from "../engine/present.ts";
import type { SimulatedNode } from "../node/simulated-node.ts";
import { AnonymousWorld } from "./anonymous-world.ts";

const risk = "--accept-risk drop:db:/a";

/** Each node has 8 GiB. On the node with the data, db reserves 3 and another service 2, and a host port. */
async function start(mount = "data:/a", mode = "replicated") {
  const world = new AnonymousWorld();
  world.swarm.write((tx) => {
    const resources = { nanoCpus: 4e9, memoryBytes: 8 * 2 ** 30, generic: [] };
    for (const node of tx.find("node", { by: "all" })) {
      const own = present(node.description?.engine, "engine");
      const engine = { ...own, plugins: [...own.plugins, { type: "Network", name: "host" }] };
      tx.update("node", { ...node, description: { ...node.description, engine, resources } });
    }
    return succeed(undefined);
  });
  const create = `service create --name db --mode ${mode} --volume ${mount} --reserve-memory 3g`;
  await world.ctl("cluster update --defaults safe", `${create} --publish ${hostPort(81)} box`);
  world.write("row");
  await world.wait(3000);
  const [{ host }] = world.list();
  const fill = `--constraint node.hostname==${host} --reserve-memory 2g --publish ${hostPort(80)}`;
  await world.ctl(`service create --name fill ${fill} other`);
  return { host, world };
}

function hostPort(port: number): string {
  return `mode=host,published=${port},target=${port}`;
}

test.each([
  ["--reserve-memory 7g", "insufficient resources"],
  ["--reserve-cpu 5", "insufficient resources"],
  ["--generic-resource-add gpu=1", "gpu=1"],
  [`--publish-add ${hostPort(80)}`, "port already in use"],
  ["--mount-add type=volume,source=far,target=/b,volume-driver=absent", "volume driver absent"],
])("%s needs consent", async (flag, reason) => {
  const { host, world } = await start();
  const { taskIds } = world;
  const { exitCode, stderr } = await world.run({ line: `service update -d db ${flag}` });
  expect(stderr).toContain(`db.1 would stay stopped: its data keeps it on ${host}`);
  expect(stderr).toContain(reason);
  expect(stderr).toContain(risk);
  await world.wait(3000);
  expect([exitCode, world.taskIds]).toEqual([1, taskIds]);
});

test("a replica may take the room and the port that its old task frees", async () => {
  const { world } = await start();
  const files = world.read();
  await world.ctl("service update db --reserve-memory 6g", "service update db --force");
  expect(world.read()).toEqual(expect.arrayContaining(files));
});

test("the advice works", async () => {
  const { host, world } = await start();
  const update = "service update db --reserve-memory 7g";
  expect((await world.run({ line: update })).stderr).toContain("swarmctl service move db.1 NODE");
  await world.ctl(`service move db.1 ${host === "h1" ? "h2" : "h1"}`, update);
});

test("a replica that already waits needs no further consent", async () => {
  const { world } = await start();
  await world.ctl(`${risk} service update -d db --reserve-memory 7g`);
  await world.wait(30_000);
  await world.ctl("service update -d db --env-add A=1", "service update db --reserve-memory 1g");
});

test.each([
  ["7g", "1g", 0],
  ["5g", "4g", 1],
])("a deployment of %s, and %s for a neighbor, exits with %i", async (own, other, exitCode) => {
  const { host, world } = await start();
  await world.ctl("service rm db fill");
  const placement = { constraints: [`node.hostname==${host}`] };
  const deploy = (memory: string) => ({ placement, resources: { reservations: { memory } } });
  const stack = (own: string, other: string) => ({
    db: { image: "box", volumes: ["data:/a"], deploy: deploy(own) },
    web: { image: "other", deploy: deploy(other) },
  });
  await world.deploy(stack("3g", "3g"));
  world.list()[0].node.write("shop_data", { row: "1" });
  await world.wait(3000);
  const result = await world.attempt(stack(own, other));
  expect(result.exitCode, result.stderr).toBe(exitCode);
});

test.each(["--reserve-memory 7g", `--publish-add ${hostPort(80)}`])(
  "%s names the service that is in the way",
  async (flag) => {
    const { world } = await start();
    const { stderr } = await world.run({ line: `service update -d db ${flag}` });
    expect(stderr).toContain("in use by service fill");
  },
);

test.each([
  ["data:/a", "--reserve-memory 7g"],
  ["data:/a", `--publish-add ${hostPort(80)}`],
  ["/a", "--reserve-cpu 5"],
  ["/srv/db:/a", "--reserve-cpu 5"],
])("a global service with %s needs consent for %s", async (mount, flag) => {
  const { host, world } = await start(mount, "global");
  const { taskIds } = world;
  const { exitCode, stderr } = await world.run({ line: `service update -d db ${flag}` });
  expect(stderr).toMatch(/db would stay stopped on .*, which has its data/);
  expect(stderr).toContain(host);
  expect(stderr).toContain(risk);
  await world.wait(3000);
  expect([exitCode, world.taskIds]).toEqual([1, taskIds]);
  await world.ctl("service update db --reserve-memory 6g");
});

test("a global service's update leaves a paused node's task alone", async () => {
  const { host, world } = await start("data:/a", "global");
  const listIds = () => world.list().flatMap((it) => (it.host === host ? it.task.id : []));
  const ids = listIds();
  await world.ctl(`node pause ${host}`, "service update -d db --env-add A=1");
  await world.wait(60_000);
  expect(listIds()).toEqual(ids);
});

test.each(["replicated", "global"])("a %s service's lost node is judged too", async (mode) => {
  const { host, world } = await start("data:/a", mode);
  await world.ctl("service rm fill");
  for (const { agent, name } of world.hosts) agent.isCutOff = name === host;
  await world.wait(120_000);
  expect(await world.ctl("node ls")).toMatch(/down/i);
  // Only the lost node is too small.
  world.swarm.write((tx) => {
    const resources = { nanoCpus: 64e9, memoryBytes: 8 * 2 ** 30, generic: [] };
    for (const node of tx.find("node", { by: "all" }).filter((it) => it.status.state === "READY"))
      tx.update("node", { ...node, description: { ...node.description, resources } });
    return succeed(undefined);
  });
  const line = "service update -d db --reserve-cpu 5";
  expect((await world.run({ line })).stderr).toContain(risk);
  await world.ctl("service update -d db --reserve-memory 7g");
  await world.wait(60_000);
  expect((await world.run({ line })).stderr).toContain(risk);
  await world.ctl(`${risk} ${line}`);
  await world.wait(60_000);
  await world.ctl("service update -d db --env-add A=1", "service update -d db --reserve-cpu 1");
});

test.each(["replicated", "global"])(
  "a plain container's port blocks a %s service",
  async (mode) => {
    const { world } = await start("data:/a", mode);
    const [{ node }] = world.list();
    const Ports = [{ IP: "0.0.0.0", PublicPort: 8105, Type: "tcp" }];
    node.runContainer("plain", "/srv/plain", false, { Ports });
    const { taskIds } = world;
    const line = `service update -d db --publish-add ${hostPort(8105)}`;
    const { exitCode, stderr } = await world.run({ line });
    expect(stderr).toContain("port already in use; in use by container plain");
    expect(stderr).toContain(risk);
    await world.wait(3000);
    expect([exitCode, world.taskIds]).toEqual([1, taskIds]);
    await world.ctl(`service update db --publish-add ${hostPort(8105)},protocol=udp`);
    node.removeContainer("plain");
    await world.ctl(line);
  },
);

test("a deployment asks about a plain container's port", async () => {
  const { world } = await start();
  await world.ctl("service rm db fill");
  const db = { image: "box", volumes: ["data:/a"] };
  await world.deploy({ db });
  const [{ node }] = world.list();
  node.write("shop_data", { row: "1" });
  const Ports = [{ IP: "192.0.2.1", PublicPort: 8105, Type: "tcp" }];
  node.runContainer("plain", "/srv/plain", false, { Image: "plain", Ports });
  await world.wait(3000);
  const ports = [{ mode: "host", published: 8105, target: 80 }];
  const { exitCode, stderr } = await world.attempt({ db: { ...db, ports } });
  expect(stderr).toContain("in use by container plain");
  expect(exitCode).toBe(1);
});

test.each([
  ["0.0.0.0", 1],
  ["127.0.0.1", 1],
  ["192.0.2.1", 0],
])("a loopback port beside a container on %s has %i holders", async (IP, count) => {
  const Ports = [{ IP, PublicPort: 81, Type: "tcp" }];
  const holders = await inspectLoopback((host) => {
    host.runContainer("plain", "/srv/plain", false, { Ports });
  });
  expect(holders).toHaveLength(count);
});

const httpd = { port: "8105/tcp", address: "*", program: "httpd" };
const publish = (flags = "") => ({
  line: `service update -d db ${flags} --publish-add ${hostPort(8105)}`,
});

test.each([
  ["replicated", "httpd", "program httpd"],
  ["global", "", "a program on the host"],
])("a host's listener blocks a %s service", async (mode, program, holder) => {
  const { world } = await start("data:/a", mode);
  const [{ node }] = world.list();
  node.listeners = [{ ...httpd, program }];
  const { taskIds } = world;
  const { exitCode, stderr } = await world.run(publish());
  expect(stderr).toContain(`port already in use; in use by ${holder}`);
  expect(stderr).toContain(risk);
  await world.wait(3000);
  expect([exitCode, world.taskIds]).toEqual([1, taskIds]);
  await world.ctl(`${publish().line},protocol=udp`);
});

test.each([
  ["the routing mesh", "--publish-add 8105:80", "--publish-rm 80", "swarmd", 0],
  ["a program in the mesh's place", "--publish-add 8105:80", "--publish-rm 80", "httpd", 1],
  ["swarmd itself", "--force", "", "swarmd", 1],
  ["a task on the host's network", "--network-add host", "--network-rm host", "httpd", 0],
])("a change takes the port of %s", async (_, before, change, program, exitCode) => {
  const { world } = await start();
  await world.ctl(`service update db ${before}`);
  world.list()[0].node.listeners = [{ ...httpd, program }];
  const result = await world.run(publish(change));
  expect([result.exitCode, result.stderr.includes(risk)], result.stderr).toEqual([
    exitCode,
    exitCode === 1,
  ]);
});

async function inspectLoopback(prepare: (host: SimulatedNode, taskId: string) => void) {
  const { world } = await start();
  const [{ node: host, task }] = world.list();
  prepare(host, task.id);
  const link = { callNode: world.callNode.bind(world), clock: systemClock };
  const node = present(world.view.get("node", task.nodeId), "node");
  const port = present(task.endpoint?.ports[0], "port");
  const held = await inspectPorts(link, [{ node, port, addresses: ["127.0.0.1"] }]);
  return held.map(({ holder }) => holder);
}

test.each([
  ["*", 1],
  ["0.0.0.0", 1],
  ["127.0.0.1", 1],
  ["127.0.0.53", 0],
  ["::", 0],
])("a loopback port beside a listener on %s has %i holders", async (address, count) => {
  const holders = await inspectLoopback((host) => {
    host.listeners = [{ ...httpd, port: "81/tcp", address }];
  });
  expect(holders).toHaveLength(count);
});

const published = [{ IP: "0.0.0.0", PublicPort: 81, Type: "tcp" }];

test("the engine's proxy for a task is no holder", async () => {
  const holders = await inspectLoopback((host, taskId) => {
    const Labels = { "com.docker.swarm.task.id": taskId };
    host.runContainer("task", "/srv/task", false, { Labels, Ports: published });
    host.listeners = [{ port: "81/tcp", address: "0.0.0.0", program: "docker-proxy" }];
  });
  expect(holders).toEqual([]);
});

test("a node that cannot list its sockets leaves the port free", async () => {
  const holders = await inspectLoopback((host) => {
    host.listeners = [{ ...httpd, port: "81/tcp" }];
    host.before.listeners = () => Promise.reject(new Error("not proxied"));
  });
  expect(holders).toEqual([]);
});
