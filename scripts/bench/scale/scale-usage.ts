// Measures what it costs the leader of a large swarm when a dashboard polls the usage of all nodes and services.
import { setTimeout } from "node:timers/promises";
import { getCodec } from "../../../packages/proto/src/index.ts";
import { waitUntil } from "../../lib/base/run.ts";
import { connect, entranceOf, type Place, withManagers } from "../managers.ts";
import type { Figure } from "../report.ts";
import { summarize } from "../statistics.ts";
import { cpuMsOf, startNodes } from "./crowd.ts";
import type { ScaleSize } from "./scale.ts";

const pollMs = 5000;
const request = { withNodes: true, withServices: true };

export async function measureScaleUsage(
  place: Place & { readonly size: ScaleSize },
  roundCount: number,
): Promise<readonly Figure[]> {
  const { signal, size } = place;
  return await withManagers(place, { count: 1 }, async (world) => {
    const { manager } = world.swarm;
    await world.swarm.mustCtl("node", "drain", manager.name);
    const crowd = await startNodes(await entranceOf(world), {
      as: "agents",
      hasUsage: true,
      count: size.nodes,
      atOnce: 50,
      signal,
    });
    const control = connect(manager);
    const poll = async () => {
      await setTimeout(pollMs, undefined, { signal });
      const [startMs, startCpuMs] = [performance.now(), cpuMsOf(manager.process?.pid)];
      const response = await control.getUsage(request);
      return {
        durationMs: performance.now() - startMs,
        cpuMs: cpuMsOf(manager.process?.pid) - startCpuMs,
        bytes: getCodec("GetUsageResponse").encode(response).length,
        missing: size.tasks - response.services.reduce((sum, { taskCount }) => sum + taskCount, 0),
      };
    };
    try {
      await control.createTasks("scale", size.tasks);
      await waitUntil(async () => (await poll()).missing === 0 || undefined, {
        what: "the usage of all tasks",
        timeoutMs: 180_000,
        signal,
      });
      const rounds: Awaited<ReturnType<typeof poll>>[] = [];
      while (rounds.length < roundCount) rounds.push(await poll());
      const rows = [
        [`usage of ${size.nodes} nodes and ${size.tasks} tasks`, "ms", "durationMs"],
        ["- CPU time of the leader", "ms", "cpuMs"],
        ["- response size", "B", "bytes"],
        ["- tasks without figures", "", "missing"],
      ] as const;
      return rows.map(([name, unit, key]) => ({
        name,
        unit,
        summary: summarize(rounds.map((round) => round[key])),
      }));
    } finally {
      control.close();
      crowd.stop();
    }
  });
}
