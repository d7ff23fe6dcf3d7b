import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  mkdirSync,
  mkdtempSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { expect, onTestFinished, test } from "vitest";
import {
  isStale,
  isWrittenSince,
  listInnerMounts,
  locateInMounts,
  locateOrigin,
} from "./stale-mounts.ts";

test.runIf(process.getuid?.() === 0).each([
  ["directory", (path: string) => mkdirSync(path), true],
  ["file", (path: string) => writeFileSync(path, ""), false],
  ["unlinked file", (path: string) => writeFileSync(path, ""), false],
])("the mount of a replaced %s is judged", async (kind, create, expected) => {
  const root = realpathSync(mkdtempSync(`${tmpdir()}/stale-mounts-`));
  const [source, target] = [`${root}/source`, `${root}/the target`];
  for (const path of [source, target]) create(path);
  const script = 'mount --bind "$1" "$2" && echo mounted && exec cat';
  const child = spawn("unshare", ["--mount", "sh", "-c", script, "sh", source, target]);
  onTestFinished(() => {
    child.kill();
    rmSync(root, { recursive: true });
  });
  await once(child.stdout, "data");
  expect(await isStale(child.pid, source, target)).toBe(false);
  // The kernel's timestamps advance by ticks.
  const tick = (): void => {
    const now = Date.now();
    do writeFileSync(`${root}/tick`, "x");
    while (statSync(`${root}/tick`).mtimeMs <= now + 1);
  };
  tick();
  if (kind === "unlinked file") rmSync(source);
  else renameSync(source, `${root}/old`);
  create(source);
  expect(await isStale(child.pid, source, target)).toBe(expected);
  expect(await isStale(child.pid, source, root)).toBe(false);
  if (kind === "directory") return;
  tick();
  writeFileSync(`/proc/${child.pid}/root${target}`, "rows");
  expect(await isStale(child.pid, source, target)).toBe(true);
});

test.each([
  ["/etc/hosts", "8:1", "/etc/hosts"],
  ["/data", "8:17", "/srv/my app/data"],
  ["/data/inner/file", "0:52", "/file"],
  ["/database", "8:1", "/database"],
])("%s is on device %s at %s", (path, device, inner) => {
  const mountinfo = [
    "20 1 8:1 / / rw - ext4 /dev/sda1 rw",
    "21 20 8:2 /hidden /data rw - ext4 /dev/sda2 rw",
    "22 21 8:17 /srv/my\\040app/data /data rw - ext4 /dev/sdb1 rw",
    "23 22 0:52 / /data/inner rw - nfs4 nas:/export rw",
  ].join("\n");
  expect(locateInMounts(`${mountinfo}\n`, path)).toEqual({ device, path: inner });
});

test.each([
  [1n, false],
  [3n, true],
])("on ZFS, a removed file with the times %i is written since: %s", (time, expected) => {
  const mounted = { nlink: 0n, mtimeNs: time, ctimeNs: time };
  expect(isWrittenSince(mounted, { ctimeNs: 2n }, 0x2fc12fc1)).toBe(expected);
});

test.each([
  ["/srv/db", "8:17:/db"],
  ["/alias", "8:17:/db"],
  ["/nfs/db", "//10.0.0.9/export/db"],
  ["/nfs-db", "//10.0.0.9/export/db"],
  ["/smb/db", "//nas/files/db"],
  ["/efs/db", "0:54:/127.0.0.1/db"],
])("%s comes from %s", (path, origin) => {
  const table = [
    "1 0 8:17 / /srv rw - ext4 /dev/sdb1 rw",
    "2 0 8:17 /db /alias rw - ext4 /dev/sdb1 rw",
    "3 0 0:52 / /nfs rw - nfs4 nas:/export rw,clientaddr=10.0.0.2,addr=10.0.0.9",
    "4 0 0:52 / /nfs-db rw shared:1 - nfs4 nas.lan:/export/db/ rw,addr=10.0.0.9",
    "5 0 0:53 / /smb rw - cifs //nas/files rw",
    "6 0 0:54 / /efs rw - nfs4 127.0.0.1:/ rw,addr=127.0.0.1",
  ];
  expect(locateOrigin(path, table.join("\n"))).toBe(origin);
});

test("only file systems with lasting files count as mounted inside a directory", () => {
  const table = [
    "1 0 8:1 / /srv/data rw - ext4 /dev/sda1 rw",
    "2 1 0:50 / /srv/data/my\\040media rw shared:1 - nfs4 nas:/media rw",
    "3 1 0:51 / /srv/data/cache rw - tmpfs tmpfs rw",
    "4 0 8:2 / /srv/database rw - ext4 /dev/sda2 rw",
  ];
  expect(listInnerMounts("/srv/data", table.join("\n"))).toEqual(["my media"]);
});
