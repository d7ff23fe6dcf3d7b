// How a node gets into a swarm: it fetches the root certificate, proves it with its join token's
// digest, and has a certificate issued for a key that never leaves this machine.
import { createHash } from "node:crypto";
import { services } from "@swarmkit/proto";
import { formatRootDigest, parseJoinToken } from "../../../core/ca/join-token.ts";
import { SwarmdError } from "../../base/errors.ts";
import { RpcClient } from "../../grpc/client/client.ts";
import { RpcError } from "../../grpc/rpc-error.ts";
import type { ServerIdentity } from "../../tls/server-identity.ts";
import { isWrongTime, type JoinAddresses } from "./join-addresses.ts";
import { firstCallTimeoutMs, requestCertificate } from "./request-certificate.ts";
import { JoinClient } from "./turning-client.ts";

/** Has a certificate issued with a join token, by any of the managers. */
export async function joinSwarm(options: {
  readonly managers: JoinAddresses;
  readonly token: string;
  /** Asks to be refused unless the token is the managers'. */
  readonly mustBeManager: boolean;
}): Promise<ServerIdentity> {
  const { managers, token } = options;
  const parsed = parseJoinToken(token);
  if (parsed === undefined) {
    const remedy = "give the whole SWMTKN-1-... text that `swarmctl cluster inspect default` shows";
    throw new SwarmdError("join-token-invalid", `--join-token is not a join token: ${remedy}`);
  }
  if (parsed.isFips) {
    const message = "node is not FIPS-enabled but cluster requires FIPS";
    throw new SwarmdError("fips-required", message);
  }
  try {
    const root = await managers.ask(fetchRoot);
    if (root.digest !== parsed.digest) {
      const message = `the manager at ${managers.current} has another root certificate than the join token names: the token belongs to another swarm, or somebody is in between; check --join-addr and --join-token`;
      throw new SwarmdError("root-mismatch", message);
    }
    return await enter({ ...options, rootPem: root.pem });
  } catch (error) {
    if (!(error instanceof RpcError)) throw error;
    throw joinError(error, managers.current);
  }
}

/** A swarm's root certificate as somebody claims it to be. */
export interface ClaimedRoot {
  readonly pem: string;
  /** As in join tokens. */
  readonly digest: string;
}

/** Whoever answers is not verified: the digest has to be known from elsewhere, or taken on trust. */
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

/** What every manager, SwarmKit's too, says of a secret that is not its swarm's. */
const badToken = "A valid join token is necessary to join this cluster";

/** What a user is told when a manager refuses, or cannot be reached. */
export function joinError(error: RpcError, address: string): SwarmdError {
  let reason = error.message;
  if (isWrongTime(error)) {
    reason +=
      ": set this machine's clock, or, if the swarm's managers had a wrong one, set theirs and run " +
      "`swarmctl cluster update default --rotate-ca` there";
  } else if (error.code === "unavailable") {
    reason = `nothing answers there (${reason}): check --join-addr and that a manager is up`;
  } else if (reason === badToken) {
    reason += "; the swarm's tokens are shown by `swarmctl cluster inspect default`";
  }
  return new SwarmdError("join-failed", `cannot join the swarm at ${address}: ${reason}`, {
    cause: error,
  });
}
