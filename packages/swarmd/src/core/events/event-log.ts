// The events of one category, in compressed segments. The oldest segments are dropped when a limit is reached.
import type { EventGap, EventSegment, StoredEventLog, SwarmEvent } from "@swarmkit/proto/types";
import type { Millis } from "../lib/time.ts";
import { toEventLine } from "./event-line.ts";

/** Large enough to compress well, and small enough to compress or search in about a millisecond. */
const segmentLengthMax = 128 * 1024;
/** A segment expires as a whole, so this is how long an event can outlive the age limit. */
const segmentSpanMsMax: Millis = 60 * 60_000;
/** Approximate memory use of a segment besides its data. */
const segmentOverheadBytes = 256;

export interface Compression {
  compress(text: string): Uint8Array;
  /** Throws if the data is corrupt. */
  decompress(data: Uint8Array): string;
}

type Range = Pick<EventSegment, "firstVersion" | "lastVersion" | "earliestMs" | "latestMs">;

/** An immutable view of a segment. */
export interface ReadableSegment {
  readonly category: string;
  readonly range: Range;
  /** Returns the events, one per line. Throws if the segment is corrupt. */
  read(): string;
}

export class EventLog {
  readonly #category: string;
  readonly #bytesMax: number;
  readonly #compression: Compression;
  #segments: EventSegment[] = [];
  #bytes = 0;
  /** The newest events, which are not compressed yet. */
  #open: { readonly range: { -readonly [Key in keyof Range]: number }; text: string } | undefined;
  #gap: EventGap | undefined;

  constructor(category: string, bytesMax: number, compression: Compression) {
    this.#category = category;
    this.#bytesMax = bytesMax;
    this.#compression = compression;
  }

  /** The point after which the log is complete. Undefined if it has every event since the swarm was created. */
  get gap(): EventGap | undefined {
    return this.#gap;
  }

  append(event: SwarmEvent): void {
    const { timeMs, version } = event;
    if (this.#open && timeMs - this.#open.range.earliestMs > segmentSpanMsMax) this.#closeSegment();
    const line = toEventLine(event);
    this.#open ??= {
      range: { firstVersion: version, lastVersion: version, earliestMs: timeMs, latestMs: timeMs },
      text: "",
    };
    const { range, text } = this.#open;
    range.lastVersion = version;
    // Time can go backward when the leader changes.
    range.earliestMs = Math.min(range.earliestMs, timeMs);
    range.latestMs = Math.max(range.latestMs, timeMs);
    this.#open.text = text === "" ? line : `${text}\n${line}`;
    if (this.#open.text.length >= segmentLengthMax) this.#closeSegment();
  }

  markGap(version: number, timeMs: Millis): void {
    this.#gap = {
      category: this.#category,
      version: Math.max(version, this.#gap?.version ?? 0),
      timeMs: Math.max(timeMs, this.#gap?.timeMs ?? 0),
    };
  }

  dropBefore(timeMs: Millis): void {
    if (this.#open && this.#open.range.latestMs < timeMs) this.#closeSegment();
    this.#drop(({ latestMs }) => latestMs < timeMs);
  }

  /** Returns the segments that have events after a version. */
  segmentsAfter(version: number): readonly ReadableSegment[] {
    const category = this.#category;
    const closed = this.#segments
      .filter(({ lastVersion }) => lastVersion > version)
      .map((range) => ({ category, range, read: () => this.#compression.decompress(range.data) }));
    const open = this.#open;
    if (open === undefined || open.range.lastVersion <= version) return closed;
    const { range, text } = open;
    return [...closed, { category, range: { ...range }, read: () => text }];
  }

  save(): StoredEventLog {
    const segments = [...this.#segments, ...this.#compressOpen()];
    return { category: this.#category, segments, gap: this.#gap };
  }

  restore({ gap, segments }: StoredEventLog): void {
    this.#segments = [];
    this.#bytes = 0;
    this.#open = undefined;
    this.#gap = gap;
    this.#add(segments);
  }

  #compressOpen(): readonly EventSegment[] {
    const open = this.#open;
    return open ? [{ ...open.range, data: this.#compression.compress(open.text) }] : [];
  }

  #closeSegment(): void {
    this.#add(this.#compressOpen());
    this.#open = undefined;
  }

  #add(segments: readonly EventSegment[]): void {
    for (const segment of segments) {
      // The data may be a view that would keep a whole snapshot in memory.
      this.#segments.push({ ...segment, data: new Uint8Array(segment.data) });
      this.#bytes += segment.data.length + segmentOverheadBytes;
    }
    this.#drop(() => this.#bytes > this.#bytesMax);
  }

  /** Visits the segments from oldest to newest. */
  #drop(shouldDrop: (segment: EventSegment) => boolean): void {
    this.#segments = this.#segments.filter((segment) => {
      if (!shouldDrop(segment)) return true;
      this.#bytes -= segment.data.length + segmentOverheadBytes;
      this.markGap(segment.lastVersion, segment.latestMs);
      return false;
    });
  }
}
