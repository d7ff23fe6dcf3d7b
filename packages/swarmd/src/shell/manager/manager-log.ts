// Opens this manager's Raft log, first joining the Raft group if there is no log yet.
import type { Cluster, JoinResponse } from "@swarmkit/proto/types";
import type { DataKeys } from "../identity/keys/data-keys.ts";
import {
  dropUnusedRaftId,
  hasLog,
  noteUnusedRaftId,
  readUnusedRaftId,
} from "../identity/state-dir/raft-state.ts";
import type { ManagerOptions } from "./manager-options.ts";
import type { ManagerMembership } from "./membership/manager-membership.ts";
import { RaftDriver, type RaftDriverOptions } from "./raft/raft-driver.ts";

/** The driver's callbacks into the rest of the manager. */
type DriverParts = Pick<RaftDriverOptions, "host" | "keyRotated" | "patience" | "send" | "ticked">;

export interface ManagerLogOptions {
  readonly manager: ManagerOptions;
  readonly membership: Pick<ManagerMembership, "join">;
  readonly driver: DriverParts;
  /** Returns the cluster object, which holds the snapshot settings; undefined while the store is empty. */
  readonly cluster: () => Cluster | undefined;
  /** Aborted when the manager stops, after which the log is not opened. */
  readonly signal: AbortSignal;
}

export interface OpenedLog {
  readonly raft: RaftDriver;
  /** The members of the group, if this manager just joined it. */
  readonly joinedMembers: JoinResponse["members"] | undefined;
}

export class ManagerLog {
  readonly #options: ManagerLogOptions;
  #opening: Promise<RaftDriver> | undefined;

  constructor(options: ManagerLogOptions) {
    this.#options = options;
  }

  /** Rejects with a coded error if the key file has no data key. */
  async loadKeys(): Promise<DataKeys> {
    const { clusterInit, paths, security } = this.#options.manager;
    // Without a log, no existing data depends on an older key.
    const create = !hasLog(paths) || clusterInit !== undefined;
    return await security.keys.loadDataKeys({ create });
  }

  /**
   * Joins the Raft group if there is no log and a join address is set, then opens the log. Rejects with a coded error.
   */
  async open(keys: DataKeys, address: string): Promise<OpenedLog> {
    const { manager, membership, signal } = this.#options;
    const { joinAddress, paths } = manager;
    const unusedId = await readUnusedRaftId(paths);
    const joined =
      !hasLog(paths) && joinAddress !== undefined
        ? await membership.join(joinAddress, address, unusedId)
        : undefined;
    signal.throwIfAborted();
    if (joined !== undefined) await noteUnusedRaftId(paths, joined.raftId);
    this.#opening = RaftDriver.open({
      ...this.#driverOptions(keys, address),
      ...(joined === undefined ? {} : { raftId: joined.raftId }),
      isJoining: joined !== undefined || unusedId !== undefined,
    });
    const raft = await this.#opening;
    await dropUnusedRaftId(paths);
    return { raft, joinedMembers: joined?.members };
  }

  /** Closes the log, even if it is still being opened. Errors from opening it are reported by `open`. */
  async stop(): Promise<void> {
    const raft = await this.#opening?.catch(() => undefined);
    await raft?.stop();
  }

  #driverOptions(keys: DataKeys, address: string): RaftDriverOptions {
    const { driver, manager } = this.#options;
    const { clock, flags, log, meter, paths, prng, security } = manager;
    return {
      ...driver,
      keys,
      address,
      clock,
      prng,
      log,
      directories: { wal: paths.wal, snapshots: paths.snapshots },
      nodeId: security.identity.nodeId,
      forceNewCluster: flags.forceNewCluster,
      snapshotPolicy: () => this.#snapshotPolicy(),
      snapshotTook: (durationMs) => meter.observe("raft_snapshot_latency", durationMs),
      electionTicks: flags.electionTicks,
      heartbeatTicks: flags.heartbeatTicks,
    };
  }

  #snapshotPolicy(): ReturnType<NonNullable<RaftDriverOptions["snapshotPolicy"]>> {
    const raft = this.#options.cluster()?.spec.raft;
    if (raft === undefined) return {};
    return {
      snapshotIntervalEntries: raft.snapshotInterval,
      slowFollowerEntries: raft.logEntriesForSlowFollowers,
      oldSnapshotsMax: raft.keepOldSnapshots,
    };
  }
}
