// Many nodes and many tasks: what agents that have nothing to do cost their manager, how long a service of many
// replicas takes from its creation until all of them run, and what each task costs. The agents are real ones
// with a fake executor, in a process beside the manager. Docker's manager is measured after ours, in the same way.
import { describeError, say, waitUntil } from "../lib/base/run.ts";
import type { Control } from "./control.ts";
import {
  type Crowd,
  cpuMsOf,
  type Entrance,
  peakMibOf,
  startNodes,
  waitForWorkers,
} from "./crowd.ts";
import { withDockerManager } from "./docker-manager.ts";
import { connect, entranceOf, type Place, withManagers } from "./managers.ts";
import type { Figure } from "./report.ts";
import { ratios, summarize } from "./statistics.ts";

/** The size of the swarm to measure. */
export interface ScaleSize {
  readonly nodes: number;
  readonly tasks: number;
}

/** Joining is another part's subject. */
const joinsAtOnce = 50;
/** Of each round: about the time between two heartbeats of one of 4,700 agents. */
const idleMs = 12_000;
const settleMs = 5000;
const taskTimeoutMs = 1_800_000;

/** A manager to be measured, ours or Docker's. */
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
  /** From their removal until none runs. */
  readonly goneMs: number;
  /** Sessions that agents lost while tasks came, and while they went. */
  readonly lost: readonly [number, number];
}

interface Measured {
  readonly idle: readonly Cost[];
  readonly runs: readonly Run[];
  readonly peakMib: number;
}

type ScalePlace = Place & {
  readonly size: ScaleSize;
  /** Docker's manager takes minutes for a round of the largest sizes. */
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
    // As Docker's, which has no fake executor.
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

/** Says why when there is nothing to compare with: our own figures are worth having without. */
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
    say(`scale: ${name}: ${count} idle agents take ${shares} % of a core`);
    const runs: Run[] = [];
    for (let round = 1; round <= rounds; round += 1) {
      signal.throwIfAborted();
      runs.push(await runService({ ...subject, crowd, signal }, { tasks, round }));
    }
    const peakMib = peakMibOf(pid);
    say(`scale: ${name}: ${peakMib.toFixed(0)} MiB of memory at most`);
    return { idle, runs, peakMib };
  } finally {
    crowd.stop();
  }
}

/** Creates the tasks, waits for them, and takes them away again. */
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
  // To count 10,000 tasks takes Docker's manager 0.2 s, so it is asked once the agents say that all run.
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
    `${said} gone after ${removal.elapsedMs.toFixed(0)} ms; sessions lost: ${lost.join(", then ")}`,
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

/** Of a core. */
function toPercent({ cpuMs, elapsedMs }: Cost): number {
  return (100 * cpuMs) / elapsedMs;
}

/** A figure before its values are summed up. */
interface Row extends Omit<Figure, "summary"> {
  readonly values: readonly number[];
}

function toRows({ nodes, tasks }: ScaleSize, { idle, runs, peakMib }: Measured): readonly Row[] {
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
      name: "the same tasks removed: none RUNNING",
      unit: "ms",
      values: runs.map(({ goneMs }) => goneMs),
    },
    { name: "sessions lost while they came", unit: "", values: runs.map(({ lost }) => lost[0]) },
    { name: "- while they went", unit: "", values: runs.map(({ lost }) => lost[1]) },
    { name: "manager's share of a core while they came", unit: "%", values: runs.map(toPercent) },
    {
      name: "manager's CPU time per task",
      unit: "ms",
      values: runs.map(({ cpuMs }) => cpuMs / tasks),
    },
    {
      name: "manager's memory, at most",
      unit: "MiB",
      values: [peakMib],
    },
  ];
}

/** Our figure, Docker's, and the ratio, which counts have none of: they may be 0. */
function compare(ours: Row, baseline: readonly number[]): readonly Figure[] {
  const { unit, values } = ours;
  const both = [ours, { name: "- the same of Docker's manager", unit, values: baseline }];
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
