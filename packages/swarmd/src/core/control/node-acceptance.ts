import type { Node, NodeSpec } from "@swarmkit/proto/types";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { isPendingNode } from "../model/pending-node.ts";

/**
 * Applies a new spec to a node. Accepting a pending node also sets its role: its first certificate has the role that
 * the operator chose, whatever the node requested. An accepted node stays accepted, because clients that are unaware of
 * the membership field omit it.
 */
export function withSpec(node: Node, spec: NodeSpec): Outcome<Node> {
  if (!isPendingNode(node)) {
    return succeed({ ...node, spec: { ...spec, membership: "ACCEPTED" } });
  }
  const { desiredRole: role, membership } = spec;
  if (membership === "ACCEPTED") {
    const status = { ...node.status, message: "" };
    return succeed({ ...node, spec, role, status, certificate: { ...node.certificate, role } });
  }
  if (role === "WORKER") return succeed({ ...node, spec });
  const message = `node ${node.id} is awaiting acceptance: accept it before promoting it`;
  return refuse("failed-precondition", message);
}
