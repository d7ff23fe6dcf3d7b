// With safe defaults, a replica runs where its data is, however that is mounted, and waits only for data that it has.
import { expect, test } from "vitest";
import { withHostFaults } from "../../../packages/spec/src/fitness/index.ts";
import { moveRecords } from "../../../packages/spec/src/local-data/records.ts";
import { readUnfitWait } from "../../../packages/spec/src/local-data/task-moves.ts";
import { detectDivergedVolumes } from "../../../packages/spec/src/problems/detect/detect-swarm.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { findRecord } from "../../../packages/swarmd/src/core/records/records.ts";
import { Share } from "../node/memory-files.ts";
import { AnsweringHosts as Hosts, server, web } from "./directory-hosts.ts";

const path = "/srv/notes/data";
const stack = (services: object) => JSON.stringify({ services, volumes: { plain: {} } });
const user = (mount: string, deploy = {}, image = "app") => ({ image, volumes: [mount], deploy });
const writer = user(`${path}:/data`);
const reader = user(`${path}:/data:ro`, {}, "backup");
const marked = (role: string, replicas = 1) =>
  `deploy: {replicas: ${replicas}, labels: {swarmkit.ts.mounts: /data=${role}}}`;

async function createHosts(): Promise<Hosts> {
  const hosts = new Hosts();
  await hosts.ctl("cluster update --defaults safe");
  return hosts;
}

function otherThan(hosts: Hosts): string {
  return ["node-1", "node-2", "node-3"].find((it) => !hosts.runningOn.includes(it)) ?? "";
}

test.each([
  ["one service", { app: writer }],
  ["a reader", { backup: reader }],
  ["a reader and a writer", { app: writer, backup: reader }],
  ["two writers", { app: writer, worker: { ...writer, image: "worker" } }],
  ["a reader of the parent", { app: writer, backup: user("/srv/notes:/all:ro", {}, "backup") }],
  ["a single file", { app: user(`${path}/file:/app.conf:ro`) }],
])("the only node with files runs %s, also after an update", async (_, services) => {
  const hosts = await createHosts();
  hosts.copyTo("node-3", path);
  await hosts.ctl("stack deploy", stack(services));
  const expected = Object.keys(services).map(() => "node-3");
  expect(hosts.runningOn).toEqual(expected);
  for (const name of Object.keys(services)) await hosts.ctl(`service update --force shop_${name}`);
  expect(hosts.runningOn).toEqual(expected);
  expect(hosts.listHostsWith(path)).toEqual(["node-3"]);
});

test("the users of a new path start together, on a node that suits them all", async () => {
  const hosts = await createHosts();
  const constrained = { placement: { constraints: ["node.hostname != node-1"] } };
  const services = { a: reader, b: writer, c: user(`${path}/inner:/data`, constrained, "c") };
  await hosts.ctl("stack deploy", stack(services));
  const [first] = hosts.runningOn;
  expect(hosts.runningOn).toEqual([first, first, first]);
});

test("several nodes with files need a choice, unless every task only reads", async () => {
  const hosts = await createHosts();
  for (const host of ["node-2", "node-3"]) hosts.copyTo(host, path);
  const beganMs = hosts.swarm.now;
  const output = await hosts.ctl(
    "stack deploy -q",
    stack({ app: writer, backup: reader }),
    server,
    7,
  );
  expect(hosts.swarm.now - beganMs).toBeLessThan(10_000);
  expect(output).toContain(`volume choose ${path} --node NODE`);
  expect(output).toContain("node-2, node-3 each have files there");
  expect(await hosts.ctl("task why shop_app")).toContain(`volume choose ${path} --node NODE`);
  await hosts.ctl(`volume choose ${path} --node node-1`, "", server, 1);
  await hosts.ctl(`volume choose ${path} --node node-3`);
  await hosts.wait(10_000);
  expect(hosts.runningOn).toEqual(["node-3", "node-3"]);
  await hosts.ctl("stack rm shop");
  await hosts.ctl("stack deploy", stack({ a: { ...reader, deploy: { replicas: 2 } } }));
  expect(hosts.runningOn).toEqual(["node-2", "node-3"]);
});

