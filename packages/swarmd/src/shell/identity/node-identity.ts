// Reads and writes a node's certificate files, which preserve its identity across restarts.

import { createPublicKey, createPrivateKey as readPrivateKey, X509Certificate } from "node:crypto";
import { rename } from "node:fs/promises";
import { join } from "node:path";
import type { CertificateRole } from "../../core/ca/authorize.ts";
import type { CertificateDetails } from "../../core/ca/expired-certificate.ts";
import type { CertificateFacts } from "../../core/ca/renewal.ts";
import type { UnlockKey } from "../../core/model/unlock-key.ts";
import { atomicWrite, readFileIfAny, syncDirectory } from "../base/atomic-file.ts";
import { toText } from "../base/bytes-to-text.ts";
import { SwarmdError } from "../base/errors.ts";
import { isIssuedUnder, splitPem } from "../tls/certificate-chain.ts";
import { readNames, readSubject } from "../tls/certificate-fields.ts";
import type { ServerIdentity } from "../tls/server-identity.ts";
import { KeyStore } from "./keys/key-store.ts";
import type { StatePaths } from "./state-dir/state-paths.ts";

const publicFileMode = 0o644;

/** This node's identity and the credentials that prove it. */
export interface NodeIdentity extends ServerIdentity {
  readonly nodeId: string;
  readonly role: CertificateRole;
  /** The cluster ID. */
  readonly organization: string;
}

/** Reads a node's identity from its certificate. Throws `identity-invalid`. */
export function toNodeIdentity(files: ServerIdentity, source: string): NodeIdentity {
  const { CN: nodeId, O: organization, OU: role } = readNames(parse(files.certificatePem, source));
  if (nodeId === undefined || organization === undefined) {
    throw damaged(source, "its subject is missing a node ID or a swarm ID");
  }
  if (role !== "swarm-manager" && role !== "swarm-worker") {
    throw damaged(source, `its role "${role ?? ""}" is unknown`);
  }
  return { ...files, nodeId, role, organization };
}

/** A node's identity and the key store shared by all its components. */
export interface NodeCredentials {
  readonly identity: NodeIdentity;
  readonly keys: KeyStore;
}

/**
 * Loads the credentials from the state directory, even if the certificate has expired. Returns undefined if the node
 * has never joined a swarm. Rejects with `identity-invalid` or `key-file-invalid` if the files are corrupt or do not
 * match, or with `node-locked`.
 */
export async function loadNodeCredentials(
  paths: StatePaths,
  unlockKey?: Uint8Array | undefined,
): Promise<NodeCredentials | undefined> {
  const [root, certificate, pending, keys] = await Promise.all([
    readFileIfAny(paths.rootCertificate),
    readFileIfAny(paths.nodeCertificate),
    readFileIfAny(pendingCertificatePath(paths)),
    KeyStore.open(paths.nodeKey, unlockKey),
  ]);
  // As in SwarmKit, an incomplete set of files is ignored. A crash while joining can leave one behind.
  if (root === undefined || keys === undefined) return undefined;
  const keyPem = keys.privateKeyPem;
  // A crash occurred after the key was written but before its certificate was moved into place.
  const isPendingDue = pending !== undefined && belongsToKey(toText(pending), keyPem);
  if (isPendingDue) await promotePending(paths);
  const own = isPendingDue ? pending : certificate;
  if (own === undefined) return undefined;
  const files = { rootPem: toText(root), certificatePem: toText(own), keyPem };
  const identity = toNodeIdentity(files, paths.nodeCertificate);
  verify(identity, paths);
  return { identity, keys };
}

/**
 * Writes the files of a node that has just joined, encrypting the key if an unlock key is given. A crash partway
 * through leaves an incomplete set, which is ignored on the next start.
 */
export async function createNodeCredentials(
  paths: StatePaths,
  identity: NodeIdentity,
  unlockKey?: UnlockKey | undefined,
): Promise<NodeCredentials> {
  await saveRootCertificate(paths, identity.rootPem);
  const keys = await KeyStore.create(paths.nodeKey, identity.keyPem, unlockKey);
  await atomicWrite(paths.nodeCertificate, identity.certificatePem, publicFileMode);
  return { identity, keys };
}

/**
 * Replaces the certificate and its key. The new certificate is staged next to the old one until its key is saved, so a
 * crash at any point leaves a certificate that matches the key (swarmkit ca/keyreadwriter.go).
 */
export async function saveRenewal(
  paths: StatePaths,
  { identity, keys }: NodeCredentials,
): Promise<void> {
  await atomicWrite(pendingCertificatePath(paths), identity.certificatePem, publicFileMode);
  await keys.savePrivateKey(identity.keyPem);
  await promotePending(paths);
}

/** Replaces the CA certificate. The node's own certificate must be valid under the new one. */
export async function saveRootCertificate(paths: StatePaths, rootPem: string): Promise<void> {
  await atomicWrite(paths.rootCertificate, rootPem, publicFileMode);
}

