// Joins a swarm with a token: fetches the CA certificate, verifies it against the token's digest, and requests a
// certificate for a key that never leaves this host.
import { createHash } from "node:crypto";
import { services } from "@swarmkit/proto";
import { formatRootDigest, parseJoinToken } from "../../../core/ca/join-token.ts";
import { SwarmdError } from "../../base/errors.ts";
import { RpcClient } from "../../grpc/client/client.ts";
import { RpcError } from "../../grpc/rpc-error.ts";
import type { ServerIdentity } from "../../tls/server-identity.ts";
import { isWrongTime, type JoinAddresses } from "./join-addresses.ts";
import { firstCallTimeoutMs, requestCertificate } from "./request-certificate.ts";
import { JoinClient } from "./round-robin-client.ts";

/** Obtains a certificate from any of the managers using a join token. */
export async function joinSwarm(options: {
  readonly managers: JoinAddresses;
  readonly token: string;
  /** If true, the request is rejected unless the token is the manager token. */
  readonly mustBeManager: boolean;
}): Promise<ServerIdentity> {
  const { managers, token } = options;
  const parsed = parseJoinToken(token);
  if (parsed === undefined) {
    const remedy =
      "use the complete SWMTKN-1-... value that `swarmctl cluster inspect default` shows";
    throw new SwarmdError(
      "join-token-invalid",
      `--join-token is not a valid join token: ${remedy}`,
    );
  }
  if (parsed.isFips) {
    const message = "node is not FIPS-enabled but cluster requires FIPS";
    throw new SwarmdError("fips-required", message);
  }
  try {
    const root = await managers.ask(fetchRoot);
    if (root.digest !== parsed.digest) {
      const message = `the CA certificate of the manager at ${managers.current} does not match the join token: the token belongs to another swarm, or the connection is being intercepted; check --join-addr and --join-token`;
      throw new SwarmdError("root-mismatch", message);
    }
    return await enter({ ...options, rootPem: root.pem });
  } catch (error) {
    if (!(error instanceof RpcError)) throw error;
    throw joinError(error, managers.current);
  }
}

/** A CA certificate that has not been verified yet. */
export interface ClaimedRoot {
  readonly pem: string;
  /** In join token format. */
  readonly digest: string;
}

/** The server is not verified, so the digest must be checked against a known value or trusted on first use. */
export async function fetchRoot(address: string): Promise<ClaimedRoot> {
  const client = new RpcClient(address, { kind: "unverified" });
  try {
    const { GetRootCACertificate } = services.CA;
    const { certificate } = await client.call(
      GetRootCACertificate,
      {},
      { timeoutMs: firstCallTimeoutMs },
    );
    const digest = formatRootDigest(createHash("sha256").update(certificate).digest());
    return { pem: Buffer.from(certificate).toString("utf8"), digest };
  } finally {
    client.close();
  }
}

async function enter(options: {
  readonly managers: JoinAddresses;
  readonly token: string;
  readonly mustBeManager: boolean;
  readonly rootPem: string;
}): Promise<ServerIdentity> {
  const { managers, token, mustBeManager, rootPem } = options;
  const role = mustBeManager ? "MANAGER" : "WORKER";
  const client = new JoinClient(managers, { kind: "swarm", serverName: "swarm-ca", rootPem });
  try {
    const order = { client, token, role, availability: "ACTIVE" } as const;
    return { ...(await requestCertificate(order)), rootPem };
  } finally {
    client.close();
  }
}

/** The error that all managers, including SwarmKit's, return for a token with the wrong secret. */
const badToken = "A valid join token is necessary to join this cluster";

/** Builds the error shown when a manager rejects the node or is unreachable. */
export function joinError(error: RpcError, address: string): SwarmdError {
  let reason = error.message;
  if (isWrongTime(error)) {
    reason +=
      ": correct this host's clock, or, if the managers' clocks were wrong, correct them and run " +
      "`swarmctl cluster update default --rotate-ca` on a manager";
  } else if (error.code === "unavailable") {
    reason = `the manager is unreachable (${reason}): check --join-addr and that the manager is running`;
  } else if (reason === badToken) {
    reason += "; run `swarmctl cluster inspect default` on a manager to see the current tokens";
  }
  return new SwarmdError("join-failed", `cannot join the swarm at ${address}: ${reason}`, {
    cause: error,
  });
}
