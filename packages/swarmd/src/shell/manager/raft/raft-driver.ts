/**
 * Drives a replica: gives it time, and performs what core/replica/log-machine.ts says, which knows the order of
 * saving, sending and applying. A failed write ends the driver.
 */
import { LostEntriesError, type Message } from "@swarmkit/raft";
import type { Prng } from "../../../core/lib/prng.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { type LogEffect, type LogInput, LogMachine } from "../../../core/replica/log-machine.ts";
import { Replica } from "../../../core/replica/replica.ts";
import type { SnapshotEffect, SnapshotPolicy } from "../../../core/replica/snapshot-machine.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";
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
import { segmentBytesDefault } from "./wal/wal.ts";
import { systemWalFiles, type WalFiles } from "./wal/wal-files.ts";

/** How a member runs. */
export interface RaftDriverOptions {
  readonly directories: { readonly wal: string; readonly snapshots: string };
  /** The data encryption keys of the key file. */
  readonly keys: DataKeys;
  /** Makes the key file keep only the pending key: nothing needs the other any more. */
  readonly keyRotated?: () => Promise<void>;
  /** This node's id, and the address that other managers reach it at. */
  readonly nodeId: string;
  readonly address: string;
  /** Where there is no log yet: drawn when absent, and then a new group is founded. */
  readonly raftId?: string;
  /** Where there is no log yet: an existing group, which knows this member, will bring it. */
  readonly isJoining?: boolean;
  /** Go on alone with what this member has; see recovery.ts. */
  readonly forceNewCluster?: boolean;
  readonly clock: Clock;
  readonly prng: Prng;
  readonly log: Logger;
  readonly host: RaftHost;
  /** Takes messages to other members; they may be lost. */
  readonly send?: (messages: readonly Message[]) => void;
  /** Told of each raft tick, after the replica. */
  readonly ticked?: () => void;
  /** How many times as long as usual a leader may be silent; asked at each tick. */
  readonly patience?: () => number;
  /** When to take snapshots; asked each time. */
  readonly snapshotPolicy?: () => SnapshotPolicy;
  /** Told how long each snapshot took. */
  readonly snapshotTook?: (durationMs: Millis) => void;
  /** Default 100. */
  readonly tickMs?: Millis;
  /** Ticks without a leader before an election. Default 10. */
  readonly electionTicks?: number;
  /** Ticks between heartbeats. Default 1. */
  readonly heartbeatTicks?: number;
  /** For tests: default 64,000,000. */
  readonly segmentBytes?: number;
  /** For tests: default the machine's files. */
  readonly files?: WalFiles;
}

type SaveEffect = Extract<LogEffect, { readonly type: "save" }>;
type SnapshotOver = Extract<LogEffect, { readonly type: "snapshot-over" }>;

/** Work that took longer is followed by a turn of everybody else. */
const turnMsMax: Millis = 10;
/** What is to be written waits no longer than this for company. */
const gatherMsMax: Millis = 10;

/** One member of the raft group. */
export class RaftDriver {
  readonly replica: Replica;
  readonly #options: RaftDriverOptions;
  readonly #raftLog: RaftLog;
  readonly #machine: LogMachine;
  readonly #snapshotter: Snapshotter;
  #cancelTick: CancelTimer = () => undefined;
  #isStarted = false;
  #isStopped = false;
  #isFailed = false;
  #isScheduled = false;
  #isSaving = false;
  #progress = 0;
  /** How often there may have been something to write. */
  #wakeCount = 0;
  /** Changes that one write had of late: as many as the last had, and half of what counted before at least. */
  #savedTogether = 0;
  /** The replica's count at the last write: what is deferred shares entries. */
  #deferredCount = 0;
  /** Undefined while there is no work. */
  #turnBeganAt: Millis | undefined;
  #snapshotBeganAt: Millis = 0;
  /** All that stop() has to wait for. */
  readonly #underWay = new Set<Promise<void>>();

  /** Opens the log; start() comes next. Rejects with a coded error. */
  static async open(options: RaftDriverOptions): Promise<RaftDriver> {
    const raftLog = await openRaftLog({
      files: options.files ?? systemWalFiles,
      directories: options.directories,
      keys: options.keys,
      ...(options.keyRotated === undefined ? {} : { keyRotated: options.keyRotated }),
      segmentBytes: options.segmentBytes ?? segmentBytesDefault,
      log: options.log,
      isJoining: options.isJoining ?? false,
      forceNewCluster: options.forceNewCluster ?? false,
      founder: {
        raftId: options.raftId ?? drawRaftId(options.prng),
        nodeId: options.nodeId,
        addr: options.address,
      },
    });
    return new RaftDriver(options, raftLog);
  }

