import type { RaftMemberStatusReachability } from "@swarmkit/proto/types";

/** A member of the Raft group, as seen by a manager. */
export interface ClusterMember {
  /** A decimal string, because Raft IDs have 63 bits. */
  readonly raftId: string;
  readonly nodeId: string;
  readonly addr: string;
  readonly isLeader: boolean;
  readonly reachability: RaftMemberStatusReachability;
}
