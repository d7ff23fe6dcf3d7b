// Raft's read-only view of stable storage. The host persists each Ready before it calls advance(). Reads are
// synchronous, so a file-backed host must also keep the entries in memory.
import { compactConfState } from "./conf-state.ts";
import { type Entry, limitEntries } from "./entry.ts";
import { assert } from "./errors.ts";
import type { ConfState, HardState, Snapshot } from "./state.ts";

/** Results must reflect what the host has persisted. Raft never requests unstable entries. */
export interface Storage {
  /** Called once at startup. `confState` is the configuration at RawNodeConfig.applied. */
  initialState(): { readonly hardState: HardState; readonly confState: ConfState };
  /** Returns the index after the compaction point, or 1 for a new log. */
  firstIndex(): number;
  /** Returns firstIndex() - 1 if there are no entries. */
  lastIndex(): number;
  /** Must also work for firstIndex() - 1, whose term is needed for the consistency check. */
  term(index: number): number | "compacted" | "unavailable";
  /** Returns the entries in [low, high), limited to `bytesMax` but including at least one. */
  entries(low: number, high: number, bytesMax: number): readonly Entry[] | "compacted";
  /** Returns the latest snapshot. Its index is at least firstIndex() - 1. */
  snapshot(): Snapshot;
}

/**
 * An in-memory log. It serves reads for a file-backed host, and is the only storage in tests.
 * Invariant: `entries[k].index === compactedIndex + 1 + k`.
 */
export class MemoryStorage implements Storage {
  private hardState: HardState = { term: 0, vote: undefined, commit: 0 };
  private newestSnapshot: Snapshot;
  private compactedIndex = 0;
  private compactedTerm = 0;
  private log: Entry[] = [];

  /** `confState` sets the initial configuration of a group that does not bootstrap from its log. */
  constructor(confState: ConfState = { voters: [] }) {
    const metadata = { index: 0, term: 0, confState: compactConfState(confState) };
    this.newestSnapshot = { metadata, data: new Uint8Array() };
  }

  initialState(): { readonly hardState: HardState; readonly confState: ConfState } {
    return { hardState: this.hardState, confState: this.newestSnapshot.metadata.confState };
  }

  firstIndex(): number {
    return this.compactedIndex + 1;
  }

  lastIndex(): number {
    return this.compactedIndex + this.log.length;
  }

  term(index: number): number | "compacted" | "unavailable" {
    if (index < this.compactedIndex) return "compacted";
    if (index === this.compactedIndex) return this.compactedTerm;
    return this.log[index - this.firstIndex()]?.term ?? "unavailable";
  }

  entries(low: number, high: number, bytesMax: number): readonly Entry[] | "compacted" {
    if (low < this.firstIndex()) return "compacted";
    assert(high <= this.lastIndex() + 1, `upper bound ${high} is beyond the log`);
    const first = this.firstIndex();
    return limitEntries(this.log.slice(low - first, high - first), bytesMax);
  }

  snapshot(): Snapshot {
    return this.newestSnapshot;
  }

  /** Appends entries, overwriting any existing entries at or after the first new index (§5.3). */
  append(entries: readonly Entry[]): void {
    const retained = entries.filter((entry) => entry.index > this.compactedIndex);
    const first = retained[0];
    if (first === undefined) return;
    assert(first.index <= this.lastIndex() + 1, `entry ${first.index} leaves a gap in the log`);
    this.log.length = first.index - this.firstIndex();
    for (const entry of retained) {
      assert(entry.index === this.lastIndex() + 1, `entry ${entry.index} is out of order`);
      this.log.push(entry);
    }
  }

  setHardState(hardState: HardState): void {
    this.hardState = hardState;
  }

  /** Installs a snapshot from the leader and discards the entire log, since later entries may conflict. */
  applySnapshot(snapshot: Snapshot): void {
    const { index, term } = snapshot.metadata;
    assert(index > this.newestSnapshot.metadata.index, `snapshot ${index} is not newer`);
    this.newestSnapshot = snapshot;
    this.compactedIndex = index;
    this.compactedTerm = term;
    this.log = [];
  }

  /** Records a local snapshot at an applied index. The log is kept until compact() is called. */
  createSnapshot(index: number, confState: ConfState, data: Uint8Array): Snapshot {
    assert(index > this.newestSnapshot.metadata.index, `snapshot ${index} is not newer`);
    const term = this.term(index);
    assert(typeof term === "number", `snapshot ${index} is outside the log`);
    this.newestSnapshot = {
      metadata: { index, term, confState: compactConfState(confState) },
      data,
    };
    return this.newestSnapshot;
  }

  /**
   * Discards entries up to and including `index`. The index must not exceed the latest snapshot, because a follower
   * that needs a discarded entry can only catch up from a snapshot that covers it.
   */
  compact(index: number): void {
    assert(index <= this.newestSnapshot.metadata.index, `no snapshot covers entry ${index}`);
    if (index <= this.compactedIndex) return;
    const term = this.term(index);
    assert(typeof term === "number", `entry ${index} is outside the log`);
    this.log = this.log.slice(index - this.compactedIndex);
    this.compactedIndex = index;
    this.compactedTerm = term;
  }
}
