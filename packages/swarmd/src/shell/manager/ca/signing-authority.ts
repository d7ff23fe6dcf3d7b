// The CA that currently issues certificates, according to the cluster object.
import { createPrivateKey, type KeyObject } from "node:crypto";
import type { Cluster, Node } from "@swarmkit/proto/types";
import { fromDuration } from "@swarmkit/spec";
import { toCertificateRole } from "../../../core/ca/certificates.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { signingUrlsOf } from "../../../core/model/external-authorities.ts";
import { signingRootOf } from "../../../core/model/root-certificate.ts";
import { toText } from "../../base/bytes-to-text.ts";
import { isIssuedUnder } from "../../tls/certificate-chain.ts";
import type { ServerIdentity } from "../../tls/server-identity.ts";
import { type Authority, issueLeaf, rootCommonName } from "../../tls/x509.ts";
import { requestSignature, type SignatureOutcome } from "./external-authority.ts";

/** SwarmKit's default and minimum validity periods for node certificates. */
const defaultValidityMs = 90 * 24 * 3_600_000;
const validityMsMin = 3_600_000;

export class SigningAuthority {
  readonly #cluster: Cluster;
  readonly #own: Authority | undefined;
  /** External CAs for the same root. They take precedence over the local key, as in SwarmKit. */
  readonly urls: readonly string[];

  constructor(cluster: Cluster) {
    const { rootCa } = cluster;
    const keyPem = rootCa.rootRotation?.caKey ?? rootCa.caKey;
    this.#cluster = cluster;
    this.urls = signingUrlsOf(cluster);
    this.#own =
      keyPem.length === 0
        ? undefined
        : {
            certificatePem: toText(signingRootOf(rootCa)),
            key: createPrivateKey(Buffer.from(keyPem)),
          };
  }

  /** Whether managers sign certificates themselves. */
  get isLocal(): boolean {
    return this.urls.length === 0 && this.#own !== undefined;
  }

  /**
   * Issues a node's certificate with the swarm's own key. Requires `isLocal`. Uses the node's current role and not the
   * one stored with the request, because the node may have been demoted since.
   */
  issue(node: Node, publicKey: KeyObject, nowMs: Millis): Uint8Array {
    const { id: organization, spec } = this.#cluster;
    if (this.#own === undefined) throw new Error("the swarm does not hold the CA key");
    const validity = spec.caConfig.nodeCertExpiry;
    const validityMs = validity === undefined ? 0 : fromDuration(validity);
    const leaf = issueLeaf({
      authority: this.#own,
      publicKey,
      subject: { nodeId: node.id, role: toCertificateRole(node.role), organization },
      nowMs,
      // A value below the minimum falls back to the default, as in SwarmKit's signing policy.
      validityMs: validityMs >= validityMsMin ? validityMs : defaultValidityMs,
    });
    return this.#withIntermediates(leaf);
  }

  /** Requests a node's certificate from an external CA, which chooses the validity period. */
  async ask(node: Node, identity: ServerIdentity): Promise<SignatureOutcome> {
    const role = toCertificateRole(node.role);
    const { rootCa, id: organization } = this.#cluster;
    const order = {
      certificateRequestPem: toText(node.certificate.csr),
      hosts: [role, node.id, ...(role === "swarm-manager" ? [rootCommonName] : [])],
      subject: { commonName: node.id, names: [{ O: organization, OU: role }] },
      profile: "",
      extensions: [],
    };
    // During a rotation, the external CA's TLS certificate may come from either root.
    const rootPem = toText(rootCa.caCert) + toText(rootCa.rootRotation?.caCert ?? new Uint8Array());
    const outcome = await requestSignature(this.urls, order, { ...identity, rootPem });
    if (outcome.kind !== "signed") return outcome;
    const certificatePem = toText(this.#withIntermediates(outcome.certificatePem));
    if (isIssuedUnder(certificatePem, toText(rootCa.caCert)))
      return { kind: "signed", certificatePem };
    const reason =
      "the external CA issued a certificate that does not chain to the swarm's CA; see `swarmctl cluster update --external-ca`";
    return { kind: "unavailable", reason };
  }

  /**
   * Appends the cross-signed certificate, which nodes that still trust the old CA need in order to verify the new one.
   */
  #withIntermediates(leafPem: string): Uint8Array {
    const { rootRotation } = this.#cluster.rootCa;
    const others = toText(rootRotation?.crossSignedCaCert ?? new Uint8Array());
    return Buffer.from(`${leafPem.trimEnd()}\n${others}`);
  }
}
