// What the kernel of a node has to have for each overlay network: a pure function of the endpoint map.
import type { CarriedEndpoint, CarriedNetwork } from "@swarmkit/proto/types";
import { formatSubnet, isInSubnet, parseIpv4, parseSubnet, subnetAt } from "@swarmkit/spec";
import { isVersion6, toVersion6 } from "@swarmkit/spec/addresses";
import { hasVersion4, isEncrypted, overlayMtu, overlayPort } from "@swarmkit/spec/overlay";
import type { EndpointMap } from "./endpoint-map.ts";

/** Begins the name of a tunnel's device. */
export const tunnelPrefix = "vx";
/** And that of one that leads to Docker's nodes, where that is another. */
const foreignPrefix = `${tunnelPrefix}e`;

/** One subnet's way to the other nodes. */
export interface Tunnel {
  readonly device: string;
  readonly vxlanId: number;
  readonly port: number;
  /** The source of its packets, or `anySource`. A VXLAN device carries the IP version of this address only. */
  readonly source: string;
}

/** Leaves the source address to the routing table. */
export function anySource(host: string): string {
  return isVersion6(host) ? "::" : "0.0.0.0";
}

/** An address on another node. */
export interface Neighbour {
  readonly address: string;
  readonly mac: string;
  /** Where the node is reached. */
  readonly host: string;
  /** The tunnel that leads there. */
  readonly device: string;
}

/** A service's address, and where connections to it go. */
export interface Balancer {
  readonly address: string;
  readonly targets: readonly string[];
  /** One caller gets one of them. */
  readonly isSticky: boolean;
}

export interface NetworkPlan {
  readonly id: string;
  readonly name: string;
  /** Linux's, for this network alone. */
  readonly namespace: string;
  /** The node's own in the network, with the length of the subnet's prefix. */
  readonly address: string;
  /** False where tasks have IPv6 addresses only. */
  readonly hasVersion4: boolean;
  /** The same of IPv6; undefined on a network without. */
  readonly version6Address: string | undefined;
  readonly mac: string;
  readonly mtu: number;
  /** Whether it is the mesh's. */
  readonly isIngress: boolean;
  readonly isInternal: boolean;
  readonly isEncrypted: boolean;
  /** Containers that are no tasks may join. */
  readonly isAttachable: boolean;
  readonly tunnels: readonly Tunnel[];
  readonly neighbours: readonly Neighbour[];
  readonly balancers: readonly Balancer[];
  /** Of this node's tasks: one that calls its own service may get itself. */
  readonly localAddresses: readonly string[];
}

/** What somebody's place in a network comes to. Nothing of it changes while the place does not. */
export interface Place {
  readonly address: string;
  /** Empty on a network without IPv6. */
  readonly version6Address: string;
  /** By which others are reached: one for each of the addresses. */
  readonly neighbours: readonly Neighbour[];
}

/** The networks of a node, in the order of their ids. One that the node has no place in yet is left out. */
export function planNetworks(map: EndpointMap, nodeId: string): readonly NetworkPlan[] {
  return sortById([...map.networks.values()]).flatMap(
    (network) => planNetwork(map, { network, nodeId, toPlace: placesOf(network) }) ?? [],
  );
}

export interface PlannedNetwork {
  readonly network: CarriedNetwork;
  readonly nodeId: string;
  /** What `placesOf` gives for the network. */
  readonly toPlace: (endpoint: CarriedEndpoint) => Place;
}

