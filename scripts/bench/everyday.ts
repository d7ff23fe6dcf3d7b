// Compares swarmd with Docker's swarm mode and Nomad on a small cluster with real containers: the time to deploy, update
// and replace tasks, and the memory and CPU usage of idle hosts.
import { setTimeout as pause } from "node:timers/promises";
import { say } from "../lib/base/run.ts";
import { skip } from "../lib/base/skip.ts";
import { isOnPath } from "../lib/debian/debian-packages.ts";
import { hasNetworkLabFor } from "../lib/hosts/network-lab.ts";
import { ensureTestImage } from "../lib/images/test-image.ts";
import { type Cluster, roles, type Workload } from "./everyday/cluster.ts";
import { memoryKinds, readMemory, watchCpu } from "./everyday/footprint.ts";
import { hasNomadFor, startNomad } from "./everyday/nomad-cluster.ts";
import { Operations } from "./everyday/operations.ts";
import { type Network, startSwarm } from "./everyday/swarm-cluster.ts";
import type { Place } from "./managers.ts";
import type { Figure } from "./report.ts";
import { ratios, summarize } from "./statistics.ts";

const fewTasks = 10;
const manyTasks = 100;
const heartbeatMs = 5000;
/** Each round needs a new host, and takes most of a minute. */
const powerLossRoundsMax = 5;
/** Garbage collection and the checks that follow a change continue for more than a minute. */
const settleMs = 90_000;
/** One period of swarmd's check of the kernel's network state, so that every sample includes one check. */
const idleMs = 30_000;

interface Subject {
  readonly program: "swarmd" | "Docker" | "Nomad";
  readonly network: Network;
  readonly cluster: Cluster;
  /** By the name of the measurement. */
  readonly results: Map<string, { readonly unit: string; readonly values: readonly number[] }>;
}

const setups = [
  ["swarmd", "bridge"],
  ["Docker", "bridge"],
  ["Nomad", "bridge"],
  ["swarmd", "overlay"],
  ["Docker", "overlay"],
] as const;

export function measureEveryday({ signal }: Place, rounds: number): Promise<readonly Figure[]> {
  return withSubjects(signal, async (subjects) => {
    await measureIdle(subjects, 0, signal);
    const few = await fill(subjects, fewTasks, signal);
    await measureIdle(subjects, fewTasks, signal);
    await Promise.all(few.map((operations) => operations.remove()));
    const bridged = subjects.filter(({ network }) => network === "bridge");
    await timePowerLoss(bridged, Math.min(rounds, powerLossRoundsMax), signal);
    await fill(subjects, manyTasks, signal);
    await measureIdle(subjects, manyTasks, signal);
  });
}

export function measureOperations({ signal }: Place, rounds: number): Promise<readonly Figure[]> {
  return withSubjects(signal, async (subjects) => {
    const warmUp = await fill(subjects, 1, signal);
    await Promise.all(warmUp.map((operations) => operations.remove()));
    await timeOperations(subjects, rounds, signal);
  });
}

async function withSubjects(
  signal: AbortSignal,
  measure: (subjects: readonly Subject[]) => Promise<void>,
): Promise<readonly Figure[]> {
  const hasEngine = isOnPath("dockerd") || skip("everyday", "needs dockerd");
  if (!hasEngine || !hasNetworkLabFor("everyday")) return [];
  const subjects: Subject[] = [];
  try {
    for (const [program, network] of setups) {
      signal.throwIfAborted();
      if (program === "Nomad" && !hasNomadFor("the comparison with Nomad")) continue;
      const cluster = await (program === "Nomad"
        ? startNomad()
        : startSwarm(program, network, signal));
      subjects.push({ program, network, cluster, results: new Map() });
    }
    await measure(subjects);
    return toFigures(subjects);
  } finally {
    await Promise.all(subjects.map(({ cluster }) => cluster.destroy()));
  }
}

async function fill(
  subjects: readonly Subject[],
  tasks: number,
  signal: AbortSignal,
): Promise<readonly Operations[]> {
  const deployed: Operations[] = [];
  for (const subject of subjects) {
    say(`everyday: ${subject.program}, ${subject.network}: starting ${tasks} tasks`);
    const operations = await prepare(subject, { name: `idle-${tasks}`, replicas: tasks }, signal);
    await operations.deploy();
    deployed.push(operations);
  }
  return deployed;
}

