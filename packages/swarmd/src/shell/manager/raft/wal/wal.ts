/**
 * The write-ahead log, in etcd's format with SwarmKit's encryption. Records are buffered in memory and flushed together
 * in one call that writes and syncs. A failed flush is permanent: the disk's contents are then unknown, and a retry
 * could report success for data that the kernel has dropped. Only a write that finds the disk full is repeated.
 */
import { dirname, join } from "node:path";
import type { Entry, HardState } from "@swarmkit/raft";
import { toDiskError } from "../../../base/disk-error.ts";
import type { SwarmdError } from "../../../base/errors.ts";
import type { LogKeys } from "../keys/log-keys.ts";
import {
  encodeEntry,
  encodeHardState,
  encodeSnapshotPosition,
  type SnapshotPosition,
} from "./log-codec.ts";
import type { SpaceWaiter } from "./space-waiter.ts";
import type { WalFile, WalFiles } from "./wal-files.ts";
import { RecordEncoder, recordTypes, type WalRecord } from "./wal-record.ts";
import { listSegments, type Replay, replayWal } from "./wal-replay.ts";
import { formatSegmentName, type SegmentName } from "./wal-segment-name.ts";

/** Preallocated size of a segment, the same as in etcd. A new segment starts once it is reached. */
export const segmentBytesDefault = 64_000_000;

/** The location and settings of a log. */
export interface WalOptions {
  readonly files: WalFiles;
  readonly directory: string;
  readonly keys: LogKeys;
  /** See segmentBytesDefault; smaller in tests. */
  readonly segmentBytes: number;
  /** If absent, a full disk fails the flush. */
  readonly space?: SpaceWaiter | undefined;
}

/** An open log and its contents. */
export interface OpenedWal {
  readonly wal: Wal;
  readonly replay: Replay;
}

/** A record waiting for a flush, and the log's state once it is written. */
interface PendingRecord extends WalRecord {
  readonly hardState?: HardState;
  readonly lastIndex?: number;
  readonly snapshotIndex?: number;
}

interface WalStart {
  readonly metadata: Uint8Array;
  readonly hardState: HardState | undefined;
  readonly file: WalFile;
  readonly segment: SegmentName;
  readonly offset: number;
  readonly crc: number;
  readonly lastIndex: number;
  readonly highestIndex: number;
}

/** The log, open for appending. */
export class Wal {
  readonly #options: WalOptions;
  readonly #metadata: Uint8Array;
  readonly #encoder: RecordEncoder;
  #file: WalFile;
  #segment: SegmentName;
  #offset: number;
  /** The latest hard state written, which is repeated at the start of the next segment. */
  #hardState: HardState | undefined;
  /** Index of the last entry written, or of a snapshot that replaced it. */
  #lastIndex: number;
  /** Whether the next flush ends the segment regardless of its size. */
  #isCutDue = false;
  /** Sequence number of the first segment with no data from before `beginSegment`. */
  #cleanSequence = 0;
  /** Index of the first entry in that segment. */
  #cleanIndex = 0;
  #highestAppended: number;
  #pending: PendingRecord[] = [];
  /** Whether all written data will be durable once the flushes in progress finish. */
  #isDurable = true;
  #flushes: Promise<void> = Promise.resolve();
  /** Number of flushes in progress or queued. */
  #flushCount = 0;
  #failure: SwarmdError | undefined;

  private constructor(options: WalOptions, start: WalStart) {
    this.#options = options;
    this.#metadata = start.metadata;
    this.#hardState = start.hardState;
    this.#file = start.file;
    this.#segment = start.segment;
    this.#offset = start.offset;
    this.#lastIndex = start.lastIndex;
    this.#highestAppended = start.highestIndex;
    this.#encoder = new RecordEncoder(start.crc);
  }

  /** Whether `directory` contains a log. A directory left incomplete by a crash has a different name. */
  static async exists(files: WalFiles, directory: string): Promise<boolean> {
    return (await files.list(directory)).length > 0;
  }

