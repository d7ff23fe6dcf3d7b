// Runs the benchmarks and prints one table, with ratios to baselines measured in the same run. There are no pass or
// fail thresholds, because results depend on the machine. The output states the conditions.

import { realpathSync } from "node:fs";
import { tmpdir } from "node:os";
import { parseArgs } from "node:util";
import { measureBackup } from "./bench/backup.ts";
import { compareWithBaseline } from "./bench/baseline.ts";
import { chooseEngine, type EngineChoice, parseEngineChoice } from "./bench/choose-engine.ts";
import { measureChurn } from "./bench/churn.ts";
import { describeConditions, watchStolenTime } from "./bench/conditions.ts";
import { measureCreateService } from "./bench/create-service.ts";
import { measureCreateToRunning } from "./bench/create-to-running.ts";
import { measureDeploy } from "./bench/deploy.ts";
import { measureDockerApi } from "./bench/docker-api.ts";
import { measureEventHistory } from "./bench/event-history.ts";
import { measureEveryday, measureOperations } from "./bench/everyday.ts";
import {
  type FaultOptions,
  faultFlags,
  faultUsage,
  parseFaultOptions,
} from "./bench/faults/options.ts";
import { measureFaults } from "./bench/faults.ts";
import { measureGateway } from "./bench/gateway.ts";
import { measureGrowth } from "./bench/growth.ts";
import { measureIdleCpu } from "./bench/idle/idle-cpu.ts";
import { measureIdleCron } from "./bench/idle/idle-cron.ts";
import { measureIdleMemory } from "./bench/idle/idle-memory.ts";
import { measureNewWorker } from "./bench/idle/idle-new-worker.ts";
import { measureImageLookups } from "./bench/image-lookups.ts";
import { measureImagePush } from "./bench/image-push.ts";
import { measureKernelAccess } from "./bench/kernel-access.ts";
import { measureKilledDeployments } from "./bench/killed-deployments.ts";
import { measureLists } from "./bench/lists.ts";
import { measureLogSearch } from "./bench/log-search.ts";
import type { Place } from "./bench/managers.ts";
import { measureNat } from "./bench/nat.ts";
import { measureNetworks } from "./bench/networks.ts";
import { measureNodeLs } from "./bench/node-ls.ts";
import { measurePortForward } from "./bench/port-forward.ts";
import { measureFailover } from "./bench/raft/failover.ts";
import { measureReplicatedWrites } from "./bench/raft/replicated-writes.ts";
import { measureReleasePull } from "./bench/release-pull.ts";
import { type Figure, formatTable } from "./bench/report.ts";
import { measureRestart } from "./bench/restart.ts";
import { measureMassJoin } from "./bench/scale/mass-join.ts";
import { measureScale, type ScaleSize } from "./bench/scale/scale.ts";
import { measureScaleFailover } from "./bench/scale/scale-failover.ts";
import { measureScalePlan } from "./bench/scale/scale-plan.ts";
import { measureScaleUsage } from "./bench/scale/scale-usage.ts";
import { measureScheduling } from "./bench/scheduling.ts";
import { measureServiceStart } from "./bench/service-start.ts";
import { compareIdle, compareNodeLs, withBothVersions } from "./bench/side-by-side.ts";
import { measureTopKeys } from "./bench/top-keys.ts";
import { measureUsageSampling } from "./bench/usage-sampling.ts";
import { measureUsers } from "./bench/users.ts";
import { measureVolumeMove } from "./bench/volume-move.ts";
import { measureWebPage } from "./bench/web-page.ts";
import { type World, withWorld } from "./bench/world.ts";
import { buildPrograms } from "./build.ts";
import { withProgress } from "./lib/base/progress.ts";
import { describeError, say } from "./lib/base/run.ts";

const roundsDefault = 5;
const roundsMax = 1000;
const sizeDefault: ScaleSize = { nodes: 1000, tasks: 10_000 };
const minutesDefault = 50;
const minutesMax = 10_000;
const filesDefault = 20_000;
const filesMax = 10_000_000;
const seedMax = 1_000_000;
/** Already more sockets than the default per-process limit allows. */
const nodesMax = 10_000;
const tasksMax = 1_000_000;

interface LonePlace extends Place {
  readonly size: ScaleSize;
  readonly dockerRounds: number;
  readonly minutes: number;
  readonly files: number;
  readonly seed: number;
  readonly baseline: string | undefined;
  readonly faults: FaultOptions;
}

type Measure<Where> = (where: Where, rounds: number) => Promise<readonly Figure[]>;

