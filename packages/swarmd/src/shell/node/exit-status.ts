// The exit statuses of swarmd. Process supervisors use them to decide whether to restart it.
import { SwarmdError, type SwarmdErrorCode } from "../base/errors.ts";

/** Nonzero exit statuses. A graceful shutdown exits with 0. */
export const exitStatuses = {
  failed: 1,
  /** The command line or the configuration file is invalid. */
  misused: 2,
  /**
   * A node uses it only under systemd, where it prevents a restart, and elsewhere exits with `failed`. From
   * `prepare-upgrade`, it tells `swarmctl up` and the Debian package not to restart swarmd.
   */
  needsOperator: 3,
} as const;

/**
 * Errors that a restart alone cannot fix. Errors that may resolve over time are not listed, such as a manager that is
 * still down, a disk that is not mounted yet or a clock that is not set.
 */
const lasting: ReadonlySet<SwarmdErrorCode> = new Set<SwarmdErrorCode>([
  "backup-invalid",
  "backup-locked",
  "backup-unsupported",
  "executor-in-use",
  "fips-required",
  "flag-invalid",
  "join-token-invalid",
  "join-token-refused",
  "key-file-invalid",
  "node-locked",
  "node-removed",
  "raft-key-wrong",
  "recovery-impossible",
  "restore-refused",
  "role-mismatch",
  "snapshot-corrupt",
  "wal-corrupt",
  "wal-unsupported",
]);

/** Returns the exit status for a fatal error. */
export function exitStatusOf(
  error: unknown,
  { isSystemd }: { readonly isSystemd: boolean },
): number {
  const isLasting = error instanceof SwarmdError && lasting.has(error.code);
  return isSystemd && isLasting ? exitStatuses.needsOperator : exitStatuses.failed;
}
