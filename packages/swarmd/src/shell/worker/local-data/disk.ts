// Everything that the volume code does to its host, apart from the engine. `host-disk.ts` is the real implementation, and
// the simulations have one in memory. Each directory is a volume's, or comes from `locatePath`.
import type { VolumeInspection } from "@swarmkit/spec/local-data";
import type { ListedContainer } from "@swarmkit/spec/local-data-operations";
import type { Listener } from "@swarmkit/spec/overlay";
import type { Millis } from "../../../core/lib/time.ts";
import type {
  VolumeOperation,
  VolumeQuery,
  VolumeSize,
} from "../../../core/local-data/volume-request.ts";
import type { DirectLinks } from "../../grpc/direct-links.ts";
import type { VolumeEngine } from "../executor/volume-engine.ts";

export type Bytes = AsyncIterable<Uint8Array>;

export interface DataPlace {
  readonly directory: string;
  /** Set if the data is only this file of the directory. */
  readonly file?: string | undefined;
}

/** What a program needs from the request that it serves. */
export interface Call<Name extends VolumeOperation> {
  readonly query: VolumeQuery<Name>;
  readonly body: Bytes;
  readonly signal: AbortSignal;
  readonly links?: DirectLinks | undefined;
}

export interface Disk extends Files, Finder, Archiver, Copier, Scanner {
  hostname(): string;
  /** Unix time by the clock that sets the times of files. */
  now(): Millis;
  sleep(durationMs: Millis, signal?: AbortSignal): Promise<void>;
  randomHex(bytes: number): string;
  keepsMarkers(engine: VolumeEngine): Promise<boolean>;
  seesHostPaths(engine: VolumeEngine): Promise<boolean>;
  /** Returns the host's sockets on the ports, such as `22/tcp`. */
  findListeners(ports: readonly string[]): Promise<readonly Listener[]>;
  /** Returns the tasks that write to another directory than the one that is at the path now. */
  listStaleTasks(containers: readonly ListedContainer[], path: string): Promise<readonly string[]>;
  /** Returns the mount points inside the real path, relative to it. */
  listInnerMounts(real: string): readonly string[];
  /** Returns the same for all mounts of a real path: `//SERVER/PATH` on a file server, and otherwise a device of this host and a path on it. */
  locate(real: string): string;
  /** Returns the containers that use the real path, even through a link. */
  listAliasUsers(containers: readonly ListedContainer[], real: string): readonly ListedContainer[];
}

type FileInfo = Record<"ino" | "size" | "birthtimeMs" | "mtimeMs", number> & {
  isDirectory(): boolean;
  isFile(): boolean;
};

/** Unless noted, these behave like those of `node:fs`. */
export interface Files {
  stat(path: string): Promise<FileInfo>;
  /** Whether the path's file system is mounted read-only. */
  isReadOnly(path: string): Promise<boolean>;
  statfs(
    path: string,
  ): Promise<Record<"type" | "bsize" | "blocks" | "bavail" | "files" | "ffree", number>>;
  /** Returns the exact inode number and birth time. */
  identify(path: string): Promise<string>;
  opendir(path: string): Promise<AsyncIterable<{ readonly name: string }>>;
  readlink(path: string): Promise<string>;
  realpath(path: string): Promise<string>;
  readFileIfAny(path: string): Promise<Uint8Array | undefined>;
  /** Atomic and durable. A full disk does not prevent the replacement of a small file. */
  writeFile(path: string, text: string): Promise<void>;
  removeFileIfAny(path: string): Promise<void>;
  /** Also creates the parents. */
  makeDirectory(path: string): Promise<void>;
  /** Durable. */
  rename(from: string, to: string): Promise<void>;
  /** Copies the owner and the mode, if `from` exists. */
  copyOwner(from: string, to: string): Promise<void>;
}

