// One manager's copy of the replicated log: the Raft node, the group's membership, and the leadership state that the
// manager acts on. Data to save and send is returned as Work, which log-machine.ts sequences. Committed entries
// reach the host through applier.ts.
//
// All other methods may be called while a save is in progress. Their results go into the next Work.
//
// A save that hangs stalls the replica: it gives up leadership, knows no leader, and ignores messages and ticks, whose
// results could only pile up. It continues as a follower when the save finishes.
import type { RaftMember } from "@swarmkit/proto/types";
import type {
  ConfChange,
  ConfState,
  Entry,
  HardState,
  Message,
  ProposeResult,
  RaftId,
  RawNode,
  ReadIndexResult,
  Ready,
  RefusalReason,
  Snapshot,
  Status,
  TransferResult,
} from "@swarmkit/raft";
import { assert } from "../lib/assert.ts";
import { Applier, type ApplierOptions } from "./applier.ts";
import { stallTicks } from "./election-timeout.ts";
import type { Membership } from "./membership.ts";
import { splitMessages, withVoter } from "./outgoing.ts";
import { createRaftNode, type RaftNodeOptions } from "./raft-node.ts";
import { findSnapshotFlaw } from "./snapshot-flaw.ts";

export interface ReplicaOptions extends ApplierOptions, RaftNodeOptions {
  /** Called whenever there may be new work to take. */
  wake(): void;
}

/** Data to save and messages to send. See log-machine.ts for the order. */
export interface Work {
  /**
   * A leader's appends and heartbeats, which can be sent immediately. Followers may save in parallel with the leader,
   * which counts itself toward the quorum only after its own save (Raft thesis, §10.2.1).
   */
  readonly early: readonly Message[];
  /** A snapshot from the leader, which replaces the log. */
  readonly snapshot: Snapshot | undefined;
  /** These entries replace any existing log entries from the first one's index onward. */
  readonly entries: readonly Entry[];
  readonly hardState: HardState | undefined;
  /** Whether the data must be durable before saved() is called. */
  readonly mustSync: boolean;
  /** Messages that acknowledge the save, and so must be sent after it. */
  readonly messages: readonly Message[];
}

/** The result of a proposal: the log index that it will have if committed, or the reason why it was rejected. */
export type ReplicaProposal =
  | { readonly ok: true; readonly index: number }
  | { readonly ok: false; readonly reason: RefusalReason | "stopped" };

export class Replica {
  readonly #options: ReplicaOptions;
  readonly #node: RawNode;
  readonly #applier: Applier;
  #endIndex: number;
  #isStopped = false;
  #isStalled = false;
  /** Ticks since the Work in progress was taken. */
  #savingTicks = 0;
  #savedTerm: number;
  #taken: { readonly work: Work; readonly ready: Ready } | undefined;
  #deferred: (() => void) | undefined;
  #deferredCount = 0;

  constructor(options: ReplicaOptions) {
    this.#options = options;
    this.#savedTerm = options.storage.initialState().hardState.term;
    this.#node = createRaftNode(options);
    this.#applier = new Applier(this.#node, options);
    this.#endIndex = options.storage.lastIndex();
  }

  /** Restores the state machine from the snapshot. Must be called once, before any other method. */
  start(): void {
    this.#applier.start();
    this.#campaignAlone();
    this.#options.wake();
  }

  /** Stops accepting input, and tells the host that any leadership has ended. */
  stop(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#applier.endLeadership();
  }

  /** This member's Raft ID. */
  get raftId(): RaftId {
    return this.#options.raftId;
  }

  /** Whether this member is the leader and has applied all entries from earlier terms. */
  get isLeader(): boolean {
    return this.#applier.isLeader;
  }

  /** Whether this member leads a group that has no other member. */
  get isSoleLeader(): boolean {
    const { learners = [], voters, votersOutgoing = [] } = this.confState;
    return (
      this.isLeader && [...voters, ...votersOutgoing, ...learners].every((id) => id === this.raftId)
    );
  }

  /** Whether a save has taken so long that this member has withdrawn until it finishes. */
  get isStalled(): boolean {
    return this.#isStalled;
  }

  /** The current leader, if known. */
  get leader(): RaftId | undefined {
    return this.#isStalled ? undefined : this.#applier.softState.leader;
  }

  /** Whether the leader is known to have committed an entry in its term. It accepts no changes before that. */
  get hasLeaderCommitted(): boolean {
    return this.leader !== undefined && this.#applier.appliedTerm === this.#node.status().term;
  }

