// The synchronous Raft API. It accepts inputs and returns one Ready at a time. The host (the application that embeds
// this package) provides the disk, network and clock.
import type { ConfChange, ConfChangeV2 } from "./conf-change.ts";
import type { RawNodeConfig } from "./config.ts";
import { campaign, tickElection } from "./election.ts";
import { assert, assertCounter } from "./errors.ts";
import { takeBeats, tickLeader } from "./heartbeat.ts";
import type { Message } from "./message.ts";
import { type ProposeResult, propose, proposeConfChange } from "./proposal.ts";
import { Raft } from "./raft.ts";
import type { RaftId } from "./raft-id.ts";
import { type ReadIndexResult, readIndex } from "./read-index.ts";
import { finishReady, type Handed, hasWork, type Ready, takeReady } from "./ready.ts";
import type { ConfState } from "./state.ts";
import { type Status, toStatus } from "./status.ts";
import { type TransferResult, transferLeadership } from "./transfer.ts";

/**
 * A member of a Raft group.
 *
 * Any other method may be called between ready() and advance(). Its effects appear in the next Ready, so a host that
 * persists asynchronously receives the accumulated work as one batch.
 */
export class RawNode {
  private readonly raft: Raft;
  private handed: Handed;
  private outstanding: Ready | undefined = undefined;
  /** Ticks since the outstanding Ready was returned. */
  private outstandingTicks = 0;
  private savedTerm: number;

  constructor(config: RawNodeConfig) {
    this.raft = new Raft(config);
    const { hardState } = config.storage.initialState();
    this.handed = { hardState, softState: { leader: undefined, role: "follower" } };
    this.savedTerm = hardState.term;
  }

  /** Advances the logical clock. The host calls this at a fixed interval. */
  tick(): void {
    this.outstandingTicks += 1;
    this.raft.caution.tick();
    if (this.raft.role === "leader") tickLeader(this.raft);
    else tickElection(this.raft);
  }

  /**
   * Starts an election, preceded by a pre-vote if enabled. Does nothing on a leader or a non-voter, or while a
   * committed configuration change is unapplied.
   */
  campaign(): void {
    campaign(this.raft);
  }

  /** Gives up leadership without a successor. Does nothing on any other member. */
  stepDown(): void {
    if (this.raft.role === "leader") this.raft.becomeFollower(this.raft.term, undefined);
  }

  /**
   * Processes a message from a peer. Drops messages that are addressed to another member, or that claim to come from
   * this member and would be mistaken for its own vote or acknowledgment.
   */
  step(message: Message): void {
    assertCounter(message.term, "term");
    if (message.to !== this.raft.id || message.from === this.raft.id) return;
    this.raft.step(message);
  }

  /** Appends an entry if this member is the leader. See ProposeResult for the guarantees. */
  propose(data: Uint8Array): ProposeResult {
    return propose(this.raft, "normal", data);
  }

  /** Proposes a configuration change. `encoded` is the serialized `change` and becomes the entry's data. */
  proposeConfChange(change: ConfChange | ConfChangeV2, encoded: Uint8Array): ProposeResult {
    return proposeConfChange(this.raft, change, encoded);
  }

  /**
   * Transfers leadership to `transferee`, forwarding the request to the leader if necessary. Watch the soft state for
   * the outcome. Proposals are rejected during the transfer, for at most electionTicks.
   */
  transferLeadership(transferee: RaftId): TransferResult {
    return transferLeadership(this.raft, transferee);
  }

  /**
   * Requests an index at which a read that starts now is linearizable. The result arrives as a ReadState with the same
   * `context`, which is opaque to Raft. A leader change or a lost message can drop the request, so the host should
   * retry with a new context after an election timeout.
   */
  readIndex(context: Uint8Array): ReadIndexResult {
    return readIndex(this.raft, context);
  }

  /**
   * Applies a committed configuration change. Call this while applying the entry, before advance(), or skip the call to
   * reject an invalid change. Returns the configuration to store in snapshots.
   */
  applyConfChange(change: ConfChange | ConfChangeV2): ConfState {
    return this.raft.applyConfChange(change);
  }

  /** Reports whether ready() has work to return. False while a Ready is outstanding. */
  hasReady(): boolean {
    return this.outstanding === undefined && hasWork(this.raft, this.handed);
  }

  /** Returns all pending work. The host must call advance() before calling this again. */
  ready(): Ready {
    assert(this.outstanding === undefined, "ready() was called again before advance()");
    const ready = takeReady(this.raft, this.handed);
    this.handed = {
      hardState: ready.hardState ?? this.handed.hardState,
      softState: ready.softState ?? this.handed.softState,
    };
    this.outstanding = ready;
    this.outstandingTicks = 0;
    return ready;
  }

  /**
   * Returns the heartbeats and heartbeat responses queued behind the outstanding Ready. The host may send them
   * immediately, so that a slow write does not trigger an election. Returns nothing once the write has exceeded the
   * election timeout: a member with a hung disk cannot make progress and must appear to be down.
   */
  takeBeats(): readonly Message[] {
    const { raft, outstanding, outstandingTicks, savedTerm } = this;
    const isHung = outstandingTicks > raft.config.electionTicks * raft.caution.factor;
    // Do not send a term that is not yet persisted, because a crash could roll it back.
    if (outstanding === undefined || isHung || savedTerm !== raft.term) return [];
    return takeBeats(raft);
  }

  /** Signals that the host has fully processed the outstanding Ready. Pass `ready` to have it verified. */
  advance(ready?: Ready): void {
    const { outstanding } = this;
    assert(outstanding !== undefined, "advance() was called without a Ready");
    assert(
      ready === undefined || ready === outstanding,
      "advance() was called with the wrong Ready",
    );
    this.outstanding = undefined;
    this.savedTerm = this.handed.hardState.term;
    finishReady(this.raft, outstanding, this.handed.hardState);
  }

  status(): Status {
    return toStatus(this.raft);
  }

  /**
   * Sets a minimum multiplier for the election timeout and the quorum check interval, for busy groups whose members
   * respond late. `factor` must be at least 1.
   */
  setPatience(factor: number): void {
    assert(factor >= 1, `timeout factor must be at least 1, got ${factor}`);
    this.raft.caution.least = factor;
  }

  /**
   * Reports that the process of `id` appears to have exited. If it is the leader, this member times out after two
   * missed heartbeats instead of electionTicks.
   */
  reportEnded(id: RaftId): void {
    if (this.raft.leader === id && this.raft.role === "follower") {
      this.raft.leaderBeat.isSaidDead = true;
    }
  }

  /** Reports that the last message to `id` was not delivered. The leader falls back to probing it. */
  reportUnreachable(id: RaftId): void {
    const progress = this.raft.tracker.progress(id);
    if (this.raft.role === "leader" && progress?.state === "replicate") progress.becomeProbe();
  }

  /**
   * Reports the outcome of sending a snapshot to `id`. Must be called for every snapshot message, because replication
   * to that member is paused until then. After a failure, the retry waits for a heartbeat response.
   */
  reportSnapshot(id: RaftId, ok: boolean): void {
    const progress = this.raft.tracker.progress(id);
    if (this.raft.role !== "leader" || progress?.state !== "snapshot") return;
    if (!ok) progress.snapshotIndex = 0;
    progress.becomeProbe();
    progress.isProbeSent = true;
  }
}
