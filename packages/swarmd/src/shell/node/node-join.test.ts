// Complete nodes that join a real manager, or fail to.
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { afterAll, describe, expect, test } from "vitest";
import { joinSwarm } from "../identity/join/join.ts";
import { JoinAddresses } from "../identity/join/join-addresses.ts";
import { statePaths } from "../identity/state-dir/state-paths.ts";
import { TestNodes } from "./testing/test-node.ts";

const nodes = new TestNodes();
const manager = await nodes.start("manager");
const { address, tokens } = await manager.readJoinInfo();
afterAll(() => nodes.destroy());

const pathsOf = (name: string) => statePaths(nodes.path(name));
const joinFlags = (token: string) => ["--join-addr", address, "--join-token", token];

describe("joining fails and leaves no certificate", () => {
  async function failToJoin(name: string, token: string, ...flags: readonly string[]) {
    const error = await nodes.create(name, ...joinFlags(token), ...flags).fail();
    expect(existsSync(pathsOf(name).nodeCertificate)).toBe(false);
    return error;
  }

  test("with a malformed token", async () => {
    expect(await failToJoin("malformed", "secret")).toBe(
      "--join-token is not a valid join token: use the complete SWMTKN-1-... value that " +
        "`swarmctl cluster inspect default` shows [join-token-invalid]",
    );
  });

  test("with the wrong secret in the token", async () => {
    const wrong = tokens.worker.replace(/.$/, (last) => (last === "a" ? "b" : "a"));
    expect(await failToJoin("wrong-secret", wrong)).toBe(
      `cannot join the swarm at ${address}: A valid join token is necessary to join this cluster; ` +
        "run `swarmctl cluster inspect default` on a manager to see the current tokens. An expiring token also fails while the leader runs Docker or an earlier release [join-failed]",
    );
  });

  test("with another swarm's token", async () => {
    const foreign = tokens.worker.replace(/^SWMTKN-1-.{5}/, "SWMTKN-1-11111");
    expect(await failToJoin("wrong-root", foreign)).toBe(
      `the CA certificate of the manager at ${address} does not match the join token: ` +
        "the token belongs to another swarm or predates a CA rotation, or the connection is being intercepted; " +
        "check --join-addr and --join-token [root-mismatch]",
    );
  });

  test("with --manager and the worker token", async () => {
    expect(await failToJoin("wrong-role", tokens.worker, "--manager")).toBe(
      `cannot join the swarm at ${address}: --manager was given with a worker join token; ` +
        "use the manager join token [join-failed]",
    );
  });

  test("if the manager is unreachable", async () => {
    const stopped = await nodes.start("stopped");
    const { address: closed } = await stopped.readJoinInfo();
    await stopped.stop();
    expect(await failToJoin("unreachable", tokens.worker, "--join-addr", closed)).toBe(
      `cannot join the swarm at ${closed}: the manager is unreachable ` +
        `(connect ECONNREFUSED ${closed}): check --join-addr and that the manager is running ` +
        "[join-failed]",
    );
  });
});

test("a worker cannot restart with --manager", async () => {
  await (await nodes.start("worker", ...joinFlags(tokens.worker))).stop();
  expect(await nodes.create("worker", "--manager").fail()).toBe(
    "--manager is set, but this node is a worker; start swarmd without --manager, " +
      "or join with the manager token [role-mismatch]",
  );
});

test.each([
  ["worker", "root-mismatch"],
  ["manager", "join-failed"],
] as const)("a %s of another swarm cannot join, and keeps its certificate", async (role, code) => {
  const other = await (await nodes.start(`other-${role}`)).readJoinInfo();
  const name = `foreign-${role}`;
  const flags = ["--join-addr", other.address, "--join-token", other.tokens[role]];
  await (await nodes.start(name, ...flags)).stop();
  const { nodeCertificate, raft } = pathsOf(name);
  // A manager that has its log ignores --join-addr.
  rmSync(raft, { recursive: true, force: true });
  const before = readFileSync(nodeCertificate, "utf8");
  expect(await nodes.create(name, "--join-addr", address).fail()).toContain(`[${code}]`);
  expect(readFileSync(nodeCertificate, "utf8")).toBe(before);
});