  /** The index of the last applied entry. */
  get appliedIndex(): number {
    return this.#applier.appliedIndex;
  }

  /** The total size of the entry data applied since startup. */
  get appliedBytes(): number {
    return this.#applier.appliedBytes;
  }

  /** The Raft configuration as of appliedIndex. */
  get confState(): ConfState {
    return this.#applier.confState;
  }

  /** The group's current and former members. */
  get membership(): Omit<Membership, "apply" | "restore"> {
    return this.#applier.membership;
  }

  /** Returns the leader's member record, if known. */
  leaderMember(): RaftMember | undefined {
    return this.leader === undefined ? undefined : this.#applier.membership.find(this.leader);
  }

  /** Returns the index of the last log entry, whether committed or not. */
  lastIndex(): number {
    return this.#endIndex;
  }

  /**
   * Returns the applied entries after index `after`, up to `bytesMax` but at least one if there are any. Returns
   * "compacted" if the log no longer reaches back that far, and "ahead" if this member has not reached that index.
   */
  readApplied(after: number, bytesMax: number): readonly Entry[] | "compacted" | "ahead" {
    if (after > this.#applier.appliedIndex) return "ahead";
    if (after === this.#applier.appliedIndex) return [];
    const { storage } = this.#options;
    return storage.entries(after + 1, this.#applier.appliedIndex + 1, bytesMax);
  }

  /** Returns the Raft node's status. */
  status(): Status {
    return this.#node.status();
  }

  /**
   * Appends an entry to the log at lastIndex() + 1. The entry is committed when it is passed to the host to apply, and
   * is considered lost if leadership ends before then.
   */
  propose(data: Uint8Array): ReplicaProposal {
    assert(data.length > 0, "empty entries are reserved for Raft");
    return this.#append(() => this.#node.propose(data));
  }

  /**
   * Defers a proposal while earlier entries are waiting to be saved, which adds no latency. `propose` is called just
   * before the next Work is taken, and replaces any earlier deferred callback. Returns false without calling it if no
   * entries are waiting.
   */
  defer(propose: () => void): boolean {
    const isSaved = this.#endIndex === this.#options.storage.lastIndex();
    if (this.#isStopped || (isSaved && this.#deferred === undefined)) return false;
    this.#deferred = propose;
    this.#deferredCount += 1;
    this.#options.wake();
    return true;
  }

  /** The number of deferrals since startup. */
  get deferredCount(): number {
    return this.#deferredCount;
  }

  /** Appends a membership change, like propose(). */
  proposeConfChange(change: ConfChange): ReplicaProposal {
    const encoded = this.#options.codec.encodeConfChange(change);
    return this.#append(() => this.#node.proposeConfChange(change, encoded));
  }

  /** Transfers leadership, or asks the leader to do so. leaderChanged() is called if the transfer succeeds. */
  transferLeadership(to: RaftId): TransferResult {
    if (this.#isStopped) return { ok: false, reason: "no-leader" };
    const result = this.#node.transferLeadership(to);
    this.#options.wake();
    return result;
  }

  /** Requests a linearizable read. readReady() is called with the same context when the read can be served. */
  readIndex(context: Uint8Array): ReadIndexResult {
    if (this.#isStopped) return { ok: false, reason: "no-leader" };
    const result = this.#node.readIndex(context);
    this.#options.wake();
    return result;
  }

  /** Advances the Raft clock. */
  tick(): void {
    if (this.#isStopped || this.#isStalled) return;
    this.#node.tick();
    if (this.#taken !== undefined) this.#tickSave();
    this.#options.wake();
  }

  /**
   * Handles a message from another member. An unreadable snapshot is dropped, and the reason is returned. Raft would
   * otherwise replace the log with it, and the manager could then neither continue nor restart.
   */
  step(message: Message): string | undefined {
    if (this.#isStopped || this.#isStalled) return undefined;
    const isNewSnapshot =
      message.type === "snapshot" && message.snapshot.metadata.index > this.#applier.appliedIndex;
    const flaw = isNewSnapshot ? findSnapshotFlaw(message.snapshot.data, this.#options) : undefined;
    if (flaw !== undefined) return flaw;
    this.#node.step(message);
    this.#options.wake();
    return undefined;
  }

  /**
   * Reports a lost message. `hasEnded` means that nothing is listening at the member's address, so its process has
   * exited.
   */
  reportUnreachable(raftId: RaftId, hasEnded: boolean): void {
    if (this.#isStopped) return;
    this.#node.reportUnreachable(raftId);
    if (hasEnded) this.#node.reportEnded(raftId);
  }

  /** Sets the factor by which the election timeout is extended. */
  setTimeoutFactor(factor: number): void {
    this.#node.setPatience(factor);
  }

  /** Reports the result of sending a snapshot. Must be called for every snapshot sent. */
  reportSnapshot(raftId: RaftId, isDone: boolean): void {
    if (this.#isStopped) return;
    this.#node.reportSnapshot(raftId, isDone);
    this.#options.wake();
  }

  /** Returns the pending Work, or undefined if there is none or the previous Work has not been saved yet. */
  takeWork(): Work | undefined {
    const propose = this.#deferred;
    this.#deferred = undefined;
    propose?.();
    if (this.#isStopped || !this.#node.hasReady()) return undefined;
    const ready = this.#node.ready();
    const { entries, hardState, snapshot, mustSync } = ready;
    this.#endIndex = entries.at(-1)?.index ?? snapshot?.metadata.index ?? this.#endIndex;
    const isLeading = (ready.softState ?? this.#applier.softState).role === "leader";
    const isTermSaved = hardState === undefined || hardState.term === this.#savedTerm;
    const outgoing = ready.messages.map((message) => withVoter(message, this.#applier.confState));
    const [early, messages] = splitMessages(outgoing, isLeading && isTermSaved);
    const work = { early, snapshot, entries, hardState, mustSync, messages };
    this.#taken = { work, ready };
    this.#savingTicks = 0;
    return work;
  }

  /** Returns the heartbeat messages that can be sent while a save is in progress. */
  takeBeats(): readonly Message[] {
    return this.#isStopped ? [] : this.#node.takeBeats();
  }

  /** Applies the committed entries to the host. */
  apply(work: Work): void {
    this.#applier.apply(this.#readyOf(work));
  }

  /** Called when all of `work` is durable. */
  saved(work: Work): void {
    const ready = this.#readyOf(work);
    const { storage } = this.#options;
    storage.append(ready.entries);
    if (ready.hardState !== undefined) {
      storage.setHardState(ready.hardState);
      this.#savedTerm = ready.hardState.term;
    }
    this.#taken = undefined;
    this.#node.advance(ready);
    if (this.#isStalled) {
      this.#isStalled = false;
      this.#options.host.leaderChanged();
    }
    this.#campaignAlone();
    this.#options.wake();
  }

  /** Records that a local snapshot is on disk, and compacts the log to the last `keepEntries` entries before it. */
  snapshotSaved(
    at: { readonly index: number; readonly confState: ConfState },
    keepEntries: number,
  ): void {
    const { storage } = this.#options;
    // A snapshot from the leader may have arrived while this one was being written.
    if (at.index <= storage.snapshot().metadata.index) return;
    storage.createSnapshot(at.index, at.confState, new Uint8Array());
    if (at.index > keepEntries) storage.compact(at.index - keepEntries);
  }

  #tickSave(): void {
    const { electionTicks, host } = this.#options;
    this.#savingTicks += 1;
    this.#isStalled = this.#savingTicks > stallTicks(electionTicks, this.confState.voters.length);
    if (this.#isStalled) this.#node.stepDown();
    this.#applier.checkLeadership();
    if (this.#isStalled) host.leaderChanged();
  }

  #readyOf(work: Work): Ready {
    assert(this.#taken?.work === work, "the completed work does not match the work in progress");
    return this.#taken.ready;
  }

  #append(propose: () => ProposeResult): ReplicaProposal {
    if (this.#isStopped) return { ok: false, reason: "stopped" };
    if (!this.isLeader) {
      const isLedByOther = ![undefined, this.raftId].includes(this.leader);
      return { ok: false, reason: isLedByOther ? "not-leader" : "no-leader" };
    }
    const result = propose();
    if (!result.ok) return result;
    assert(
      result.index === this.#endIndex + 1,
      "a proposal was not appended at the end of the log",
    );
    this.#endIndex = result.index;
    this.#options.wake();
    return { ok: true, index: result.index };
  }

  /**
   * A sole member campaigns immediately. There is no need to wait for the election timeout, since no other member could
   * win.
   */
  #campaignAlone(): void {
    const { voters } = this.#applier.confState;
    if (this.leader === undefined && voters.length === 1 && voters[0] === this.raftId) {
      this.#node.campaign();
    }
  }
}
