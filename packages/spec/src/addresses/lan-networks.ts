// A LAN network is a macvlan or ipvlan network with a subnet. Each engine creates it, but the swarm assigns its addresses.
import type { Network, NetworkSpec } from "@swarmkit/proto/types";
import { driverOf, isLocal } from "../networks.ts";

export function hasLanDriver(spec: NetworkSpec): boolean {
  return ["ipvlan", "macvlan"].includes(driverOf(spec));
}

/** Docker's managers accept subnets and then allocate none. The addresses of such a network stay with its nodes. */
export function isLanNetwork({ ipam, spec }: Pick<Network, "ipam" | "spec">): boolean {
  return hasLanDriver(spec) && !spec.network && ((ipam ?? spec.ipam)?.configs.length ?? 0) > 0;
}

/** Whether the swarm assigns the addresses of the network's containers. */
export function hasSwarmAddresses(network: Pick<Network, "ipam" | "spec">): boolean {
  return !isLocal(network) || isLanNetwork(network);
}
