// Joins a swarm with a token: fetches the CA certificate, verifies it against the token's digest, and requests a
// certificate for a key that never leaves this host.
import { createHash, createPrivateKey as readPrivateKey } from "node:crypto";
import { rm } from "node:fs/promises";
import { services } from "@swarmkit/proto";
import { formatRootDigest, parseJoinToken } from "../../../core/ca/join-token.ts";
import { spentTokenRemedy } from "../../../core/ca/refusals.ts";
import { atomicWrite, readFileIfAny } from "../../base/atomic-file.ts";
import { SwarmdError } from "../../base/errors.ts";
import { fieldOf, parseObject } from "../../base/json-fields.ts";
import { callOnce } from "../../grpc/client/client.ts";
import { RpcError } from "../../grpc/rpc-error.ts";
import type { ServerIdentity } from "../../tls/server-identity.ts";
import { isWrongTime, type JoinAddresses } from "./join-addresses.ts";
import {
  createRequestKey,
  firstCallTimeoutMs,
  type RequestKey,
  requestCertificate,
} from "./request-certificate.ts";
import { JoinClient } from "./round-robin-client.ts";

const secretFileMode = 0o600;

interface JoinOptions {
  readonly managers: JoinAddresses;
  readonly token: string;
  /** If true, the request is rejected unless the token is a manager token. */
  readonly mustBeManager: boolean;
  /** Where to keep the key, so that the join can resume after a crash. */
  readonly keyFile?: string;
}

/** Obtains a certificate from any of the managers using a join token. */
export async function joinSwarm(options: JoinOptions): Promise<ServerIdentity> {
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
    return await enter(options, await findRoot(managers, parsed.digest));
  } catch (error) {
    if (!(error instanceof RpcError)) throw error;
    throw joinError(error, managers.current);
  }
}

/** Tries every address, because that of a former manager may now belong to another swarm or program. */
async function findRoot(managers: JoinAddresses, digest: string): Promise<string> {
  let failure: SwarmdError | undefined;
  for (let left = managers.count; left > 0; left -= 1) {
    try {
      const root = await fetchRoot(managers.current);
      if (root.digest === digest) return root.pem;
      const message = `the CA certificate of the manager at ${managers.current} does not match the join token: the token belongs to another swarm or predates a CA rotation, or the connection is being intercepted; check --join-addr and --join-token`;
      failure = new SwarmdError("root-mismatch", message);
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      failure ??= joinError(error, managers.current);
    }
    managers.advance();
  }
  throw failure;
}

/** A CA certificate that has not been verified yet. */
export interface ClaimedRoot {
  readonly pem: string;
  /** In join token format. */
  readonly digest: string;
}

/** The server is not verified, so the digest must be checked against a known value or trusted on first use. */
export async function fetchRoot(address: string): Promise<ClaimedRoot> {
  const trust = { kind: "unverified" } as const;
  const options = { address, trust, timeoutMs: firstCallTimeoutMs };
  const { certificate } = await callOnce(services.CA.GetRootCACertificate, {}, options);
  const digest = formatRootDigest(createHash("sha256").update(certificate).digest());
  return { pem: Buffer.from(certificate).toString("utf8"), digest };
}

async function enter(options: JoinOptions, rootPem: string): Promise<ServerIdentity> {
  const { keyFile, managers, token, mustBeManager } = options;
  const key = keyFile === undefined ? undefined : await openJoinKey(keyFile, token);
  const role = mustBeManager ? "MANAGER" : "WORKER";
  const client = new JoinClient(managers, { kind: "swarm", serverName: "swarm-ca", rootPem });
  try {
    const order = { client, token, role, availability: "ACTIVE" } as const;
    return { ...(await requestCertificate(order, key)), rootPem };
  } catch (error) {
    // A refused join leaves the state directory unused.
    const isRefused = error instanceof RpcError && error.code === "invalid-argument";
    if (isRefused && keyFile !== undefined) await rm(keyFile, { force: true });
    throw error;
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
    reason +=
      "; run `swarmctl cluster inspect default` on a manager to see the current tokens. An expiring token also fails while the leader runs Docker or an earlier release";
  }
  // An unknown token is not final: an older leader knows no expiring tokens, but the next leader may.
  const code = reason.endsWith(spentTokenRemedy) ? "join-token-refused" : "join-failed";
  return new SwarmdError(code, `cannot join the swarm at ${address}: ${reason}`, {
    cause: error,
  });
}

/**
 * The key of a join with a token. It is stored until the node has its certificate, because after a crash only the same
 * request can claim the node for which a single-use token was spent. The key is encrypted with the token, so another
 * token starts a new request.
 */
export async function openJoinKey(path: string, token: string): Promise<RequestKey> {
  const bytes = await readFileIfAny(path);
  const saved = bytes && decrypt(bytes, token);
  if (saved !== undefined) return saved;
  const { csr, key } = createRequestKey();
  const keyPem = key.export({
    type: "pkcs8",
    format: "pem",
    cipher: "aes-256-cbc",
    passphrase: token,
  });
  await atomicWrite(path, JSON.stringify({ keyPem, csr }), secretFileMode);
  return { csr, key };
}

function decrypt(bytes: Uint8Array, passphrase: string): RequestKey | undefined {
  const saved = parseObject(Buffer.from(bytes));
  const [csr, key] = [fieldOf(saved, "csr"), fieldOf(saved, "keyPem")];
  if (typeof csr !== "string" || typeof key !== "string") return undefined;
  try {
    return { csr, key: readPrivateKey({ key, passphrase }) };
  } catch {
    return undefined;
  }
}
