// Measures a worker in the minute after its first tasks have started, beside one in Docker's swarm mode. It has just
// joined, and has no code cache. The other idle benchmarks wait for a node to settle, and so miss this period.
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { skip } from "../../lib/base/skip.ts";
import { isOnPath } from "../../lib/debian/debian-packages.ts";
import { executableOf, findHostProcess, parentOf } from "../../lib/hosts/host-processes.ts";
import { hasNetworkLabFor } from "../../lib/hosts/network-lab.ts";
import { ensureTestImage } from "../../lib/images/test-image.ts";
import type { Cluster } from "../everyday/cluster.ts";
import { type Memory, memoryKinds, readMemory, watchCpu } from "../everyday/footprint.ts";
import { Operations } from "../everyday/operations.ts";
import { startSwarm } from "../everyday/swarm-cluster.ts";
import type { Place } from "../managers.ts";
import type { Figure } from "../report.ts";
import { ratios, summarize } from "../statistics.ts";

const replicas = 10;
const memoryAfterMs = 40_000;
const cpuSpanMs = 60_000;
/** The containers' shims do the same work under both orchestrators, so the second scope is the stricter one. */
const cpuScopes = ["host", "host without shims"] as const;

type Cpu = Readonly<Record<(typeof cpuScopes)[number], number>>;

interface Round {
  readonly cpu: readonly [own: Cpu, peer: Cpu];
  readonly memory: readonly [own: Memory, empty: Memory];
}

export async function measureNewWorker(place: Place, rounds: number): Promise<readonly Figure[]> {
  const hasEngine = isOnPath("dockerd") || skip("new-worker", "needs dockerd");
  if (!hasEngine || !hasNetworkLabFor("new-worker")) return [];
  const results: Round[] = [];
  while (results.length < rounds) results.push(await measureRound(place));
  const compare = (
    [name, unit, peerName]: readonly [string, string, string],
    read: (round: Round) => readonly number[],
  ): readonly Figure[] => {
    const column = (index: number): number[] => results.map((round) => read(round)[index] ?? 0);
    const [own, peer] = [column(0), column(1)];
    return [
      { name: `new worker: ${name}`, unit, summary: summarize(own) },
      { name: `- ${peerName}`, unit, summary: summarize(peer) },
      { name: `- swarmd / ${peerName}`, unit: "×", summary: summarize(ratios(own, peer)) },
    ];
  };
  return [
    ...memoryKinds.flatMap((kind) =>
      compare([`${kind} memory`, "MiB", "empty Node"], ({ memory }) =>
        memory.map((it) => it[kind]),
      ),
    ),
    ...cpuScopes.flatMap((scope) =>
      compare([`CPU of the ${scope}`, "%", "Docker"], ({ cpu }) => cpu.map((it) => it[scope])),
    ),
  ];
}

async function measureRound({ parent, signal }: Place): Promise<Round> {
  const compiledDir = mkdtempSync(join(parent, "compiled-"));
  const empty = spawn(process.execPath, ["-e", "setInterval(() => {}, 1 << 30)"], {
    stdio: "ignore",
  });
  const clusters: Cluster[] = [];
  const start = async (program: "swarmd" | "Docker"): Promise<Cluster> => {
    const cluster = await startSwarm(
      program,
      "overlay",
      signal,
      `n${clusters.length}`,
      compiledDir,
    );
    clusters.push(cluster);
    return cluster;
  };
  try {
    const peer = await start("Docker");
    const own = await start("swarmd");
    await Promise.all([deploy(own, signal), deploy(peer, signal)]);
    const readCpu = [watchWorker(own), watchWorker(peer)] as const;
    await pause(memoryAfterMs, undefined, { signal });
    const memory = [readMemory(listSwarmd(own)), readMemory([String(empty.pid)])] as const;
    await pause(cpuSpanMs - memoryAfterMs, undefined, { signal });
    return { cpu: [readCpu[0](), readCpu[1]()], memory };
  } finally {
    empty.kill();
    await Promise.all(clusters.map((cluster) => cluster.destroy()));
    rmSync(compiledDir, { recursive: true, force: true });
  }
}

async function deploy(cluster: Cluster, signal: AbortSignal): Promise<void> {
  const image = await ensureTestImage(cluster.hosts.engine("worker").socketPath);
  await new Operations(cluster, { name: "new", revision: "new", image, replicas }, signal).deploy();
}

function watchWorker(cluster: Cluster): () => Cpu {
  const list = (): readonly string[] => cluster.listProcesses("worker");
  const isShim = (pid: string): boolean =>
    basename(executableOf(pid)).startsWith("containerd-shim");
  const readAll = watchCpu(list);
  const readRest = watchCpu(() => list().filter((pid) => !isShim(pid)));
  return () => ({ host: readAll(), "host without shims": readRest() });
}

/** Lists the worker's swarmd and its descendants. */
function listSwarmd(cluster: Cluster): readonly string[] {
  const swarmd = findHostProcess(cluster.hosts.engine("worker"), /swarmd\.cjs/);
  const isWithin = (pid: number | undefined): boolean =>
    pid !== undefined && (pid === swarmd || isWithin(parentOf(pid)));
  return cluster.listProcesses("worker").filter((pid) => isWithin(Number(pid)));
}
