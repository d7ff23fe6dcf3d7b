import type { Raft } from "./raft.ts";
import type { RaftId } from "./raft-id.ts";
import type { ConfState, Role } from "./state.ts";
import type { ProgressState } from "./tracker/progress.ts";

/** A member's current state, for use in the host's logic, metrics and diagnostics. */
export interface Status {
  readonly id: RaftId;
  readonly role: Role;
  readonly leader: RaftId | undefined;
  readonly term: number;
  readonly vote: RaftId | undefined;
  readonly commit: number;
  readonly applied: number;
  readonly firstIndex: number;
  readonly lastIndex: number;
  /** The voters in numeric order. In a joint configuration, the incoming voters. */
  readonly voters: readonly RaftId[];
  /** The active configuration. */
  readonly confState: ConfState;
  /** Leader only: the target of the current leadership transfer. */
  readonly transferee: RaftId | undefined;
  /** Sorted by ID. Empty unless this member is the leader. */
  readonly progress: readonly MemberProgress[];
}

/** The leader's view of one member, which may be the leader itself. */
export interface MemberProgress {
  readonly id: RaftId;
  readonly state: ProgressState;
  readonly match: number;
  readonly next: number;
  readonly inflightMessages: number;
  readonly inflightBytes: number;
  readonly isLearner: boolean;
  /** Whether the member responded within the last one to two election timeouts. Always true for the leader. */
  readonly isActive: boolean;
}

/** Returns a copy of the member's state. */
export function toStatus(raft: Raft): Status {
  const { id, role, leader, term, vote, log, tracker, transferee } = raft;
  const confState = tracker.confState();
  return {
    id,
    role,
    leader,
    term,
    vote,
    commit: log.committed,
    applied: log.applied,
    firstIndex: log.firstIndex(),
    lastIndex: log.lastIndex(),
    voters: confState.voters,
    confState,
    transferee,
    progress: role === "leader" ? memberProgresses(raft) : [],
  };
}

function memberProgresses({ id: ownId, tracker }: Raft): readonly MemberProgress[] {
  return tracker.members().map(({ id, progress }) => {
    const { state, match, next, inflights } = progress;
    return {
      id,
      state,
      match,
      next,
      inflightMessages: inflights.count,
      inflightBytes: inflights.bytes,
      isLearner: tracker.isLearner(id),
      isActive: id === ownId || progress.isActive,
    };
  });
}
