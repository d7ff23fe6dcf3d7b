// The CA's API, independent of the protocol. Anyone may fetch the CA certificate, and holders of a join token may
// request a node certificate. Requests are stored in node objects, which the leader's signer watches
// (certificate-signer.ts).

import { randomBytes, timingSafeEqual } from "node:crypto";
import type {
  CreateJoinTokenRequest,
  CreateJoinTokenResponse,
  GetRootCACertificateResponse,
  GetUnlockKeyResponse,
  IssueNodeCertificateRequest,
  IssueNodeCertificateResponse,
  ListJoinTokensResponse,
  NodeCertificateStatusRequest,
  NodeCertificateStatusResponse,
} from "@swarmkit/proto/types";
import { findCluster } from "@swarmkit/spec/swarm-state";
import type { Caller } from "../../../core/ca/authorize.ts";
import { isIssuanceSettled, requestCertificate } from "../../../core/ca/certificates.ts";
import { signerStarting } from "../../../core/ca/refusals.ts";
import { issueJoinToken, listJoinTokens } from "../../../core/control/expiring-tokens.ts";
import type { IdSource } from "../../../core/lib/ids.ts";
import type { Load } from "../../../core/lib/load.ts";
import { type Outcome, type Refusal, refuse, succeed } from "../../../core/lib/outcome.ts";
import { authorOf } from "../../../core/model/author.ts";
import { unlockKeyOf } from "../../../core/model/unlock-key.ts";
import type { Commit } from "../../../core/store/types.ts";
import { provenanceOf } from "../../../core/users/issued.ts";
import { orAborted } from "../../base/or-aborted.ts";
import { hashOf } from "../../identity/join/hash.ts";
import type { StoreClient } from "../store/store-client.ts";

/** Maximum number of clients waiting for a signature. */
const waitersMax = 10_000;
/** The same limit per node, so that an unauthenticated client cannot use up all slots by polling one pending node. */
const waitersPerNodeMax = 10;

const leadsNoMore: Refusal = refuse("not-leader", "this manager is no longer the leader");
const callerGone: Refusal = refuse("aborted", "the client disconnected");

export interface CaApiOptions {
  readonly store: StoreClient;
  readonly ids: IdSource;
}

/** Wakes a client that is waiting for a node to change, either with the change or with a failure. */
type Waiter = (outcome: Outcome<void>) => void;

export class CaApi {
  readonly #options: CaApiOptions;
  readonly #waiters = new Map<string, Set<Waiter>>();
  #waiterCount = 0;
  /** Only the leader wakes waiting clients. */
  #isLeading = false;

  constructor(options: CaApiOptions) {
    this.#options = options;
  }

  get load(): Load {
    return { name: "certificate-waiters", used: this.#waiterCount, max: waitersMax };
  }

  /** Called when this manager becomes the leader. */
  start(): void {
    this.#isLeading = true;
  }

  /** Wakes the clients that are waiting for a changed node. */
  handle(commit: Commit): void {
    for (const event of commit.events) {
      if (event.table !== "node") continue;
      for (const wake of this.#waiters.get(event.object.id) ?? []) wake(succeed(undefined));
    }
  }

  /** Called when leadership is lost. Waiting clients must retry on the next leader. */
  stop(): void {
    this.#isLeading = false;
    for (const waiters of [...this.#waiters.values()]) {
      for (const wake of waiters) wake(leadsNoMore);
    }
  }

  /** No quorum read is needed, because a joining node checks the result against the digest in its token. */
  getRootCertificate(): Outcome<GetRootCACertificateResponse> {
    const cluster = findCluster(this.#options.store.view());
    return cluster === undefined ? signerStarting : succeed({ certificate: cluster.rootCa.caCert });
  }

  /** Returns the unlock key, which is empty if autolock is disabled. */
  async getUnlockKey(): Promise<Outcome<GetUnlockKeyResponse>> {
    const fresh = await this.#options.store.readFresh();
    if (!fresh.ok) return fresh;
    const cluster = findCluster(fresh.value);
    if (cluster === undefined) return signerStarting;
    const { key = new Uint8Array(), version } = unlockKeyOf(cluster);
    return succeed({ unlockKey: key, version: { index: version } });
  }

  createToken(
    request: CreateJoinTokenRequest,
    { principal }: Caller,
  ): Promise<Outcome<CreateJoinTokenResponse>> {
    const context = { hash: hashOf, randomBytes, wallNow: Date.now() };
    return this.#options.store.write(
      (tx) => issueJoinToken(request, tx, context, provenanceOf(tx, principal)),
      authorOf(principal),
    );
  }

  async listTokens(): Promise<Outcome<ListJoinTokensResponse>> {
    const fresh = await this.#options.store.readFresh();
    if (!fresh.ok) return fresh;
    return succeed(listJoinTokens(fresh.value, { hash: hashOf, wallNow: Date.now() }));
  }

  /** Stores a certificate request. It is signed asynchronously; `getStatus` waits for the result. */
  issue(
    request: IssueNodeCertificateRequest,
    caller: Caller,
  ): Promise<Outcome<IssueNodeCertificateResponse>> {
    const { ids, store } = this.#options;
    return store.write((transaction) =>
      requestCertificate(request, transaction, {
        caller,
        ids,
        isEqualSecret,
        hash: hashOf,
        wallNow: Date.now(),
      }),
    );
  }

  /** Blocks until the request is signed or rejected, as Go clients expect. The client's deadline bounds the wait. */
  async getStatus(
    { nodeId }: NodeCertificateStatusRequest,
    signal: AbortSignal,
  ): Promise<Outcome<NodeCertificateStatusResponse>> {
    if (nodeId === "") return refuse("invalid-argument", "the node ID is missing");
    // Another manager may have become the leader and written more without this one knowing.
    const fresh = await this.#options.store.readFresh();
    if (!fresh.ok) return fresh;
    for (;;) {
      const node = this.#options.store.view().get("node", nodeId);
      if (node === undefined) return refuse("not-found", `node ${nodeId} not found`);
      if (isIssuanceSettled(node)) {
        return succeed({ status: node.certificate.status, certificate: node.certificate });
      }
      const change = await this.#changeOf(nodeId, signal);
      if (!change.ok) return change;
    }
  }

  async #changeOf(nodeId: string, signal: AbortSignal): Promise<Outcome<void>> {
    if (!this.#isLeading) return leadsNoMore;
    const waiters = this.#waiters.get(nodeId) ?? new Set();
    if (this.#waiterCount >= waitersMax || waiters.size >= waitersPerNodeMax) {
      return refuse(
        "resource-exhausted",
        "too many nodes are waiting for a certificate; try again",
      );
    }
    this.#waiterCount += 1;
    const { promise, resolve } = Promise.withResolvers<Outcome<void>>();
    this.#waiters.set(nodeId, waiters.add(resolve));
    try {
      return await orAborted(promise, signal).catch(() => callerGone);
    } finally {
      this.#waiterCount -= 1;
      waiters.delete(resolve);
      if (waiters.size === 0) this.#waiters.delete(nodeId);
    }
  }
}

function isEqualSecret(left: string, right: string): boolean {
  const [leftBytes, rightBytes] = [Buffer.from(left), Buffer.from(right)];
  return leftBytes.length === rightBytes.length && timingSafeEqual(leftBytes, rightBytes);
}
