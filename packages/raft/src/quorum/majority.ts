// Majority quorums (§5.2, §5.3), as pure functions.
import type { RaftId } from "../raft-id.ts";

/** The result is "pending" while outstanding votes can still change the outcome. */
export type VoteResult = "pending" | "won" | "lost";

/** Returns the quorum size: the smallest size at which any two sets of voters overlap. */
export function majoritySize(votersCount: number): number {
  return Math.floor(votersCount / 2) + 1;
}

/**
 * Returns the highest index replicated on a majority, or 0 if there are no voters. `matchOf` returns 0 for an unknown
 * match index.
 */
export function majorityIndex(voters: readonly RaftId[], matchOf: (id: RaftId) => number): number {
  if (voters.length === 0) return 0;
  const descending = voters.map(matchOf).sort((left, right) => right - left);
  return descending[majoritySize(voters.length) - 1] ?? 0;
}

/** Tallies the votes, ignoring non-voters. With no voters, the result is always "pending". */
export function majorityVote(
  voters: readonly RaftId[],
  votes: ReadonlyMap<RaftId, boolean>,
): VoteResult {
  if (voters.length === 0) return "pending";
  const needed = majoritySize(voters.length);
  const granted = voters.filter((id) => votes.get(id) === true).length;
  const refused = voters.filter((id) => votes.get(id) === false).length;
  if (granted >= needed) return "won";
  return voters.length - refused < needed ? "lost" : "pending";
}
