// CA policy: decides which nodes get a certificate, and with which role. The shell does the signing.
import type {
  Cluster,
  IssueNodeCertificateRequest,
  IssueNodeCertificateResponse,
  Node,
  NodeRole,
} from "@swarmkit/proto/types";
import type { Labels } from "@swarmkit/spec/labels";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { isEqual } from "../lib/equal.ts";
import type { IdSource } from "../lib/ids.ts";
import type { Outcome } from "../lib/outcome.ts";
import { createNode } from "../model/new-node.ts";
import { isPendingNode } from "../model/pending-node.ts";
import { consumeJoinToken, findJoinToken, type JoinTokenContext } from "../records/join-tokens.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import type { Caller, CertificateRole } from "./authorize.ts";
import { refuseSpentToken, signerStarting } from "./refusals.ts";

/** Maximum number of attempts to generate an unused node ID. */
const idTriesMax = 3;

/**
 * Maximum size of a CSR, in bytes. A CSR for the largest supported key is about 3,000 bytes. CSRs are kept in the
 * store, and parsing megabytes from an unauthenticated peer would block the manager for a second.
 */
export const csrBytesMax = 8192;

/** Compares two secrets in constant time. */
export type SecretComparison = (left: string, right: string) => boolean;

export interface IssueContext extends JoinTokenContext {
  readonly caller: Caller;
  readonly ids: IdSource;
  readonly isEqualSecret: SecretComparison;
}

/** Returns the organizational unit used in certificates for a role. */
export function toCertificateRole(role: NodeRole): CertificateRole {
  return role === "MANAGER" ? "swarm-manager" : "swarm-worker";
}

/**
 * Records a certificate request, either a renewal by a known node or a join with a token. The node object is left with
 * a pending issuance for the signer.
 */
export function requestCertificate(
  request: IssueNodeCertificateRequest,
  transaction: WriteTransaction,
  context: IssueContext,
): Outcome<IssueNodeCertificateResponse> {
  if (request.csr.length === 0) {
    return { ok: false, code: "invalid-argument", message: "the certificate request is empty" };
  }
  if (request.csr.length > csrBytesMax) {
    const message = `the certificate request is ${request.csr.length} bytes; the limit is ${csrBytesMax}`;
    return { ok: false, code: "invalid-argument", message };
  }
  const { caller } = context;
  return caller.nodeId === ""
    ? admit(request, transaction, context)
    : renew(caller.nodeId, request.csr, transaction);
}

/** Whether the node's certificate is ready to be signed. Nodes that are awaiting acceptance are excluded. */
export function isAwaitingSignature(node: Node): boolean {
  const { state } = node.certificate.status;
  return (state === "PENDING" || state === "RENEW") && !isPendingNode(node);
}

/**
 * Whether issuance has reached a state that will not change on its own, so that a waiting client must get its response.
 */
export function isIssuanceSettled(node: Node): boolean {
  const { state } = node.certificate.status;
  return state === "ISSUED" || state === "FAILED" || state === "ROTATE";
}

/** The renewed certificate has the node's current role. This is how a promotion takes effect on the node. */
export function renew(
  nodeId: string,
  csr: Uint8Array,
  transaction: WriteTransaction,
): Outcome<IssueNodeCertificateResponse> {
  const node = transaction.get("node", nodeId);
  if (node === undefined) {
    const message = `node ${nodeId} not found when attempting to renew certificate`;
    return { ok: false, code: "not-found", message };
  }
  const certificate = pendingCertificate(nodeId, node.role, csr, "RENEW");
  return written(transaction.update("node", { ...node, certificate }), node);
}

function admit(
  request: IssueNodeCertificateRequest,
  transaction: WriteTransaction,
  context: IssueContext,
): Outcome<IssueNodeCertificateResponse> {
  const cluster = findCluster(transaction);
  if (cluster === undefined) return signerStarting;
  const expiring = findJoinToken(transaction, context.hash(request.token));
  const role = expiring?.role ?? roleOfToken(request.token, cluster, context.isEqualSecret);
  if (role === undefined) {
    const message = "A valid join token is necessary to join this cluster";
    return { ok: false, code: "invalid-argument", message };
  }
  // SwarmKit ignores the role in the request. swarmd sets it when started with --manager.
  if (request.role === "MANAGER" && role !== "MANAGER") {
    const message = "--manager was given with a worker join token; use the manager join token";
    return { ok: false, code: "invalid-argument", message };
  }
  const known = findByRequest(request.csr, role, transaction);
  if (known !== undefined) return registered(known);
  const refusal = expiring && refuseSpentToken(expiring, cluster, context);
  if (refusal !== undefined) return refusal;
  const labels = expiring?.labels ?? {};
  const id = freshId(transaction, context.ids);
  const node = newNode({ id, role, request, labels, cluster });
  const created = transaction.create("node", node);
  if (created.ok && expiring !== undefined) consumeJoinToken(transaction, expiring, id);
  return written(created, node);
}

/**
 * Finds the node that an identical earlier request created, so that a retry after a lost response does not create a
 * second node. Only nodes that have never registered can match, and there are few of those.
 */
function findByRequest(csr: Uint8Array, role: NodeRole, view: ReadView): Node | undefined {
  return view
    .find("node", { by: "role", role })
    .find(
      ({ certificate, description }) =>
        description === undefined &&
        certificate.status.state !== "FAILED" &&
        isEqual(certificate.csr, csr),
    );
}

/** Tries the manager token first. Each token is compared in full. */
function roleOfToken(
  token: string,
  cluster: Cluster,
  isEqualSecret: SecretComparison,
): NodeRole | undefined {
  const { manager, worker } = cluster.rootCa.joinTokens;
  if (token === "") return undefined;
  if (isEqualSecret(token, manager)) return "MANAGER";
  return isEqualSecret(token, worker) ? "WORKER" : undefined;
}

/** Generates an unused node ID. */
export function freshId(view: ReadView, ids: IdSource): string {
  let id = ids();
  for (let tries = 1; tries < idTriesMax && view.get("node", id) !== undefined; tries += 1) {
    id = ids();
  }
  return id;
}

function newNode(options: {
  readonly id: string;
  readonly role: NodeRole;
  readonly request: IssueNodeCertificateRequest;
  readonly labels: Labels;
  readonly cluster: Cluster;
}): Node {
  const { id, role, request, labels, cluster } = options;
  const node = createNode({ id, desiredRole: role, availability: request.availability });
  return {
    ...node,
    spec: { ...node.spec, annotations: { ...node.spec.annotations, labels } },
    role,
    certificate: pendingCertificate(id, role, request.csr, "PENDING"),
    VXLANUDPPort: cluster.VXLANUDPPort,
  };
}

/** Returns a certificate record that has been requested but not yet issued. */
export function pendingCertificate(
  nodeId: string,
  role: NodeRole,
  csr: Uint8Array,
  state: "PENDING" | "RENEW",
): Node["certificate"] {
  return { role, csr, status: { state, err: "" }, certificate: new Uint8Array(), cn: nodeId };
}

function written(
  result: ReturnType<WriteTransaction["update"]>,
  node: Node,
): Outcome<IssueNodeCertificateResponse> {
  return result.ok ? registered(node) : { ok: false, code: "aborted", message: result.message };
}

function registered({ id, spec }: Node): Outcome<IssueNodeCertificateResponse> {
  return { ok: true, value: { nodeId: id, nodeMembership: spec.membership } };
}
