import { mkdir, open, unlink } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { syncDirectory } from "../../base/atomic-file.ts";
import { toDiskError } from "../../base/disk-error.ts";
import { SwarmdError } from "../../base/errors.ts";
import { type DirectoryLock, lockDirectory } from "./state-dir-lock.ts";
import { type StatePaths, statePaths } from "./state-paths.ts";

/** A state directory locked by this process. */
export interface StateDir {
  readonly paths: StatePaths;
  /** Releases the lock. The directory must not be used afterwards. */
  close(): Promise<void>;
}

/**
 * Creates the directory if necessary, accessible only to this user, checks that it is writable, and locks it. Rejects
 * with `state-dir-unwritable`, `state-dir-locked`, `disk-full` or `disk-failed`.
 */
export async function openStateDir(directory: string): Promise<StateDir> {
  const paths = statePaths(resolve(directory));
  try {
    for (const path of [paths.root, paths.certificates, paths.raft, paths.worker]) {
      await mkdir(path, { recursive: true, mode: 0o700 });
    }
    await probe(paths.root);
    await syncDirectory(paths.root);
    await syncDirectory(dirname(paths.root));
  } catch (error) {
    const { code = "" } = error as NodeJS.ErrnoException;
    if (["EEXIST", "ENOTDIR"].includes(code)) {
      const why = "a file exists where a directory is required; choose another --state-dir";
      const message = `cannot use the state directory ${paths.root}: ${why}`;
      throw new SwarmdError("state-dir-unwritable", message, { cause: error });
    }
    throw toDiskError(error, "use the state directory", paths.root);
  }
  const lock: DirectoryLock = await lockDirectory(paths.root);
  return { paths, close: () => lock.release() };
}

/** Creates a test file, because permission bits do not reflect mount options, user mappings or quotas. */
async function probe(directory: string): Promise<void> {
  const path = join(directory, `.tmp-probe-${process.pid}`);
  const handle = await open(path, "w", 0o600);
  await handle.close();
  await unlink(path);
}
