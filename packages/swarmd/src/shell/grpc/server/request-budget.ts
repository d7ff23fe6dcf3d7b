// Limits the memory that a client can fill with requests. The library buffers each message before authorization and
// keeps it until it is complete, so many unfinished messages would add up.
import { constants, type Http2Session, type ServerHttp2Stream } from "node:http2";
import { resetStream } from "../reset-stream.ts";

/** Maximum size of the unprocessed requests on one connection, in bytes. */
export const connectionBytesMax: number = 64 * 1024 * 1024;

/** A compression flag and a four-byte length. */
const headerBytes = 5;

const totals = new WeakMap<Http2Session, number>();

/** Meters a call's messages, and resets the stream if its connection exceeds the limit. */
export function meterRequests(stream: ServerHttp2Stream): void {
  const { session } = stream;
  if (session === undefined) return;
  const meter = new MessageMeter();
  const count = (bytes: number): number => {
    const total = (totals.get(session) ?? 0) + bytes;
    totals.set(session, total);
    return total;
  };
  stream.on("data", (chunk: Buffer) => {
    const before = meter.heldBytes;
    meter.push(chunk);
    const total = count(meter.heldBytes - before);
    if (total > connectionBytesMax) resetStream(stream, constants.NGHTTP2_ENHANCE_YOUR_CALM);
  });
  stream.once("close", () => count(-meter.heldBytes));
}

/** Tracks how much of a stream's latest message has arrived. Earlier messages have already been consumed. */
export class MessageMeter {
  heldBytes = 0;
  #headerLength = 0;
  #size = 0;
  #remaining = 0;

  push(chunk: Uint8Array): void {
    for (let at = 0; at < chunk.length;) {
      if (this.#remaining > 0) {
        const taken = Math.min(this.#remaining, chunk.length - at);
        this.#remaining -= taken;
        this.heldBytes += taken;
        at += taken;
      } else {
        this.#readHeader(chunk[at] ?? 0);
        at += 1;
      }
    }
  }

  #readHeader(byte: number): void {
    if (this.#headerLength === 0) this.heldBytes = 0;
    else this.#size = this.#size * 256 + byte;
    this.#headerLength += 1;
    if (this.#headerLength < headerBytes) return;
    this.#remaining = this.#size;
    this.#headerLength = 0;
    this.#size = 0;
  }
}
