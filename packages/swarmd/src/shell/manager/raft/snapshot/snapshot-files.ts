/**
 * Snapshot files in etcd's format. A file is named `%016x-%016x.snap` after its term and index, and contains `{1: crc,
 * 2: data}` wrapping a raftpb.Snapshot with encrypted data. Files are created atomically.
 */
import { join } from "node:path";
import type { Snapshot, SnapshotMetadata } from "@swarmkit/raft";
import { toDiskError } from "../../../base/disk-error.ts";
import { SwarmdError } from "../../../base/errors.ts";
import type { Logger } from "../../../base/log.ts";
import {
  readMessage,
  toBytes,
  toNumber,
  WireError,
  type WireField,
  WireWriter,
} from "../../../base/wire.ts";
import type { LogKeys } from "../keys/log-keys.ts";
import { crc32cInSlices } from "../keys/sliced-encryption.ts";
import { encodeConfState, toConfState } from "../wal/log-codec.ts";
import type { WalFiles } from "../wal/wal-files.ts";
import { formatNumberPair } from "../wal/wal-segment-name.ts";

/** Suffix given to corrupt snapshots. */
const brokenSuffix = ".broken";

const snapshotSuffix = ".snap";
const snapshotPattern = /^([0-9a-f]{16})-([0-9a-f]{16})\.snap$/;

/** The latest valid snapshot, and the newer corrupt ones that were skipped. */
export interface LoadedSnapshot {
  /** Undefined if there is no valid snapshot. */
  readonly snapshot: Snapshot | undefined;
  readonly brokenPaths: readonly string[];
}

/** The snapshots in one directory. */
export class SnapshotFiles {
  readonly #files: WalFiles;
  readonly #directory: string;
  readonly #keys: LogKeys;

  constructor(files: WalFiles, directory: string, keys: LogKeys) {
    this.#files = files;
    this.#directory = directory;
    this.#keys = keys;
  }

