// Deliberate bugs that each break one rule of Raft or the store, to verify that the checks detect them. They are
// injected from outside, so the product code contains no hooks for them.

import {
  type Entry,
  type HardState,
  MemoryStorage,
  type Message,
} from "../../packages/raft/src/index.ts";
import { AllocationPool } from "../../packages/swarmd/src/core/allocator/allocation-pool.ts";
import { succeed } from "../../packages/swarmd/src/core/lib/outcome.ts";
import type { ManagerCore } from "../../packages/swarmd/src/core/manager/manager-core.ts";
import type { ClusterInit } from "../../packages/swarmd/src/core/model/new-cluster.ts";
import { NodeAllowance } from "../../packages/swarmd/src/core/orchestrator/constraint-enforcer/node-allowance.ts";
import { DelayedStarts } from "../../packages/swarmd/src/core/orchestrator/restart/delayed-starts.ts";
import { TaskReaper } from "../../packages/swarmd/src/core/orchestrator/task-reaper/task-reaper.ts";
import { UpdateSlots } from "../../packages/swarmd/src/core/orchestrator/update/update-slots.ts";
import type { Replica, ReplicaOptions } from "../../packages/swarmd/src/core/replica/replica.ts";
import { DependencyGate } from "../../packages/swarmd/src/core/scheduler/dependency-gate.ts";
import { GenericLedger } from "../../packages/swarmd/src/core/scheduler/generic-resources.ts";
import { NodeInfo } from "../../packages/swarmd/src/core/scheduler/node-info.ts";
import { TaskGroup } from "../../packages/swarmd/src/core/scheduler/task-group.ts";
import { VolumeSet } from "../../packages/swarmd/src/core/scheduler/volume-set.ts";
import { agentBugs } from "./agent-bugs.ts";
import { autoscaleBugs } from "./autoscale-bugs.ts";
import type { Random } from "./engine/random.ts";
import { fencingBugs } from "./fencing-bugs.ts";
import { groupBugs } from "./group-bugs.ts";
import type { MakeManager } from "./machine/cluster.ts";
import { type Recovered, SimDisk } from "./machine/disk.ts";
import { SimManager } from "./machine/manager.ts";
import { maintenanceBugs } from "./maintenance-bugs.ts";
import { placementBugs } from "./placement-bugs.ts";
import { crowded, noFaults, type PlantedBug, replace } from "./planted-bug.ts";
import { releaseBugs } from "./release-bugs.ts";
import type { RunConfig } from "./run-config.ts";
import { sickHostBugs } from "./sick-host-bugs.ts";
import { sendEntriesAlone, spoilCommitRule, tellLeaversAtOnce } from "./spoil-raft.ts";
import { HastyInstaller, ImpatientMachine, withMachine } from "./spoilt-log-machines.ts";
import { statefulBugs } from "./stateful-bugs.ts";

/** A small, busy swarm: a few managers, many writes and no services. */
const lively: Partial<RunConfig> = {
  agentsCount: 0,
  hasServices: false,
  clientsCount: 4,
  keysCount: 2,
  clientPauseMs: 50,
  valueBytes: 0,
  managersCount: 3,
  managersMax: 3,
};

/** Never persists the vote, so a restarted member can vote twice in one term. */
class VoteForgettingDisk extends SimDisk {
  override append(entries: readonly Entry[], hardState: HardState | undefined): void {
    super.append(entries, hardState && { ...hardState, vote: undefined });
  }
}

class VoteForgetter extends SimManager {
  protected override createDisk(random: Random): SimDisk {
    return new VoteForgettingDisk(random);
  }
}

/** Reports an fsync as complete immediately, without making the data durable. */
class LyingDisk extends SimDisk {
  override beginSync(nowMs: number): { readonly doneAtMs: number; readonly position: number } {
    return { doneAtMs: nowMs, position: super.beginSync(nowMs).position };
  }

  override synced(): boolean {
    return true;
  }
}

class HastyManager extends SimManager {
  protected override createDisk(random: Random): SimDisk {
    return new LyingDisk(random);
  }
}

