// Unpacks a release and runs its programs on the bundled Node.js.
import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { makeExecutable } from "../../packages/swarmctl/src/local/executable.ts";
import { packTar, type TarEntry } from "../../packages/swarmctl/src/local/tar.ts";
import { run, runOrThrow } from "../../scripts/lib/base/run.ts";
import { skip } from "../../scripts/lib/base/skip.ts";
import { isOnPath } from "../../scripts/lib/debian/debian-packages.ts";
import { SwarmApi } from "../../scripts/lib/swarm/swarm-api.ts";
import { flagsIn, makeTestDir, type TestDir } from "../../scripts/lib/swarm/swarmd-run.ts";
import { compress } from "../../scripts/release/compress.ts";
import { makeDebianPackage } from "../../scripts/release/debian-package.ts";
import type { TreeFile } from "../../scripts/release/install-tree.ts";
import { readManifest } from "../../scripts/release/manifest.ts";
import { makeProgramPackage } from "../../scripts/release/npm-package.ts";
import { ownArchitecture } from "../../scripts/release/pinned-node.ts";
import { readTree } from "../../scripts/release/read-tree.ts";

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
