// The desired kernel state of each overlay network on a node, as a pure function of the endpoint map.

import type { CarriedEndpoint, CarriedNetwork } from "@swarmkit/proto/types";
import {
  compareText,
  formatSubnet,
  isInSubnet,
  parseIpv4,
  parseSubnet,
  subnetAt,
} from "@swarmkit/spec";
import { isIpv6, toIpv6 } from "@swarmkit/spec/addresses";
import { gatewayName } from "@swarmkit/spec/gateway";
import { hasVersion4, isEncrypted, overlayMtu, overlayPort } from "@swarmkit/spec/overlay";
import { bare, macOf } from "./addresses.ts";
import { innerAddressOf } from "./encryption.ts";
import type { EndpointMap } from "./endpoint-map.ts";

/** The name prefix of VXLAN interfaces. */
export const tunnelPrefix = "vx";
/** The name prefix of the separate VXLAN interfaces that connect an encrypted network to Docker Engine nodes. */
const foreignPrefix = `${tunnelPrefix}e`;

/** The VXLAN interface that connects one subnet to the other nodes. */
export interface Tunnel {
  readonly iface: string;
  readonly vxlanId: number;
  readonly port: number;
  /** The source address, or `anySource`. A VXLAN interface uses only the IP version of this address. */
  readonly source: string;
}

/** Leaves the source address to the routing table. */
export function anySource(host: string): string {
  return isIpv6(host) ? "::" : "0.0.0.0";
}

/** An address on another node. */
export interface Neighbor {
  readonly address: string;
  readonly mac: string;
  /** The VXLAN destination: the address of the remote node. */
  readonly host: string;
  /** The VXLAN interface that reaches it. */
  readonly iface: string;
}

/** A service's virtual IP and its backends. */
export interface Balancer {
  readonly address: string;
  readonly targets: readonly string[];
  /** Session affinity by source IP. */
  readonly isSticky: boolean;
}

export interface NetworkPlan {
  readonly id: string;
  readonly name: string;
  /** The name of the network's Linux namespace. */
  readonly namespace: string;
  /** The node's own address in the network, in CIDR notation. */
  readonly address: string;
  /** The IPv4 subnets. They share the bridge, so each is on-link for the others. */
  readonly subnets: readonly string[];
  /** False if tasks have only IPv6 addresses. */
  readonly hasVersion4: boolean;
  /** The node's own IPv6 address. Undefined if the network has no IPv6. */
  readonly version6Address: string | undefined;
  readonly mac: string;
  readonly mtu: number;
  /** The address of the host's interface that carries the network. */
  readonly hostAddress: string;
  /** Whether this is the routing mesh's network. */
  readonly isIngress: boolean;
  readonly isInternal: boolean;
  readonly isEncrypted: boolean;
  /** Whether standalone containers can attach. */
  readonly isAttachable: boolean;
  readonly tunnels: readonly Tunnel[];
  readonly neighbors: readonly Neighbor[];
  /** The neighbors that are the other nodes' own IPv4 addresses. */
  readonly peers: readonly Neighbor[];
  readonly balancers: readonly Balancer[];
  /** The addresses of this node's tasks. A task that connects to its own service may be balanced to itself. */
  readonly localAddresses: readonly string[];
  /** On an isolated network, the addresses of the only local tasks that may open connections. Otherwise undefined. */
  readonly proxyAddresses: readonly string[] | undefined;
  /** The addresses of unhealthy tasks that keep running, on any node, and of tasks that this node has lost. */
  readonly unroutedAddresses: readonly string[];
}

/** The addresses derived from an endpoint. They stay the same as long as the endpoint does. */
export interface EndpointAddresses {
  readonly address: string;
  /** Empty on a network without IPv6. */
  readonly version6Address: string;
  /** The neighbor entries through which other nodes reach the endpoint, one per address. */
  readonly neighbors: readonly Neighbor[];
}

export interface PlannedNetwork {
  readonly network: CarriedNetwork;
  readonly nodeId: string;
  /** The result of `addressesOf` for this network. */
  readonly toAddresses: (endpoint: CarriedEndpoint) => EndpointAddresses;
}

