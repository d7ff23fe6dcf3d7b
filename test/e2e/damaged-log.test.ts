// Tests a Raft log that was corrupted while swarmd was down. swarmd must either start with every acknowledged write, or
// exit with an error that names the file and change nothing.
import {
  closeSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeSync,
} from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Service } from "../../packages/proto/gen/types.ts";
import { runOrThrow } from "../../scripts/lib/base/run.ts";
import { type LocalNode, LocalSwarm } from "../../scripts/lib/swarm/local-swarm.ts";
import {
  makeTestDir,
  runSwarmd,
  swarmdRefusal,
  type TestDir,
} from "../../scripts/lib/swarm/swarmd-run.ts";

const flags = ["--listen-remote-api", "127.0.0.1:0", "--executor", "fake"] as const;
const names = ["alpha", "beta", "delta", "gamma"] as const;
const remedy =
  "Acknowledged data may be missing, so nothing was changed. If other managers are running, remove " +
  "this node from the swarm and rejoin it with an empty state directory; otherwise restore " +
  "the state directory from a backup [wal-corrupt]";

let dir: TestDir;
/** A state directory as a kill has left it. */
let original: string;
/** Bytes of its log that are in use; the rest of the file is zero. */
let usedBytes: number;

beforeAll(async () => {
  dir = makeTestDir();
  const { swarm, node } = makeNode("original");
  node.start();
  await swarm.waitUntilServing();
  for (const name of names) {
    await swarm.mustCtl(
      "service",
      "create",
      "--detach",
      "--name",
      name,
      "--image",
      "x",
      "--replicas",
      "0",
    );
  }
  await node.stop("SIGKILL");
  original = node.stateDirectory;
  usedBytes = readFileSync(logOf(original)).findLastIndex((byte) => byte !== 0) + 1;
});

afterAll(() => dir.remove());

for (const part of [0.99, 0.8, 0.5, 0.1, 0]) {
  test(`a log truncated to ${part * 100}% is rejected and left unchanged`, async () => {
    const { node } = await copyOriginal(`cut-${part * 100}`);
    const path = logOf(node.stateDirectory);
    // Records begin and end at multiples of 8: this is within one.
    truncateSync(path, Math.floor((usedBytes * part) / 8) * 8 + 3);
    await expectRefusal(node, path);
  });
}

for (const part of [0.05, 0.3, 0.6, 0.95]) {
  test(`a bit flip at ${part * 100}% of the log is detected, and the repaired log is complete`, async () => {
    const { swarm, node } = await copyOriginal(`flip-${part * 100}`);
    const path = logOf(node.stateDirectory);
    const offset = Math.floor(usedBytes * part);
    flipBit(path, offset);
    await expectRefusal(node, path);
    flipBit(path, offset);
    node.start();
    await swarm.waitUntilServing();
    const services = await swarm.list<Service>("service", "ls");
    await node.stop();
    expect(services.map(({ spec }) => spec.annotations.name).sort()).toEqual(names);
  });
}

test("a manager without its log exits instead of initializing a new swarm", async () => {
  const { node } = await copyOriginal("gone");
  const directory = join(node.stateDirectory, "raft", "wal-v3-encrypted");
  rmSync(logOf(node.stateDirectory));
  const certificate = join(node.stateDirectory, "certificates", "swarm-node.crt");
  const before = readFileSync(certificate, "utf8");
  const line =
    `this manager was a member of a swarm, but the Raft log ${directory} is missing; start swarmd with ` +
    "--join-addr set to another manager's host:port, or restore the state directory from a backup " +
    "[wal-corrupt]";
  expect(await runSwarmd(...node.flags)).toEqual(swarmdRefusal(1, line));
  rmSync(directory, { recursive: true });
  expect(await runSwarmd(...node.flags)).toEqual(swarmdRefusal(1, line));
  expect(readFileSync(certificate, "utf8")).toBe(before);
});

/** swarmd ends with the reason, and the log is as it was. */
async function expectRefusal(node: LocalNode, path: string): Promise<void> {
  const before = readFileSync(path);
  const { status, stderr } = await runSwarmd(...node.flags);
  const [beginning, rest = ""] = stderr.split(" is corrupt", 2);
  expect(beginning).toBe(`swarmd: error: the Raft log ${path}`);
  expect(rest).toMatch(/^(?: at offset \d+)?: [^.]+\. /);
  expect(rest.slice(rest.indexOf(". ") + 2)).toBe(`${remedy}\n`);
  expect(status).toBe(1);
  expect(readFileSync(path).equals(before), "the log is as it was").toBe(true);
}

function makeNode(name: string): { readonly swarm: LocalSwarm; readonly node: LocalNode } {
  const swarm = new LocalSwarm({ directory: dir.path, flags });
  return { swarm, node: swarm.addNode(name, []) };
}

async function copyOriginal(
  name: string,
): Promise<{ readonly swarm: LocalSwarm; readonly node: LocalNode }> {
  const made = makeNode(name);
  // The log is preallocated: mostly a hole, which shall stay one.
  const words = ["--archive", "--sparse=always", "--no-target-directory"];
  await runOrThrow("cp", [...words, original, made.node.stateDirectory]);
  return made;
}

/** The only segment of the log in a state directory. */
function logOf(stateDirectory: string): string {
  const directory = join(stateDirectory, "raft", "wal-v3-encrypted");
  const files = readdirSync(directory);
  expect(files).toHaveLength(1);
  return join(directory, files[0] ?? "");
}

function flipBit(path: string, offset: number): void {
  const byte = readFileSync(path)[offset] ?? 0;
  const file = openSync(path, "r+");
  writeSync(file, Buffer.from([byte ^ 0x10]), 0, 1, offset);
  closeSync(file);
}