/** Benchmarks that share a swarm, in run order. Memory is measured first, because the others increase it. */
const shared: Readonly<Record<string, Measure<World>>> = {
  "idle-memory": measureIdleMemory,
  "node-ls": measureNodeLs,
  "create-service": measureCreateService,
  "create-to-running": measureCreateToRunning,
  "image-lookups": measureImageLookups,
  "usage-sampling": measureUsageSampling,
};

/** Benchmarks that start their own swarms. They run after the shared ones. */
const alone: Readonly<Record<string, Measure<LonePlace>>> = {
  backup: measureBackup,
  churn: measureChurn,
  deploy: measureDeploy,
  "docker-api": measureDockerApi,
  everyday: measureEveryday,
  failover: paired(measureFailover),
  faults: measureFaults,
  gateway: measureGateway,
  growth: measureGrowth,
  "idle-cpu": measureIdleCpu,
  "idle-cron": measureIdleCron,
  "image-push": measureImagePush,
  "kernel-access": measureKernelAccess,
  "killed-deployments": measureKilledDeployments,
  lists: measureLists,
  "mass-join": measureMassJoin,
  nat: measureNat,
  networks: measureNetworks,
  "new-worker": measureNewWorker,
  "log-search": measureLogSearch,
  operations: measureOperations,
  "port-forward": measurePortForward,
  "replicated-writes": paired(measureReplicatedWrites),
  "release-pull": measureReleasePull,
  restart: measureRestart,
  scale: paired(measureScale),
  "scale-failover": measureScaleFailover,
  "scale-plan": measureScalePlan,
  "scale-usage": measureScaleUsage,
  "event-history": measureEventHistory,
  scheduling: measureScheduling,
  "service-start": paired(measureServiceStart),
  "top-keys": measureTopKeys,
  users: measureUsers,
  "volume-move": paired(measureVolumeMove),
  "web-page": measureWebPage,
};

const partNames: readonly string[] = [...Object.keys(shared), ...Object.keys(alone)];
/** Excluded by default because each takes about ten minutes or more. */
const onlyWhenNamed: readonly string[] = ["churn", "faults", "idle-cpu", "killed-deployments"];
/** The benchmarks that support --baseline. */
const pairedNames: readonly string[] = [
  "failover",
  "idle-memory",
  "kernel-access",
  "networks",
  "node-ls",
  "replicated-writes",
  "scale",
  "service-start",
  "volume-move",
];

const usage = `usage: pnpm bench [--only NAME ...] [--rounds N] [--nodes N] [--tasks N] [--directory PATH] [--install]

  --only NAME       run only this benchmark (repeatable):
                    ${partNames.join(", ")}
  --rounds N        rounds per benchmark (default ${roundsDefault})
  --nodes N         nodes in the scale benchmarks (default ${sizeDefault.nodes})
  --tasks N         tasks in the scale benchmarks (default ${sizeDefault.tasks})
  --docker-rounds N rounds of scale with Docker's manager, from 0 to --rounds (default: all)
  --minutes N       duration of churn after a ten-minute warm-up (default ${minutesDefault});
                    churn runs only if selected with --only
  --files N         files of 50 kB in backup (default ${filesDefault})
  --seed N          seed of killed-deployments, which also runs only if selected (default 1)
  --baseline COMMIT compare the working tree with this commit instead of with Docker;
                    supported by ${pairedNames.join(", ")}
  --directory PATH  where to store state, which selects the disk to measure (default ${tmpdir()})
  --engine WHICH    the Docker Engine to start: newest, which is downloaded from Debian (default),
                    or installed; the fault matrix always uses the newest
  --install         install Docker with apt-get if it is missing (requires root)

${faultUsage}`;

interface Options {
  readonly names: readonly string[];
  readonly rounds: number;
  readonly size: ScaleSize;
  readonly dockerRounds: number;
  readonly minutes: number;
  readonly files: number;
  readonly seed: number;
  readonly baseline: string | undefined;
  readonly directory: string;
  readonly engine: EngineChoice;
  readonly install: boolean;
  readonly faults: FaultOptions;
}

/** Adds support for --baseline to a benchmark that runs the `swarmd` of its place. */
function paired(measure: Measure<LonePlace>): Measure<LonePlace> {
  return (place, rounds) =>
    place.baseline === undefined
      ? measure(place, rounds)
      : compareWithBaseline(place.baseline, rounds, (swarmd) =>
          measure({ ...place, swarmd, dockerRounds: 0 }, 1),
        );
}

