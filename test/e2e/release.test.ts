// Unpacks a release and runs its programs on the bundled Node.js.
import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  chownSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, test } from "vitest";
import { makeExecutable } from "../../packages/swarmctl/src/local/executable.ts";
import { packTar, type TarEntry } from "../../packages/swarmctl/src/local/tar.ts";
import { readSmallTree } from "../../scripts/debian-hosts/small-release.ts";
import { run, runOrThrow } from "../../scripts/lib/base/run.ts";
import { skip } from "../../scripts/lib/base/skip.ts";
import { isOnPath } from "../../scripts/lib/debian/debian-packages.ts";
import { SwarmApi } from "../../scripts/lib/swarm/swarm-api.ts";
import { flagsIn, makeTestDir, type TestDir } from "../../scripts/lib/swarm/swarmd-run.ts";
import { compress } from "../../scripts/release/compress.ts";
import { makeDebianPackage } from "../../scripts/release/debian-package.ts";
import type { TreeFile } from "../../scripts/release/install-tree.ts";
import { readManifest } from "../../scripts/release/manifest.ts";
import { makeProgramPackage, makeWindowsPackage } from "../../scripts/release/npm-package.ts";
import { ownArchitecture } from "../../scripts/release/pinned-node.ts";
import { readTree } from "../../scripts/release/read-tree.ts";
import { writeTree } from "../../scripts/release/write-tree.ts";
import { expectNativeModule, nativeModuleName } from "../lib/base/native-module.ts";

const { version } = readManifest();
const architecture = ownArchitecture();

let dir: TestDir;
let tree: readonly TreeFile[];
beforeAll(async () => {
  dir = makeTestDir();
  tree = await readTree(architecture);
  const entries = tree.map((file): TarEntry => ({ type: "file", ...file }));
  writeFileSync(join(dir.path, "release.tar"), Buffer.concat(packTar(entries)));
  await runOrThrow("mkdir", [join(dir.path, "prefix")]);
  await runOrThrow("tar", ["-xf", "../release.tar"], { cwd: join(dir.path, "prefix") });
});
afterAll(() => dir.remove());

test("the programs of an unpacked archive run a service when started through symlinks", async () => {
  const links = join(dir.path, "links");
  await runOrThrow("mkdir", [links]);
  for (const name of ["swarmd", "swarmctl"]) {
    symlinkSync(join(dir.path, "prefix/bin", name), join(links, name));
  }
  const environment = {
    ...process.env,
    SWARM_SOCKET: join(dir.path, "node.sock"),
    NODE_COMPILE_CACHE: join(dir.path, "cache"),
  };
  const ctl = async (...words: readonly string[]): Promise<string> =>
    (await runOrThrow(join(links, "swarmctl"), words, { environment })).stdout;
  expect(await ctl("--version")).toBe(`swarmctl swarmkit ${version}\n`);

  const flags = [...flagsIn(dir.path, "node"), "--executor", "process"];
  const swarmd = spawn(join(links, "swarmd"), flags, { stdio: "ignore" });
  const api = new SwarmApi(() => [environment.SWARM_SOCKET]);
  try {
    await api.until("the node to be READY", ({ nodes }) =>
      nodes.find(({ status }) => status.state === "READY"),
    );
    const node = readlinkSync(`/proc/${swarmd.pid}/exe`);
    expect(node).toBe(join(dir.path, "prefix/lib/swarmkit/node"));
    await ctl(
      "service",
      "create",
      "--name",
      "web",
      "--replicas",
      "2",
      "--update-monitor",
      "100ms",
      "none",
      "sleep",
      "1000",
    );
    expect(await ctl("service", "ls")).toMatch(/ web +none +2\/2\n$/);
    const kept = readdirSync(join(dir.path, "cache"));
    expect(kept.filter((name) => name.startsWith("program-"))).toHaveLength(1);
    await ctl("service", "remove", "web");
    await api.until("every task to be deleted", ({ tasks }) => tasks.length === 0 || undefined);
  } finally {
    swarmd.kill();
    await once(swarmd, "exit");
  }
});

