// A directory whose identity has changed is not the data, even if it has files.
import { expect, test } from "vitest";
import { statusRecords } from "../../../packages/spec/src/backups/index.ts";
import { detectOtherDirectories } from "../../../packages/spec/src/problems/detect/detect-swarm.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { changeRecord, findRecord } from "../../../packages/swarmd/src/core/records/records.ts";
import { BackupHosts, backupLabels } from "./backup-hosts.ts";
import { answerEngineCalls, AnsweringHosts as Hosts, server, web } from "./directory-hosts.ts";

class AnsweringBackupHosts extends BackupHosts {
  override extendHandlers(handlers) {
    return answerEngineCalls(this, handlers);
  }
}

const path = "/srv/shop/data";
const changed = web("./data", "command: new");

async function deploy<T extends Hosts>(
  hosts: T,
  defaults: string,
  compose = web("./data"),
): Promise<T> {
  await hosts.ctl(`cluster update --defaults ${defaults}`);
  await hosts.ctl("stack deploy", compose);
  await hosts.writeFiles(path);
  return hosts;
}

function cloneAgain(hosts: Hosts): void {
  hosts.node("node-2").rename("/srv/shop", "/srv/shop.old");
  hosts.node("node-2").write(path, { ".gitkeep": "" });
}

function listProblems(hosts: Hosts): readonly string[] {
  return detectOtherDirectories({ state: hosts.view } as never).map(({ name }) => name);
}

test.each(["is back", "is given up"])(
  "a protected task waits until its directory %s",
  async (fate) => {
    const hosts = await deploy(new Hosts(), "safe");
    await hosts.setPower("node-2", false);
    cloneAgain(hosts);
    await hosts.setPower("node-2", true);
    expect(hosts.runningOn).toEqual([]);
    expect(listProblems(hosts)).toEqual([`node-2:${path}`]);
    expect(await hosts.ctl("task why shop_web")).toContain("volume choose PATH --node NODE");
    if (fate === "is back") {
      hosts.node("node-2").remove("/srv/shop");
      hosts.node("node-2").rename("/srv/shop.old", "/srv/shop");
    } else await hosts.ctl(`volume choose ${path} --node node-2`);
    await hosts.wait(300_000);
    expect(hosts.runningOn).toEqual(["node-2"]);
    expect(listProblems(hosts)).toEqual([]);
  },
);

test("a deployment from a new clone stops nothing if the data is protected", async () => {
  const hosts = await deploy(new Hosts(), "safe");
  const { tasks } = hosts;
  cloneAgain(hosts);
  expect(await hosts.ctl("stack deploy", changed, server, 1)).toContain("is not the directory");
  expect(hosts.tasks).toEqual(tasks);
});

test.each([false, true])(
  "an unprotected task runs on another directory, which is not backed up (restarted: %s)",
  async (isRestarted) => {
    const compose = (more = "") =>
      web("./data", `deploy: {labels: ${JSON.stringify(backupLabels)}}, ${more}`);
    const hosts = await deploy(new AnsweringBackupHosts(), "docker", compose());
    cloneAgain(hosts);
    if (isRestarted) {
      expect(await hosts.ctl("stack deploy", compose("command: new"))).toContain(
        "is not the directory",
      );
      await hosts.wait(3000);
      expect(listProblems(hosts)).toHaveLength(1);
    }
    expect(hosts.runningOn).toEqual(["node-2"]);
    await hosts.enableBackups();
    // A scheduled backup first waits for its obstacle to pass.
    hosts.swarm.write((tx) =>
      succeed(changeRecord(tx, statusRecords, "shop_web", { requested: 1 })),
    );
    await hosts.work(() => findRecord(hosts.view, statusRecords, "shop_web")?.error !== "");
    expect(findRecord(hosts.view, statusRecords, "shop_web")).toMatchObject({
      savedAt: 0,
      error: expect.stringContaining(`volume choose ${path} --node node-2`),
    });
  },
);

test("a restore into a new directory makes that the data", async () => {
  const compose = web("./data", `deploy: {labels: ${JSON.stringify(backupLabels)}}`);
  const hosts = await deploy(new AnsweringBackupHosts(), "safe", compose);
  await hosts.enableBackups();
  await hosts.setPower("node-2", false);
  hosts.node("node-2").remove(path);
  await hosts.setPower("node-2", true);
  hosts.requestRestore("shop_web", { force: true });
  await hosts.work(() => hosts.runningOn.length > 0);
  await hosts.ctl("service update --force shop_web");
  expect(hosts.node("node-2").read(path)).toEqual({ file: "written" });
  expect(listProblems(hosts)).toEqual([]);
});

