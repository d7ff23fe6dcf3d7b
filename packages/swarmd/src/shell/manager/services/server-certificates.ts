// The certificates that the users' listener presents. Docker's clients verify the name or address that they dialed,
// which a node certificate does not contain, so each is issued on demand for the name that the client asks for. Their
// key exists only in this process.
import { constants, createPrivateKey as readPrivateKey } from "node:crypto";
import { createSecureContext, type SecureContext } from "node:tls";
import { usersServerRole } from "@swarmkit/spec/access";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { listRetiredRoots } from "../../../core/ca/retired-roots.ts";
import { setNewest } from "../../../core/lib/keyed.ts";
import { signingRootOf } from "../../../core/model/root-certificate.ts";
import type { ReadView } from "../../../core/store/types.ts";
import { toText } from "../../base/bytes-to-text.ts";
import type { NodeIdentity } from "../../identity/node-identity.ts";
import { splitPem } from "../../tls/certificate-chain.ts";
import { createPrivateKey, issueServerLeaf } from "../../tls/x509.ts";

const cachedMax = 64;
const dayMs = 86_400_000;
/** Certificates are replaced daily. The rest is for clients whose clock is ahead. */
const validityMs = 30 * dayMs;
/** A resumed session would not prove that the client holds its key, and a client is identified only once. */
const secureOptions = constants.SSL_OP_NO_TICKET | constants.SSL_OP_NO_RENEGOTIATION;
/** Nodes verify each other by these names. */
const nodeNames = /^swarm-(?:manager|worker|ca)$/i;

export class ServerCertificates {
  readonly #view: () => ReadView;
  readonly #identity: () => NodeIdentity;
  readonly #ownNames: readonly string[];
  readonly #key = createPrivateKey();
  readonly #contexts = new Map<string, SecureContext>();
  /** What the cached contexts were made from. */
  #sources: readonly unknown[] = [];

  /** Every certificate has `ownNames`, because a client that dials an IP address does not say which. */
  constructor(view: () => ReadView, identity: () => NodeIdentity, ownNames: readonly string[]) {
    this.#view = view;
    this.#identity = identity;
    this.#ownNames = ownNames;
  }

  /** `name` is a DNS name or an IP address, and may come from an unknown client. */
  contextFor(name: string): SecureContext {
    const day = Math.floor(Date.now() / dayMs);
    const sources = [findCluster(this.#view())?.rootCa, this.#identity(), day];
    if (sources.some((source, index) => source !== this.#sources[index])) this.#contexts.clear();
    this.#sources = sources;
    const asked = /^[\w.:-]{1,253}$/.test(name) && !nodeNames.test(name) ? [name] : [];
    const key = asked.join();
    const context = this.#contexts.get(key) ?? this.#create([...asked, ...this.#ownNames]);
    setNewest(this.#contexts, key, context, cachedMax);
    return context;
  }

  #create(names: readonly string[]): SecureContext {
    const { certificatePem, keyPem } = this.#issue(names) ?? this.#identity();
    const links = listRetiredRoots(this.#view()).map(({ crossSigned }) => crossSigned);
    const chain = new Set([certificatePem, ...links].flatMap(splitPem));
    return createSecureContext({
      cert: [...chain].join("\n"),
      key: keyPem,
      // If the server names any CA, Docker's clients send no certificate.
      ca: [],
      minVersion: "TLSv1.2",
      sessionIdContext: "swarmd-users",
      secureOptions,
    });
  }

  /** Returns undefined if only an external CA has the root's key, or if the store is still empty. */
  #issue(names: readonly string[]): { certificatePem: string; keyPem: string } | undefined {
    const rootCa = findCluster(this.#view())?.rootCa;
    const rootKey = rootCa?.rootRotation?.caKey ?? rootCa?.caKey;
    if (rootCa === undefined || !rootKey?.length) return undefined;
    const { nodeId, organization } = this.#identity();
    const leaf = issueServerLeaf(
      {
        authority: {
          certificatePem: toText(signingRootOf(rootCa)),
          key: readPrivateKey(Buffer.from(rootKey)),
        },
        publicKey: this.#key,
        subject: { nodeId, organization, role: usersServerRole },
        nowMs: Date.now(),
        validityMs,
      },
      [...new Set(names)],
    );
    return {
      certificatePem: leaf + toText(rootCa.rootRotation?.crossSignedCaCert ?? new Uint8Array()),
      keyPem: this.#key.export({ type: "pkcs8", format: "pem" }).toString(),
    };
  }
}
