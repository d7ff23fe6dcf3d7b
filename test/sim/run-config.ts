// The parameters of a run. Each seed selects its own subset of faults and their rates, so that rare combinations are
// not masked by having every fault active at once.
import { searchStepsMax } from "../lib/linearizability/linearizability.ts";
import { Random } from "./engine/random.ts";

/** The fault names. Each fault has its own mean interval. */
const faultNames = [
  "partition",
  "isolate",
  "one-way cut",
  "bad network",
  "kill",
  "power failure",
  "power failure of all",
  "slow disk",
  "failing disk",
  "full disk",
  "clock rate",
  "clock jump",
  "pause",
  "transfer",
  "stop",
  "join",
  "demote",
  "agent crash",
  "task failures",
] as const;

/** Faults on worker nodes: draining or pausing, reduced resources and storage failures. */
const nodeFaultNames = ["availability", "less room", "storage failures"] as const;

/** The kinds of the fault "sick host". */
export const hostFaultNames = [
  "engine stopped",
  "live restore",
  "engine hung",
  "starts fail",
  "leader's disk hung",
  "follower's disk hung",
  "node cut",
  "all nodes cut",
  "flapping",
] as const;

export type HostFaultName = (typeof hostFaultNames)[number];

export type FaultName = "sick host" | (typeof faultNames)[number] | (typeof nodeFaultNames)[number];

/** The protocol points at which a crash or partition is most dangerous. */
export type BadMoment = "lead" | "commit" | "conf-change" | "vote" | "append" | "install";

export interface RunConfig {
  readonly seed: number;
  /** Parameters that were set explicitly instead of randomized. */
  readonly forced: Partial<RunConfig>;
  /** The initial number of managers. */
  readonly managersCount: number;
  readonly managersMax: number;
  readonly agentsCount: number;
  readonly clientsCount: number;
  readonly keysCount: number;
  readonly clientPauseMs: number;
  readonly valueBytes: number;
  readonly hasServices: boolean;
  /** Whether some services have start dependencies. */
  readonly hasStartOrder: boolean;
  /** Whether some services have local volumes, which the operator moves. */
  readonly hasStateful: boolean;
  /** Whether there are cron jobs, and services with canaries and hooks. They need services and agents. */
  readonly hasReleases: boolean;
  /** Whether there are services with affinity rules and a zone limit. They need services and two agents. */
  readonly hasPlacements: boolean;
  /** Whether there is an autoscaled service. Never drawn, because its load needs a much longer run. */
  readonly hasAutoscaling: boolean;
  /** Whether the run ends with the phase in maintenance.ts. */
  readonly hasMaintenance: boolean;
  /** Whether a run without a maintenance phase ends with a node group. */
  readonly hasNodeGroups: boolean;
  /** The faults of the phase in sick-hosts.ts, which ends a run that has neither of the other two phases. */
  readonly sickHosts: readonly HostFaultName[];
  /** The faults of the phase in fencing.ts, which ends a run that has none of the other phases. */
  readonly fencing: readonly FencingFault[];
  /** The number of root CA rotations during the fault phase. */
  readonly rotationsCount: number;
  readonly snapshotIntervalEntries: number;
  readonly keptEntries: number;
  /** The duration of the fault phase. */
  readonly faultsMs: number;
  /** The mean interval between faults of each kind. Kinds that are absent do not occur. */
  readonly faults: Partial<Readonly<Record<FaultName, number>>>;
  /**
   * The probability that a member crashes or is isolated when it becomes leader, commits, learns of a committed
   * membership change, votes, accepts an append or installs a snapshot.
   */
  readonly badMoments: Partial<Readonly<Record<BadMoment, number>>>;
  /** The mean downtime of a crashed manager. */
  readonly restartMs: number;
  /** The mean duration of a partition or of a network, disk or clock fault. */
  readonly faultLastsMs: number;
  readonly lossShare: number;
  readonly doubleShare: number;
  readonly lateShare: number;
  readonly latencyMs: number;
  /** The linearizability check's step limit per key. Beyond it, the result is inconclusive. */
  readonly historyStepsMax: number;
}

/** The swarm must recover within this time after the last fault. */
export const healingMsMax = 120_000;

