// A manager's simulated disk. As in swarmd's write-ahead log, each record is first buffered, then written to the
// kernel, then made durable. A killed process loses buffered records, and a power failure can lose any suffix of the
// records that are not yet durable. Recovery follows shell/manager/raft/raft-log.ts.
import {
  type Entry,
  type HardState,
  MemoryStorage,
  type Snapshot,
  type SnapshotMetadata,
} from "../../../packages/raft/src/index.ts";
import type { Random } from "../engine/random.ts";

export type DiskRecord =
  | { readonly kind: "entry"; readonly entry: Entry }
  | { readonly kind: "state"; readonly hardState: HardState }
  | { readonly kind: "snapshot"; readonly metadata: SnapshotMetadata };

export interface DiskConditions {
  /** The mean duration of an fsync. */
  readonly syncMs: number;
  /** The fraction of fsyncs that take up to `stallMsMax` longer. */
  readonly stallShare: number;
  readonly stallMsMax: number;
  /** The fraction of fsyncs that fail. */
  readonly failureShare: number;
  readonly isFull: boolean;
}

export const goodDisk: DiskConditions = {
  syncMs: 0.8,
  stallShare: 0,
  stallMsMax: 0,
  failureShare: 0,
  isFull: false,
};

/** The state recovered at startup. */
export interface Recovered {
  readonly storage: MemoryStorage;
  readonly snapshot: Snapshot | undefined;
}

export class SimDisk {
  conditions: DiskConditions = goodDisk;
  /** No fsync starts before this time. */
  hungUntilMs = 0;
  protected records: DiskRecord[] = [];
  protected snapshots: Snapshot[] = [];
  /** The number of compacted records before `records`. The counts below include them. */
  #droppedCount = 0;
  /** Records whose write to the kernel has started. */
  #handedCount = 0;
  /** Records whose write to the kernel has completed. */
  #writtenCount = 0;
  #durableCount = 0;
  #freeAtMs = 0;
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  /** Whether anything was ever saved. */
  get isEmpty(): boolean {
    return this.#durableCount === 0;
  }

  /** The index of the oldest snapshot. Recovery needs only later entries. */
  get startIndex(): number {
    return this.snapshots[0]?.metadata.index ?? 0;
  }

  get #count(): number {
    return this.#droppedCount + this.records.length;
  }

  append(entries: readonly Entry[], hardState: HardState | undefined): void {
    for (const entry of entries) this.records.push({ kind: "entry", entry });
    if (hardState !== undefined) this.records.push({ kind: "state", hardState });
  }

  appendSnapshot(metadata: SnapshotMetadata): void {
    this.records.push({ kind: "snapshot", metadata });
  }

  /** Writes all records to the kernel without an fsync. */
  flush(): void {
    this.#handedCount = this.#count;
    this.#writtenCount = this.#count;
  }

  /** Starts a write and an fsync. Call `synced(position)` at `doneAtMs`. */
  beginSync(nowMs: number): { readonly doneAtMs: number; readonly position: number } {
    this.#handedCount = this.#count;
    const { syncMs, stallShare, stallMsMax } = this.conditions;
    const stallMs = this.#random.chance(stallShare) ? this.#random.next() * stallMsMax : 0;
    const begunAtMs = Math.max(nowMs, this.#freeAtMs, this.hungUntilMs);
    this.#freeAtMs = begunAtMs + syncMs * (0.5 + this.#random.next()) + stallMs;
    return { doneAtMs: this.#freeAtMs, position: this.#count };
  }

  /** Returns false if the fsync failed, which leaves the disk contents unknown. */
  synced(position: number): boolean {
    const { failureShare, isFull } = this.conditions;
    if (isFull || this.#random.chance(failureShare)) return false;
    this.#writtenCount = Math.max(this.#writtenCount, position);
    this.#durableCount = Math.max(this.#durableCount, position);
    return true;
  }

  /** Stores a snapshot durably, as after syncing its file and directory. */
  saveSnapshot(snapshot: Snapshot): void {
    this.snapshots.push(snapshot);
  }

  /** Removes older snapshots and the log records that only they needed. */
  removeSnapshotsBefore(index: number): void {
    this.snapshots = this.snapshots.filter(({ metadata }) => metadata.index >= index);
    const { startIndex } = this;
    const durable = this.records.slice(0, this.#durableCount - this.#droppedCount);
    // An entry supersedes all earlier records with the same or a higher index.
    const first = durable.findLastIndex(
      (record) => record.kind === "entry" && record.entry.index <= startIndex,
    );
    const hardState = durable.slice(0, Math.max(0, first)).findLast(({ kind }) => kind === "state");
    if (hardState === undefined) return;
    this.records.splice(0, first, hardState);
    this.#droppedCount += first - 1;
  }

  newestSnapshot(): Snapshot | undefined {
    return this.snapshots.at(-1);
  }

  /** Returns the number of lost records. */
  crash(kind: "killed" | "power"): number {
    const safeCount = kind === "killed" ? this.#writtenCount : this.#durableCount;
    // A write in progress may be partially applied. Recovery drops the torn record.
    const keptCount = this.#random.whole(safeCount, Math.max(safeCount, this.#handedCount));
    const lostCount = this.#count - keptCount;
    this.records.length = keptCount - this.#droppedCount;
    this.#durableCount = Math.min(this.#durableCount, keptCount);
    this.#handedCount = keptCount;
    this.#writtenCount = keptCount;
    this.#freeAtMs = 0;
    return lostCount;
  }

  /** Opening the log makes its contents durable, including records that a killed process had not synced. */
  recover(): Recovered {
    this.#durableCount = this.#count;
    const snapshot = this.newestSnapshot();
    const storage = new MemoryStorage();
    const start = snapshot?.metadata ?? noSnapshot;
    if (snapshot !== undefined) {
      storage.applySnapshot({ metadata: snapshot.metadata, data: new Uint8Array() });
    }
    const { entries, hardState } = this.replay(start);
    const { term, vote, commit } = hardState ?? { term: 0, vote: undefined, commit: 0 };
    storage.setHardState({ term, vote, commit: Math.max(commit, start.index) });
    storage.append(entries);
    return { storage, snapshot };
  }

  /** Replays the log from the snapshot at `start`, like shell/manager/raft/wal/wal-replay.ts. */
  protected replay(start: SnapshotMetadata): {
    readonly entries: readonly Entry[];
    readonly hardState: HardState | undefined;
  } {
    const entries: Entry[] = [];
    let hardState: HardState | undefined;
    /** The term of the log's own entry at the snapshot's index. */
    let termAtStart: number | undefined;
    for (const record of this.records) {
      if (record.kind === "state") hardState = record.hardState;
      else if (record.kind === "entry") {
        const { index, term } = record.entry;
        if (index <= start.index) termAtStart = index === start.index ? term : undefined;
        entries.length = Math.max(0, Math.min(entries.length, index - start.index - 1));
        if (index > start.index) entries.push(record.entry);
      } else if (record.metadata.index === start.index && termAtStart !== record.metadata.term) {
        // The leader's snapshot conflicts with the log, so the entries after it are invalid.
        entries.length = 0;
        termAtStart = record.metadata.term;
      }
    }
    return { entries, hardState };
  }
}

const noSnapshot: SnapshotMetadata = { index: 0, term: 0, confState: { voters: [] } };
