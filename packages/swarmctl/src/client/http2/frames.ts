// HTTP/2 frames (RFC 9113 sections 4 and 6): a nine-byte header and a payload.
import { ByteQueue } from "@swarmkit/proto";
import { Http2Error } from "./http2-error.ts";

export const frameTypes = {
  data: 0,
  headers: 1,
  resetStream: 3,
  settings: 4,
  pushPromise: 5,
  ping: 6,
  goAway: 7,
  windowUpdate: 8,
  continuation: 9,
} as const;

/** ACK and END_STREAM use the same bit, on different frame types. */
export const flags = { endStream: 0x1, ack: 0x1, endHeaders: 0x4, padded: 0x8, priority: 0x20 };

const headBytes = 9;
/** The default maximum payload size (SETTINGS_MAX_FRAME_SIZE). */
export const payloadBytesMax = 16_384;

export interface Frame {
  /** One of `frameTypes`, or an unknown type. */
  readonly type: number;
  readonly flags: number;
  /** 0 for connection-level frames. */
  readonly streamId: number;
  readonly payload: Buffer;
}

/** Serializes a frame. */
export function writeFrame(
  type: number,
  flagBits: number,
  streamId: number,
  payload: Uint8Array,
): Buffer {
  const bytes = Buffer.allocUnsafe(headBytes + payload.length);
  bytes.writeUIntBE(payload.length, 0, 3);
  bytes[3] = type;
  bytes[4] = flagBits;
  bytes.writeUInt32BE(streamId, 5);
  bytes.set(payload, headBytes);
  return bytes;
}

/** Splits incoming bytes into frames. Payloads may share memory with the pushed chunks. */
export class FrameReader {
  readonly #bytes = new ByteQueue();
  /** The header of the frame that is still incomplete. */
  #header: Buffer | undefined;

  /** Yields each complete frame. Throws Http2Error as soon as a header announces an oversized frame. */
  *push(chunk: Buffer): Generator<Frame, void, undefined> {
    this.#bytes.push(chunk);
    for (;;) {
      this.#header ??= this.#bytes.take(headBytes);
      const header = this.#header;
      if (header === undefined) return;
      const length = header.readUIntBE(0, 3);
      if (length > payloadBytesMax) {
        throw new Http2Error("FRAME_SIZE_ERROR", `a frame of ${length} bytes is too large`);
      }
      const payload = this.#bytes.take(length);
      if (payload === undefined) return;
      this.#header = undefined;
      yield {
        type: header.readUInt8(3),
        flags: header.readUInt8(4),
        // The high bit is reserved.
        streamId: header.readUInt32BE(5) & 0x7fffffff,
        payload,
      };
    }
  }
}

/** Strips the padding and priority fields from a DATA or HEADERS payload. Throws Http2Error. */
export function unpad({ type, flags: bits, payload }: Frame): Buffer {
  const isPadded = (bits & flags.padded) !== 0;
  const hasPriority = type === frameTypes.headers && (bits & flags.priority) !== 0;
  const begin = (isPadded ? 1 : 0) + (hasPriority ? 5 : 0);
  const end = payload.length - (isPadded ? (payload[0] ?? 0) : 0);
  if (begin > end) throw new Http2Error("PROTOCOL_ERROR", "the padding is longer than the frame");
  return payload.subarray(begin, end);
}