test.each(["returns", "is given up"])("a first task waits until a silent node %s", async (fate) => {
  const hosts = await createHosts();
  hosts.copyTo("node-3", path);
  await hosts.setPower("node-3", false);
  const output = await hosts.ctl("stack deploy -q", web(path), server, 7);
  expect(output).toMatch(/^Warning: shop_web.1 .* node-3 cannot be asked/m);
  expect(output).toMatch(/node-3 cannot be asked.*Fix: bring those nodes back/s);
  if (fate === "returns") await hosts.setPower("node-3", true);
  else await hosts.ctl(`volume choose ${path} --node node-2 --force`);
  await hosts.wait(10_000);
  expect(hosts.runningOn).toEqual([fate === "returns" ? "node-3" : "node-2"]);
});

test.each(["plain", path])(
  "a replica waits for %s only once that has had files",
  async (source) => {
    const hosts = await createHosts();
    const name = source === "plain" ? "shop_plain" : path;
    await hosts.ctl("stack deploy", web(source));
    await hosts.wait(5000);
    const [first = ""] = hosts.runningOn;
    await hosts.setPower(first, false);
    const [second = ""] = hosts.runningOn;
    expect([first, ""]).not.toContain(second);
    await hosts.writeFiles(name);
    await hosts.ctl("service update --force shop_web");
    await hosts.setPower(first, true);
    expect(detectDivergedVolumes({ nodes: [], state: hosts.view } as never)).toEqual([]);
    expect(await hosts.ctl("task why shop_web")).not.toContain("without");
    hosts.node(second).clear(name);
    await hosts.ctl("service update --force shop_web");
    await hosts.setPower(second, false);
    expect(hosts.tasks.map(({ nodeId }) => nodeId)).toEqual([second]);
    expect(await hosts.ctl("task why shop_web")).toContain(`waits for ${second}`);
  },
);

test.each([
  ["plain", marked("scratch"), false, true],
  [path, marked("scratch"), false, true],
  [path, marked("shared"), true, true],
  [path, marked("shared"), false, false],
  [path, "", true, false],
  ["plain", "deploy: {labels: {swarmkit.ts.sticky-volumes: 'false'}}", false, true],
])("%s with %j (on a share: %s) fails over: %s", async (source, more, isOnShare, failsOver) => {
  const hosts = await createHosts();
  const share = new Share();
  if (isOnShare) for (const host of ["node-2", "node-3"]) hosts.node(host).mount(path, share);
  await hosts.ctl("stack deploy", web(source, more));
  await hosts.writeFiles(source === "plain" ? "shop_plain" : path);
  const [first = ""] = hosts.runningOn;
  await hosts.setPower(first, false);
  expect(hosts.runningOn.some((it) => it !== first)).toBe(failsOver);
  if (isOnShare) expect(hosts.listHostsWith(path)).toEqual(["node-2", "node-3"]);
});

test.each(["plain", path])("replicas that share %s stay on its node", async (source) => {
  const hosts = await createHosts();
  await hosts.ctl("stack deploy", web(source, marked("shared", 2)));
  await hosts.writeFiles(source === "plain" ? "shop_plain" : path);
  await hosts.ctl("service scale shop_web=3");
  const [first] = hosts.runningOn;
  expect(hosts.runningOn).toEqual([first, first, first]);
});

test.each(["plain", path])(
  "replicas keep the separate copies of %s that they have",
  async (source) => {
    const hosts = new Hosts();
    await hosts.ctl("stack deploy", web(source, "deploy: {replicas: 3}"));
    await hosts.writeFiles(source === "plain" ? "shop_plain" : path);
    await hosts.ctl("cluster update --defaults safe");
    await hosts.ctl("service update --force shop_web");
    expect(hosts.runningOn).toEqual(["node-1", "node-2", "node-3"]);
  },
);

test("replicas with a node each take the one with files first", async () => {
  const hosts = await createHosts();
  hosts.copyTo("node-3", path);
  const deploy = "deploy: {replicas: 2, placement: {max_replicas_per_node: 1}}";
  await hosts.ctl("stack deploy", web(path, deploy));
  expect(hosts.runningOn).toEqual([expect.stringMatching(/node-[12]/), "node-3"]);
});

test("neither a move nor a drain leaves a directory behind without --no-copy", async () => {
  const hosts = await createHosts();
  await hosts.ctl("stack deploy", web(path));
  await hosts.writeFiles(path);
  const [[first], next] = [hosts.runningOn, otherThan(hosts)];
  const refusal = await hosts.ctl(`service move shop_web ${next}`, "", server, 1);
  expect(refusal).toContain(`bind mount ${path} cannot be copied`);
  expect(refusal).not.toContain("moves without");
  const drain = await hosts.ctl(`node drain --wait --move-volumes ${first}`, "", server, 1);
  expect(drain).toContain(`needs ${path} on ${first}, so it cannot be moved`);
  expect(hosts.runningOn).toEqual([first]);
  hosts.node(next).write(path, hosts.node(first).read(path));
  await hosts.ctl(`service move shop_web ${next} --no-copy --accept-risk drop:shop_web:/data`);
  await hosts.ctl("service update --force shop_web");
  expect(hosts.runningOn).toEqual([next]);
});

