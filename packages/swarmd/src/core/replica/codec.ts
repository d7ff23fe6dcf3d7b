import type {
  ClusterSnapshot,
  InternalRaftRequest,
  RaftMember,
  StoreAction,
  StoreSnapshot,
} from "@swarmkit/proto/types";
import type { ConfChange, ConfChangeV2, Entry } from "@swarmkit/raft";
import type { Authors } from "../store/types.ts";

/** Encodes and decodes the membership data in entries and snapshots. The shell provides the implementation. */
export interface MembershipCodec {
  encodeConfChange(change: ConfChange): Uint8Array;
  /** Decodes the membership change in an entry. Throws if this version does not support it. */
  decodeConfChange(entry: Entry): ConfChange | ConfChangeV2;
  encodeMember(member: RaftMember): Uint8Array;
  decodeMember(bytes: Uint8Array): RaftMember;
  encodeMembership(membership: ClusterSnapshot): Uint8Array;
  /** Splits a snapshot's data into membership, store and event history. `what` describes the snapshot in error messages. */
  splitSnapshot(
    data: Uint8Array,
    what: string,
  ): {
    readonly membership: ClusterSnapshot;
    readonly store: Uint8Array;
    readonly events?: Uint8Array | undefined;
  };
}

/** Encodes and decodes the store's entries and snapshots. */
export interface EntryCodec {
  encodeAction(action: StoreAction): Uint8Array;
  /** Builds an entry from actions that are already encoded, so that each is encoded only once. */
  encodeEntry(
    requestId: bigint,
    encodedActions: readonly Uint8Array[],
    authors?: Authors,
  ): Uint8Array;
  decodeEntry(data: Uint8Array): InternalRaftRequest & { readonly authors?: Authors };
  decodeStore(store: Uint8Array): StoreSnapshot;
}
