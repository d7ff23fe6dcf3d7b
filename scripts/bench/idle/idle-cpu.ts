// Compares the CPU time of an idle manager's and worker's hosts under swarmd and under Docker's swarm mode. All swarms
// run at the same time, so that the machine's load affects them alike.
import { setTimeout as pause } from "node:timers/promises";
import { skip } from "../../lib/base/skip.ts";
import { isOnPath } from "../../lib/debian/debian-packages.ts";
import { hasNetworkLabFor } from "../../lib/hosts/network-lab.ts";
import { ensureTestImage } from "../../lib/images/test-image.ts";
import { type Cluster, roles } from "../everyday/cluster.ts";
import { type Memory, memoryKinds, readMemory, watchCpu } from "../everyday/footprint.ts";
import { Operations } from "../everyday/operations.ts";
import { startSwarm } from "../everyday/swarm-cluster.ts";
import type { Place } from "../managers.ts";
import type { Figure } from "../report.ts";
import { ratios, summarize } from "../statistics.ts";

const tasksPerWorker = 10;
/** A node is at rest two minutes after its last change. */
const settleMs = 120_000;
const roundMs = 300_000;
/** A node probes its path to another node more often if that node has tasks. */
const swarms = [
  { name: "one worker", workers: 1 },
  { name: "two workers", workers: 2 },
] as const;

interface Samples {
  readonly cpu: readonly number[];
  readonly memory: readonly Memory[];
}

export async function measureIdleCpu(
  { signal }: Place,
  rounds: number,
): Promise<readonly Figure[]> {
  const hasEngine = isOnPath("dockerd") || skip("idle-cpu", "needs dockerd");
  if (!hasEngine || !hasNetworkLabFor("idle-cpu")) return [];
  const clusters: Cluster[] = [];
  const start = async (program: "swarmd" | "Docker", workers: number): Promise<Cluster> => {
    const cluster = await startSwarm(program, "overlay", signal, `i${clusters.length}`);
    clusters.push(cluster);
    const image = await ensureTestImage(cluster.hosts.engine("worker").socketPath);
    const workload = { name: "idle", revision: "idle", image, replicas: workers * tasksPerWorker };
    const operations = new Operations(cluster, workload, signal);
    await (workers === 1 ? operations.deploy() : operations.deployWith("second"));
    return cluster;
  };
  try {
    const pairs: { name: string; own: Cluster; peer: Cluster }[] = [];
    for (const { name, workers } of swarms)
      pairs.push({
        name,
        own: await start("swarmd", workers),
        peer: await start("Docker", workers),
      });
    await pause(settleMs, undefined, { signal });
    const figures = pairs.flatMap(({ name, own, peer }) =>
      roles.map(async (role) => {
        const [ours, theirs] = await Promise.all([
          sample(() => own.listProcesses(role), rounds, signal),
          sample(() => peer.listProcesses(role), rounds, signal),
        ]);
        const memory = memoryKinds.flatMap((kind) => {
          const select = ({ memory }: Samples) => memory.map((it) => it[kind]);
          return compare(`${name}: ${role}'s ${kind} memory`, "MiB", select(ours), select(theirs));
        });
        return [...compare(`${name}: ${role}'s idle CPU`, "%", ours.cpu, theirs.cpu), ...memory];
      }),
    );
    return (await Promise.all(figures)).flat();
  } finally {
    await Promise.all(clusters.map((cluster) => cluster.destroy()));
  }
}

async function sample(
  list: () => readonly string[],
  rounds: number,
  signal: AbortSignal,
): Promise<Samples> {
  const cpu: number[] = [];
  const memory: Memory[] = [];
  while (cpu.length < rounds) {
    const readCpu = watchCpu(list);
    await pause(roundMs, undefined, { signal });
    cpu.push(readCpu());
    memory.push(readMemory(list()));
  }
  return { cpu, memory };
}

function compare(
  name: string,
  unit: string,
  own: readonly number[],
  peer: readonly number[],
): readonly Figure[] {
  return [
    { name, unit, summary: summarize(own) },
    { name: "- Docker", unit, summary: summarize(peer) },
    { name: "- swarmd / Docker", unit: "×", summary: summarize(ratios(own, peer)) },
  ];
}
