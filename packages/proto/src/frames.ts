// gRPC message framing on an HTTP/2 stream: a compression flag, a four-byte length, and the message.
import { ByteQueue } from "./bulk/byte-queue.ts";

const headerBytes = 5;

/** Thrown for a frame that is compressed or too large. */
export class FrameError extends Error {
  override readonly name = "FrameError";
  /** The size of the oversized message. Undefined for other errors. */
  readonly messageBytes: number | undefined;

  constructor(message: string, messageBytes?: number) {
    super(message);
    this.messageBytes = messageBytes;
  }
}

/** Prepends the frame header to a message. */
export function encodeFrame(message: Uint8Array): Buffer {
  const frame = Buffer.allocUnsafe(headerBytes + message.byteLength);
  frame[0] = 0;
  frame.writeUInt32BE(message.byteLength, 1);
  frame.set(message, headerBytes);
  return frame;
}

/** Splits a byte stream into messages. The messages may share memory with the input chunks. */
export class FrameDecoder {
  readonly #messageBytesMax: number;
  readonly #bytes = new ByteQueue();
  /** The header of the message that is still incomplete. */
  #header: Buffer | undefined;

  constructor(options: { readonly messageBytesMax: number }) {
    this.#messageBytesMax = options.messageBytesMax;
  }

  /** True if no partial message is buffered. */
  get isAtBoundary(): boolean {
    return this.#bytes.length === 0 && this.#header === undefined;
  }

  /** Adds a chunk and returns the messages that it completes. Throws `FrameError`. */
  push(chunk: Buffer): Buffer[] {
    this.#bytes.push(chunk);
    const messages: Buffer[] = [];
    for (;;) {
      this.#header ??= this.#bytes.take(headerBytes);
      const message = this.#header && this.#bytes.take(this.#readLength(this.#header));
      if (message === undefined) return messages;
      this.#header = undefined;
      messages.push(message);
    }
  }

  #readLength(header: Buffer): number {
    if (header[0] !== 0) throw new FrameError("compressed messages are not supported");
    const length = header.readUInt32BE(1);
    if (length > this.#messageBytesMax) {
      const text = `message of ${length} bytes exceeds the limit of ${this.#messageBytesMax}`;
      throw new FrameError(text, length);
    }
    return length;
  }
}
