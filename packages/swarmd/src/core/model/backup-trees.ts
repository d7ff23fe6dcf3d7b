// What the leader and a manager's agent tell each other about a volume that is saved as a tree of files.
import type { Millis } from "../lib/time.ts";

export const backupTreesFeature = "backup-trees";

export interface TreeOrder {
  readonly timeMs: Millis;
  readonly lineage: string;
  readonly tags: readonly string[];
  /** The snapshot whose unchanged files need not be read again. */
  readonly parentId?: string | undefined;
  /** The node declines a smaller volume, so one that has shrunk gets an archive's size check. */
  readonly bytesMin: number;
}

export interface SavedTree {
  /** About the size of the volume's archive. Undefined if the node has declined. */
  readonly bytes?: number;
  /** The paths that the tree may lack, one in each line. */
  readonly report?: string;
}

export interface TreeFailure {
  readonly error: string;
  /** The first line of restic's output that suggests damage, or empty. */
  readonly evidence: string;
}
