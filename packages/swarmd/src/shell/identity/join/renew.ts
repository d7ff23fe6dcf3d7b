// Renews a member's certificate. The new certificate carries the node's current role, which is how promotion and
// demotion take effect.
import { SwarmdError } from "../../base/errors.ts";
import { meaningOf } from "../../grpc/client/failure-meaning.ts";
import { RpcError } from "../../grpc/rpc-error.ts";
import {
  findFlaw,
  type NodeIdentity,
  readCertificateFacts,
  toNodeIdentity,
} from "../node-identity.ts";
import { JoinAddresses } from "./join-addresses.ts";
import { requestCertificate, requestForExpired } from "./request-certificate.ts";
import { RoundRobinClient } from "./round-robin-client.ts";

/** Where to send the request: a remote manager's `host:port` or the local control socket. */
export type RenewalTarget =
  | { readonly kind: "remote"; readonly address: string }
  | { readonly kind: "local"; readonly socketPath: string };

/**
 * Sends the request to `target`. If that manager accepts it and then stops responding, the certificate is fetched from
 * one of `others`.
 *
 * Rejects with an `RpcError`, with `node-removed` if the swarm no longer knows this node, with `certificate-expired` if
 * the node was down for too long, or with another coded error if the certificate is unusable.
 */
export async function renewIdentity(
  current: NodeIdentity,
  target: RenewalTarget,
  nowMs: number,
  others: readonly RenewalTarget[] = [],
): Promise<NodeIdentity> {
  // The local manager authenticates this node by the socket. Remote managers require a valid certificate.
  const isExpired = target.kind === "remote" && isExpiredAt(current, nowMs);
  const client = openClient([target, ...others], current, { isAnonymous: isExpired });
  try {
    const role = current.role === "swarm-manager" ? "MANAGER" : "WORKER";
    const order = { client, token: "", role, availability: "ACTIVE" } as const;
    const request = isExpired ? requestForExpired(client, current) : requestCertificate(order);
    const files = { ...(await request), rootPem: current.rootPem };
    const next = toNodeIdentity(files, "the renewed certificate");
    const flaw = findFlaw(next, nowMs) ?? findMismatch(next, current);
    if (flaw === undefined) return next;
    const message = `the manager at ${client.address} issued an unusable certificate: ${flaw}; check the clocks on both hosts`;
    throw new SwarmdError("identity-invalid", message);
  } catch (error) {
    if (isUnknownToSwarm(error)) throw removedError(current.nodeId, error);
    throw isExpired && isFinal(error) ? expiredError(current.nodeId, error.message) : error;
  } finally {
    client.close();
  }
}

/**
 * A revoked certificate is treated as no certificate, so the manager demands a token. If the node is missing for
 * another reason, such as a restore from an older backup, the manager reports that it was not found.
 */
function isUnknownToSwarm(error: unknown): boolean {
  if (!(error instanceof RpcError)) return false;
  return error.code === "not-found" || meaningOf(error) === "token-needed";
}

function removedError(nodeId: string, cause: unknown): SwarmdError {
  const remedy = "to rejoin, start swarmd with --join-addr, --join-token and an empty --state-dir";
  const message = `this node (${nodeId}) was removed from the swarm, or the swarm was restored from a backup taken before the node joined; ${remedy}`;
  return new SwarmdError("node-removed", message, { cause });
}

/** Whether every manager would reject the expired certificate in the same way. */
function isFinal(error: unknown): error is RpcError {
  const codes = ["failed-precondition", "permission-denied", "invalid-argument", "unimplemented"];
  return error instanceof RpcError && codes.includes(error.code);
}

/** Explains why an expired certificate cannot be renewed and what to do. */
export function expiredError(nodeId: string, reason: string): SwarmdError {
  const message =
    `the certificate of this node (${nodeId}) has expired and cannot be renewed: ${reason}; ` +
    "extend the grace period with `swarmctl cluster update default --cert-expiry-grace`, or remove the node and " +
    "rejoin it with an empty --state-dir";
  return new SwarmdError("certificate-expired", message);
}

export function isExpiredAt(identity: NodeIdentity, nowMs: number): boolean {
  return readCertificateFacts(identity).notAfter <= nowMs;
}

/**
 * Opens a client for the managers' CA service. It uses the first target for as long as that responds, and must be
 * closed.
 */
export function openClient(
  targets: readonly RenewalTarget[],
  identity: NodeIdentity,
  { isAnonymous }: { readonly isAnonymous: boolean } = { isAnonymous: false },
): RoundRobinClient {
  const addresses = targets.map((target) =>
    target.kind === "local" ? `${socketScheme}${target.socketPath}` : target.address,
  );
  const anonymous = { kind: "swarm", serverName: "swarm-ca", rootPem: identity.rootPem } as const;
  const remote = isAnonymous ? anonymous : { ...anonymous, identity };
  return new RoundRobinClient(new JoinAddresses(addresses), (address) =>
    address.startsWith(socketScheme) ? { kind: "local" } : remote,
  );
}

const socketScheme = "unix:";

function findMismatch(next: NodeIdentity, current: NodeIdentity): string | undefined {
  const isSame = next.nodeId === current.nodeId && next.organization === current.organization;
  return isSame ? undefined : `it was issued to node ${next.nodeId} of swarm ${next.organization}`;
}
