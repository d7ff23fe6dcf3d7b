// Signs certificate requests, which are stored in node objects that the leader watches.
//
// With the swarm's own CA key, a request is signed immediately. An external CA is called in the background. While it is
// unavailable, the request stays pending and is retried.
import type { Cluster, Node } from "@swarmkit/proto/types";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { isAwaitingSignature } from "../../../core/ca/certificates.ts";
import { isEqual } from "../../../core/lib/equal.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { Commit } from "../../../core/store/types.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import type { ServerIdentity } from "../../tls/server-identity.ts";
import { readCertificateRequest } from "../../tls/x509.ts";
import type { StoreClient } from "../store/store-client.ts";
import { SigningAuthority } from "./signing-authority.ts";

/** Delay before retrying requests that could not be signed. The same as in SwarmKit. */
export const signingRetryMs: Millis = 10_000;
/** Maximum number of concurrent requests to external CAs. */
const externalRequestsMax = 8;

export interface CertificateSignerOptions {
  readonly store: StoreClient;
  /** Returns the current client certificate for external CAs. */
  readonly identity: () => ServerIdentity;
  readonly clock: Clock;
  /**
   * The wall clock, including adjustments. Other hosts validate certificates against their own clocks, so the monotonic
   * clock, which keeps a wrong date until the process exits, is unsuitable.
   */
  readonly wallNow: () => Millis;
  readonly log: Logger;
}

/** The result of a certificate request. */
type Issuance =
  | { readonly state: "ISSUED"; readonly certificate: Uint8Array }
  | { readonly state: "FAILED"; readonly reason: string };

export class CertificateSigner {
  readonly #options: CertificateSignerOptions;
  #isLeading = false;
  #authority: { readonly cluster: Cluster; readonly value: SigningAuthority } | undefined;
  /** Nodes whose requests are queued for an external CA, in order. */
  readonly #queue = new Set<string>();
  readonly #asking = new Set<string>();
  #cancelRetry: CancelTimer | undefined;

  constructor(options: CertificateSignerOptions) {
    this.#options = options;
  }

  /** Signs all pending requests. Called when this manager becomes the leader. */
  start(): void {
    this.#isLeading = true;
    this.#signAll();
  }

  /** Signs new requests, and retries the pending ones when the cluster object changes. */
  handle(commit: Commit): void {
    for (const event of commit.events) {
      if (event.table === "cluster" && this.#cancelRetry !== undefined) this.#signAll();
      if (event.table !== "node" || event.kind === "remove") continue;
      if (isAwaitingSignature(event.object)) this.#sign(event.object);
    }
  }

  /** Called when leadership is lost. The next leader signs the remaining requests. */
  stop(): void {
    this.#isLeading = false;
    this.#cancelRetry?.();
    this.#cancelRetry = undefined;
    this.#queue.clear();
  }

  #signAll(): void {
    this.#cancelRetry?.();
    this.#cancelRetry = undefined;
    for (const node of this.#options.store.view().find("node", { by: "all" })) {
      if (isAwaitingSignature(node)) this.#sign(node);
    }
  }

  #sign(node: Node): void {
    const { log, wallNow } = this.#options;
    try {
      const authority = this.#findAuthority();
      const publicKey = readCertificateRequest(Buffer.from(node.certificate.csr).toString("utf8"));
      if (publicKey === undefined) {
        this.#settle(node, { state: "FAILED", reason: "the request is not a valid CSR" });
      } else if (authority?.isLocal) {
        const certificate = authority.issue(node, publicKey, wallNow());
        this.#settle(node, { state: "ISSUED", certificate });
      } else {
        this.#queue.add(node.id);
        this.#askNext();
      }
    } catch (error) {
      // A request that cannot be signed must not crash the manager, which would happen again on every start.
      log.error("failed to sign a certificate", { node: node.id, error });
      const reason = "the manager failed to sign the certificate; see its log for details";
      this.#settle(node, { state: "FAILED", reason });
    }
  }

  /** Recreated whenever the cluster object changes, so that new settings apply to the next signature. */
  #findAuthority(): SigningAuthority | undefined {
    const cluster = findCluster(this.#options.store.view());
    if (cluster === undefined) return undefined;
    if (this.#authority?.cluster !== cluster) {
      this.#authority = { cluster, value: new SigningAuthority(cluster) };
    }
    return this.#authority.value;
  }

  #askNext(): void {
    for (const nodeId of this.#queue) {
      if (this.#asking.size >= externalRequestsMax) return;
      if (this.#asking.has(nodeId)) continue;
      this.#queue.delete(nodeId);
      const node = this.#options.store.view().get("node", nodeId);
      if (node === undefined || !isAwaitingSignature(node)) continue;
      this.#asking.add(nodeId);
      void this.#ask(node)
        .catch((error: Error) => this.#retryLater(error.message))
        .finally(() => {
          this.#asking.delete(nodeId);
          if (this.#isLeading) this.#askNext();
        });
    }
  }

  async #ask(node: Node): Promise<void> {
    const authority = this.#findAuthority();
    if (authority === undefined) return;
    const answer = await authority.ask(node, this.#options.identity());
    if (answer.kind === "unavailable") this.#retryLater(answer.reason);
    else if (!this.#isLeading) return;
    else if (answer.kind === "refused") {
      this.#settle(node, { state: "FAILED", reason: answer.reason });
    } else {
      this.#settle(node, { state: "ISSUED", certificate: Buffer.from(answer.certificatePem) });
    }
  }

  #retryLater(reason: string): void {
    const { clock, log } = this.#options;
    if (!this.#isLeading || this.#cancelRetry !== undefined) return;
    log.warn("certificate requests are waiting for an external CA", { reason });
    this.#cancelRetry = clock.setTimer(clock.now() + signingRetryMs, () => this.#signAll());
  }

  #settle(node: Node, issuance: Issuance): void {
    const { store, log } = this.#options;
    const isIssued = issuance.state === "ISSUED";
    const err = isIssued ? "" : issuance.reason;
    if (!isIssued) log.warn("rejected a certificate request", { node: node.id, reason: err });
    const status = { state: issuance.state, err };
    const certificate = isIssued ? issuance.certificate : new Uint8Array();
    store.batch((batch) => {
      batch.update((transaction) => {
        const current = transaction.get("node", node.id);
        // Skip a request that has been replaced by a newer one.
        if (current === undefined) return;
        if (!isEqual(current.certificate.csr, node.certificate.csr)) return;
        if (!isAwaitingSignature(current)) return;
        // A promotion or demotion in the meantime triggers a new signature for the current role.
        const { role } = current;
        if (role !== node.role) return;
        transaction.update("node", {
          ...current,
          certificate: { ...current.certificate, role, status, certificate },
        });
      });
    });
  }
}