async function timeOperations(
  subjects: readonly Subject[],
  rounds: number,
  signal: AbortSignal,
): Promise<void> {
  for (let round = 0; round < rounds; round += 1) {
    const first = round % subjects.length;
    for (const subject of [...subjects.slice(first), ...subjects.slice(0, first)]) {
      const workload = { name: `round-${round}`, replicas: fewTasks };
      const operations = await prepare(subject, workload, signal);
      record(subject, `deploy ${fewTasks} tasks`, "ms", await operations.deploy());
      record(subject, `update ${fewTasks} tasks`, "ms", await operations.update());
      record(subject, "replace a crashed task", "ms", await operations.crashTask());
      await operations.remove();
    }
  }
}

/** The clusters recover at the same time, because they spend most of it waiting for a heartbeat to time out. */
async function timePowerLoss(
  subjects: readonly Subject[],
  rounds: number,
  signal: AbortSignal,
): Promise<void> {
  for (let round = 0; round < rounds; round += 1) {
    const name = `lost-${round}`;
    const deployments = subjects.map(async (subject) => {
      const workload = { name, replicas: fewTasks, hasDefaultRestart: true };
      const operations = await prepare(subject, workload, signal);
      await operations.deployWith(name);
      return { subject, operations };
    });
    const deployed = await Promise.all(deployments);
    // The rounds cover different phases of the heartbeat.
    await pause((heartbeatMs * round) / rounds, undefined, { signal });
    const recoveries = deployed.map(async ({ subject, operations }) =>
      record(subject, "recover from a power loss", "ms", await operations.loseHost(name)),
    );
    await Promise.all(recoveries);
    await Promise.all(deployed.map(({ operations }) => operations.remove()));
  }
}

async function prepare(
  { cluster }: Subject,
  workload: Omit<Workload, "image" | "revision">,
  signal: AbortSignal,
): Promise<Operations> {
  const image = await ensureTestImage(cluster.hosts.engine("worker").socketPath);
  return new Operations(cluster, { ...workload, image, revision: workload.name }, signal);
}

async function measureIdle(
  subjects: readonly Subject[],
  tasks: number,
  signal: AbortSignal,
): Promise<void> {
  await pause(settleMs, undefined, { signal });
  const hosts = subjects.flatMap((subject) =>
    roles.map((role) => ({
      subject,
      role,
      readCpu: watchCpu(() => subject.cluster.listProcesses(role)),
    })),
  );
  await pause(idleMs, undefined, { signal });
  for (const { subject, role, readCpu } of hosts) {
    record(subject, `${role} CPU, ${tasks} tasks`, "%", readCpu());
    const memory = readMemory(subject.cluster.listProcesses(role));
    for (const kind of memoryKinds)
      record(subject, `${role} ${kind} memory, ${tasks} tasks`, "MiB", memory[kind]);
  }
}

function record(
  { program, network, results }: Subject,
  name: string,
  unit: string,
  value: number,
): void {
  say(`everyday: ${program}, ${network}: ${name}: ${value.toFixed(2)} ${unit}`);
  results.set(name, { unit, values: [...(results.get(name)?.values ?? []), value] });
}

/** Lists each result of swarmd, followed by those of its peers on the same kind of network. */
function toFigures(subjects: readonly Subject[]): readonly Figure[] {
  const figures: Figure[] = [];
  for (const own of subjects.filter(({ program }) => program === "swarmd")) {
    const peers = subjects.filter((other) => other !== own && other.network === own.network);
    for (const [name, { unit, values }] of own.results) {
      figures.push({ name: `${own.network}: ${name}`, unit, summary: summarize(values) });
      for (const { program, results } of peers) {
        const baseline = results.get(name)?.values ?? [];
        figures.push(
          { name: `- ${program}`, unit, summary: summarize(baseline) },
          {
            name: `- swarmd / ${program}`,
            unit: "×",
            summary: summarize(ratios(values, baseline)),
          },
        );
      }
    }
  }
  return figures;
}