/** Skips the log consistency check for appends, and so overwrites conflicting entries. */
class CredulousFollower extends SimManager {
  protected override step(message: Message): void {
    const own = message.type === "append" ? this.storage.term(message.previousIndex) : undefined;
    super.step(typeof own === "number" ? ({ ...message, previousTerm: own } as Message) : message);
  }
}

/** A manager that believes it is the leader serves reads without confirming with a quorum. */
class StaleReader extends SimManager {
  protected override createCore(clusterInit: ClusterInit | undefined): ManagerCore {
    const core = super.createCore(clusterInit);
    const { store } = core;
    const readFresh = store.readFresh.bind(store);
    store.readFresh = (done) => {
      if (core.isLeading) done(succeed(store.view()));
      else readFresh(done);
    };
    return core;
  }
}

/** Takes snapshots whose data is older than their index claims. */
class HollowSnapshots extends SimManager {
  #before: (() => Uint8Array) | undefined;

  override captureSnapshot(): () => Uint8Array {
    const encode = super.captureSnapshot();
    const before = this.#before ?? encode;
    this.#before = encode;
    return before;
  }
}

/** Loses the membership on restart and keeps only the first voter. */
class ForgetfulDisk extends SimDisk {
  override recover(): Recovered {
    const { storage, snapshot } = super.recover();
    if (snapshot === undefined) return { storage, snapshot };
    const { metadata, data } = snapshot;
    const confState = { voters: metadata.confState.voters.slice(0, 1) };
    const forgotten = { metadata: { ...metadata, confState }, data };
    const spoilt = new MemoryStorage();
    spoilt.applySnapshot({ metadata: forgotten.metadata, data: new Uint8Array() });
    spoilt.setHardState(storage.initialState().hardState);
    const entries = storage.entries(storage.firstIndex(), storage.lastIndex() + 1, Infinity);
    if (entries !== "compacted") spoilt.append(entries);
    return { storage: spoilt, snapshot: forgotten };
  }
}

class MembershipForgetter extends SimManager {
  protected override createDisk(random: Random): SimDisk {
    return new ForgetfulDisk(random);
  }
}

/** Applies an entry twice after restarting from a snapshot. */
class Repeater extends SimManager {
  protected override createReplica(options: ReplicaOptions): Replica {
    const replica = super.createReplica(options);
    const { host } = options;
    const applyEntry = host.applyEntry.bind(host);
    let isRepeated = options.snapshot === undefined;
    host.applyEntry = (entry) => {
      applyEntry(entry);
      if (isRepeated) return;
      isRepeated = true;
      applyEntry(entry);
    };
    return replica;
  }
}

/** Stops recording allocations. The counter keeps advancing, so only a new leader reassigns values in use. */
function forgetWhatIsHeld(): () => void {
  const { settle } = AllocationPool.prototype;
  AllocationPool.prototype.settle = () => [];
  return () => {
    AllocationPool.prototype.settle = settle;
  };
}

/** Never releases allocations that are no longer in use. */
function keepWhatIsHeld(): () => void {
  const { settle } = AllocationPool.prototype;
  const value: typeof settle = function keep(this: AllocationPool, owner, claims) {
    return claims.length === 0 ? [] : settle.call(this, owner, claims);
  };
  return replace(AllocationPool.prototype, "settle", { value });
}

function makes(Kind: typeof SimManager): MakeManager {
  return (options) => new Kind(options);
}

/** Starts a task as soon as its delay expires, even if another task still runs in the slot. */
function spoilWaits(): () => void {
  const { add } = DelayedStarts.prototype;
  DelayedStarts.prototype.add = function (start, now): void {
    add.call(this, { ...start, waitsForStop: false }, now);
  };
  return () => {
    DelayedStarts.prototype.add = add;
  };
}

/** Queues slots with unassigned tasks like any others, instead of updating them first. */
function waitWithUnplaced(): () => void {
  const { enqueue } = UpdateSlots.prototype;
  const value: typeof enqueue = function queue(this: UpdateSlots, instance) {
    enqueue.call(this, instance, true);
  };
  return replace(UpdateSlots.prototype, "enqueue", { value });
}

