// Saves a manager's snapshots one at a time: local ones, taken while the log continues, and those sent by a leader.
//
//   encode (local only) ─► record ─► write ─► remove old snapshots
//   and, if this completes a data key rotation: ─► discard the old key ─► remove everything older
//
// The log record is written first, so that every snapshot file has one. Data that a restart might still need is removed
// last. The host responds to each effect with one input, which determines the next effect.
import type { MemoryStorage, Snapshot, SnapshotMetadata } from "@swarmkit/raft";
import { assert } from "../lib/assert.ts";
import { KeyRotation } from "./key-rotation.ts";
import type { Replica } from "./replica.ts";

/** The number of entries between snapshots, as in SwarmKit. */
const snapshotIntervalEntriesDefault = 10_000;

/**
 * The amount of entry data that triggers a snapshot, unless the previous snapshot is larger. Entries with many tasks
 * are large, and a restart has to read and apply them all.
 */
const snapshotIntervalBytesDefault = 32 * 1024 * 1024;

/** The number of entries kept before a snapshot for slow followers, as in SwarmKit. */
const slowFollowerEntriesDefault = 500;

/** When to take snapshots, and how much to retain. */
export interface SnapshotPolicy {
  /** 0 disables snapshots. */
  readonly snapshotIntervalEntries?: number;
  readonly snapshotIntervalBytes?: number;
  readonly slowFollowerEntries?: number;
  /** The number of snapshots to keep in addition to the latest. */
  readonly oldSnapshotsMax?: number;
}

export type SnapshotEffect =
  /** Captures the current state immediately, and then encodes it asynchronously. */
  | { readonly type: "encode-snapshot" }
  /** Durably records in the log that a snapshot file will be written. */
  | { readonly type: "record-snapshot"; readonly metadata: SnapshotMetadata }
  /** Durably writes the snapshot file. A member can continue without its own snapshot, but not without the leader's. */
  | { readonly type: "write-snapshot"; readonly snapshot: Snapshot; readonly isOwn: boolean }
  /** Removes all but `keepCount` older snapshots, and then the log files that only they needed. */
  | {
      readonly type: "remove-old-snapshots";
      readonly metadata: SnapshotMetadata;
      readonly keepCount: number;
    }
  /** Discards the replaced data key. A restart now reads only this snapshot and the log after it. */
  | { readonly type: "forget-old-key"; readonly metadata: SnapshotMetadata };

export type SnapshotInput =
  | { readonly type: "snapshot-encoded"; readonly data: Uint8Array }
  | { readonly type: "snapshot-recorded" }
  /** `isUnderNewKey` is true if a key rotation is in progress and the file was encrypted with the new key. */
  | { readonly type: "snapshot-written"; readonly isUnderNewKey: boolean }
  | { readonly type: "old-snapshots-removed" }
  /** Keeping both keys is harmless. If the old key could not be discarded, the next snapshot retries. */
  | { readonly type: "old-key-forgotten"; readonly isForgotten: boolean };

export interface SnapshotMachineOptions {
  readonly replica: Pick<Replica, "appliedBytes" | "appliedIndex" | "confState" | "snapshotSaved">;
  /** The persisted log, as Raft reads it. */
  readonly storage: Pick<MemoryStorage, "term">;
  /** Called each time the policy is needed. */
  readonly policy: () => SnapshotPolicy;
  /** The index of the latest snapshot, or 0 if there is none. */
  readonly snapshotIndex: number;
  /** The highest index written under the old data key, if a key rotation was in progress at startup. */
  readonly oldKeyIndex?: number | undefined;
  /**
   * Whether a snapshot at `index` would allow deleting log files under an old key that the latest snapshot does not.
   */
  readonly isSnapshotUseful: (index: number, newestIndex: number) => boolean;
}

