// Measures a large swarm: the manager's CPU usage with idle agents, the time until all replicas of a large service are
// running, and the cost per task. The agents are real, but use a fake executor and run in a separate process. Docker's
// manager is then measured in the same way.
import { describeError, say, waitUntil } from "../../lib/base/run.ts";
import type { Control } from "../control.ts";
import { withDockerManager } from "../docker-manager.ts";
import { readMemory } from "../everyday/footprint.ts";
import { connect, entranceOf, type Place, withManagers } from "../managers.ts";
import type { Figure } from "../report.ts";
import { ratios, summarize } from "../statistics.ts";
import {
  type Crowd,
  cpuMsOf,
  type Entrance,
  peakMibOf,
  startNodes,
  waitForWorkers,
} from "./crowd.ts";

/** The size of the swarm to measure. */
export interface ScaleSize {
  readonly nodes: number;
  readonly tasks: number;
}

/** Kept low, because `mass-join` measures joining. */
const joinsAtOnce = 50;
/** The idle time per round: about one heartbeat interval in a swarm of 4,700 agents. */
const idleMs = 12_000;
const settleMs = 5000;
const taskTimeoutMs = 1_800_000;

/** The manager under test: swarmd or dockerd. */
interface Subject {
  readonly name: string;
  readonly pid: number | undefined;
  readonly control: Control;
  readonly entrance: Entrance;
}

interface Cost {
  readonly elapsedMs: number;
  readonly cpuMs: number;
}

interface Run extends Cost {
  /** The time from removing the services until no task is running. */
  readonly goneMs: number;
  /** The sessions that agents lost during task startup and during task removal. */
  readonly lost: readonly [number, number];
}

interface Measured {
  readonly idle: readonly Cost[];
  readonly runs: readonly Run[];
  readonly peakMib: number;
  /** The kernel records no peak for private memory. */
  readonly privateMib: number;
}

type ScalePlace = Place & {
  readonly size: ScaleSize;
  /** Configurable because Docker's manager takes minutes per round at the largest sizes. */
  readonly dockerRounds: number;
};

export async function measureScale(place: ScalePlace, rounds: number): Promise<readonly Figure[]> {
  const ours = await measureOurs(place, rounds);
  const rows = toRows(place.size, ours);
  const theirs =
    place.dockerRounds === 0 ? undefined : await measureDocker(place, place.dockerRounds);
  if (theirs === undefined) return rows.map(toFigure);
  const baseline = toRows(place.size, theirs);
  return rows.flatMap((row, index) => compare(row, baseline[index]?.values ?? []));
}

async function measureOurs(place: ScalePlace, rounds: number): Promise<Measured> {
  return await withManagers(place, { count: 1 }, async (managers) => {
    const { manager } = managers.swarm;
    // Drain the manager to match Docker's, which has no fake executor.
    await managers.swarm.mustCtl("node", "drain", manager.name);
    const control = connect(manager);
    try {
      const entrance = await entranceOf(managers);
      const subject = { name: "swarmd", pid: manager.process?.pid, control, entrance };
      return await measure(subject, place, rounds);
    } finally {
      control.close();
    }
  });
}

/** If Docker's manager cannot run, reports the reason and returns undefined. The swarmd results are still useful. */
async function measureDocker(place: ScalePlace, rounds: number): Promise<Measured | undefined> {
  try {
    return await withDockerManager(place, (manager) => measure(manager, place, rounds));
  } catch (error) {
    place.signal.throwIfAborted();
    say(`SKIPPED: the comparison with Docker's manager (${describeError(error)}).`);
    return undefined;
  }
}

async function measure(
  subject: Subject,
  { size, signal }: ScalePlace,
  rounds: number,
): Promise<Measured> {
  const { name, pid, control, entrance } = subject;
  const { nodes: count, tasks } = size;
  const what = { as: "agents", count, atOnce: joinsAtOnce, signal } as const;
  const crowd = await startNodes(entrance, what);
  try {
    await waitForWorkers(control, count);
    await pause(settleMs);
    const idle: Cost[] = [];
    while (idle.length < rounds) idle.push(await measureCost(pid, () => pause(idleMs)));
    const shares = idle.map((cost) => toPercent(cost).toFixed(1)).join(", ");
    say(`scale: ${name}: ${count} idle agents use ${shares} % of a core`);
    const runs: Run[] = [];
    for (let round = 1; round <= rounds; round += 1) {
      signal.throwIfAborted();
      runs.push(await runService({ ...subject, crowd, signal }, { tasks, round }));
    }
    const peakMib = peakMibOf(pid);
    say(`scale: ${name}: peak memory ${peakMib.toFixed(0)} MiB`);
    return { idle, runs, peakMib, privateMib: readMemory([String(pid)]).private };
  } finally {
    crowd.stop();
  }
}

