// Benchmarks overlay networks on a real kernel: throughput compared with plain VXLAN, the time until a new task is
// reachable, the cost of thousands of endpoints on a node, and a comparison with an earlier release.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { describeError, say } from "../lib/base/run.ts";
import { whyNoNetworkLab } from "../lib/hosts/network-lab.ts";
import { previousCommit } from "../lib/swarm/previous-release.ts";
import type { Place } from "./managers.ts";
import { compareWithRelease } from "./networks/before-after.ts";
import { TwoHosts, type Way } from "./networks/two-hosts.ts";
import type { Figure } from "./report.ts";
import { ratios, summarize } from "./statistics.ts";

/** Long enough for TCP to reach the capacity of the path. */
const streamMs = 3000;
const connectMs = 800;
const endpointCount = 5000;
const changesPerRound = 10;
const bytesPerMib = 1024 ** 2;

/** If `baseline` names a commit, runs only the comparison with that commit. */
export async function measureNetworks(
  { signal, baseline }: Place & { readonly baseline: string | undefined },
  rounds: number,
): Promise<readonly Figure[]> {
  const why = whyNoNetworkLab();
  if (why !== undefined) {
    say(`SKIPPED: networks: ${why}.`);
    return [];
  }
  if (baseline !== undefined) return await compareWithRelease(baseline, rounds, signal);
  const endpoints = await measureEndpoints(rounds, signal);
  const hosts = await TwoHosts.start().catch((error: unknown) => {
    say(`SKIPPED: cross-host paths, which require Docker Engine (${describeError(error)}).`);
  });
  if (hosts === undefined) return endpoints;
  const ways = await measureWays(hosts, rounds, signal).finally(() => hosts.destroy());
  return [...ways, ...endpoints, ...(await compareWithRelease(previousCommit, rounds, signal))];
}

type Series = Map<string, number[]>;

async function measureWays(
  hosts: TwoHosts,
  rounds: number,
  signal: AbortSignal,
): Promise<readonly Figure[]> {
  const { across: ours, within } = await hosts.listWays();
  const across = [...(await hosts.addReferenceWays()), ...ours];
  const [streams, connects, firstAnswers]: [Series, Series, number[]] = [new Map(), new Map(), []];
  const measure = async (
    series: Series,
    kind: "stream" | "connect",
    place: string,
    ways: readonly Way[],
  ): Promise<void> => {
    for (const way of ways) {
      signal.throwIfAborted();
      const figure = await hosts.measure(kind, way, kind === "stream" ? streamMs : connectMs);
      const key = `${way.name}, ${place}`;
      series.set(key, [...(series.get(key) ?? []), figure]);
    }
  };
  for (let round = 1; round <= rounds; round += 1) {
    // Alternate the order, so that changes in machine load affect all paths equally.
    const inTurn = (ways: readonly Way[]): readonly Way[] =>
      round % 2 === 0 ? [...ways].reverse() : ways;
    await measure(streams, "stream", "two hosts", inTurn(across));
    await measure(streams, "stream", "one host", inTurn(within));
    const called = across.filter(({ name }) => name === "task to task" || name.startsWith("serv"));
    await measure(connects, "connect", "two hosts", inTurn(called));
    firstAnswers.push(await hosts.measureFirstAnswer(round));
  }
  return [
    ...toStreamFigures(streams),
    ...toConnectFigures(connects),
    {
      name: "RUNNING to first response via the routing mesh",
      unit: "ms",
      summary: summarize(firstAnswers),
    },
  ];
}

function toStreamFigures(streams: Series): readonly Figure[] {
  const rates = [...streams].map(([name, values]) => ({
    name,
    unit: "MiB/s",
    summary: summarize(values.map((value) => value / bytesPerMib)),
  }));
  const compare = (way: string, place: string, baseline: string): Figure => ({
    name: `${way} / ${baseline}, ${place}`,
    unit: "×",
    summary: summarize(
      ratios(streams.get(`${way}, ${place}`) ?? [], streams.get(`${baseline}, ${place}`) ?? []),
    ),
  });
  return [
    ...rates,
    compare("VXLAN alone", "two hosts", "host to host"),
    compare("task to task", "two hosts", "VXLAN alone"),
    compare("task to task", "two hosts", "Docker's overlay"),
    compare("service address", "two hosts", "VXLAN alone"),
    compare("mesh", "two hosts", "VXLAN alone"),
    compare("service address", "one host", "task to task"),
    compare("mesh", "one host", "task to task"),
  ];
}

function toConnectFigures(connects: Series): readonly Figure[] {
  const direct = connects.get("task to task, two hosts") ?? [];
  const served = connects.get("service address, two hosts") ?? [];
  return [
    { name: "new connections, task to task", unit: "1/s", summary: summarize(direct) },
    { name: "new connections, service address", unit: "1/s", summary: summarize(served) },
    {
      name: "service address / task to task",
      unit: "×",
      summary: summarize(ratios(served, direct)),
    },
  ];
}

interface NodeFigures {
  readonly allMs: number;
  readonly changesMs: readonly number[];
  readonly answersPerSecond: number;
}

/** Starts a new node for each round, because only the first message contains the full state. */
async function measureEndpoints(rounds: number, signal: AbortSignal): Promise<readonly Figure[]> {
  const found: NodeFigures[] = [];
  for (let round = 1; round <= rounds; round += 1) {
    signal.throwIfAborted();
    found.push(await runNode());
  }
  const all = `${endpointCount} endpoints`;
  return [
    {
      name: `${all}: initial kernel setup`,
      unit: "ms",
      summary: summarize(found.map(({ allMs }) => allMs)),
    },
    {
      name: `${all}: one kernel update`,
      unit: "ms",
      summary: summarize(found.flatMap(({ changesMs }) => changesMs)),
    },
    {
      name: `${all}: DNS responses`,
      unit: "1/s",
      summary: summarize(found.map(({ answersPerSecond }) => answersPerSecond)),
    },
  ];
}

/** Gives the node private directories for named network namespaces and Docker's runtime files. */
const enter = `
mkdir -p /run/netns /run/docker
mount -t tmpfs tmpfs /run/netns
mount -t tmpfs tmpfs /run/docker
ip link set lo up
exec "$@"
`;

async function runNode(): Promise<NodeFigures> {
  const program = join(import.meta.dirname, "networks", "node-program.ts");
  const node = [process.execPath, "--conditions=@swarmkit/source", program];
  const words = ["--net", "--mount", "--propagation", "private", "sh", "-ec", enter, "sh", ...node];
  const counts = [String(endpointCount), String(changesPerRound)];
  const child = spawn("unshare", [...words, ...counts], { stdio: ["ignore", "pipe", "inherit"] });
  const output: Buffer[] = [];
  child.stdout.on("data", (chunk: Buffer) => output.push(chunk));
  const [status] = await once(child, "close");
  if (status !== 0) throw new Error(`the node with ${endpointCount} endpoints failed`);
  return JSON.parse(Buffer.concat(output).toString("utf8")) as NodeFigures;
}
