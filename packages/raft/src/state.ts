// The state that a member persists in addition to its log (§5.1, figure 2: "persistent state").
import type { RaftId } from "./raft-id.ts";

/** Must be persisted before sending any message that depends on it. */
export interface HardState {
  readonly term: number;
  /** The candidate that this member voted for in `term`. */
  readonly vote: RaftId | undefined;
  /** May be stale after a crash. It can be recovered, so changing only this field needs no fsync. */
  readonly commit: number;
}

/**
 * The group's configuration. It is stored in every snapshot because the preceding log is discarded. Omitted fields are
 * empty or false (see completeConfState()). The lists are disjoint, except that votersOutgoing may overlap with voters
 * and learnersNext.
 */
export interface ConfState {
  /** The voting members. In a joint configuration, the incoming voters. */
  readonly voters: readonly RaftId[];
  /** Members that replicate the log but do not vote or count toward a quorum. */
  readonly learners?: readonly RaftId[];
  /** Joint configuration only: the previous voters, whose majority is also required. */
  readonly votersOutgoing?: readonly RaftId[];
  /** Joint configuration only: outgoing voters that become learners afterward. */
  readonly learnersNext?: readonly RaftId[];
  /** Joint configuration only: whether the leader leaves it automatically. */
  readonly autoLeave?: boolean;
}

/** The last entry included in a snapshot, and the configuration at that entry. */
export interface SnapshotMetadata {
  readonly index: number;
  readonly term: number;
  readonly confState: ConfState;
}

/** The state machine at a given index, in the host's format. Index 0 means there is no snapshot yet. */
export interface Snapshot {
  readonly metadata: SnapshotMetadata;
  readonly data: Uint8Array;
}

/** Volatile state that is reported to the host when it changes. Never persisted. */
export interface SoftState {
  readonly leader: RaftId | undefined;
  readonly role: Role;
}

/**
 * A member's role in its current term (§5.1). A "pre-candidate" checks whether it could win an election before starting
 * one (Raft thesis, §9.6).
 */
export type Role = "follower" | "pre-candidate" | "candidate" | "leader";

/** Reports whether two hard states are equal. */
export function isSameHardState(left: HardState, right: HardState): boolean {
  return left.term === right.term && left.vote === right.vote && left.commit === right.commit;
}
