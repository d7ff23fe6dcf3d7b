// Computes plans on the leader of a large swarm, while a client writes. The swarm is the same as in `scale-failover`.
import { setTimeout as pause } from "node:timers/promises";
import type { DeepPartial, PlannedChange } from "../../packages/proto/src/index.ts";
import { replicasMax } from "../../packages/spec/src/replicas.ts";
import { say } from "../lib/base/run.ts";
import type { Control } from "./control.ts";
import { startNodes } from "./crowd.ts";
import { writeUntilDone } from "./failover.ts";
import { connect, entranceOf, type Place, withManagers } from "./managers.ts";
import type { Figure } from "./report.ts";
import type { ScaleSize } from "./scale.ts";
import { countLostLeads, startService } from "./scale-failover.ts";
import { summarize } from "./statistics.ts";

const betweenMs = 50;

export async function measureScalePlan(
  place: Place & { readonly size: ScaleSize },
  roundCount: number,
): Promise<readonly Figure[]> {
  const { signal, size } = place;
  return await withManagers(place, { count: 3 }, async (world) => {
    for (const { name } of world.swarm.managers) await world.swarm.mustCtl("node", "drain", name);
    const crowd = await startNodes(await entranceOf(world), {
      as: "agents",
      count: size.nodes,
      atOnce: 50,
      signal,
    });
    const control = connect((await world.order())[0]);
    try {
      const { serviceIds } = await startService(world, crowd, place);
      const figures: Figure[] = [];
      for (const [name, change] of Object.entries(listChanges(serviceIds, size))) {
        const rounds: Timing[] = [];
        for (let round = 0; round < roundCount; round += 1)
          rounds.push(await timePlan(control, change, `${name}-${round}`));
        figures.push(
          {
            name: `${size.tasks} tasks: plan of a ${name}`,
            unit: "ms",
            summary: summarize(rounds.map(({ planMs }) => planMs)),
          },
          {
            name: "- slowest write meanwhile",
            unit: "ms",
            summary: summarize(rounds.map(({ writeMs }) => writeMs)),
          },
        );
      }
      return [
        ...figures,
        { name: "leadership losses", unit: "", summary: summarize([countLostLeads(world)]) },
      ];
    } finally {
      control.close();
      crowd.stop();
    }
  });
}

function listChanges(
  serviceIds: readonly string[],
  { tasks }: ScaleSize,
): Readonly<Record<string, DeepPartial<PlannedChange>>> {
  const create = (replicas: number): DeepPartial<PlannedChange> => ({
    createService: {
      spec: {
        annotations: { name: "planned" },
        task: { container: { image: "none" } },
        replicated: { replicas },
      },
    },
  });
  return {
    "small-service": create(10),
    rebalance: { rebalance: { serviceIds } },
    "large-service": create(Math.min(tasks, replicasMax)),
  };
}

interface Timing {
  readonly planMs: number;
  readonly writeMs: number;
}

async function timePlan(
  control: Control,
  change: DeepPartial<PlannedChange>,
  name: string,
): Promise<Timing> {
  const start = performance.now();
  let [planMs, writeMs] = [0, 0];
  const write = async (): Promise<void> => {
    for (let number = 0; planMs === 0; number += 1) {
      const before = performance.now();
      await writeUntilDone(control, `${name}-${number}`, before);
      writeMs = Math.max(writeMs, performance.now() - before);
      await pause(betweenMs);
    }
  };
  const planning = control.plan(change).finally(() => {
    planMs = performance.now() - start;
  });
  const [{ counts, partial }] = await Promise.all([planning, write()]);
  say(`scale-plan: ${name}: ${JSON.stringify({ counts, partial })}`);
  return { planMs, writeMs };
}
