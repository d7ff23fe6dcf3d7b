// The part that joining and renewing have in common: a new key, which never leaves this machine, and a
// certificate for it from whichever manager leads.
import { createPrivateKey as readPrivateKey } from "node:crypto";
import { services } from "@swarmkit/proto";
import type { NodeSpecAvailability } from "@swarmkit/proto/types";
import { SwarmdError } from "../../base/errors.ts";
import { RpcError } from "../../grpc/rpc-error.ts";
import { createCertificateRequest, createPrivateKey } from "../../tls/x509.ts";
import type { NodeIdentity } from "../node-identity.ts";
import type { TurningClient } from "./turning-client.ts";

/** One call, in milliseconds; SwarmKit allows the same. */
export const callTimeoutMs = 5000;
/**
 * A call that has to wait for its connection, in milliseconds. When a whole swarm joins at once, a manager takes
 * its time for each, and to give up and ask again makes it worse.
 */
export const firstCallTimeoutMs = 20_000;
/** How long it may take to ask for a certificate, and again to get it: the managers may have to elect a leader. */
const certificateTimeoutMs = 60_000;
/** Between questions that could not be answered, in milliseconds. */
const retryDelayMs = 500;

export interface CertificateOrder {
  readonly client: TurningClient;
  /** Empty when the node's certificate says who asks. */
  readonly token: string;
  readonly role: "MANAGER" | "WORKER";
  readonly availability: NodeSpecAvailability;
}

/** Rejects with an `RpcError`, or with `join-refused` when the authority does not sign. */
export async function requestCertificate(
  order: CertificateOrder,
): Promise<{ readonly certificatePem: string; readonly keyPem: string }> {
  const { client, role, token, availability } = order;
  const key = createPrivateKey();
  const csr = Buffer.from(createCertificateRequest(key));
  const request = { role, csr, token, availability };
  const { IssueNodeCertificate } = services.NodeCA;
  const issue = () => client.call(IssueNodeCertificate, request, { timeoutMs: firstCallTimeoutMs });
  // The request may have been taken and its answer lost: with another key it would make a second node. Who
  // renews is known, and asks another manager instead.
  const giveUpAt = performance.now() + certificateTimeoutMs;
  const { nodeId } = token === "" ? await issue() : await untilAnswered(issue, giveUpAt);
  const certificate = await awaitSignature(client, nodeId, csr);
  const keyPem = key.export({ type: "pkcs8", format: "pem" }).toString();
  return { certificatePem: Buffer.from(certificate).toString("utf8"), keyPem };
}

/** A new certificate for the key of one that has expired, and thus counts as none. */
export async function requestForExpired(
  client: TurningClient,
  { certificatePem, keyPem, nodeId }: NodeIdentity,
): Promise<{ readonly certificatePem: string; readonly keyPem: string }> {
  const csr = Buffer.from(createCertificateRequest(readPrivateKey(keyPem)));
  const request = { certificate: Buffer.from(certificatePem), csr };
  const { RenewExpired } = services.Admission;
  await client.call(RenewExpired, request, { timeoutMs: callTimeoutMs });
  const certificate = await awaitSignature(client, nodeId, csr);
  return { certificatePem: Buffer.from(certificate).toString("utf8"), keyPem };
}

/** Asks until there is a certificate for our own request: it may have replaced another one's. */
async function awaitSignature(
  client: TurningClient,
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
      const message = `the manager at ${client.address} refused a certificate: ${status.err}`;
      throw new SwarmdError("join-refused", message);
    }
    if (isOurs && certificate.certificate.length > 0) return certificate.certificate;
    if (performance.now() >= giveUpAt) {
      const message = `the manager at ${client.address} did not sign a certificate in time: see its log`;
      throw new SwarmdError("join-refused", message);
    }
    await pause();
  }
}

/** Makes a call again as long as it is refused for a reason that passes: the leader may be another one by now. */
async function untilAnswered<Answer>(
  call: () => Promise<Answer>,
  giveUpAt: number,
): Promise<Answer> {
  for (;;) {
    try {
      return await call();
    } catch (error) {
      const isPassing = error instanceof RpcError && passing.has(error.code);
      if (!isPassing || performance.now() >= giveUpAt) throw error;
    }
    await pause();
  }
}

/** Refusals that the next attempt may not meet. */
const passing: ReadonlySet<string> = new Set(["unavailable", "aborted", "resource-exhausted"]);

function pause(): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, retryDelayMs));
}
