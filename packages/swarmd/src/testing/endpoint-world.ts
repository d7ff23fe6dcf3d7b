// Builders for the endpoint messages that managers send to nodes, based on a network named `back`.
import { getCodec } from "@swarmkit/proto";
import type {
  CarriedEndpoint,
  CarriedNetwork,
  CarriedService,
  DeepPartial,
  EndpointsMessage,
} from "@swarmkit/proto/types";
import { EndpointMap } from "../core/network/endpoint-map.ts";
import {
  addressesOf,
  type NetworkPlan,
  planNetwork,
  sortById,
} from "../core/network/network-plan.ts";

/** Network `x1` with addresses from 10.0.1.0/24. */
export function aCarriedNetwork(init: DeepPartial<CarriedNetwork> = {}): CarriedNetwork {
  const subnets = [{ subnet: "10.0.1.0/24", gateway: "10.0.1.1", vxlanId: 4097 }];
  return getCodec("CarriedNetwork").create({ id: "x1", name: "back", subnets, ...init });
}

/** A node's own endpoint on network `x1`. */
export function aNodePlace(nodeId: string, address: string, nodeAddress = ""): CarriedEndpoint {
  const id = `${nodeId}.x1`;
  return getCodec("CarriedEndpoint").create({ id, networkId: "x1", nodeId, address, nodeAddress });
}

/** The endpoint of a running task of service `s1` (`web`). */
export function aTaskPlace(init: DeepPartial<CarriedEndpoint>): CarriedEndpoint {
  return getCodec("CarriedEndpoint").create({
    id: `${init.taskId}.x1`,
    networkId: "x1",
    serviceId: "s1",
    taskName: "web.1",
    state: "ACTIVE",
    ...init,
  });
}

/** Service `s1` (`web`) with the VIP 10.0.1.9. */
export function aCarriedService(init: DeepPartial<CarriedService> = {}): CarriedService {
  const places = [{ networkId: "x1", virtualAddress: "10.0.1.9/24" }];
  return getCodec("CarriedService").create({ id: "s1", name: "web", places, ...init });
}

/** Returns a node's endpoint map after it has applied one message. */
export function aMapOf(message: DeepPartial<EndpointsMessage>): EndpointMap {
  const map = new EndpointMap();
  map.take(getCodec("EndpointsMessage").create({ isComplete: true, ...message }));
  return map;
}

/** Plans a node's networks, sorted by ID. Networks in which the node has no endpoint yet are omitted. */
export function planNetworks(map: EndpointMap, nodeId: string): readonly NetworkPlan[] {
  return sortById([...map.networks.values()]).flatMap(
    (network) => planNetwork(map, { network, nodeId, toAddresses: addressesOf(network) }) ?? [],
  );
}
