import type { Node, RaftMemberStatusReachability } from "@swarmkit/proto/types";

/** A member of the Raft group, as seen by a manager. */
export interface ClusterMember {
  /** A decimal string, because Raft IDs have 63 bits. */
  readonly raftId: string;
  readonly nodeId: string;
  readonly addr: string;
  readonly isLeader: boolean;
  readonly reachability: RaftMemberStatusReachability;
}

/** Adds the manager's Raft status, which is not kept in the store. */
export function withManagerStatus(node: Node, members: readonly ClusterMember[]): Node {
  const member = members.find(({ nodeId }) => nodeId === node.id);
  if (member === undefined) return node;
  const { raftId, addr, isLeader, reachability } = member;
  return { ...node, managerStatus: { raftId, addr, leader: isLeader, reachability } };
}