const bugs: readonly PlantedBug[] = [
  ...maintenanceBugs,
  ...agentBugs,
  ...sickHostBugs,
  ...fencingBugs,
  ...statefulBugs,
  ...releaseBugs,
  ...placementBugs,
  ...autoscaleBugs,
  ...groupBugs,
  {
    title: "a new leader gives out addresses without looking at those in use",
    breaks: ["one owner"],
    seedsMax: 20,
    config: { hasServices: true, agentsCount: 2, managersCount: 3, managersMax: 3 },
    spoil: forgetWhatIsHeld,
  },
  {
    title: "a vote is given without writing it down",
    breaks: ["election safety", "state machine safety", "log matching", "leader completeness"],
    seedsMax: 200,
    config: {
      ...lively,
      ...noFaults,
      faults: { isolate: 2000 },
      badMoments: { vote: 0.7, lead: 0.5 },
      restartMs: 60,
      latencyMs: 120,
      clientPauseMs: 400,
    },
    makeManager: makes(VoteForgetter),
  },
  {
    title: "an entry of an old term is committed by counting",
    breaks: ["leader completeness", "state machine safety"],
    seedsMax: 200,
    config: {
      ...lively,
      ...noFaults,
      badMoments: { lead: 0.7, commit: 0.3 },
      faultsMs: 60_000,
      faultLastsMs: 4000,
      latencyMs: 20,
    },
    surround: sendEntriesAlone,
    spoil: spoilCommitRule,
  },
  {
    title: "a removed member is told before the others can go on without it",
    breaks: ["progress"],
    seedsMax: 100,
    config: {
      ...lively,
      ...noFaults,
      managersCount: 2,
      managersMax: 2,
      faults: { demote: 2000, join: 2000 },
      badMoments: { "conf-change": 0.5 },
    },
    spoil: tellLeaversAtOnce,
  },
  {
    title: "appends are answered before they are on disk",
    breaks: [
      "durability",
      "election safety",
      "leader completeness",
      "state machine safety",
      "log matching",
      "assertion",
    ],
    seedsMax: 100,
    config: {
      ...lively,
      ...noFaults,
      faults: { "power failure of all": 4000, "power failure": 2000, "slow disk": 4000 },
    },
    makeManager: withMachine(ImpatientMachine),
  },
  {
    title: "a leader's snapshot is applied before it is on disk",
    breaks: ["durability"],
    seedsMax: 50,
    config: {
      ...lively,
      ...noFaults,
      faults: { isolate: 2000 },
      badMoments: { install: 0.7 },
      snapshotIntervalEntries: 20,
      keptEntries: 0,
    },
    makeManager: withMachine(HastyInstaller),
  },
  {
    title: "the disk says that it has written what it has not",
    breaks: [
      "durability",
      "election safety",
      "leader completeness",
      "state machine safety",
      "log matching",
      "assertion",
    ],
    seedsMax: 100,
    config: {
      ...lively,
      ...noFaults,
      faults: { "power failure of all": 4000, "power failure": 2000 },
    },
    makeManager: makes(HastyManager),
  },
  {
    title: "a follower takes appends without comparing its log",
    breaks: ["log matching", "state machine safety"],
    seedsMax: 100,
    config: {
      ...lively,
      ...noFaults,
      managersCount: 5,
      managersMax: 5,
      faults: { isolate: 3000 },
      badMoments: { lead: 0.4, commit: 0.05 },
    },
    makeManager: makes(CredulousFollower),
  },
  {
    title: "a leader answers reads without asking a quorum",
    breaks: ["stale read", "linearizability"],
    seedsMax: 150,
    config: {
      ...lively,
      ...noFaults,
      managersCount: 5,
      managersMax: 5,
      faults: { isolate: 2500, pause: 2500 },
      faultLastsMs: 4000,
      badMoments: { commit: 0.02 },
    },
    makeManager: makes(StaleReader),
  },
  {
    title: "a snapshot lacks what its index promises",
    breaks: ["equal state machines", "watch order"],
    seedsMax: 50,
    config: { ...lively, snapshotIntervalEntries: 20, keptEntries: 5 },
    makeManager: makes(HollowSnapshots),
  },
  {
    title: "the membership is lost at a restart",
    breaks: ["election safety", "state machine safety", "log matching", "leader completeness"],
    seedsMax: 50,
    config: {
      ...lively,
      ...noFaults,
      faults: { kill: 3000, isolate: 4000 },
      snapshotIntervalEntries: 20,
      keptEntries: 5,
    },
    makeManager: makes(MembershipForgetter),
  },
  {
    title: "an entry is applied twice after a restart",
    breaks: ["watch order", "equal state machines", "assertion"],
    seedsMax: 50,
    config: { ...lively, snapshotIntervalEntries: 20, keptEntries: 5 },
    makeManager: makes(Repeater),
  },
  {
    title: "a new task does not wait for the old one to stop",
    breaks: ["one task at a place"],
    seedsMax: 20,
    config: { ...noFaults, agentsCount: 3, hasServices: true },
    spoil: spoilWaits,
  },
  {
    title: "nobody counts the memory that tasks reserve",
    breaks: ["node capacity"],
    seedsMax: 20,
    config: crowded,
    spoil: () => replace(NodeInfo.prototype, "memoryBytesAvailable", { get: () => Infinity }),
  },
  {
    title: "named resources are free when they are in use",
    breaks: ["node capacity"],
    seedsMax: 20,
    config: crowded,
    spoil: () => replace(GenericLedger.prototype, "hold", { value: () => undefined }),
  },
  {
    title: "nobody counts who has a volume",
    breaks: ["one user of a volume"],
    seedsMax: 30,
    config: crowded,
    spoil: () => replace(VolumeSet.prototype, "putTask", { value: () => undefined }),
  },
  {
    title: "nodes are asked for volumes that their tasks have",
    breaks: ["progress"],
    seedsMax: 30,
    config: crowded,
    spoil: () => replace(VolumeSet.prototype, "isUsedOn", { value: () => false }),
  },
  {
    title: "a task that finds no node is not told why",
    breaks: ["waiting reasons"],
    seedsMax: 20,
    config: crowded,
    spoil: () => replace(TaskGroup.prototype, "explanation", { get: () => "" }),
  },
  {
    title: "a task that waits is told what was true when it came",
    breaks: ["progress"],
    seedsMax: 20,
    config: { ...crowded, managersCount: 3, managersMax: 7, faults: { join: 4000 } },
    spoil: () => replace(TaskGroup.prototype, "refreshExplanation", { value: () => false }),
  },
  {
    title: "nobody hears when the services are there that a task waits for",
    breaks: ["no needless wait", "progress"],
    seedsMax: 20,
    config: { ...crowded, hasStartOrder: true },
    spoil: () => replace(DependencyGate.prototype, "observe", { value: () => undefined }),
  },
  {
    title: "an update takes tasks that wait for a node when it is their turn",
    breaks: ["room for the new version"],
    seedsMax: 30,
    config: crowded,
    spoil: waitWithUnplaced,
  },
  {
    title: "the allocator does not notice what becomes free",
    breaks: ["allocations"],
    seedsMax: 20,
    config: crowded,
    spoil: keepWhatIsHeld,
  },
  {
    title: "a new leader takes every node for too small",
    breaks: ["steady tasks"],
    seedsMax: 20,
    config: { ...crowded, managersCount: 3 },
    spoil: () => replace(NodeAllowance.prototype, "claim", { value: () => false }),
  },
  {
    title: "tasks of removed services stay",
    breaks: ["nothing left over"],
    seedsMax: 20,
    config: crowded,
    spoil: () => replace(TaskReaper.prototype, "handle", { value: () => undefined }),
  },
];

/** The long phases would only slow down the search for a bug that does not ask for them. */
export const plantedBugs: readonly PlantedBug[] = bugs.map((bug) => ({
  ...bug,
  config: { hasMaintenance: false, sickHosts: [], fencing: [], ...bug.config },
}));
