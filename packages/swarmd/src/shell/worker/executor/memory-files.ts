// Task files that must never be written to disk. Each node has a directory in /dev/shm with a subdirectory per task, in
// which each file has the same path as in the container.
//
// All operations are synchronous. They take microseconds on tmpfs, and cannot interleave with other calls.
import {
  chmodSync,
  chownSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  rmSync,
  statfsSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { isFileName } from "../../base/file-name.ts";
import { openShelter, shelterDirectory } from "./logout-shelter.ts";
import { ExecutorError, type TaskFile, UnhealthyError } from "./port.ts";

/** A tmpfs that every Linux system provides to all users. A local engine can access it too. */
export const memoryDirectory = "/dev/shm";

/** The statfs magic numbers of tmpfs and ramfs. */
const memoryTypes: ReadonlySet<number> = new Set([0x01021994, 0x858458f6]);

/** The task that owns the files. */
export interface FilesOwner {
  readonly id: string;
  readonly nodeId: string;
}

/** Returns the directory that contains a task's files. */
export function filesDirectory({ id, nodeId }: FilesOwner): string {
  return join(nodeDirectory(nodeId), id);
}

/** Controls access to a task's files. */
export interface FilesAccess {
  /** Whether to apply each file's owner. Otherwise the files belong to swarmd's user. */
  readonly owners: boolean;
  /** A group that may also enter the task's directory. The files' own permissions still apply. */
  readonly group?: number | undefined;
}

/** Writes a task's files, replacing existing ones. Throws an `ExecutorError` on failure. */
export function writeFiles(
  task: FilesOwner,
  files: readonly TaskFile[],
  { owners, group }: FilesAccess,
): void {
  if (files.length === 0) return;
  try {
    claimDirectory(task, { hasUserFiles: owners && files.some(({ uid }) => uid !== 0) });
    if (group !== undefined) openDirectory(task, group);
    for (const file of files) {
      const path = join(filesDirectory(task), file.path);
      // Access is controlled by the task's directory, further up.
      mkdirSync(dirname(path), { recursive: true, mode: 0o711 });
      // Always create a new file, because the old one may be read-only or in use.
      rmSync(path, { force: true });
      writeFileSync(path, file.data, { mode: 0o600, flag: "wx" });
      if (owners && !isForAll(file)) chownSync(path, file.uid, file.gid);
      chmodSync(path, file.mode);
    }
  } catch (error) {
    removeFiles(task);
    throw error instanceof ExecutorError ? error : explain(error as NodeJS.ErrnoException);
  }
}

/** Adds a small file that the task can do without, so a failure is ignored and leaves the other files in place. */
export function writeNote(task: FilesOwner, name: string, text: string): void {
  try {
    claimDirectory(task);
    writeFileSync(join(filesDirectory(task), name), text, { mode: 0o600 });
  } catch {
    // The directory is full or unusable.
  }
}

/** Reads files that `writeFiles` created, even in an earlier process. Undefined if any of them is unavailable. */
export function readFiles(
  task: FilesOwner,
  paths: readonly string[],
): readonly Uint8Array[] | undefined {
  if (paths.length === 0) return [];
  if (!isFileName(task.id) || !isFileName(task.nodeId)) return undefined;
  try {
    if (!isOwnDirectory(nodeDirectory(task.nodeId))) return undefined;
    return paths.map((path) => readFileSync(join(filesDirectory(task), path)));
  } catch {
    // The task has stopped, or the host has rebooted.
    return undefined;
  }
}

/** Removes the files that `writeFiles` created, if any. */
export function removeFiles(task: FilesOwner): void {
  if (!isFileName(task.id) || !isFileName(task.nodeId)) return;
  rmSync(filesDirectory(task), { recursive: true, force: true });
  if (process.getuid?.() === 0) rmSync(shelterOf(task), { recursive: true, force: true });
  try {
    rmdirSync(nodeDirectory(task.nodeId));
  } catch {
    // The directory is still in use by other tasks, or does not exist.
  }
}

/** Awaits a task operation, and removes the task's files if it fails permanently. */
export async function endingFiles<T>(
  task: FilesOwner,
  signal: AbortSignal,
  call: Promise<T>,
): Promise<T> {
  try {
    return await call;
  } catch (error) {
    const mayGoOn =
      signal.aborted ||
      error instanceof UnhealthyError ||
      (error instanceof ExecutorError && error.retryable);
    if (!mayGoOn) removeFiles(task);
    throw error;
  }
}

/** Returns the IDs of a node's tasks that have files. */
export function listTasksWithFiles(nodeId: string): readonly string[] {
  if (!isFileName(nodeId)) return [];
  // An earlier release removes only the link to a sheltered directory.
  const sheltered = (process.getuid?.() === 0 ? listDirectory(shelterDirectory) : [])
    .filter((name) => name.startsWith(`${nodeId}.`))
    .map((name) => name.slice(nodeId.length + 1));
  return [...new Set([...listDirectory(nodeDirectory(nodeId)), ...sheltered])];
}

function listDirectory(path: string): readonly string[] {
  try {
    return readdirSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
    throw error;
  }
}

function nodeDirectory(nodeId: string): string {
  return join(memoryDirectory, `swarmkit-${nodeId}`);
}

function shelterOf({ id, nodeId }: FilesOwner): string {
  return join(shelterDirectory, `${nodeId}.${id}`);
}

/** A world-readable file for root can be owned by swarmd's user instead, so swarmd need not run as root. */
function isForAll({ uid, gid, mode }: TaskFile): boolean {
  return process.getuid?.() !== 0 && uid === 0 && gid === 0 && (mode & 0o004) !== 0;
}

/** /dev/shm is world-writable, so another user may have created the directory. */
function isOwnDirectory(path: string): boolean {
  const { uid, mode } = lstatSync(path);
  return uid === process.getuid?.() && (mode & 0o170066) === 0o040000;
}

function claimDirectory({ id, nodeId }: FilesOwner, { hasUserFiles = false } = {}): void {
  if (!isFileName(id) || !isFileName(nodeId)) {
    throw new ExecutorError(
      "rejected",
      `node ID "${nodeId}" or task ID "${id}" is not a valid directory name`,
    );
  }
  if (!memoryTypes.has(statfsSync(memoryDirectory).type)) {
    const why = `${memoryDirectory} is not an in-memory file system: mount a tmpfs there`;
    throw new ExecutorError("rejected", `cannot store secrets and configs: ${why}`);
  }
  const directory = nodeDirectory(nodeId);
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  if (!isOwnDirectory(directory)) {
    throw new ExecutorError(
      "rejected",
      `${directory} has the wrong owner or permissions: remove it`,
    );
  }
  const path = filesDirectory({ id, nodeId });
  if (hasUserFiles && !existsSync(path) && openShelter()) {
    mkdirSync(shelterOf({ id, nodeId }), { recursive: true, mode: 0o700 });
    symlinkSync(shelterOf({ id, nodeId }), path);
  } else mkdirSync(path, { recursive: true, mode: 0o700 });
}

/** Lets a group traverse the directories. Its members can open files by name but cannot list them. */
function openDirectory(task: FilesOwner, group: number): void {
  const directory = filesDirectory(task);
  chmodSync(nodeDirectory(task.nodeId), 0o711);
  chownSync(directory, process.getuid?.() ?? 0, group);
  chmodSync(directory, 0o710);
}

function explain(error: NodeJS.ErrnoException): ExecutorError {
  const options = { cause: error };
  if (error.code === "ENOSPC") {
    const message = `${memoryDirectory} has no space left for the task's secrets and configs`;
    return new ExecutorError("unavailable", message, options);
  }
  if (error.code === "EPERM") {
    const message =
      "swarmd must run as root to set the owner of secrets and configs: " +
      "run it as root, or make them world-readable (mode 0444)";
    return new ExecutorError("rejected", message, options);
  }
  const message = `cannot write the task's secrets and configs: ${error.message}`;
  return new ExecutorError("rejected", message, options);
}
