import { execFileSync } from "node:child_process";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { isDataPath, toRequestName } from "@swarmkit/spec/directories";
import { findMountedVolume, listWrittenData } from "@swarmkit/spec/local-data-operations";
import { beforeEach, expect, test } from "vitest";
import { hostDisk } from "./host-disk.ts";
import { inspectPath, locatePath, resolvePath } from "./host-paths.ts";

let root = "";
const at = (name: string) => `${root}/${name}`;

beforeEach(() => {
  root = realpathSync(mkdtempSync(`${tmpdir()}/host-paths-`));
  for (const name of ["disk/inner", "private"]) mkdirSync(at(name), { recursive: true });
  const links = {
    data: "disk",
    chain: "data/out",
    "disk/in": "inner",
    "disk/out": "../private",
    "disk/dangling": "../nothing",
    "disk/loop": "loop",
  };
  for (const [name, target] of Object.entries(links)) symlinkSync(target, at(name));
  return () => rmSync(root, { recursive: true });
});

test.each([
  ["data", "disk"],
  ["data/", "disk"],
  ["data/in", "disk/inner"],
  ["data/new/file", "disk/new/file"],
])("%s resolves to %s", async (path, real) => {
  expect(await resolvePath(hostDisk, at(path), ["/", at("data"), at(path)])).toBe(at(real));
});

test.each([
  ["data/out", "leads out of"],
  ["data/out/new/file", "leads out of"],
  ["chain", "leads out of"],
  ["data/dangling", "does not exist"],
  ["data/loop", "ELOOP"],
])("%s is refused", async (path, why) => {
  await expect(resolvePath(hostDisk, at(path), [at("data"), at(path)])).rejects.toThrow(why);
});

test.runIf(process.getuid?.() === 0)(
  "a link that appears after the check is not followed",
  async () => {
    const { signal } = new AbortController();
    const place = await locatePath(hostDisk, at("disk/inner"));
    const other = await locatePath(hostDisk, at("private"));
    await hostDisk.copy(place, other, signal);
    rmSync(at("disk/inner"), { recursive: true });
    symlinkSync("../private", at("disk/inner"));
    await expect(hostDisk.copy(place, other, signal)).rejects.toThrow("has become a link");
    await expect(hostDisk.copy(other, place, signal)).rejects.toThrow("has become a link");
  },
);

test.runIf(process.getuid?.() === 0)("a directory has only the latest witness file", async () => {
  const { signal } = new AbortController();
  mkdirSync(at("private/.own"));
  const place = await locatePath(hostDisk, at("private"));
  for (const token of ["a", "b"]) await hostDisk.setWitness(place.directory, token, signal);
  expect(readdirSync(at("private"))).toEqual([".own", ".swarmkit-witness-b"]);
  await hostDisk.setWitness(place.directory, "", signal);
  expect(readdirSync(at("private"))).toEqual([".own"]);
});

test("a witness file is not data", async () => {
  writeFileSync(at("private/.swarmkit-witness-a"), "");
  expect(await inspectPath(hostDisk, at("private"))).toMatchObject({ hasFiles: false });
  writeFileSync(at("private/.own"), "");
  expect(await inspectPath(hostDisk, at("private"))).toMatchObject({ hasFiles: true });
});

test.each([
  ["/srv/data", true, true],
  ["/srv/data", false, false],
  ["/srv/data/db/wal", false, true],
  ["/srv/dat", true, false],
  ["/", true, false],
])("a mount of %s (writable: %s) uses /srv/data/db: %s", (Source, RW, isUsed) => {
  const found = findMountedVolume(
    { Mounts: [{ Source, RW }] },
    [toRequestName("/srv/data/db")],
    "any",
  );
  expect(found !== undefined).toBe(isUsed);
});

test.each(["/etc/app", "/etc/hosts", "/dev/dri", "/", "/srv/a", "/srv/a.sock"])(
  "backups and adoption agree on whether %s is data",
  (Source) => {
    const data = listWrittenData({ Mounts: [{ Source, Destination: "/a", RW: true }] });
    expect(data.has("/a")).toBe(isDataPath(Source));
  },
);

test.runIf(process.getuid?.() === 0)("a copy needs only the room of the new files", async () => {
  const [from, to] = [at("private"), at("disk/inner")];
  execFileSync("mount", ["-t", "tmpfs", "-o", "size=1m", "small", to]);
  try {
    writeFileSync(`${from}/rows`, Buffer.alloc(800_000, "new"));
    writeFileSync(`${to}/rows`, Buffer.alloc(800_000, "old"));
    await hostDisk.copy({ directory: from }, { directory: to }, new AbortController().signal);
    expect(readFileSync(`${to}/rows`).equals(readFileSync(`${from}/rows`))).toBe(true);
  } finally {
    execFileSync("umount", [to]);
  }
});
