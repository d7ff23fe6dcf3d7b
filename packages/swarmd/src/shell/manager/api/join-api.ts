// The requests allowed from hosts without a valid certificate, independent of the protocol. Served by the leader.
import type { KeyObject } from "node:crypto";
import type {
  ApplyRequest,
  ApplyResponse,
  RenewExpiredRequest,
  RenewExpiredResponse,
} from "@swarmkit/proto/types";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { type ApplicationContext, applyForMembership } from "../../../core/ca/admission.ts";
import type { Caller } from "../../../core/ca/authorize.ts";
import { csrBytesMax } from "../../../core/ca/certificates.ts";
import { type CertificateDetails, renewExpired } from "../../../core/ca/expired-certificate.ts";
import { signerStarting } from "../../../core/ca/refusals.ts";
import { type Outcome, refuse, succeed } from "../../../core/lib/outcome.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { Logger } from "../../base/log.ts";
import { hostOfPeer } from "../../base/net/address.ts";
import { hashOf } from "../../identity/join/hash.ts";
import { readCertificateDetails } from "../../identity/node-identity.ts";
import { isIssuedUnder } from "../../tls/certificate-chain.ts";
import { readCertificateRequest } from "../../tls/x509.ts";
import type { StoreClient } from "../store/store-client.ts";

/** Maximum size of a certificate, including its intermediates. */
const certificateBytesMax = 32_768;

export interface JoinApiOptions {
  readonly log: Logger;
  readonly store: StoreClient;
  context(): ApplicationContext;
  /** The wall clock, against which certificates are validated. */
  wallNow(): Millis;
}

export class JoinApi {
  readonly #options: JoinApiOptions;

  constructor(options: JoinApiOptions) {
    this.#options = options;
  }

  /** Handles a request to join from a host without a join token. */
  async apply(
    { csr, nodeId, wantsManager }: ApplyRequest,
    { address }: Caller,
  ): Promise<Outcome<ApplyResponse>> {
    const { context, log, store } = this.#options;
    const key = checkRequest(csr);
    if (!key.ok) return key;
    const host = hostOfPeer(address);
    const application = { csr, nodeId, wantsManager, host };
    const applicant = await store.write((transaction) =>
      applyForMembership(application, transaction, context()),
    );
    if (!applicant.ok) return applicant;
    const { nodeId: node, state } = applicant.value;
    const facts = { node, address: host, fingerprint: hashOf(csr) };
    if (state === "accepted") {
      log.warn("accepted a worker automatically, without a token or approval", facts);
    } else if (state === "pending") {
      log.info(
        "a host is asking to join; run `swarmctl node accept` or `swarmctl node reject`",
        facts,
      );
    }
    return succeed({ nodeId: node });
  }

  /** Handles a renewal request from a node whose certificate expired while it was down. */
  async renewExpired({
    certificate,
    csr,
  }: RenewExpiredRequest): Promise<Outcome<RenewExpiredResponse>> {
    const { log, store, wallNow } = this.#options;
    const old = this.#verify(certificate, csr);
    if (!old.ok) return old;
    const context = { now: wallNow(), readCertificate: readCertificateDetails };
    const renewal = await store.write((transaction) =>
      renewExpired(old.value, csr, transaction, context),
    );
    if (!renewal.ok) return renewal;
    const { nodeId: node, notAfter } = old.value;
    const expiredAt = new Date(notAfter).toISOString();
    log.info("renewing the certificate of a node that was down when it expired", {
      node,
      expiredAt,
    });
    return succeed({});
  }

  /** Verifies that an expired certificate was issued by this swarm and that the CSR uses its key. */
  #verify(certificate: Uint8Array, csr: Uint8Array): Outcome<CertificateDetails> {
    const key = checkRequest(csr);
    if (!key.ok) return key;
    const cluster = findCluster(this.#options.store.view());
    if (cluster === undefined) return signerStarting;
    const pem = Buffer.from(certificate).toString("utf8");
    const rootPem = Buffer.from(cluster.rootCa.caCert).toString("utf8");
    const isOwn = certificate.length <= certificateBytesMax && isIssuedUnder(pem, rootPem);
    const details = isOwn ? readCertificateDetails(certificate) : undefined;
    if (details === undefined) {
      return refuse("permission-denied", "the certificate was not issued by this swarm's CA");
    }
    const publicKey = key.value.export({ type: "spki", format: "der" });
    if (publicKey.equals(details.publicKey)) return succeed(details);
    return refuse("permission-denied", "the key in the request does not match the certificate");
  }
}

/** Returns the public key of a CSR. A CSR that cannot be signed is rejected before it is stored. */
function checkRequest(csr: Uint8Array): Outcome<KeyObject> {
  const key =
    csr.length <= csrBytesMax
      ? readCertificateRequest(Buffer.from(csr).toString("utf8"))
      : undefined;
  if (key === undefined) return refuse("invalid-argument", "the request is not a valid CSR");
  return succeed(key);
}
