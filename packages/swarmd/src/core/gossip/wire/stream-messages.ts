// The gossip messages sent over TCP: those too large for a packet, and pings that got no answer over UDP.

import {
  type GossipAddress,
  messageTypes,
  type Ping,
  readAddress,
  unpack,
  writeMessage,
} from "./member-messages.ts";
import { joinBytes, PackedReader, packRecord } from "./message-pack.ts";

export type MemberStateName = "alive" | "suspect" | "dead" | "left";

/** One member's view of another member. */
export interface MemberState {
  readonly name: string;
  readonly address: GossipAddress;
  readonly versions: Uint8Array;
  readonly incarnation: number;
  readonly state: MemberStateName;
}

/** A member's full state (push/pull). The recipient responds with its own. */
export interface MemberStates {
  readonly kind: "states";
  /** True if the sender is joining or rejoining. */
  readonly isJoin: boolean;
  readonly members: readonly MemberState[];
  /** The state of the layer above the membership protocol. */
  readonly content: Uint8Array;
}

export type StreamMessage =
  | MemberStates
  | { readonly kind: "user"; readonly content: Uint8Array }
  | Ping
  | { readonly kind: "ack"; readonly sequence: number };

/** Indexed by their numbers on the wire. */
const stateNames = ["alive", "suspect", "dead", "left"] as const;
const membersMax = 100_000;
/** Maximum size of a message after decompression. */
export const streamBytesMax: number = 20 * 1024 * 1024;

export function writeStream(message: StreamMessage): Uint8Array {
  switch (message.kind) {
    case "ping":
    case "ack":
      return writeMessage(message);
    case "user": {
      const { content } = message;
      const head = packRecord({ UserMsgLen: content.length });
      return joinBytes([Uint8Array.of(messageTypes.user), head, content]);
    }
    case "states": {
      const { content, isJoin, members } = message;
      const head = { Nodes: members.length, UserStateLen: content.length, Join: isJoin };
      const states = members.map(packState);
      const type = Uint8Array.of(messageTypes.pushPull);
      return joinBytes([type, packRecord(head), ...states, content]);
    }
  }
}

function packState({ address, incarnation, name, state, versions }: MemberState): Uint8Array {
  return packRecord({
    Name: name,
    Addr: address.host,
    Port: address.port,
    Meta: new Uint8Array(),
    Incarnation: incarnation,
    State: stateNames.indexOf(state),
    Vsn: versions,
  });
}

/** Throws a RangeError on malformed input, or if the message is an error from the peer. */
export function readStream(bytes: Uint8Array): StreamMessage {
  // Only one layer is unpacked, because each could expand to the limit.
  const isCompressed = bytes[0] === messageTypes.compressed;
  const plain = isCompressed ? unpack(bytes.subarray(1), streamBytesMax) : bytes;
  const [type] = plain;
  const reader = new PackedReader(plain.subarray(1));
  const head = reader.readRecord();
  switch (type) {
    case messageTypes.ping: {
      const [sequence, node] = [head.count("SeqNo"), head.text("Node")];
      return { kind: "ping", sequence, node, source: undefined };
    }
    case messageTypes.ack:
      return { kind: "ack", sequence: head.count("SeqNo") };
    case messageTypes.user:
      return { kind: "user", content: reader.readRaw(head.count("UserMsgLen")) };
    case messageTypes.pushPull: {
      const count = head.count("Nodes");
      if (count > membersMax) throw new RangeError(`too many members: ${count}`);
      const members = Array.from({ length: count }, () => readState(reader));
      const rest = reader.readRaw(head.count("UserStateLen"));
      return { kind: "states", isJoin: head.truth("Join"), members, content: rest };
    }
    case messageTypes.error:
      throw new RangeError(`the peer reported an error: ${head.text("Error")}`);
    default:
      throw new RangeError(`unknown message type ${type}`);
  }
}

function readState(reader: PackedReader): MemberState {
  const record = reader.readRecord();
  const state = stateNames[record.count("State")];
  if (state === undefined) throw new RangeError("unknown member state");
  return {
    name: record.text("Name"),
    address: readAddress(record, "Addr", "Port"),
    versions: record.bytes("Vsn"),
    incarnation: record.count("Incarnation"),
    state,
  };
}