/** A snapshot that is being saved. */
interface Job {
  readonly isOwn: boolean;
  readonly metadata: SnapshotMetadata;
  /** Undefined before the snapshot is encoded and after it is written. */
  readonly data: Uint8Array | undefined;
  /** See SnapshotInput. */
  readonly isUnderNewKey: boolean;
}

const nothing: readonly SnapshotEffect[] = [];

export class SnapshotMachine {
  readonly #options: SnapshotMachineOptions;
  readonly #rotation = new KeyRotation();
  #newestIndex: number;
  /** The replica's `appliedBytes` when the latest snapshot was taken. */
  #newestAppliedBytes = 0;
  #newestBytes = 0;
  #job: Job | undefined;

  constructor(options: SnapshotMachineOptions) {
    this.#options = options;
    this.#newestIndex = options.snapshotIndex;
    if (options.oldKeyIndex !== undefined) this.beginKeyRotation(options.oldKeyIndex);
  }

  /** Whether a snapshot is being saved. */
  get isBusy(): boolean {
    return this.#job !== undefined;
  }

  /** The index of the latest snapshot, even if saving it failed, or 0 if there is none. */
  get newestIndex(): number {
    return this.#newestIndex;
  }

  /** Called when all later writes use a new data key. See `oldKeyIndex`. */
  beginKeyRotation(oldKeyIndex: number): void {
    this.#rotation.begin({ lastIndex: oldKeyIndex, snapshotIndex: this.#newestIndex });
  }

  /** Starts a snapshot of the applied state if one is due. */
  takeIfDue(): readonly SnapshotEffect[] {
    const { replica, storage } = this.#options;
    const { appliedIndex: index, confState } = replica;
    if (this.#job !== undefined || !this.#isDue(index)) return nothing;
    const term = storage.term(index);
    assert(typeof term === "number", `applied entry ${index} is missing from the log`);
    const metadata = { index, term, confState };
    this.#newestAppliedBytes = replica.appliedBytes;
    this.#job = { isOwn: true, metadata, data: undefined, isUnderNewKey: false };
    return [{ type: "encode-snapshot" }];
  }

  /** Starts saving a snapshot from the leader. */
  receive({ metadata, data }: Snapshot): readonly SnapshotEffect[] {
    assert(this.#job === undefined, "another snapshot is already being saved");
    this.#newestAppliedBytes = this.#options.replica.appliedBytes;
    this.#newestBytes = data.length;
    this.#job = { isOwn: false, metadata, data, isUnderNewKey: false };
    return [{ type: "record-snapshot", metadata }];
  }

  /** Handles the response to the last effect. The snapshot is complete when no effects are returned. */
  step(input: SnapshotInput): readonly SnapshotEffect[] {
    const job = this.#job;
    assert(job !== undefined, "no snapshot is being saved");
    const { metadata } = job;
    switch (input.type) {
      case "snapshot-encoded":
        this.#job = { ...job, data: input.data };
        this.#newestBytes = input.data.length;
        return [{ type: "record-snapshot", metadata }];
      case "snapshot-recorded":
        assert(job.data !== undefined, "a snapshot without data was recorded");
        return [
          { type: "write-snapshot", snapshot: { metadata, data: job.data }, isOwn: job.isOwn },
        ];
      case "snapshot-written":
        return this.#written(job, input.isUnderNewKey);
      case "old-snapshots-removed":
        return this.#oldRemoved(job);
      case "old-key-forgotten":
        if (!input.isForgotten) return this.#end();
        this.#rotation.end();
        // Remove all older snapshots regardless of the retention policy, because they use the discarded key.
        return [{ type: "remove-old-snapshots", metadata, keepCount: 0 }];
    }
  }

  /**
   * Abandons a snapshot that cannot be saved. It is not retried until the next interval, since the log still has all
   * the data.
   */
  giveUp(): void {
    assert(this.#job !== undefined, "no snapshot is being saved");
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
    // Raft records a leader's snapshot itself when the snapshot is applied.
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
