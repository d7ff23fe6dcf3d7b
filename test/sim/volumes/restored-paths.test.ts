// A restore fills neither a bare mount point nor a reader's directory unasked.

import { expect, test } from "vitest";
import { directoryRecords } from "../../../packages/spec/src/local-data/directories.ts";
import { listRecords, putRecord } from "../../../packages/swarmd/src/core/records/records.ts";
import { DataDisk } from "../node/memory-files.ts";
import { AnonymousWorld } from "./anonymous-world.ts";

const create = "service create --name db --backup-method live --constraint node.hostname==h1";
const restore = "--timeout 120s backup restore db";

/** The service has a backup of the path, and has written to it since. */
async function start(path: string, disk = "") {
  const world = new AnonymousWorld();
  const { node } = world.hosts[0];
  if (disk !== "") node.mount(disk, new DataDisk());
  node.write(path, { rows: "saved" });
  await world.ctl("cluster update --defaults safe", `${create} --volume ${path}:/a box`);
  await world.ctl("backup run db");
  node.write(path, { rows: "newer" });
  const refuse = async (line: string) => {
    const { exitCode, stderr } = await world.run({ line });
    expect(exitCode, stderr).toBe(1);
    return stderr.replace(/\s+/g, " ");
  };
  return { node, refuse, world };
}

test.each([
  ["/mnt/share/db", "/mnt/share", "a share"],
  ["/mnt/disk/db", "/mnt/disk", "the disk at /mnt/disk"],
])("%s is not restored while %s is not mounted", async (path, point, place) => {
  const { node, refuse, world } = await start(path, place === "a share" ? "" : point);
  node.unmount(point);
  await refuse("backup run db");
  const refusal = await refuse(`${restore} --force`);
  expect(refusal).toContain(`${path} belongs on ${place}, which is not mounted on h1`);
  expect(refusal).toContain("add --accept-risk split:db:/a");
  expect(node.read(path)).toBeUndefined();
  expect(await world.ctl(`${restore} --accept-risk split:db:/a`)).toContain("own disk now");
  expect(world.read()).toEqual([{ rows: "saved" }]);
  await world.ctl(restore);
});

test("a directory that was deleted from its disk is restored", async () => {
  const { node, world } = await start("/mnt/disk/db", "/mnt/disk");
  node.remove("/mnt/disk/db");
  await world.ctl(restore);
  expect(world.read()).toEqual([{ rows: "saved" }]);
});

test("other nodes tell of a share of which the swarm has no record", async () => {
  const { node, refuse, world } = await start("/mnt/share/db");
  await world.ctl("service scale db=0", "volume choose /mnt/share/db --node h1");
  node.unmount("/mnt/share");
  node.restart();
  expect(await refuse(restore)).toContain("belongs on a share");
});

test("a revert needs the share, or the choice of the host's own disk", async () => {
  const { node, refuse, world } = await start("/mnt/share/db");
  const [copy] = /\S+\.replaced[\w-]+/.exec(await world.ctl(restore));
  node.unmount("/mnt/share");
  const revert = `--timeout 120s volume revert ${copy} --node h1`;
  const [, choice] = /belongs on a share.*'swarmctl (volume choose .*?)'/.exec(
    await refuse(revert),
  );
  await world.ctl(choice, revert);
  expect(world.read()).toEqual([{ rows: "newer" }]);
});

test.each([
  "service create --name web --volume /srv/db/media:/b:ro other",
  "service update db --volume /srv/db/media:/b:ro",
])("a restore does not empty the mount of '%s' unasked", async (line) => {
  const { node, refuse, world } = await start("/srv/db");
  node.write("/srv/db/media", { photo: "1" });
  await world.ctl(line);
  expect(await refuse(restore)).toContain("mounts /srv/db/media, which lies inside /srv/db");
  expect(node.read("/srv/db/media")).toEqual({ photo: "1" });
  expect(await world.ctl(`${restore} --force`)).toMatch(/media.* only in the previous data/);
});

test("a reader's directory that the backup has is set back with the rest", async () => {
  const { node, world } = await start("/srv/db");
  node.write("/srv/db/media", { photo: "1" });
  await world.ctl("service update db --volume /srv/db/media:/b:ro", "backup run db");
  node.write("/srv/db/media", { photo: "2" });
  expect(await world.ctl(restore)).toMatch(/db mounts .srv.db.media, .* replaced too/);
  expect(world.read("/b")).toEqual([{ photo: "1" }]);
});

test("another directory's old copy does not empty a reader's mount", async () => {
  const { node, refuse, world } = await start("/srv/old");
  node.write("/srv/db", { rows: "other", "media/photo": "1" });
  await world.ctl("service update db --volume /srv/db:/a --accept-risk drop:db:/a");
  await world.ctl("service create --name web --volume /srv/db/media:/b:ro other");
  const refusal = await refuse("--timeout 120s volume revert /srv/old --node h1");
  expect(refusal).toContain("web mounts /srv/db/media");
});

test("the records of a directory's inner paths may exceed a transaction", async () => {
  const { world } = await start("/srv/db");
  const [[, record]] = listRecords(world.view, directoryRecords);
  world.swarm.batch((store) => {
    for (let at = 0; at < 1000; at += 1) {
      const inner = { ...record, path: `/srv/db/${at}`, service: "gone", target: "/a".repeat(800) };
      store.update((tx) => putRecord(tx, directoryRecords, `${inner.path}:gone.1`, inner));
    }
  });
  await world.ctl(restore);
  expect(listRecords(world.view, directoryRecords).size).toBe(1);
});

test("a revert does not overwrite the directory to which another service writes", async () => {
  const { node, refuse, world } = await start("/srv/db");
  const [copy] = /\S+\.replaced[\w-]+/.exec(await world.ctl(restore));
  await world.ctl(
    "service create --name web --volume /srv/db/up:/b --accept-risk share:web:/b other",
  );
  node.write("/srv/db/up", { photo: "1" });
  const refusal = await refuse(`--timeout 120s volume revert ${copy} --node h1`);
  expect(refusal).toContain("another service writes to /srv/db/up");
});

test("a revert names the service's own mount that it empties", async () => {
  const { node, world } = await start("/srv/db");
  const [copy] = /\S+\.replaced[\w-]+/.exec(await world.ctl(restore));
  await world.ctl("service update db --volume /srv/db/up:/b");
  node.write("/srv/db/up", { photo: "1" });
  const report = await world.ctl(`--timeout 120s volume revert ${copy} --node h1`);
  expect(report).toMatch(/db.up, .* only in the previous data/);
});

test("after a host is lost, a restore says how to start without a volume that its backup lacks", async () => {
  const world = new AnonymousWorld();
  const create =
    "service create --name db --backup @daily --backup-method live --volume data:/a box";
  await world.ctl("cluster update --defaults safe", create);
  const files = world.write("row");
  await world.ctl("backup run db", "service update db --volume cache:/c");
  world.write("page", "/c");
  await world.wait(5000);
  await world.do(`power-off ${world.list()[0].host}`);
  await world.wait(40_000);
  const { exitCode, stderr } = await world.run({ line: "backup restore db" });
  expect([exitCode, stderr]).toEqual([7, expect.stringContaining("volume choose VOLUME")]);
  await world.ctl("volume choose cache --node h2 --force");
  await world.wait(9000);
  expect(world.read()).toEqual(files);
});
