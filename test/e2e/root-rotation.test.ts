// Rotates the root certificate while services run, and kills the leader during the rotation.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "node:tls";
import { expect, onTestFinished, test } from "vitest";
import type { Cluster, Task } from "../../packages/proto/gen/types.ts";
import type { ControlClient } from "../../packages/swarmctl/src/client/control-client.ts";
import type { LocalNode } from "../../scripts/lib/swarm/local-swarm.ts";
import { AgentCrowd } from "../lib/swarm/agent-crowd.ts";
import type { ManagersWorld } from "../lib/swarm/managers-world.ts";
import { startManagers } from "../lib/swarm/own-world.ts";

const agents = Number(process.env["SWARMKIT_TEST_AGENTS"] ?? 24);
const rotationTimeoutMs = 60_000;

test("CA rotation restarts no task, loses no node, and invalidates old certificates", async () => {
  const world = await startManagers(3);
  const [leader, follower] = await world.order();
  const crowd = await joinCrowd(world);
  onTestFinished(() => crowd.end());
  const onCrowd = ["node.role==worker", "node.hostname!=worker-1"];
  const constraints = onCrowd.flatMap((constraint) => ["--constraint", constraint]);
  const service = await world.swarm.create("many", 2 * agents, ...constraints);
  const before = await runningTasks(world, service);
  const old = await world.local.api.use(readRoot);
  const stolen = stealIdentity(world.local.nodes.at(-1) as LocalNode);

  await world.local.mustCtlOn(leader, "cluster", "update", "default", "--rotate-ca");
  const progress = await world.local.mustCtlOn(leader, "cluster", "inspect", "default");
  expect(progress).toContain("Rotated Certificates");
  await world.kill(leader);
  await world.restart(leader);

  const next = await world.local.api.watch(
    "the rotation to complete",
    async (client) => {
      const rootCa = await readRoot(client);
      return rootCa.rootRotation === undefined ? rootCa : undefined;
    },
    rotationTimeoutMs,
  );
  expect(next.caCert).not.toEqual(old.caCert);
  expect(next.joinTokens.worker).not.toBe(old.joinTokens.worker);
  await world.expectSteadyKnown();
  expect(await runningTasks(world, service)).toEqual(before);
  const nodes = await world.swarm.nodes();
  expect(nodes.map(({ status }) => status.state)).toEqual(nodes.map(() => "READY"));

  await world.swarm.until("the old root to be refused", async () =>
    (await isAccepted(follower as LocalNode, stolen)) ? undefined : true,
  );
  const late = await world.local.startWorker("late");
  await late.waitUntilReady();
  await world.swarm.untilNodesReady();
});

async function joinCrowd(world: ManagersWorld): Promise<AgentCrowd> {
  const { directory, managerAddress: address } = world.local;
  const token = await world.local.joinToken("worker");
  return await AgentCrowd.join({ count: agents, directory, address, token });
}

/** Ids of a service's tasks once all run, with the nodes that they run on. */
async function runningTasks(world: ManagersWorld, serviceId: string): Promise<readonly string[]> {
  return await world.swarm.untilState("all tasks to run", (state) => {
    const tasks = state.tasks.filter((task) => task.serviceId === serviceId);
    const isRunning = ({ desiredState, status }: Task): boolean =>
      desiredState === "RUNNING" && status.state === "RUNNING";
    if (tasks.length < 2 * agents || !tasks.every(isRunning)) return undefined;
    return tasks.map(({ id, nodeId }) => `${id} on ${nodeId}`).sort();
  });
}

async function readRoot(client: ControlClient): Promise<Cluster["rootCa"]> {
  const [cluster] = (await client.call("ListClusters", {})).clusters;
  if (cluster === undefined) throw new Error("there is no cluster");
  return cluster.rootCa;
}

interface Stolen {
  readonly cert: string;
  readonly key: string;
}

/** A certificate of the old root, as somebody may have copied it. */
function stealIdentity({ stateDirectory }: LocalNode): Stolen {
  const read = (name: string): string =>
    readFileSync(join(stateDirectory, "certificates", name), "utf8");
  // OpenSSL does not take the headers that SwarmKit writes into the key's PEM.
  const key = read("swarm-node.key").replace(/^[\w-]+: .*\n|^\n/gm, "");
  return { cert: read("swarm-node.crt"), key };
}

/** Whether a manager keeps a connection with this certificate: it ends one that it refuses. */
async function isAccepted({ address = "" }: LocalNode, { cert, key }: Stolen): Promise<boolean> {
  const [host = "", port] = address.split(":");
  const options = { cert, key, servername: "swarm-manager", ALPNProtocols: ["h2"] };
  const socket = connect({ ...options, host, port: Number(port), rejectUnauthorized: false });
  return await new Promise((resolve) => {
    const settle = (isIn: boolean): void => {
      resolve(isIn);
      socket.destroy();
    };
    // The server's HTTP/2 settings come to those who are let in.
    socket.once("data", () => settle(true));
    socket.on("error", () => settle(false));
    socket.once("close", () => settle(false));
  });
}