  private constructor(options: RaftDriverOptions, raftLog: RaftLog) {
    this.#options = options;
    this.#raftLog = raftLog;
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
      ...{ raftLog, log },
      encodeState: () => this.#encodeState(),
    });
    this.#machine = new LogMachine({
      ...{ replica, storage, policy, snapshotIndex: snapshot?.metadata.index ?? 0 },
      oldKeyIndex: keys.isRotating ? wal.highestIndex : undefined,
      isSnapshotUseful: (index, newestIndex) => wal.isSnapshotUseful(index, newestIndex),
    });
  }

  /** Restores the host from the log, and goes on from there. Throws a coded error. */
  start(): void {
    this.#isStarted = true;
    this.replica.start();
    this.#armTick(this.#options.clock.now());
    this.#schedule();
  }

  /**
   * Takes a message of another member. One that contradicts what was acknowledged here ends the driver: a
   * member without it must not count, and least of all vote. A snapshot that cannot be read is dropped, and the
   * answer says why.
   */
  step(message: Message): string | undefined {
    try {
      return this.replica.step(message);
    } catch (error) {
      this.#fail(error as Error);
      return undefined;
    }
  }

  /** Grows while time passes here and what is to be saved gets saved. */
  get progress(): number {
    return this.#progress;
  }

  /** Whether the data key is being replaced. */
  get isRotatingKey(): boolean {
    return this.#raftLog.keys.isRotating;
  }

  /**
   * Writes everything under `key` from now on, which the key file must have as pending. `keyRotated` is
   * called once nothing needs the old key any more: when a snapshot was taken, and after a restart at most.
   */
  rotateDataKey(key: Uint8Array): void {
    beginKeyRotation(this.#raftLog, key);
    if (this.#isStopped) return;
    this.#step({ type: "key-replaced", oldKeyIndex: this.#raftLog.wal.highestIndex });
  }

  /**
   * Ends the driver: finishes the write that is under way and closes the files. Proposals that are not
   * applied by then are lost to the host, as when leadership ends.
   */
  async stop(): Promise<void> {
    this.#halt();
    // The end of one may be the beginning of another.
    while (this.#underWay.size > 0) await Promise.all(this.#underWay);
    await this.#raftLog.wal.close().catch((error: Error) => {
      // A failure before the stop was told to the host already.
      if (!this.#isFailed) throw error;
    });
  }

  #armTick(previousMs: Millis): void {
    const { clock, tickMs = 100 } = this.#options;
    // After a pause of the process, missed ticks are not made up for: nobody could answer in between.
    const atMs = Math.max(previousMs + tickMs, clock.now());
    this.#cancelTick = clock.setTimer(atMs, () => {
      this.#armTick(atMs);
      if (!this.#isSaving) this.#progress += 1;
      this.replica.setTimeoutFactor(this.#options.patience?.() ?? 1);
      this.replica.tick();
      this.#options.ticked?.();
      this.#step({ type: "tick" });
    });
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
        this.#track(this.#save(effect));
        return;
      case "flush":
        this.#track(this.#raftLog.wal.flush({ sync: false }));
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
   * Takes the next work once the current turn is over, so that all that the turn brings shares a write. Where many write at
   * once it also waits for those whose requests come on other connections.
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

  /** Sealing and applying may go on for long without a wait: timers, agents and other managers come in between. */
  async #endLongTurn(): Promise<void> {
    const { clock } = this.#options;
    if (this.#turnBeganAt === undefined || clock.now() - this.#turnBeganAt <= turnMsMax) return;
    await this.#endTurn();
  }

  /** Waits for as long as each turn brings more: another write would cost all of them more than that. */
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

  async #saveSnapshot(effect: SnapshotEffect): Promise<void> {
    const input = await this.#snapshotter
      .perform(effect)
      .catch((error: Error): LogInput => ({ type: "snapshot-failed", error }));
    this.#step(input);
  }

  async #encodeState(): Promise<Uint8Array> {
    const encodeStore = this.#options.host.takeSnapshot();
    const membership = replicaCodec.encodeMembership(this.replica.membership.toSnapshot());
    // Encoding may take long: entries that are waiting go first.
    await new Promise(setImmediate);
    return composeSnapshotData({ membership, store: await encodeStore() });
  }

  #endSnapshot({ index, error }: SnapshotOver): void {
    const { clock, log, snapshotTook } = this.#options;
    if (error === undefined) snapshotTook?.(clock.now() - this.#snapshotBeganAt);
    else {
      const message = "a snapshot of the raft log could not be saved; the log is kept instead";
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

  /** Snapshots are on disk only, and must not hold up the messages beside them. */
  #sendSnapshot(message: Message & { readonly type: "snapshot" }): void {
    const { send, log } = this.#options;
    this.#snapshotter.withData(message).then(
      (whole) => {
        if (whole === undefined) this.replica.reportSnapshot(message.to, false);
        else send?.([whole]);
      },
      (error: Error) => {
        log.error("a snapshot for another manager cannot be read", { error: error.message });
        this.replica.reportSnapshot(message.to, false);
      },
    );
  }

  /** Ends the driver after a failure that leaves the log or the host in doubt. */
  #fail(error: Error): void {
    if (this.#isStopped) return;
    this.#isFailed = true;
    this.#options.log.error("the raft log can no longer be kept", { error: error.message });
    this.#halt();
    this.#options.host.fatal(error instanceof LostEntriesError ? outdatedLogError(error) : error);
  }

  #halt(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#cancelTick();
    this.replica.stop();
  }
}
