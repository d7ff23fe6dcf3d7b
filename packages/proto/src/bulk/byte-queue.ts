/** Buffers a byte stream for a parser. Only a value that spans chunks is copied. */
export class ByteQueue {
  readonly #chunks: Buffer[] = [];
  /** The number of bytes already taken from the first chunk. */
  #offset = 0;
  #length = 0;

  get length(): number {
    return this.#length;
  }

  push(chunk: Buffer): void {
    if (chunk.length === 0) return;
    this.#chunks.push(chunk);
    this.#length += chunk.length;
  }

  /** Removes and returns the next `length` bytes, or returns undefined if fewer are buffered. */
  take(length: number): Buffer | undefined {
    if (length > this.#length) return undefined;
    this.#length -= length;
    const parts: Buffer[] = [];
    let end = this.#offset + length;
    let consumedCount = 0;
    for (const chunk of this.#chunks) {
      if (end === 0) break;
      parts.push(chunk.subarray(consumedCount === 0 ? this.#offset : 0, end));
      if (end < chunk.length) break;
      end -= chunk.length;
      consumedCount += 1;
    }
    this.#offset = end;
    this.#chunks.splice(0, consumedCount);
    return parts.length === 1 ? parts[0] : Buffer.concat(parts, length);
  }
}
