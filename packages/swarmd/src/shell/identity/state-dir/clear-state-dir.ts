// Clears the state directory after the node has left its swarm, or after an interrupted initialization.
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { syncDirectory } from "../../base/atomic-file.ts";
import { toDiskError } from "../../base/disk-error.ts";
import type { StatePaths } from "./state-paths.ts";

/**
 * Removes the node's identity and all swarm data. Below `worker/`, only known files are removed, because a volume that
 * is still mounted there must not be emptied. Rejects with `disk-failed` or a similar error.
 */
export async function clearStateDir(paths: StatePaths): Promise<void> {
  // Remove the log before the certificates. Otherwise the next start could initialize a swarm on the remains of the
  // log.
  const own = [
    paths.raft,
    paths.blobs,
    join(paths.root, "restore.json"),
    join(paths.worker, "floating-ip.json"),
    join(paths.worker, "logs"),
    join(paths.worker, "tasks"),
    paths.stateFile,
    paths.certificates,
  ];
  try {
    for (const path of own) await rm(path, { recursive: true, force: true });
    for (const path of [paths.worker, paths.root]) await syncDirectory(path);
  } catch (error) {
    throw toDiskError(error, "remove the swarm data in", paths.root);
  }
}
