// Go's gRPC clients put the socket path in `:authority`. Node.js HTTP/2 rejects the slashes before any application code
// runs, and has no option to allow them. This module parses the frames from such clients and sanitizes each
// `:authority`.
import { Duplex, Transform, type TransformCallback } from "node:stream";
import { decodeHpackString, encodeHpackString, HpackError, readHpackField } from "@swarmkit/proto";

/** Index of `:authority` in HPACK's static table. */
const authorityIndex = 1;

/** Length of the connection preface ("PRI * HTTP/2.0...") that every HTTP/2 client sends first (RFC 9113 §3.4). */
const prefaceBytes = 24;
const frameHeaderBytes = 9;
/** The default maximum frame size of an HTTP/2 server. */
const frameBytesMax = 16_384;
/** Maximum size of one request's compressed headers. The limit in Node.js is much lower. */
const headerBlockBytesMax = 65_536;
/** Maximum number of frames per header block. Without it, empty frames could accumulate indefinitely. */
const headerFramesMax = 64;

const frameTypes = { headers: 1, continuation: 9 } as const;
const flags = { endStream: 0x1, endHeaders: 0x4, padded: 0x8, priority: 0x20 } as const;

interface Frame {
  readonly type: number;
  readonly flags: number;
  readonly streamId: number;
  readonly payload: Buffer;
}

/** Wraps a connection so that the incoming data is acceptable to the Node.js HTTP/2 server. */
export function repairAuthority(connection: Duplex): Duplex {
  return new RepairedConnection(connection);
}

/**
 * Closes both directions as soon as either ends. On a stream that is not a kernel socket, Node.js HTTP/2 fails an
 * assertion if it writes after one direction has ended, and it is never told that a pending write failed. Errors are
 * emitted on the underlying connection, not on this wrapper.
 */
class RepairedConnection extends Duplex {
  readonly #connection: Duplex;
  readonly #repair = new AuthorityRepair();

  constructor(connection: Duplex) {
    super();
    this.#connection = connection;
    this.#repair.on("data", (chunk: Buffer) => {
      if (!this.push(chunk)) this.#repair.pause();
    });
    this.#repair.once("end", () => this.destroy());
    this.#repair.once("error", (error) => connection.destroy(error));
    connection.once("close", () => this.destroy());
    connection.pipe(this.#repair);
  }

  override _read(): void {
    this.#repair.resume();
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    this.#connection.write(chunk, () => done());
  }

  override _final(done: () => void): void {
    this.#connection.end(() => done());
  }

  override _destroy(_error: Error | null, done: () => void): void {
    this.#repair.destroy();
    this.#connection.destroy();
    done();
  }
}

/** Parses and rewrites the frames from one client. */
export class AuthorityRepair extends Transform {
  #buffered: Buffer = Buffer.alloc(0);
  #isPrefacePending = true;
  /** A header block that continues in further frames. */
  #open: { readonly frame: Frame; readonly blocks: Buffer[] } | undefined;

  override _transform(chunk: Buffer, _encoding: BufferEncoding, done: TransformCallback): void {
    try {
      this.#buffered = this.#buffered.length === 0 ? chunk : Buffer.concat([this.#buffered, chunk]);
      this.#drain();
      done();
    } catch (error) {
      done(error as Error);
    }
  }

  #drain(): void {
    if (this.#isPrefacePending) {
      if (this.#buffered.length < prefaceBytes) return;
      this.push(this.#take(prefaceBytes));
      this.#isPrefacePending = false;
    }
    while (this.#buffered.length >= frameHeaderBytes) {
      const length = this.#buffered.readUIntBE(0, 3);
      if (length > frameBytesMax)
        throw new Error(`an HTTP/2 frame of ${length} bytes is too large`);
      if (this.#buffered.length < frameHeaderBytes + length) return;
      const bytes = this.#take(frameHeaderBytes + length);
      this.#handle(bytes, {
        type: bytes.readUInt8(3),
        flags: bytes.readUInt8(4),
        streamId: bytes.readUInt32BE(5),
        payload: bytes.subarray(frameHeaderBytes),
      });
    }
  }

