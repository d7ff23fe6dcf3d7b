// Tests node-local networks on a real engine. Each is created once even under concurrent use, recreated if it was
// removed, and deleted with its last container.
import { afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import type { Task } from "../../packages/proto/gen/types.ts";
import { taskName } from "../../packages/spec/src/index.ts";
import { systemClock } from "../../packages/swarmd/src/shell/base/clock.ts";
import { silentLogger } from "../../packages/swarmd/src/shell/base/log.ts";
import { DockerExecutor } from "../../packages/swarmd/src/shell/worker/docker/docker-executor.ts";
import { networkIdLabel } from "../../packages/swarmd/src/shell/worker/docker/networks/networks.ts";
import type { Controller } from "../../packages/swarmd/src/shell/worker/executor/port.ts";
import { aNode } from "../../packages/swarmd/src/testing/builders.ts";
import { callEngine, requestEngine } from "../../scripts/lib/engine/engine-api.ts";
import { ensureTestImage } from "../../scripts/lib/images/test-image.ts";
import { hasEngineFor, testEngine } from "../lib/base/test-engine.ts";
import { anEngineTask } from "../lib/specs/engine-task.ts";

interface Network {
  readonly Id: string;
  readonly Name: string;
  readonly Containers: Readonly<Record<string, { readonly Name: string }>>;
}

const title = "node-local networks";
const { signal } = new AbortController();
/** Of this file alone, as tests share the engine. */
const [back, front] = [`back-${process.pid}`, `front-${process.pid}`];
const subnet = "10.98.76.0/24";

/** Two nodes that know nothing of each other, on one engine. */
let executors: readonly DockerExecutor[];
let controllers: Controller[];
let taskCount = 0;

describe.runIf(hasEngineFor(title))(`creating and removing ${title}`, () => {
  useNodes();

  test.each([
    ["with a subnet that the engine chooses", undefined],
    ["with a fixed subnet", subnet],
  ])("tasks that start concurrently on several nodes share one network %s", async (_, range) => {
    const tasks = Array.from({ length: 6 }, (_, index) => aNetworkTask([back], index % 2, range));
    await Promise.all(tasks.map(run));
    expect(await containersOn(back)).toEqual([tasks.map(taskName).sort()]);
  });

  test("duplicate networks are reduced to one", async () => {
    // Engines since Docker 25 refuse the second.
    for (let count = 0; count < 3; count++) await create(back);
    const [one, two] = [aNetworkTask([back]), aNetworkTask([back])];
    await Promise.all([run(one), run(two)]);
    expect(await containersOn(back)).toEqual([[taskName(one), taskName(two)].sort()]);
  });

  test("among duplicate networks, the one with a running container is kept", async () => {
    await create(back);
    const one = aNetworkTask([back]);
    await run(one);
    for (let count = 0; count < 2; count++) await create(back);
    const two = aNetworkTask([back]);
    await run(two);
    expect(await containersOn(back)).toEqual([[taskName(one), taskName(two)].sort()]);
  });

  test("duplicate networks are removed with the last task that uses them", async () => {
    const controller = await prepare(aNetworkTask([back]));
    await create(back);
    await controller.remove(signal);
    expect(await list(back)).toEqual([]);
  });

  test("a network is kept for a container that has not started yet, even another node's", async () => {
    const task = aNetworkTask([back], 0);
    const waiting = await prepare(task);
    const [network] = await list(back);
    const other = await run(aNetworkTask([back], 1));
    await other.remove(signal);
    expect((await list(back)).map(({ Id }) => Id)).toEqual([network?.Id]);
    await waiting.start(signal);
    expect(await containersOn(back)).toEqual([[taskName(task)]]);
  });

  test("removing an orphaned container also removes its network", async () => {
    const task = aNetworkTask([back]);
    await run(task);
    controllers = [];
    await executors[0]?.removeOrphan(task.id);
    expect(await list(back)).toEqual([]);
  });
});

describe.runIf(testEngine !== "")(`${title} that are changed externally`, () => {
  useNodes();

  test("a container joins a network that was removed or recreated before its start", async () => {
    const [one, two] = [aNetworkTask([back, front]), aNetworkTask([back, front])];
    const [first, second] = [await prepare(one), await prepare(two)];
    await remove(back);
    await remove(front);
    await create(front);
    await first.start(signal);
    await second.start(signal);
    const both = [[taskName(one), taskName(two)].sort()];
    expect(await containersOn(back)).toEqual(both);
    expect(await containersOn(front)).toEqual(both);
  });

  test("a task waits while containers run on a removed network of the same name", async () => {
    const old = await run(aNetworkTask([back]));
    const task = aNetworkTask([back]);
    const networks = task.networks.map((attachment) => ({
      ...attachment,
      network: attachment.network && { ...attachment.network, id: "created-again" },
    }));
    await expect(prepare({ ...task, networks })).rejects.toMatchObject({
      retryable: true,
      message: expect.stringContaining(`containers on the removed network ${back}`),
    });
    await old.shutdown(signal);
    const waiting = controllers.at(-1);
    await waiting?.prepare(signal);
    await waiting?.start(signal);
    expect(await containersOn(back)).toEqual([[taskName(task)]]);
  });

  test("a container with only some of its networks is connected to the rest before it starts", async () => {
    const task = aNetworkTask([back, front]);
    await prepare(task);
    // Engines before 25 have it so far with one of them only.
    const path = `/networks/${front}/disconnect`;
    await requestEngine(testEngine, { method: "POST", path, body: { Container: taskName(task) } });
    // Another process, which finds the name taken.
    const after = open();
    const controller = after.controller(task);
    await controller.prepare(signal);
    await controller.start(signal);
    await after.close();
    expect(await containersOn(back)).toEqual([[taskName(task)]]);
    expect(await containersOn(front)).toEqual([[taskName(task)]]);
  });

  test("waiting for a container that never started fails the task", async () => {
    const task = aNetworkTask([back]);
    const controller = await prepare(task);
    await remove(back);
    // Earlier versions took this for a start.
    const path = `/containers/${taskName(task)}/start`;
    expect((await requestEngine(testEngine, { method: "POST", path })).status).toBe(404);
    await expect(controller.wait(signal)).rejects.toMatchObject({
      code: "failed",
      message: expect.stringMatching(/^the task's container was never started: .*not found/),
    });
  });

  test("a container removed before its start is not reported as a missing network", async () => {
    const task = aNetworkTask([back]);
    const controller = await prepare(task);
    await callEngine(testEngine, { method: "DELETE", path: `/containers/${taskName(task)}` });
    await expect(controller.start(signal)).rejects.toThrow(
      `container ${taskName(task)} was removed`,
    );
  });

  test("a network is not mistaken for one whose ID starts with its name", async () => {
    await create(front);
    const [other] = await list(front);
    const name = other?.Id.slice(0, 6) ?? "";
    const task = aNetworkTask([name]);
    const controller = await prepare(task);
    await remove(name);
    await controller.start(signal);
    expect(await containersOn(name)).toEqual([[taskName(task)]]);
    await controller.remove(signal);
    expect(await list(name)).toEqual([]);
    expect(await list(front)).toHaveLength(1);
    await remove(front);
  });
});

function useNodes(): void {
  beforeAll(async () => {
    await ensureTestImage(testEngine);
  });
  beforeEach(async () => {
    controllers = [];
    executors = [open(), open()];
    for (const [index, executor] of executors.entries()) {
      await executor.configure(aNode({ id: nodeId(index) }));
    }
  });
  afterEach(async () => {
    await Promise.all(controllers.map((controller) => controller.remove(signal)));
    // Also what tests have made by hand.
    expect(await list(back, front)).toEqual([]);
    await Promise.all(executors.map((executor) => executor.close()));
  });
}

function open(): DockerExecutor {
  return new DockerExecutor({ socketPath: testEngine, clock: systemClock, log: silentLogger });
}

function nodeId(index: number): string {
  return `node-networks-${process.pid}-${index}`;
}

/** A task of one of the nodes that runs until it is stopped. */
function aNetworkTask(names: readonly string[], node = 0, range?: string): Task {
  taskCount += 1;
  const ipam = { configs: [{ subnet: range }] };
  return anEngineTask({
    id: `networks-${taskCount}`,
    nodeId: nodeId(node),
    slot: taskCount,
    spec: {
      container: {
        image: "swarmkit-test:latest",
        command: ["sh", "-c", "trap 'exit 143' TERM; sleep 1000 & wait"],
      },
    },
    networks: names.map((name) => ({
      network: {
        spec: { annotations: { name }, driverConfig: { name: "bridge" } },
        ...(range !== undefined && { ipam }),
      },
    })),
  });
}

async function prepare(task: Task): Promise<Controller> {
  const controller = executors[task.nodeId === nodeId(0) ? 0 : 1]?.controller(task);
  if (controller === undefined) throw new Error("there are two nodes");
  controllers.push(controller);
  await controller.prepare(signal);
  return controller;
}

async function run(task: Task): Promise<Controller> {
  const controller = await prepare(task);
  await controller.start(signal);
  return controller;
}

/** Makes a network by hand, also when one has its name, if the engine lets us. */
async function create(name: string): Promise<void> {
  const body = { Name: name, Labels: { [networkIdLabel]: "" }, CheckDuplicate: false };
  const { status } = await requestEngine(testEngine, {
    method: "POST",
    path: "/networks/create",
    body,
  });
  expect([201, 409]).toContain(status);
}

async function remove(name: string): Promise<void> {
  for (const { Id } of await list(name)) {
    await callEngine(testEngine, { method: "DELETE", path: `/networks/${Id}` });
  }
}

async function list(...names: readonly string[]): Promise<readonly Network[]> {
  const all: readonly Network[] = JSON.parse(
    await callEngine(testEngine, { method: "GET", path: "/networks" }),
  );
  return all.filter(({ Name }) => names.includes(Name));
}

/** Names of the running containers on each network of this name. */
async function containersOn(name: string): Promise<readonly (readonly string[])[]> {
  const networks = (await list(name)).map(async ({ Id }) => {
    const path = `/networks/${Id}`;
    const network: Network = JSON.parse(await callEngine(testEngine, { method: "GET", path }));
    return Object.values(network.Containers)
      .map((container) => container.Name)
      .sort();
  });
  return await Promise.all(networks);
}