/** Creates the tasks, waits until they are running, and removes them. */
async function runService(
  {
    name,
    control,
    pid,
    crowd,
    signal,
  }: Subject & Pick<Place, "signal"> & { readonly crowd: Crowd },
  { tasks, round }: { readonly tasks: number; readonly round: number },
): Promise<Run> {
  let serviceIds: readonly string[] = [];
  const lostSessions = async (): Promise<number> => (await crowd.look(signal)).lostSessions;
  const countInCrowd = async (): Promise<number> => (await crowd.look(signal)).running;
  // Docker's manager takes 0.2 s to count 10,000 tasks, so poll it only after the agents report completion.
  const waitForRunning = async (wanted: number): Promise<void> => {
    for (const count of [countInCrowd, () => control.countRunning(...serviceIds)]) {
      const check = async (): Promise<true | undefined> =>
        (await count()) === wanted ? true : undefined;
      await waitUntil(check, {
        what: `${wanted} tasks to run`,
        timeoutMs: taskTimeoutMs,
        signal,
        isTimed: true,
      });
    }
  };
  const before = await lostSessions();
  const cost = await measureCost(pid, async () => {
    serviceIds = await control.createTasks(`scale-${round}`, tasks);
    await waitForRunning(tasks);
  });
  const between = await lostSessions();
  const said = `scale: ${name}: round ${round}: ${tasks} tasks`;
  say(`${said} RUNNING after ${cost.elapsedMs.toFixed(0)} ms`);
  const removal = await measureCost(pid, async () => {
    for (const id of serviceIds) await control.removeService(id);
    await waitForRunning(0);
  });
  await pause(settleMs);
  const lost = [between - before, (await lostSessions()) - between] as const;
  say(
    `${said} removed after ${removal.elapsedMs.toFixed(0)} ms; sessions lost: ${lost.join(", then ")}`,
  );
  return { ...cost, goneMs: removal.elapsedMs, lost };
}

async function measureCost(pid: number | undefined, run: () => Promise<void>): Promise<Cost> {
  const before = cpuMsOf(pid);
  const start = performance.now();
  await run();
  const elapsedMs = performance.now() - start;
  return { elapsedMs, cpuMs: cpuMsOf(pid) - before };
}

/** Returns CPU usage as a percentage of one core. */
function toPercent({ cpuMs, elapsedMs }: Cost): number {
  return (100 * cpuMs) / elapsedMs;
}

/** A result with its raw values, before they are summarized. */
interface Row extends Omit<Figure, "summary"> {
  readonly values: readonly number[];
}

function toRows({ nodes, tasks }: ScaleSize, measured: Measured): readonly Row[] {
  const { idle, runs, peakMib, privateMib } = measured;
  return [
    {
      name: `${nodes} idle agents: manager's share of a core`,
      unit: "%",
      values: idle.map(toPercent),
    },
    {
      name: `${tasks} tasks on ${nodes} nodes: all RUNNING`,
      unit: "ms",
      values: runs.map(({ elapsedMs }) => elapsedMs),
    },
    {
      name: "tasks removed: none RUNNING",
      unit: "ms",
      values: runs.map(({ goneMs }) => goneMs),
    },
    { name: "sessions lost during startup", unit: "", values: runs.map(({ lost }) => lost[0]) },
    { name: "- during removal", unit: "", values: runs.map(({ lost }) => lost[1]) },
    { name: "manager's share of a core during startup", unit: "%", values: runs.map(toPercent) },
    {
      name: "manager's CPU time per task",
      unit: "ms",
      values: runs.map(({ cpuMs }) => cpuMs / tasks),
    },
    {
      name: "manager's peak memory",
      unit: "MiB",
      values: [peakMib],
    },
    { name: "manager's private memory at the end", unit: "MiB", values: [privateMib] },
  ];
}

/** Returns swarmd's result, Docker's result and their ratio. Counts have no ratio, because they may be 0. */
function compare(ours: Row, baseline: readonly number[]): readonly Figure[] {
  const { unit, values } = ours;
  const both = [ours, { name: "- Docker's manager", unit, values: baseline }];
  const ratio = {
    name: "- ours / Docker's",
    unit: "×",
    values: ratios(values.slice(0, baseline.length), baseline),
  };
  return (unit === "" ? both : [...both, ratio]).map(toFigure);
}

function toFigure({ values, ...row }: Row): Figure {
  return { ...row, summary: summarize(values) };
}

function pause(durationMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, durationMs));
}
