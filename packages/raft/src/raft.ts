// A member's state and its transitions. Message handling is in step-<role>.ts, elections in election.ts, and log
// replication in replication.ts. Section numbers refer to the extended Raft paper (Ongaro, Ousterhout: In Search of an
// Understandable Consensus Algorithm).
import { Caution } from "./caution.ts";
import { type ConfChange, type ConfChangeV2, changedConfState } from "./conf-change.ts";
import { compactConfState } from "./conf-state.ts";
import { assertConfig, type RawNodeConfig } from "./config.ts";
import { answerPreVote, answerVote, countVote, isAgainstLease } from "./election.ts";
import { type Entry, type EntryType, entryBytes, isConfChange } from "./entry.ts";
import { assert, assertCounter } from "./errors.ts";
import { LeaderBeat } from "./leader-beat.ts";
import { RaftLog } from "./log.ts";
import { type Draft, isAboutNextTerm, isFromLeader, isResponse, type Message } from "./message.ts";
import { maybeLeaveJoint } from "./proposal.ts";
import type { RaftId } from "./raft-id.ts";
import { answerConfirmed, type ReadState } from "./read-index.ts";
import { ReadOnly } from "./read-only.ts";
import {
  findPendingRemoval,
  type Leaver,
  noteLeavers,
  type PendingRemoval,
  toPendingRemoval,
} from "./removal.ts";
import { maybeCommit } from "./replication.ts";
import type { ConfState, HardState, Role, SnapshotMetadata } from "./state.ts";
import { stepCandidate } from "./step-candidate.ts";
import { stepFollower } from "./step-follower.ts";
import { stepLeader } from "./step-leader.ts";
import { Tracker } from "./tracker/tracker.ts";
import { abortTransfer } from "./transfer.ts";

const stepByRole: Readonly<Record<Role, (raft: Raft, message: Message) => void>> = {
  follower: stepFollower,
  "pre-candidate": stepCandidate,
  candidate: stepCandidate,
  leader: stepLeader,
};

/** The become… methods perform all role and term transitions, and reset the state that depends on them. */
export class Raft {
  readonly id: RaftId;
  readonly config: RawNodeConfig;
  readonly log: RaftLog;
  readonly tracker: Tracker;
  term: number;
  vote: RaftId | undefined;
  role: Role = "follower";
  leader: RaftId | undefined = undefined;
  /** Outgoing messages for the next Ready. */
  messages: Message[] = [];
  /** Confirmed reads for the next Ready. */
  readStates: ReadState[] = [];
  /** Leader only: reads awaiting confirmation. */
  readOnly: ReadOnly = new ReadOnly();
  /** Leader only: the target of the current leadership transfer. */
  transferee: RaftId | undefined = undefined;
  /** Ticks since the last message from the leader, the start of the election, or the last quorum check. */
  elapsedTicks = 0;
  /** Leader only: ticks since the last heartbeat. */
  heartbeatElapsedTicks = 0;
  electionTimeoutTicks = 0;
  /** Follower only: the leader's observed heartbeat interval. */
  readonly leaderBeat: LeaderBeat = new LeaderBeat();
  /** Election backoff. */
  readonly caution: Caution = new Caution();
  /** The configuration at the applied index. It is the active one except while a snapshot is being installed. */
  appliedConfState: ConfState;
  /** Leader only: configuration changes are rejected until this index is applied. */
  pendingConfChangeIndex = 0;
  /** Leader only: ticks since this leader was removed (see heartbeat.ts). */
  removedTicks = 0;
  /** Leader only: a removal that is in the log but not yet applied (see removal.ts). */
  pendingRemoval: PendingRemoval | undefined = undefined;
  /** Leader only: removed members that must not be notified yet. */
  leavers: readonly Leaver[] = [];
  /** Leader only: total size of this term's unapplied entries. */
  uncommittedBytes = 0;

  constructor(config: RawNodeConfig) {
    assertConfig(config);
    const { hardState, confState } = config.storage.initialState();
    assertCounter(hardState.term, "term");
    assertCounter(hardState.commit, "commit");
    this.id = config.id;
    this.config = config;
    this.log = new RaftLog(config.storage, hardState.commit, config.applied);
    this.tracker = new Tracker({
      messagesMax: config.inflightMessagesMax,
      bytesMax: config.inflightBytesMax ?? Number.POSITIVE_INFINITY,
    });
    this.tracker.setConfState(confState, this.log.lastIndex() + 1);
    this.appliedConfState = this.tracker.confState();
    // An interrupted write can leave entries with a newer term than the hard state. This member sent no response or
    // vote in that term, so it can safely adopt the term with no vote cast.
    const lastTerm = this.log.lastTerm();
    this.term = Math.max(hardState.term, lastTerm);
    this.vote = hardState.term < lastTerm ? undefined : hardState.vote;
    this.commitAllButLastConfChange();
    this.resetElectionTimer();
  }

