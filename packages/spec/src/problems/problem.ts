import type { BackupProblem } from "../backups/problems.ts";
import type { Reason } from "./reason.ts";

/** What is wrong with a service or a node, in the words of `task why`. Each has at most one problem, apart from those of backups. */
export interface Problem {
  /** The ID of the service or node, or the code and name of a backup problem. */
  readonly id: string;
  readonly kind: "service" | "node" | "backup";
  /** The service of a backup problem. Empty for the swarm's own. */
  readonly serviceId?: string;
  readonly name: string;
  readonly severity: "error" | "warning";
  /** A sentence, such as "Task web.2 is waiting for a node". */
  readonly title: string;
  readonly reasons: readonly Reason[];
  /** The task that is explained, or empty. */
  readonly taskId: string;
  /** The last change of the task, update or node, or 0. */
  readonly changedAt: number;
}

export function toBackupProblem({
  code,
  name,
  remedy,
  serviceId,
  what,
  why,
}: BackupProblem): Problem {
  return {
    id: `${code}/${name}`,
    kind: "backup",
    serviceId,
    name,
    severity: code === "restore-failed" ? "error" : "warning",
    title: what.replace(/^the /, "The "),
    reasons: [{ why, remedy }],
    taskId: "",
    changedAt: 0,
  };
}

/** Explains why the leader has not saved a snapshot file. `error` is empty if it has not tried. */
export function explainMissedSnapshot(error: string): Reason {
  return {
    why:
      error === ""
        ? "the leader has not saved one on schedule"
        : `the last attempt failed: ${error}`,
    remedy:
      "check swarmd's log on the leader, and the directory set by 'swarmctl cluster update --backup-dir'",
  };
}