test("swarmd loads its native module from an archive", async () => {
  const { log, maps } = await startOnce(join(dir.path, "prefix/bin/swarmd"));
  expectNativeModule(join(dir.path, "prefix/lib/swarmkit"), maps, log);
});

test("swarmd loads its native module from a single executable", async () => {
  const entries = (await readSmallTree()).map((file): TarEntry => ({ type: "file", ...file }));
  const program = join(dir.path, "swarmd.run");
  writeFileSync(program, makeExecutable(await compress(packTar(entries))), { mode: 0o755 });
  const cache = join(dir.path, "extracted");
  const { log, maps } = await startOnce(program, { XDG_CACHE_HOME: cache });
  expectNativeModule(globSync(`${cache}/swarmkit/*/lib/swarmkit`)[0], maps, log);
});

type Damage = readonly [what: string, damage: (path: string) => void, cause: string];
const damages: Damage[] = [
  ["is missing", (path) => rmSync(path), "is missing"],
  ["is corrupt", (path) => writeFileSync(path, "x".repeat(100)), "invalid ELF header"],
  ["is truncated", (path) => truncateSync(path, 100_000), "is incomplete"],
  ["anyone can write", (path) => chmodSync(path, 0o646), "is writable by users"],
  ["its group can write", (path) => chmodSync(path, 0o664), "is writable by users"],
];
if (process.getuid?.() === 0 || skip("a native module of another user", "needs root"))
  damages.push(["another user owns", (path) => chownSync(path, 1, 0), "is writable by users"]);

test.each(damages)("swarmd warns once and runs with a module that %s", async (_, damage, cause) => {
  const prefix = join(dir.path, "damaged");
  rmSync(prefix, { recursive: true, force: true });
  writeTree(prefix, await readSmallTree());
  damage(join(prefix, "lib/swarmkit", nativeModuleName));
  const { log, maps } = await startOnce(join(prefix, "bin/swarmd"));
  expect(log.match(/.*native module.*/g)).toEqual([
    expect.stringMatching(`${nativeModuleName}:? ${cause}.*; reinstall swarmkit`),
  ]);
  expect(maps).not.toContain(nativeModuleName);
});

test("swarmctl and the Windows package have nothing of the native module", () => {
  const client = tree.filter(({ path }) => path.startsWith("lib/swarmkit/swarmctl"));
  expect(client.length).toBeGreaterThan(1);
  for (const { data, path } of client)
    expect(/koffi|dlopen/i.test(Buffer.from(data).toString()), path).toBe(false);
  const windows = makeWindowsPackage(tree, readManifest()).map(({ path }) => path);
  expect(windows.filter((path) => path.endsWith(".node"))).toEqual([]);
});

test("swarmctl reads a Compose file without warnings", async () => {
  writeFileSync(join(dir.path, "compose.yaml"), "services: { web: { image: nginx } }\n");
  const words = ["stack", "config", "--compose-file", join(dir.path, "compose.yaml")];
  const told = await runOrThrow(join(dir.path, "prefix/bin/swarmctl"), words);
  expect(told).toMatchObject({ stdout: expect.stringContaining("image: nginx"), stderr: "" });
});

test("files.txt lists exactly the installed files", async () => {
  const prefix = join(dir.path, "prefix");
  const found = await runOrThrow("find", [".", "-type", "f", "-printf", "%P\\n"], { cwd: prefix });
  const listed = readFileSync(join(prefix, "lib/swarmkit/files.txt"), "utf8");
  expect(found.stdout.split("\n").sort()).toEqual(listed.split("\n").sort());
});

const hasDpkg =
  isOnPath("dpkg-deb") || skip("the Debian package of a release", "dpkg-deb is not installed");

