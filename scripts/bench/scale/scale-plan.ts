// Computes plans on the leader of a large swarm, while a client writes. The swarm is the same as in `scale-failover`.
import { setTimeout as pause } from "node:timers/promises";
import type { DeepPartial, PlannedChange } from "../../../packages/proto/src/index.ts";
import { replicasMax } from "../../../packages/spec/src/replicas.ts";
import { say, waitUntil } from "../../lib/base/run.ts";
import type { LocalNode } from "../../lib/swarm/local-node.ts";
import type { Control } from "../control.ts";
import { inspectorFlag, type LongestTurn, watchTurns } from "../inspector.ts";
import { connect, entranceOf, type Place, withManagers } from "../managers.ts";
import { writeUntilDone } from "../raft/failover.ts";
import type { Figure } from "../report.ts";
import { ratios, summarize } from "../statistics.ts";
import { startNodes } from "./crowd.ts";
import type { ScaleSize } from "./scale.ts";
import { countLostLeads, startService } from "./scale-failover.ts";

const betweenMs = 50;
const largeRoundsMax = 2;
const fewTasks = 1000;
/** A round has this many small plans, because one takes only milliseconds. */
const plansPerRound = 10;

export async function measureScalePlan(
  place: Place & { readonly size: ScaleSize },
  roundCount: number,
): Promise<readonly Figure[]> {
  const { signal, size } = place;
  return await withManagers(place, { count: 3, nodeFlags: [inspectorFlag] }, async (world) => {
    for (const { name } of world.swarm.managers) await world.swarm.mustCtl("node", "drain", name);
    const crowd = await startNodes(await entranceOf(world), {
      as: "agents",
      count: size.nodes,
      atOnce: 50,
      signal,
    });
    const [leader] = await world.order();
    const control = connect(leader);
    const countLost = async (): Promise<number> => (await crowd.look(signal)).lostSessions;
    try {
      const few = await startService(world, crowd, { signal, size: { ...size, tasks: fewTasks } });
      await waitForRunning(control, few.serviceIds, fewTasks, signal);
      // Warms up the JIT compiler, from which only the larger swarm would profit otherwise.
      await timeSmallPlans(control, 3);
      const amongFew = await timeSmallPlans(control, roundCount);
      const more = await control.createTasks("more", Math.max(0, size.tasks - fewTasks));
      const serviceIds = [...few.serviceIds, ...more];
      await waitForRunning(control, serviceIds, size.tasks, signal);
      const amongAll = await timeSmallPlans(control, roundCount);
      const lostBefore = await countLost();
      const figures: Figure[] = [
        {
          name: `${fewTasks} tasks: plan of a small service`,
          unit: "ms",
          summary: summarize(amongFew),
        },
        { name: `- ${size.tasks} tasks`, unit: "ms", summary: summarize(amongAll) },
        { name: "- ratio", unit: "×", summary: summarize(ratios(amongAll, amongFew)) },
      ];
      for (const [name, change] of Object.entries(listChanges(serviceIds, size))) {
        const rounds: Timing[] = [];
        for (let round = 0; round < Math.min(roundCount, largeRoundsMax); round += 1)
          rounds.push(await timePlan(leader, control, change, `${name}-${round}`));
        figures.push(...toFigures(`${size.tasks} tasks: plan of a ${name}`, rounds));
      }
      const lostDuring = (await countLost()) - lostBefore;
      return [
        ...figures,
        {
          name: "sessions lost while the tasks started",
          unit: "",
          summary: summarize([lostBefore]),
        },
        { name: "- during the large plans", unit: "", summary: summarize([lostDuring]) },
        { name: "leadership losses", unit: "", summary: summarize([countLostLeads(world)]) },
      ];
    } finally {
      control.close();
      crowd.stop();
    }
  });
}

function toFigures(name: string, rounds: readonly Timing[]): readonly Figure[] {
  const rows = [
    [name, "planMs"],
    ["- slowest write meanwhile", "writeMs"],
    ["- leader's longest event loop delay", "delayMs"],
    ["- leader's most CPU time in one turn", "cpuMs"],
  ] as const;
  return rows.map(([name, key]) => ({
    name,
    unit: "ms",
    summary: summarize(rounds.map((round) => round[key])),
  }));
}

function listChanges(
  serviceIds: readonly string[],
  { tasks }: ScaleSize,
): Readonly<Record<string, DeepPartial<PlannedChange>>> {
  return {
    rebalance: { rebalance: { serviceIds } },
    "large-service": toCreation(Math.min(tasks, replicasMax)),
  };
}

function toCreation(replicas: number): DeepPartial<PlannedChange> {
  const task = { container: { image: "none" } };
  return {
    createService: { spec: { annotations: { name: "planned" }, task, replicated: { replicas } } },
  };
}

async function waitForRunning(
  control: Control,
  serviceIds: readonly string[],
  count: number,
  signal: AbortSignal,
): Promise<void> {
  const check = async (): Promise<true | undefined> => {
    // Counting keeps the leader from starting tasks.
    await pause(2000);
    return (await control.countRunning(...serviceIds)) >= count || undefined;
  };
  await waitUntil(check, { what: `${count} tasks to run`, timeoutMs: 1_800_000, signal });
}

/** Returns the mean duration of a plan in each round. */
async function timeSmallPlans(control: Control, roundCount: number): Promise<readonly number[]> {
  const means: number[] = [];
  while (means.length < roundCount) {
    const start = performance.now();
    for (let count = 0; count < plansPerRound; count += 1) await control.plan(toCreation(10));
    means.push((performance.now() - start) / plansPerRound);
  }
  say(`scale-plan: small service: ${means.map((ms) => ms.toFixed(1)).join(", ")} ms`);
  return means;
}

interface Timing extends LongestTurn {
  readonly planMs: number;
  readonly writeMs: number;
}

async function timePlan(
  leader: LocalNode,
  control: Control,
  change: DeepPartial<PlannedChange>,
  name: string,
): Promise<Timing> {
  let [planMs, writeMs] = [0, 0];
  const write = async (): Promise<void> => {
    for (let number = 0; planMs === 0; number += 1) {
      const before = performance.now();
      await writeUntilDone(control, `${name}-${number}`, before);
      writeMs = Math.max(writeMs, performance.now() - before);
      await pause(betweenMs);
    }
  };
  const plan = async (): Promise<void> => {
    const start = performance.now();
    const { counts, partial } = await control.plan(change).finally(() => {
      planMs = performance.now() - start;
    });
    say(`scale-plan: ${name}: ${JSON.stringify({ counts, partial })}`);
  };
  const turn = await watchTurns(leader, async () => {
    await Promise.all([plan(), write()]);
  });
  return { planMs, writeMs, ...turn };
}
