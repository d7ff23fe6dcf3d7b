// A service has started on a disk or a share of node-2 and has written nothing. The host then boots without that mount.
import { expect, test } from "vitest";
import { DataDisk, Share } from "../node/memory-files.ts";
import { AnsweringHosts, server, web } from "./directory-hosts.ts";

const pinned = "placement: {constraints: [node.hostname==node-2]}";

async function start(point: string, source: string, disk: DataDisk, deploy = pinned) {
  const hosts = new AnsweringHosts();
  const node = hosts.node("node-2");
  const path = source.replace(/^\./, server.dir);
  await hosts.ctl("cluster update --defaults safe");
  node.write(path, {});
  node.mount(point, disk);
  node.write(path, {});
  await hosts.ctl("stack deploy", web(source, `deploy: {${deploy}}`));
  await hosts.wait(4000);
  await hosts.setPower("node-2", false);
  node.unmount(point);
  await hosts.setPower("node-2", true);
  return { hosts, node, path };
}

test.each([
  ["/mnt/dd", "/mnt/dd/e", new DataDisk(), pinned],
  ["/mnt/dd", "/mnt/dd", new Share(), pinned],
  ["/mnt/dd", "/mnt/dd/e", new DataDisk(), `mode: global, ${pinned}`],
  [`${server.dir}/data`, "./data", new DataDisk(), ""],
])("a task waits for %s to have %s (%#)", async (point, source, disk, deploy) => {
  const { hosts, node, path } = await start(point, source, disk, deploy);
  expect(hosts.runningOn).toEqual([]);
  expect(await hosts.ctl("task why shop_web")).toContain("mount that disk or share");
  // Files below the mount point do not become the service's.
  node.write(path, { stray: "" });
  await hosts.wait(120_000);
  expect(hosts.runningOn).toEqual([]);
  node.mount(point, disk);
  await hosts.wait(120_000);
  expect(hosts.runningOn).toEqual(["node-2"]);
});

test("the user can give the disk up", async () => {
  const { hosts, path } = await start("/mnt/dd", "/mnt/dd/e", new DataDisk());
  await hosts.ctl(`volume choose ${path} --node node-2 --force`);
  await hosts.wait(120_000);
  expect(hosts.runningOn).toEqual(["node-2"]);
});

test.each(["swarmkit.ts.mounts: /data=scratch", "swarmkit.ts.protect-data: 'false'"])(
  "a task does not wait with %s",
  async (label) => {
    const deploy = `${pinned}, labels: {${label}}`;
    const { hosts } = await start("/mnt/dd", "/mnt/dd/e", new DataDisk(), deploy);
    expect(hosts.runningOn).toEqual(["node-2"]);
  },
);
