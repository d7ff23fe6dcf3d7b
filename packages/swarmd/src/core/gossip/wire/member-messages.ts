// The membership messages of Docker's gossip (hashicorp/memberlist, protocol version 2). A packet can hold several
// messages and can be compressed and checksummed.
import { decodeLzw } from "./lzw.ts";
import { joinBytes, PackedReader, type PackedRecord, packRecord } from "./message-pack.ts";

/** Lookup table for the IEEE polynomial, as used by gzip and Ethernet. */
const table = Uint32Array.from({ length: 256 }, (_, byte) => {
  let value = byte;
  for (let bit = 0; bit < 8; bit += 1) value = (value >>> 1) ^ (value & 1 ? 0xedb88320 : 0);
  return value;
});

/** The address on which a member listens. */
export interface GossipAddress {
  /** 4 or 16 bytes. */
  readonly host: Uint8Array;
  readonly port: number;
}

/** The reply address. Older members omit it. */
export interface GossipSource extends GossipAddress {
  readonly name: string;
}

export interface Ping {
  readonly kind: "ping";
  readonly sequence: number;
  /** The intended recipient, because another member may have the address by now. */
  readonly node: string;
  readonly source: GossipSource | undefined;
}

/** Asks another member to ping a target that did not answer the sender. */
export interface IndirectPing extends Omit<Ping, "kind"> {
  readonly kind: "indirect-ping";
  readonly target: GossipAddress;
  /** Whether the sender wants a nack if the target does not answer. */
  readonly wantsFailure: boolean;
}

export interface PingAnswer {
  readonly kind: "ack" | "nack";
  readonly sequence: number;
}

/** Declares a member suspect or dead. A member that declares itself dead has left gracefully. */
export interface Accusation {
  readonly kind: "suspect" | "dead";
  readonly incarnation: number;
  readonly node: string;
  readonly from: string;
}

export interface Alive {
  readonly kind: "alive";
  readonly incarnation: number;
  readonly node: string;
  readonly address: GossipAddress;
  /** The protocol versions that the member supports (six bytes). */
  readonly versions: Uint8Array;
}

/** A payload for the layer above the membership protocol. */
export interface UserMessage {
  readonly kind: "user";
  readonly content: Uint8Array;
}

export type MemberMessage = Ping | IndirectPing | PingAnswer | Accusation | Alive | UserMessage;

export const messageTypes = {
  ping: 0,
  indirectPing: 1,
  ack: 2,
  suspect: 3,
  alive: 4,
  dead: 5,
  pushPull: 6,
  compound: 7,
  user: 8,
  compressed: 9,
  nack: 11,
  summed: 12,
  error: 13,
} as const;

/** Maximum number of messages in one packet, which is about 1400 bytes long. */
const messagesMax = 1000;
/** Maximum nesting depth of compressed and compound messages. */
const depthMax = 4;
const packetBytesMax = 65_536;

/** Bytes of overhead per part of a compound message, and for its header. */
export const partOverhead = 2;
export const partsOverhead = 2;
/** Maximum number of parts in a compound message. */
export const partsMax = 255;

export function writeMessage(message: MemberMessage): Uint8Array {
  switch (message.kind) {
    case "ping":
      return seal(messageTypes.ping, {
        SeqNo: message.sequence,
        Node: message.node,
        ...sourceOf(message),
      });
    case "indirect-ping":
      return seal(messageTypes.indirectPing, {
        SeqNo: message.sequence,
        Target: message.target.host,
        Port: message.target.port,
        Node: message.node,
        Nack: message.wantsFailure,
        ...sourceOf(message),
      });
    case "ack":
      return seal(messageTypes.ack, { SeqNo: message.sequence, Payload: new Uint8Array() });
    case "nack":
      return seal(messageTypes.nack, { SeqNo: message.sequence });
    case "suspect":
    case "dead":
      return seal(messageTypes[message.kind], {
        Incarnation: message.incarnation,
        Node: message.node,
        From: message.from,
      });
    case "alive":
      return seal(messageTypes.alive, {
        Incarnation: message.incarnation,
        Node: message.node,
        Addr: message.address.host,
        Port: message.address.port,
        Meta: new Uint8Array(),
        Vsn: message.versions,
      });
    case "user":
      return joinBytes([Uint8Array.of(messageTypes.user), message.content]);
  }
}

function seal(type: number, record: Parameters<typeof packRecord>[0]): Uint8Array {
  return joinBytes([Uint8Array.of(type), packRecord(record)]);
}

function sourceOf({ source }: Pick<Ping, "source">): Parameters<typeof packRecord>[0] {
  if (source === undefined) return {};
  return { SourceAddr: source.host, SourcePort: source.port, SourceNode: source.name };
}

/** Combines encoded messages into one packet. */
export function writePacket(messages: readonly Uint8Array[]): Uint8Array {
  const [first = new Uint8Array()] = messages;
  if (messages.length === 1) return first;
  const lengths = messages.flatMap(({ length }) => [length >> 8, length & 0xff]);
  return joinBytes([
    Uint8Array.of(messageTypes.compound, messages.length, ...lengths),
    ...messages,
  ]);
}

