// Resource usage of real containers and processes, from the kernel to swarmctl.
import { setTimeout } from "node:timers/promises";
import { describe, test } from "vitest";
import {
  getCodec,
  type NodeUsage,
  services,
  type Task,
  type TaskUsage,
} from "../../packages/proto/src/index.ts";
import { toTaskStats } from "../../packages/swarmctl/src/format/tasks/task-stats.ts";
import { systemClock } from "../../packages/swarmd/src/shell/base/clock.ts";
import { RpcClient } from "../../packages/swarmd/src/shell/grpc/client/client.ts";
import { ContainerUsage } from "../../packages/swarmd/src/shell/worker/docker/container-usage.ts";
import { callEngine } from "../../scripts/lib/engine/engine-api.ts";
import { hasEngineFor, testEngine } from "../lib/base/test-engine.ts";
import { TestSwarm } from "../lib/swarm/test-swarm.ts";
import { dockerWorkload, processWorkload } from "../lib/swarm/workload.ts";

const heldBytes = 16 * 2 ** 20;
/** dd keeps its buffer, because nothing reads the pipe. */
const holdMemory = `dd if=/dev/zero bs=${heldBytes} count=1 | sleep 100000 &`;
const useCpu = "while sleep 0.5; do i=0; while [ $i -lt 5000 ]; do i=$((i+1)); done; done";
/** A sample is taken every 5 s, so asking more often would only load the machine. */
const pollMs = 1000;

async function createService(
  swarm: TestSwarm,
  script: string,
  ...flags: readonly string[]
): Promise<void> {
  const task = ["--image", swarm.workload.images[0], "--command", "sh,-c", "--args", script];
  await swarm.local.mustCtl("service", "create", "--detach", "--name", "load", ...task, ...flags);
}

function untilMeasured(swarm: TestSwarm): Promise<Task & { readonly usage: TaskUsage }> {
  const check = async () => {
    await setTimeout(pollMs);
    const [task] = await swarm.local.list<Task & { usage: TaskUsage }>(
      "service",
      "ps",
      "--usage",
      "load",
    );
    const { cpuCores = 0, memoryBytes = 0 } = task?.usage?.latest ?? {};
    return cpuCores > 0 && memoryBytes > heldBytes ? task : undefined;
  };
  return swarm.until("the task's CPU and memory usage to be reported", check, 60_000);
}

/** Returns the figures that `docker stats` is based on. */
async function readStats({
  id,
  status,
}: Task): Promise<{ counters: readonly number[]; memoryBytes: number }> {
  const containerId = status.container?.containerId ?? "";
  const path = `/containers/${containerId}/stats?stream=0&one-shot=1`;
  const raw = JSON.parse(await callEngine(testEngine, { method: "GET", path }));
  const stats = toTaskStats({ id, containerId, name: "", node: "" }, raw);
  const cpuSeconds = raw.cpu_stats.cpu_usage.total_usage / 1e9;
  const counters = [
    cpuSeconds,
    stats.readBytes,
    stats.writtenBytes,
    stats.receivedBytes,
    stats.sentBytes,
  ];
  return { counters, memoryBytes: stats.memoryBytes };
}

describe.concurrent("usage", () => {
  test("a process is measured after swarmd restarts, and a follower serves its history", async ({
    expect,
    onTestFinished,
  }) => {
    const swarm = await TestSwarm.startMany(processWorkload, { managers: 2, workers: 1 });
    onTestFinished(() => swarm.destroy());
    await createService(swarm, `${holdMemory} ${useCpu}`, "--constraint", "node.role==worker");
    const started = await swarm.untilState("the task to run", ({ tasks }) =>
      tasks.find(({ status }) => status.state === "RUNNING"),
    );
    const [, follower, worker] = swarm.local.nodes;
    await worker?.stop();
    worker?.start();
    const { id, serviceId, usage } = await untilMeasured(swarm);
    expect(id).toBe(started.id);
    expect(usage.hasNetwork).toBe(false);
    expect(usage.latest.memoryBytes).toBeLessThan(2 * heldBytes);

    const client = new RpcClient(`unix:${follower?.controlSocket}`, { kind: "local" });
    onTestFinished(() => client.close());
    const request = getCodec("GetUsageRequest").create({
      serviceIds: [serviceId],
      withServices: true,
      historySeconds: 60,
    });
    const point = await swarm.until("the service's history", async () => {
      const response = await client.call(services.Usage.GetUsage, request, { timeoutMs: 30_000 });
      return response.services[0]?.history.at(-1);
    });
    expect(point.memoryBytes).toBeGreaterThan(heldBytes);

    const host = await swarm.until("every node to report", async () => {
      const nodes = await swarm.local.list<{ usage?: NodeUsage }>("node", "ls", "--usage");
      return nodes.every((node) => node.usage !== undefined) ? nodes[0]?.usage : undefined;
    });
    expect(host.latest.cpuCores).toBeGreaterThan(0);
    expect(host.latest.memoryBytes).toBeLessThan(host.memoryTotalBytes);
    expect(host.diskUsedBytes).toBeGreaterThan(0);
  });

  test.runIf(hasEngineFor("the usage of containers"))(
    "a container's usage matches the engine's statistics",
    async ({ expect, onTestFinished }) => {
      const swarm = await TestSwarm.start(await dockerWorkload(testEngine), 0);
      onTestFinished(() => swarm.destroy());
      // The file fills the page cache, which must not count as memory.
      await createService(
        swarm,
        `dd if=/dev/zero of=/tmp/file bs=1M count=16 conv=fsync; ${holdMemory} ${useCpu}`,
      );
      const task = await untilMeasured(swarm);
      // Without /proc, as in a container, the figures come from the engine.
      const fallback = new ContainerUsage(testEngine, systemClock, swarm.directory);

      // Rates depend on the machine's load, but a counter must lie between an earlier and a later reading.
      const before = await readStats(task);
      const readings = [
        (await new ContainerUsage(testEngine, systemClock).read([task], false)).counters.get(
          task.id,
        ),
        await swarm.until("the engine's statistics", async () =>
          (await fallback.read([task], true)).counters.get(task.id),
        ),
      ];
      // Older engines sample in the background, so the first response can be older than its request.
      await readStats(task);
      const after = await readStats(task);
      for (const reading of readings) {
        const { cpuSeconds = 0, disk = [0, 0], network = [] } = reading ?? {};
        const counters = [cpuSeconds, ...disk, ...network];
        expect(counters).toHaveLength(before.counters.length);
        for (const [index, counter] of counters.entries()) {
          expect(counter).toBeGreaterThanOrEqual(before.counters[index] ?? Number.NaN);
          expect(counter).toBeLessThanOrEqual(after.counters[index] ?? Number.NaN);
        }
      }
      for (const figures of [...readings, task.usage.latest]) {
        expect(Math.abs((figures?.memoryBytes ?? 0) - after.memoryBytes)).toBeLessThan(
          heldBytes / 4,
        );
      }
    },
  );
});
