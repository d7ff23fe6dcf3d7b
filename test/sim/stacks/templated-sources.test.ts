// A source with a template is protected like any other data, or is a risk from the start.
import { expect, test } from "vitest";
import { Hosts, server } from "./directory-hosts.ts";
import { OldCopyHosts } from "./old-copy-hosts.ts";

function compose(source: string, deploy: object = {}): string {
  const isPath = source.startsWith("/");
  const volumes = [`${isPath ? source : "data"}:/data`];
  const web = { image: "web", volumes, deploy: { labels: { tier: "a" }, ...deploy } };
  return JSON.stringify({ services: { web }, volumes: isPath ? {} : { data: { name: source } } });
}

async function start(defaults = "safe"): Promise<Hosts> {
  const hosts = new Hosts();
  await hosts.ctl(`cluster update --defaults ${defaults}`);
  return hosts;
}

async function write(hosts: Hosts): Promise<void> {
  for (const task of hosts.tasks) {
    const node = hosts.node(task.nodeId);
    for (const { source } of node.dataOf(task)) node.write(source, { file: "written" });
  }
  await hosts.wait(120_000);
}

async function remove(hosts: Hosts): Promise<void> {
  await hosts.ctl("stack rm shop");
  await hosts.wait(60_000);
}

const where = (constraint: string) => ({ placement: { constraints: [constraint] } });
const risk = "--accept-risk drop:shop_web:/data";
const inBoth = (names: string[]) => names.flatMap((it) => [`/disk/${it}`, `d-${it}`]);
const lasting = inBoth(["{{.Task.Slot}}", "{{.Service.Name}}", "{{.Service.Labels.tier}}"]);
const ofHost = inBoth(["{{.Node.Hostname}}"]);
const ofSlot = inBoth(["{{.Task.Slot}}"]);
const global = { mode: "global" };

test.each([...lasting, ...ofHost])("a replica stays with its data in %s", async (source) => {
  const hosts = await start();
  const deploy = ofHost.includes(source) ? `${risk} stack deploy` : "stack deploy";
  await hosts.ctl(deploy, compose(source, where("node.hostname==node-3")));
  await write(hosts);
  const away = compose(source, where("node.hostname!=node-3"));
  expect(await hosts.ctl("stack deploy -d", away, server, 1)).toContain(risk);
  await remove(hosts);
  expect(await hosts.ctl("stack deploy -d", away, server, 1)).toContain(risk);
  await hosts.ctl(deploy, compose(source));
  expect(hosts.runningOn).toEqual(["node-3"]);
});

test.each([...ofHost, ...ofSlot])(
  "a global service keeps its nodes with data in %s",
  async (source) => {
    const hosts = await start();
    const everywhere = compose(source, global);
    const deploy = ofSlot.includes(source) ? `${risk} stack deploy` : "stack deploy";
    await hosts.ctl(deploy, everywhere);
    await write(hosts);
    const away = compose(source, { ...global, ...where("node.hostname!=node-3") });
    expect(await hosts.ctl("stack deploy -d", away, server, 1)).toContain(risk);
    await remove(hosts);
    expect(await hosts.ctl("stack deploy -d", away, server, 1)).toContain(risk);
    await hosts.ctl(deploy, everywhere);
  },
);

const ids = inBoth(["{{.Task.ID}}", "{{.Task.Name}}", "{{.Service.ID}}", "{{.Node.ID}}"]);

test.each([
  ...[...ids, ...ofHost, "d-{{.Node.Platform.OS}}"].map((it) => [it, {}] as const),
  ...ofSlot.map((it) => [it, global] as const),
])("%s needs consent once with %j", async (source, mode) => {
  const hosts = await start();
  expect(await hosts.ctl("stack deploy", compose(source, mode), server, 1)).toContain(risk);
  await hosts.ctl(`${risk} stack deploy`, compose(source, mode));
  await hosts.ctl("service update --env-add A=1 shop_web");
});

test("an ID needs no consent in scratch space, or without protection", async () => {
  const labels = { "swarmkit.ts.mounts": "/data=scratch" };
  await (await start()).ctl("stack deploy", compose("d-{{.Task.ID}}", { labels }));
  const hosts = await start("docker");
  expect(await hosts.ctl("stack deploy", compose("d-{{.Task.ID}}"))).not.toContain("task's ID");
});

test("a replica starts on the node that has files at its expanded path", async () => {
  const hosts = await start();
  hosts.copyTo("node-3", "/disk/1");
  hosts.copyTo("node-3", "/disk/2");
  await hosts.ctl("stack deploy", compose("/disk/{{.Task.Slot}}", { replicas: 2 }));
  expect(hosts.runningOn).toEqual(["node-3", "node-3"]);
});

async function startWithOldCopies(source: string, mode: object = {}): Promise<OldCopyHosts> {
  const hosts = new OldCopyHosts();
  await hosts.ctl("cluster update --defaults safe");
  await hosts.ctl(`${risk} stack deploy`, compose(source, mode));
  await write(hosts);
  return hosts;
}

test("a replica waits for a choice if several nodes have files at its expanded path", async () => {
  const hosts = new OldCopyHosts();
  await hosts.ctl("cluster update --defaults safe");
  hosts.copyTo("node-2", "/disk/1");
  hosts.copyTo("node-3", "/disk/1");
  const output = await hosts.ctl("stack deploy", compose("/disk/{{.Task.Slot}}"), server, 7);
  expect(output).toContain("volume choose /disk/1 --node NODE");
  await hosts.ctl("volume choose /disk/1 --node node-3");
  await hosts.wait(20_000);
  expect(hosts.runningOn).toEqual(["node-3"]);
});

test.each(["d-{{.Task.ID}}", "{{.Task.Name}}"])("an ended task's %s is an old copy", async (it) => {
  const hosts = await startWithOldCopies(it);
  const [task] = hosts.tasks;
  expect(await hosts.listOld()).toEqual([]);
  await hosts.ctl("service update --force shop_web");
  await write(hosts);
  expect(await hosts.listOld()).toEqual([expect.stringContaining(task.id)]);
  await remove(hosts);
  expect(await hosts.listOld()).toHaveLength(2);
});

test.each([
  ...ofHost.map((it) => [it, global] as const),
  ["/disk/{{.Task.Slot}}", { replicas: 3 }] as const,
])("%s is an old copy while its service is removed", async (source, mode) => {
  const spread = { ...mode, ...where("node.hostname!=leader") };
  const hosts = await startWithOldCopies(source, spread);
  expect(await hosts.listOld()).toEqual([]);
  await remove(hosts);
  expect(await hosts.listOld()).toEqual(Array(3).fill(expect.stringMatching(/ unmounted$/)));
  await hosts.ctl("stack deploy", compose(source, spread));
  expect(await hosts.listOld()).toEqual([]);
});