test("a read-only file and a read-only directory may be replaced", async () => {
  const hosts = new Hosts();
  const node = hosts.node("node-2");
  const provide = (): void => {
    node.remove("/srv/shop");
    node.write("/srv/shop", { "app.conf": "", "site/index.html": "" });
  };
  provide();
  await hosts.ctl("cluster update --defaults safe");
  await hosts.ctl(
    "stack deploy",
    "services: {web: {image: web, volumes: [./site:/site:ro, ./app.conf:/app.conf:ro]}}",
  );
  await hosts.wait(5000);
  provide();
  await hosts.ctl("service update --force shop_web");
  await hosts.wait(5000);
  expect(listProblems(hosts)).toEqual([]);
});

const file = "/srv/shop/db";
const withFile = (more = "") =>
  web("./db", `deploy: {labels: ${JSON.stringify(backupLabels)}}, ${more}`);

function cloneWithFile(hosts: Hosts, content: string): void {
  const node = hosts.node("node-2");
  if (node.read(file)) node.rename("/srv/shop", `/srv/shop.${hosts.swarm.now}`);
  node.write(file, { "": content });
}

async function deployFile<T extends Hosts>(hosts: T, defaults: string) {
  cloneWithFile(hosts, "seed");
  await hosts.wait(1000);
  await hosts.ctl(`cluster update --defaults ${defaults}`);
  await hosts.ctl("stack deploy", withFile());
  await hosts.wait(4000);
  return hosts;
}

test.each(["", "seed"])(
  "a writable file does not give way to a new clone's %j",
  async (content) => {
    const hosts = await deployFile(new Hosts(), "safe");
    await hosts.ctl("stack rm shop");
    cloneWithFile(hosts, content);
    expect(await hosts.ctl("stack deploy", withFile(), server, 1)).toContain("is not the file");
    await hosts.ctl(`volume choose ${file} --node node-2 --force`);
    await hosts.ctl("stack deploy", withFile());
    await hosts.wait(4000);
    cloneWithFile(hosts, content);
    await hosts.ctl("stack deploy", withFile("command: new"), server, 1);
  },
);

test.each([
  [["a"], false],
  [["a"], true],
  [["a", "b"], false],
  [["a", "b"], true],
])("%j can take a new clone's file with :ro (removed: %s)", async (names, isRemoved) => {
  const compose = (mode: string) =>
    `services: {${names.map((it) => `${it}: {image: ${it}, volumes: ["./db:/db:${mode}"], depends_on: {${it === "a" ? "" : "a: {condition: service_healthy}"}}}`)}}`;
  const hosts = new Hosts();
  cloneWithFile(hosts, "one");
  await hosts.ctl("cluster update --defaults safe");
  await hosts.ctl("stack deploy", compose("rw"));
  await hosts.wait(4000);
  if (isRemoved) await hosts.ctl("stack rm shop");
  cloneWithFile(hosts, "two");
  expect(await hosts.ctl("stack deploy", compose("rw"), server, 1)).toContain("with :ro");
  await hosts.ctl("stack deploy", compose("ro"));
  await hosts.wait(4000);
  cloneWithFile(hosts, "three");
  await hosts.ctl("stack deploy", compose("ro"));
  await hosts.ctl("service update --force shop_a");
  expect(hosts.view.find("task", { by: "task-state", state: "REJECTED" })).toEqual([]);
  expect(listProblems(hosts)).toEqual([]);
});

test("replicas that only read a file are advised to mount it read-only", async () => {
  const compose = (mode: string) =>
    `services: {web: {image: web, volumes: ["./db:/db:${mode}"], deploy: {replicas: 2}}}`;
  const hosts = new Hosts();
  cloneWithFile(hosts, "one");
  await hosts.ctl("cluster update --defaults safe");
  expect(await hosts.ctl("stack deploy", compose("rw"), server, 1)).toContain("mount it read-only");
  await hosts.ctl("stack deploy", compose("ro"));
});

test("a task waits for its writable file, and not for an edited one", async () => {
  const hosts = await deployFile(new Hosts(), "safe");
  const node = hosts.node("node-2");
  await hosts.setPower("node-2", false);
  node.rename("/srv/shop", "/srv/disk");
  node.write(file, { "": "older" });
  await hosts.setPower("node-2", true);
  expect(hosts.runningOn).toEqual([]);
  expect(listProblems(hosts)).toEqual([`node-2:${file}`]);
  expect(await hosts.ctl("task why shop_web")).toContain("with :ro");
  node.remove("/srv/shop");
  node.rename("/srv/disk", "/srv/shop");
  node.write(`${file}.tmp`, { "": "edited" });
  node.rename(`${file}.tmp`, file);
  await hosts.wait(300_000);
  expect(hosts.runningOn).toEqual(["node-2"]);
  expect(listProblems(hosts)).toEqual([]);
});