test.runIf(hasDpkg)("the Debian package is reproducible, and dpkg can unpack it", async () => {
  // Its size makes no difference here.
  const small = tree.filter(({ path }) => !path.endsWith("/node"));
  const content = { version, architecture, tree: small, timeSeconds: 1 };
  const file = await makeDebianPackage(content);
  expect(Buffer.compare(await makeDebianPackage(content), file)).toBe(0);
  const path = join(dir.path, "release.deb");
  writeFileSync(path, file);
  const listing = await run("dpkg-deb", ["--contents", path]);
  expect(listing).toMatchObject({ status: 0, stderr: "" });
  expect(listing.stdout).toMatch(/^-rwxr-xr-x 0\/0 .* usr\/bin\/swarmd$/m);
  const target = join(dir.path, "unpacked");
  await runOrThrow("dpkg-deb", ["--extract", path, target]);
  const launcher = tree.find((entry) => entry.path === "bin/swarmd");
  expect(readFileSync(join(target, "usr/bin/swarmd"))).toEqual(Buffer.from(launcher?.data ?? []));
});

test("the self-extracting file runs both programs, unpacks once, and reports corruption", async () => {
  const says = (name: string): TarEntry => ({
    type: "file",
    path: `bin/${name}`,
    mode: 0o755,
    data: Buffer.from(`#!/bin/sh\necho ${name} "$@" $(umask)\n`),
  });
  const archive = await compress(packTar(["swarmctl", "swarmd"].map(says)));
  const at = (name: string): string => join(dir.path, name);
  writeFileSync(at("swarmctl"), makeExecutable(archive), { mode: 0o755 });
  symlinkSync("swarmctl", at("swarmd"));
  const environment = { ...process.env, XDG_CACHE_HOME: at("cache") };
  const start = (name: string) =>
    run("sh", ["-c", `umask 022; "$0" "a b"`, at(name)], { environment });
  const answers = await Promise.all([start("swarmctl"), start("swarmd"), start("swarmctl")]);
  expect(answers.map(({ stdout }) => stdout)).toEqual([
    "swarmctl a b 0022\n",
    "swarmd a b 0022\n",
    "swarmctl a b 0022\n",
  ]);
  expect(readdirSync(at("cache/swarmkit"))).toHaveLength(1);
  writeFileSync(at("swarmctl"), makeExecutable(archive.subarray(0, 100)));
  expect((await start("swarmctl")).stderr).toContain("this file is corrupt");
  expect(readdirSync(at("cache/swarmkit"))).toHaveLength(1);
});

test("the launchers of the archive and the npm package keep --env-file from Node", async () => {
  const program = tree.filter(({ path }) => path === "lib/swarmkit/swarmctl.cjs");
  const node = { path: "node_modules/node-linux-x/bin/node", mode: 0o755 };
  const data = Buffer.from(`#!/bin/sh\nexec "${dir.path}/prefix/lib/swarmkit/node" "$@"\n`);
  for (const file of makeProgramPackage([...program, { ...node, data }], readManifest())) {
    const path = join(dir.path, "npm", file.path);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, file.data, { mode: file.mode });
  }
  for (const prefix of ["prefix", "npm"]) {
    const launcher = join(dir.path, prefix, "bin/swarmctl");
    const { stdout } = await runOrThrow(launcher, ["--version", "--env-file", "/no/such/file"]);
    expect(stdout).toBe(`swarmctl swarmkit ${version}\n`);
  }
});

/** Runs a new node until it is READY. Returns its log, and its /proc/PID/maps at that time. */
async function startOnce(program: string, variables: NodeJS.ProcessEnv = {}) {
  const home = makeTestDir();
  const swarmd = spawn(program, [...flagsIn(home.path, "node"), "--executor", "process"], {
    env: { ...process.env, NODE_COMPILE_CACHE: "", ...variables },
    stdio: ["ignore", "ignore", "pipe"],
  });
  const log = text(swarmd.stderr);
  let maps: string;
  try {
    await new SwarmApi(() => [join(home.path, "node.sock")]).until(
      "the node to be READY",
      ({ nodes }) => nodes.find(({ status }) => status.state === "READY"),
    );
    maps = readFileSync(`/proc/${swarmd.pid}/maps`, "utf8");
  } finally {
    swarmd.kill();
    await log;
    home.remove();
  }
  return { log: await log, maps };
}
