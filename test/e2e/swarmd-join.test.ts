// Tests join attempts that the manager or the node rejects. None may leave a certificate behind.
import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { RunResult } from "../../scripts/lib/base/run.ts";
import { freePort, LocalSwarm } from "../../scripts/lib/swarm/local-swarm.ts";
import {
  flagsIn,
  makeTestFolder,
  runSwarmd,
  swarmdRefusal,
  type TestFolder,
} from "../../scripts/lib/swarm/swarmd-run.ts";

const fake = ["--executor", "fake"] as const;

let folder: TestFolder;
let swarm: LocalSwarm;
let address: string;
let tokens: { readonly worker: string; readonly manager: string };

beforeAll(async () => {
  folder = makeTestFolder();
  swarm = new LocalSwarm({ directory: folder.path, flags: fake });
  await swarm.startManager();
  address = swarm.managerAddress;
  tokens = {
    worker: await swarm.joinToken("worker"),
    manager: await swarm.joinToken("manager"),
  };
});

afterAll(async () => {
  await swarm.stopAll();
  folder.remove();
});

test("something that is no token is refused", async () => {
  expect(await joinWith("no-token", address, ["--join-token", "secret"])).toEqual(
    swarmdRefusal(
      1,
      "--join-token is not a valid join token: use the complete SWMTKN-1-... value that " +
        "`swarmctl cluster inspect default` shows [join-token-invalid]",
    ),
  );
});

test("a token with a wrong secret is refused", async () => {
  const guessed = tokens.worker.replace(/[0-9a-z]{5}$/, (end) =>
    (end === "aaaaa" ? "b" : "a").repeat(5),
  );
  expect(await joinWith("wrong-secret", address, ["--join-token", guessed])).toEqual(
    swarmdRefusal(
      1,
      `cannot join the swarm at ${address}: A valid join token is necessary to join this cluster; ` +
        "run `swarmctl cluster inspect default` on a manager to see the current tokens [join-failed]",
    ),
  );
});

test("a token of another swarm is refused before anything is sent", async () => {
  const foreign = tokens.worker.replace(/^SWMTKN-1-.{5}/, "SWMTKN-1-11111");
  expect(await joinWith("wrong-root", address, ["--join-token", foreign])).toEqual(
    swarmdRefusal(
      1,
      `the CA certificate of the manager at ${address} does not match the join token: ` +
        "the token belongs to another swarm, or the connection is being intercepted; " +
        "check --join-addr and --join-token [root-mismatch]",
    ),
  );
});

test("--manager with the workers' token is refused", async () => {
  const flags = ["--join-token", tokens.worker, "--manager"];
  expect(await joinWith("worker-as-manager", address, flags)).toEqual(
    swarmdRefusal(
      1,
      `cannot join the swarm at ${address}: --manager was given with a worker join token; ` +
        "use the manager join token [join-failed]",
    ),
  );
});

test("a token that was replaced is refused, and the new one is good", async () => {
  const rotate = ["cluster", "update", "default", "--rotate-join-token", "worker"] as const;
  const next = /--join-token (\S+)/.exec(await swarm.mustCtl(...rotate))?.[1] ?? "";
  expect(next).toBe((await swarm.mustCtl("cluster", "join-token", "worker", "-q")).trim());
  const flags = ["--join-token", tokens.worker];
  expect((await joinWith("rotated", address, flags)).stderr).toContain(
    "A valid join token is necessary to join this cluster; run `swarmctl cluster inspect",
  );
  tokens = { ...tokens, worker: next };
});

test("a manager that nobody can reach is an error", async () => {
  const nowhere = `127.0.0.1:${await freePort()}`;
  const flags = ["--join-token", tokens.worker];
  expect(await joinWith("unreachable", nowhere, flags)).toEqual(
    swarmdRefusal(
      1,
      `cannot join the swarm at ${nowhere}: the manager is unreachable ` +
        `(connect ECONNREFUSED ${nowhere}): check --join-addr and that the manager is running ` +
        "[join-failed]",
    ),
  );
});

test("a worker that starts again with --manager is refused", async () => {
  const name = "worker-then-manager";
  const node = swarm.addNode(name, ["--listen-remote-api", "127.0.0.1:0", ...joinFlags("worker")]);
  node.start();
  await node.waitUntilReady();
  await node.stop();
  expect(await runSwarmd(...node.flags, "--manager")).toEqual(
    swarmdRefusal(
      1,
      "--manager is set, but this node is a worker; start swarmd without --manager, " +
        "or join with the manager token [role-mismatch]",
    ),
  );
});

test("a node of another swarm is refused, and keeps what it has", async () => {
  const other = new LocalSwarm({ directory: join(folder.path, "other"), flags: fake });
  mkdirSync(other.directory);
  try {
    await other.startManager();
    const strays = [
      { node: await other.startWorker("worker"), code: "root-mismatch" },
      { node: await other.startManager("manager"), code: "join-failed" },
    ];
    for (const { node, code } of strays) {
      await node.waitUntilReady();
      await node.stop();
      // With its log a manager goes on by itself.
      rmSync(join(node.stateDirectory, "raft"), { recursive: true, force: true });
      const certificate = join(node.stateDirectory, "certificates", "swarm-node.crt");
      const before = readFileSync(certificate, "utf8");
      node.start(["--join-addr", address]);
      await node.waitUntilEnded();
      expect(node.logOfThisRun()).toContain(`[${code}]`);
      expect(readFileSync(certificate, "utf8")).toBe(before);
    }
  } finally {
    await other.stopAll();
  }
});

function joinFlags(role: "worker" | "manager"): readonly string[] {
  return ["--join-addr", address, "--join-token", tokens[role]];
}

/** Runs a swarmd that wants to join; it must not get a certificate. */
async function joinWith(name: string, at: string, flags: readonly string[]): Promise<RunResult> {
  const result = await runSwarmd(
    ...flagsIn(folder.path, name),
    ...fake,
    "--join-addr",
    at,
    ...flags,
  );
  const certificate = join(folder.path, name, "certificates", "swarm-node.crt");
  expect(existsSync(certificate), `${certificate} exists`).toBe(false);
  return result;
}
