// A manager's Raft state on disk, and the marker files that determine how it starts.
import { existsSync, readdirSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { atomicWrite, readFileIfAny, syncDirectory } from "../../base/atomic-file.ts";
import { SwarmdError } from "../../base/errors.ts";
import type { KeyStore } from "../keys/key-store.ts";
import type { StatePaths } from "./state-paths.ts";

const markFileMode = 0o600;

/** Whether a Raft log exists. */
export function hasLog(paths: StatePaths): boolean {
  return existsSync(paths.wal) && readdirSync(paths.wal).length > 0;
}

/**
 * Creates the marker that lets a node without a log join the Raft group. It exists from just before promotion until the
 * node has a log. A manager with neither a log nor this marker has lost its log.
 */
export async function markJoining(paths: StatePaths): Promise<void> {
  await atomicWrite(markPath(paths), "", markFileMode);
}

export function isJoining(paths: StatePaths): boolean {
  return existsSync(markPath(paths));
}

export async function unmarkJoining(paths: StatePaths): Promise<void> {
  if (!isJoining(paths)) return;
  await rm(markPath(paths), { force: true });
  await syncDirectory(paths.raft);
}

/**
 * Saves the Raft ID assigned to this node until a log records it. No message has been sent under that ID, so it is safe
 * to reuse after a crash, and the other managers may need it for a quorum.
 */
export async function noteUnusedRaftId(paths: StatePaths, raftId: string): Promise<void> {
  await atomicWrite(unusedIdPath(paths), raftId, markFileMode);
}

export async function readUnusedRaftId(paths: StatePaths): Promise<string | undefined> {
  const bytes = await readFileIfAny(unusedIdPath(paths));
  return bytes === undefined ? undefined : Buffer.from(bytes).toString("utf8");
}

/** Must be called before the first message is sent under the ID. */
export async function dropUnusedRaftId(paths: StatePaths): Promise<void> {
  if (!existsSync(unusedIdPath(paths))) return;
  await rm(unusedIdPath(paths), { force: true });
  await syncDirectory(paths.raft);
}

/** Removes the log, its snapshots and its keys after the node has left the Raft group. */
export async function clearRaftState(paths: StatePaths, keys: KeyStore): Promise<void> {
  for (const path of [paths.snapshots, paths.wal, unusedIdPath(paths)]) {
    await rm(path, { recursive: true, force: true });
  }
  await syncDirectory(paths.raft);
  await keys.dropDataKeys();
}

/** Removes all manager state from a demoted node. As in SwarmKit, a worker's key is never locked. */
export async function becomeWorker(paths: StatePaths, keys: KeyStore): Promise<void> {
  if (keys.unlockKey.key !== undefined) {
    await keys.changeUnlockKey({ key: undefined, version: 0 });
  }
  if (keys.dataKeys !== undefined || hasLog(paths)) await clearRaftState(paths, keys);
  await rm(paths.blobs, { recursive: true, force: true });
  await unmarkJoining(paths);
}

/** Initializing a new swarm instead would hide the data loss and discard the node's identity. */
export function lostLogError(paths: StatePaths, what: string): SwarmdError {
  const remedy =
    "start swarmd with --join-addr set to another manager's host:port, or restore the state directory from a backup";
  const message = `this manager was a member of a swarm, but the Raft log ${paths.wal} ${what}; ${remedy}`;
  return new SwarmdError("wal-corrupt", message);
}

/** The error for a state directory that was restored from a copy, or whose copy has been running elsewhere. */
export function outdatedLogError(cause: Error): SwarmdError {
  const remedy =
    "the state directory is an outdated copy, or a copy of it has been running on another host; on another manager " +
    "run 'swarmctl node demote' for this node, then empty the state directory on this host and rejoin";
  return new SwarmdError("wal-corrupt", `${cause.message}: ${remedy}`, { cause });
}

function markPath(paths: StatePaths): string {
  return join(paths.raft, "joining");
}

function unusedIdPath(paths: StatePaths): string {
  return join(paths.raft, "unused-id");
}