  hardState(): HardState {
    return { term: this.term, vote: this.vote, commit: this.log.committed };
  }

  /**
   * Applies the term rules of §5.1: a newer term converts this member to a follower, and a message with an older term
   * is rejected. All other messages are dispatched by role.
   */
  step(message: Message): void {
    if (isResponse(message) && !this.tracker.isMember(message.from)) return;
    const isTermless = message.type === "read-index";
    if (!isTermless && message.term < this.term) {
      this.answerStale(message);
      return;
    }
    if (message.term > this.term) {
      if (isAgainstLease(this, message)) return;
      if (!isAboutNextTerm(message)) {
        this.learnFromSuccession(message);
        this.becomeFollower(message.term, isFromLeader(message) ? message.from : undefined);
      }
    }
    if (message.type === "vote") answerVote(this, message);
    else if (message.type === "pre-vote") answerPreVote(this, message);
    else stepByRole[this.role](this, message);
  }

  /**
   * Leaves the election timer running: only a message from the leader or a granted vote resets it (§5.2). Otherwise, a
   * candidate that cannot win could keep raising the term and block one that can.
   */
  becomeFollower(term: number, leader: RaftId | undefined): void {
    assert(term >= this.term, `the term decreased from ${this.term} to ${term}`);
    // A leader uses the timer for its quorum check, so restart it when stepping down.
    if (this.role === "leader") this.resetElectionTimer();
    this.reset(term);
    this.role = "follower";
    this.leader = leader;
  }

  /** The term and vote stay unchanged until a quorum grants the pre-vote (Raft thesis, §9.6). */
  becomePreCandidate(): void {
    assert(this.role !== "leader", "a leader must not campaign");
    this.reset(this.term);
    this.resetElectionTimer();
    this.role = "pre-candidate";
  }

  /** Increments the term and votes for this member (§5.2). The vote counts once it is persisted (see saved()). */
  becomeCandidate(): void {
    assert(this.role !== "leader", "a leader must not campaign");
    this.reset(this.term + 1);
    this.resetElectionTimer();
    this.role = "candidate";
    this.vote = this.id;
  }

  /** Takes office (§5.2) and appends a no-op entry (§8), which indirectly commits all earlier entries (§5.4.2). */
  becomeLeader(): void {
    assert(this.role === "candidate", `a ${this.role} must not become the leader`);
    this.reset(this.term);
    this.elapsedTicks = 0;
    this.role = "leader";
    this.leader = this.id;
    this.updateOwnMatch();
    this.tracker.progress(this.id)?.becomeReplicate();
    this.pendingRemoval = findPendingRemoval(this);
    // Block configuration changes until the no-op entry is applied, in case the previous leader left one pending.
    this.pendingConfChangeIndex = this.appendAsLeader("normal", new Uint8Array());
  }

  appendAsLeader(type: EntryType, data: Uint8Array): number {
    const entry: Entry = { term: this.term, index: this.log.lastIndex() + 1, type, data };
    this.log.append([entry]);
    this.pendingRemoval = toPendingRemoval(this, entry) ?? this.pendingRemoval;
    this.uncommittedBytes += entryBytes(data);
    return entry.index;
  }

  /**
   * Called after the host persists a Ready. `hardState` is the latest persisted hard state. This member's log and vote
   * count toward a quorum only from this point, because a crash could have lost them earlier.
   */
  saved(hardState: HardState): void {
    if (this.role === "leader" && this.updateOwnMatch()) maybeCommit(this);
    const isVoteSaved = hardState.term === this.term && hardState.vote === this.id;
    if (this.role === "candidate" && isVoteSaved) countVote(this, this.id, true);
  }

  /** Called after the host restores its state machine from a snapshot. */
  installed({ confState, index }: SnapshotMetadata): void {
    this.log.unstable.stableSnapshotTo(index);
    this.log.appliedTo(index);
    this.appliedConfState = compactConfState(confState);
  }

