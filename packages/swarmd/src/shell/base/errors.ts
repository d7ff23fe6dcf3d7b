/**
 * The shell's coded errors. A message says what failed, why, and what to do, and names the file or address involved. It
 * never contains a secret.
 */

/** Error codes are stable and never reused. */
export type SwarmdErrorCode =
  /** A port or socket that swarmd needs is already in use. */
  | "address-in-use"
  /** The backup is incomplete or corrupt, or the file is not a backup. */
  | "backup-invalid"
  /** The backup is encrypted, and the unlock key is missing or wrong. */
  | "backup-locked"
  /** The backup was written by a newer version. */
  | "backup-unsupported"
  /** The certificate expired while the node was down, and the swarm refuses to renew it. */
  | "certificate-expired"
  /** The disk is full, or the user's quota is exhausted. */
  | "disk-full"
  /** A file could not be read, written or synced. */
  | "disk-failed"
  /** Docker Engine is unreachable or incompatible. */
  | "engine-unreachable"
  /** `--executor` names another executor than the one that runs the node's tasks. */
  | "executor-in-use"
  /** The swarm requires FIPS mode, which this build does not support. */
  | "fips-required"
  /** A flag has an invalid value, or flags conflict. */
  | "flag-invalid"
  /** The node's certificate files are corrupt or do not match each other. */
  | "identity-invalid"
  /** The manager to join was unreachable or returned an error. */
  | "join-failed"
  /** The manager rejected this node. */
  | "join-refused"
  /** The join token is malformed. */
  | "join-token-invalid"
  /** The join token is used, expired or revoked. */
  | "join-token-refused"
  /** The node's key file is corrupt or incomplete. */
  | "key-file-invalid"
  /** Listening on a port or socket failed. */
  | "listen-failed"
  /** The node's keys are encrypted, and the unlock key is missing or wrong. */
  | "node-locked"
  /** The node is no longer a member of the swarm. */
  | "node-removed"
  /** The Raft log was encrypted with a different key. */
  | "raft-key-wrong"
  /** `--force-new-cluster` was used on a manager whose log contains no swarm data. */
  | "recovery-impossible"
  /** `--restore` was used with a nonempty state directory, or with a backup that cannot initialize a swarm. */
  | "restore-refused"
  /** `--manager` is set, but the token or certificate makes this node a worker. */
  | "role-mismatch"
  /** The CA certificate does not match the join token. */
  | "root-mismatch"
  /** A required snapshot is missing or corrupt. */
  | "snapshot-corrupt"
  /** Another process is using the state directory. */
  | "state-dir-locked"
  /** The state directory cannot be created, read or written. */
  | "state-dir-unwritable"
  /** Acknowledged data in the Raft log is corrupt or missing. */
  | "wal-corrupt"
  /** The Raft log contains data that this version cannot read. */
  | "wal-unsupported";

/** An error to report to the user or the process supervisor. `code` is machine-readable; the message is for people. */
export class SwarmdError extends Error {
  override readonly name = "SwarmdError";
  readonly code: SwarmdErrorCode;

  constructor(code: SwarmdErrorCode, message: string, options: { readonly cause?: unknown } = {}) {
    super(message, options);
    this.code = code;
  }
}
