// Lists a volume's entries with the hashes of their contents, and reads only the files that have changed since the last
// scan. A hash belongs to a version of an inode and never to a path, so no rename can attach it to the wrong data. Every
// change to a file sets its ctime, which an application cannot restore.
import { createCipheriv } from "node:crypto";
import { close, closeSync, constants, fstatSync, open, openSync, read } from "node:fs";
import { dirname } from "node:path";
import { promisify } from "node:util";
import type { Millis } from "../../../core/lib/time.ts";
import { startConfined, streamOutput } from "./confined.ts";
import { HashCache } from "./hash-cache.ts";
import { sortRecords } from "./records.ts";
import { VolumeError } from "./volume-error.ts";

const readBytes = 2 ** 20;
/** Covers a file system that stores times in whole seconds. */
const wholeSecondsMarginMs: Millis = 2000;
/** Linux's flag for a descriptor that only locates a file. Node does not export it. */
const O_PATH = 0o10000000;

/** No path contains two slashes in a row. */
const format = "%D:%i %C@ %s %y %m %U %G %Ts %p//%l\\0";
const recordPattern = /^((\S+) (\S+) (\d+)) ((\S) \d+ \d+ \d+) (\S+) (.*?)\/\/(.*)$/s;

const [openFile, readFile, closeFile] = [promisify(open), promisify(read), promisify(close)];

export interface ScanOptions {
  readonly directory: string;
  readonly key: Uint8Array;
  /** Unix time. A hash is cached only if the file's ctime is earlier, so that any further change alters the ctime. */
  readonly settledBefore: Millis;
  readonly signal: AbortSignal;
}

export interface Entry {
  /** Relative to the volume, in Latin-1. */
  readonly path: string;
  /** Identifies the inode on this node. */
  readonly inode: string;
  readonly isDirectory: boolean;
  /** The type, mode, owner and link target, and the size and mtime of a regular file. */
  readonly metadata: string;
  /** Empty unless the entry is a regular file. */
  readonly contentHash: string;
}

interface Listed extends Omit<Entry, "contentHash"> {
  readonly isFile: boolean;
  /** The inode, ctime and size. */
  readonly version: string;
  /** Unix time in seconds, with a fraction. */
  readonly ctime: string;
}

/** Scans a volume that nothing writes to. The links to one inode are adjacent, and ordered by path. */
export async function* scanVolume(options: ScanOptions): AsyncGenerator<Entry> {
  const hasher = new Hasher(options, await HashCache.open(options.directory, options.key));
  try {
    for await (const listed of list(options, `exec find . -printf '${format}'`)) {
      const contentHash = listed.isFile ? await hasher.hash(listed) : "";
      if (contentHash === undefined) {
        const path = Buffer.from(listed.path, "latin1");
        throw new VolumeError(409, `${path} changed after the task had stopped`);
      }
      const { path, inode, isDirectory, metadata } = listed;
      yield { path, inode, isDirectory, metadata, contentHash };
    }
  } finally {
    await hasher.close();
  }
}

/** Caches the hashes of the files that have settled. The volume may be in use, so files can disappear at any time. */
export async function cacheHashes(options: ScanOptions): Promise<void> {
  const hasher = new Hasher(options, await HashCache.open(options.directory, options.key));
  try {
    for await (const file of list(options, `find . -type f -printf '${format}' || [ $? = 1 ]`)) {
      if (hasher.isSettled(file)) await hasher.hash(file);
    }
  } finally {
    await hasher.close();
  }
}

async function* list({ directory, signal }: ScanOptions, script: string): AsyncGenerator<Listed> {
  const records = streamOutput(startConfined({ directory, access: "ro", script, signal }));
  for await (const record of sortRecords(records, dirname(directory), signal)) {
    const match = recordPattern.exec(record);
    if (match === null) throw new VolumeError(500, "find printed an invalid record");
    const [, version = "", inode = "", ctime = "", size, access, type, mtime, path = "", link] =
      match;
    const [isFile, isDirectory] = [type === "f", type === "d"];
    const metadata = isFile ? `${access} ${size} ${mtime}` : `${access} ${link}`;
    yield { path, inode, isFile, isDirectory, metadata, version, ctime };
  }
}

