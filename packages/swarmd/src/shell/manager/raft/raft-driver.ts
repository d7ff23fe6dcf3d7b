/**
 * Drives a replica: ticks it and performs the effects of core/replica/log-machine.ts, which determines the order of
 * saving, sending and applying. A failed write stops the driver, unless the disk is only full.
 */
import { LostEntriesError, type Message } from "@swarmkit/raft";
import type { Prng } from "../../../core/lib/prng.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { type LogEffect, type LogInput, LogMachine } from "../../../core/replica/log-machine.ts";
import { Replica } from "../../../core/replica/replica.ts";
import type { SnapshotEffect, SnapshotPolicy } from "../../../core/replica/snapshot-machine.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";
import { isDiskFull } from "../../base/disk-error.ts";
import type { Logger } from "../../base/log.ts";
import type { DataKeys } from "../../identity/keys/data-keys.ts";
import { outdatedLogError } from "../../identity/state-dir/raft-state.ts";
import { beginKeyRotation } from "./log-key-rotation.ts";
import type { RaftHost } from "./raft-host.ts";
import { drawRaftId } from "./raft-id.ts";
import { openRaftLog, type RaftLog } from "./raft-log.ts";
import { replicaCodec } from "./replica-codec.ts";
import { composeSnapshotData } from "./snapshot/snapshot-data.ts";
import { Snapshotter } from "./snapshotter.ts";
import { SpaceWaiter } from "./wal/space-waiter.ts";
import { segmentBytesDefault } from "./wal/wal.ts";
import { systemWalFiles, type WalFiles } from "./wal/wal-files.ts";

/** The configuration of a Raft member. */
export interface RaftDriverOptions {
  readonly directories: { readonly wal: string; readonly snapshots: string };
  /** The data encryption keys from the key file. */
  readonly keys: DataKeys;
  /** Removes the old key from the key file once nothing needs it. */
  readonly keyRotated?: () => Promise<void>;
  /** This node's ID and advertised address. */
  readonly nodeId: string;
  readonly address: string;
  /** The Raft ID for a new log. If absent, a random ID is generated and a new group is initialized. */
  readonly raftId?: string;
  /** Whether a new log will be replicated from an existing group that already has this member. */
  readonly isJoining?: boolean;
  /** Makes this the only member, keeping its data; see recovery.ts. */
  readonly forceNewCluster?: boolean;
  readonly clock: Clock;
  readonly prng: Prng;
  readonly log: Logger;
  readonly host: RaftHost;
  /** Sends messages to other members. Delivery is not guaranteed. */
  readonly send?: (messages: readonly Message[]) => void;
  /** Called on each Raft tick, after the replica has ticked. */
  readonly ticked?: () => void;
  /** Returns the multiplier for the election timeout. Called on each tick. */
  readonly patience?: () => number;
  /** Returns the current snapshot policy. */
  readonly snapshotPolicy?: () => SnapshotPolicy;
  /** Called with the duration of each snapshot. */
  readonly snapshotTook?: (durationMs: Millis) => void;
  /** Defaults to 100. */
  readonly tickMs?: Millis;
  /** Election timeout in ticks. Defaults to 10. */
  readonly electionTicks?: number;
  /** Heartbeat interval in ticks. Defaults to 1. */
  readonly heartbeatTicks?: number;
  /** For tests. Defaults to 64,000,000. */
  readonly segmentBytes?: number;
  /** For tests. Defaults to the real file system. */
  readonly files?: WalFiles;
}

type SaveEffect = Extract<LogEffect, { readonly type: "save" }>;
type SnapshotOver = Extract<LogEffect, { readonly type: "snapshot-over" }>;

/** The driver yields to the event loop after working for this long. */
const turnMsMax: Millis = 10;
/** Maximum time that a write is delayed for batching. */
const gatherMsMax: Millis = 10;
/** An idle leader without peers has nothing to time out, so its ticks are this many times as far apart. */
const restingSlowdown = 50;

