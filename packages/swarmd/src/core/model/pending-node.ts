// A pending node is a machine that requested to join without a join token and has not been accepted yet.
import type { Node } from "@swarmkit/proto/types";

/**
 * A pending node has no certificate, and therefore no session or tasks, and is excluded from all counts. The membership
 * field alone is not enough: Docker's clients omit it when they update a node, and it then decodes as PENDING.
 */
export function isPendingNode({ certificate, spec }: Node): boolean {
  return spec.membership === "PENDING" && certificate.status.state === "PENDING";
}
