// A manager's blobs, as files that are named by their digests. A blob gets its final name only after it has been
// verified and synced, so a crash leaves either the whole blob or a partial file from which the transfer resumes.

import { createHash, type Hash } from "node:crypto";
import { type FileHandle, mkdir, open, readdir, rename, rm, stat, statfs } from "node:fs/promises";
import { join } from "node:path";
import { countBulkData } from "@swarmkit/proto/bulk-data";
import type { BlobState } from "@swarmkit/proto/types";
import { type Blob, isDigest } from "@swarmkit/spec/images";
import { syncDirectory } from "../../base/atomic-file.ts";
import { RefusalError } from "../../base/refusal-error.ts";

/** The Raft log shares the disk, and a manager stalls if it cannot append to it. */
export const reservedBytes: number = 512 * 1024 * 1024;
/** The Raft log's own syncs can wait for other dirty data, so a large backlog could cost the leadership. */
const unsyncedBytesMax = 8 * 1024 * 1024;
const chunkBytes = 64 * 1024;
const partialSuffix = ".partial";

/** Opens the data that follows `offset`. */
export type BlobSource = (offset: number) => AsyncIterable<Uint8Array>;

export class BlobFiles {
  readonly #directory: string;
  /** The end of the queue of writers, by digest. */
  readonly #writers = new Map<string, Promise<unknown>>();

  constructor(directory: string) {
    this.#directory = directory;
  }

  async find(digest: string): Promise<BlobState> {
    const path = this.#pathOf(digest);
    const whole = await sizeOf(path);
    return {
      isComplete: whole !== undefined,
      receivedBytes: whole ?? (await sizeOf(path + partialSuffix)) ?? 0,
    };
  }

  /** Returns the digests of all complete and partial blobs. */
  async list(): Promise<readonly string[]> {
    const names = await readdir(this.#directory).catch(() => []);
    return [...new Set(names.map((name) => `sha256:${name.replace(partialSuffix, "")}`))].filter(
      isDigest,
    );
  }

  /** Does nothing if the blob is complete. Writers of the same blob take turns. Throws a `RefusalError`, or the source's error. */
  write(blob: Blob, source: BlobSource): Promise<void> {
    return this.#inTurn(blob.digest, () => this.#write(blob, source).catch(explainFullDisk));
  }

  /** `isWanted` is asked last, because a writer may have needed the blob in the meantime. */
  remove(digest: string, isWanted: () => boolean): Promise<void> {
    return this.#inTurn(digest, async () => {
      const path = this.#pathOf(digest);
      if (!isWanted())
        await Promise.all([path, path + partialSuffix].map((file) => rm(file, { force: true })));
    });
  }

  /** Verifies the whole file, even from an offset. A corrupt file is removed, and the read fails before its last chunk. */
  async *read(digest: string, offset: number): AsyncGenerator<Uint8Array, void, undefined> {
    const path = this.#pathOf(digest);
    const file = await open(path).catch(() => {
      throw new RefusalError("not-found", `this manager does not have blob ${digest}`);
    });
    try {
      const hash = createHash("sha256");
      let position = 0;
      let held: Uint8Array = new Uint8Array();
      for await (const chunk of readChunks(file)) {
        // Also sent while it is empty, to show that the manager is alive.
        yield held;
        hash.update(chunk);
        held = chunk.subarray(Math.max(offset - position, 0));
        position += chunk.length;
      }
      if (toDigest(hash) !== digest) {
        await rm(path, { force: true });
        throw new RefusalError("data-loss", `a manager's copy of blob ${digest} was corrupt`);
      }
      yield held;
    } finally {
      await file.close();
    }
  }

  async #write({ digest, size }: Blob, source: BlobSource): Promise<void> {
    const path = this.#pathOf(digest);
    const { isComplete, receivedBytes } = await this.find(digest);
    if (isComplete) return;
    await mkdir(this.#directory, { recursive: true, mode: 0o700 });
    await this.#checkSpace(size - receivedBytes);
    const file = await open(path + partialSuffix, "a+", 0o600);
    try {
      const hash = createHash("sha256");
      const data = source(receivedBytes);
      for await (const chunk of readChunks(file)) hash.update(chunk);
      const total = await this.#append(file, hash, data, { from: receivedBytes, to: size });
      if (total < size)
        throw new RefusalError("aborted", `the transfer of blob ${digest} ended early`);
      if (total > size || toDigest(hash) !== digest) {
        await rm(path + partialSuffix);
        throw new RefusalError("data-loss", `the data does not match the digest of blob ${digest}`);
      }
      await file.datasync();
    } finally {
      await file.close();
    }
    await rename(path + partialSuffix, path);
    await syncDirectory(this.#directory);
  }

  /** Returns the new length. It is greater than `to` if there was too much data. */
  async #append(
    file: FileHandle,
    hash: Hash,
    data: AsyncIterable<Uint8Array>,
    { from, to }: { readonly from: number; readonly to: number },
  ): Promise<number> {
    let [length, syncedLength] = [from, from];
    for await (const chunk of data) {
      length += chunk.length;
      if (length > to) break;
      hash.update(chunk);
      await file.appendFile(chunk);
      countBulkData(chunk);
      if (length - syncedLength < unsyncedBytesMax) continue;
      await file.datasync();
      // Other transfers use the same disk.
      await this.#checkSpace(to - length);
      syncedLength = length;
    }
    return length;
  }

  async #checkSpace(neededBytes: number): Promise<void> {
    const { bavail, bsize } = await statfs(this.#directory);
    if (bavail * bsize >= neededBytes + reservedBytes) return;
    const [free, needed] = [bavail * bsize, neededBytes + reservedBytes].map((bytes) =>
      Math.ceil(bytes / 2 ** 20),
    );
    throw new RefusalError(
      "failed-precondition",
      `a manager has ${free} MiB of free disk space and needs ${needed} MiB; ${spaceRemedy}`,
    );
  }

  #inTurn(digest: string, work: () => Promise<void>): Promise<void> {
    const result = (this.#writers.get(digest) ?? Promise.resolve()).then(work);
    const end = result
      .catch(() => undefined)
      .then(() => {
        if (this.#writers.get(digest) === end) this.#writers.delete(digest);
      });
    this.#writers.set(digest, end);
    return result;
  }

  #pathOf(digest: string): string {
    if (!isDigest(digest))
      throw new RefusalError("invalid-argument", "a blob's digest must have the form sha256:HEX");
    return join(this.#directory, digest.slice("sha256:".length));
  }
}

const spaceRemedy = "free some space, for example with 'swarmctl image prune'";

async function* readChunks(file: FileHandle): AsyncGenerator<Uint8Array, void, undefined> {
  for (let position = 0; ;) {
    const { buffer, bytesRead } = await file.read(
      Buffer.allocUnsafe(chunkBytes),
      0,
      chunkBytes,
      position,
    );
    if (bytesRead === 0) return;
    position += bytesRead;
    countBulkData(buffer);
    yield buffer.subarray(0, bytesRead);
  }
}

async function sizeOf(path: string): Promise<number | undefined> {
  return (await stat(path).catch(() => undefined))?.size;
}

function toDigest(hash: Hash): string {
  return `sha256:${hash.digest("hex")}`;
}

function explainFullDisk(error: NodeJS.ErrnoException): never {
  if (error.code !== "ENOSPC" && error.code !== "EDQUOT") throw error;
  throw new RefusalError("failed-precondition", `a manager's disk is full; ${spaceRemedy}`, {
    cause: error,
  });
}
