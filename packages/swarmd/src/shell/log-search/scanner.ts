// Finds the matching lines in one log. Parsing a record costs far more than searching it, so the scanner looks for the
// text and the time in the JSON, and parses only the records that may match.
import type { SearchLogsRequest } from "@swarmkit/proto/types";
import { compareTimestamps } from "../../core/lib/time.ts";
import { colorCodePattern, stripColors } from "../../core/log-search/colors.ts";
import { asBuffer, formatSeconds, LineJoiner, type LogEntry, parseRecord } from "./records.ts";

export type LineFilter = Pick<SearchLogsRequest, "ignoreCase" | "since" | "text" | "until">;

/** The engine splits lines at 16 KiB, so a record with fewer UTF-16 code units than this has no continuation. */
const partLengthMin = 4096;
const timeKey = '"time":"';
/** The characters that Docker or JSON.stringify may escape. */
const escapable = /["\\<>&\p{Cc}\u2028\u2029\ufffd]/u;
const escapeInJson = String.raw`\u001b`;

export class LogScanner {
  /** The number of records that might have matched, but cannot be parsed. */
  damagedCount = 0;
  readonly #filter: LineFilter;
  readonly #joiner = new LineJoiner();
  readonly #inLine: RegExp;
  /** Matches every JSON encoding of the text, and some other strings. */
  readonly #inJson: RegExp;
  /** Also allows color codes between the characters, which is slower. */
  readonly #inColoredJson: RegExp;
  readonly #range: readonly [string, string];

  constructor(filter: LineFilter) {
    const { ignoreCase, since, text, until } = filter;
    const flags = ignoreCase ? "i" : "";
    const characters = text.split("");
    this.#filter = filter;
    this.#inLine = new RegExp(characters.map(toPattern).join(""), flags);
    this.#inJson = new RegExp(characters.map(toJsonPattern).join(""), `${flags}g`);
    const colors = `(?:\\${escapeInJson}${colorCodePattern})*`;
    this.#inColoredJson = new RegExp(characters.map(toJsonPattern).join(colors), `${flags}g`);
    this.#range = [formatSeconds(since?.seconds ?? 0), formatSeconds(until?.seconds ?? Infinity)];
  }

  /** `records` ends with a newline. */
  push(records: string): readonly LogEntry[] {
    const lines: LogEntry[] = [];
    // The text can span the parts of a line, so none of them may be skipped.
    const hasParts = hasLongRecord(records);
    const pattern = records.includes(escapeInJson) ? this.#inColoredJson : this.#inJson;
    for (let start = 0, end = 0; start < records.length; start = end + 1) {
      const maySkip = !hasParts && !this.#joiner.isWithinLine;
      if (maySkip) start = this.#findCandidate(pattern, records, start);
      if (start === -1) break;
      end = records.indexOf("\n", start);
      const record = records.slice(start, end);
      const line = maySkip && this.#isOutOfRange(record) ? undefined : this.#parse(record);
      if (line !== undefined && this.#matches(line)) lines.push(line);
    }
    return lines;
  }

  finish(): readonly LogEntry[] {
    return this.#joiner.finish().filter((line) => this.#matches(line));
  }

  /** Returns the start of the next record that may contain the text, or -1. */
  #findCandidate(pattern: RegExp, records: string, start: number): number {
    if (this.#filter.text === "") return start;
    pattern.lastIndex = start;
    const match = pattern.exec(records);
    return match === null ? -1 : records.lastIndexOf("\n", match.index) + 1;
  }

  #isOutOfRange(record: string): boolean {
    const [first, last] = this.#range;
    const start = record.lastIndexOf(timeKey) + timeKey.length;
    const time = record.slice(start, start + first.length);
    return (time < first || time > last) && record.endsWith('Z"}');
  }

  #parse(record: string): LogEntry | undefined {
    const entry = parseRecord(record);
    if (entry === undefined) this.damagedCount += 1;
    return entry && this.#joiner.push(entry);
  }

  #matches({ data, timestamp }: LogEntry): boolean {
    const { since, text, until } = this.#filter;
    if (timestamp && since && compareTimestamps(timestamp, since) < 0) return false;
    if (timestamp && until && compareTimestamps(timestamp, until) > 0) return false;
    if (text === "") return true;
    const line = asBuffer(data).toString();
    // A text with an escape character searches for the codes themselves.
    return this.#inLine.test(text.includes("\u001b") ? line : stripColors(line));
  }
}

function hasLongRecord(records: string): boolean {
  for (let start = 0; start < records.length;) {
    const next = records.lastIndexOf("\n", start + partLengthMin) + 1;
    if (next <= start) return true;
    start = next;
  }
  return false;
}

function toPattern(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

/** The alternatives exclude each other, so the search never backtracks. */
function toJsonPattern(character: string): string {
  const literal = toPattern(character);
  if (character === "\\") return literal + literal;
  return escapable.test(character) ? String.raw`(?:${literal}|\\u\w{4}|\\["bfrt])` : literal;
}