class Hasher {
  readonly #options: ScanOptions;
  readonly #cache: HashCache;
  readonly #buffer = Buffer.allocUnsafe(readBytes);
  /** Serves the other links to the same inode. */
  #last = { version: "", contentHash: "" };

  constructor(options: ScanOptions, cache: HashCache) {
    this.#options = options;
    this.#cache = cache;
  }

  isSettled({ ctime }: Listed): boolean {
    const marginMs = /\.0+$/.test(ctime) ? wholeSecondsMarginMs : 0;
    return Number(ctime) * 1000 + marginMs < this.#options.settledBefore;
  }

  /** Returns undefined if the file has changed since it was listed. */
  async hash(file: Listed): Promise<string | undefined> {
    const { version } = file;
    if (version === this.#last.version) return this.#last.contentHash;
    const contentHash = (await this.#cache.find(version)) ?? (await this.#hashListed(file));
    if (contentHash === undefined) return undefined;
    if (this.isSettled(file)) await this.#cache.add(version, contentHash);
    this.#last = { version, contentHash };
    return contentHash;
  }

  async close(): Promise<void> {
    await this.#cache.close();
  }

  /** A container can redirect the path to any file of the host, so the file is identified before it is opened. */
  async #hashListed({ path, inode, ctime }: Listed): Promise<string | undefined> {
    const parts = [Buffer.from(`${this.#options.directory}/`), Buffer.from(path, "latin1")];
    const located = await openFile(Buffer.concat(parts), O_PATH | constants.O_NOFOLLOW).catch(
      (error: NodeJS.ErrnoException) => {
        if (error.code === "ENAMETOOLONG")
          throw new VolumeError(
            409,
            `a path is too long; shorten ${parts[1]?.subarray(0, 100)}...`,
          );
        if (!["ENOENT", "ENOTDIR", "ELOOP"].includes(error.code ?? "")) throw error;
      },
    );
    if (located === undefined) return undefined;
    try {
      // With the inode in memory, the synchronous calls do not wait for the disk.
      const stats = fstatSync(located, { bigint: true });
      const [seconds, fraction = ""] = ctime.split(".");
      const ctimeNs = BigInt(seconds + fraction.padEnd(9, "0").slice(0, 9));
      const isListed = `${stats.dev}:${stats.ino}` === inode && stats.ctimeNs === ctimeNs;
      if (!isListed || !stats.isFile()) return undefined;
      const flags = constants.O_RDONLY | constants.O_NOATIME | constants.O_NONBLOCK;
      const descriptor = openSync(`/proc/self/fd/${located}`, flags);
      return await this.#hashContents(descriptor, Number(stats.size)).finally(() =>
        closeSync(descriptor),
      );
    } finally {
      // The last close of a deleted file frees its blocks, which can take long.
      await closeFile(located);
    }
  }

  /**
   * GMAC is many times faster than SHA-256, which matters while the task is down. The key is random for each move and
   * unknown to the application, so it cannot construct a collision.
   */
  async #hashContents(descriptor: number, size: number): Promise<string> {
    const { key, signal } = this.#options;
    const mac = createCipheriv("aes-128-gcm", key, Buffer.alloc(12));
    for (let position = 0; position < size;) {
      signal.throwIfAborted();
      const { bytesRead } = await readFile(descriptor, this.#buffer, 0, readBytes, position);
      if (bytesRead === 0) break;
      mac.setAAD(this.#buffer.subarray(0, bytesRead));
      position += bytesRead;
    }
    mac.final();
    return mac.getAuthTag().toString("hex");
  }
}
