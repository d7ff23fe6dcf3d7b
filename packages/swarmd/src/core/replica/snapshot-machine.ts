// A manager's snapshots, one after the other: its own, taken while the log goes on, and those of a leader.
//
//   encode (an own one) ─► record ─► write ─► remove old ones
//   and if a replaced data key has waited for it: ─► forget the old key ─► remove all that is older
//
// The log's record comes first, so that a snapshot file always has one. What a start could need instead goes last.
// Each effect is answered by one input, from which the next one follows.
import type { MemoryStorage, Snapshot, SnapshotMetadata } from "@swarmkit/raft";
import { assert } from "../lib/assert.ts";
import { KeyRotation } from "./key-rotation.ts";
import type { Replica } from "./replica.ts";

/** Entries between two snapshots. SwarmKit's value. */
const snapshotIntervalEntriesDefault = 10_000;

/**
 * Data of the entries between two snapshots, unless the older one is larger: entries of many tasks are large, and a
 * start has to read and apply them.
 */
const snapshotIntervalBytesDefault = 32 * 1024 * 1024;

/** Entries kept behind a snapshot for followers that are a little late. SwarmKit's value. */
const slowFollowerEntriesDefault = 500;

/** When to take snapshots, and what to keep. */
export interface SnapshotPolicy {
  /** 0 for no snapshots. */
  readonly snapshotIntervalEntries?: number;
  readonly snapshotIntervalBytes?: number;
  readonly slowFollowerEntries?: number;
  /** Snapshots kept besides the newest. */
  readonly oldSnapshotsMax?: number;
}

export type SnapshotEffect =
  /** Capture the state as it is now, before anything else is done, and encode it in good time. */
  | { readonly type: "encode-snapshot" }
  /** Write down in the log, durably, that there will be a snapshot file. */
  | { readonly type: "record-snapshot"; readonly metadata: SnapshotMetadata }
  /** Make the file, durably. */
  | { readonly type: "write-snapshot"; readonly snapshot: Snapshot }
  /** Remove snapshots older than this one but for `keepCount`, then what the log needs only for them. */
  | {
      readonly type: "remove-old-snapshots";
      readonly metadata: SnapshotMetadata;
      readonly keepCount: number;
    }
  /** Forget the data key that was replaced: this snapshot and the log behind it are all that a start reads. */
  | { readonly type: "forget-old-key"; readonly metadata: SnapshotMetadata };

export type SnapshotInput =
  | { readonly type: "snapshot-encoded"; readonly data: Uint8Array }
  | { readonly type: "snapshot-recorded" }
  /** `isUnderNewKey` while a data key is being replaced, and the file is under the one that replaces it. */
  | { readonly type: "snapshot-written"; readonly isUnderNewKey: boolean }
  | { readonly type: "old-snapshots-removed" }
  /** Two keys do as well as one: when the old one could not be forgotten, the next snapshot tries again. */
  | { readonly type: "old-key-forgotten"; readonly isForgotten: boolean };

export interface SnapshotMachineOptions {
  readonly replica: Pick<Replica, "appliedBytes" | "appliedIndex" | "confState" | "snapshotSaved">;
  /** The saved log as raft reads it. */
  readonly storage: Pick<MemoryStorage, "term">;
  /** Asked each time. */
  readonly policy: () => SnapshotPolicy;
  /** Of the newest snapshot, 0 for none. */
  readonly snapshotIndex: number;
  /** Highest entry that is under the old data key, when a start found that the key is being replaced. */
  readonly oldKeyIndex?: number | undefined;
  /** Whether files of the log that are under an old key could go with a snapshot at `index`, but not with the newest. */
  readonly isSnapshotUseful: (index: number, newestIndex: number) => boolean;
}

/** A snapshot on its way to the disk. */
interface Job {
  readonly isOwn: boolean;
  readonly metadata: SnapshotMetadata;
  /** Undefined until it is encoded, and when it is written. */
  readonly data: Uint8Array | undefined;
  /** See SnapshotInput. */
  readonly isUnderNewKey: boolean;
}

const nothing: readonly SnapshotEffect[] = [];

export class SnapshotMachine {
  readonly #options: SnapshotMachineOptions;
  readonly #rotation = new KeyRotation();
  #newestIndex: number;
  /** Of the replica, when the newest snapshot was taken. */
  #newestAppliedBytes = 0;
  #newestBytes = 0;
  #job: Job | undefined;

  constructor(options: SnapshotMachineOptions) {
    this.#options = options;
    this.#newestIndex = options.snapshotIndex;
    if (options.oldKeyIndex !== undefined) this.beginKeyRotation(options.oldKeyIndex);
  }

  /** Whether a snapshot is on its way to the disk. */
  get isBusy(): boolean {
    return this.#job !== undefined;
  }

