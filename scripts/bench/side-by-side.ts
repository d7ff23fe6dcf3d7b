// The idle-memory and node-ls benchmarks with --baseline. A swarm of each version runs at the same time, on real engines and
// with default settings, so that the machine's load affects both alike.
import { globSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { runOrThrow, waitUntil } from "../lib/base/run.ts";
import { skip } from "../lib/base/skip.ts";
import { isOnPath } from "../lib/debian/debian-packages.ts";
import { ContainerHosts, productionHeartbeat } from "../lib/hosts/container-hosts.ts";
import { executableOf, listHostProcesses, parentOf } from "../lib/hosts/host-processes.ts";
import { hasNetworkLabFor } from "../lib/hosts/network-lab.ts";
import { ensureTestImage } from "../lib/images/test-image.ts";
import type { LocalNode } from "../lib/swarm/local-node.ts";
import { toSwarmctlCommand } from "../lib/swarm/local-swarm.ts";
import { buildBaseline, comparePair, orderOfSides, type Pair } from "./baseline.ts";
import { roles } from "./everyday/cluster.ts";
import { type Memory, memoryKinds, readMemory, watchCpu } from "./everyday/footprint.ts";
import { time } from "./node-ls.ts";
import type { Figure } from "./report.ts";
import { median } from "./statistics.ts";

const tasks = 10;
/** Garbage collection and the checks that follow a change continue for more than a minute. */
const settleMs = 90_000;
/** A multiple of the periods of swarmd's frequent checks. */
const idleMs = 120_000;
const memorySamples = 12;
const runsPerRound = 20;
const commandTimeoutMs = 300_000;

interface Side {
  readonly hosts: ContainerHosts;
  readonly swarmctl: string;
}

export interface SideBySide {
  readonly sides: Pair<Side>;
  readonly signal: AbortSignal;
}

export async function withBothVersions(
  commit: string,
  signal: AbortSignal,
  use: (both: SideBySide) => Promise<void>,
): Promise<void> {
  const what = "idle-memory and node-ls";
  if (!(isOnPath("dockerd") || skip(what, "needs dockerd")) || !hasNetworkLabFor(what)) return;
  const started: ContainerHosts[] = [];
  const start = async (tag: string, swarmd?: string): Promise<Side> => {
    const hosts = await ContainerHosts.start(tag, roles, { ...productionHeartbeat, swarmd });
    started.push(hosts);
    const directory = swarmd === undefined ? resolve("packages/swarmctl/dist") : dirname(swarmd);
    return { hosts, swarmctl: join(directory, "swarmctl.cjs") };
  };
  try {
    const sides = [await start("ib", await buildBaseline(commit)), await start("ia")] as const;
    await Promise.all(sides.map(deploy));
    await use({ sides, signal });
  } finally {
    await Promise.all(started.map((hosts) => hosts.destroy()));
  }
}

async function deploy(side: Side): Promise<void> {
  const { hosts } = side;
  // The first start of a release fills the code cache, and takes more memory than later ones.
  for (const node of hosts.local.nodes) {
    node.compiledDir = `${node.stateDirectory}-compiled`;
    await restart(node);
    const isFilled = (): true | undefined =>
      globSync(`${node.compiledDir}/program-*`).some((it) => !/\.\d+$/.test(it)) || undefined;
    await waitUntil(isFilled, { what: "the code cache", timeoutMs: commandTimeoutMs });
    await restart(node);
  }
  const image = await ensureTestImage(hosts.engine("worker").socketPath);
  await ctl(side, "network create --driver overlay --name back");
  const placement = `--replicas ${tasks} --network back --constraint node.role==worker`;
  await ctl(side, `service create --name idle --image ${image} ${placement}`);
  await hosts.until("the tasks", () => hosts.countContainers("idle"), new RegExp(`^${tasks}$`));
}

async function restart(node: LocalNode): Promise<void> {
  await node.stop();
  node.start();
  await node.waitUntilReady();
}

export async function compareIdle({ sides, signal }: SideBySide): Promise<readonly Figure[]> {
  await pause(settleMs, undefined, { signal });
  const watched = roles.map((role) => ({
    role,
    hosts: mapPair(sides, ({ hosts }) => {
      const list = (): readonly string[] => listHostProcesses(hosts.engine(role));
      const [main] = list().filter((pid) => executableOf(pid) === process.execPath);
      const swarmd = (): readonly string[] =>
        list().filter((pid) => pid === main || String(parentOf(Number(pid))) === main);
      return { swarmd, readCpu: watchCpu(list), memory: [] as Memory[] };
    }),
  }));
  for (let sample = 0; sample < memorySamples; sample += 1) {
    await pause(idleMs / memorySamples, undefined, { signal });
    for (const { memory, swarmd } of watched.flatMap(({ hosts }) => hosts))
      memory.push(readMemory(swarmd()));
  }
  return watched.flatMap(({ hosts, role }) => {
    const cpu = mapPair(hosts, ({ readCpu }) => [readCpu()]);
    return [
      ...memoryKinds.flatMap((kind) => {
        const memory = mapPair(hosts, (host) => host.memory.map((sample) => sample[kind]));
        return comparePair(`idle ${role}, ${kind} memory of swarmd and its helpers`, "MiB", memory);
      }),
      ...comparePair(`idle ${role}, CPU of the host`, "%", cpu),
    ];
  });
}

export async function compareNodeLs(
  { sides, signal }: SideBySide,
  rounds: number,
): Promise<readonly Figure[]> {
  const medians: Pair<number[]> = [[], []];
  for (let round = 0; round < rounds; round += 1) {
    const times: Pair<number[]> = [[], []];
    for (let run = 0; run < runsPerRound; run += 1) {
      signal.throwIfAborted();
      for (const side of orderOfSides(run))
        times[side].push(await time(() => ctl(sides[side], "node ls")));
    }
    for (const side of [0, 1] as const) medians[side].push(median(times[side]));
  }
  return comparePair("swarmctl node ls", "ms", medians);
}

/** Runs the side's own swarmctl through its launcher, as a user does. */
async function ctl({ hosts, swarmctl }: Side, command: string): Promise<void> {
  const { environment } = toSwarmctlCommand([]);
  const socket = ["--socket", hosts.local.manager.controlSocket];
  await runOrThrow(swarmctl, [...socket, ...command.split(" ")], {
    environment,
    timeoutMs: commandTimeoutMs,
  });
}

function mapPair<From, To>([before, after]: Pair<From>, map: (value: From) => To): Pair<To> {
  return [map(before), map(after)];
}
