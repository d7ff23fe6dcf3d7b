// The part of an endpoint map that DNS needs, as a plain value that can be saved.
import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, EndpointsMessage } from "@swarmkit/proto/types";
import { EndpointMap } from "./endpoint-map.ts";

/** Fields are optional, because another release may have written the snapshot. */
export type MapSnapshot = DeepPartial<EndpointsMessage>;

export function takeSnapshot(map: EndpointMap, ownNodeId: string): MapSnapshot {
  // `ingress` may have most tasks of the swarm, and matters only for recognizing local clients.
  const endpoints = [...map.endpoints.values()].filter(
    ({ networkId, nodeId, taskId }) =>
      taskId !== "" && (nodeId === ownNodeId || map.networks.get(networkId)?.ingress !== true),
  );
  return { networks: [...map.networks.values()], endpoints, services: [...map.services.values()] };
}

export function restoreMap(snapshot: MapSnapshot): EndpointMap {
  const map = new EndpointMap();
  map.take(getCodec("EndpointsMessage").create(snapshot));
  return map;
}
