// What a manager lends to its own agent, so that a volume goes to the backup repository without passing through the
// leader. The credentials come from this manager's store, and are in no request.
import type { TreeFailure, TreeOrder } from "../../core/model/backup-trees.ts";

export interface TreeRepository {
  /** Returns the paths that vanished meanwhile, or undefined if this host cannot keep restic inside the directory. */
  save(directory: string, order: TreeOrder): Promise<readonly string[] | undefined>;
  /** Fills an empty directory, without syncing it. */
  restore(directory: string, snapshotId: string): Promise<TreeFailure | undefined>;
}

/** Returns undefined unless the node is a running manager of a swarm with backups. */
export type OpenRepository = (signal: AbortSignal) => TreeRepository | undefined;
