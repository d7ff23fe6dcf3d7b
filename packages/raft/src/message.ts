// Messages between members. The host converts them to and from raftpb. There is deliberately no proposal message: only
// the leader's host proposes, and forwarded proposals are dropped before they reach this package. The local message
// types of raftpb correspond to RawNode methods and ticks.
import type { Entry } from "./entry.ts";
import type { RaftId } from "./raft-id.ts";
import type { Snapshot } from "./state.ts";

interface Envelope {
  readonly from: RaftId;
  readonly to: RaftId;
  /** The sender's current term. */
  readonly term: number;
}

/** RequestVote (§5.2), with the candidate's last log entry (§5.4.1). raftpb: MsgVote, index and logTerm. */
export interface VoteMessage extends Envelope {
  readonly type: "vote";
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** Set for a leadership transfer, which bypasses the leader lease. raftpb: context. */
  readonly isTransfer?: boolean;
}

/**
 * A Pre-Vote request (Raft thesis, §9.6). `term` is the term of the prospective election; no member advances to it yet.
 * raftpb: MsgPreVote.
 */
export interface PreVoteMessage extends Envelope {
  readonly type: "pre-vote";
  readonly lastIndex: number;
  readonly lastTerm: number;
}

/** A granted pre-vote carries the term of the request. A rejection carries the responder's current term. */
export interface PreVoteResponseMessage extends Envelope {
  readonly type: "pre-vote-response";
  readonly granted: boolean;
}

/** The response to RequestVote. raftpb: MsgVoteResp, where `reject` is the inverse of `granted`. */
export interface VoteResponseMessage extends Envelope {
  readonly type: "vote-response";
  readonly granted: boolean;
}

/** AppendEntries (§5.3). raftpb: MsgApp with index = previousIndex and logTerm = previousTerm. */
export interface AppendMessage extends Envelope {
  readonly type: "append";
  readonly previousIndex: number;
  readonly previousTerm: number;
  /** Consecutive entries starting at previousIndex + 1. May be empty. */
  readonly entries: readonly Entry[];
  readonly commit: number;
}

/** The last position at which the logs may match. raftpb: rejectHint and logTerm of a rejecting MsgAppResp. */
export interface AppendRejection {
  readonly hintIndex: number;
  /** The follower's term at `hintIndex`. 0 if it is unknown or the peer does not send this field. */
  readonly hintTerm: number;
}

/**
 * The response to an append or a snapshot. On success, `index` is the last matching entry. On rejection, `index` echoes
 * the request's previousIndex, so that the leader can detect stale responses.
 */
export interface AppendResponseMessage extends Envelope {
  readonly type: "append-response";
  readonly index: number;
  readonly rejection: AppendRejection | undefined;
}

/** A heartbeat from the leader. `commit` never exceeds the receiver's match index. */
export interface HeartbeatMessage extends Envelope {
  readonly type: "heartbeat";
  readonly commit: number;
  /** Echoed in the response. Empty unless the leader needs to correlate responses. */
  readonly context: Uint8Array;
}

/** The response to a heartbeat. */
export interface HeartbeatResponseMessage extends Envelope {
  readonly type: "heartbeat-response";
  readonly context: Uint8Array;
}

/** InstallSnapshot (§7) with the complete snapshot. The transport may split it into chunks. */
export interface SnapshotMessage extends Envelope {
  readonly type: "snapshot";
  readonly snapshot: Snapshot;
}

/**
 * Asks the leader to transfer leadership to `from`. Any member can send or forward this request, so `from` is not
 * necessarily the sender. raftpb: MsgTransferLeader.
 */
export interface TransferLeaderMessage extends Envelope {
  readonly type: "transfer-leader";
}

/** Tells an up-to-date transferee to start an election immediately (Raft thesis, §3.10). */
export interface TimeoutNowMessage extends Envelope {
  readonly type: "timeout-now";
}

/**
 * Requests a read index from the leader. `term` is 0 because the request is not tied to a term. raftpb: MsgReadIndex,
 * with `context` as the data of the only entry, as in the response.
 */
export interface ReadIndexMessage extends Envelope {
  readonly type: "read-index";
  readonly context: Uint8Array;
}

/** The follower may serve the read once it has applied `index`. raftpb: MsgReadIndexResp. */
export interface ReadIndexResponseMessage extends Envelope {
  readonly type: "read-index-response";
  readonly index: number;
  readonly context: Uint8Array;
}

/** Any message between members. */
export type Message =
  | VoteMessage
  | VoteResponseMessage
  | PreVoteMessage
  | PreVoteResponseMessage
  | AppendMessage
  | AppendResponseMessage
  | HeartbeatMessage
  | HeartbeatResponseMessage
  | SnapshotMessage
  | TransferLeaderMessage
  | TimeoutNowMessage
  | ReadIndexMessage
  | ReadIndexResponseMessage;

/** A message without the sender's ID and term. */
export type Draft = Message extends infer Kind
  ? Kind extends Message
    ? Omit<Kind, "from" | "term">
    : never
  : never;

/** Reports whether only a leader sends this message type. */
export function isFromLeader(message: Message): boolean {
  return message.type === "append" || message.type === "heartbeat" || message.type === "snapshot";
}

/** Responses are accepted only from members. A response from a non-member belongs to an old configuration. */
export function isResponse(message: Message): boolean {
  return message.type.endsWith("-response");
}

/** Reports whether the message carries a prospective term, which must not advance the receiver's term. */
export function isAboutNextTerm(message: Message): boolean {
  return message.type === "pre-vote" || (message.type === "pre-vote-response" && message.granted);
}