/** Undefined while the node has no place in it. */
export function planNetwork(
  map: EndpointMap,
  { network, nodeId, toPlace }: PlannedNetwork,
): NetworkPlan | undefined {
  const { attachable, id, ingress, internal, name, options } = network;
  const endpoints = sortById(map.endpointsOf(id));
  const own = endpoints.find((endpoint) => endpoint.taskId === "" && endpoint.nodeId === nodeId);
  if (own === undefined) return undefined;
  const hasVersion6 = network.version6Subnet !== "";
  const tasks = endpoints.filter(({ taskId }) => taskId !== "");
  const local = tasks.filter((task) => task.nodeId === nodeId).map(toPlace);
  const host = own.nodeAddress;
  const underlay = { isVersion6: isVersion6(host) };
  // Older managers ignore the flag, and tell the other nodes another address.
  const source = host === map.chosenDataPath ? host : anySource(host);
  const remote = endpoints.filter(
    (other) => other.nodeId !== nodeId && isVersion6(other.nodeAddress) === underlay.isVersion6,
  );
  return {
    id,
    name,
    namespace: namespaceOf(id),
    address: own.address,
    hasVersion4: hasVersion4(options),
    version6Address: hasVersion6 ? toVersion6(own.address, network.version6Subnet) : undefined,
    mac: macOf(own.address),
    mtu: overlayMtu(options, underlay),
    isIngress: ingress,
    isInternal: internal,
    isEncrypted: isEncrypted(options),
    isAttachable: attachable,
    tunnels: tunnelsOf(network, { port: map.dataPathPort, source }, endpoints.some(isForeign)),
    neighbours: remote.flatMap((endpoint) => toPlace(endpoint).neighbours),
    balancers: balancersOf(map, network, tasks, toPlace),
    localAddresses: [
      ...local.map(({ address }) => address),
      ...(hasVersion6 ? local.map(({ version6Address }) => version6Address) : []),
    ],
  };
}

/** For a host that cannot encrypt as Docker's nodes do: it has to do without them. */
export function withoutForeign(plan: NetworkPlan): NetworkPlan {
  if (!plan.isEncrypted) return plan;
  const isOurs = ({ device }: Pick<Tunnel, "device">): boolean => !device.startsWith(foreignPrefix);
  const { neighbours, tunnels } = plan;
  return { ...plan, neighbours: neighbours.filter(isOurs), tunnels: tunnels.filter(isOurs) };
}

/** Short enough for the kernel's names of devices too. */
export function namespaceOf(networkId: string): string {
  return `sk-${networkId.slice(0, 12)}`;
}

/** The MAC that belongs to an IPv4 address, as Docker makes it: nobody has to ask for it. */
export function macOf(address: string): string {
  const octets = bare(address).split(".").map(Number);
  return ["02", "42", ...octets.map((octet) => octet.toString(16).padStart(2, "0"))].join(":");
}

/** The address to which such a MAC belongs; undefined for another MAC. */
export function addressOf(mac: string): string | undefined {
  const octets = /^02:42:(..):(..):(..):(..)$/.exec(mac)?.slice(1);
  return octets?.map((octet) => Number.parseInt(octet, 16)).join(".");
}

/** Parts of a subnet from which engines choose: managers give out addresses from its beginning. */
const partBits = 4;
const prefixBitsMax = 28;

/**
 * From where this node's engine chooses addresses for containers that are no tasks, so that engines seldom choose the same;
 * undefined for the whole of a small subnet.
 */
export function chooseEngineRange({ address }: Pick<NetworkPlan, "address">): string | undefined {
  const subnet = parseSubnet(address);
  const own = parseIpv4(address);
  if (subnet === undefined || own === undefined || subnet.prefixBits > prefixBitsMax) {
    return undefined;
  }
  const prefixBits = subnet.prefixBits + partBits;
  const half = 2 ** (partBits - 1);
  const part = half + ((own - subnet.first) % half);
  return formatSubnet(subnetAt(subnet.first + part * 2 ** (32 - prefixBits), prefixBits));
}

/** Without the length of the prefix. */
export function bare(address: string): string {
  const end = address.indexOf("/");
  return end === -1 ? address : address.slice(0, end);
}

