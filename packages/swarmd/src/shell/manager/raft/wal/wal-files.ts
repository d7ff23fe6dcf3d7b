/**
 * The file operations used by the log and the snapshots, as an interface so that tests can inject failures. All paths
 * are absolute.
 */
import { write } from "node:fs";
import { constants, type FileHandle, mkdir, open, readdir, rename, rm } from "node:fs/promises";
import { promisify } from "node:util";
import { syncDirectory } from "../../../base/atomic-file.ts";

/** An open file. Any method may reject with a system error. */
export interface WalFile {
  /** Length in bytes. */
  size(): Promise<number>;
  /** Fills `into` from `offset`. Returns fewer bytes only at the end of the file. */
  read(into: Uint8Array, offset: number): Promise<number>;
  /** Writes all of `bytes`. After a failure, an unknown part may have been written. */
  write(bytes: Uint8Array, offset: number): Promise<void>;
  /** Like `write`, but also makes these bytes durable. Earlier writes are not synced. */
  writeDurably(bytes: Uint8Array, offset: number): Promise<void>;
  /** Makes written data durable, along with the file length if it is needed to read that data. */
  datasync(): Promise<void>;
  /** Shortens the file, or extends it sparsely with zeros. */
  truncate(length: number): Promise<void>;
  close(): Promise<void>;
}

/** A file system. */
export interface WalFiles {
  /** Returns the sorted file names in `directory`, or none if it does not exist. */
  list(directory: string): Promise<readonly string[]>;
  /** Opens a file for reading and writing. `create` creates or truncates it. */
  open(path: string, options: { readonly create: boolean }): Promise<WalFile>;
  rename(from: string, to: string): Promise<void>;
  /** Removes a file or directory recursively. Does nothing if it does not exist. */
  remove(path: string): Promise<void>;
  /** Creates a directory and its parents, accessible only to this user. */
  makeDirectory(path: string): Promise<void>;
  /** Makes the creation, renaming and removal of entries in `directory` durable. */
  syncDirectory(directory: string): Promise<void>;
}

/** The real file system. */
export const systemWalFiles: WalFiles = {
  list: listDirectory,
  open: openFile,
  rename,
  remove: (path) => rm(path, { force: true, recursive: true }),
  makeDirectory: async (path) => {
    await mkdir(path, { recursive: true, mode: 0o700 });
  },
  syncDirectory,
};

async function listDirectory(directory: string): Promise<readonly string[]> {
  try {
    return (await readdir(directory)).sort();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
    throw error;
  }
}

async function openFile(path: string, options: { readonly create: boolean }): Promise<WalFile> {
  const creation = options.create ? constants.O_CREAT | constants.O_TRUNC : 0;
  const handle = await open(path, constants.O_RDWR | creation, 0o600);
  // O_DSYNC writes and syncs in one call. A second trip through the thread pool would cost as much as the sync itself.
  const durable = await open(path, constants.O_RDWR | constants.O_DSYNC);
  return {
    size: async () => (await handle.stat()).size,
    read: (into, offset) => readFully(handle, into, offset),
    write: (bytes, offset) => writeFully(handle, bytes, offset),
    writeDurably: (bytes, offset) => writeFully(durable, bytes, offset),
    datasync: () => handle.datasync(),
    truncate: (length) => handle.truncate(length),
    close: async () => {
      await durable.close();
      await handle.close();
    },
  };
}

/** Uses less CPU than the FileHandle method, and every commit waits for it. */
const writeOnce = promisify(write);

async function readFully(handle: FileHandle, into: Uint8Array, offset: number): Promise<number> {
  let done = 0;
  while (done < into.length) {
    const { bytesRead } = await handle.read(into, done, into.length - done, offset + done);
    if (bytesRead === 0) break;
    done += bytesRead;
  }
  return done;
}

async function writeFully(handle: FileHandle, bytes: Uint8Array, offset: number): Promise<void> {
  let done = 0;
  while (done < bytes.length) {
    const rest = bytes.length - done;
    const { bytesWritten } = await writeOnce(handle.fd, bytes, done, rest, offset + done);
    // A full disk may accept some of the bytes without an error. The next write then reports it.
    done += bytesWritten;
  }
}
