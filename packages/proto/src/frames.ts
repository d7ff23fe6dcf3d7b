// gRPC message framing on an HTTP/2 stream: a compression flag, a four-byte length, and the message.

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
  #chunks: Buffer[] = [];
  #length = 0;
  /** The number of buffered bytes needed before parsing can continue. */
  #needed = headerBytes;

  constructor(options: { readonly messageBytesMax: number }) {
    this.#messageBytesMax = options.messageBytesMax;
  }

  /** True if no partial message is buffered. */
  get isAtBoundary(): boolean {
    return this.#length === 0;
  }

  /** Adds a chunk and returns the messages that it completes. Throws `FrameError`. */
  push(chunk: Buffer): Buffer[] {
    this.#chunks.push(chunk);
    this.#length += chunk.length;
    if (this.#length < this.#needed) return [];
    const bytes = this.#chunks.length === 1 ? chunk : Buffer.concat(this.#chunks);
    const messages: Buffer[] = [];
    let start = 0;
    this.#needed = headerBytes;
    while (bytes.length - start >= headerBytes) {
      const end = start + headerBytes + this.#readLength(bytes, start);
      if (end > bytes.length) {
        this.#needed = end - start;
        break;
      }
      messages.push(bytes.subarray(start + headerBytes, end));
      start = end;
    }
    this.#length = bytes.length - start;
    this.#chunks = this.#length === 0 ? [] : [bytes.subarray(start)];
    return messages;
  }

  #readLength(bytes: Buffer, start: number): number {
    if (bytes[start] !== 0) throw new FrameError("compressed messages are not supported");
    const length = bytes.readUInt32BE(start + 1);
    if (length > this.#messageBytesMax) {
      const text = `message of ${length} bytes exceeds the limit of ${this.#messageBytesMax}`;
      throw new FrameError(text, length);
    }
    return length;
  }
}
