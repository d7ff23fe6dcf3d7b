import type { ClusterMember } from "./cluster-member.ts";

/**
 * Whether the Raft group keeps its quorum without a member, that is, whether a majority of the remaining members is
 * reachable (swarmkit manager/state/raft/raft.go, CanRemoveMember). Returns false for the last member and for an
 * unknown ID.
 */
export function canRemoveMember(members: readonly ClusterMember[], raftId: string): boolean {
  const rest = members.filter((member) => member.raftId !== raftId);
  if (rest.length === members.length || rest.length === 0) return false;
  const reachable = rest.filter(({ reachability }) => reachability === "REACHABLE");
  return reachable.length >= Math.floor(rest.length / 2) + 1;
}
