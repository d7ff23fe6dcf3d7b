// Gives a simulated node the real usage sampler, with invented counters for its tasks.
import { tmpdir } from "node:os";
import type { Task } from "../../../packages/proto/src/index.ts";
import {
  type UsageCounters,
  usagePathPrefix,
} from "../../../packages/swarmd/src/core/usage/usage.ts";
import { systemClock } from "../../../packages/swarmd/src/shell/base/clock.ts";
import { silentLogger } from "../../../packages/swarmd/src/shell/base/log.ts";
import {
  type ExchangeTarget,
  readOnlyTarget,
} from "../../../packages/swarmd/src/shell/worker/agent/exchange-target.ts";
import { ProbePace } from "../../../packages/swarmd/src/shell/worker/agent/probe-pace.ts";
import { UsageSampler } from "../../../packages/swarmd/src/shell/worker/usage/usage-sampler.ts";

export function simulateUsage(tasks: () => readonly Task[]): readonly ExchangeTarget[] {
  const sampler = new UsageSampler({
    executor: {
      readUsage: async (running) => ({ counters: new Map(running.map(({ id }) => [id, read()])) }),
    },
    tasks,
    stateDir: tmpdir(),
    pace: new ProbePace(systemClock),
    clock: systemClock,
    log: silentLogger,
  });
  sampler.start();
  return [readOnlyTarget(usagePathPrefix, (query) => sampler.serve(query))];
}

function read(): UsageCounters {
  const atMs = systemClock.now();
  return {
    atMs,
    cpuSeconds: atMs / 1e4,
    memoryBytes: 1e8,
    disk: [atMs, atMs],
    network: [atMs, atMs],
  };
}