/** Returns undefined if the node has no endpoint in the network. */
export function planNetwork(
  map: EndpointMap,
  { network, nodeId, toAddresses }: PlannedNetwork,
): NetworkPlan | undefined {
  const { attachable, id, ingress, internal, name, options } = network;
  const endpoints = sortById(map.endpointsOf(id));
  const own = endpoints.find((endpoint) => endpoint.taskId === "" && endpoint.nodeId === nodeId);
  if (own === undefined) return undefined;
  const hasIpv6 = network.version6Subnet !== "";
  const tasks = endpoints.filter(({ taskId }) => taskId !== "");
  const ownTasks = tasks.filter((task) => task.nodeId === nodeId);
  const local = ownTasks.map(toAddresses);
  const isProxy = ({ serviceId }: CarriedEndpoint): boolean =>
    map.services.get(serviceId)?.name === gatewayName;
  const lost = new Set(map.lostEndpointsOf(id));
  const host = own.nodeAddress;
  const underlay = { isVersion6: isIpv6(host) };
  // Older managers ignore `--data-path-addr` and advertise a different address to the other nodes.
  const source = host === map.chosenDataPath ? host : anySource(host);
  const remote = endpoints.filter(
    (other) => other.nodeId !== nodeId && isIpv6(other.nodeAddress) === underlay.isVersion6,
  );
  return {
    id,
    name,
    namespace: namespaceOf(id),
    address: own.address,
    subnets: network.subnets.map(({ subnet }) => subnet),
    hasVersion4: hasVersion4(options),
    version6Address: hasIpv6 ? toIpv6(own.address, network.version6Subnet) : undefined,
    mac: macOf(own.address),
    mtu: overlayMtu(options, underlay),
    hostAddress: own.privateAddress || host,
    isIngress: ingress,
    isInternal: internal,
    isEncrypted: isEncrypted(options),
    isAttachable: attachable,
    tunnels: tunnelsOf(network, { port: map.dataPathPort, source }, endpoints.some(isForeign)),
    neighbors: remote.flatMap((endpoint) => toAddresses(endpoint).neighbors),
    peers: remote.flatMap((other) =>
      other.taskId ? [] : toAddresses(other).neighbors.slice(0, 1),
    ),
    balancers: balancersOf(map, network, tasks, toAddresses),
    localAddresses: [
      ...local.map(({ address }) => address),
      ...(hasIpv6 ? local.map(({ version6Address }) => version6Address) : []),
    ],
    proxyAddresses: network.isolated
      ? ownTasks.filter(isProxy).map(({ address }) => bare(address))
      : undefined,
    unroutedAddresses: tasks
      .filter((task) => task.unrouted || lost.has(task))
      .map(toAddresses)
      .flatMap(({ address, version6Address }) =>
        hasIpv6 ? [address, version6Address] : [address],
      ),
  };
}

/** Removes Docker Engine nodes from an encrypted network's plan, for a host without IPsec support. */
export function withoutForeign(plan: NetworkPlan): NetworkPlan {
  if (!plan.isEncrypted) return plan;
  const isOurs = ({ iface }: Pick<Tunnel, "iface">): boolean => !iface.startsWith(foreignPrefix);
  const { neighbors, tunnels } = plan;
  if (tunnels.every(isOurs)) return plan;
  return { ...plan, neighbors: neighbors.filter(isOurs), tunnels: tunnels.filter(isOurs) };
}

/** Returns the subnets for which an endpoint with this address needs a route. */
export function otherSubnetsOf(
  { subnets }: Pick<NetworkPlan, "subnets">,
  address: string,
): readonly string[] {
  return subnets.filter((subnet) => !containsAddress(subnet, address));
}

export function containsAddress(subnet: string, address: string): boolean {
  const [range, number] = [parseSubnet(subnet), parseIpv4(address)];
  return range !== undefined && number !== undefined && isInSubnet(range, number);
}

/** The name is also short enough for an interface name. */
export function namespaceOf(networkId: string): string {
  return `sk-${networkId.slice(0, 12)}`;
}

/** A subnet is divided into 2^partBits ranges. Engines use the upper half, because managers allocate from the start. */
const partBits = 4;
const prefixBitsMax = 28;

/**
 * Chooses the range from which this node's engine allocates addresses for standalone containers, to make collisions
 * between nodes rare. It is part of the last subnet, which managers fill last. Returns undefined for a small subnet,
 * which is used whole.
 */
export function chooseEngineRange({
  address,
  subnets,
}: Pick<NetworkPlan, "address" | "subnets">): string | undefined {
  const subnet = parseSubnet(subnets.at(-1) ?? "");
  const own = parseIpv4(address);
  if (subnet === undefined || own === undefined || subnet.prefixBits > prefixBitsMax) {
    return undefined;
  }
  const prefixBits = subnet.prefixBits + partBits;
  const half = 2 ** (partBits - 1);
  const part = half + (own % half);
  return formatSubnet(subnetAt(subnet.first + part * 2 ** (32 - prefixBits), prefixBits));
}

