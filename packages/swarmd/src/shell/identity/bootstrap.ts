// Initializes a swarm: the first manager creates the root CA and its own certificate.
import { createHash, createPublicKey, randomBytes } from "node:crypto";
import type { ExternalCA } from "@swarmkit/proto/types";
import { formatJoinToken, joinSecretBytes } from "../../core/ca/join-token.ts";
import type { IdSource } from "../../core/lib/ids.ts";
import type { ClusterInit } from "../../core/model/new-cluster.ts";
import { formatRootHash } from "../../core/model/root-certificate.ts";
import { unlockKeyBytes } from "../../core/model/unlock-key.ts";
import { exportKey } from "../tls/export-key.ts";
import { createPrivateKey, createRootAuthority, issueLeaf } from "../tls/x509.ts";
import { type NodeIdentity, toNodeIdentity } from "./node-identity.ts";

/** SwarmKit's default validity of node certificates. */
const certificateValidityMs = 90 * 24 * 3_600_000;

/** A new swarm, which exists only in memory until its cluster object is committed. */
export interface NewSwarm {
  readonly identity: NodeIdentity;
  readonly cluster: ClusterInit;
}

/** The flags that configure a new swarm. */
export interface BootstrapFlags {
  readonly heartbeatTicks: number;
  readonly electionTicks: number;
  /**
   * Whether managers are locked. This manager's key file is encrypted only once the cluster object is committed, so
   * that the unlock key is never required before it can be retrieved.
   */
  readonly autolock?: boolean;
  readonly autoAcceptsWorkers?: boolean;
  readonly addressPools?: ClusterInit["addressPools"];
  readonly externalCas?: readonly ExternalCA[];
}

/** Creates a new swarm with this node as its first manager. */
export function bootstrapSwarm(
  options: BootstrapFlags & { readonly ids: IdSource; readonly nowMs: number },
): NewSwarm {
  const { ids, nowMs } = options;
  const authority = createRootAuthority(nowMs);
  const key = createPrivateKey();
  const organization = ids();
  const subject = { nodeId: ids(), role: "swarm-manager", organization };
  const certificatePem = issueLeaf({
    authority,
    publicKey: createPublicKey(key),
    subject,
    nowMs,
    validityMs: certificateValidityMs,
  });
  const keyPem = exportKey(key);
  const rootPem = authority.certificatePem;
  const identity = toNodeIdentity({ certificatePem, keyPem, rootPem }, "the new certificate");
  const rootKeyPem = Buffer.from(exportKey(authority.key));
  return { identity, cluster: bootstrapCluster(identity, rootKeyPem, options) };
}

/**
 * Builds the cluster object for the swarm that an identity belongs to. Without the root key, the identity was issued by
 * an external CA, which must also issue all other certificates.
 */
export function bootstrapCluster(
  { organization, rootPem }: NodeIdentity,
  rootKeyPem: Uint8Array,
  flags: BootstrapFlags,
): ClusterInit {
  const { heartbeatTicks, electionTicks, autolock = false } = flags;
  const { autoAcceptsWorkers = false, externalCas = [] } = flags;
  const digest = createHash("sha256").update(rootPem).digest();
  const token = (): string => formatJoinToken(digest, randomBytes(joinSecretBytes));
  return {
    id: organization,
    rootCertificatePem: Buffer.from(rootPem),
    rootKeyPem,
    rootDigest: formatRootHash(digest),
    joinTokens: { worker: token(), manager: token() },
    heartbeatTicks,
    electionTicks,
    autoAcceptsWorkers,
    addressPools: flags.addressPools,
    externalCas,
    unlockKey: autolock ? new Uint8Array(randomBytes(unlockKeyBytes)) : undefined,
  };
}