test.each(["worker", "manager"] as const)(
  "a %s that crashed after spending its token resumes as the same node",
  async (role) => {
    const leader = await nodes.start(`locked-${role}`, "--autolock");
    const { address } = await leader.readJoinInfo();
    const token = await leader.createToken(role);
    const { certificates, joinKey: keyFile } = pathsOf(`crashed-${role}`);
    mkdirSync(certificates, { recursive: true });
    // The certificate is issued, but never saved.
    await joinSwarm({
      managers: new JoinAddresses([address]),
      token,
      mustBeManager: false,
      keyFile,
    });
    expect(readFileSync(keyFile, "utf8")).toContain("ENCRYPTED PRIVATE KEY");
    const flags = ["--join-addr", address, "--join-token", token];
    expect(await nodes.create("late", ...flags).fail()).toMatch(
      /already been used.*join-token-refused/,
    );
    expect(readdirSync(pathsOf("late").certificates)).toEqual([]);
    await (await nodes.start(`crashed-${role}`, ...flags)).untilLogged("registered with a manager");
    expect(await leader.listNodes()).toHaveLength(2);
    expect(existsSync(keyFile)).toBe(false);
  },
);

test("a worker skips join addresses that are dead or belong to another swarm", async () => {
  const foreign = await (await nodes.start("reused")).readJoinInfo();
  const [own, dead] = [await nodes.start("own"), await nodes.start("dead")];
  const addresses = [await dead.readJoinInfo(), foreign, await own.readJoinInfo()];
  await dead.stop();
  const flags = [
    "--join-addr",
    addresses.map((info) => info.address).join(),
    "--join-token",
    await own.createToken("worker"),
  ];
  const first = await nodes.start("skipping", ...flags);
  await first.untilLogged("registered with a manager");
  await first.stop();
  // With its own manager down, the agent must reach the other swarm, which is not fatal.
  await own.stop();
  await (await nodes.start("skipping", ...flags)).untilLogged(
    "did not issue this node's certificate",
  );
});

test("a worker restarts although the manager in its join settings is gone", async () => {
  const gone = await nodes.start("gone");
  const stale = ["--join-addr", (await gone.readJoinInfo()).address];
  await gone.stop();
  const flags = joinFlags(await manager.createToken("worker"));
  await (await nodes.start("outdated", ...flags)).stop();
  writeFileSync(pathsOf("outdated").stateFile, JSON.stringify([{ node_id: "new", addr: address }]));
  await (await nodes.start("outdated", ...flags, ...stale)).untilLogged(
    "registered with a manager",
  );
});

test("a worker is promoted although the manager that admitted it is gone", async () => {
  const founder = await nodes.start("founder");
  const { address, tokens } = await founder.readJoinInfo();
  const flags = ["--join-addr", address, "--join-token"];
  const heir = await nodes.start("heir", ...flags, tokens.manager);
  await nodes.start("promoted", ...flags, tokens.worker);
  // An update fails if it conflicts with the node's own status, or while there is no leader.
  const patience = { timeout: 30_000 };
  await expect.poll(() => heir.setRole("founder", "WORKER"), patience).toBeUndefined();
  await founder.untilLogged("the manager on this node has stopped");
  await expect.poll(() => heir.setRole("promoted", "MANAGER"), patience).toBeUndefined();
  const listManagers = async () => (await heir.listNodes()).filter((it) => it.managerStatus);
  await expect.poll(listManagers, patience).toHaveLength(2);
});

test("a clone of a worker is detected and reported", async () => {
  const original = await nodes.start("original", ...joinFlags(tokens.worker));
  await original.untilLogged("registered with a manager");
  cpSync(pathsOf("original").certificates, pathsOf("clone").certificates, { recursive: true });
  const clone = await nodes.start("clone", "--join-addr", address);
  await manager.untilLogged("two hosts have the same node identity");
  await clone.untilLogged("another machine has the same node ID");
  expect((await manager.listNodes()).map(({ status }) => status.message)).toContainEqual(
    expect.stringMatching(/^clone \(127\.0\.0\.1\) is a clone of this node/),
  );
});

test("two managers that join concurrently both become members", async () => {
  const names = ["second", "third"];
  const joined = await Promise.all(
    names.map((name) => nodes.start(name, ...joinFlags(tokens.manager))),
  );
  for (const node of joined) {
    const members = (await node.listNodes()).flatMap(({ managerStatus }) => managerStatus ?? []);
    expect(new Set(members.map(({ raftId }) => raftId)).size).toBe(3);
  }
});
