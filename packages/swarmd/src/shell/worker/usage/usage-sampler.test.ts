import { spawn } from "node:child_process";
import { once } from "node:events";
import { tmpdir } from "node:os";
import { setImmediate } from "node:timers/promises";
import { getCodec } from "@swarmkit/proto";
import { Registry } from "prom-client";
import { expect, onTestFinished, test } from "vitest";
import { createPrng } from "../../../core/lib/prng.ts";
import { aTask } from "../../../testing/builders.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { listSeeds } from "../../../testing/seeds.ts";
import { silentLogger } from "../../base/log.ts";
import { addUsageMetrics, serviceSeriesMax } from "../../base/metrics/usage-metrics.ts";
import { ProbePace, restAfterMs } from "../agent/probe-pace.ts";
import { readProcessUsage } from "../process/process-usage.ts";
import { UsageSampler } from "./usage-sampler.ts";

const request = getCodec("GetUsageRequest").create({ withNodes: true, withTasks: true });

/** Samples one task for each service. Each uses one core, and as many bytes as the clock shows. */
async function start(serviceCount: number) {
  const clock = new ManualClock();
  const samples: { atMs: number; isWatched: boolean }[] = [];
  const engine = { answer: Promise.resolve(), read: Promise.withResolvers<void>() };
  const tasks = Array.from({ length: serviceCount }, (_, index) =>
    aTask({
      id: `task-${index}`,
      serviceId: `id-${index}`,
      serviceAnnotations: { name: `web-${index}` },
      status: { state: "RUNNING", container: {} },
    }),
  );
  const startMs = clock.now();
  const sampler = new UsageSampler({
    executor: {
      readUsage: async (running, isWatched) => {
        const atMs = clock.now() - startMs;
        samples.push({ atMs, isWatched });
        engine.read.resolve();
        if (isWatched) await engine.answer;
        const reading = {
          atMs,
          cpuSeconds: atMs / 1000,
          memoryBytes: atMs,
          disk: undefined,
          network: undefined,
        };
        return { counters: new Map(running.map(({ id }) => [id, reading])) };
      },
    },
    tasks: () => tasks,
    stateDir: tmpdir(),
    pace: new ProbePace(clock),
    clock,
    log: silentLogger,
  });
  const pass = async (durationMs: number): Promise<void> => {
    const endMs = clock.now() + durationMs;
    for (let waitMs = await clock.untilTimer(); clock.now() + waitMs <= endMs;) {
      clock.advance(waitMs);
      waitMs = await clock.untilTimer();
    }
    clock.advance(endMs - clock.now());
  };
  sampler.start();
  await pass(0);
  return { clock, engine, pass, sampler, samples, startMs };
}

test("figures are withheld before the second sample, and when sampling stalls", async () => {
  const { clock, engine, pass, sampler } = await start(1);
  expect((await sampler.report(request)).unavailable[0]?.reason).toContain("has just started");
  await pass(5000);
  expect(await sampler.report(request)).toMatchObject({
    unavailable: [],
    tasks: [{ recentCpuCores: 1 }],
  });
  engine.answer = new Promise(() => undefined);
  clock.advance(20_000);
  const answers = Promise.all([sampler.report(request), sampler.summarize()]);
  clock.advance(1000);
  expect(await answers).toMatchObject([
    { tasks: [], unavailable: [{ reason: "has taken no sample for 15 s" }] },
    undefined,
  ]);
});

test("the first request after a rest does not wait for the engine's statistics", async () => {
  const { clock, engine, pass, sampler } = await start(1);
  await pass(restAfterMs + 50_000);
  engine.answer = new Promise(() => undefined);
  engine.read = Promise.withResolvers();
  const answer = sampler.report(request);
  await engine.read.promise;
  await setImmediate();
  clock.advance(1000);
  expect(await answer).toMatchObject({ nodes: [{}], unavailable: [] });
});

test("the executor learns whether usage was requested recently", async () => {
  const { pass, sampler, samples } = await start(1);
  await sampler.report(request);
  await pass(restAfterMs + 30_000);
  const watched = samples.filter(({ isWatched }) => isWatched).map(({ atMs }) => atMs);
  expect([watched[0], watched.at(-1), samples.at(-1)?.atMs]).toEqual([5000, 115_000, 150_000]);
});

test.each(listSeeds("1+5"))(
  "whenever a client looks, figures are fresh and whole: %i",
  async (seed) => {
    const prng = createPrng(seed);
    const { clock, pass, sampler, startMs } = await start(1);
    await pass(5000);
    for (let look = 0; look < 12; look += 1) {
      await pass(Math.floor(prng() ** 2 * 400_000));
      const [{ tasks, unavailable }, summary] = await Promise.all([
        sampler.report({ ...request, historySeconds: 300 }),
        sampler.summarize(),
      ]);
      const sampledMs = tasks[0]?.latest?.memoryBytes ?? 0;
      expect(unavailable).toEqual([]);
      expect(clock.now() - startMs - sampledMs).toBeLessThanOrEqual(5000);
      expect(summary?.services[0]?.integrals.cpuCores).toBeCloseTo(sampledMs / 1000);
      const points = Math.min(60, Math.round(sampledMs / 5000));
      expect(tasks[0]?.history.map(({ cpuCores }) => cpuCores.toFixed(3))).toEqual(
        Array(points).fill("1.000"),
      );
    }
  },
);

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
  expect(text.match(/^swarm_service_memory_used_bytes\S+ 10000$/gm)).toHaveLength(serviceSeriesMax);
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