/** Decodes all messages in a packet. Throws a RangeError on malformed input and ignores unknown message types. */
export function readPacket(packet: Uint8Array): readonly MemberMessage[] {
  const messages: MemberMessage[] = [];
  collect(packet, messages, 0);
  return messages;
}

function collect(bytes: Uint8Array, into: MemberMessage[], depth: number): void {
  if (depth > depthMax) throw new RangeError("messages are nested too deeply");
  if (into.length >= messagesMax) throw new RangeError("the packet contains too many messages");
  const [type] = bytes;
  const content = bytes.subarray(1);
  if (type === messageTypes.compound) {
    for (const part of splitParts(content)) collect(part, into, depth + 1);
  } else if (type === messageTypes.compressed) {
    collect(unpack(content, packetBytesMax), into, depth + 1);
  } else if (type === messageTypes.summed) {
    collect(checkSum(content), into, depth + 1);
  } else {
    const message = readMessage(type, content);
    if (message !== undefined) into.push(message);
  }
}

function splitParts(bytes: Uint8Array): readonly Uint8Array[] {
  const [count = 0] = bytes;
  let position = 1 + 2 * count;
  return Array.from({ length: count }, (_, at) => {
    const [high = 0, low = 0] = bytes.subarray(1 + 2 * at);
    const start = position;
    position += (high << 8) | low;
    if (position > bytes.length) throw new RangeError("the compound message is truncated");
    return bytes.subarray(start, position);
  });
}

function checkSum(bytes: Uint8Array): Uint8Array {
  if (bytes.length < 4) throw new RangeError("the packet's checksum is missing");
  const sum = new DataView(bytes.buffer, bytes.byteOffset).getUint32(0);
  const content = bytes.subarray(4);
  if (crc32(content) !== sum) throw new RangeError("the packet's checksum does not match");
  return content;
}

export function unpack(bytes: Uint8Array, bytesMax: number): Uint8Array {
  const record = new PackedReader(bytes).readRecord();
  const plain = record.count("Algo") === 0 ? decodeLzw(record.bytes("Buf"), bytesMax) : undefined;
  if (plain === undefined) throw new RangeError("cannot decompress the message");
  return plain;
}

function readMessage(type: number | undefined, content: Uint8Array): MemberMessage | undefined {
  if (type === messageTypes.user) return { kind: "user", content };
  const kind = kinds.get(type ?? -1);
  if (kind === undefined) return undefined;
  const record = new PackedReader(content).readRecord();
  switch (kind) {
    case "ping":
      return { kind, ...readPing(record) };
    case "indirect-ping": {
      const target = readAddress(record, "Target", "Port");
      return { kind, ...readPing(record), target, wantsFailure: record.truth("Nack") };
    }
    case "ack":
    case "nack":
      return { kind, sequence: record.count("SeqNo") };
    case "suspect":
    case "dead": {
      const [node, from] = [record.text("Node"), record.text("From")];
      return { kind, incarnation: record.count("Incarnation"), node, from };
    }
    default: {
      const address = readAddress(record, "Addr", "Port");
      const incarnation = record.count("Incarnation");
      return {
        kind,
        incarnation,
        node: record.text("Node"),
        address,
        versions: record.bytes("Vsn"),
      };
    }
  }
}

const kinds = new Map<number, Exclude<MemberMessage["kind"], "user">>([
  [messageTypes.ping, "ping"],
  [messageTypes.indirectPing, "indirect-ping"],
  [messageTypes.ack, "ack"],
  [messageTypes.nack, "nack"],
  [messageTypes.suspect, "suspect"],
  [messageTypes.dead, "dead"],
  [messageTypes.alive, "alive"],
]);

function readPing(record: PackedRecord): Omit<Ping, "kind"> {
  const hasSource = record.bytes("SourceAddr").length > 0 && record.count("SourcePort") > 0;
  return {
    sequence: record.count("SeqNo"),
    node: record.text("Node"),
    source: hasSource
      ? { ...readAddress(record, "SourceAddr", "SourcePort"), name: record.text("SourceNode") }
      : undefined,
  };
}

/** Rejects a port to which a socket cannot send. It would otherwise throw much later, when that member is probed. */
export function readAddress(
  record: PackedRecord,
  hostField: string,
  portField: string,
): GossipAddress {
  const port = record.count(portField);
  if (port === 0 || port > 65_535) throw new RangeError(`${port} is not a valid port`);
  return { host: record.bytes(hostField), port };
}

function crc32(bytes: Uint8Array): number {
  let sum = 0xffffffff;
  for (const byte of bytes) sum = (sum >>> 8) ^ (table[(sum ^ byte) & 0xff] ?? 0);
  return (sum ^ 0xffffffff) >>> 0;
}