  /**
   * Creates a log atomically: its directory appears together with the header of the first segment. `metadata` is stored
   * in the header of every segment.
   */
  static async create(options: WalOptions, metadata: Uint8Array): Promise<Wal> {
    const { directory, files } = options;
    const temporary = `${directory}.tmp`;
    const segment = formatSegmentName(0, 0);
    try {
      await files.remove(temporary);
      await files.makeDirectory(temporary);
      const encoder = new RecordEncoder(0);
      encoder.appendCrc();
      encoder.append({ type: recordTypes.metadata, data: metadata });
      const origin = encodeSnapshotPosition({ index: 0, term: 0, confState: undefined });
      encoder.append({ type: recordTypes.snapshot, data: origin });
      const path = join(temporary, segment.fileName);
      const { file, offset } = await createSegment(options, path, encoder.take());
      await files.syncDirectory(temporary);
      await files.rename(temporary, directory);
      await files.syncDirectory(dirname(directory));
      const { crc } = encoder;
      return new Wal(options, {
        metadata,
        hardState: undefined,
        file,
        segment,
        offset,
        crc,
        lastIndex: 0,
        highestIndex: 0,
      });
    } catch (error) {
      throw toDiskError(error, "create the Raft log in", directory);
    }
  }

  /**
   * Replays the log from `snapshot` and opens it for appending. A torn last write is zeroed; see Replay.torn.
   * Everything that was read is durable afterwards, including data that a killed process had written but not synced.
   */
  static async open(
    options: WalOptions,
    snapshot: { readonly index: number; readonly term: number },
  ): Promise<OpenedWal> {
    const { directory, files, keys, segmentBytes } = options;
    const replay = await replayWal({ files, directory, snapshot, keys, segmentBytes });
    const { segment, offset, crc } = replay.tail;
    const path = join(directory, segment.fileName);
    try {
      const file = await files.open(path, { create: false });
      const fileBytes = await file.size();
      // The rest of the file is already zero unless the write was torn. Truncating and extending it zeroes the torn
      // part.
      if (replay.torn !== undefined) await file.truncate(offset);
      if (replay.torn !== undefined || fileBytes < segmentBytes) {
        await file.truncate(Math.max(offset, segmentBytes));
      }
      await file.datasync();
      for (const name of await files.list(directory)) {
        if (name.endsWith(".tmp")) await files.remove(join(directory, name));
      }
      const { hardState, metadata } = replay;
      const lastIndex = Math.max(replay.tail.lastIndex, snapshot.index);
      const highestIndex = Math.max(replay.tail.highestIndex, snapshot.index);
      const start = { metadata, hardState, file, segment, offset, crc, lastIndex, highestIndex };
      return { wal: new Wal(options, start), replay };
    } catch (error) {
      throw toDiskError(error, "open for appending", path);
    }
  }

  /** Bytes in the current segment. */
  get segmentOffset(): number {
    return this.#offset;
  }

  /** Highest index of any entry ever appended, including entries that were later overwritten. */
  get highestIndex(): number {
    return this.#highestAppended;
  }

  /** Ends the current segment at the next durable flush, so that it can eventually be removed. */
  beginSegment(): void {
    this.#isCutDue = true;
  }

  /**
   * Whether a snapshot at `index`, unlike the latest one, allows the segments from before `beginSegment` to be removed.
   */
  isSnapshotUseful(index: number, newestIndex: number): boolean {
    return newestIndex < this.#cleanIndex && this.#cleanIndex <= index;
  }