export interface Finder {
  sync(directory: string, signal: AbortSignal): Promise<void>;
  /** Fails if the host cannot copy volumes. */
  measure(directory: string, signal: AbortSignal): Promise<VolumeSize>;
  /** Returns the disk usage in bytes. */
  measureUsage(place: DataPlace, signal: AbortSignal): Promise<number>;
  /** Only the paths in `ignore`, which start with a slash, are omitted. Returns undefined if something cannot be read. */
  digestCopy(
    place: DataPlace,
    query: Pick<VolumeQuery<"inspect">, "contents" | "ignore">,
    signal: AbortSignal,
  ): Promise<VolumeInspection["digests"]>;
  isChangedSince(directory: string, time: Millis, signal: AbortSignal): Promise<boolean>;
  /** Lists the files that changed since a checkpoint. rsync alone would miss those with the same size and mtime. */
  listChanges(directory: string, call: Call<"changes">): Bytes;
  /** Resets the mtime of the listed files, so that rsync compares their contents. */
  invalidate(directory: string, call: Call<"invalidate">): Promise<void>;
  /** Hashes the name, type, mode, owner and link target of every entry, and the size and mtime of every file. */
  digest(directory: string, signal: AbortSignal): Promise<string>;
  /** Returns the first few regular files with contents, except at and below the patterns, which are those of `find -path`. */
  listFiles(
    directory: string,
    except: readonly string[],
    signal: AbortSignal,
  ): Promise<readonly string[]>;
  /** Whether there is a socket, a pipe or a device. */
  hasSpecialFiles(place: DataPlace, signal: AbortSignal): Promise<boolean>;
  /** Removes all witness files, including those of an interrupted job, and creates a new one unless `token` is empty. */
  setWitness(directory: string, token: string, signal: AbortSignal): Promise<void>;
}

export interface Archiver {
  /**
   * With `strict`, the data must not change. A `trailer` follows the archive, as proof that nothing has cut it short.
   * With `report`, the paths that the archive may lack follow the trailer, one in each line.
   */
  pack(place: DataPlace, call: Call<"export">): Bytes;
  /** Fails unless the archive is complete. */
  unpack(directory: string, archive: Bytes, signal: AbortSignal): Promise<void>;
}

/** When a pass of a snapshot began, in Unix seconds, and the directories that it saw. */
export interface SnapshotPass {
  readonly since: string;
  readonly directories: Uint8Array;
}

export interface Copier {
  /** Makes `to` equal to `from`, except that it keeps its `lost+found`. Either both name a file, or neither does. */
  copy(from: DataPlace, to: DataPlace, signal: AbortSignal): Promise<void>;
  /** Copies what has changed since the previous pass. Only a pass with paused writers makes an exact copy. */
  copyPass(
    pass: Record<"from" | "to", string> & { isPaused: boolean; previous: SnapshotPass | undefined },
    signal: AbortSignal,
  ): Promise<SnapshotPass>;
  /** The two ends of a pass of a move. Each reads what the other returns, unless they use a link. */
  send(directory: string, call: Call<"send">): Bytes;
  /**
   * `idle` enables the detection of deadlocks, and `plain` disables compression. `dense=BYTES` creates no holes, and leaves
   * larger files to a later pass. With `nosync`, a later request must write the files to disk. The progress ends with 0.
   */
  receive(directory: string, call: Call<"receive">, onProgress: (bytes: number) => void): Bytes;
}

export interface Scanner {
  /** Hashes files in advance, while the task runs. */
  hash(directory: string, call: Call<"hash">): Promise<void>;
  /** Returns a digest that covers the files' contents. A staging volume is also written to disk. */
  verify(directory: string, call: Call<"verify">): Promise<string>;
  /** Lists the inode and the content hash of every path that is not a directory. */
  listManifest(directory: string, call: Call<"manifest">): Bytes;
  /** Takes the original's manifest, and prepares the staging volume so that the next pass makes it equal. */
  repair(directory: string, call: Call<"repair">): Promise<void>;
}
