// A replica never goes on silently without files that it has written: not if they have vanished, nor after a failover.
import { expect, test } from "vitest";
import { detectDivergedVolumes } from "../../../packages/spec/src/problems/detect/detect-swarm.ts";
import { Share } from "../node/memory-files.ts";
import { server, web } from "./directory-hosts.ts";
import { OldCopyHosts } from "./old-copy-hosts.ts";

const path = "/srv/notes/data";
const mounts = [
  ["plain", "shop_plain"],
  [path, path],
] as const;

async function deploy(compose: string, defaults = "safe") {
  const hosts = new OldCopyHosts();
  await hosts.ctl(`cluster update --defaults ${defaults}`);
  await hosts.ctl("stack deploy", compose);
  await hosts.wait(5000);
  const [own = ""] = hosts.runningOn;
  return { hosts, own };
}

async function scale(hosts: OldCopyHosts, count: number): Promise<void> {
  await hosts.ctl(`service scale --detach shop_web=${count}`);
  await hosts.wait(10_000);
}

/** Runs the advised command that begins with these words. */
async function follow(hosts: OldCopyHosts, advice: string, words: string): Promise<void> {
  await hosts.ctl(new RegExp(`'swarmctl (${words} [^']+)'`).exec(advice)?.[1] ?? advice);
  await hosts.wait(60_000);
}

test.each(mounts)(
  "%s is missing if it is emptied after its task has stopped",
  async (source, name) => {
    const { hosts, own } = await deploy(web(source));
    await hosts.writeFiles(name);
    await scale(hosts, 0);
    hosts.node(own).clear(name);
    hosts.node(own).restart();
    await scale(hosts, 1);
    expect(hosts.runningOn).toEqual([]);
    await follow(hosts, await hosts.ctl("task why shop_web"), "volume choose");
    expect(hosts.runningOn).toEqual([own]);
    await hosts.ctl("service update --force shop_web");
  },
);

test.each(mounts)("an application may empty %s itself", async (source, name) => {
  const { hosts, own } = await deploy(web(source));
  await hosts.writeFiles(name);
  await hosts.ctl("service update --force shop_web");
  hosts.node(own).clear(name);
  await hosts.ctl("service update --force shop_web");
  await hosts.writeFiles(name);
  hosts.node(own).clear(name);
  await hosts.setPower(own, false);
  await hosts.setPower(own, true);
  expect(hosts.runningOn).toEqual([own]);
});

test.each([
  ["docker", ""],
  ["safe", "deploy: {labels: {swarmkit.ts.mounts: /data=scratch}}"],
])("with %s defaults and %j, a task starts on an emptied volume", async (defaults, more) => {
  const { hosts, own } = await deploy(web("plain", more), defaults);
  await hosts.writeFiles("shop_plain");
  await scale(hosts, 0);
  hosts.node(own).clear("shop_plain");
  await scale(hosts, 1);
  expect(hosts.runningOn).toEqual([own]);
});

test("a global service's choice accepts one node's emptied volume, and leaves the others", async () => {
  const { hosts, own } = await deploy(web("plain", "deploy: {mode: global}"));
  const all = hosts.runningOn;
  await hosts.writeFiles("shop_plain");
  await hosts.ctl(`node drain ${own}`);
  await hosts.wait(10_000);
  hosts.node(own).clear("shop_plain");
  await hosts.ctl(`node activate ${own}`);
  await hosts.wait(10_000);
  expect(hosts.runningOn).toEqual(all.slice(1));
  await follow(hosts, await hosts.ctl("task why shop_web"), "volume choose");
  expect([hosts.runningOn, await hosts.listOld()]).toEqual([all, []]);
});

test("a volume whose disk is not mounted after a power cut is missing until it is", async () => {
  const { hosts, own } = await deploy(web("plain"));
  const directory = hosts.node(own).pathOf("shop_plain");
  const disk = new Share();
  hosts.node(own).mount(directory, disk);
  await hosts.writeFiles("shop_plain");
  hosts.node(own).unmount(directory);
  await hosts.setPower(own, false);
  await hosts.setPower(own, true);
  expect(hosts.runningOn).toEqual([]);
  hosts.node(own).mount(directory, disk);
  await hosts.wait(300_000);
  expect(hosts.runningOn).toEqual([own]);
});

const perNode = "deploy: {replicas: 2, placement: {max_replicas_per_node: 1}}";

function listAdvice({ view }: OldCopyHosts): readonly string[] {
  return detectDivergedVolumes({ nodes: [], state: view } as never).map((it) =>
    it.reasons.map(({ remedy }) => remedy).join(),
  );
}

/** The task writes its first file while its node is cut off, and the node then loses its power. */
async function leaveFirstFile(source: string, name: string, more = "") {
  const { hosts, own } = await deploy(web(source, more));
  const before = hosts.runningOn;
  hosts.agent(own).isCutOff = true;
  hosts.node(own).write(name, { file: "late" });
  await hosts.setPower(own, false);
  const [next = ""] = hosts.runningOn.filter((it) => !before.includes(it));
  return { hosts, next, own };
}

test.each(mounts)(
  "a replica that has written nothing since returns to its first files in %s",
  async (source, name) => {
    const { hosts, own } = await leaveFirstFile(source, name);
    await hosts.setPower(own, true);
    await hosts.wait(10_000);
    expect([hosts.runningOn, listAdvice(hosts)]).toEqual([[own], []]);
    expect((await hosts.listOld()).join()).not.toContain(own);
    expect(hosts.node(own).read(name)).toEqual({ file: "late" });
  },
);

async function failOver(source: string, name: string, more = "") {
  const { hosts, next, own } = await leaveFirstFile(source, name, more);
  hosts.node(next).write(name, { other: "since" });
  await hosts.wait(5000);
  await hosts.setPower(own, true);
  expect(await hosts.listOld()).toEqual([`${name} ${own} ${name} failover`]);
  expect(listAdvice(hosts)).toHaveLength(1);
  return { hosts, next, own };
}

test.each([...mounts.map((it) => [...it, ""]), ...mounts.map((it) => [...it, perNode])])(
  "first files in %s (%s) that a failover leaves behind are put back, with %j",
  async (source = "", name = "", more = "") => {
    const { hosts, next, own } = await failOver(source, name, more);
    await hosts.ctl(`volume revert ${name} --node ${own}`);
    await hosts.wait(5000);
    expect(hosts.runningOn).toContain(next);
    expect(hosts.node(next).read(name)).toEqual({ file: "late" });
    expect(listAdvice(hosts)).toEqual([]);
  },
);

test("a directory that is given up stays an old copy", async () => {
  const { hosts, next, own } = await failOver(path, path);
  await follow(hosts, listAdvice(hosts).join(), "volume choose");
  expect([listAdvice(hosts), hosts.runningOn]).toEqual([[], [next]]);
  expect(await hosts.listOld()).toHaveLength(1);
  const refusal = await hosts.ctl(`volume rm ${path} --node ${own} --force`, "", server, 1);
  expect(refusal).toContain("delete it on the node");
});

test("files that come later to a directory that was left empty are no old copy", async () => {
  const { hosts, own } = await deploy(web(path));
  await hosts.setPower(own, false);
  await hosts.setPower(own, true);
  hosts.copyTo(own, path);
  await hosts.node(own).report();
  expect([listAdvice(hosts), await hosts.listOld()]).toEqual([[], []]);
});
