// Finds pieces of values in the views of a text. The time is linear in the length of the values, whatever they contain.
import { ellipsis, type View } from "./text-views.ts";

/** A shorter match would occur by coincidence, and masking it would reveal that it is part of a value. */
export const matchBytesMin = 3;
const hashBits = 16;

/** A range of the text. */
export type Span = readonly [start: number, end: number];

export class TextIndex {
  readonly #views: readonly View[];
  /** Has a 1 at the hash of every three consecutive bytes of the views. This rules out most pieces without a table. */
  readonly #trigrams = new Uint8Array(2 ** hashBits);
  /** The substrings of each length that was searched for, with their occurrences. */
  readonly #tables = new Map<number, Map<string, Span[]>>();
  readonly #isTruncated: boolean;
  /** Like `#tables`, for the substrings that an ellipsis follows. */
  readonly #truncatedTables = new Map<number, Map<string, Span[]>>();

  constructor(views: readonly View[]) {
    this.#views = views;
    this.#isTruncated = views.some(({ bytes }) => bytes.includes(ellipsis));
    for (const { bytes } of views) {
      for (let start = 0; start + matchBytesMin <= bytes.length; start += 1) {
        this.#trigrams[hashTrigram(bytes, start)] = 1;
      }
    }
  }

  /**
   * Adds to `found` the occurrences of any `windowBytes` consecutive bytes of the piece, or of the whole piece if it is
   * shorter, and of its beginning before an ellipsis.
   */
  search(piece: string, windowBytes: number, found: Set<readonly Span[]>): void {
    const length = Math.min(windowBytes, piece.length);
    // The number of consecutive trigrams before `end` that the text may contain.
    let known = 0;
    for (let end = matchBytesMin; end <= piece.length; end += 1) {
      known = this.#trigrams[hashTrigram(piece, end - matchBytesMin)] === 1 ? known + 1 : 0;
      const start = Math.max(0, end - length);
      if (known < end - start - matchBytesMin + 1) continue;
      const isPrefix = end < length;
      if (isPrefix && !this.#isTruncated) continue;
      const spans = this.#table(end - start, isPrefix).get(piece.slice(start, end));
      if (spans !== undefined) found.add(spans);
    }
  }

  #table(length: number, isTruncated: boolean): ReadonlyMap<string, readonly Span[]> {
    const tables = isTruncated ? this.#truncatedTables : this.#tables;
    const existing = tables.get(length);
    if (existing !== undefined) return existing;
    const table = new Map<string, Span[]>();
    for (const { bytes, starts, ends } of this.#views) {
      for (let end = length; end <= bytes.length; end += 1) {
        if (isTruncated && !bytes.startsWith(ellipsis, end)) continue;
        const key = bytes.slice(end - length, end);
        const spans = table.get(key) ?? [];
        spans.push([starts[end - length] ?? 0, ends[end - 1] ?? 0]);
        table.set(key, spans);
      }
    }
    tables.set(length, table);
    return table;
  }
}

/** Fibonacci hashing. */
function hashTrigram(bytes: string, start: number): number {
  const trigram =
    (bytes.charCodeAt(start) << 16) |
    (bytes.charCodeAt(start + 1) << 8) |
    bytes.charCodeAt(start + 2);
  return Math.imul(trigram, 0x9e3779b1) >>> (32 - hashBits);
}
