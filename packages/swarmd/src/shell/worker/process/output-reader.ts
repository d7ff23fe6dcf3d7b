import type { OutputPiece, OutputStream } from "../executor/port.ts";
import type { OutputFile } from "./output-file.ts";
import type { MarkTable } from "./output-marks.ts";

/** The number of bytes per read. */
const chunkBytes = 64 * 1024;
/** Longer lines are split, as in Docker. */
const pieceBytesMax = 16 * 1024;

export const newline = 0x0a;

/** Reads one log file entry by entry, up to its last mark. */
export class OutputReader {
  readonly #file: OutputFile;
  readonly #stream: OutputStream;
  /** Buffered bytes that have not been returned yet, and the position of the first one. */
  #rest: Buffer = Buffer.alloc(0);
  #position = 0;
  #times: MarkTable;
  #head: OutputPiece | undefined;

  constructor(file: OutputFile, stream: OutputStream) {
    this.#file = file;
    this.#stream = stream;
    this.#times = file.times();
  }

  /**
   * Returns the next entry without consuming it. An incomplete line is returned only if no more output can follow
   * (`isOver`).
   */
  peek(isOver: boolean): OutputPiece | undefined {
    this.#head ??= this.#read(isOver);
    return this.#head;
  }

  take(): void {
    this.#head = undefined;
  }

  #read(isOver: boolean): OutputPiece | undefined {
    for (;;) {
      const lineBytes = this.#rest.indexOf(newline) + 1 || this.#rest.length + 1;
      const bytes = Math.min(lineBytes, pieceBytesMax);
      if (bytes <= this.#rest.length) return this.#cut(bytes);
      if (!this.#fill()) return isOver && this.#rest.length > 0 ? this.#cut(bytes - 1) : undefined;
    }
  }

  /** Returns false if no more data is available yet. */
  #fill(): boolean {
    const end = this.#position + this.#rest.length;
    const { position, bytes } = this.#file.read(end, chunkBytes);
    if (bytes.length === 0) return false;
    // There is a gap if the file was rotated faster than it was read.
    const isGap = position !== end;
    this.#position = isGap ? position : this.#position;
    this.#rest = isGap ? bytes : Buffer.concat([this.#rest, bytes]);
    if (this.#times.end < position + bytes.length) this.#times = this.#file.times();
    return true;
  }

  #cut(bytes: number): OutputPiece {
    const data = this.#rest.subarray(0, bytes);
    this.#rest = this.#rest.subarray(bytes);
    this.#position += bytes;
    const timestamp = this.#times.timeOf(this.#position);
    return { timestamp, stream: this.#stream, data, attrs: [] };
  }
}
