// Handles machines that request to join without a join token. An operator accepts or rejects each one. Until then they
// are node objects created by unauthenticated peers, so their number, lifetime and creation rate are limited.
import type { Cluster, Node } from "@swarmkit/proto/types";
import { networkOf } from "@swarmkit/spec";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { isEqual } from "../lib/equal.ts";
import type { IdSource } from "../lib/ids.ts";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { fromTimestamp, type Millis } from "../lib/time.ts";
import { createNode } from "../model/new-node.ts";
import { isPendingNode } from "../model/pending-node.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { freshId, pendingCertificate } from "./certificates.ts";
import { signerStarting } from "./refusals.ts";

/** Maximum number of pending nodes, in total and per source IP (per /64 for IPv6). */
export const pendingNodesMax = 200;
export const pendingPerAddressMax = 20;
/** A pending node is removed if its machine has not repeated the request for this long. */
export const pendingLifetimeMs: Millis = 7 * 24 * 3_600_000;
/** Minimum interval between the writes that record a repeated request. */
export const pendingTouchMs: Millis = 3_600_000;
/**
 * Minimum age before a pending node can be evicted. This limits the write rate that unauthenticated peers can cause.
 */
export const pendingStayMs: Millis = 60_000;

/** Maximum number of workers accepted automatically from one address within `acceptedSpanMs`. */
export const acceptedPerAddressMax: number = pendingPerAddressMax;
export const acceptedSpanMs: Millis = 24 * 3_600_000;
/** Automatic acceptance stops at this swarm size, because the leader cannot hold more sessions. */
export const nodesUnaskedMax = 20_000;

export interface Application {
  /** The PEM-encoded CSR, whose signature has already been verified. */
  readonly csr: Uint8Array;
  /** The node ID from an earlier response. Empty in the first request. */
  readonly nodeId: string;
  readonly wantsManager: boolean;
  /** The client's address, as seen by the managers. */
  readonly host: string;
}

export interface ApplicationContext {
  readonly now: Millis;
  readonly ids: IdSource;
}

/** The result of a join request. */
export interface Applicant {
  readonly nodeId: string;
  readonly state: "known" | "pending" | "accepted";
}

/** Whether workers are accepted automatically. Managers always need an operator's approval. */
export function acceptsWorkers({ spec }: Cluster): boolean {
  return spec.acceptancePolicy.policies.some(({ role, autoaccept }) => {
    return role === "WORKER" && autoaccept;
  });
}

/** Registers a machine as a node. Idempotent: repeating the same request returns the same node. */
export function applyForMembership(
  application: Application,
  tx: WriteTransaction,
  { ids, now }: ApplicationContext,
): Outcome<Applicant> {
  const cluster = findCluster(tx);
  if (cluster === undefined) return signerStarting;
  const { csr, host, nodeId, wantsManager } = application;
  const pending = findPending(tx);
  const known = [tx.get("node", nodeId), ...pending].find(
    (node) => node !== undefined && isEqual(node.certificate.csr, csr),
  );
  if (known !== undefined) {
    if (isPendingNode(known) && ageOf(known, now) >= pendingTouchMs) tx.update("node", known);
    return succeed({ nodeId: known.id, state: "known" });
  }
  if (Object.hasOwn(cluster.blacklistedCertificates, nodeId)) {
    return refuse("permission-denied", `node ${nodeId} was rejected`);
  }
  const isAccepted = !wantsManager && acceptsWorkers(cluster) && hasRoomUnasked(tx, { host, now });
  const refusal = isAccepted ? undefined : makeRoom(pending, tx, { host, now });
  if (refusal !== undefined) return refusal;
  const id = freshId(tx, ids);
  const node = createNode({ id, desiredRole: "WORKER", availability: "ACTIVE" });
  const reason = wantsManager ? "awaiting acceptance as a manager" : "awaiting acceptance";
  const written = tx.create("node", {
    ...node,
    spec: { ...node.spec, membership: isAccepted ? "ACCEPTED" : "PENDING" },
    status: { state: "UNKNOWN", message: isAccepted ? "" : reason, addr: host },
    certificate: pendingCertificate(id, "WORKER", csr, "PENDING"),
    VXLANUDPPort: cluster.VXLANUDPPort,
  });
  if (!written.ok) return refuse("aborted", written.message);
  return succeed({ nodeId: id, state: isAccepted ? "accepted" : "pending" });
}

/**
 * Whether another node can be accepted automatically. Without a limit, a machine that rejoins on every start would add
 * nodes forever.
 */
function hasRoomUnasked(
  view: ReadView,
  { host, now }: { readonly host: string; readonly now: Millis },
): boolean {
  if (view.count("node") >= nodesUnaskedMax) return false;
  const network = networkOf(host);
  const neighbours = view
    .find("node", { by: "all" })
    .filter((node) => now - bornAt(node) < acceptedSpanMs)
    .filter(({ status }) => networkOf(status.addr) === network);
  return neighbours.length < acceptedPerAddressMax;
}

/** Returns the nodes that have not been accepted yet. */
export function findPending(view: ReadView): readonly Node[] {
  return view.find("node", { by: "membership", membership: "PENDING" }).filter(isPendingNode);
}

/** Returns the time since a pending node's last recorded request. */
export function ageOf({ meta }: Node, now: Millis): Millis {
  return meta.updatedAt === undefined ? 0 : now - fromTimestamp(meta.updatedAt);
}

/**
 * Rejects a request from an address that is at its limit. If the total limit is reached, evicts the oldest node of the
 * address with the most nodes.
 */
function makeRoom(
  pending: readonly Node[],
  tx: WriteTransaction,
  { host, now }: { readonly host: string; readonly now: Millis },
): Outcome<never> | undefined {
  const byNetwork = Map.groupBy(pending, ({ status }) => networkOf(status.addr));
  if ((byNetwork.get(networkOf(host))?.length ?? 0) >= pendingPerAddressMax) {
    const message = `${pendingPerAddressMax} nodes from ${host} are already awaiting acceptance`;
    return refuse("resource-exhausted", message);
  }
  if (pending.length < pendingNodesMax) return undefined;
  const crowd = [...byNetwork.values()].reduce((most, nodes) =>
    nodes.length > most.length ? nodes : most,
  );
  const oldest = crowd.reduce((first, node) => (bornAt(node) < bornAt(first) ? node : first));
  if (now - bornAt(oldest) < pendingStayMs) {
    return refuse("resource-exhausted", `${pendingNodesMax} nodes are already awaiting acceptance`);
  }
  tx.remove("node", oldest.id);
  return undefined;
}

function bornAt({ meta }: Node): Millis {
  return meta.createdAt === undefined ? 0 : fromTimestamp(meta.createdAt);
}
