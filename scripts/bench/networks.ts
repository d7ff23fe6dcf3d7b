// Benchmarks overlay networks on a real kernel: throughput compared with plain VXLAN, the time until a new task is
// reachable, the cost of thousands of endpoints on a node, and a comparison with an earlier release.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { describeError, say } from "../lib/base/run.ts";
import { hasProgramsFor } from "../lib/debian/test-programs.ts";
import { whyNoNetworkLab } from "../lib/hosts/network-lab.ts";
import type { Place } from "./managers.ts";
import { type Baselines, withBaselinePaths } from "./networks/baseline-paths.ts";
import { compareWithRelease } from "./networks/before-after.ts";
import { measureThroughput, type NetworkPath } from "./networks/throughput.ts";
import { TwoHosts } from "./networks/two-hosts.ts";
import type { Figure } from "./report.ts";
import { median, ratios, summarize } from "./statistics.ts";

const transfersPerRound = 8;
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
  if (!hasProgramsFor("networks", ["ethtool", "iperf3"])) return [];
  if (baseline !== undefined) return await compareWithRelease(baseline, rounds, signal);
  const endpoints = await measureEndpoints(rounds, signal);
  const hosts = await TwoHosts.start().catch((error: unknown) => {
    say(`SKIPPED: cross-host paths, which require Docker Engine (${describeError(error)}).`);
  });
  if (hosts === undefined) return endpoints;
  const paths = await withBaselinePaths((baselines) =>
    measurePaths(hosts, baselines, rounds, signal),
  ).finally(() => hosts.destroy());
  return [...paths, ...endpoints];
}

type Series = Map<string, number[]>;

async function measurePaths(
  hosts: TwoHosts,
  baselines: Baselines,
  rounds: number,
  signal: AbortSignal,
): Promise<readonly Figure[]> {
  const { across, within } = await hosts.listPaths();
  const betweenHosts = [...baselines.paths, ...across];
  const [streams, connects, firstAnswers]: [Series, Series, number[]] = [new Map(), new Map(), []];
  const record = async (
    series: Series,
    place: string,
    paths: readonly NetworkPath[],
    measure: (path: NetworkPath) => Promise<number>,
  ): Promise<void> => {
    for (const path of paths) {
      signal.throwIfAborted();
      const key = `${path.name}, ${place}`;
      series.set(key, [...(series.get(key) ?? []), await measure(path)]);
    }
  };
  // Alternate the order, so that changes in machine load affect all paths equally.
  const inTurn = (turn: number, paths: readonly NetworkPath[]): readonly NetworkPath[] =>
    turn % 2 === 0 ? paths.toReversed() : paths;
  for (let turn = 1; turn <= rounds * transfersPerRound; turn += 1) {
    await record(streams, "whole link", inTurn(turn, betweenHosts), measureThroughput);
    await record(streams, "one host", inTurn(turn, within), measureThroughput);
  }
  const fromTask = across.filter(({ name }) => name !== "mesh");
  const connect = (path: NetworkPath) => hosts.measure("connect", path, connectMs);
  for (let round = 1; round <= rounds; round += 1) {
    await record(connects, "two hosts", inTurn(round, fromTask), connect);
    firstAnswers.push(await hosts.measureFirstAnswer(round));
  }
  await Promise.all([hosts.segmentLinks(), baselines.segmentLinks()]);
  for (let turn = 1; turn <= rounds * transfersPerRound; turn += 1)
    await record(streams, "segmented link", inTurn(turn, betweenHosts), measureThroughput);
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
    unit: "MiB/CPU s",
    summary: summarizeRounds(values.map((value) => value / bytesPerMib)),
  }));
  const compare = (path: string, place: string, baseline: string): Figure => ({
    name: `${path} / ${baseline}, ${place}`,
    unit: "×",
    summary: summarizeRounds(
      ratios(streams.get(`${path}, ${place}`) ?? [], streams.get(`${baseline}, ${place}`) ?? []),
    ),
  });
  return [
    ...rates,
    ...["whole link", "segmented link"].flatMap((link) => [
      compare("plain VXLAN", link, "host to host"),
      compare("Docker's overlay", link, "plain VXLAN"),
      compare("task to task", link, "plain VXLAN"),
      compare("task to task", link, "Docker's overlay"),
      compare("virtual IP", link, "plain VXLAN"),
      compare("mesh", link, "plain VXLAN"),
    ]),
    compare("virtual IP", "one host", "task to task"),
    compare("mesh", "one host", "task to task"),
  ];
}

/** A round's value is the median of its transfers. */
function summarizeRounds(values: readonly number[]): Figure["summary"] {
  const rounds = Map.groupBy(values, (_, index) => Math.floor(index / transfersPerRound));
  return summarize([...rounds.values()].map(median));
}

function toConnectFigures(connects: Series): readonly Figure[] {
  const direct = connects.get("task to task, two hosts") ?? [];
  const served = connects.get("virtual IP, two hosts") ?? [];
  return [
    { name: "new connections, task to task", unit: "1/s", summary: summarize(direct) },
    { name: "new connections, virtual IP", unit: "1/s", summary: summarize(served) },
    {
      name: "virtual IP / task to task",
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
