/**
 * The persistent state of a member: its log, its snapshots, and the in-memory part of the log that Raft reads. Opens an
 * existing state directory or initializes a single-member group.
 */
import { dirname, join } from "node:path";
import { getCodec, type RaftMember } from "@swarmkit/proto";
import { bootstrapLog, type HardState, MemoryStorage, type Snapshot } from "@swarmkit/raft";
import { SwarmdError } from "../../base/errors.ts";
import type { Logger } from "../../base/log.ts";
import type { DataKeys } from "../../identity/keys/data-keys.ts";
import { LogKeys } from "./keys/log-keys.ts";
import { type EncryptedLog, resumeKeyRotation } from "./log-key-rotation.ts";
import { nothingToRecover, recoverAlone } from "./recovery.ts";
import { SnapshotFiles, snapshotCorrupt } from "./snapshot/snapshot-files.ts";
import type { SpaceWaiter } from "./wal/space-waiter.ts";
import { type OpenedWal, Wal, type WalOptions } from "./wal/wal.ts";
import type { WalFiles } from "./wal/wal-files.ts";
import type { Replay } from "./wal/wal-replay.ts";

/** The location and settings of the log. */
export interface RaftLogOptions {
  readonly files: WalFiles;
  readonly directories: { readonly wal: string; readonly snapshots: string };
  /** The data encryption keys from the key file. */
  readonly keys: DataKeys;
  /** Removes the old key from the key file once nothing needs it. */
  readonly keyRotated?: () => Promise<void>;
  readonly segmentBytes: number;
  readonly space?: SpaceWaiter;
  readonly log: Logger;
  /** Whether a missing or empty log will be replicated from an existing group. */
  readonly isJoining: boolean;
  /** Makes this the only member, keeping its data; see recovery.ts. */
  readonly forceNewCluster?: boolean;
  /** This member's identity for a new log. An existing log has its own. */
  readonly self: Pick<RaftMember, "raftId" | "nodeId" | "addr">;
}

/** A member's open persistent state. */
export interface RaftLog extends EncryptedLog {
  readonly snapshots: SnapshotFiles;
  readonly storage: MemoryStorage;
  /** The snapshot that the host's state starts from, if any. */
  readonly snapshot: Snapshot | undefined;
  readonly raftId: string;
}

/** Opens the log, or creates one if there is none. */
export async function openRaftLog(options: RaftLogOptions): Promise<RaftLog> {
  const raftLog = await openOrBootstrap(options);
  try {
    await resumeKeyRotation(raftLog);
    return raftLog;
  } catch (error) {
    await raftLog.wal.close();
    throw error;
  }
}

async function openOrBootstrap(options: RaftLogOptions): Promise<RaftLog> {
  const { directories, files, segmentBytes, space } = options;
  const { keyRotated = async () => undefined } = options;
  const keys = new LogKeys(options.keys);
  const snapshots = new SnapshotFiles(files, directories.snapshots, keys);
  await snapshots.prepare();
  const walOptions = { files, directory: directories.wal, keys, segmentBytes, space };
  if (await Wal.exists(files, directories.wal)) {
    const existing = await openExisting(options, walOptions, snapshots);
    return { ...existing, keys, keyRotated };
  }
  if ((await snapshots.load()).snapshot !== undefined) {
    throw new SwarmdError(
      "wal-corrupt",
      `there are snapshots in ${directories.snapshots}, but no log in ${directories.wal}: ` +
        "restore both from a backup, or remove both to start over",
    );
  }
  if (options.forceNewCluster === true) {
    throw nothingToRecover(`there is no Raft log in ${directories.wal}`);
  }
  await refuseOldFormats(options);
  const metadata = encodeMember(options.self);
  const wal = await Wal.create(walOptions, metadata);
  const storage = new MemoryStorage();
  if (options.isJoining) await enter(wal, storage);
  else await bootstrap(wal, storage, metadata);
  const { raftId } = options.self;
  return { wal, snapshots, keys, keyRotated, storage, snapshot: undefined, raftId };
}

