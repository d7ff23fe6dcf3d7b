import { createPublicKey } from "node:crypto";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { judgeExpired } from "../../../core/ca/expired-certificate.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { ReadView } from "../../../core/store/types.ts";
import { SwarmdError } from "../../base/errors.ts";
import { expiredError } from "../../identity/join/renew.ts";
import type { DataKeys } from "../../identity/keys/data-keys.ts";
import { type NodeIdentity, readCertificateDetails } from "../../identity/node-identity.ts";
import type { StatePaths } from "../../identity/state-dir/state-paths.ts";
import { LogKeys } from "../raft/keys/log-keys.ts";
import { readStoredState } from "../raft/stored-state.ts";
import { segmentBytesDefault } from "../raft/wal/wal.ts";
import { systemWalFiles } from "../raft/wal/wal-files.ts";
import { issueOwnCertificate } from "./own-authority.ts";

/**
 * Validity of a certificate that a manager issues to itself without an operator's request. It is long enough for the
 * managers to reconnect, and short enough that a manager removed in the meantime is still listed as removed.
 */
const interimValidityMs: Millis = 24 * 3_600_000;

/**
 * Renews a manager's expired certificate when no other manager can, using its existing key and the CA key from its log.
 * Returns undefined if the log does not list the node as a manager or has no CA key. With `isForced`
 * (`--force-new-cluster`), it does not matter how long ago the certificate expired. Otherwise rejects with
 * `certificate-expired` after the grace period.
 */
export async function issueFromOwnLog(options: {
  readonly identity: NodeIdentity;
  readonly paths: StatePaths;
  readonly keys: DataKeys;
  readonly nowMs: Millis;
  readonly isForced: boolean;
  /** For tests. Defaults to 64,000,000. */
  readonly segmentBytes?: number;
}): Promise<NodeIdentity | undefined> {
  const { identity, isForced, keys, nowMs, paths, segmentBytes = segmentBytesDefault } = options;
  const state = await readStoredState({
    files: systemWalFiles,
    directories: { wal: paths.wal, snapshots: paths.snapshots },
    keys: new LogKeys(keys),
    segmentBytes,
  });
  if (!isForced && !isManagerStill(identity, state, nowMs)) return undefined;
  const cluster = findCluster(state);
  const { nodeId } = identity;
  const publicKey = createPublicKey(identity.certificatePem);
  const validityMsMax = isForced ? Infinity : interimValidityMs;
  const subject = { nodeId, publicKey, nowMs, validityMsMax };
  const certificatePem = cluster && issueOwnCertificate(cluster, subject);
  return certificatePem === undefined ? undefined : { ...identity, certificatePem };
}

/** The error for a forced renewal that is impossible. */
export function cannotIssue({ nodeId }: NodeIdentity): SwarmdError {
  return new SwarmdError(
    "certificate-expired",
    `the certificate of this node (${nodeId}) has expired, and its Raft log has no CA key with which to issue a new one ` +
      "because the swarm uses an external CA: have that CA issue a certificate, or restore a " +
      "backup on a node of another swarm",
  );
}

function isManagerStill(identity: NodeIdentity, state: ReadView, now: Millis): boolean {
  const old = readCertificateDetails(Buffer.from(identity.certificatePem));
  if (old === undefined) return false;
  const judged = judgeExpired(old, state, { now, readCertificate: readCertificateDetails });
  if (judged.ok) return judged.value.role === "MANAGER";
  if (judged.code !== "failed-precondition") return false;
  const remedy = "if no other manager can renew it, start a manager with --force-new-cluster";
  throw expiredError(identity.nodeId, `${judged.message}; ${remedy}`);
}
