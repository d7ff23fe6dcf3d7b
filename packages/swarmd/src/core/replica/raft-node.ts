// Configures the Raft node of a manager's replica.
import {
  type Entry,
  isConfChangeV2,
  type MemoryStorage,
  type RaftId,
  RawNode,
  type Snapshot,
} from "@swarmkit/raft";
import type { Prng } from "../lib/prng.ts";
import type { MembershipCodec } from "./codec.ts";

/** Maximum size of the entries that are proposed but not yet applied, in bytes including overhead. */
export const uncommittedBytesMax: number = 32 * 1024 * 1024;

/** Maximum size of the entries in one message to a follower, in bytes, as in SwarmKit. */
const appendBytesMax = 65_535;

/** Maximum number of unacknowledged appends per follower, as in SwarmKit. */
const inflightAppendsMax = 256;

export interface RaftNodeOptions {
  readonly raftId: RaftId;
  readonly storage: MemoryStorage;
  readonly snapshot: Snapshot | undefined;
  readonly codec: MembershipCodec;
  readonly prng: Prng;
  /** The election timeout, in ticks. */
  readonly electionTicks: number;
  /** The heartbeat interval, in ticks. */
  readonly heartbeatTicks: number;
}

export function createRaftNode(options: RaftNodeOptions): RawNode {
  const { raftId, storage, snapshot, codec, prng, electionTicks, heartbeatTicks } = options;
  return new RawNode({
    id: raftId,
    electionTicks,
    heartbeatTicks,
    storage,
    applied: snapshot?.metadata.index ?? 0,
    entryBytesMax: appendBytesMax,
    inflightMessagesMax: inflightAppendsMax,
    uncommittedBytesMax,
    preVote: true,
    checkQuorum: true,
    lazyCommits: true,
    removedBy: (entry) => findRemovedMember(entry, codec),
    prng,
  });
}

/** Returns the member that an entry removes. V2 changes are ignored, because SwarmKit never writes them. */
function findRemovedMember(entry: Entry, codec: MembershipCodec): RaftId | undefined {
  const change = codec.decodeConfChange(entry);
  if (isConfChangeV2(change) || change.type !== "remove-node") return undefined;
  return change.nodeId;
}
