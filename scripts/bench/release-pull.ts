// Compares a rolling update to an image that the hosts have to pull, in swarmd and in Docker's swarm mode: from the start
// of the CLI until the last of three replicas on three hosts has started.
import { say } from "../lib/base/run.ts";
import { hasProgramsFor } from "../lib/debian/test-programs.ts";
import { ContainerHosts, productionHeartbeat } from "../lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../lib/hosts/go-engine.ts";
import { LabRegistry, registryClientFiles } from "../lib/hosts/lab-registry.ts";
import { hasNetworkLabFor } from "../lib/hosts/network-lab.ts";
import { orderOfSides, type Pair } from "./baseline.ts";
import { readStartTimes } from "./everyday/start-times.ts";
import type { Place } from "./managers.ts";
import type { Figure } from "./report.ts";
import { ratios, summarize } from "./statistics.ts";

const what = "release-pull";
const programs = ["swarmd", "Docker"] as const;
const names = ["one", "two", "three"] as const;
const files = Object.fromEntries(names.map((name) => [name, registryClientFiles]));
const downlink = "40mbit";
/** With the test image's own files, the layer has 40 MB. */
const fillerBytes = 39e6;

interface Side {
  readonly hosts: ContainerHosts;
  readonly registry: LabRegistry;
  /** Runs `service VERB` with the orchestrator's own CLI, and waits until the service has converged. */
  readonly service: (verb: string, ...words: readonly string[]) => Promise<unknown>;
}

export async function measureReleasePull(
  { signal }: Place,
  rounds: number,
): Promise<readonly Figure[]> {
  if (!(hasGoEngine(what) && hasNetworkLabFor(what) && hasProgramsFor(what, ["docker-registry"])))
    return [];
  await using cleanup = new AsyncDisposableStack();
  const sides: Pair<Side> = [await start("swarmd", cleanup), await start("Docker", cleanup)];
  const pulls = [await timePull(sides[0]), await timePull(sides[1])];
  const times: Pair<number[]> = [[], []];
  for (let round = 0; round < rounds; round += 1) {
    for (const side of orderOfSides(round)) {
      signal.throwIfAborted();
      const elapsedMs = await timeRelease(sides[side], round);
      say(`${what}: ${programs[side]}: ${elapsedMs} ms`);
      times[side].push(elapsedMs);
    }
  }
  return [
    {
      name: "release of 3 replicas on 3 hosts, with a pull",
      unit: "ms",
      summary: summarize(times[0]),
    },
    { name: "- Docker", unit: "ms", summary: summarize(times[1]) },
    { name: "- swarmd / Docker", unit: "×", summary: summarize(ratios(...times)) },
    { name: `- one pull of 40 MB at ${downlink}/s`, unit: "ms", summary: summarize(pulls) },
  ];
}

async function start(
  program: (typeof programs)[number],
  cleanup: AsyncDisposableStack,
): Promise<Side> {
  const hosts =
    program === "Docker"
      ? await ContainerHosts.startDocker("brd", ["one"], { files })
      : await ContainerHosts.start("brs", names, { ...productionHeartbeat, files });
  cleanup.defer(() => hosts.destroy());
  const one = hosts.engine("one");
  for (const name of program === "Docker" ? names.slice(1) : []) {
    const engine = await hosts.startEngine(name);
    await engine.joinSwarm(`${one.address}:2377`, await one.joinToken("worker"));
  }
  for (const node of hosts.local.nodes) await node.waitUntilReady();
  const registry = await LabRegistry.start(hosts);
  cleanup.defer(() => registry.stop());
  const service: Side["service"] = (verb, ...words) => {
    const all = ["service", verb, "--quiet", "--no-resolve-image", ...words];
    return program === "Docker" ? one.docker(...all) : hosts.local.mustCtl(...all);
  };
  await service("create", "--name", "web", "--replicas", "3", await registry.push("first", 0));
  for (const name of names) await hosts.limitDownlink(name, downlink);
  return { hosts, registry, service };
}

async function timePull({ hosts, registry }: Side): Promise<number> {
  const image = await registry.push("alone", fillerBytes);
  const startMs = performance.now();
  await hosts.engine("one").docker("pull", image);
  return performance.now() - startMs;
}

/** Returns the milliseconds until the last container has started, according to its engine. */
async function timeRelease({ hosts, registry, service }: Side, round: number): Promise<number> {
  const image = await registry.push(`round${round}`, fillerBytes);
  const startMs = Date.now();
  await service("update", "--image", image, "web");
  const startTimes = names.map(async (name) => {
    const engine = hosts.engine(name);
    const [time, ...others] = (await readStartTimes(engine.socketPath, startMs)).values();
    const running = await engine.findContainers("^web\\.");
    if (time === undefined || others.length > 0 || running.length !== 1)
      throw new Error(`${name} has not replaced exactly one task`);
    return time;
  });
  return Math.max(...(await Promise.all(startTimes))) - startMs;
}
