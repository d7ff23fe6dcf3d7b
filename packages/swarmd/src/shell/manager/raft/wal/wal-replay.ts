/**
 * Replays the log, starting with the latest segment that begins at or before the snapshot. The result is the log's
 * contents and the position at which to continue writing. Anything other than a clean log or a torn last write (see
 * wal-damage.ts) is an error that names the file and offset.
 */
import { join } from "node:path";
import type { Entry, HardState } from "@swarmkit/raft";
import { crc32c } from "../../../base/crc32c.ts";
import { toDiskError } from "../../../base/disk-error.ts";
import { SwarmdError } from "../../../base/errors.ts";
import { WireError } from "../../../base/wire.ts";
import type { LogKeys } from "../keys/log-keys.ts";
import { decodeEntry, decodeHardState, decodeSnapshotPosition } from "./log-codec.ts";
import { findCorruption } from "./wal-damage.ts";
import type { WalFiles } from "./wal-files.ts";
import {
  decodeRecord,
  frameWordBytes,
  parseFrameWord,
  recordTypes,
  type StoredRecord,
} from "./wal-record.ts";
import { Segment } from "./wal-segment.ts";
import { parseSegmentName, type SegmentName } from "./wal-segment-name.ts";

/** The log to replay. */
export interface ReplayRequest {
  readonly files: WalFiles;
  readonly directory: string;
  /** The snapshot that the host starts from, or index 0 for none. */
  readonly snapshot: Position;
  readonly keys: LogKeys;
  /** The preallocated size of a segment. */
  readonly segmentBytes: number;
}

/** The position of the next record. */
export interface WalTail {
  readonly segment: SegmentName;
  readonly offset: number;
  readonly crc: number;
  /** Index of the last entry in the log, or 0 if there is none. */
  readonly lastIndex: number;
  /** Highest index of any entry read, including entries that were later overwritten. */
  readonly highestIndex: number;
}

/** A torn write that must be truncated. */
export interface TornTail {
  readonly path: string;
  readonly offset: number;
}

/** The contents of the log. */
export interface Replay {
  readonly metadata: Uint8Array;
  readonly hardState: HardState | undefined;
  /** The consecutive, decrypted entries after the snapshot. */
  readonly entries: readonly Entry[];
  readonly tail: WalTail;
  readonly torn: TornTail | undefined;
}

/** Reads the log. Throws SwarmdError `wal-corrupt`, `wal-unsupported` or `raft-key-wrong`. */
export async function replayWal(request: ReplayRequest): Promise<Replay> {
  const names = await selectSegments(request);
  const replay = new LogReplay(request);
  for (const [position, name] of names.entries()) {
    await replay.readSegment(name, position === names.length - 1);
  }
  return replay.finish();
}

/** Lists the segment files in a directory, in order. */
export async function listSegments(
  files: WalFiles,
  directory: string,
): Promise<readonly SegmentName[]> {
  const names = (await files.list(directory)).map(parseSegmentName);
  return names
    .filter((name) => name !== undefined)
    .sort((left, right) => left.sequence - right.sequence);
}

async function selectSegments(request: ReplayRequest): Promise<readonly SegmentName[]> {
  const { directory, files, snapshot } = request;
  const names = await listSegments(files, directory);
  const start = names.findLastIndex((name) => name.firstIndex <= snapshot.index);
  if (start < 0) {
    throw corrupt(directory, `no segment contains entry ${snapshot.index + 1}`);
  }
  const selected = names.slice(start);
  for (const [position, name] of selected.entries()) {
    const expected = (selected[0] as SegmentName).sequence + position;
    if (name.sequence !== expected) {
      throw corrupt(directory, `the segment before ${name.fileName} is missing`);
    }
  }
  return selected;
}

class LogReplay {
  readonly #request: ReplayRequest;
  #metadata: Uint8Array | undefined;
  #hardState: HardState | undefined;
  #entries: Entry[] = [];
  #lastIndex = 0;
  #highestIndex = 0;
  #isSnapshotFound = false;
  /** Term of the entry at the snapshot's index in the log read so far, if there is one. */
  #termAtSnapshot: number | undefined;
  /** Snapshots after the one that the host starts from. */
  readonly #laterSnapshots: Position[] = [];
  #tail: WalTail | undefined;
  #torn: TornTail | undefined;
  /** Undefined until the first checksum record provides the initial value. */
  #crc: number | undefined;