async function bench(options: Options, signal: AbortSignal): Promise<void> {
  // The fault matrix builds its own copy.
  if (options.names.some((name) => name !== "faults")) await buildPrograms();
  const { names, rounds, baseline, directory: parent, install } = options;
  const figures: Figure[] = [];
  const dockerVersion = await chooseEngine(options.engine, install);
  let conditions = await describeConditions(dockerVersion, undefined, parent);
  const describeStolen = watchStolenTime();
  let startedCount = 0;
  const measure = async <Where>(
    parts: Readonly<Record<string, Measure<Where>>>,
    where: Where,
  ): Promise<void> => {
    for (const name of names) {
      const part = parts[name];
      if (part === undefined) continue;
      startedCount += 1;
      const label = `[${startedCount}/${names.length}] measuring ${name}`;
      say(label);
      figures.push(
        ...(await withProgress(
          () => label,
          () => part(where, rounds),
        )),
      );
    }
  };
  const wantsEngine = ["create-to-running", "idle-memory", "image-lookups", "usage-sampling"].some(
    (name) => names.includes(name),
  );
  const hasShared = names.some((name) => Object.hasOwn(shared, name));
  if (hasShared && baseline !== undefined) {
    await withBothVersions(baseline, signal, (both) =>
      measure({ "idle-memory": compareIdle, "node-ls": compareNodeLs }, both),
    );
  } else if (hasShared) {
    const mayShare = dockerVersion === undefined;
    await withWorld({ parent, wantsEngine, mayShare, signal }, async (world) => {
      conditions = await describeConditions(dockerVersion, world.engine, world.directory);
      await measure(shared, world);
    });
  }
  await measure(alone, { ...options, parent, signal });
  const repeats = figures.length > 0 ? `; ${rounds} rounds` : "";
  process.stdout.write(`Conditions: ${conditions}; ${describeStolen()}${repeats}.\n\n`);
  if (figures.length > 0) process.stdout.write(formatTable(figures));
}

/** Throws an Error that names the invalid option and the accepted values. */
function parseOptions(words: readonly string[]): Options | undefined {
  const { values } = parseArgs({
    args: [...words],
    options: {
      only: { type: "string", multiple: true },
      rounds: { type: "string" },
      nodes: { type: "string" },
      tasks: { type: "string" },
      "docker-rounds": { type: "string" },
      minutes: { type: "string" },
      files: { type: "string" },
      seed: { type: "string" },
      baseline: { type: "string" },
      directory: { type: "string" },
      engine: { type: "string", default: "newest" },
      install: { type: "boolean" },
      ...faultFlags,
      help: { type: "boolean", short: "h" },
    },
  });
  if (values.help === true) return undefined;
  const count = (
    name: "rounds" | "nodes" | "tasks" | "docker-rounds" | "minutes" | "files" | "seed",
    standard: number,
    max: number,
    min = 1,
  ): number => {
    const value = Number(values[name] ?? standard);
    if (Number.isInteger(value) && value >= min && value <= max) return value;
    throw new Error(`--${name} ${values[name]}: must be an integer from ${min} to ${max}`);
  };
  const rounds = count("rounds", roundsDefault, roundsMax);
  const size = {
    nodes: count("nodes", sizeDefault.nodes, nodesMax),
    tasks: count("tasks", sizeDefault.tasks, tasksMax),
  };
  const dockerRounds = count("docker-rounds", rounds, rounds, 0);
  const minutes = count("minutes", minutesDefault, minutesMax);
  const available = values.baseline === undefined ? partNames : pairedNames;
  const only = values.only ?? available.filter((name) => !onlyWhenNamed.includes(name));
  const unknown = only.find((name) => !available.includes(name));
  if (unknown !== undefined) {
    const why = partNames.includes(unknown) ? "does not support --baseline" : "unknown benchmark";
    throw new Error(`--only ${unknown}: ${why}; choose from ${available.join(", ")}`);
  }
  const names = partNames.filter((name) => only.includes(name));
  const directory = realpathSync(values.directory ?? tmpdir());
  return {
    names,
    rounds,
    size,
    dockerRounds,
    minutes,
    files: count("files", filesDefault, filesMax),
    seed: count("seed", 1, seedMax),
    baseline: values.baseline,
    directory,
    engine: parseEngineChoice(values.engine),
    install: values.install ?? false,
    faults: parseFaultOptions(values),
  };
}

const abort = new AbortController();
for (const name of ["SIGINT", "SIGTERM"] as const) {
  process.on(name, () => abort.abort(new Error(`interrupted by ${name}`)));
}
try {
  const options = parseOptions(process.argv.slice(2));
  if (options === undefined) process.stdout.write(usage);
  else await bench(options, abort.signal);
} catch (error) {
  say(`error: ${describeError(abort.signal.aborted ? abort.signal.reason : error)}`);
  process.exitCode = 1;
}
