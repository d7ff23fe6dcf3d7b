// Tests the users' listener on machines of their own: under a Docker leader, and in a network partition.
import { expect, onTestFinished, test } from "vitest";
import { formatCredential } from "../../packages/swarmctl/src/client/tls/credential.ts";
import { createUserKey, findKeyId } from "../../packages/swarmctl/src/client/tls/user-key.ts";
import { type RunResult, run } from "../../scripts/lib/base/run.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor, NetworkLab } from "../../scripts/lib/hosts/network-lab.ts";
import {
  type LocalNode,
  LocalSwarm,
  toSwarmctlCommand,
} from "../../scripts/lib/swarm/local-swarm.ts";
import { SwarmApi } from "../../scripts/lib/swarm/swarm-api.ts";
import { makeTestDir } from "../../scripts/lib/swarm/swarmd-run.ts";
import { MixedSwarm } from "../lib/docker/mixed-swarm.ts";

const hasLab = hasNetworkLabFor("the users' listener");
const hasEngine = hasLab && hasGoEngine("users-listener-faults.test.ts");
const listen = ["--listen-users", "0.0.0.0:4243"];

/** Adds an administrator with a credential for `node`, and returns a function that runs swarmctl on a machine. */
async function addAdmin(
  node: LocalNode,
  [program = "", ...launcher]: readonly string[],
): Promise<(line: string) => Promise<RunResult>> {
  const key = createUserKey();
  const api = new SwarmApi(() => [node.controlSocket]);
  const {
    managers,
    nodeId,
    rootCertificate: ca,
  } = await api.use(async (client) => {
    await client.call("AddUser", { name: "ann", grant: { role: "admin" }, keyId: findKeyId(key) });
    return await client.call("ListManagers", {});
  });
  const addresses = managers.filter((one) => one.nodeId === nodeId).map((one) => one.usersAddress);
  const ctl = (line: string, input = "value"): Promise<RunResult> => {
    const { words, environment } = toSwarmctlCommand(line.split(" "));
    const own = { ...environment, XDG_CONFIG_HOME: `${node.stateDirectory}-client` };
    return run(program, [...launcher, process.execPath, ...words], { environment: own, input });
  };
  await ctl("context create shop --credential-file -", formatCredential({ key, ca, addresses }));
  await ctl("context use shop");
  expect(await ctl("node ls")).toMatchObject({ status: 0, stderr: "" });
  return ctl;
}

test.runIf(hasEngine)("under a Docker leader, users are refused and told why", async () => {
  const swarm = await MixedSwarm.create("u");
  const [engine] = await swarm.startEngines("docker");
  if (engine === undefined) throw new Error("an engine was started");
  const ours = await swarm.startFounder("ours", listen);
  const ctl = await addAdmin(ours, engine.launcher);
  await engine.joinSwarm(ours.address ?? "", await swarm.joinToken(ours));
  await swarm.untilManagers(ours, [engine, ours]);
  await swarm.local.mustCtlOn(ours, "node", "demote", "ours");
  await swarm.untilManagers(engine, [engine]);
  await swarm.until("the demotion to complete", () => engine.docker("node", "promote", "ours"));
  expect(await swarm.untilManagers(ours, [engine, ours])).toBe("docker");
  await swarm.local.waitUntilServing(ours);

  // The last two are served without the leader.
  for (const line of ["node ls", "secret create mine -", "events", "events --since 0 --until 0s"]) {
    const stderr = expect.stringContaining("the leader docker runs Docker or an earlier swarmd");
    expect(await ctl(line)).toMatchObject({ status: 1, stdout: "", stderr });
  }
  expect(await engine.docker("secret", "ls", "-q")).toBe("");

  await engine.docker("node", "demote", "docker");
  await swarm.untilManagers(ours, [ours]);
  expect(await ctl("secret create mine -")).toMatchObject({ status: 0 });
});

test.runIf(hasLab)("a context leaves a manager that is cut off from the others", async () => {
  const [lab, dir] = [await NetworkLab.create("p"), makeTestDir()];
  const flags = ["--executor", "fake", ...listen];
  const swarm = new LocalSwarm({ directory: dir.path, flags, place: (name) => lab.add(name) });
  onTestFinished(async () => {
    await swarm.stopAll();
    await lab.destroy();
    dir.remove();
  });
  for (let count = 0; count < 3; count += 1) await swarm.startManager();
  await swarm.waitUntilReachable();
  const [first, second, third] = swarm.managers as [LocalNode, LocalNode, LocalNode];
  const ctl = await addAdmin(first, (await lab.add("client")).launcher);
  const others = [second.name, third.name];
  await lab.cut(
    others.flatMap((to) => [
      { from: first.name, to },
      { from: to, to: first.name },
    ]),
  );
  // The first manager may still believe that it leads when the read arrives.
  expect(await ctl("secret ls")).toMatchObject({ status: 0 });
  expect(await ctl("secret create during -")).toMatchObject({ status: 0, stderr: "" });
  expect(await swarm.mustCtlOn(second, "secret", "ls")).toContain("during");
});