/** Returns why the certificate is unusable for this node, or undefined if it is usable. */
export function findFlaw(identity: ServerIdentity, nowMs: number): string | undefined {
  if (!belongsToKey(identity.certificatePem, identity.keyPem))
    return "it was issued for a different key";
  if (!isIssuedUnder(identity.certificatePem, identity.rootPem)) {
    return "it was not issued by this swarm's CA";
  }
  const { validToDate } = new X509Certificate(identity.certificatePem);
  return validToDate.getTime() <= nowMs ? `it expired at ${validToDate.toISOString()}` : undefined;
}

/**
 * Returns the subject and public key of the certificate's issuer, which the node reports to managers. During a CA
 * rotation the issuer is an intermediate, not the root.
 */
export function readIssuerOf({ certificatePem, rootPem }: ServerIdentity): {
  readonly name: Uint8Array;
  readonly publicKey: Uint8Array;
} {
  const [own = "", ...others] = splitPem(certificatePem);
  const certificate = new X509Certificate(own);
  const issuer = [...others, ...splitPem(rootPem)].find((pem) =>
    certificate.verify(new X509Certificate(pem).publicKey),
  );
  return readSubject(issuer ?? rootPem);
}

/** Returns the certificate fields that determine the renewal schedule. */
export function readCertificateFacts({ certificatePem, role }: NodeIdentity): CertificateFacts {
  const { validFromDate, validToDate } = new X509Certificate(certificatePem);
  return {
    role: role === "swarm-manager" ? "MANAGER" : "WORKER",
    notBefore: validFromDate.getTime(),
    notAfter: validToDate.getTime(),
  };
}

/** Returns a certificate's expiry time, or undefined if the bytes are not a node certificate. */
export function findCertificateExpiry(certificatePem: Uint8Array): number | undefined {
  return readCertificateDetails(certificatePem)?.notAfter;
}

/** Parses a node certificate, or returns undefined if the bytes are not one. */
export function readCertificateDetails(bytes: Uint8Array): CertificateDetails | undefined {
  if (bytes.length === 0) return undefined;
  const certificatePem = toText(bytes);
  try {
    const files = { certificatePem, keyPem: "", rootPem: "" };
    const { nodeId, organization } = toNodeIdentity(files, "the certificate");
    const { publicKey, validFromDate, validToDate } = new X509Certificate(certificatePem);
    return {
      nodeId,
      organization,
      notBefore: validFromDate.getTime(),
      notAfter: validToDate.getTime(),
      publicKey: publicKey.export({ type: "spki", format: "der" }),
    };
  } catch {
    // A node object may hold a certificate from an older or external CA, and an unauthenticated peer may send anything.
    return undefined;
  }
}

/** Where a new certificate is staged until its key is saved. The file name is SwarmKit's. */
function pendingCertificatePath(paths: StatePaths): string {
  return join(paths.certificates, ".swarm-node.crt");
}

async function promotePending(paths: StatePaths): Promise<void> {
  await rename(pendingCertificatePath(paths), paths.nodeCertificate);
  await syncDirectory(paths.certificates);
}

function verify(identity: NodeIdentity, paths: StatePaths): void {
  const certificate = parse(identity.certificatePem, paths.nodeCertificate);
  const [root = ""] = splitPem(identity.rootPem);
  parse(root, paths.rootCertificate);
  const publicKey = createPublicKey(readKey(identity.keyPem, paths.nodeKey));
  if (!certificate.publicKey.equals(publicKey)) {
    throw damaged(paths.nodeCertificate, `it does not match the key in ${paths.nodeKey}`);
  }
  if (!isIssuedUnder(identity.certificatePem, identity.rootPem)) {
    throw damaged(paths.nodeCertificate, `it was not issued by ${paths.rootCertificate}`);
  }
}

function belongsToKey(certificatePem: string, keyPem: string): boolean {
  try {
    const { publicKey } = new X509Certificate(certificatePem);
    return publicKey.equals(createPublicKey(readPrivateKey(keyPem)));
  } catch {
    return false;
  }
}

function parse(pem: string, path: string): X509Certificate {
  try {
    return new X509Certificate(pem);
  } catch (error) {
    throw damaged(path, "it contains no X.509 certificate", error);
  }
}

function readKey(pem: string, path: string): ReturnType<typeof readPrivateKey> {
  try {
    return readPrivateKey(pem);
  } catch {
    // OpenSSL's error is dropped: it does not help users, and it could contain key material.
    throw damaged(path, "it contains no private key");
  }
}

function damaged(path: string, what: string, cause?: unknown): SwarmdError {
  const remedy =
    "restore it from a backup, or remove the node from the swarm and rejoin it with an empty state directory";
  return new SwarmdError("identity-invalid", `cannot use ${path}: ${what}; ${remedy}`, { cause });
}
