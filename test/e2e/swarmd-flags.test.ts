import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { skip } from "../../scripts/lib/base/skip.ts";
import { LocalSwarm } from "../../scripts/lib/swarm/local-swarm.ts";
import {
  flagsIn,
  makeTestFolder,
  runSwarmd,
  swarmdRefusal,
  type TestFolder,
} from "../../scripts/lib/swarm/swarmd-run.ts";

let folder: TestFolder;
beforeAll(() => {
  folder = makeTestFolder();
});
afterAll(() => folder.remove());

const misused: readonly (readonly [string, readonly string[], string])[] = [
  [
    "an unknown flag",
    ["--replicas", "3"],
    "unknown option '--replicas'; see swarmd --help [flag-invalid]",
  ],
  [
    "a misspelt flag",
    ["--state-dri", "/x"],
    "unknown option '--state-dri' (Did you mean --state-dir?); see swarmd --help [flag-invalid]",
  ],
  [
    "a flag without its value",
    ["--state-dir"],
    "option '-d, --state-dir <path>' argument missing; see swarmd --help [flag-invalid]",
  ],
  [
    "a word that is no flag",
    ["start"],
    "too many arguments. Expected 0 arguments but got 1: start; see swarmd --help [flag-invalid]",
  ],
  [
    "a value that is none of the choices",
    ["--executor", "podman"],
    "option '--executor <kind>' argument 'podman' is invalid. " +
      "Allowed choices are auto, docker, process, fake; see swarmd --help [flag-invalid]",
  ],
  [
    "an address without a port",
    ["--listen-remote-api", "0.0.0.0"],
    '--listen-remote-api "0.0.0.0" is invalid: use host:port, such as 0.0.0.0:4242 [flag-invalid]',
  ],
  [
    "an engine that is not on this machine",
    ["--engine-addr", "tcp://10.0.0.1:2375"],
    '--engine-addr "tcp://10.0.0.1:2375" is not a local socket: use unix:///PATH [flag-invalid]',
  ],
  [
    "what is no unlock key",
    ["--unlock-key", "SWMKEY-1-x"],
    "--unlock-key is not a valid unlock key: provide the complete SWMKEY-1-... value and nothing else [flag-invalid]",
  ],
  [
    "a token without an address",
    ["--join-token", "SWMTKN-1-x-y"],
    "--join-token requires --join-addr with a manager's host:port [flag-invalid]",
  ],
];

for (const [what, flags, line] of misused) {
  test(`${what} is refused`, async () => {
    expect(await runSwarmd(...flags)).toEqual(swarmdRefusal(2, line));
  });
}

test("an engine that was named and is not there is an error", async () => {
  const socketPath = join(folder.path, "no-docker.sock");
  const flags = [...flagsIn(folder.path, "engine"), "--engine-addr", `unix://${socketPath}`];
  expect(await runSwarmd(...flags)).toEqual(
    swarmdRefusal(
      1,
      `cannot reach the Docker Engine at unix://${socketPath}: the Docker Engine at ${socketPath} cannot be ` +
        `reached: connect ENOENT ${socketPath}; start it, correct --engine-addr, or run tasks ` +
        "with --executor process [engine-unreachable]",
    ),
  );
});

const usualSocket = "/var/run/docker.sock";
const isUsualSocketThere = existsSync(usualSocket);
if (isUsualSocketThere) {
  skip("swarmd without an engine", `an engine is running at ${usualSocket}`);
}

test.skipIf(isUsualSocketThere)(
  "without an engine a node waits for one, and names the flag for processes",
  async () => {
    const swarm = new LocalSwarm({ directory: folder.path, flags: [] });
    const node = swarm.addNode("auto", ["--listen-remote-api", "127.0.0.1:0"]);
    node.start();
    try {
      await node.waitUntilReady();
      const lines = readFileSync(node.logFile, "utf8").split("\n");
      const notice = lines.find((line) => line.includes("the Docker Engine is not responding"));
      expect(JSON.parse(notice ?? "{}")).toMatchObject({
        level: "warn",
        msg: expect.stringContaining("start swarmd with --executor process"),
        reason: `the Docker Engine at ${usualSocket} cannot be reached: connect ENOENT ${usualSocket}`,
      });
    } finally {
      await swarm.stopAll();
    }
  },
);
