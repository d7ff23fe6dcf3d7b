import type { WalFile } from "./wal-files.ts";

const readChunkBytes = 1024 * 1024;

/**
 * The contents of a segment file. Most of a preallocated file is zero and is not kept in memory. Reads beyond the kept
 * bytes return zeros, up to the end of the file.
 */
export class Segment {
  /** The file's length. */
  readonly fileBytes: number;
  /** The bytes up to and including the last nonzero byte. */
  readonly content: Uint8Array;
  readonly #view: DataView;

  constructor(content: Uint8Array, fileBytes: number) {
    this.content = content;
    this.fileBytes = fileBytes;
    this.#view = new DataView(content.buffer, content.byteOffset, content.byteLength);
  }

  /** Reads a whole file. */
  static async read(file: WalFile): Promise<Segment> {
    const fileBytes = await file.size();
    const content = Buffer.allocUnsafeSlow(await findContentEnd(file, fileBytes));
    const bytesRead = await file.read(content, 0);
    return new Segment(content.subarray(0, bytesRead), fileBytes);
  }

  /** Returns the bytes from `start` to `end`, limited to the end of the file. */
  slice(start: number, end: number): Uint8Array {
    const limit = Math.min(end, this.fileBytes);
    if (limit <= this.content.length) return this.content.subarray(start, Math.max(start, limit));
    const bytes = new Uint8Array(Math.max(0, limit - start));
    bytes.set(this.content.subarray(start, limit));
    return bytes;
  }

  /** Reads the 32-bit integer at `offset`, which must be within the file. */
  uint32(offset: number): number {
    if (offset + 4 <= this.content.length) return this.#view.getUint32(offset, true);
    const bytes = this.slice(offset, offset + 4);
    return new DataView(bytes.buffer, bytes.byteOffset).getUint32(0, true);
  }

  /** Whether all bytes from `start` to `end`, or to the end of the file, are zero. */
  isZero(start: number, end: number): boolean {
    const limit = Math.min(end, this.content.length);
    // This runs for every record, usually on a few bytes, so a loop is faster than creating a view.
    for (let offset = start; offset < limit; offset += 1) {
      if (this.content[offset] !== 0) return false;
    }
    return true;
  }
}

/** Searches backward from the end of the file, so that the content can then be read in one call. */
async function findContentEnd(file: WalFile, fileBytes: number): Promise<number> {
  const chunk = Buffer.alloc(Math.min(readChunkBytes, fileBytes));
  for (let end = fileBytes; end > 0; end -= chunk.length) {
    const start = Math.max(0, end - chunk.length);
    const used = countUsedBytes(chunk.subarray(0, await file.read(chunk, start)));
    if (used > 0) return start + used;
  }
  return 0;
}

const zeroChunk = Buffer.alloc(readChunkBytes);

/** Returns the length without trailing zeros. */
function countUsedBytes(bytes: Uint8Array): number {
  if (zeroChunk.compare(bytes, 0, bytes.length, 0, bytes.length) === 0) return 0;
  let used = bytes.length;
  while (used > 0 && bytes[used - 1] === 0) used -= 1;
  return used;
}
