// The log entries and incoming snapshot that the host has not yet written to stable storage.
import type { Entry } from "./entry.ts";
import { assert } from "./errors.ts";
import type { Snapshot } from "./state.ts";

/**
 * Invariants:
 * - `entries[k].index === offset + k`
 * - `offset <= offsetInProgress <= offset + entries.length`
 * - Every entry below `offset` is persisted and matches this log.
 *
 * Storage may hold stale entries at or above `offset`. They are never read.
 */
export class UnstableLog {
  entries: Entry[] = [];
  offset: number;
  /** Entries below this index were returned in a Ready and are being persisted. */
  offsetInProgress: number;
  snapshot: Snapshot | undefined = undefined;
  private snapshotInProgress = false;

  constructor(offset: number) {
    this.offset = offset;
    this.offsetInProgress = offset;
  }

  /** Returns undefined if nothing is unstable, in which case the caller must consult storage. */
  lastIndex(): number | undefined {
    if (this.entries.length > 0) return this.offset + this.entries.length - 1;
    return this.snapshot?.metadata.index;
  }

  /** Returns undefined if the index is not in the unstable log. */
  term(index: number): number | undefined {
    if (index === this.snapshot?.metadata.index) return this.snapshot.metadata.term;
    return this.entries[index - this.offset]?.term;
  }

  slice(low: number, high: number): readonly Entry[] {
    return this.entries.slice(low - this.offset, high - this.offset);
  }

  hasNext(): boolean {
    return this.nextSnapshot() !== undefined || this.offsetInProgress <= (this.lastIndex() ?? 0);
  }

  /** Returns the entries that no Ready has included yet. */
  nextEntries(): readonly Entry[] {
    return this.entries.slice(this.offsetInProgress - this.offset);
  }

  nextSnapshot(): Snapshot | undefined {
    return this.snapshotInProgress ? undefined : this.snapshot;
  }

  acceptInProgress(): void {
    this.offsetInProgress = this.offset + this.entries.length;
    this.snapshotInProgress = this.snapshot !== undefined;
  }

  /**
   * Marks entries up to `index` as persisted. Does nothing if the entry's term is no longer `term`, which happens when
   * a new leader overwrites the entry while it is being persisted.
   */
  stableTo(index: number, term: number): void {
    if (index < this.offset || this.entries[index - this.offset]?.term !== term) return;
    this.entries = this.entries.slice(index + 1 - this.offset);
    this.offset = index + 1;
    this.offsetInProgress = Math.max(this.offsetInProgress, this.offset);
  }

  stableSnapshotTo(index: number): void {
    if (this.snapshot?.metadata.index !== index) return;
    this.snapshot = undefined;
    this.snapshotInProgress = false;
  }

  restore(snapshot: Snapshot): void {
    this.snapshot = snapshot;
    this.snapshotInProgress = false;
    this.entries = [];
    this.offset = snapshot.metadata.index + 1;
    this.offsetInProgress = this.offset;
  }

  /** Truncates the log at the first new index, then appends the entries. */
  truncateAndAppend(entries: readonly Entry[]): void {
    const first = entries[0]?.index;
    if (first === undefined) return;
    const end = this.offset + this.entries.length;
    assert(first <= end, `entry ${first} leaves a gap after ${end - 1}`);
    if (first < end) {
      this.entries = this.entries.slice(0, Math.max(0, first - this.offset));
      this.offset = Math.min(this.offset, first);
      this.offsetInProgress = Math.min(this.offsetInProgress, first);
    }
    for (const entry of entries) this.entries.push(entry);
  }
}