test("a volume does not move to a node that lacks the files that its task reads", async () => {
  const hosts = await createHosts();
  hosts.copyTo("node-3", path);
  await hosts.ctl("stack deploy", web(`${path}:/conf:ro', 'plain`));
  await hosts.writeFiles("shop_plain");
  expect(await hosts.ctl("service move shop_web node-1", "", server, 1)).toContain(
    "another node has the files",
  );
  expect([hosts.runningOn, hosts.listHostsWith(path)]).toEqual([["node-3"], ["node-3"]]);
});

test("a replica whose volume is away from the home does not start on an empty project path", async () => {
  const hosts = await createHosts();
  const db = user("plain:/db", {}, "db");
  const app = user("./media:/media");
  await hosts.ctl("stack deploy", stack({ app, db }));
  await hosts.ctl("service move shop_db node-3 --no-copy");
  hosts.node("node-3").write("shop_plain", { file: "written" });
  hosts.copyTo("node-2", "/srv/shop/media");
  await hosts.wait(4000);
  const reading = { ...db, volumes: [...db.volumes, "./media:/media:ro"] };
  await hosts.ctl("stack deploy --detach", stack({ app, db: reading }));
  await hosts.wait(20_000);
  expect(hosts.listHostsWith("/srv/shop/media")).toEqual(["node-2"]);
  expect(await hosts.ctl("task why shop_db")).toContain("another node has the files");
});

test("a move from a lost node advises the last resort last, and not once the node is back", async () => {
  const hosts = await createHosts();
  await hosts.ctl("stack deploy", web("plain"));
  await hosts.writeFiles("shop_plain");
  const [[first = ""], next] = [hosts.runningOn, otherThan(hosts)];
  await hosts.setPower(first, false);
  const refusal = await hosts.ctl(`service move shop_web ${next}`, "", server, 1);
  expect(refusal).toMatch(/bring that host back.*last\s+resort/s);
  await hosts.setPower(first, true);
  expect(findRecord(hosts.view, moveRecords, "shop_web.1")?.error).toBe(
    `${first}, which has its volumes, was down`,
  );
  expect(await hosts.ctl("task why shop_web")).not.toContain("--no-copy");
});

test("the keeper has the protected volumes of a global service, but not its scratch space", async () => {
  const hosts = await createHosts();
  const compose = `services:
  agent: {image: agent, volumes: ['state:/state', 'cache:/data'], ${marked("scratch").replace("replicas: 1", "mode: global")}}
volumes: {state: {}, cache: {}}`;
  await hosts.ctl("stack deploy", compose);
  for (const name of ["shop_state", "shop_cache"]) await hosts.writeFiles(name);
  expect([...hosts.node("node-1").kept]).toEqual(["shop_state"]);
});

test("a reader waits with the writer for a host that rejoins, and both find their files", async () => {
  const hosts = await createHosts();
  hosts.copyTo("node-3", path);
  await hosts.ctl("stack deploy", stack({ app: writer, backup: reader }));
  await hosts.setPower("node-3", false);
  hosts.swarm.removeNode("node-3");
  await hosts.wait(60_000);
  expect(hosts.runningOn).toEqual([]);
  expect(await hosts.ctl("task why shop_backup")).toContain("node-3 cannot be asked");
  hosts.nodes.set("again", hosts.node("node-3"));
  hosts.join("again", 3);
  await hosts.wait(60_000);
  expect(hosts.runningOn).toEqual(["again", "again"]);
  expect(await hosts.ctl("task why shop_app")).not.toContain("without");
});

test("constraints that exclude the data's node say that the replica stays stopped", async () => {
  const hosts = await createHosts();
  await hosts.ctl("stack deploy", web("plain"));
  await hosts.writeFiles("shop_plain");
  const moved = web("plain", `deploy: {placement: {constraints: [node.id==${otherThan(hosts)}]}}`);
  expect(await hosts.ctl("stack deploy", moved, server, 1)).toContain("would stay stopped");
  const line = "stack deploy -q --timeout 20s --accept-risk drop:shop_web:/data";
  const { stderr } = await hosts.run({ line, checkout: server, files: { "compose.yaml": moved } });
  expect(stderr).toMatch(/^Warning: shop_web.1 waits for node node-/m);
});

