// Tests nodes that join without a token. An operator verifies the fingerprint and accepts or rejects the node.
import { existsSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Cluster, Node } from "../../packages/proto/gen/types.ts";
import { statePaths } from "../../packages/swarmd/src/shell/identity/state-dir/state-paths.ts";
import {
  type LocalNode,
  LocalSwarm,
  testHeartbeatSeconds,
} from "../../scripts/lib/swarm/local-swarm.ts";
import { makeTestDir, runSwarmd, type TestDir } from "../../scripts/lib/swarm/swarmd-run.ts";

let dir: TestDir;
let swarm: LocalSwarm;

beforeAll(async () => {
  dir = makeTestDir();
  swarm = new LocalSwarm({
    directory: dir.path,
    flags: ["--executor", "fake"],
    heartbeatSeconds: testHeartbeatSeconds,
  });
  await swarm.startManager();
});

afterAll(async () => {
  await swarm.stopAll();
  dir.remove();
});

/** A node that knows nothing but a manager's address. */
function addStranger(name: string, ...flags: readonly string[]): LocalNode {
  const listen = ["--listen-remote-api", "127.0.0.1:0"];
  return swarm.addNode(name, [...listen, "--join-addr", swarm.managerAddress, ...flags]);
}

interface Waiting {
  readonly node: string;
  readonly fingerprint: string;
}

/** What a node tells its operator when it has asked to join. */
async function untilWaiting(node: LocalNode): Promise<Waiting> {
  const find = (): Waiting | undefined => {
    const line = node
      .logOfThisRun()
      .split("\n")
      .find((text) => text.includes("is waiting to be accepted"));
    return line === undefined ? undefined : (JSON.parse(line) as Waiting);
  };
  await node.waitFor("wait to be accepted", () => (find() === undefined ? undefined : true));
  return find() as Waiting;
}

const listed = async (id: string): Promise<Node | undefined> =>
  (await swarm.api.read()).nodes.find((node) => node.id === id);

test("a pending node survives restarts of both sides, and joins once it is accepted", async () => {
  const joiner = addStranger("joiner");
  joiner.start();
  const { node: id, fingerprint } = await untilWaiting(joiner);
  expect(joiner.logOfThisRun()).toContain("without verification");
  expect(await listed(id)).toMatchObject({ role: "WORKER", spec: { membership: "PENDING" } });
  expect(await swarm.mustCtl("node", "inspect", id)).toContain(fingerprint);
  // A pending node has no host name yet, only an address.
  expect(await swarm.mustCtl("node", "ls")).toMatch(/ \(127\.0\.0\.1\) +PENDING /);
  expect((await swarm.ctlOn(joiner, "node", "ls")).stderr).toContain(
    "swarmd is running, but this node is still waiting to join a swarm\n  Fix: on a manager (127.0.0.1), ",
  );

  await joiner.stop("SIGKILL");
  joiner.start();
  expect(await untilWaiting(joiner)).toMatchObject({ node: id, fingerprint });
  await swarm.manager.stop("SIGKILL");
  swarm.manager.start();
  await swarm.waitUntilServing();

  await swarm.mustCtl("node", "accept", id);
  await joiner.waitUntilReady();
  const registered = await swarm.api.until("the node to be READY", ({ nodes }) =>
    nodes.find((node) => node.id === id && node.status.state === "READY"),
  );
  expect(registered).toMatchObject({
    description: { hostname: "joiner" },
    spec: { membership: "ACCEPTED" },
  });
  expect(existsSync(statePaths(joiner.stateDirectory).joinRequest)).toBe(false);
  expect(await swarm.ctlOn(joiner, "node", "ls")).toMatchObject({
    status: 6,
    stdout: "",
    stderr:
      `Error: cannot reach swarmd at ${joiner.controlSocket}: this node is a worker, and only ` +
      "managers accept commands\n  Fix: run this command on a manager (127.0.0.1), or promote this node from " +
      "there with 'swarmctl node promote'\n",
  });
});

test("a rejected node exits with an error, and again after a restart", async () => {
  const [cluster] = await swarm.list<Cluster>("cluster", "ls");
  const joiner = addStranger("rejected", "--ca-hash", cluster?.rootCa.caCertHash ?? "");
  joiner.start();
  const { node: id } = await untilWaiting(joiner);
  expect(joiner.logOfThisRun()).not.toContain("without verification");
  await swarm.mustCtl("node", "reject", id);
  await joiner.waitUntilEnded();
  const refusal =
    `the manager at ${swarm.managerAddress} rejected this node: node ${id} was rejected by an operator; ` +
    "to request to join again, start swarmd with an empty --state-dir [join-refused]";
  expect(joiner.logOfThisRun()).toContain(refusal);
  expect(await listed(id)).toBeUndefined();
  expect((await runSwarmd(...joiner.flags)).stderr).toContain(refusal);
});

test("a node sends no join request if the CA certificate does not match --ca-hash", async () => {
  const stranger = addStranger("wary", "--ca-hash", `sha256:${"0".repeat(64)}`);
  const { status, stderr } = await runSwarmd(...stranger.flags);
  expect({ status, stderr }).toEqual({
    status: 1,
    stderr: expect.stringMatching(/\[root-mismatch\]/),
  });
  expect(await swarm.list("node", "ls")).not.toContainEqual(
    expect.objectContaining({ spec: expect.objectContaining({ membership: "PENDING" }) }),
  );
});

test("with --auto-accept, a worker joins immediately and the manager logs a warning", async () => {
  await swarm.mustCtl("cluster", "update", "default", "--auto-accept", "worker");
  expect(await swarm.mustCtl("cluster", "inspect", "default")).toMatch(/Auto-accept\s+: WORKER/);
  expect(swarm.manager.logOfThisRun()).toContain("workers are accepted automatically");
  const joiner = addStranger("welcome");
  joiner.start();
  await joiner.waitUntilReady();
  await swarm.mustCtl("cluster", "update", "default", "--auto-accept", "none");
});

test("a node is accepted as a manager of a locked swarm", async () => {
  await swarm.mustCtl("cluster", "update", "default", "--autolock");
  const joiner = addStranger("second", "--manager");
  joiner.start();
  const { node: id } = await untilWaiting(joiner);
  await swarm.mustCtl("node", "accept", "--manager", id);
  await joiner.waitUntilReady();
  await swarm.waitUntilReachable(2);
  await joiner.stop();
  expect((await runSwarmd(...joiner.flags)).stderr).toContain("[node-locked]");
});