/** Creating a new log next to one in an old format would hide the old data. */
async function refuseOldFormats(options: RaftLogOptions): Promise<void> {
  const parent = dirname(options.directories.wal);
  for (const name of ["wal-v3", "wal"]) {
    if ((await options.files.list(join(parent, name))).length === 0) continue;
    throw new SwarmdError(
      "wal-unsupported",
      `${join(parent, name)} contains a log from an early SwarmKit release, which this version cannot read: ` +
        "to upgrade the log, start Docker Engine 17.06 or later once with this data",
    );
  }
}

async function openExisting(
  options: RaftLogOptions,
  walOptions: WalOptions,
  snapshots: SnapshotFiles,
): Promise<Omit<RaftLog, "keys" | "keyRotated">> {
  const { snapshot, brokenPaths } = await snapshots.load();
  const { wal, replay } = await openWal(walOptions, snapshot, brokenPaths);
  try {
    await snapshots.putAside(brokenPaths, options.log);
    if (replay.torn !== undefined) {
      const message = "discarding an incomplete write at the end of the Raft log";
      options.log.warn(message, { path: replay.torn.path, offset: replay.torn.offset });
    }
    const { raftId } = getCodec("RaftMember").decode(replay.metadata);
    const isForced = options.forceNewCluster === true;
    const { log } = options;
    const going = isForced ? await recoverAlone({ wal, replay, snapshot, log }) : replay;
    const storage = fillStorage(snapshot, going);
    // Creation of the log was interrupted, so nothing has been acknowledged yet.
    if (snapshot === undefined && going.hardState === undefined) {
      if (options.isJoining) await enter(wal, storage);
      else await bootstrap(wal, storage, replay.metadata);
    }
    return { wal, snapshots, storage, snapshot, raftId };
  } catch (error) {
    await wal.close();
    throw error;
  }
}

async function openWal(
  walOptions: WalOptions,
  snapshot: Snapshot | undefined,
  brokenPaths: readonly string[],
): Promise<OpenedWal> {
  try {
    return await Wal.open(walOptions, snapshot?.metadata ?? { index: 0, term: 0 });
  } catch (error) {
    const isLogAtFault = error instanceof SwarmdError && error.code !== "wal-corrupt";
    if (brokenPaths.length === 0 || isLogAtFault) throw error;
    throw snapshotCorrupt(brokenPaths, error);
  }
}

/** The snapshot is stored without its data, which Raft needs only for sending and which is then read from disk. */
function fillStorage(snapshot: Snapshot | undefined, replay: Replay): MemoryStorage {
  const storage = new MemoryStorage();
  if (snapshot !== undefined) {
    storage.applySnapshot({ metadata: snapshot.metadata, data: new Uint8Array() });
  }
  const hardState: HardState = replay.hardState ?? { term: 0, vote: undefined, commit: 0 };
  const commit = Math.max(hardState.commit, snapshot?.metadata.index ?? 0);
  storage.setHardState({ ...hardState, commit });
  storage.append(replay.entries);
  return storage;
}

/** Initializes a new group, whose first entry adds this member. */
async function bootstrap(wal: Wal, storage: MemoryStorage, metadata: Uint8Array): Promise<void> {
  const { raftId } = getCodec("RaftMember").decode(metadata);
  const change = getCodec("RaftpbConfChange").encode({
    id: "0",
    type: "ConfChangeAddNode",
    nodeId: raftId,
    context: metadata,
  });
  const { entries, hardState } = bootstrapLog([change]);
  wal.append(entries, hardState);
  await wal.flush({ sync: true });
  storage.append(entries);
  storage.setHardState(hardState);
}

/**
 * Marks a log as waiting for replication. A log without any state would be initialized as a new group on the next
 * start.
 */
async function enter(wal: Wal, storage: MemoryStorage): Promise<void> {
  const hardState: HardState = { term: 0, vote: undefined, commit: 0 };
  wal.append([], hardState);
  await wal.flush({ sync: true });
  storage.setHardState(hardState);
}

function encodeMember(member: Pick<RaftMember, "raftId" | "nodeId" | "addr">): Uint8Array {
  const codec = getCodec("RaftMember");
  return codec.encode(codec.create(member));
}
