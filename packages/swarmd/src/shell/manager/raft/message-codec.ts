/**
 * Converts Raft messages to and from raftpb.Message. The generic codec takes about two microseconds per message, a
 * small part of the total cost of sending one, so there is no handwritten codec.
 */
import {
  getCodec,
  type RaftpbEntry,
  type RaftpbEntryType,
  type RaftpbMessage,
  type RaftpbMessageType,
  type RaftpbSnapshot,
} from "@swarmkit/proto";
import {
  compactConfState,
  completeConfState,
  type Entry,
  type EntryType,
  isRaftId,
  type Message,
  type Snapshot,
} from "@swarmkit/raft";

/**
 * A received message. Messages that a member does not accept from a peer are dropped: proposals, local-only messages,
 * unknown types, and contents that do not match the type.
 */
export type ReceivedMessage =
  | { readonly kind: "message"; readonly message: Message }
  | { readonly kind: "dropped"; readonly reason: string };

/** etcd's context for a vote request caused by a leadership transfer. */
const transferContext = new TextEncoder().encode("CampaignTransfer");

const entryTypes: Readonly<Record<EntryType, RaftpbEntryType>> = {
  normal: "EntryNormal",
  "conf-change": "EntryConfChange",
  "conf-change-v2": "EntryConfChangeV2",
};

/** Encodes a raftpb.Message into a new buffer. */
export function encodeMessage(message: Message): Uint8Array {
  return getCodec("RaftpbMessage").encode(toPlainMessage(message));
}

/** Throws a DecodeError if the bytes are not a raftpb.Message. */
export function decodeMessage(bytes: Uint8Array): ReceivedMessage {
  return fromPlainMessage(getCodec("RaftpbMessage").decode(bytes));
}

/** Converts a message to its raftpb form. */
export function toPlainMessage(message: Message): RaftpbMessage {
  const { from, to, term } = message;
  const parts = { ...nothing, from, to, term };
  switch (message.type) {
    case "vote": {
      const { lastIndex: index, lastTerm: logTerm, isTransfer } = message;
      const context = isTransfer === true ? transferContext : none;
      return { ...parts, type: "MsgVote", index, logTerm, context };
    }
    case "pre-vote": {
      const { lastIndex: index, lastTerm: logTerm } = message;
      return { ...parts, type: "MsgPreVote", index, logTerm };
    }
    case "vote-response":
      return { ...parts, type: "MsgVoteResp", reject: !message.granted };
    case "pre-vote-response":
      return { ...parts, type: "MsgPreVoteResp", reject: !message.granted };
    case "append": {
      const { previousIndex: index, previousTerm: logTerm, commit } = message;
      const entries = message.entries.map(toPlainEntry);
      return { ...parts, type: "MsgApp", index, logTerm, commit, entries };
    }
    case "append-response": {
      const { index, rejection } = message;
      const accepted = { ...parts, type: "MsgAppResp", index } as const;
      if (rejection === undefined) return accepted;
      const { hintIndex: rejectHint, hintTerm: logTerm } = rejection;
      return { ...accepted, reject: true, rejectHint, logTerm };
    }
    case "heartbeat":
      return { ...parts, type: "MsgHeartbeat", commit: message.commit, context: message.context };
    case "heartbeat-response":
      return { ...parts, type: "MsgHeartbeatResp", context: message.context };
    case "snapshot":
      return { ...parts, type: "MsgSnap", snapshot: toPlainSnapshot(message.snapshot) };
    case "transfer-leader":
      return { ...parts, type: "MsgTransferLeader" };
    case "timeout-now":
      return { ...parts, type: "MsgTimeoutNow" };
    case "read-index":
      return { ...parts, type: "MsgReadIndex", entries: [contextEntry(message.context)] };
    case "read-index-response": {
      const entries = [contextEntry(message.context)];
      return { ...parts, type: "MsgReadIndexResp", index: message.index, entries };
    }
  }
}

/** Converts a message from its raftpb form. */
export function fromPlainMessage(plain: RaftpbMessage): ReceivedMessage {
  if (!isRaftId(plain.from) || !isRaftId(plain.to)) return drop(`${plain.type} without a sender`);
  const { from, to, term } = plain;
  const body = readers[plain.type]?.(plain);
  if (body === undefined) return drop(plain.type);
  return { kind: "message", message: { from, to, term, ...body } };
}