/** One member of the raft group. */
export class RaftDriver {
  readonly replica: Replica;
  readonly #options: RaftDriverOptions;
  readonly #raftLog: RaftLog;
  readonly #space: SpaceWaiter;
  readonly #machine: LogMachine;
  readonly #snapshotter: Snapshotter;
  #cancelTick: CancelTimer = () => undefined;
  #isStarted = false;
  #isStopped = false;
  #isFailed = false;
  #isScheduled = false;
  #isSaving = false;
  #isFlushing = false;
  #wasStalled = false;
  #isResting = false;
  #progress = 0;
  /** Counts the wakeups that may have brought something to write. */
  #wakeCount = 0;
  /** The recent batch size: that of the last write, but at least half the previous value. */
  #savedTogether = 0;
  /** The replica's count of deferred changes at the last write. Deferred changes share entries. */
  #deferredCount = 0;
  /** Undefined while idle. */
  #turnBeganAt: Millis | undefined;
  #snapshotBeganAt: Millis = 0;
  /** The work that `stop` must wait for. */
  readonly #underWay = new Set<Promise<void>>();

  /** Opens the log. Call `start` next. Rejects with a coded error. */
  static async open(options: RaftDriverOptions): Promise<RaftDriver> {
    const space = new SpaceWaiter(options.clock, options.log);
    const raftLog = await openRaftLog({
      space,
      files: options.files ?? systemWalFiles,
      directories: options.directories,
      keys: options.keys,
      ...(options.keyRotated === undefined ? {} : { keyRotated: options.keyRotated }),
      segmentBytes: options.segmentBytes ?? segmentBytesDefault,
      log: options.log,
      isJoining: options.isJoining ?? false,
      forceNewCluster: options.forceNewCluster ?? false,
      self: {
        raftId: options.raftId ?? drawRaftId(options.prng),
        nodeId: options.nodeId,
        addr: options.address,
      },
    });
    return new RaftDriver(options, raftLog, space);
  }

