import { chmod, open, readFile, rename, unlink } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { toDiskError } from "./disk-error.ts";

/** Makes temporary file names unique within a process. Files left by a crash are overwritten by the next process. */
let writeCount = 0;

/**
 * Replaces a file atomically: a crash leaves either the old or the new content, and the new content is durable once
 * this resolves. `mode` sets the permission bits regardless of the umask. Rejects with a SwarmdError (`disk-full`,
 * `state-dir-unwritable` or `disk-failed`).
 */
export async function atomicWrite(
  path: string,
  data: Uint8Array | string,
  mode: number,
): Promise<void> {
  const directory = dirname(path);
  // SwarmKit uses the same prefix for temporary files and ignores them.
  const temporary = join(directory, `.tmp-${basename(path)}-${writeCount}`);
  writeCount += 1;
  try {
    await writeDurably(temporary, data, mode);
    await rename(temporary, path);
    await syncDirectory(directory);
  } catch (error) {
    // Best effort: the original error is reported, and a leftover temporary file is harmless.
    await unlink(temporary).catch(() => undefined);
    throw toDiskError(error, "write", path);
  }
}

/** Reads a file, or returns undefined if it does not exist. */
export async function readFileIfAny(path: string): Promise<Uint8Array | undefined> {
  try {
    return await readFile(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw toDiskError(error, "read", path);
  }
}

/** Makes the creation, renaming and removal of entries in `directory` durable. */
export async function syncDirectory(directory: string): Promise<void> {
  const handle = await open(directory, "r");
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

async function writeDurably(path: string, data: Uint8Array | string, mode: number): Promise<void> {
  const handle = await open(path, "w", mode);
  try {
    await chmod(path, mode);
    await handle.writeFile(data);
    await handle.sync();
  } finally {
    await handle.close();
  }
}
