// Measures the CPU time that a leader spends on cron jobs that are not due. The baseline is the same leader without them.
import { setTimeout } from "node:timers/promises";
import { cronPolicy, cronZonePolicy } from "../../../packages/spec/src/releases/index.ts";
import { connect, type Place, withManagers } from "../managers.ts";
import type { Figure } from "../report.ts";
import { cpuMsOf } from "../scale/crowd.ts";
import { summarize } from "../statistics.ts";

const jobsCount = 1000;
/** The leader reads the time of day every 10 s, so each round includes that. */
const roundMs = 10_000;

export async function measureIdleCron(place: Place, rounds: number): Promise<readonly Figure[]> {
  return await withManagers(place, { count: 1 }, async ({ swarm }) => {
    const measure = async (): Promise<readonly number[]> => {
      const shares: number[] = [];
      // The first round lets earlier work finish.
      for (let round = 0; round <= rounds; round += 1) {
        const before = cpuMsOf(swarm.manager.process?.pid);
        await setTimeout(roundMs, undefined, { signal: place.signal });
        shares.push((100 * (cpuMsOf(swarm.manager.process?.pid) - before)) / roundMs);
      }
      return shares.slice(1);
    };
    const without = await measure();
    const control = connect(swarm.manager);
    for (let number = 0; number < jobsCount; number += 1) {
      const labels = {
        [cronPolicy.label]: `${number % 60} 3 29 2 *`,
        [cronZonePolicy.label]: "Europe/Berlin",
      };
      await control.createService({
        annotations: { name: `cron-${number}`, labels },
        task: { container: { image: "none" } },
        replicated: { replicas: 0 },
      });
    }
    control.close();
    const unit = "% of a core";
    return [
      { name: "idle leader", unit, summary: summarize(without) },
      {
        name: `idle leader with ${jobsCount} cron jobs`,
        unit,
        summary: summarize(await measure()),
      },
    ];
  });
}
