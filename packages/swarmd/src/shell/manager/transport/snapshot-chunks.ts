import { getCodec } from "@swarmkit/proto";
import type { SnapshotMessage } from "@swarmkit/raft";
import { toPlainMessage } from "../raft/message-codec.ts";

/** Maximum size of a request, in bytes: the limit of SwarmKit and its gRPC servers. */
export const requestBytesMax: number = 4 * 1024 * 1024;

/** Allowance for the length prefixes, which are longer than in an empty message, in bytes. */
const lengthsBytesMax = 32;

/**
 * Yields the StreamRaftMessage requests for a snapshot. Each repeats the whole message with one chunk of the data. They
 * are produced on demand, so that a large snapshot is not held in memory twice.
 */
export function* encodeSnapshotChunks(message: SnapshotMessage): Generator<Uint8Array> {
  const codec = getCodec("StreamRaftMessageRequest");
  const plain = toPlainMessage(message);
  const { data } = message.snapshot;
  const encode = (piece: Uint8Array): Uint8Array =>
    codec.encode({ message: { ...plain, snapshot: { ...plain.snapshot, data: piece } } });
  const pieceBytes = requestBytesMax - encode(new Uint8Array()).length - lengthsBytesMax;
  let start = 0;
  do {
    yield encode(data.subarray(start, start + pieceBytes));
    start += pieceBytes;
  } while (start < data.length);
}