  /** Adds entries and then the hard state to the next flush. Entries overwrite those with the same index. */
  append(entries: readonly Entry[], hardState: HardState | undefined): void {
    for (const entry of entries) {
      const data = encodeEntry(entry, this.#options.keys.seal(entry.data));
      this.#pending.push({ type: recordTypes.entry, data, lastIndex: entry.index });
      this.#highestAppended = Math.max(this.#highestAppended, entry.index);
    }
    if (hardState === undefined) return;
    this.#pending.push({ type: recordTypes.state, data: encodeHardState(hardState), hardState });
  }

  /** Adds a snapshot record to the next flush. It must be durable before the snapshot file is created. */
  appendSnapshot(position: SnapshotPosition): void {
    const data = encodeSnapshotPosition(position);
    this.#pending.push({ type: recordTypes.snapshot, data, snapshotIndex: position.index });
  }

  /**
   * Writes the pending records. With `sync`, resolves when they are durable. Flushes run in call order. After a
   * failure, every flush rejects with that error.
   */
  flush({ sync }: { readonly sync: boolean }): Promise<void> {
    const write = (): Promise<void> => this.#flushPending(sync);
    // Start immediately if possible, so that the caller can do other work while the disk is busy.
    const flush = this.#flushCount === 0 ? write() : this.#flushes.then(write);
    const end = (): void => {
      this.#flushCount -= 1;
    };
    this.#flushCount += 1;
    flush.then(end, end);
    this.#flushes = flush;
    return flush;
  }

  /** Syncs and closes the file. The file is closed even if a flush has failed. */
  async close(): Promise<void> {
    try {
      await this.flush({ sync: true });
    } finally {
      await this.#file.close();
    }
  }

  /**
   * Removes the segments that a start from the snapshot at `index` does not read. As in SwarmKit, one extra segment is
   * kept, unless it predates `beginSegment`.
   */
  async removeSegmentsBefore(index: number): Promise<void> {
    const { directory, files } = this.#options;
    const names = await listSegments(files, directory);
    const firstNeeded = names.findLastIndex((name) => name.firstIndex <= index);
    const firstClean = names.findIndex((name) => name.sequence >= this.#cleanSequence);
    const end = Math.max(0, firstNeeded - 1, Math.min(firstNeeded, firstClean));
    try {
      for (const name of names.slice(0, end)) {
        await files.remove(join(directory, name.fileName));
      }
    } catch (error) {
      throw toDiskError(error, "remove old segments of the Raft log from", directory);
    }
  }

  async #flushPending(sync: boolean): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#pending.length === 0 && (this.#isDurable || !sync)) return;
    // Earlier unsynced writes require a sync of the whole file.
    const isOneCall = sync && this.#isDurable;
    try {
      await this.#writePending({ durably: isOneCall });
      if (!sync) return;
      if (!isOneCall) await this.#file.datasync();
      this.#isDurable = true;
      if (this.#isCutDue || this.#offset >= this.#options.segmentBytes) await this.#cut();
    } catch (error) {
      const path = join(this.#options.directory, this.#segment.fileName);
      this.#failure = toDiskError(error, "write the Raft log", path);
      throw this.#failure;
    }
  }

  async #writePending({ durably }: { readonly durably: boolean }): Promise<void> {
    if (this.#pending.length === 0) return;
    const records = this.#pending;
    this.#pending = [];
    // The checksum record marks all earlier data as durable; see wal-damage.ts.
    if (this.#isDurable) this.#encoder.appendCrc();
    this.#isDurable = false;
    for (const record of records) {
      this.#encoder.append(record);
      this.#hardState = record.hardState ?? this.#hardState;
      // The next segment's name must not suggest that it contains the record of a snapshot beyond the last entry.
      this.#lastIndex = record.lastIndex ?? Math.max(this.#lastIndex, record.snapshotIndex ?? 0);
    }
    const bytes = this.#encoder.take();
    await this.#withSpace(() =>
      durably
        ? this.#file.writeDurably(bytes, this.#offset)
        : this.#file.write(bytes, this.#offset),
    );
    this.#offset += bytes.length;
  }

  #withSpace<T>(write: () => Promise<T>): Promise<T> {
    const { directory, space } = this.#options;
    return space?.retry(directory, write) ?? write();
  }

  /** Starts a new segment. The old one is already complete and durable, and is then truncated to its content. */
  async #cut(): Promise<void> {
    const { directory, files } = this.#options;
    const segment = formatSegmentName(this.#segment.sequence + 1, this.#lastIndex + 1);
    if (this.#isCutDue) {
      this.#cleanSequence = segment.sequence;
      this.#cleanIndex = this.#lastIndex + 1;
    }
    this.#isCutDue = false;
    this.#encoder.appendCrc();
    this.#encoder.append({ type: recordTypes.metadata, data: this.#metadata });
    if (this.#hardState !== undefined) {
      this.#encoder.append({ type: recordTypes.state, data: encodeHardState(this.#hardState) });
    }
    const temporary = join(directory, "0.tmp");
    const head = this.#encoder.take();
    const created = await this.#withSpace(() => createSegment(this.#options, temporary, head));
    await files.rename(temporary, join(directory, segment.fileName));
    await files.syncDirectory(directory);
    const old = { file: this.#file, offset: this.#offset };
    this.#file = created.file;
    this.#offset = created.offset;
    this.#segment = segment;
    await old.file.truncate(old.offset);
    await old.file.datasync();
    await old.file.close();
  }
}

/** Creates a preallocated file that starts with `head`. Its content is durable, but its directory entry is not. */
async function createSegment(
  options: WalOptions,
  path: string,
  head: Uint8Array,
): Promise<{ readonly file: WalFile; readonly offset: number }> {
  const file = await options.files.open(path, { create: true });
  try {
    await file.truncate(options.segmentBytes);
    await file.write(head, 0);
    await file.datasync();
  } catch (error) {
    await file.close();
    throw error;
  }
  return { file, offset: head.length };
}
