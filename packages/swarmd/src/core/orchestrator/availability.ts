import type { Annotations, Node, NodeSpecAvailability } from "@swarmkit/proto/types";
import { isGateway } from "@swarmkit/spec/gateway";

/**
 * Returns a node's availability for the tasks of one service. Draining or pausing a node does not affect the gateway,
 * because DNS still sends clients there, just as they can still use the node's routing mesh.
 */
export function availabilityFor({ spec }: Node, service: Annotations): NodeSpecAvailability {
  return spec.availability !== "ACTIVE" && isGateway(service) ? "ACTIVE" : spec.availability;
}
