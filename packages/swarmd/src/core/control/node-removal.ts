import type {
  BlacklistedCertificate,
  Node,
  RemoveNodeRequest,
  RemoveNodeResponse,
} from "@swarmkit/proto/types";
import { compareTaskStates } from "@swarmkit/spec";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { type Outcome, type Refusal, refuse } from "../lib/outcome.ts";
import { toTimestamp } from "../lib/time.ts";
import { isPendingNode } from "../model/pending-node.ts";
import type { WriteResult, WriteTransaction } from "../store/types.ts";
import { pruneBlacklist } from "./blacklist.ts";
import type { ControlContext } from "./context.ts";
import { invalidArgument, notFound, toOutcome } from "./refusals.ts";

type RemovalContext = Pick<ControlContext, "findCertificateExpiry" | "members" | "now">;

/**
 * Removes a node in one transaction: blacklists its certificate, marks its non-terminal tasks ORPHANED (no agent will
 * report on them again), and deletes the node object.
 */
export function removeNode(
  request: RemoveNodeRequest,
  tx: WriteTransaction,
  context: RemovalContext,
): Outcome<RemoveNodeResponse> {
  if (request.nodeId === "") return invalidArgument;
  const node = tx.get("node", request.nodeId);
  if (node === undefined) return notFound("node", request.nodeId);
  const refusal = checkRemovable(node, request, context);
  if (refusal !== undefined) return refusal;
  const cluster = findCluster(tx);
  if (cluster === undefined) {
    return refuse("internal", "could not fetch cluster object");
  }
  const blacklisted = {
    ...cluster.blacklistedCertificates,
    [node.id]: toBlacklisted(node, context),
  };
  const blacklistedCertificates = pruneBlacklist(blacklisted, cluster, context.now);
  const written = inTurn([
    () => tx.update("cluster", { ...cluster, blacklistedCertificates }),
    () => orphanTasks(node.id, tx, context),
    () => tx.remove("node", node.id),
  ]);
  return toOutcome(written, () => ({}));
}

function checkRemovable(
  node: Node,
  { force }: RemoveNodeRequest,
  { members }: RemovalContext,
): Refusal | undefined {
  const isMember = members.some(({ nodeId }) => nodeId === node.id);
  if (node.spec.desiredRole === "MANAGER" && isMember) {
    return refuse(
      "failed-precondition",
      `node ${node.id} is a cluster manager and is a member of the raft cluster. ` +
        "It must be demoted to worker before removal",
    );
  }
  if (force || node.status.state !== "READY") return undefined;
  return refuse("failed-precondition", `node ${node.id} is not down and can't be removed`);
}

/**
 * The entry never expires if the certificate's expiry is unknown. A pending node has no certificate, but is blacklisted
 * temporarily so that it learns that it was rejected.
 */
function toBlacklisted(node: Node, context: RemovalContext): BlacklistedCertificate {
  const { certificate } = node;
  if (isPendingNode(node)) return { expiry: toTimestamp(context.now) };
  if (certificate.certificate.length === 0) return {};
  const expiry = context.findCertificateExpiry(certificate.certificate);
  return expiry === undefined ? {} : { expiry: toTimestamp(expiry) };
}

function orphanTasks(nodeId: string, tx: WriteTransaction, { now }: RemovalContext): WriteResult {
  const writes = tx
    .find("task", { by: "node", nodeId })
    .filter(({ status }) => compareTaskStates(status.state, "COMPLETE") < 0)
    .map((task) => () => {
      const status = {
        timestamp: toTimestamp(now),
        state: "ORPHANED",
        message: "Task belonged to a node that has been deleted",
        err: "",
        appliedBy: "",
      } as const;
      return tx.update("task", { ...task, status });
    });
  return inTurn(writes);
}

/** Runs the writes in order, stopping at the first failure. */
function inTurn(writes: readonly (() => WriteResult)[]): WriteResult {
  for (const write of writes) {
    const result = write();
    if (!result.ok) return result;
  }
  return { ok: true };
}