/** A message without the fields that all messages have. */
type Body<Each = Message> = Each extends Message ? Omit<Each, "from" | "to" | "term"> : never;

const readers: Partial<Record<RaftpbMessageType, (plain: RaftpbMessage) => Body | undefined>> = {
  MsgVote: (plain) => ({
    type: "vote",
    ...lastEntry(plain),
    ...(Buffer.compare(plain.context, transferContext) === 0 ? { isTransfer: true } : {}),
  }),
  MsgPreVote: (plain) => ({ type: "pre-vote", ...lastEntry(plain) }),
  MsgVoteResp: ({ reject }) => ({ type: "vote-response", granted: !reject }),
  MsgPreVoteResp: ({ reject }) => ({ type: "pre-vote-response", granted: !reject }),
  MsgApp: readAppend,
  MsgAppResp: ({ index, reject, rejectHint: hintIndex, logTerm: hintTerm }) => {
    const rejection = reject ? { hintIndex, hintTerm } : undefined;
    return { type: "append-response", index, rejection };
  },
  MsgHeartbeat: ({ commit, context }) => ({ type: "heartbeat", commit, context }),
  MsgHeartbeatResp: ({ context }) => ({ type: "heartbeat-response", context }),
  MsgSnap: (plain) => {
    const { data, metadata } = plain.snapshot;
    const { index, term } = metadata;
    const confState = compactConfState(metadata.confState);
    if (index === 0 || confState.voters.length === 0) return undefined;
    const snapshot = { data, metadata: { index, term, confState } };
    return { type: "snapshot", snapshot };
  },
  MsgTransferLeader: () => ({ type: "transfer-leader" }),
  MsgTimeoutNow: () => ({ type: "timeout-now" }),
  MsgReadIndex: (plain) => {
    const context = readContext(plain);
    return context && { type: "read-index", context };
  },
  MsgReadIndexResp: (plain) => {
    const context = readContext(plain);
    const { index } = plain;
    return context && { type: "read-index-response", index, context };
  },
};

function lastEntry({ index, logTerm }: RaftpbMessage): { lastIndex: number; lastTerm: number } {
  return { lastIndex: index, lastTerm: logTerm };
}

function readAppend(plain: RaftpbMessage): Body | undefined {
  const { index: previousIndex, logTerm: previousTerm, commit } = plain;
  const entries: Entry[] = [];
  for (const { Term: term, Index: index, Type, Data: data } of plain.entries) {
    const type = ourEntryType(Type);
    // A gap would corrupt the log, and no correct Raft implementation sends one.
    if (type === undefined || index !== previousIndex + entries.length + 1) return undefined;
    entries.push({ term, index, type, data });
  }
  return { type: "append", previousIndex, previousTerm, entries, commit };
}

function readContext({ entries }: RaftpbMessage): Uint8Array | undefined {
  return entries.length === 1 ? entries[0]?.Data : undefined;
}

function contextEntry(context: Uint8Array): RaftpbEntry {
  return { Type: "EntryNormal", Term: 0, Index: 0, Data: context };
}

function toPlainEntry({ type, term, index, data }: Entry): RaftpbEntry {
  return { Type: entryTypes[type], Term: term, Index: index, Data: data };
}

function ourEntryType(theirs: RaftpbEntryType): EntryType | undefined {
  for (const type of Object.keys(entryTypes) as EntryType[]) {
    if (entryTypes[type] === theirs) return type;
  }
  return undefined;
}

function toPlainSnapshot({ data, metadata }: Snapshot): RaftpbSnapshot {
  const { index, term, confState } = metadata;
  return { data, metadata: { index, term, confState: completeConfState(confState) } };
}

function drop(reason: string): ReceivedMessage {
  return { kind: "dropped", reason };
}

const none: Uint8Array = new Uint8Array();

/** Unused fields are sent as zero values, as etcd does. */
const nothing: Omit<RaftpbMessage, "type" | "from" | "to" | "term"> = {
  logTerm: 0,
  index: 0,
  entries: [],
  commit: 0,
  snapshot: toPlainSnapshot({
    data: none,
    metadata: { index: 0, term: 0, confState: { voters: [] } },
  }),
  reject: false,
  rejectHint: 0,
  context: none,
};