  #handle(bytes: Buffer, frame: Frame): void {
    if (frame.type === frameTypes.headers) {
      this.#open = { frame, blocks: [headerBlock(frame)] };
    } else if (frame.type === frameTypes.continuation && this.#open !== undefined) {
      this.#open.blocks.push(frame.payload);
    } else {
      this.push(bytes);
      return;
    }
    if (this.#open.blocks.length > headerFramesMax)
      throw new Error("the request headers span too many frames");
    const block = Buffer.concat(this.#open.blocks);
    if (block.length > headerBlockBytesMax) throw new Error("the request headers are too large");
    if ((frame.flags & flags.endHeaders) === 0) return;
    this.#emitHeaders(this.#open.frame, rewriteAuthority(block, makeAcceptable));
    this.#open = undefined;
  }

  /** Writes a header block in as many frames as necessary, without padding or priority. */
  #emitHeaders(first: Frame, block: Uint8Array): void {
    for (let begin = 0; begin === 0 || begin < block.length; begin += frameBytesMax) {
      const payload = block.subarray(begin, begin + frameBytesMax);
      const isLast = begin + frameBytesMax >= block.length;
      const header = Buffer.alloc(frameHeaderBytes);
      header.writeUIntBE(payload.length, 0, 3);
      header.writeUInt8(begin === 0 ? frameTypes.headers : frameTypes.continuation, 3);
      const endStream = begin === 0 ? first.flags & flags.endStream : 0;
      header.writeUInt8(endStream | (isLast ? flags.endHeaders : 0), 4);
      header.writeUInt32BE(first.streamId, 5);
      this.push(header);
      this.push(payload);
    }
  }

  #take(length: number): Buffer {
    const taken = this.#buffered.subarray(0, length);
    this.#buffered = this.#buffered.subarray(length);
    return taken;
  }
}

/** The header block of a HEADERS frame, without its padding and priority (RFC 9113 §6.2). */
function headerBlock({ flags: frameFlags, payload }: Frame): Buffer {
  const isPadded = (frameFlags & flags.padded) !== 0;
  const begin = (isPadded ? 1 : 0) + ((frameFlags & flags.priority) !== 0 ? 5 : 0);
  const end = payload.length - (isPadded ? (payload[0] ?? 0) : 0);
  if (begin > end) throw new Error("an HTTP/2 HEADERS frame has more padding than payload");
  return payload.subarray(begin, end);
}

/** Replaces each byte that is invalid in an authority with a dash, preserving the length. */
function makeAcceptable(authority: Uint8Array): Uint8Array {
  const text = Buffer.from(authority).toString("latin1");
  return Buffer.from(text.replace(/[^A-Za-z0-9.:_[\]-]/g, "-"), "latin1");
}

/**
 * Rewrites one header value in an HPACK block and leaves the rest unchanged. Replaces the value of every literal
 * `:authority` in a header block with `rewrite(value)`. The length must not change, so that the dynamic tables of both
 * ends keep the same size and later references stay valid.
 */
export function rewriteAuthority(
  block: Uint8Array,
  rewrite: (value: Uint8Array) => Uint8Array,
): Uint8Array {
  const parts: Uint8Array[] = [];
  for (let begin = 0; begin < block.length;) {
    const field = readHpackField(block, begin);
    if (field.kind === "literal" && field.index === authorityIndex) {
      const text = decodeHpackString(field.value);
      const replacement = rewrite(text);
      if (replacement.length !== text.length) throw new HpackError("a rewrite changed the length");
      parts.push(block.subarray(begin, field.valueBegin), encodeHpackString(replacement));
    } else {
      parts.push(block.subarray(begin, field.end));
    }
    begin = field.end;
  }
  return Buffer.concat(parts);
}
