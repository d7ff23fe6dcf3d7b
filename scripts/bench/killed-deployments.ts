// Kills `stack deploy` at random moments, and compares the interruption that clients see with that of deployments that
// complete. Several stacks run at once, because each kill is followed by half a minute of waiting for the leader.
import { setTimeout as sleep } from "node:timers/promises";
import { seededRandom } from "../lib/base/random.ts";
import { say } from "../lib/base/run.ts";
import { hasCondaProgramsFor } from "../lib/debian/conda-programs.ts";
import { hasProgramsFor } from "../lib/debian/test-programs.ts";
import { ContainerHosts, productionHeartbeat } from "../lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../lib/hosts/network-lab.ts";
import { importImage } from "../lib/images/test-image.ts";
import { buildTraefikImage } from "../lib/images/traefik-image.ts";
import {
  buildImages,
  type Kind,
  kinds,
  nextRelease,
  type Release,
} from "./killed-deployments/application.ts";
import { type Gaps, hostNames, LoadedStack, paths } from "./killed-deployments/loaded-stack.ts";
import type { Place } from "./managers.ts";
import type { Figure } from "./report.ts";
import { summarize } from "./statistics.ts";

const what = "killed-deployments";
const phases = ["completed", "killed", "rerun"] as const;
/** Longer than a deployment's lease. */
const unattendedMs = 35_000;
const problemMsMax = 60_000;
const pollMs = 1000;

interface Aftermath {
  /** Whether the services match neither the old release nor the new one. */
  readonly isStalled: boolean;
  readonly problemMs?: number;
}

interface Trial extends Aftermath, Record<(typeof phases)[number], Gaps> {
  readonly kind: Kind;
  readonly durationMs: number;
  readonly killAfterMs: number;
}

/** Each round kills one deployment of each kind. */
export async function measureKilledDeployments(
  { seed, signal }: Place & { readonly seed: number },
  rounds: number,
): Promise<readonly Figure[]> {
  const isPossible =
    hasGoEngine(what) &&
    hasNetworkLabFor(what) &&
    hasProgramsFor(what, ["redis-server"]) &&
    hasCondaProgramsFor(what, ["traefik"]);
  if (!isPossible) return [];
  const hosts = await ContainerHosts.start("bkd", hostNames, {
    ...productionHeartbeat,
    managers: 3,
  });
  const ended = new AbortController();
  const stacks = kinds.map(
    (_, index) => new LoadedStack(hosts, index, AbortSignal.any([signal, ended.signal])),
  );
  const trials: Trial[] = [];
  const runTrials = async (stack: LoadedStack, index: number): Promise<void> => {
    const random = seededRandom(seed * stacks.length + index);
    for (let round = 0; round < rounds; round += 1) {
      const kind = kinds[(index + round) % kinds.length] ?? kinds[0];
      trials.push(await runTrial(stack, kind, random));
      say(`${what}: ${stack.name} ${JSON.stringify(trials.at(-1))}`);
    }
  };
  try {
    await prepareHosts(hosts);
    await Promise.all(stacks.map((stack) => stack.deploy()));
    for (const stack of stacks) await stack.startClient();
    say(`${what}: all stacks are serving; seed ${seed}`);
    await Promise.all(stacks.map(runTrials));
    return toFigures(trials);
  } finally {
    ended.abort();
    for (const stack of stacks) stack.stopClient();
    await hosts.destroy();
  }
}

async function prepareHosts(hosts: ContainerHosts): Promise<void> {
  for (const image of await buildImages())
    for (const { socketPath } of hosts.engines.values()) await importImage(socketPath, image);
  await importImage(hosts.engine("edge").socketPath, await buildTraefikImage());
  for (const node of hosts.local.nodes) await node.waitUntilReady();
  const settings = "--acme-directory none --constraint node.hostname==edge";
  await hosts.local.mustCtl(...`gateway enable --no-resolve-image ${settings}`.split(" "));
}

/** Completes one deployment, and kills the next within that time. If it exits first, it becomes the baseline. */
async function runTrial(stack: LoadedStack, kind: Kind, random: () => number): Promise<Trial> {
  let baseline: Pick<Trial, "completed" | "durationMs" | "killAfterMs"> | undefined;
  while (true) {
    const old = stack.release;
    stack.release = nextRelease(old, kind);
    const start = performance.now();
    if ((await stack.deploy(baseline?.killAfterMs)) === "killed" && baseline !== undefined) {
      const aftermath = await observeAftermath(stack, old);
      const killed = await stack.takeGaps();
      await stack.deploy();
      if (!(await stack.matchesAny(stack.release)) || (await stack.isReportedInterrupted()))
        throw new Error(`the rerun did not finish the ${kind} of ${stack.name}`);
      return { kind, ...baseline, ...aftermath, killed, rerun: await stack.takeGaps() };
    }
    const durationMs = Math.round(performance.now() - start);
    baseline = {
      durationMs,
      killAfterMs: Math.ceil(random() * durationMs),
      completed: await stack.takeGaps(),
    };
  }
}

async function observeAftermath(stack: LoadedStack, old: Release): Promise<Aftermath> {
  const killedAt = performance.now();
  while (true) {
    await sleep(pollMs);
    const isStalled = !(await stack.matchesAny(old, stack.release));
    const isReported = await stack.isReportedInterrupted();
    const elapsedMs = Math.round(performance.now() - killedAt);
    if (isReported && elapsedMs <= problemMsMax) return { isStalled, problemMs: elapsedMs };
    if (elapsedMs > (isStalled ? problemMsMax : unattendedMs)) return { isStalled };
  }
}

function toFigures(trials: readonly Trial[]): readonly Figure[] {
  const figures: Figure[] = [];
  const add = (name: string, unit: string, values: readonly number[]): void => {
    if (values.length > 0) figures.push({ name, unit, summary: summarize(values) });
  };
  for (const kind of kinds) {
    const ofKind = trials.filter((trial) => trial.kind === kind);
    for (const [index, path] of paths.entries()) {
      for (const phase of phases) {
        const gaps = ofKind.flatMap((trial) => trial[phase][index] ?? []);
        add(`${kind}, longest gap at the ${path}, ${phase}`, "ms", gaps);
      }
    }
  }
  const stalls = trials.filter(({ isStalled }) => isStalled);
  const delays = stalls.flatMap(({ problemMs }) => problemMs ?? []);
  add("killed deployments", "", [trials.length]);
  add("stalls", "", [stalls.length]);
  add("stalls without a problem within a minute", "", [stalls.length - delays.length]);
  add("from the kill to a stall's problem", "ms", delays);
  return figures;
}