  constructor(request: ReplayRequest) {
    this.#request = request;
    if (request.snapshot.index === 0) this.#termAtSnapshot = 0;
  }

  async readSegment(name: SegmentName, isLastSegment: boolean): Promise<void> {
    const path = join(this.#request.directory, name.fileName);
    const segment = await readSegmentFile(this.#request.files, path);
    let offset = 0;
    let recordCount = 0;
    while (offset < segment.content.length) {
      const { segmentBytes } = this.#request;
      const site = { offset, isLastSegment, isPastHead: recordCount >= 2, segmentBytes };
      const frame = readFrame(segment, offset, this.#crc ?? 0, recordCount === 0);
      if (typeof frame === "string") {
        const reason = findCorruption(segment, site);
        if (reason !== undefined)
          throw corrupt(path, `${frame} (not an interrupted write, because ${reason})`, offset);
        this.#torn = { path, offset };
        break;
      }
      this.#checkHead(frame.record, recordCount, name, path);
      this.#apply(frame.record, path, offset);
      offset += frame.bytes;
      recordCount += 1;
    }
    if (recordCount < 2) throw corrupt(path, "the segment's header is missing", offset);
    this.#tail = {
      segment: name,
      offset,
      crc: this.#crc ?? 0,
      lastIndex: this.#lastIndex,
      highestIndex: this.#highestIndex,
    };
  }

  finish(): Replay {
    const { directory, snapshot } = this.#request;
    const [metadata, hardState, entries] = [this.#metadata, this.#hardState, this.#entries];
    const [tail, torn] = [this.#tail, this.#torn];
    if (metadata === undefined || tail === undefined) throw corrupt(directory, "it is empty");
    if (!this.#isSnapshotFound) {
      throw corrupt(directory, `it has no record of the snapshot at entry ${snapshot.index}`);
    }
    const lastIndex = snapshot.index + entries.length;
    if (hardState !== undefined && hardState.commit > lastIndex) {
      const detail = `entry ${hardState.commit} was committed, but the log ends at ${lastIndex}`;
      throw corrupt(directory, detail);
    }
    this.#checkLaterSnapshots(hardState?.commit ?? 0);
    return { metadata, hardState, entries, tail, torn };
  }

  /**
   * A snapshot from the leader may have replaced earlier entries, so the log cannot be trusted if that snapshot is
   * missing.
   */
  #checkLaterSnapshots(commit: number): void {
    const { directory, snapshot } = this.#request;
    const missing = this.#laterSnapshots.find(
      ({ index, term }) =>
        index <= commit && this.#entries[index - snapshot.index - 1]?.term !== term,
    );
    if (missing === undefined) return;
    throw corrupt(
      directory,
      `it continues from a snapshot at entry ${missing.index}, which is missing`,
    );
  }

  /** A segment starts with the running checksum and the metadata, which never changes. */
  #checkHead(record: StoredRecord, position: number, name: SegmentName, path: string): void {
    const expected = [recordTypes.crc, recordTypes.metadata][position];
    if (expected !== undefined && record.type !== expected) {
      throw corrupt(path, "the segment does not start with its header", 0);
    }
    if (position !== 0) return;
    const isFirstRead = this.#crc === undefined;
    const start = name.sequence === 0 ? 0 : this.#crc;
    if (start !== undefined && record.crc !== start) {
      const detail = isFirstRead
        ? "the first segment does not start with checksum 0"
        : "its checksum does not continue from the previous segment";
      throw corrupt(path, detail, 0);
    }
    this.#crc = record.crc;
  }

  #apply(record: StoredRecord, path: string, offset: number): void {
    this.#crc = record.crc;
    try {
      this.#applyData(record, path, offset);
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      throw corrupt(path, `the record cannot be read: ${error.message}`, offset, error);
    }
  }

