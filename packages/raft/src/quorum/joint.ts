// Joint consensus (§6): elections and commits require separate majorities of the old and new configurations. With no
// outgoing voters, this reduces to a simple majority.
import type { RaftId } from "../raft-id.ts";
import { majorityIndex, majorityVote, type VoteResult } from "./majority.ts";

/** The two voter sets of a joint configuration, which may overlap. */
export interface JointVoters {
  readonly incoming: readonly RaftId[];
  /** The voters of the old configuration. Empty unless the configuration is joint. */
  readonly outgoing: readonly RaftId[];
}

/** Returns the highest index replicated on both majorities. `matchOf` returns 0 for an unknown match index. */
export function jointIndex(voters: JointVoters, matchOf: (id: RaftId) => number): number {
  const index = majorityIndex(voters.incoming, matchOf);
  if (voters.outgoing.length === 0) return index;
  return Math.min(index, majorityIndex(voters.outgoing, matchOf));
}

/** A vote is won when both majorities grant it, and lost as soon as either rejects it. */
export function jointVote(voters: JointVoters, votes: ReadonlyMap<RaftId, boolean>): VoteResult {
  const incoming = majorityVote(voters.incoming, votes);
  if (voters.outgoing.length === 0) return incoming;
  const outgoing = majorityVote(voters.outgoing, votes);
  if (incoming === "lost" || outgoing === "lost") return "lost";
  return incoming === "won" && outgoing === "won" ? "won" : "pending";
}
