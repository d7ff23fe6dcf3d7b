import {
  type CompleteConfState,
  compactConfState,
  completeConfState,
  confStateMembers,
} from "../conf-state.ts";
import { type JointVoters, jointIndex, jointVote } from "../quorum/joint.ts";
import type { VoteResult } from "../quorum/majority.ts";
import { type RaftId, sortRaftIds } from "../raft-id.ts";
import type { ConfState } from "../state.ts";
import { type InflightLimits, Inflights } from "./inflights.ts";
import { Progress } from "./progress.ts";

/** A member and its replication progress. */
export interface TrackedMember {
  readonly id: RaftId;
  readonly progress: Progress;
}

/** Tracks the active configuration, each member's progress, and the votes in the current election. */
export class Tracker {
  private readonly limits: InflightLimits;
  private membership: CompleteConfState = completeConfState({ voters: [] });
  private compactMembership: ConfState = { voters: [] };
  private voters: JointVoters = { incoming: [], outgoing: [] };
  private allVoters: readonly RaftId[] = [];
  private progresses: Map<RaftId, Progress> = new Map();
  /** `progresses` as a list, cached because every write reads it several times. */
  private memberList: readonly TrackedMember[] = [];
  private votes: Map<RaftId, boolean> = new Map();

  constructor(limits: InflightLimits) {
    this.limits = limits;
  }

  confState(): ConfState {
    return this.compactMembership;
  }

  isJoint(): boolean {
    return this.membership.votersOutgoing.length > 0;
  }

  /** Reports whether the leader should leave the joint configuration automatically. */
  isLeaveDue(): boolean {
    return this.isJoint() && this.membership.autoLeave;
  }

  /** Reports whether `id` is an incoming or outgoing voter. */
  isVoter(id: RaftId): boolean {
    return this.allVoters.includes(id);
  }

  isLearner(id: RaftId): boolean {
    return this.membership.learners.includes(id);
  }

  isMember(id: RaftId): boolean {
    return this.progresses.has(id);
  }

  /** Returns the incoming and outgoing voters, in numeric order for determinism. */
  voterIds(): readonly RaftId[] {
    return this.allVoters;
  }

  /** Returns all members in numeric order. */
  members(): readonly TrackedMember[] {
    return this.memberList;
  }

  /** Returns all members except the leader `id`, in numeric order. */
  followers(id: RaftId): readonly TrackedMember[] {
    return this.members().filter((member) => member.id !== id);
  }

  progress(id: RaftId): Progress | undefined {
    return this.progresses.get(id);
  }

  /**
   * Switches to a new configuration, keeping the progress of existing members. A new member is probed at `next` and
   * starts out active, because it has had no chance to respond yet.
   */
  setConfState(confState: ConfState, next: number): void {
    this.membership = completeConfState(confState);
    this.compactMembership = compactConfState(confState);
    const { voters: incoming, votersOutgoing: outgoing } = this.membership;
    this.voters = { incoming, outgoing };
    this.allVoters = sortRaftIds([...incoming, ...outgoing]);
    const known = this.progresses;
    this.setMembers(
      confStateMembers(confState).map((id) => ({
        id,
        progress: known.get(id) ?? this.freshProgress(next, true),
      })),
    );
  }

  /** Resets votes and progress for a new term, keeping the configuration. */
  reset(next: number): void {
    this.votes = new Map();
    this.setMembers(
      this.memberList.map(({ id }) => ({ id, progress: this.freshProgress(next, false) })),
    );
  }

  /** Only a member's first vote counts. */
  recordVote(id: RaftId, granted: boolean): void {
    if (!this.votes.has(id)) this.votes.set(id, granted);
  }

  voteResult(): VoteResult {
    return jointVote(this.voters, this.votes);
  }

  /** Returns the highest index that a quorum has persisted. */
  committableIndex(): number {
    return this.quorumIndex((id) => this.progresses.get(id)?.match ?? 0);
  }

  /** Returns the highest value that a quorum has reached. */
  quorumIndex(reachedBy: (id: RaftId) => number): number {
    return jointIndex(this.voters, reachedBy);
  }

  /** Reports whether the leader `id` has heard from a quorum since forgetActivity(). */
  isQuorumActive(id: RaftId): boolean {
    const activity = this.members().map((member): readonly [RaftId, boolean] => [
      member.id,
      member.id === id || member.progress.isActive,
    ]);
    return jointVote(this.voters, new Map(activity)) === "won";
  }

  forgetActivity(): void {
    for (const progress of this.progresses.values()) progress.isActive = false;
  }

  private setMembers(members: readonly TrackedMember[]): void {
    this.memberList = members;
    this.progresses = new Map(members.map(({ id, progress }) => [id, progress]));
  }

  private freshProgress(next: number, isActive: boolean): Progress {
    const progress = new Progress(next, new Inflights(this.limits));
    progress.isActive = isActive;
    return progress;
  }
}