  private constructor(options: RaftDriverOptions, raftLog: RaftLog, space: SpaceWaiter) {
    this.#options = options;
    this.#raftLog = raftLog;
    this.#space = space;
    this.replica = new Replica({
      raftId: raftLog.raftId,
      storage: raftLog.storage,
      snapshot: raftLog.snapshot,
      host: options.host,
      codec: replicaCodec,
      prng: options.prng,
      electionTicks: options.electionTicks ?? 10,
      heartbeatTicks: options.heartbeatTicks ?? 1,
      wake: () => this.#schedule(),
    });
    const { log, snapshotPolicy: policy = () => ({}) } = options;
    const { replica } = this;
    const { keys, storage, snapshot, wal } = raftLog;
    this.#snapshotter = new Snapshotter({
      raftLog,
      log,
      encodeState: () => this.#encodeState(),
    });
    this.#machine = new LogMachine({
      replica,
      storage,
      policy,
      snapshotIndex: snapshot?.metadata.index ?? 0,
      oldKeyIndex: keys.isRotating ? wal.highestIndex : undefined,
      isSnapshotUseful: (index, newestIndex) => wal.isSnapshotUseful(index, newestIndex),
    });
  }

  /** Restores the host's state from the log and starts running. Throws a coded error. */
  start(): void {
    this.#isStarted = true;
    this.#space.start();
    this.replica.start();
    this.#armTick(this.#options.clock.now());
    this.#schedule();
  }

  /**
   * Processes a message from another member. A message that contradicts what this member has acknowledged stops the
   * driver, because a member that lost data must not count toward the quorum or vote. An unreadable snapshot is
   * dropped, and the reason is returned.
   */
  step(message: Message): string | undefined {
    try {
      return this.replica.step(message);
    } catch (error) {
      this.#fail(error as Error);
      return undefined;
    }
  }

  /**
   * A counter that increases while ticks occur and writes complete. Undefined while there is nothing to do, and during a
   * stall: the watchdog would kill the node's agent too, and swarmd cannot start again on a hung disk.
   */
  get progress(): number | undefined {
    return this.#isResting || this.replica.isStalled ? undefined : this.#progress;
  }

  /** Whether a data key rotation is in progress. */
  get isRotatingKey(): boolean {
    return this.#raftLog.keys.isRotating;
  }

  /**
   * Encrypts all new data with `key`, which must be the pending key in the key file. `keyRotated` is called once
   * nothing needs the old key: after the next snapshot, or at the latest after a restart.
   */
  rotateDataKey(key: Uint8Array): void {
    beginKeyRotation(this.#raftLog, key);
    if (this.#isStopped) return;
    this.#step({ type: "key-replaced", oldKeyIndex: this.#raftLog.wal.highestIndex });
  }

  /**
   * Stops the driver: finishes the write in progress and closes the files. As with a loss of leadership, the host does
   * not see proposals that have not been applied by then.
   */
  async stop(): Promise<void> {
    this.#halt();
    // Finishing one operation may start another.
    while (this.#underWay.size > 0) await Promise.all(this.#underWay);
    await this.#raftLog.wal.close().catch((error: Error) => {
      // An earlier failure has already been reported to the host. A write that found no space was never acknowledged.
      if (!this.#isFailed && !isDiskFull(error)) throw error;
    });
  }

  #armTick(previousMs: Millis): void {
    const { clock, tickMs = 100 } = this.#options;
    // Ticks missed while the process was paused are skipped, because no peer could have responded between them.
    const atMs = Math.max(
      previousMs + tickMs * (this.#isResting ? restingSlowdown : 1),
      clock.now(),
    );
    this.#cancelTick = clock.setTimer(atMs, () => {
      this.#isResting = this.#machine.isIdle && this.replica.isSoleLeader;
      this.#armTick(atMs);
      if (!this.#isSaving) this.#progress += 1;
      this.replica.setTimeoutFactor(this.#options.patience?.() ?? 1);
      this.replica.tick();
      this.#logStall();
      this.#options.ticked?.();
      this.#step({ type: "tick" });
    });
  }

  #logStall(): void {
    const { isStalled } = this.replica;
    if (isStalled === this.#wasStalled) return;
    this.#wasStalled = isStalled;
    const { directories, log } = this.#options;
    if (isStalled) {
      const message =
        "a write to the Raft log hangs: this manager gives up any leadership and its agents until the write finishes; " +
        "check the free disk space and the kernel log";
      log.error(message, { directory: directories.wal });
    } else log.info("the write to the Raft log has finished; this manager is resuming");
  }

  /** Every change, including a new member, starts with a save. */
  #stopResting(): void {
    if (!this.#isResting || this.#isStopped) return;
    this.#isResting = false;
    this.#cancelTick();
    this.#armTick(this.#options.clock.now());
  }

  #step(input: LogInput): void {
    for (const effect of this.#machine.step(input)) this.#perform(effect);
  }

  #perform(effect: LogEffect): void {
    switch (effect.type) {
      case "send":
        this.#send(effect.messages);
        return;
      case "save":
        this.#stopResting();
        this.#track(this.#save(effect));
        return;
      case "flush":
        // On a hung disk, every tick would queue another flush.
        if (!this.#isFlushing) this.#track(this.#flush());
        return;
      case "snapshot-over":
        this.#endSnapshot(effect);
        return;
      case "fail":
        this.#fail(effect.error);
        return;
      default:
        if (effect.type === "encode-snapshot") this.#snapshotBeganAt = this.#options.clock.now();
        this.#track(this.#saveSnapshot(effect));
    }
  }

  #track(work: Promise<void>): void {
    const tracked = work
      .catch((error: Error) => this.#fail(error))
      .finally(() => this.#underWay.delete(tracked));
    this.#underWay.add(tracked);
  }

  /**
   * Schedules work for the end of the current event loop iteration, so that all its changes share one write. Under
   * concurrent load, also waits for requests arriving on other connections.
   */
  #schedule(): void {
    this.#wakeCount += 1;
    if (this.#isScheduled || this.#isStopped || !this.#isStarted || !this.#machine.isIdle) return;
    this.#isScheduled = true;
    this.#track(this.#takeWork());
  }

  async #takeWork(): Promise<void> {
    if (this.#savedTogether > 1) await this.#gather();
    else await this.#endLongTurn();
    this.#isScheduled = false;
    if (this.#isStopped) return;
    this.#turnBeganAt = this.#options.clock.now();
    this.#step({ type: "wake" });
    if (this.#machine.isIdle) this.#turnBeganAt = undefined;
  }

  /** Encrypting and applying entries can run for a long time, so yield to timers, agents and other managers. */
  async #endLongTurn(): Promise<void> {
    const { clock } = this.#options;
    if (this.#turnBeganAt === undefined || clock.now() - this.#turnBeganAt <= turnMsMax) return;
    await this.#endTurn();
  }

  /**
   * Waits as long as each event loop iteration brings more changes, because an extra write would cost more than the
   * delay.
   */
  async #gather(): Promise<void> {
    const { clock } = this.#options;
    const endMs = clock.now() + gatherMsMax;
    let known: number;
    do {
      known = this.#wakeCount;
      await this.#endTurn();
    } while (this.#wakeCount > known && clock.now() < endMs);
  }

  async #endTurn(): Promise<void> {
    await new Promise(setImmediate);
    this.#turnBeganAt = this.#options.clock.now();
  }

  async #save({ entries, hardState, mustSync }: SaveEffect): Promise<void> {
    const { wal } = this.#raftLog;
    this.#isSaving = true;
    if (entries.length > 0) {
      const { deferredCount } = this.replica;
      const changes = Math.max(entries.length, deferredCount - this.#deferredCount);
      this.#savedTogether = Math.max(changes, this.#savedTogether / 2);
      this.#deferredCount = deferredCount;
    }
    for (const entry of entries) {
      wal.append([entry], undefined);
      await this.#endLongTurn();
    }
    wal.append([], hardState);
    const saved = mustSync ? wal.flush({ sync: true }) : undefined;
    try {
      this.#step({ type: "save-begun" });
    } finally {
      await saved;
    }
    this.#isSaving = false;
    this.#progress += 1;
    this.#step({ type: "save-finished" });
  }

  async #flush(): Promise<void> {
    this.#isFlushing = true;
    await this.#raftLog.wal.flush({ sync: false });
    this.#isFlushing = false;
  }

  async #saveSnapshot(effect: SnapshotEffect): Promise<void> {
    const perform = (): Promise<LogInput> => this.#snapshotter.perform(effect);
    const isRequired = effect.type === "write-snapshot" && !effect.isOwn;
    const { snapshots } = this.#options.directories;
    const input = await (isRequired ? this.#space.retry(snapshots, perform) : perform()).catch(
      (error: Error): LogInput => ({ type: "snapshot-failed", error }),
    );
    this.#step(input);
  }

  async #encodeState(): Promise<Uint8Array> {
    const encodeStore = this.#options.host.takeSnapshot();
    const events = this.#options.host.saveEvents?.();
    const membership = replicaCodec.encodeMembership(this.replica.membership.toSnapshot());
    // Encoding can take a long time, so process waiting entries first.
    await new Promise(setImmediate);
    return composeSnapshotData({ membership, store: await encodeStore(), events });
  }

  #endSnapshot({ index, error }: SnapshotOver): void {
    const { clock, log, snapshotTook } = this.#options;
    if (error === undefined) snapshotTook?.(clock.now() - this.#snapshotBeganAt);
    else {
      const message = "failed to save a Raft snapshot; keeping the log instead";
      log.error(message, { index, error: error.message });
    }
  }

  #send(messages: readonly Message[]): void {
    const { send } = this.#options;
    if (send === undefined || messages.length === 0) return;
    const plain = messages.filter(({ type }) => type !== "snapshot");
    if (plain.length > 0) send(plain);
    for (const message of messages) if (message.type === "snapshot") this.#sendSnapshot(message);
  }

  /** Snapshot data must be read from disk, which must not delay the other messages. */
  #sendSnapshot(message: Message & { readonly type: "snapshot" }): void {
    const { send, log } = this.#options;
    this.#snapshotter.withData(message).then(
      (whole) => {
        if (whole === undefined) this.replica.reportSnapshot(message.to, false);
        else send?.([whole]);
      },
      (error: Error) => {
        log.error("failed to read a snapshot for another manager", { error: error.message });
        this.replica.reportSnapshot(message.to, false);
      },
    );
  }

  /** Stops the driver after a failure that leaves the log or the host in an unknown state. */
  #fail(error: Error): void {
    if (this.#isStopped) return;
    this.#isFailed = true;
    this.#options.log.error("the Raft log has failed", { error: error.message });
    this.#halt();
    this.#options.host.fatal(error instanceof LostEntriesError ? outdatedLogError(error) : error);
  }

  #halt(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#cancelTick();
    this.#space.stop();
    this.replica.stop();
  }
}
