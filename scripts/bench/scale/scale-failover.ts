// Starts many tasks on three managers, then kills the leader. Measures the time to the next write, the slowest write
// while agents reconnect, and the time until all have reconnected. The agents are the same as in `scale`.
import { readFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { say, waitUntil } from "../../lib/base/run.ts";
import type { LocalNode } from "../../lib/swarm/local-swarm.ts";
import type { Control } from "../control.ts";
import { connect, entranceOf, type Managers, type Place, withManagers } from "../managers.ts";
import { writeUntilDone } from "../raft/failover.ts";
import type { Figure } from "../report.ts";
import { summarize } from "../statistics.ts";
import { type Crowd, startNodes, waitForWorkers } from "./crowd.ts";
import type { ScaleSize } from "./scale.ts";

const managers = 3;
const joinsAtOnce = 50;
const backMaxMs = 300_000;
const runningMaxMs = 1_800_000;
/** The interval between writes while agents reconnect. */
const betweenMs = 50;
const settleMs = 5000;
/** Poll infrequently, because counting tasks slows the agents down while they reconnect. */
const lookMs = 1000;
const linesBeforeLoss = 5;
const leadLostLine = '"msg":"this manager is no longer the leader"';

interface Times {
  readonly firstWriteMs: number;
  readonly longestWaitMs: number;
  readonly allBackMs: number;
}

interface Round extends Times {
  /** The percentage of agents that were connected to the killed manager. */
  readonly cutOffPercent: number;
}

interface Started {
  readonly serviceIds: readonly string[];
  /** The time from creating the services until all their tasks are running. */
  readonly runningMs: number;
}

interface Swarm extends Managers {
  readonly crowd: Crowd;
  readonly size: ScaleSize;
  readonly serviceIds: readonly string[];
  readonly signal: AbortSignal;
}

export async function measureScaleFailover(
  place: Place & { readonly size: ScaleSize },
  roundCount: number,
): Promise<readonly Figure[]> {
  const { size, signal } = place;
  return await withManagers(place, { count: managers }, async (world) => {
    for (const { name } of world.swarm.managers) await world.swarm.mustCtl("node", "drain", name);
    const what = { as: "agents", count: size.nodes, atOnce: joinsAtOnce, signal } as const;
    const crowd = await startNodes(await entranceOf(world), what);
    const rounds: Round[] = [];
    try {
      const { serviceIds, runningMs } = await startService(world, crowd, place);
      say(`scale-failover: ${size.tasks} tasks RUNNING after ${runningMs.toFixed(0)} ms`);
      const swarm = { ...world, crowd, size, serviceIds, signal };
      for (let round = 1; round <= roundCount; round += 1) {
        signal.throwIfAborted();
        rounds.push(await measureRound(swarm, `round-${round}`));
        say(`scale-failover: round ${round}: ${JSON.stringify(rounds.at(-1))}`);
      }
      return toFigures(size, { runningMs, rounds, lostLeads: countLostLeads(world) });
    } finally {
      crowd.stop();
    }
  });
}

/**
 * Counts leadership losses in the managers' logs. A killed leader logs nothing, so it is not counted. Prints the lines
 * before each loss, because the logs are deleted after the run.
 */
export function countLostLeads({ swarm }: Managers): number {
  const losses = swarm.managers.flatMap(({ logFile }) => {
    const lines = readFileSync(logFile, "utf8").split("\n");
    return lines.flatMap((line, at) =>
      line.includes(leadLostLine) ? [lines.slice(Math.max(0, at - linesBeforeLoss), at + 1)] : [],
    );
  });
  for (const lines of losses)
    say(`scale-failover: a manager lost leadership:\n${lines.join("\n")}`);
  return losses.length;
}

export async function startService(
  { order }: Managers,
  crowd: Crowd,
  { size, signal }: { readonly size: ScaleSize; readonly signal: AbortSignal },
): Promise<Started> {
  const control = connect((await order())[0]);
  try {
    await waitForWorkers(control, size.nodes + managers - 1);
    const start = performance.now();
    const serviceIds = await control.createTasks("scale", size.tasks);
    await waitUntil(
      async () => ((await crowd.look(signal)).running === size.tasks ? true : undefined),
      { what: "all tasks to run", timeoutMs: runningMaxMs, signal, isTimed: true },
    );
    return { serviceIds, runningMs: performance.now() - start };
  } finally {
    control.close();
  }
}

async function measureRound(world: Swarm, name: string): Promise<Round> {
  const { swarm, order, size, serviceIds, crowd, signal } = world;
  await pause(settleMs);
  const [leader, other] = await order();
  if (other === undefined) throw new Error("there is no other manager");
  const control = connect(other);
  try {
    const { lostSessions, withManager } = await crowd.look(signal, leader.address);
    const areBack = async (): Promise<true | undefined> => {
      await pause(lookMs);
      const now = await crowd.look(signal);
      // Every agent loses its session when the leader dies, but some may not have noticed yet.
      const isNew = now.lostSessions >= lostSessions + size.nodes;
      if (!isNew || now.inSession < size.nodes) return undefined;
      return (await control.countReadyNodes()) >= size.nodes + managers - 1 ? true : undefined;
    };
    const times = await timeKill(leader, { control, name, areBack });
    const tasks = await control.listTasks(...serviceIds);
    const kept = tasks.filter(({ status }) => status.state === "RUNNING").length;
    if (tasks.length !== size.tasks || kept !== size.tasks) {
      throw new Error(`${kept} of ${size.tasks} tasks kept running, and ${tasks.length} now exist`);
    }
    return { ...times, cutOffPercent: (100 * withManager) / size.nodes };
  } finally {
    control.close();
    await leader.stop();
    leader.start();
    await swarm.waitUntilReachable(managers, other);
  }
}

/** Kills the leader, then writes sequentially until all remaining nodes have a session with the new leader. */
async function timeKill(
  leader: LocalNode,
  {
    control,
    name,
    areBack,
  }: {
    readonly control: Control;
    readonly name: string;
    readonly areBack: () => Promise<true | undefined>;
  },
): Promise<Times> {
  const start = performance.now();
  leader.process?.kill("SIGKILL");
  await writeUntilDone(control, name, start);
  const firstWriteMs = performance.now() - start;
  let allBackMs = 0;
  const waiting = (async () => {
    await waitUntil(areBack, {
      what: "all nodes to reconnect",
      timeoutMs: backMaxMs,
      isTimed: true,
    });
    allBackMs = performance.now() - start;
  })();
  let longestWaitMs = 0;
  for (let number = 0; allBackMs === 0; number += 1) {
    const before = performance.now();
    await Promise.race([writeUntilDone(control, `${name}-${number}`, before), waiting]);
    longestWaitMs = Math.max(longestWaitMs, performance.now() - before);
    await pause(betweenMs);
  }
  return { firstWriteMs, longestWaitMs, allBackMs };
}

function toFigures(
  { nodes, tasks }: ScaleSize,
  {
    runningMs,
    rounds,
    lostLeads,
  }: { readonly runningMs: number; readonly rounds: readonly Round[]; readonly lostLeads: number },
): readonly Figure[] {
  const summary = (key: keyof Round) => summarize(rounds.map((round) => round[key]));
  return [
    {
      name: `${nodes} nodes, ${tasks} tasks: all RUNNING`,
      unit: "ms",
      summary: summarize([runningMs]),
    },
    {
      name: `${nodes} nodes, ${tasks} tasks, leader killed: time to the next write`,
      unit: "ms",
      summary: summary("firstWriteMs"),
    },
    { name: "- slowest subsequent write", unit: "ms", summary: summary("longestWaitMs") },
    {
      name: "- until all nodes are READY",
      unit: "ms",
      summary: summary("allBackMs"),
    },
    { name: "- agents on the killed leader", unit: "%", summary: summary("cutOffPercent") },
    { name: "other leadership losses", unit: "", summary: summarize([lostLeads]) },
  ];
}
