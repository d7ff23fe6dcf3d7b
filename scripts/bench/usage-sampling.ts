// Measures the CPU time of sampling real containers. The sampler runs at its real pace in this otherwise idle process,
// so the figure includes the kernel's time, garbage collection and compilation.
import { setTimeout } from "node:timers/promises";
import { sampleSeconds } from "../../packages/swarmd/src/core/usage/usage.ts";
import { systemClock } from "../../packages/swarmd/src/shell/base/clock.ts";
import { silentLogger } from "../../packages/swarmd/src/shell/base/log.ts";
import { ProbePace } from "../../packages/swarmd/src/shell/worker/agent/probe-pace.ts";
import { ContainerUsage } from "../../packages/swarmd/src/shell/worker/docker/container-usage.ts";
import { UsageSampler } from "../../packages/swarmd/src/shell/worker/usage/usage-sampler.ts";
import { waitUntil } from "../lib/base/run.ts";
import { benchCommand, benchImage, benchLabel } from "./containers.ts";
import type { Figure } from "./report.ts";
import { summarize } from "./statistics.ts";
import type { World } from "./world.ts";

const replicas = 100;
const roundMs = 4 * sampleSeconds * 1000;

export async function measureUsageSampling(
  { control, directory, engine, signal }: World,
  rounds: number,
): Promise<readonly Figure[]> {
  if (engine === undefined) return [];
  const command = [benchCommand.command, benchCommand.argument];
  const serviceId = await control.createService({
    annotations: { name: "sampled" },
    task: { container: { image: benchImage, command, labels: { [benchLabel]: "" } } },
    replicated: { replicas },
  });
  await waitUntil(async () => (await control.countRunning(serviceId)) === replicas || undefined, {
    what: `${replicas} tasks to run`,
    timeoutMs: 300_000,
    signal,
  });
  const tasks = await control.listTasks(serviceId);
  const containers = new ContainerUsage(engine.socketPath, systemClock);
  const pace = new ProbePace(systemClock);
  const sampler = new UsageSampler({
    executor: { readUsage: (running, isWatched) => containers.read(running, isWatched) },
    tasks: () => tasks,
    stateDir: directory,
    pace,
    clock: systemClock,
    log: silentLogger,
  });
  sampler.start();
  try {
    // Lets this process finish earlier work, and puts the ends of the rounds between samples.
    await setTimeout(roundMs + sampleSeconds * 500, undefined, { signal });
    const shares: number[] = [];
    while (shares.length < rounds) {
      // As while a client watches the usage.
      pace.wake();
      const before = process.cpuUsage();
      await setTimeout(roundMs, undefined, { signal });
      const { system, user } = process.cpuUsage(before);
      shares.push((100 * (system + user)) / 1000 / roundMs);
    }
    const sampled = (await sampler.summarize())?.services[0]?.taskCount ?? 0;
    if (sampled !== replicas) throw new Error(`only ${sampled} of ${replicas} tasks were sampled`);
    return [
      {
        name: `sampling a host and ${replicas} containers`,
        unit: "% of a core",
        summary: summarize(shares),
      },
    ];
  } finally {
    sampler.stop();
    await control.removeService(serviceId);
  }
}
