import type { Node } from "@swarmkit/proto/types";

/** Whether the node has asked to join and has not been accepted yet. */
export function isPending({ certificate, spec }: Node): boolean {
  return spec.membership === "PENDING" && certificate.status.state === "PENDING";
}

/**
 * Docker's clients omit the membership when they update a node, which decodes as PENDING. Such a node is still a
 * member.
 */
export function membershipOf(node: Node): string {
  return node.spec.membership === "PENDING" && !isPending(node) ? "ACCEPTED" : node.spec.membership;
}
