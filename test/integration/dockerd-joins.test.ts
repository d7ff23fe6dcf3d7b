// Tests interoperability with Go SwarmKit: a stock dockerd joins our manager as a worker through the Docker CLI and
// runs its assigned tasks. Each runs on its own NetworkLab machine.
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import type { Node, NodeStatusState, Task } from "../../packages/proto/gen/types.ts";
import { callEngine } from "../../scripts/lib/engine/engine-api.ts";
import { GoEngine, hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { between, hasNetworkLabFor, NetworkLab } from "../../scripts/lib/hosts/network-lab.ts";
import { CountingReader, createCounting } from "../lib/swarm/counting-service.ts";
import { createFrom } from "../lib/swarm/secret-case.ts";
import { TestSwarm } from "../lib/swarm/test-swarm.ts";
import { dockerWorkload, listContainers } from "../lib/swarm/workload.ts";

const title = "a stock dockerd that joins as a worker";
const isPossible = hasGoEngine("dockerd-joins.test.ts") && hasNetworkLabFor(title);
/** An agent that finds no manager tries again within 8 s. */
const reconnectTimeoutMs = 20_000;

let lab: NetworkLab;
let engine: GoEngine;
let swarm: TestSwarm;
let nodeId: string;

describe.runIf(isPossible)(title, () => {
  beforeAll(async () => {
    lab = await NetworkLab.create("dj");
    engine = new GoEngine({ name: "docker-host", place: await lab.add("docker-host") });
    await engine.start();
    // The manager's own node must not run what is meant for dockerd.
    const workload = { ...(await dockerWorkload(engine.socketPath)), flags: processExecutor };
    const place = (name: string) => lab.add(name);
    // Two tests wait for the node to be DOWN, which takes three periods.
    swarm = await TestSwarm.startMany(workload, { workers: 0, place, heartbeatSeconds: 2 });
    const token = await swarm.local.mustCtl("cluster", "join-token", "worker", "-q", "--uses", "1");
    await engine.joinSwarm(swarm.local.managerAddress, token.trim());
    nodeId = (await engine.swarmInfo()).NodeID;
  });
  afterEach(() => swarm.clear());
  afterAll(async () => {
    await swarm?.destroy();
    await engine?.destroy();
    await lab?.destroy();
  });

  test("becomes READY, and reports its platform and plugins", async () => {
    const { description, role, managerStatus } = await untilNode("READY");
    expect({ role, managerStatus }).toEqual({ role: "WORKER" });
    expect(description).toMatchObject({ hostname: engine.name, platform: { os: "linux" } });
    expect(description?.engine?.plugins).toContainEqual({ type: "Network", name: "overlay" });
  });
  test("runs, updates and removes a service's tasks", testLifeOfService);
  test("reports why a task failed", testFailure);
  test("gives a task its secret and a templated config", testFiles);
  test("streams its tasks' logs, and resumes after a network partition", testLogs);
  test("keeps its containers when the manager is killed, and reconnects", testManagerKilled);
  test("keeps its containers through a root CA rotation", testRotation);
  test("is DOWN once it has left, and can be removed", async () => {
    await engine.docker("swarm", "leave");
    await untilNode("DOWN");
    await swarm.local.mustCtl("node", "remove", nodeId);
    expect((await swarm.nodes()).map(({ id }) => id)).not.toContain(nodeId);
  });
});

const processExecutor = ["--executor", "process"];

async function testLifeOfService(): Promise<void> {
  const id = await create("web", 2);
  await swarm.untilRunning(id, 2);
  const [, newImage] = swarm.workload.images;
  const change = ["--image", newImage, "--env", "COLOUR=green", "--update-parallelism", "0"];
  await swarm.local.mustCtl("service", "update", "--detach", "web", ...change, "--replicas", "1");
  const isNew = ({ spec }: Task): boolean => spec.container?.image === newImage;
  const [task] = await swarm.untilRunning(id, 1, isNew);
  expect(await inspect(task?.status.container?.containerId)).toMatchObject({
    Image: newImage,
    Env: expect.arrayContaining(["COLOUR=green"]),
    Labels: {
      "com.docker.swarm.task.id": task?.id,
      "com.docker.swarm.service.id": id,
      "com.docker.swarm.service.name": "web",
    },
  });
  await swarm.local.mustCtl("service", "remove", "web");
  await swarm.untilEmpty();
  await swarm.until("no container to be left", async () => {
    const left = await listContainers(engine.socketPath, [nodeId]);
    return left.length === 0 ? true : undefined;
  });
}

async function testFailure(): Promise<void> {
  const [image] = swarm.workload.images;
  const end = ["--command", "sh,-c", "--args", "exit 3", "--restart-condition", "none"];
  const flags = ["--name", "failing", "--image", image, ...end, ...onDockerd()];
  const id = (await swarm.local.mustCtl("service", "create", "--detach", ...flags)).trim();
  const status = await untilExited(id);
  expect(status.state).toBe("FAILED");
  expect(status.err).toBe("task: non-zero exit (3)");
  expect(status.container?.exitCode).toBe(3);
}

async function testFiles(): Promise<void> {
  const { local } = swarm;
  await createFrom("hush", ["secret", "create", "key"], swarm);
  const template = '{{.Service.Name}} {{secret "key"}}';
  await createFrom(template, ["config", "create", "site", "--template-driver", "golang"], swarm);
  const files = ["--secret", "key", "--config", "source=site,target=/etc/site,uid=1000,mode=0400"];
  const look =
    "cat /run/secrets/key /etc/site | grep -qx 'hushreading hush' && " +
    "test $(stat -c %u:%a /etc/site) = 1000:400";
  const command = ["--command", "sh,-c", "--args", look];
  const [image] = swarm.workload.images;
  const flags = ["--name", "reading", "--image", image, "--restart-condition", "none"];
  const words = ["service", "create", "--detach", ...flags, ...files, ...command, ...onDockerd()];
  const id = (await local.mustCtl(...words)).trim();
  const status = await untilExited(id);
  expect(status).toMatchObject({ state: "COMPLETE", err: "" });
}

/** SwarmKit's agents know a subscription by its id, and begin none anew that they know. */
async function testLogs(): Promise<void> {
  await createCounting(swarm, "talking", 1, ...onDockerd());
  const reader = new CountingReader(swarm, "talking");
  try {
    await reader.untilCounted(1, 20);
    const before = await swarm.observe();
    await lab.cut(between([engine.name], [swarm.local.manager.name]));
    await untilNode("DOWN");
    await lab.heal();
    await untilNode("READY");
    expect(await swarm.observe(), "nothing has replaced the task").toEqual(before);
    await swarm.local.mustCtl("service", "update", "--detach", "talking", "--replicas", "2");
    await reader.untilCounted(2, 20);
  } finally {
    reader.kill();
  }
}

async function testRotation(): Promise<void> {
  const { local } = swarm;
  await untilNode("READY");
  const id = await create("lasting", 2);
  await swarm.untilRunning(id, 2);
  const before = await swarm.observe();
  await local.mustCtl("cluster", "update", "default", "--rotate-ca");
  await local.untilOutput(["cluster", "inspect", "default"], /^(?!.*Root Rotation)/s);
  await untilNode("READY");
  await local.mustCtl("service", "update", "--detach", "lasting", "--replicas", "3");
  await swarm.untilRunning(id, 3);
  expect(await swarm.observe()).toEqual(expect.arrayContaining([...before]));
}

async function testManagerKilled(): Promise<void> {
  const { local } = swarm;
  const id = await create("lasting", 2);
  await swarm.untilRunning(id, 2);
  const before = await swarm.observe();
  await swarm.kill(local.manager);
  local.manager.start();
  await local.waitUntilServing();
  await untilNode("READY");
  await local.mustCtl("service", "update", "--detach", "lasting", "--replicas", "3");
  await swarm.untilRunning(id, 3);
  expect(await swarm.observe(), "the first two go on").toEqual(expect.arrayContaining([...before]));
}

function create(name: string, replicas: number): Promise<string> {
  return swarm.create(name, replicas, ...onDockerd());
}

function onDockerd(): readonly string[] {
  return ["--constraint", `node.id==${nodeId}`];
}

/** How a container was configured. */
async function inspect(containerId = ""): Promise<unknown> {
  const path = `/containers/${containerId}/json`;
  return JSON.parse(await callEngine(engine.socketPath, { method: "GET", path })).Config;
}

function untilNode(state: NodeStatusState): Promise<Node> {
  return swarm.untilState(
    `dockerd to be ${state}`,
    ({ nodes }) => nodes.find(({ id, status }) => id === nodeId && status.state === state),
    reconnectTimeoutMs,
  );
}

function untilExited(serviceId: string): Promise<Task["status"]> {
  return swarm.untilState("the task to exit", ({ tasks }) => {
    const status = tasks.find((task) => task.serviceId === serviceId)?.status;
    return ["COMPLETE", "FAILED", "REJECTED"].includes(status?.state ?? "") ? status : undefined;
  });
}
