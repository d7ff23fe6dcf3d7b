// Chooses the nodes to which a proxy forwards ACME challenges.
import { bare } from "./addresses.ts";
import type { EndpointMap } from "./endpoint-map.ts";

const othersMax = 2;

/** Returns this node's address on the gateway's network, and those of a few other nodes that run the gateway. */
export function chooseResponders(
  map: Pick<EndpointMap, "endpointsOf" | "tasksOfService">,
  own: { readonly networkId: string; readonly serviceId: string; readonly nodeId: string },
): readonly string[] {
  const proxies = map.tasksOfService(own.networkId, own.serviceId);
  const nodeIds = new Set(proxies.map(({ nodeId }) => nodeId));
  const nodes = map.endpointsOf(own.networkId).filter(({ taskId }) => taskId === "");
  const others = nodes
    .filter(({ nodeId }) => nodeId !== own.nodeId && nodeIds.has(nodeId))
    .sort((left, right) => (left.nodeId < right.nodeId ? -1 : 1))
    .slice(0, othersMax);
  const local = nodes.filter(({ nodeId }) => nodeId === own.nodeId);
  return [...local, ...others].map(({ address }) => bare(address));
}