test.each([
  ["", false],
  ["deploy: {labels: {swarmkit.ts.protect-data: 'false'}}", true],
])("the drain of an unfit node warns of a task with %j: %s", async (more, isWarned) => {
  const hosts = await createHosts();
  await hosts.ctl("stack deploy", web("plain", more));
  await hosts.writeFiles("shop_plain");
  const [own = ""] = hosts.runningOn;
  hosts.swarm.write((tx) => {
    const { description, ...node } = tx.get("node", own);
    const engine = withHostFaults(description.engine, [{ kind: "engine-hung", detail: "" }]);
    return succeed(tx.update("node", { ...node, description: { ...description, engine } }));
  });
  hosts.agent(own).loseAll();
  await hosts.wait(10_000);
  expect(hosts.tasks.map(readUnfitWait)).toMatchObject([{ name: own }]);
  const output = await hosts.ctl(`node drain ${own} --dry-run`);
  expect(output.includes("will start on another node without it")).toBe(isWarned);
});

test("a switch back does not warn of a service whose data is on a share", async () => {
  const hosts = await createHosts();
  const share = new Share();
  for (const node of hosts.nodes.values()) node.mount(path, share);
  await hosts.ctl("stack deploy", stack({ app: writer, db: user("plain:/data", {}, "db") }));
  await hosts.writeFiles(path);
  const output = await hosts.ctl("cluster update --defaults docker --dry-run");
  expect(output).toContain("without their data: shop_db\n");
});

test("the plan says in one line which services will wait", async () => {
  const scratch = { labels: { "swarmkit.ts.mounts": "/data=scratch" } };
  const compose = stack({
    app: writer,
    db: user("/var/lib/db"),
    cache: user("plain:/data", scratch),
    proxy: user("/etc/proxy:/conf:ro"),
  });
  const output = await (await createHosts()).ctl("stack deploy --dry-run", compose);
  expect(output).toMatch(/^Note: .* wait for it: app, db\. .*swarmkit\.ts\.mounts.*$/m);
  expect(output).toMatch(/start +shop_app.1 +node-/);
  expect(output).not.toContain("without its data");
  expect(await new Hosts().ctl("stack deploy --dry-run", compose)).not.toContain("wait for it");
});

test("a service that has marked its share is not advised to mark it", async () => {
  const app = user("/mnt/share:/data", { labels: { "swarmkit.ts.mounts": "/data=shared" } });
  const hosts = await createHosts();
  expect(await hosts.ctl("stack deploy --dry-run", stack({ app }))).not.toContain("To mark");
  const db = user("/var/lib/db");
  expect(await hosts.ctl("stack deploy", stack({ app, db }))).toContain("To mark");
  const changed = stack({ app: { ...app, user: "al" }, db });
  expect(await hosts.ctl("stack deploy --dry-run", changed)).not.toContain("wait for it");
});

test.each([
  [{}, true],
  [{ mode: "global" }, false],
  [{ placement: { constraints: ["node.hostname == node-1"] } }, false],
])("a service with the engine's socket and %j gets a warning: %s", async (deploy, isWarned) => {
  const compose = stack({ logs: user("/var/run/docker.sock:/var/run/docker.sock:ro", deploy) });
  const output = await new Hosts().ctl("stack diff", compose);
  expect(output.includes("sees the containers of an arbitrary one")).toBe(isWarned);
});

test.each([path, `${path}/file`])("a global reader of %s waits for the share", async (source) => {
  const hosts = await createHosts();
  const share = new Share();
  for (const node of hosts.nodes.values()) node.mount(path, share);
  hosts.copyTo("node-1", path);
  await hosts.ctl("stack deploy", stack({ web: user(`${source}:/data:ro`, { mode: "global" }) }));
  await hosts.wait(5000);
  hosts.node("node-4").write(path, {});
  hosts.join("node-4", 4);
  hosts.join("node-5", 5);
  await hosts.wait(60_000);
  expect(hosts.runningOn).toEqual(["node-1", "node-2", "node-3"]);
  for (const host of ["node-4", "node-5"]) hosts.node(host).mount(path, share);
  await hosts.wait(300_000);
  expect(hosts.runningOn).toHaveLength(5);
});
