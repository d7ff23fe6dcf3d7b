// Decides whether a node that was offline until its certificate expired may renew it. The shell has already verified
// that the swarm issued the certificate and that the caller holds its private key.
import type { IssueNodeCertificateResponse, Node } from "@swarmkit/proto/types";
import { expiryGraceOf } from "@swarmkit/spec";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { isEqual } from "../lib/equal.ts";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { renew } from "./certificates.ts";
import { signerStarting } from "./refusals.ts";

/** The fields of a certificate that the decision needs. */
export interface CertificateDetails {
  readonly nodeId: string;
  readonly organization: string;
  readonly notBefore: Millis;
  readonly notAfter: Millis;
  /** DER-encoded SubjectPublicKeyInfo. */
  readonly publicKey: Uint8Array;
}

export interface ExpiryContext {
  /** Wall-clock time, against which certificate validity is checked. */
  readonly now: Millis;
  /** Returns undefined if the input is not a valid certificate. */
  readonly readCertificate: (pem: Uint8Array) => CertificateDetails | undefined;
}

/** Returns the node if its expired certificate may be renewed. */
export function judgeExpired(
  old: CertificateDetails,
  view: ReadView,
  { now, readCertificate }: ExpiryContext,
): Outcome<Node> {
  const cluster = findCluster(view);
  if (cluster === undefined) return signerStarting;
  if (old.organization !== cluster.id) {
    return refuse("permission-denied", "the certificate belongs to a different swarm");
  }
  const node = view.get("node", old.nodeId);
  if (node === undefined) return refuse("not-found", `node ${old.nodeId} not found`);
  const last = readCertificate(node.certificate.certificate);
  // An old key, from a backup or a stolen disk, must not be able to take over the node's identity.
  if (last !== undefined && last.notBefore > old.notBefore && !isSameKey(last, old)) {
    return refuse("permission-denied", `node ${node.id} has since been issued a newer certificate`);
  }
  const graceMs = expiryGraceOf(cluster.spec);
  const agoMs = now - old.notAfter;
  if (agoMs <= graceMs) return succeed(node);
  const message = `the certificate expired ${toHours(agoMs)} ago, and this swarm renews certificates only up to ${toHours(graceMs)} after expiry`;
  return refuse("failed-precondition", message);
}

/** Records the request for a new certificate with the node's current role. */
export function renewExpired(
  old: CertificateDetails,
  csr: Uint8Array,
  tx: WriteTransaction,
  context: ExpiryContext,
): Outcome<IssueNodeCertificateResponse> {
  const judged = judgeExpired(old, tx, context);
  return judged.ok ? renew(old.nodeId, csr, tx) : judged;
}

function isSameKey(left: CertificateDetails, right: CertificateDetails): boolean {
  return isEqual(left.publicKey, right.publicKey);
}

function toHours(spanMs: Millis): string {
  return `${Math.floor(spanMs / 3_600_000)}h`;
}
