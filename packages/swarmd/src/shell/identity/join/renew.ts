// A member's next certificate. Its role is what the swarm says by now, which is how a node learns that it
// was promoted or demoted.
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
import { TurningClient } from "./turning-client.ts";

/** Where to ask: another manager's `host:port`, or the own control socket. */
export type RenewalTarget =
  | { readonly kind: "remote"; readonly address: string }
  | { readonly kind: "local"; readonly socketPath: string };

/**
 * Asks `target`. If that takes the request and then answers no more, the certificate is fetched from one of the `others`.
 *
 * Rejects with an `RpcError`, with `node-removed` when the swarm does not know this node any more, with
 * `certificate-expired` when it was off for too long, or with another coded error when what comes back is
 * not usable.
 */
export async function renewIdentity(
  current: NodeIdentity,
  target: RenewalTarget,
  nowMs: number,
  others: readonly RenewalTarget[] = [],
): Promise<NodeIdentity> {
  // The own manager knows this node by its socket; others want to see a certificate that is valid.
  const isExpired = target.kind === "remote" && isExpiredAt(current, nowMs);
  const client = openClient([target, ...others], current, { isAnonymous: isExpired });
  try {
    const role = current.role === "swarm-manager" ? "MANAGER" : "WORKER";
    const order = { client, token: "", role, availability: "ACTIVE" } as const;
    const request = isExpired ? requestForExpired(client, current) : requestCertificate(order);
    const files = { ...(await request), rootPem: current.rootPem };
    const next = toNodeIdentity(files, "the renewed certificate");
    const flaw = findFlaw(next, nowMs) ?? findStranger(next, current);
    if (flaw === undefined) return next;
    const message = `the manager at ${client.address} issued a certificate that is of no use: ${flaw}; if that seems wrong, check the clocks of both`;
    throw new SwarmdError("identity-invalid", message);
  } catch (error) {
    if (isUnknownToSwarm(error)) throw removedError(current.nodeId, error);
    throw isExpired && isFinal(error) ? expiredError(current.nodeId, error.message) : error;
  } finally {
    client.close();
  }
}

/**
 * A certificate that was struck off counts as none, and then a token is asked for; one whose node is gone
 * otherwise, as from an older backup, has no node to be renewed for.
 */
function isUnknownToSwarm(error: unknown): boolean {
  if (!(error instanceof RpcError)) return false;
  return error.code === "not-found" || meaningOf(error) === "token-needed";
}

function removedError(nodeId: string, cause: unknown): SwarmdError {
  const remedy = "to join again, start it with an empty --state-dir, --join-addr and --join-token";
  const message = `this node, ${nodeId}, was removed from the swarm, or the swarm was restored from a backup that is older than the node; ${remedy}`;
  return new SwarmdError("node-removed", message, { cause });
}

/** Refusals of an expired certificate that every manager would repeat. */
function isFinal(error: unknown): error is RpcError {
  const codes = ["failed-precondition", "permission-denied", "invalid-argument", "unimplemented"];
  return error instanceof RpcError && codes.includes(error.code);
}

/** Says why an expired certificate is not renewed, and what to do. */
export function expiredError(nodeId: string, reason: string): SwarmdError {
  const message =
    `the certificate of this node, ${nodeId}, has expired and is not renewed: ${reason}; ` +
    "`swarmctl cluster update default --certexpiry-grace` gives it more time, or remove the node and " +
    "join it again with an empty --state-dir";
  return new SwarmdError("certificate-expired", message);
}

export function isExpiredAt(identity: NodeIdentity, nowMs: number): boolean {
  return readCertificateFacts(identity).notAfter <= nowMs;
}

/** A line to managers as certificate authorities, to the first of them for as long as it answers. It has to be closed. */
export function openClient(
  targets: readonly RenewalTarget[],
  identity: NodeIdentity,
  { isAnonymous }: { readonly isAnonymous: boolean } = { isAnonymous: false },
): TurningClient {
  const addresses = targets.map((target) =>
    target.kind === "local" ? `${socketScheme}${target.socketPath}` : target.address,
  );
  const anonymous = { kind: "swarm", serverName: "swarm-ca", rootPem: identity.rootPem } as const;
  const remote = isAnonymous ? anonymous : { ...anonymous, identity };
  return new TurningClient(new JoinAddresses(addresses), (address) =>
    address.startsWith(socketScheme) ? { kind: "local" } : remote,
  );
}

const socketScheme = "unix:";

function findStranger(next: NodeIdentity, current: NodeIdentity): string | undefined {
  const isSame = next.nodeId === current.nodeId && next.organization === current.organization;
  return isSame ? undefined : `it is for the node ${next.nodeId} of the swarm ${next.organization}`;
}
