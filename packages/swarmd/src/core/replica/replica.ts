// One manager's copy of the replicated log: the Raft node, the group's membership, and the leadership state that the
// manager acts on. Data to save and send is returned as Work, which log-machine.ts sequences.
//
// All other methods may be called while a save is in progress. Their results go into the next Work.
import type { RaftMember } from "@swarmkit/proto/types";
import {
  type ConfChange,
  type ConfState,
  type Entry,
  type HardState,
  isConfChangeV2,
  type MemoryStorage,
  type Message,
  type ProposeResult,
  type RaftId,
  RawNode,
  type ReadIndexResult,
  type ReadState,
  type Ready,
  type RefusalReason,
  type Snapshot,
  type SoftState,
  type Status,
  type TransferResult,
} from "@swarmkit/raft";
import { assert } from "../lib/assert.ts";
import type { Prng } from "../lib/prng.ts";
import type { MembershipCodec } from "./codec.ts";
import { Membership } from "./membership.ts";
import { splitMessages, withVoter } from "./outgoing.ts";
import type { ReplicaHost } from "./replica-host.ts";
import { findSnapshotFlaw } from "./snapshot-flaw.ts";

/** Maximum size of the entries that are proposed but not yet applied, in bytes including overhead. */
export const uncommittedBytesMax: number = 32 * 1024 * 1024;

/** Maximum size of the entries in one message to a follower, in bytes, as in SwarmKit. */
const appendBytesMax = 65_535;

/** Maximum number of unacknowledged appends per follower, as in SwarmKit. */
const inflightAppendsMax = 256;

export interface ReplicaOptions {
  readonly raftId: RaftId;
  /** The persisted log, as read at startup. */
  readonly storage: MemoryStorage;
  /** The latest snapshot with its data, if any. The host is restored from it. */
  readonly snapshot: Snapshot | undefined;
  readonly host: ReplicaHost;
  readonly codec: MembershipCodec;
  readonly prng: Prng;
  /** The election timeout, in ticks. */
  readonly electionTicks: number;
  /** The heartbeat interval, in ticks. */
  readonly heartbeatTicks: number;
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

/** A term in which this member is the leader. */
interface Leadership {
  readonly term: number;
  /** The index of the term's first entry. */
  readonly firstIndex: number;
}

export class Replica {
  readonly #options: ReplicaOptions;
  readonly #node: RawNode;
  readonly #membership = new Membership();
  #confState: ConfState;
  #appliedIndex: number;
  #appliedBytes = 0;
  #endIndex: number;
  #softState: SoftState = { leader: undefined, role: "follower" };
  #leadership: Leadership | undefined;
  #isVisible = false;
  #isStopped = false;
  #isRemoved = false;
  #savedTerm: number;
  /** The term of the last applied entry. */
  #appliedTerm = 0;
  #reads: ReadState[] = [];
  #taken: { readonly work: Work; readonly ready: Ready } | undefined;
  #deferred: (() => void) | undefined;
  #deferredCount = 0;