  /** Called after the host applies entries. On the leader, this frees quota for new proposals. */
  applied(entries: readonly Entry[]): void {
    const last = entries.at(-1);
    if (last === undefined) return;
    this.log.appliedTo(last.index);
    for (const entry of entries) {
      if (this.role !== "leader" || entry.term !== this.term) continue;
      this.uncommittedBytes -= entryBytes(entry.data);
    }
    assert(this.uncommittedBytes >= 0, "more bytes were applied than were proposed");
    maybeLeaveJoint(this);
  }

  /** Applies a committed configuration change. */
  applyConfChange(change: ConfChange | ConfChangeV2): ConfState {
    const confState = changedConfState(this.appliedConfState, change);
    this.appliedConfState = confState;
    // A newer snapshot arrived while the host was applying this entry, and its configuration is already active.
    if (this.log.unstable.snapshot !== undefined) return confState;
    const followers = this.tracker.followers(this.id);
    this.setConfState(confState);
    if (this.role !== "leader") return confState;
    noteLeavers(this, followers);
    // With fewer voters, pending entries and reads may now have a quorum.
    maybeCommit(this);
    answerConfirmed(this);
    if (this.transferee !== undefined && !this.tracker.isVoter(this.transferee)) {
      abortTransfer(this);
    }
    return confState;
  }

  setConfState(confState: ConfState): void {
    this.tracker.setConfState(confState, this.log.lastIndex() + 1);
    if (this.role === "leader") this.updateOwnMatch();
  }

  /** Queues a message. `envelope` overrides the sender or term, for forwarded messages and pre-votes. */
  send(draft: Draft, envelope: { readonly from?: RaftId; readonly term?: number } = {}): void {
    assert(draft.to !== this.id, "a member must not send to itself");
    this.messages.push({ ...draft, from: this.id, term: this.term, ...envelope });
  }

  resetElectionTimer(): void {
    const { electionTicks, prng } = this.config;
    const drawn = prng();
    assert(drawn >= 0 && drawn < 1, `the prng returned ${drawn}, outside [0, 1)`);
    this.electionTimeoutTicks = electionTicks + Math.floor(drawn * electionTicks);
    this.elapsedTicks = 0;
  }

  private reset(term: number): void {
    assertCounter(term, "term");
    if (term !== this.term) {
      this.vote = undefined;
      // A term has at most one leader.
      this.leaderBeat.reset();
      // Messages from the previous term are obsolete, and Raft tolerates message loss.
      this.messages = [];
    }
    this.term = term;
    this.leader = undefined;
    this.pendingConfChangeIndex = 0;
    this.removedTicks = 0;
    this.pendingRemoval = undefined;
    this.leavers = [];
    this.uncommittedBytes = 0;
    this.heartbeatElapsedTicks = 0;
    this.transferee = undefined;
    this.readOnly = new ReadOnly();
    this.tracker.reset(this.log.lastIndex() + 1);
  }

  /** Updates the election backoff when a newer term deposes the known leader, except in a leadership transfer. */
  private learnFromSuccession(message: Message): void {
    const isRequested =
      this.transferee !== undefined || (message.type === "vote" && message.isTransfer === true);
    if (isRequested || this.leader === undefined) return;
    if (this.role === "leader") this.caution.mistook();
    else this.caution.gaveUp(this.term);
  }

  /**
   * Responds to a message from an older term. A stale leader may not otherwise learn of the new term, because the
   * member that has it may be partitioned or ignored. A response with the newer term makes that leader step down. A
   * pre-candidate learns the term from the rejection.
   */
  private answerStale(message: Message): void {
    const { checkQuorum, preVote } = this.config;
    const to = message.from;
    if (message.type === "pre-vote") {
      this.send({ type: "pre-vote-response", to, granted: false });
    } else if (message.type === "append" || message.type === "heartbeat") {
      this.caution.heardOldLeader(message.term);
      if (checkQuorum !== true && preVote !== true) return;
      this.send({ type: "append-response", to, index: 0, rejection: undefined });
    }
  }

  /**
   * A leader appends a configuration change only after applying the previous one, so every change in the log except the
   * last is committed. An interrupted write may have lost the commit index, and this member would then campaign with a
   * configuration that is two changes old.
   */
  private commitAllButLastConfChange(): void {
    const { committed } = this.log;
    const tail = this.log.slice(committed + 1, this.log.lastIndex() + 1, Number.MAX_SAFE_INTEGER);
    assert(tail !== "compacted", "the log is compacted beyond its commit index");
    const changes = tail.filter(isConfChange);
    this.log.commitTo(changes.at(-2)?.index ?? committed);
  }

  private updateOwnMatch(): boolean {
    return this.tracker.progress(this.id)?.maybeUpdate(this.log.stableIndex()) ?? false;
  }
}
