// Completes a root CA rotation (swarmkit ca/reconciler.go). During a rotation, new certificates are issued under the
// new root while nodes still trust the old one. Nodes with an old certificate are told to renew, in batches. When none
// remain, the new root replaces the old one. A node that is down blocks the rotation until it returns or is removed,
// because it would otherwise no longer trust the swarm.
//
// Reads Cluster.rootCa, Node.description.tlsInfo and Node.certificate. Changes Node.certificate.status from ISSUED or
// FAILED to ROTATE, and writes Cluster.rootCa, the external CAs' certificates and a record of the retired root when
// the rotation completes.
import type { Cluster, Node, RootCA } from "@swarmkit/proto/types";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { assert } from "../lib/assert.ts";
import { isEqual } from "../lib/equal.ts";
import type { Millis } from "../lib/time.ts";
import { isPendingNode } from "../model/pending-node.ts";
import {
  formatRootHash,
  isIssuedBy,
  type ReadRoot,
  type RootFacts,
} from "../model/root-certificate.ts";
import type { Component } from "../store/component.ts";
import type { Batch, Commit, ReadView, WriteTransaction } from "../store/types.ts";
import { isAwaitingSignature } from "./certificates.ts";
import { formatJoinToken, joinSecretBytes } from "./join-token.ts";
import { retireRoot } from "./retired-roots.ts";

/** The number of nodes told to renew per batch, and the interval between batches, as in SwarmKit. */
export const renewalsPerRound = 30;
export const roundMs: Millis = 3000;

export interface RootRotatorOptions {
  readonly readRoot: ReadRoot;
  /** Returns cryptographically secure random bytes, for new join tokens. */
  readonly randomBytes: (length: number) => Uint8Array;
}

interface Target {
  readonly certificate: Uint8Array;
  readonly facts: RootFacts;
}

export class RootRotator implements Component {
  readonly name = "root-rotator";
  readonly #options: RootRotatorOptions;
  /** The new root of the rotation in progress. */
  #target: Target | undefined;
  /** Nodes whose certificates are not yet issued by the new root. */
  readonly #behind = new Set<string>();
  #nextRoundAt: Millis | undefined;

  constructor(options: RootRotatorOptions) {
    this.#options = options;
  }

  start(store: Batch, now: Millis): void {
    this.#follow(store, now);
  }

  handle(commit: Commit, store: Batch, now: Millis): void {
    for (const { table } of commit.events) if (table === "cluster") this.#follow(store, now);
    const target = this.#target;
    if (target === undefined) return;
    const countBefore = this.#behind.size;
    for (const { table, object } of commit.events) {
      if (table === "node") this.#note(store.get("node", object.id), object.id, target);
    }
    if (this.#behind.size === 0 && countBefore > 0) this.#end(store, target);
  }

  tick(store: Batch, now: Millis): void {
    const target = this.#target;
    if (target === undefined || this.#nextRoundAt === undefined || now < this.#nextRoundAt) return;
    this.#nextRoundAt = now + roundMs;
    if (this.#behind.size === 0) this.#end(store, target);
    else this.#askForRenewals(store);
  }

  nextDeadline(): Millis | undefined {
    return this.#nextRoundAt;
  }

  /** Detects that a rotation has started, finished or changed its target. */
  #follow(store: Batch, now: Millis): void {
    const certificate = findCluster(store)?.rootCa.rootRotation?.caCert;
    if (isEqual(certificate, this.#target?.certificate)) return;
    const facts = certificate && this.#options.readRoot(certificate);
    this.#target = certificate && facts && { certificate, facts };
    this.#behind.clear();
    this.#nextRoundAt = this.#target && now;
    if (this.#target === undefined) return;
    for (const node of store.find("node", { by: "all" })) this.#note(node, node.id, this.#target);
  }

  #note(node: Node | undefined, nodeId: string, { facts }: Target): void {
    if (node !== undefined && isBehind(node, facts)) this.#behind.add(nodeId);
    else this.#behind.delete(nodeId);
  }

  /**
   * Skips nodes that have already requested a renewal or been told to. Managers renew first, in a separate batch,
   * because agent sessions run over manager connections, which close when the old root is retired.
   */
  #askForRenewals(store: Batch): void {
    const due = [...this.#behind]
      .sort()
      .map((nodeId) => store.get("node", nodeId))
      .filter((node) => mayBeTold(node));
    const managers = due.filter(({ role }) => role === "MANAGER");
    const round = (managers.length > 0 ? managers : due).slice(0, renewalsPerRound);
    for (const { id } of round) store.update((transaction) => tellToRenew(transaction, id));
  }

  /** Completes the rotation in one transaction, which rechecks every node in case new ones have joined. */
  #end(store: Batch, { certificate, facts }: Target): void {
    store.update((transaction) => {
      const cluster = findCluster(transaction);
      if (!isEqual(cluster?.rootCa.rootRotation?.caCert, certificate)) return;
      if (cluster === undefined || hasNodeBehind(transaction, facts)) return;
      const result = transaction.update("cluster", {
        ...cluster,
        spec: nameRoots(cluster),
        rootCa: this.#toNextRoot(cluster, facts),
      });
      assert(result.ok, "updating a cluster that was just read must succeed");
      retireRoot(transaction, cluster.rootCa);
    });
  }

  /** Regenerates both join tokens, since they contain the root's digest. Their secrets are replaced too. */
  #toNextRoot({ rootCa }: Cluster, { digest }: RootFacts): RootCA {
    const { rootRotation } = rootCa;
    assert(rootRotation !== undefined, "only a rotation in progress can be completed");
    const token = (): string => formatJoinToken(digest, this.#options.randomBytes(joinSecretBytes));
    return {
      ...rootCa,
      caCert: rootRotation.caCert,
      caKey: rootRotation.caKey,
      caCertHash: formatRootHash(digest),
      joinTokens: { worker: token(), manager: token() },
      rootRotation: undefined,
    };
  }
}

/**
 * An external CA entry without a certificate implicitly refers to the current root. This pins such entries to the old
 * root, because that is the root whose key the external CA holds.
 */
function nameRoots({ rootCa, spec }: Cluster): Cluster["spec"] {
  const externalCas = spec.caConfig.externalCas.map((authority) =>
    authority.caCert.length > 0 ? authority : { ...authority, caCert: rootCa.caCert },
  );
  return { ...spec, caConfig: { ...spec.caConfig, externalCas } };
}

/** A pending node has no certificate yet, so it never blocks a rotation. */
function isBehind(node: Node, root: RootFacts): boolean {
  return !isPendingNode(node) && !isIssuedBy(node, root);
}

function hasNodeBehind(view: ReadView, root: RootFacts): boolean {
  return view.find("node", { by: "all" }).some((node) => isBehind(node, root));
}

function mayBeTold(node: Node | undefined): node is Node {
  if (node === undefined) return false;
  return !isAwaitingSignature(node) && node.certificate.status.state !== "ROTATE";
}

function tellToRenew(transaction: WriteTransaction, nodeId: string): void {
  const node = transaction.get("node", nodeId);
  if (!mayBeTold(node)) return;
  const status = { state: "ROTATE", err: "" } as const;
  const certificate = { ...node.certificate, status };
  const result = transaction.update("node", { ...node, certificate });
  assert(result.ok, "updating a node that was just read must succeed");
}