/** An encrypted network needs separate tunnels to Docker Engine nodes, which use only the swarm's data path port. */
function tunnelsOf(
  { options, subnets }: CarriedNetwork,
  { port: swarmPort, source }: Pick<Tunnel, "port" | "source">,
  hasForeign: boolean,
): readonly Tunnel[] {
  const port = overlayPort(options, swarmPort);
  const tunnels = subnets.map(({ vxlanId }) => ({
    iface: interfaceOf(vxlanId),
    vxlanId,
    port,
    source,
  }));
  if (!isEncrypted(options) || !hasForeign) return tunnels;
  const foreign = subnets.map(({ vxlanId }) => ({
    iface: foreignInterfaceOf(vxlanId),
    vxlanId,
    port: swarmPort,
    source,
  }));
  return [...tunnels, ...foreign];
}

export function interfaceOf(vxlanId: number): string {
  return `${tunnelPrefix}${vxlanId}`;
}

function foreignInterfaceOf(vxlanId: number): string {
  return `${foreignPrefix}${vxlanId}`;
}

function isForeign({ byGossip }: CarriedEndpoint): boolean {
  return byGossip;
}

/** Returns a function that derives the addresses of the network's endpoints. */
export function addressesOf({
  options,
  subnets,
  version6Subnet,
}: CarriedNetwork): (endpoint: CarriedEndpoint) => EndpointAddresses {
  const toForeign = isEncrypted(options) ? foreignInterfaceOf : interfaceOf;
  const homes = subnets.flatMap(({ subnet, vxlanId }) => {
    const range = parseSubnet(subnet);
    const [iface, foreign] = [interfaceOf(vxlanId), toForeign(vxlanId)];
    return range === undefined ? [] : [{ range, iface, foreign }];
  });
  return (endpoint) => {
    const address = bare(endpoint.address);
    const version6Address = version6Subnet === "" ? "" : toIpv6(address, version6Subnet);
    const number = parseIpv4(address);
    const home = homes.find(({ range }) => number !== undefined && isInSubnet(range, number));
    const isReached = home !== undefined && endpoint.nodeAddress !== "";
    const route = {
      mac: endpoint.mac || macOf(address),
      host: isEncrypted(options) ? innerAddressOf(endpoint) : endpoint.nodeAddress,
      iface: (endpoint.byGossip ? home?.foreign : home?.iface) ?? "",
    };
    const addresses = version6Address === "" ? [address] : [address, version6Address];
    const neighbors = isReached ? addresses.map((own) => ({ address: own, ...route })) : [];
    return { address, version6Address, neighbors };
  };
}

/** Includes services without active tasks, so that connections to them are refused immediately. */
function balancersOf(
  map: EndpointMap,
  { id: networkId, version6Subnet }: CarriedNetwork,
  tasks: readonly CarriedEndpoint[],
  toAddresses: (endpoint: CarriedEndpoint) => EndpointAddresses,
): readonly Balancer[] {
  const backends = new Set([...map.services.keys()].flatMap((id) => map.backendsOf(networkId, id)));
  const active = Map.groupBy(
    tasks.filter((task) => backends.has(task)),
    ({ serviceId }) => serviceId,
  );
  const balancers = [...map.services.values()].flatMap(({ id, places, sticky: isSticky }) => {
    const virtual =
      places.find((attachment) => attachment.networkId === networkId)?.virtualAddress ?? "";
    if (virtual === "") return [];
    return [{ address: bare(virtual), isSticky, targets: (active.get(id) ?? []).map(toAddresses) }];
  });
  return [
    ...balancers.map(({ address, isSticky, targets }) => ({
      address,
      isSticky,
      targets: targets.map((target) => target.address),
    })),
    ...(version6Subnet === "" ? [] : balancers).map(({ address, isSticky, targets }) => ({
      address: toIpv6(address, version6Subnet),
      isSticky,
      targets: targets.map((target) => target.version6Address),
    })),
  ].sort((left, right) => compareText(left.address, right.address));
}

export function sortById<Kind extends { readonly id: string }>(
  records: readonly Kind[],
): readonly Kind[] {
  return [...records].sort((left, right) => compareText(left.id, right.id));
}