export function drawConfig(seed: number, forced: Partial<RunConfig> = {}): RunConfig {
  const random = new Random(seed, "config");
  const managersCount = random.pick([1, 2, 3, 3, 3, 3, 4, 5, 5, 5, 7]);
  const intensity = random.pick([0.3, 0.6, 1, 1, 1.5]);
  const faults = drawFaults(seed, random, intensity);
  const changeRandom = new Random(seed, "membership changes");
  const confChangeShare = changeRandom.chance(0.4) ? changeRandom.pick([0.1, 0.3, 0.6]) : 0;
  if (confChangeShare > 0) {
    // This point is reached only if the membership changes.
    faults.join ??= 6000;
    faults.demote ??= 4000;
  }
  const isNoisy = random.chance(0.5);
  return {
    seed,
    managersCount,
    managersMax: Math.min(7, managersCount + 2),
    agentsCount: random.whole(0, 4),
    clientsCount: random.whole(1, 5),
    keysCount: random.whole(1, 4),
    clientPauseMs: random.pick([50, 150, 400]),
    valueBytes: random.chance(0.05) ? 40_000 : 0,
    hasServices: random.chance(0.7),
    hasStartOrder: new Random(seed, "start order").chance(0.3),
    hasStateful: new Random(seed, "stateful").chance(0.4),
    hasReleases: new Random(seed, "has releases").chance(0.3),
    hasPlacements: new Random(seed, "has placements").chance(0.3),
    hasAutoscaling: false,
    hasMaintenance: new Random(seed, "has maintenance").chance(0.25),
    hasNodeGroups: new Random(seed, "has node groups").chance(0.08),
    sickHosts: drawSickHosts(seed),
    fencing: drawFencing(seed),
    rotationsCount: new Random(seed, "rotations").pick([0, 0, 1, 2]),
    snapshotIntervalEntries: random.pick([10, 20, 50, 200]),
    keptEntries: random.pick([0, 0, 5, 20, 100]),
    faultsMs: random.whole(15_000, 40_000),
    faults,
    badMoments: {
      "conf-change": confChangeShare,
      ...(random.chance(0.3) && {
        lead: random.pick([0, 0.3, 0.6]),
        commit: random.pick([0, 0.01, 0.05]),
        vote: random.pick([0, 0.1, 0.4]),
        append: random.pick([0, 0.005, 0.02]),
        install: random.pick([0, 0.3]),
      }),
    },
    restartMs: random.pick([300, 1500, 4000]),
    faultLastsMs: random.pick([1000, 4000, 4000, 8000]),
    lossShare: isNoisy ? random.pick([0, 0.01, 0.05, 0.2]) : 0,
    doubleShare: isNoisy ? random.pick([0, 0.01, 0.1]) : 0,
    lateShare: isNoisy ? random.pick([0, 0.02, 0.2]) : 0,
    latencyMs: random.pick([0.5, 1, 5, 20]),
    historyStepsMax: searchStepsMax,
    ...forced,
    forced,
  };
}

function drawFaults(
  seed: number,
  random: Random,
  intensity: number,
): Partial<Record<FaultName, number>> {
  const faults: Partial<Record<FaultName, number>> = {};
  for (const name of faultNames) {
    if (random.chance(0.45)) faults[name] = random.between(4000, 20_000) / intensity;
  }
  const nodeRandom = new Random(seed, "node faults");
  for (const name of nodeFaultNames) {
    if (nodeRandom.chance(0.3)) faults[name] = nodeRandom.between(4000, 20_000) / intensity;
  }
  if (nodeRandom.chance(0.3)) faults["sick host"] = nodeRandom.between(3000, 10_000);
  return faults;
}

function drawSickHosts(seed: number): readonly HostFaultName[] {
  const random = new Random(seed, "has sick hosts");
  return random.chance(0.2) ? [random.pick(hostFaultNames), random.pick(hostFaultNames)] : [];
}

const fencingFaults = [
  "cut",
  "pause",
  "kill",
  "power failure",
  "hung engine",
  "new leader",
  "deposed leader",
  "late response",
  "lost quorum",
  "brief faults",
] as const;

export type FencingFault = (typeof fencingFaults)[number];

function drawFencing(seed: number): readonly FencingFault[] {
  const random = new Random(seed, "has fencing");
  return random.chance(0.15) ? [random.pick(fencingFaults), random.pick(fencingFaults)] : [];
}
