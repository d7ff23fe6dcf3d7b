// Operations on directory trees that never follow a symbolic link. Paths are bytes, because a file name need not be
// valid UTF-8.
import { constants, type Stats } from "node:fs";
import { access, chmod, lstat, readdir, rename, rm } from "node:fs/promises";
import { CliError } from "../base/errors.ts";
import { fileError } from "../base/file-trouble.ts";
import { describeSpecialFile } from "./check-destination.ts";

const ownerAll = 0o700;

interface Move {
  readonly from: Buffer;
  readonly to: Buffer;
  readonly info: Stats;
}

/** Unlike `path.join`, leaves `link/..` for the kernel to resolve. */
export function below(directory: Buffer, name: Buffer): Buffer {
  return Buffer.concat([directory, Buffer.from(directory.at(-1) === 0x2f ? "" : "/"), name]);
}

function listNames(directory: Buffer): Promise<Buffer[]> {
  return readdir(directory, { encoding: "buffer" });
}

/** Moves `from` to `to`, and merges the directories that both have. Finds all conflicts before the first change. */
export async function mergeTree(from: Buffer, to: Buffer): Promise<void> {
  const moves: Move[] = [];
  await planMerge(from, to, moves);
  for (const move of moves) await guard(`cannot write ${move.to}`, () => applyMove(move));
}

function planMerge(from: Buffer, to: Buffer, moves: Move[]): Promise<void> {
  return guard(`cannot write ${to}`, async () => {
    const [info, existing] = await Promise.all([lstat(from), lstat(to).catch(unlessMissing)]);
    if (existing?.isDirectory() && info.isDirectory()) {
      const names = await openDirectory(from, info);
      if (names.length > 0 && existing.dev !== info.dev) throw conflict(to, "it is a mount point");
      for (const name of names) await planMerge(below(from, name), below(to, name), moves);
      return;
    }
    // A repeated copy finds the FIFOs and devices of the first one.
    if (existing !== undefined && isSameSpecialFile(existing, info)) return;
    const why = existing && findConflict(existing, info);
    if (why !== undefined) throw conflict(to, why);
    await access(to.subarray(0, to.lastIndexOf("/") + 1), constants.W_OK);
    moves.push({ from, to, info });
  });
}

function isSameSpecialFile(left: Stats, right: Stats): boolean {
  const isSameType = (left.mode & constants.S_IFMT) === (right.mode & constants.S_IFMT);
  return describeSpecialFile(left) !== undefined && isSameType && left.rdev === right.rdev;
}

function findConflict(existing: Stats, source: Stats): string | undefined {
  const special = describeSpecialFile(existing);
  if (special !== undefined) return `it is ${special}`;
  if (existing.isDirectory()) return "it is a directory, and the source is not";
  return source.isDirectory() ? "it is not a directory, and the source is" : undefined;
}

async function applyMove({ from, to, info }: Move): Promise<void> {
  // Moving a directory rewrites its `..` entry, which needs write permission.
  const isLocked = info.isDirectory() && (info.mode & ownerAll) !== ownerAll;
  if (isLocked) await chmod(from, info.mode | ownerAll);
  await rename(from, to);
  if (isLocked) await chmod(to, info.mode);
}

/** Lists an extracted directory and allows its entries to be removed, whatever mode the archive gave it. */
export async function openDirectory(path: Buffer, { mode }: Stats): Promise<Buffer[]> {
  if ((mode & ownerAll) !== ownerAll) await chmod(path, mode | ownerAll);
  return await listNames(path);
}

/** Also removes read-only directories. */
export async function removeTree(path: Buffer): Promise<void> {
  const info = await lstat(path);
  const names = info.isDirectory() ? await openDirectory(path, info) : [];
  for (const name of names) await removeTree(below(path, name));
  await rm(path, { recursive: true });
}

/** Throws CliError unless the path and everything below it can be read. */
export function checkReadable(path: Buffer): Promise<Stats> {
  return guard(`cannot read ${path}`, async () => {
    const info = await lstat(path);
    if (info.isFile()) await access(path, constants.R_OK);
    const names = info.isDirectory() ? await listNames(path) : [];
    for (const name of names) await checkReadable(below(path, name));
    return info;
  });
}

export function conflict(path: Buffer | string, why: string): CliError {
  const remedy = "nothing was copied; choose another destination";
  return new CliError("failed", { what: `cannot overwrite ${path}`, why, remedy });
}

function unlessMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== "ENOENT") throw error;
}

export async function guard<T>(what: string, action: () => Promise<T>): Promise<T> {
  try {
    return await action();
  } catch (error) {
    throw fileError(what, error);
  }
}
