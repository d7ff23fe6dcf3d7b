import { spawn } from "node:child_process";
import { once } from "node:events";
import { tmpdir } from "node:os";
import { setImmediate } from "node:timers/promises";
import { getCodec } from "@swarmkit/proto";
import { Registry } from "prom-client";
import { expect, onTestFinished, test } from "vitest";
import { aTask } from "../../../testing/builders.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { silentLogger } from "../../base/log.ts";
import { addUsageMetrics, serviceSeriesMax } from "../../base/metrics/usage-metrics.ts";
import { readProcessUsage } from "../process/process-usage.ts";
import { UsageSampler, watchedMs } from "./usage-sampler.ts";

const request = getCodec("GetUsageRequest").create({ withNodes: true, withTasks: true });

/** Samples one task for each service. Each uses one core. */
async function start(serviceCount: number) {
  const clock = new ManualClock();
  const watched: boolean[] = [];
  const tasks = Array.from({ length: serviceCount }, (_, index) =>
    aTask({
      id: `task-${index}`,
      serviceId: `id-${index}`,
      serviceAnnotations: { name: `web-${index}` },
      status: { state: "RUNNING", container: {} },
    }),
  );
  const sampler = new UsageSampler({
    executor: {
      readUsage: async (running, isWatched) => {
        watched.push(isWatched);
        const atMs = clock.now();
        const reading = {
          atMs,
          cpuSeconds: atMs / 1000,
          memoryBytes: 7,
          disk: undefined,
          network: undefined,
        };
        return { counters: new Map(running.map(({ id }) => [id, reading])) };
      },
    },
    tasks: () => tasks,
    stateDir: tmpdir(),
    clock,
    log: silentLogger,
  });
  const pass = async (durationMs: number): Promise<void> => {
    clock.advance(durationMs);
    while (clock.nextTimer() === undefined) await setImmediate();
  };
  sampler.start();
  await pass(0);
  return { clock, pass, sampler, watched };
}

test("figures are withheld before the second sample, and when sampling stalls", async () => {
  const { clock, pass, sampler } = await start(1);
  expect(sampler.report(request).unavailable[0]?.reason).toContain("has just started");
  await pass(5000);
  expect(sampler.report(request)).toMatchObject({
    unavailable: [],
    tasks: [{ recentCpuCores: 1 }],
  });
  clock.advance(20_000);
  expect(sampler.report(request)).toMatchObject({
    tasks: [],
    unavailable: [{ reason: "has taken no sample for 15 s" }],
  });
  expect(sampler.summarize()).toBeUndefined();
});

test("the executor learns whether usage was requested recently", async () => {
  const { pass, sampler, watched } = await start(1);
  sampler.report(request);
  await pass(5000);
  await pass(watchedMs);
  expect(watched).toEqual([false, true, false]);
});

test("Prometheus gets series for the host and a bounded number of services, and none for tasks", async () => {
  const { pass, sampler } = await start(serviceSeriesMax + 3);
  const registry = new Registry();
  addUsageMetrics(registry, () => sampler.summarize());
  expect(await registry.metrics()).not.toMatch(/^swarm/m);
  await pass(5000);
  await registry.metrics();
  await pass(5000);
  const text = await registry.metrics();
  expect(text).toContain('swarm_service_cpu_seconds_total{service="web-0"} 10\n');
  expect(text).toContain("swarm_node_omitted_services 3\n");
  expect(text).toMatch(/^swarm_node_disk_size_bytes [1-9]/m);
  expect(text.match(/^swarm_service_memory_used_bytes\S+ 7$/gm)).toHaveLength(serviceSeriesMax);
  expect(text).not.toContain("task-");
});

test("without cgroups, a process task is measured by its process group", async () => {
  const script =
    "globalThis.kept = Buffer.alloc(2 ** 26, 1); console.log(); process.stdin.resume()";
  const shell = spawn("sh", ["-c", '"$0" -e "$1"; :', process.execPath, script], {
    detached: true,
  });
  onTestFinished(() => void shell.stdin.end());
  await once(shell.stdout, "data");
  const task = aTask({ status: { container: { pid: shell.pid ?? 0 } } });
  const { counters } = await readProcessUsage([task], undefined, new ManualClock());
  expect(counters.get(task.id)?.memoryBytes).toBeGreaterThan(2 ** 26);
});