  /** Creates the directory if necessary, and removes temporary files left by an interrupted save. */
  async prepare(): Promise<void> {
    try {
      await this.#files.makeDirectory(this.#directory);
      for (const name of await this.#files.list(this.#directory)) {
        if (name.endsWith(".tmp")) await this.#files.remove(join(this.#directory, name));
      }
    } catch (error) {
      throw toDiskError(error, "prepare the snapshot directory", this.#directory);
    }
  }

  /** Saves a snapshot durably and returns the key used. Its record must already be in the log. */
  async save(snapshot: Snapshot): Promise<Uint8Array> {
    const path = join(this.#directory, formatSnapshotName(snapshot.metadata));
    const key = this.#keys.sealingKey;
    const parts = await encodeSnapshotFile(
      snapshot.metadata,
      await this.#keys.sealInSlices(snapshot.data),
    );
    const temporary = `${path}.tmp`;
    try {
      const file = await this.#files.open(temporary, { create: true });
      try {
        let offset = 0;
        for (const part of parts) {
          await file.write(part, offset);
          offset += part.length;
        }
        await file.datasync();
      } finally {
        await file.close();
      }
      await this.#files.rename(temporary, path);
      await this.#files.syncDirectory(this.#directory);
    } catch (error) {
      // The partial file would keep the disk full. If it stays, `prepare` removes it.
      await this.#files.remove(temporary).catch(() => undefined);
      throw toDiskError(error, "save the snapshot", path);
    }
    return key;
  }

  /** Loads the latest valid snapshot. Rejects with `raft-key-wrong` if no key can decrypt it. */
  async load(): Promise<LoadedSnapshot> {
    const brokenPaths: string[] = [];
    for (const name of await this.#listNewestFirst()) {
      const path = join(this.#directory, name);
      const snapshot = await decodeSnapshotFile(await this.#read(path), this.#keys, path);
      if (snapshot !== undefined && formatSnapshotName(snapshot.metadata) === name) {
        return { snapshot, brokenPaths };
      }
      brokenPaths.push(path);
    }
    return { snapshot: undefined, brokenPaths };
  }

  /** Renames corrupt files, as etcd does. */
  async putAside(brokenPaths: readonly string[], log: Logger): Promise<void> {
    for (const path of brokenPaths) {
      log.warn("moved a corrupt snapshot aside; recovering from an older state and the log", {
        path,
      });
      await this.#files.rename(path, `${path}${brokenSuffix}`);
    }
  }

  /**
   * Removes snapshots older than the one at `metadata`, except for the latest `keepCount`. Returns the index of the
   * oldest remaining one, from which the log is still needed.
   */
  async removeOlderThan(metadata: SnapshotMetadata, keepCount: number): Promise<number> {
    const names = await this.#listNewestFirst();
    const position = names.indexOf(formatSnapshotName(metadata));
    if (position < 0) return 0;
    const keptEnd = position + 1 + keepCount;
    try {
      for (const name of names.slice(keptEnd)) {
        await this.#files.remove(join(this.#directory, name));
      }
    } catch (error) {
      throw toDiskError(error, "remove old snapshots from", this.#directory);
    }
    const oldest = names.slice(0, keptEnd).at(-1) ?? "";
    return parseSnapshotName(oldest)?.index ?? 0;
  }

  async #listNewestFirst(): Promise<readonly string[]> {
    const names = await this.#files.list(this.#directory);
    return names.filter((name) => parseSnapshotName(name) !== undefined).reverse();
  }

  async #read(path: string): Promise<Uint8Array> {
    try {
      const file = await this.#files.open(path, { create: false });
      try {
        const bytes = Buffer.alloc(await file.size());
        return bytes.subarray(0, await file.read(bytes, 0));
      } finally {
        await file.close();
      }
    } catch (error) {
      throw toDiskError(error, "read the snapshot", path);
    }
  }
}

/** The error for a start that requires a corrupt snapshot. */
export function snapshotCorrupt(paths: readonly string[], cause: unknown): SwarmdError {
  return new SwarmdError(
    "snapshot-corrupt",
    `the Raft snapshot ${paths.join(", ")} is corrupt, and the log alone does not go back far ` +
      "enough. Nothing was changed. If other managers are running, remove this node from the swarm " +
      "and rejoin it with an empty state directory; otherwise restore the state directory " +
      "from a backup",
    { cause },
  );
}

/** The file name of a snapshot. */
export function formatSnapshotName(metadata: SnapshotMetadata): string {
  return `${formatNumberPair(metadata.term, metadata.index)}${snapshotSuffix}`;
}

function parseSnapshotName(name: string): { term: number; index: number } | undefined {
  const match = snapshotPattern.exec(name);
  if (match === null) return undefined;
  return { term: Number(`0x${match[1]}`), index: Number(`0x${match[2]}`) };
}

/** Returns the file's contents in parts, to avoid copying the large snapshot data. */
async function encodeSnapshotFile(
  { confState, index, term }: SnapshotMetadata,
  sealed: Uint8Array,
): Promise<readonly Uint8Array[]> {
  const metadata = new WireWriter()
    .bytes(1, encodeConfState(confState))
    .number(2, index)
    .number(3, term)
    .finish();
  const head = new WireWriter().lengthOf(1, sealed.length).finish();
  const tail = new WireWriter().bytes(2, metadata).finish();
  const body = [head, sealed, tail];
  const bodyBytes = head.length + sealed.length + tail.length;
  const crc = await crc32cInSlices(body);
  return [new WireWriter().number(1, crc).lengthOf(2, bodyBytes).finish(), ...body];
}

/** Returns undefined if the file is corrupt. Rejects with `raft-key-wrong` if it is intact but uses another key. */
async function decodeSnapshotFile(
  bytes: Uint8Array,
  keys: LogKeys,
  path: string,
): Promise<Snapshot | undefined> {
  try {
    const [crc = 0, body] = readMessage(bytes, "a snapshot file", [toNumber, toBytes]);
    if (body === undefined || body.length === 0) return undefined;
    if ((await crc32cInSlices([body])) !== crc) return undefined;
    return await decodeSnapshot(body, keys, path);
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}

async function decodeSnapshot(body: Uint8Array, keys: LogKeys, path: string): Promise<Snapshot> {
  const [sealed, metadata] = readMessage(body, "a snapshot", [toBytes, toMetadata]);
  if (metadata === undefined) throw new WireError("a snapshot has no metadata");
  const what = `the Raft snapshot ${path}`;
  const data = sealed === undefined ? new Uint8Array() : await keys.unsealInSlices(sealed, what);
  return { data, metadata };
}

function toMetadata(field: WireField): SnapshotMetadata {
  const readers = [toConfState, toNumber, toNumber] as const;
  const [confState = { voters: [] }, index = 0, term = 0] = readMessage(
    toBytes(field),
    "snapshot metadata",
    readers,
  );
  return { confState, index, term };
}
