// Overrides the in-memory representation of fields for which the default mapping is unsuitable. The generator reads
// these tables, so run `pnpm generate` after changing them.
//
// Keys are `Message.field` as spelled in the .proto file, without the docker.swarmkit.v1 package.

/**
 * 64-bit fields represented as decimal strings, with the reason for each. Other 64-bit fields are numbers, and `$exact`
 * preserves any value that a number cannot represent.
 */
export const decimalStringFields: Readonly<Record<string, string>> = {
  "RaftMember.raft_id": "Raft IDs are random 63-bit integers.",
  "ManagerStatus.raft_id": "Raft IDs are random 63-bit integers.",
  "ResolveAddressRequest.raft_id": "Raft IDs are random 63-bit integers.",
  "JoinResponse.raft_id": "Raft IDs are random 63-bit integers.",
  "JoinResponse.removed_members": "Raft IDs are random 63-bit integers.",
  "ClusterSnapshot.removed": "Raft IDs are random 63-bit integers.",
  "raftpb.Message.to": "Raft IDs are random 63-bit integers.",
  "raftpb.Message.from": "Raft IDs are random 63-bit integers.",
  "raftpb.HardState.vote": "Raft IDs are random 63-bit integers.",
  "raftpb.ConfState.voters": "Raft IDs are random 63-bit integers.",
  "raftpb.ConfState.learners": "Raft IDs are random 63-bit integers.",
  "raftpb.ConfState.voters_outgoing": "Raft IDs are random 63-bit integers.",
  "raftpb.ConfState.learners_next": "Raft IDs are random 63-bit integers.",
  "raftpb.ConfChange.id": "A request ID uses all 64 bits: member prefix, time, counter.",
  "raftpb.ConfChange.node_id": "Raft IDs are random 63-bit integers.",
  "raftpb.ConfChangeSingle.node_id": "Raft IDs are random 63-bit integers.",
  "InternalRaftRequest.id": "A request ID uses all 64 bits: member prefix, time, counter.",
  "EncryptionKey.lamport_time": "A peer's clock, only compared and forwarded.",
  "Cluster.encryption_key_lamport_clock": "A peer's clock, only compared and forwarded.",
};

/** Enum fields that hold a bit mask and are represented as numbers, with the reason for each. */
export const bitMaskFields: Readonly<Record<string, string>> = {
  "WatchRequest.WatchEntry.action": "Several kinds of action may be watched at once.",
};