  constructor(options: ReplicaOptions) {
    const { raftId, storage, snapshot, prng, electionTicks, heartbeatTicks } = options;
    this.#options = options;
    const { hardState, confState } = storage.initialState();
    this.#appliedIndex = snapshot?.metadata.index ?? 0;
    this.#confState = confState;
    this.#savedTerm = hardState.term;
    this.#node = new RawNode({
      id: raftId,
      electionTicks,
      heartbeatTicks,
      storage,
      applied: this.#appliedIndex,
      entryBytesMax: appendBytesMax,
      inflightMessagesMax: inflightAppendsMax,
      uncommittedBytesMax,
      preVote: true,
      checkQuorum: true,
      lazyCommits: true,
      removedBy: (entry) => this.#removedBy(entry),
      prng,
    });
    this.#endIndex = storage.lastIndex();
  }

  /** Restores the host from the snapshot. Must be called once, before any other method. */
  start(): void {
    const { snapshot } = this.#options;
    if (snapshot !== undefined) {
      this.#restore(snapshot);
      // Notify the host now, because the log after the snapshot may contain no membership change.
      this.#options.host.membersChanged();
      this.#tellRemoval();
    }
    this.#campaignAlone();
    this.#options.wake();
  }

  /** Stops accepting input, and tells the host that any leadership has ended. */
  stop(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#endLeadership();
  }

  /** This member's Raft ID. */
  get raftId(): RaftId {
    return this.#options.raftId;
  }

  /** Whether this member is the leader and has applied all entries from earlier terms. */
  get isLeader(): boolean {
    return this.#isVisible;
  }

  /** The current leader, if known. */
  get leader(): RaftId | undefined {
    return this.#softState.leader;
  }

  /** Whether the leader is known to have committed an entry in its term. It accepts no changes before that. */
  get hasLeaderCommitted(): boolean {
    return this.leader !== undefined && this.#appliedTerm === this.#node.status().term;
  }

  /** The index of the last applied entry. */
  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  /** The total size of the entry data applied since startup. */
  get appliedBytes(): number {
    return this.#appliedBytes;
  }

  /** The Raft configuration as of appliedIndex. */
  get confState(): ConfState {
    return this.#confState;
  }

  /** The group's current and former members. */
  get membership(): Omit<Membership, "apply" | "restore"> {
    return this.#membership;
  }

  /** Returns the leader's member record, if known. */
  leaderMember(): RaftMember | undefined {
    return this.leader === undefined ? undefined : this.#membership.find(this.leader);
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
    if (after > this.#appliedIndex) return "ahead";
    if (after === this.#appliedIndex) return [];
    const { storage } = this.#options;
    return storage.entries(after + 1, this.#appliedIndex + 1, bytesMax);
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
    if (this.#isStopped) return;
    this.#node.tick();
    this.#options.wake();
  }

  /**
   * Handles a message from another member. An unreadable snapshot is dropped, and the reason is returned. Raft would
   * otherwise replace the log with it, and the manager could then neither continue nor restart.
   */
  step(message: Message): string | undefined {
    if (this.#isStopped) return undefined;
    const isNews =
      message.type === "snapshot" && message.snapshot.metadata.index > this.#appliedIndex;
    const flaw = isNews ? findSnapshotFlaw(message.snapshot.data, this.#options) : undefined;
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
  setPatience(factor: number): void {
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
    const isLeading = (ready.softState ?? this.#softState).role === "leader";
    const isTermSaved = hardState === undefined || hardState.term === this.#savedTerm;
    const outgoing = ready.messages.map((message) => withVoter(message, this.#confState));
    const [early, messages] = splitMessages(outgoing, isLeading && isTermSaved);
    const work = { early, snapshot, entries, hardState, mustSync, messages };
    this.#taken = { work, ready };
    return work;
  }

  /** Returns the heartbeat messages that can be sent while a save is in progress. */
  takeBeats(): readonly Message[] {
    return this.#isStopped ? [] : this.#node.takeBeats();
  }

  /** Applies the committed entries to the host. */
  apply(work: Work): void {
    const ready = this.#readyOf(work);
    const { snapshot } = ready;
    // Handle loss of leadership first, because the state cannot be replaced while proposals are in flight.
    this.#noteRole(ready);
    if (snapshot !== undefined) {
      this.#options.storage.applySnapshot({ ...snapshot, data: new Uint8Array() });
      this.#restore(snapshot);
      this.#options.host.membersChanged();
    }
    const termBefore = this.#appliedTerm;
    for (const entry of ready.committedEntries) this.#applyEntry(entry);
    this.#reads.push(...ready.readStates);
    this.#showLeadership();
    const hasNewTerm = this.#appliedTerm !== termBefore;
    if (ready.softState !== undefined || hasNewTerm) this.#options.host.leaderChanged();
    this.#answerReads();
    this.#tellRemoval();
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

  #readyOf(work: Work): Ready {
    assert(
      this.#taken?.work === work,
      "the work that was applied or saved is not the work in progress",
    );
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

  #restore(snapshot: Snapshot): void {
    const { confState, index } = snapshot.metadata;
    const { codec, host } = this.#options;
    const parts = codec.splitSnapshot(snapshot.data, `the raft snapshot at entry ${index}`);
    this.#membership.restore(parts.membership);
    host.restoreSnapshot(parts.store, index);
    this.#confState = confState;
    this.#appliedIndex = index;
    this.#appliedTerm = snapshot.metadata.term;
  }

  /** Must be called before the entries of the same Ready are applied. */
  #noteRole({ softState, hardState, entries }: Ready): void {
    if (softState !== undefined) this.#softState = softState;
    const isLeading = this.#softState.role === "leader";
    // Compare terms, because leadership can be lost and regained between two Readys.
    const isSameTerm = hardState === undefined || hardState.term === this.#leadership?.term;
    if (this.#leadership !== undefined && (!isLeading || !isSameTerm)) this.#endLeadership();
    const last = entries.at(-1);
    if (isLeading && this.#leadership === undefined && last !== undefined) {
      this.#leadership = { term: last.term, firstIndex: last.index };
    }
  }

  #applyEntry(entry: Entry): void {
    this.#appliedIndex = entry.index;
    this.#appliedTerm = entry.term;
    this.#appliedBytes += entry.data.length;
    if (entry.type !== "normal") this.#applyConfChange(entry);
    else if (entry.data.length > 0) {
      const { data, index, term } = entry;
      this.#options.host.applyEntry({ data, index, term });
    }
  }

  #applyConfChange(entry: Entry): void {
    const { codec, host } = this.#options;
    const change = codec.decodeConfChange(entry);
    this.#membership.apply(change, codec.decodeMember);
    this.#confState = this.#node.applyConfChange(change);
    host.confChangeApplied(entry.index);
    host.membersChanged();
  }

  /**
   * Returns the member that an entry removes. V2 changes get no special handling, because SwarmKit never writes them.
   */
  #removedBy(entry: Entry): RaftId | undefined {
    const change = this.#options.codec.decodeConfChange(entry);
    if (isConfChangeV2(change) || change.type !== "remove-node") return undefined;
    return change.nodeId;
  }

  /**
   * Tells the host if this member was removed. A leader reveals a removal only once the others can continue alone, so
   * the member can stop as soon as it sees it. All committed entries are applied first, because a recovery may add the
   * member back.
   */
  #tellRemoval(): void {
    const { raftId } = this;
    const isOut = this.#membership.isRemoved(raftId) || this.#membership.isLeaving(raftId);
    if (this.#isRemoved || !isOut) return;
    if (this.#appliedIndex < this.#node.status().commit) return;
    this.#isRemoved = true;
    this.#options.host.removed();
  }

  /** Reports leadership to the host once all earlier entries are applied. */
  #showLeadership(): void {
    if (this.#isVisible || this.#leadership === undefined) return;
    if (this.#appliedIndex < this.#leadership.firstIndex) return;
    this.#isVisible = true;
    this.#options.host.leadershipChanged(true);
  }

  #endLeadership(): void {
    this.#leadership = undefined;
    if (!this.#isVisible) return;
    this.#isVisible = false;
    this.#options.host.leadershipChanged(false);
  }

  #answerReads(): void {
    if (this.#reads.length === 0) return;
    const isDue = ({ index }: ReadState): boolean => index <= this.#appliedIndex;
    const due = this.#reads.filter(isDue);
    this.#reads = this.#reads.filter((read) => !isDue(read));
    for (const { context } of due) this.#options.host.readReady(context);
  }

  /**
   * A sole member campaigns immediately. There is no need to wait for the election timeout, since no other member could
   * win.
   */
  #campaignAlone(): void {
    const { voters } = this.#confState;
    if (this.leader === undefined && voters.length === 1 && voters[0] === this.raftId) {
      this.#node.campaign();
    }
  }
}
