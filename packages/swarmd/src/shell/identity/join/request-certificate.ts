// The step shared by joining and renewal: generates a key, which never leaves this host, and obtains a certificate for
// it from the leader.
import { type KeyObject, createPrivateKey as readPrivateKey } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { services } from "@swarmkit/proto";
import type { NodeSpecAvailability } from "@swarmkit/proto/types";
import { SwarmdError } from "../../base/errors.ts";
import { RpcError } from "../../grpc/rpc-error.ts";
import { exportKey } from "../../tls/export-key.ts";
import { createCertificateRequest, createPrivateKey } from "../../tls/x509.ts";
import type { NodeIdentity } from "../node-identity.ts";
import type { RoundRobinClient } from "./round-robin-client.ts";

/** Timeout of one call, in milliseconds. The same as in SwarmKit. */
export const callTimeoutMs = 5000;
/**
 * Timeout of a call that must first connect, in milliseconds. When many nodes join at once, the manager responds
 * slowly, and early retries would only add load.
 */
export const firstCallTimeoutMs = 20_000;
/**
 * Time allowed for submitting the request, and again for receiving the certificate. The managers may have to elect a
 * leader.
 */
const certificateTimeoutMs = 60_000;
/** Delay between retries, in milliseconds. */
const retryDelayMs = 500;

export interface CertificateOrder {
  readonly client: RoundRobinClient;
  /** Empty if the node authenticates with its certificate. */
  readonly token: string;
  readonly role: "MANAGER" | "WORKER";
  readonly availability: NodeSpecAvailability;
}

export interface RequestKey {
  readonly key: KeyObject;
  readonly csr: string;
}

export function createRequestKey(): RequestKey {
  const key = createPrivateKey();
  return { key, csr: createCertificateRequest(key) };
}

/** Rejects with an `RpcError`, or with `join-refused` if the CA does not sign the certificate. */
export async function requestCertificate(
  order: CertificateOrder,
  { key, csr: csrPem }: RequestKey = createRequestKey(),
): Promise<{ readonly certificatePem: string; readonly keyPem: string }> {
  const { client, role, token, availability } = order;
  const csr = Buffer.from(csrPem);
  const request = { role, csr, token, availability };
  const { IssueNodeCertificate } = services.NodeCA;
  const issue = () => client.call(IssueNodeCertificate, request, { timeoutMs: firstCallTimeoutMs });
  // The request may have been accepted and its response lost, and retrying with a new key would create a second node. A
  // renewing node is already known, so it tries another manager instead.
  const giveUpAt = performance.now() + certificateTimeoutMs;
  const { nodeId } = token === "" ? await issue() : await untilAnswered(issue, giveUpAt);
  const certificate = await awaitSignature(client, nodeId, csr);
  const keyPem = exportKey(key);
  return { certificatePem: Buffer.from(certificate).toString("utf8"), keyPem };
}

/** Requests a new certificate for the key of an expired one, which cannot be used for authentication. */
export async function requestForExpired(
  client: RoundRobinClient,
  { certificatePem, keyPem, nodeId }: NodeIdentity,
): Promise<{ readonly certificatePem: string; readonly keyPem: string }> {
  const csr = Buffer.from(createCertificateRequest(readPrivateKey(keyPem)));
  const request = { certificate: Buffer.from(certificatePem), csr };
  const { RenewExpired } = services.Admission;
  await client.call(RenewExpired, request, { timeoutMs: callTimeoutMs });
  const certificate = await awaitSignature(client, nodeId, csr);
  return { certificatePem: Buffer.from(certificate).toString("utf8"), keyPem };
}

/** Polls until a certificate is issued for this CSR. The node object may still hold one for an earlier CSR. */
async function awaitSignature(
  client: RoundRobinClient,
  nodeId: string,
  csr: Buffer,
): Promise<Uint8Array> {
  const giveUpAt = performance.now() + certificateTimeoutMs;
  const { NodeCertificateStatus } = services.NodeCA;
  const ask = () => client.call(NodeCertificateStatus, { nodeId }, { timeoutMs: callTimeoutMs });
  for (;;) {
    const { certificate, status } = await untilAnswered(ask, giveUpAt);
    const isOurs = certificate !== undefined && csr.equals(certificate.csr);
    if (isOurs && status?.state === "FAILED") {
      const message = `the manager at ${client.address} refused to issue a certificate: ${status.err}`;
      throw new SwarmdError("join-refused", message);
    }
    if (isOurs && certificate.certificate.length > 0) return certificate.certificate;
    if (performance.now() >= giveUpAt) {
      const message = `timed out waiting for the manager at ${client.address} to sign a certificate: check its log`;
      throw new SwarmdError("join-refused", message);
    }
    await delay(retryDelayMs);
  }
}

/** Retries a call while it fails with a transient error, such as a leader change. */
async function untilAnswered<Answer>(
  call: () => Promise<Answer>,
  giveUpAt: number,
): Promise<Answer> {
  for (;;) {
    try {
      return await call();
    } catch (error) {
      const isTransient = error instanceof RpcError && transient.has(error.code);
      if (!isTransient || performance.now() >= giveUpAt) throw error;
    }
    await delay(retryDelayMs);
  }
}

/** Transient error codes. */
const transient: ReadonlySet<string> = new Set(["unavailable", "aborted", "resource-exhausted"]);