test("a writable file that is emptied while its task is stopped is missing", async () => {
  const hosts = await deployFile(new Hosts(), "safe");
  await hosts.ctl("service scale shop_web=0");
  await hosts.wait(4000);
  hosts.node("node-2").write(file, { "": "" });
  await hosts.ctl("service scale --detach shop_web=1");
  await hosts.wait(20_000);
  expect(hosts.runningOn).toEqual([]);
  expect(await hosts.ctl("task why shop_web")).toContain(`volume choose ${file} --node node-2`);
  await hosts.ctl(`volume choose ${file} --node node-2 --force`);
  await hosts.wait(300_000);
  expect(hosts.runningOn).toEqual(["node-2"]);
});

test.each([
  ["safe", true],
  ["docker", false],
])(
  "with %s defaults, a new clone's file is refused and not backed up: %s",
  async (defaults, isRefused) => {
    const hosts = await deployFile(new AnsweringBackupHosts(), defaults);
    cloneWithFile(hosts, "seed");
    await hosts.wait(4000);
    const output = await hosts.ctl("stack deploy", withFile("command: new"), server, +isRefused);
    expect(output.includes("is not the file")).toBe(isRefused);
    const findStatus = () => findRecord(hosts.view, statusRecords, "shop_web");
    await hosts.enableBackups();
    hosts.swarm.write((tx) =>
      succeed(changeRecord(tx, statusRecords, "shop_web", { requested: 1 })),
    );
    await hosts.work(() => Boolean(findStatus()?.error || findStatus()?.savedAt));
    expect(findStatus()?.error).toMatch(isRefused ? "is not the file" : /^$/);
  },
);

test("a file is data although its task precedes the protection and a restart of swarmd", async () => {
  const hosts = await deployFile(new Hosts(), "docker");
  hosts.node("node-2").restart();
  await hosts.ctl("cluster update --defaults safe");
  await hosts.wait(4000);
  cloneWithFile(hosts, "seed");
  await hosts.ctl("stack deploy", withFile("command: new"), server, 1);
});

test.each(["docker", "safe"])("a renamed project needs only --home (%s)", async (defaults) => {
  const hosts = await deploy(new Hosts(), defaults);
  const { tasks } = hosts;
  hosts.node("node-2").rename("/srv/shop", "/srv/prod");
  const checkout = { ...server, dir: "/srv/prod" };
  expect(await hosts.ctl("stack deploy shop", changed, checkout, 1)).toContain(
    "add --home node-2:/srv/prod",
  );
  expect(hosts.tasks).toEqual(tasks);
  await hosts.ctl("stack deploy shop --home node-2:/srv/prod", changed, checkout);
  expect([...hosts.seen].at(-1)).toBe("node-2:/srv/prod/data");
});

const templated = [
  ["{{.Task.Slot}}", "1", "replicated"],
  ["{{.Node.Hostname}}", "node-2", "global"],
];

function withTemplate(template: string, mode: string): string {
  const placement = "placement: {constraints: [node.hostname != node-1, node.hostname != node-3]}";
  return web(`/disk/${template}`, `deploy: {mode: ${mode}, ${placement}}`);
}

test.each(templated)(
  "a task waits for the disk of its directory %s",
  async (template, name, mode) => {
    const hosts = new Hosts();
    const node = hosts.node("node-2");
    await hosts.ctl("cluster update --defaults safe");
    await hosts.ctl("stack deploy", withTemplate(template, mode));
    await hosts.writeFiles(`/disk/${name}`);
    await hosts.setPower("node-2", false);
    node.rename("/disk", "/away");
    await hosts.setPower("node-2", true);
    expect(hosts.runningOn).toEqual([]);
    node.write(`/disk/${name}`, { older: "" });
    await hosts.wait(300_000);
    expect(hosts.runningOn).toEqual([]);
    await hosts.ctl(`volume choose /disk/${name} --node node-2`);
    await hosts.wait(300_000);
    expect(hosts.runningOn).toEqual(["node-2"]);
  },
);

test("a replica with a template in its path can move without its files", async () => {
  const hosts = new Hosts();
  await hosts.ctl("cluster update --defaults safe");
  await hosts.ctl("stack deploy", web("/disk/{{.Task.Slot}}"));
  await hosts.writeFiles("/disk/1");
  const target = hosts.runningOn[0] === "node-1" ? "node-2" : "node-1";
  await hosts.ctl(
    `service move --detach --no-copy shop_web ${target} --accept-risk drop:shop_web:/data`,
  );
  await hosts.wait(60_000);
  await hosts.ctl("service update --force shop_web");
  expect(hosts.runningOn).toEqual([target]);
});