/** Of an encrypted network, those to Docker's nodes are others. These know no port but the swarm's. */
function tunnelsOf(
  { options, subnets }: CarriedNetwork,
  { port: swarmPort, source }: Pick<Tunnel, "port" | "source">,
  hasForeign: boolean,
): readonly Tunnel[] {
  const port = overlayPort(options, swarmPort);
  const tunnels = subnets.map(({ vxlanId }) => ({
    device: deviceOf(vxlanId),
    vxlanId,
    port,
    source,
  }));
  if (!isEncrypted(options) || !hasForeign) return tunnels;
  const foreign = subnets.map(({ vxlanId }) => ({
    device: foreignDeviceOf(vxlanId),
    vxlanId,
    port: swarmPort,
    source,
  }));
  return [...tunnels, ...foreign];
}

export function deviceOf(vxlanId: number): string {
  return `${tunnelPrefix}${vxlanId}`;
}

function foreignDeviceOf(vxlanId: number): string {
  return `${foreignPrefix}${vxlanId}`;
}

function isForeign({ byGossip }: CarriedEndpoint): boolean {
  return byGossip;
}

/** What places in a network come to. */
export function placesOf({
  options,
  subnets,
  version6Subnet,
}: CarriedNetwork): (endpoint: CarriedEndpoint) => Place {
  const toForeign = isEncrypted(options) ? foreignDeviceOf : deviceOf;
  const homes = subnets.flatMap(({ subnet, vxlanId }) => {
    const range = parseSubnet(subnet);
    const [device, foreign] = [deviceOf(vxlanId), toForeign(vxlanId)];
    return range === undefined ? [] : [{ range, device, foreign }];
  });
  return (endpoint) => {
    const address = bare(endpoint.address);
    const version6Address = version6Subnet === "" ? "" : toVersion6(address, version6Subnet);
    const number = parseIpv4(address);
    const home = homes.find(({ range }) => number !== undefined && isInSubnet(range, number));
    const isReached = home !== undefined && endpoint.nodeAddress !== "";
    const way = {
      mac: endpoint.mac || macOf(address),
      host: endpoint.nodeAddress,
      device: (endpoint.byGossip ? home?.foreign : home?.device) ?? "",
    };
    const addresses = version6Address === "" ? [address] : [address, version6Address];
    const neighbours = isReached ? addresses.map((own) => ({ address: own, ...way })) : [];
    return { address, version6Address, neighbours };
  };
}

/** Also of services without a task that takes connections: theirs are refused at once. */
function balancersOf(
  map: EndpointMap,
  { id: networkId, version6Subnet }: CarriedNetwork,
  tasks: readonly CarriedEndpoint[],
  toPlace: (endpoint: CarriedEndpoint) => Place,
): readonly Balancer[] {
  const active = Map.groupBy(
    tasks.filter(({ state }) => state === "ACTIVE"),
    ({ serviceId }) => serviceId,
  );
  const balancers = [...map.services.values()].flatMap(({ id, places, sticky: isSticky }) => {
    const virtual = places.find((place) => place.networkId === networkId)?.virtualAddress ?? "";
    if (virtual === "") return [];
    return [{ address: bare(virtual), isSticky, targets: (active.get(id) ?? []).map(toPlace) }];
  });
  return [
    ...balancers.map(({ address, isSticky, targets }) => ({
      ...{ address, isSticky },
      targets: targets.map((target) => target.address),
    })),
    ...(version6Subnet === "" ? [] : balancers).map(({ address, isSticky, targets }) => ({
      ...{ address: toVersion6(address, version6Subnet), isSticky },
      targets: targets.map((target) => target.version6Address),
    })),
  ].sort((left, right) => compare(left.address, right.address));
}

export function sortById<Kind extends { readonly id: string }>(
  records: readonly Kind[],
): readonly Kind[] {
  return [...records].sort((left, right) => compare(left.id, right.id));
}

function compare(left: string, right: string): number {
  if (left === right) return 0;
  return left < right ? -1 : 1;
}