  /** Of the newest snapshot, also of one that could not be saved; 0 for none. */
  get newestIndex(): number {
    return this.#newestIndex;
  }

  /** Everything is written under another data key from now on; see `oldKeyIndex`. */
  beginKeyRotation(oldKeyIndex: number): void {
    this.#rotation.begin({ lastIndex: oldKeyIndex, snapshotIndex: this.#newestIndex });
  }

  /** Begins a snapshot of the applied state, if it is time for one. */
  takeIfDue(): readonly SnapshotEffect[] {
    const { replica, storage } = this.#options;
    const { appliedIndex: index, confState } = replica;
    if (this.#job !== undefined || !this.#isDue(index)) return nothing;
    const term = storage.term(index);
    assert(typeof term === "number", `the log does not have entry ${index}, which was applied`);
    const metadata = { index, term, confState };
    this.#newestAppliedBytes = replica.appliedBytes;
    this.#job = { isOwn: true, metadata, data: undefined, isUnderNewKey: false };
    return [{ type: "encode-snapshot" }];
  }

  /** Begins to save a leader's snapshot. */
  receive({ metadata, data }: Snapshot): readonly SnapshotEffect[] {
    assert(this.#job === undefined, "two snapshots would be saved at once");
    this.#newestAppliedBytes = this.#options.replica.appliedBytes;
    this.#newestBytes = data.length;
    this.#job = { isOwn: false, metadata, data, isUnderNewKey: false };
    return [{ type: "record-snapshot", metadata }];
  }

  /** Takes the answer to the last effect. The snapshot is done when nothing follows. */
  step(input: SnapshotInput): readonly SnapshotEffect[] {
    const job = this.#job;
    assert(job !== undefined, "no snapshot is on its way to the disk");
    const { metadata } = job;
    switch (input.type) {
      case "snapshot-encoded":
        this.#job = { ...job, data: input.data };
        this.#newestBytes = input.data.length;
        return [{ type: "record-snapshot", metadata }];
      case "snapshot-recorded":
        assert(job.data !== undefined, "a snapshot without data was recorded");
        return [{ type: "write-snapshot", snapshot: { metadata, data: job.data } }];
      case "snapshot-written":
        return this.#written(job, input.isUnderNewKey);
      case "old-snapshots-removed":
        return this.#oldRemoved(job);
      case "old-key-forgotten":
        if (!input.isForgotten) return this.#end();
        this.#rotation.end();
        // Whatever else was to be kept, it is under that key.
        return [{ type: "remove-old-snapshots", metadata, keepCount: 0 }];
    }
  }

  /** The snapshot cannot be saved. It counts as taken: one attempt for each interval, as the log has everything. */
  giveUp(): void {
    assert(this.#job !== undefined, "no snapshot is on its way to the disk");
    this.#newestIndex = this.#job.metadata.index;
    this.#job = undefined;
  }

  #isDue(index: number): boolean {
    const { isSnapshotUseful, policy } = this.#options;
    const newestIndex = this.#newestIndex;
    if (this.#rotation.isSnapshotNeeded(index, newestIndex)) return true;
    if (!this.#rotation.isUnderWay && isSnapshotUseful(index, newestIndex)) return true;
    const {
      snapshotIntervalBytes: intervalBytes = snapshotIntervalBytesDefault,
      snapshotIntervalEntries: interval = snapshotIntervalEntriesDefault,
    } = policy();
    const bytes = this.#options.replica.appliedBytes - this.#newestAppliedBytes;
    const isLarge = bytes >= Math.max(intervalBytes, this.#newestBytes);
    return interval > 0 && (isLarge || index - newestIndex >= interval);
  }

  #written(job: Job, isUnderNewKey: boolean): readonly SnapshotEffect[] {
    const { policy, replica } = this.#options;
    const { slowFollowerEntries = slowFollowerEntriesDefault, oldSnapshotsMax = 0 } = policy();
    const { isOwn, metadata } = job;
    // A leader's snapshot is raft's own once it is applied.
    if (isOwn) replica.snapshotSaved(metadata, slowFollowerEntries);
    this.#newestIndex = metadata.index;
    this.#job = { ...job, data: undefined, isUnderNewKey };
    return [{ type: "remove-old-snapshots", metadata, keepCount: oldSnapshotsMax }];
  }

  #oldRemoved({ isUnderNewKey, metadata }: Job): readonly SnapshotEffect[] {
    if (!this.#rotation.isEndedBy(metadata.index, isUnderNewKey)) return this.#end();
    return [{ type: "forget-old-key", metadata }];
  }

  #end(): readonly SnapshotEffect[] {
    this.#job = undefined;
    return nothing;
  }
}