  #applyData(record: StoredRecord, path: string, offset: number): void {
    const { data } = record;
    if (data === undefined) return;
    switch (record.type) {
      case recordTypes.metadata:
        if (this.#metadata !== undefined && Buffer.compare(this.#metadata, data) !== 0) {
          throw corrupt(path, "its metadata belongs to a different log", offset);
        }
        this.#metadata = data.slice();
        return;
      case recordTypes.entry:
        this.#applyEntry(decodeEntry(data), path, offset);
        return;
      case recordTypes.state:
        this.#hardState = decodeHardState(data);
        return;
      case recordTypes.snapshot:
        this.#applySnapshot(decodeSnapshotPosition(data), path, offset);
        return;
      case recordTypes.crc:
        return;
    }
  }

  #applyEntry(entry: Entry, path: string, offset: number): void {
    const { keys, snapshot } = this.#request;
    this.#lastIndex = entry.index;
    this.#highestIndex = Math.max(this.#highestIndex, entry.index);
    if (entry.index <= snapshot.index) {
      // A later leader overwrote this entry, which also invalidates the entries that followed it.
      this.#entries.length = 0;
      this.#termAtSnapshot = entry.index === snapshot.index ? entry.term : undefined;
      return;
    }
    const position = entry.index - snapshot.index - 1;
    if (position > this.#entries.length) {
      const expected = snapshot.index + this.#entries.length + 1;
      throw corrupt(
        path,
        `found entry ${entry.index} where entry ${expected} was expected`,
        offset,
      );
    }
    const what = `entry ${entry.index} of the Raft log ${path} at offset ${offset}`;
    // Copy the data, because a view would keep the whole segment in memory.
    const data = keys.unseal(entry.data, what).slice();
    // An entry from a later leader replaces the one at its index and all that follow.
    this.#entries.length = position;
    this.#entries.push({ ...entry, data });
  }

  #applySnapshot(found: Position, path: string, offset: number): void {
    const { snapshot } = this.#request;
    if (found.index > snapshot.index) {
      this.#laterSnapshots.push({ index: found.index, term: found.term });
    }
    if (found.index !== snapshot.index) return;
    if (found.term !== snapshot.term) {
      const detail = `the snapshot at entry ${found.index} has term ${snapshot.term}`;
      throw corrupt(path, `${detail}, but the log records term ${found.term}`, offset);
    }
    this.#isSnapshotFound = true;
    // The leader's snapshot covers entries that this log did not have, so the existing entries are obsolete.
    if (this.#termAtSnapshot !== found.term) this.#entries.length = 0;
    this.#termAtSnapshot = found.term;
  }
}

interface Position {
  readonly index: number;
  readonly term: number;
}

async function readSegmentFile(files: WalFiles, path: string): Promise<Segment> {
  try {
    const file = await files.open(path, { create: false });
    return await Segment.read(file).finally(() => file.close());
  } catch (error) {
    throw toDiskError(error, "read the Raft log", path);
  }
}

interface Frame {
  readonly record: StoredRecord;
  readonly bytes: number;
}

/** Returns the record at `offset`, or a description of what is wrong with it. */
function readFrame(
  segment: Segment,
  offset: number,
  crc: number,
  isFirst: boolean,
): Frame | string {
  const start = offset + frameWordBytes;
  if (start > segment.fileBytes) return "the file ends in the middle of a record";
  const word = parseFrameWord(segment.uint32(offset), segment.uint32(offset + 4));
  if (word === undefined) return "a record's length is not valid";
  const end = start + word.recordBytes + word.paddingBytes;
  if (end > segment.fileBytes) return "the file ends in the middle of a record";
  const payload = segment.slice(start, start + word.recordBytes);
  if (!segment.isZero(start + word.recordBytes, end)) return "a record's padding is not zero";
  try {
    const record = decodeRecord(payload);
    const expected = record.data === undefined ? crc : crc32c(record.data, crc);
    // The first record of a segment provides the initial checksum.
    if (record.crc !== expected && !isFirst) return "a record's checksum does not match";
    return { record, bytes: end - offset };
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    return `a record cannot be read (${error.message})`;
  }
}

/** The error for a corrupt log. */
export function corrupt(path: string, what: string, offset?: number, cause?: unknown): SwarmdError {
  const at = offset === undefined ? "" : ` at offset ${offset}`;
  return new SwarmdError(
    "wal-corrupt",
    `the Raft log ${path} is corrupt${at}: ${what}. Acknowledged data may be missing, so nothing ` +
      "was changed. If other managers are running, remove this node from the swarm and rejoin it " +
      "with an empty state directory; otherwise restore the state directory from a backup",
    cause === undefined ? {} : { cause },
  );
}
