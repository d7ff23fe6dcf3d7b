// Lists the endpoints of a network and counts its free addresses.
import type {
  IPAMConfig,
  Network,
  NetworkAttachment,
  Node,
  Service,
  Task,
} from "@swarmkit/proto/types";
import { ipv6SubnetOf, toIpv6 } from "../addresses/index.ts";
import {
  compareText,
  isGlobal,
  isTerminal,
  parseIpv4,
  parseSubnet,
  usableRange,
} from "../index.ts";
import { nodeName, serviceName } from "../text/names.ts";
import { placeName } from "./task-phase.ts";

export interface NetworkMember {
  readonly kind: "service" | "task" | "node";
  readonly id: string;
  readonly name: string;
  /** In CIDR notation. Empty if managers do not allocate addresses on this network. */
  readonly address: string;
  /** Empty if the network has no IPv6. */
  readonly version6Address: string;
  readonly nodeId: string;
  readonly node: string;
  /** The task or node state. */
  readonly state: string;
}

/** Usage of the addresses that managers allocate. */
export interface AddressCount {
  readonly used: number;
  readonly free: number;
}

/** An endpoint as the store records it, without the derived IPv6 address. */
type Place = Omit<NetworkMember, "version6Address">;

export interface NetworkUse {
  /** Undefined if managers do not allocate addresses on this network. */
  readonly addresses: AddressCount | undefined;
  readonly members: readonly NetworkMember[];
}

export interface SwarmObjects {
  readonly services: readonly Service[];
  readonly tasks: readonly Task[];
  readonly nodes: readonly Node[];
}

export function findNetworkUse(network: Network, swarm: SwarmObjects): NetworkUse {
  const subnet = ipv6SubnetOf(network);
  const places = [
    ...listServices(network.id, swarm).sort(byName),
    ...listTasks(network.id, swarm),
    ...listNodes(network.id, swarm).sort(byName),
  ];
  const members = places.map((place) => {
    const hasBoth = subnet !== undefined && place.address !== "";
    return { ...place, version6Address: hasBoth ? toIpv6(place.address, subnet) : "" };
  });
  return { addresses: countAddresses(network, members), members };
}

function listServices(networkId: string, { services }: SwarmObjects): Place[] {
  return services.flatMap((service) => {
    const place = service.endpoint?.virtualIps.find((virtual) => virtual.networkId === networkId);
    if (place === undefined || place.addr === "") return [];
    const { id } = service;
    const nowhere = { nodeId: "", node: "", state: "" };
    return [{ kind: "service", id, name: serviceName(service), address: place.addr, ...nowhere }];
  });
}

/** Terminated tasks are skipped, because they have released their addresses. */
function listTasks(networkId: string, { nodes, services, tasks }: SwarmObjects): readonly Place[] {
  const nodeNames = new Map(nodes.map((node) => [node.id, nodeName(node)]));
  const specs = new Map(services.map(({ id, spec }) => [id, spec]));
  return tasks
    .filter(({ status }) => !isTerminal(status.state))
    .sort(
      (left, right) =>
        compareText(left.serviceAnnotations.name, right.serviceAnnotations.name) ||
        left.slot - right.slot ||
        compareText(left.id, right.id),
    )
    .flatMap((task) => {
      const place = findPlace(task.networks, networkId);
      if (place === undefined) return [];
      const { id, nodeId, serviceId, status } = task;
      const spec = specs.get(serviceId);
      // A task without a service represents a standalone container.
      const name =
        serviceId === ""
          ? task.annotations.name || task.spec.networks[0]?.aliases[0] || id
          : placeName(task, task.slot === 0 && spec !== undefined && isGlobal(spec));
      const node = nodeNames.get(nodeId) ?? nodeId;
      const address = place.addresses[0] ?? "";
      return [{ kind: "task", id, name, address, nodeId, node, state: status.state }];
    });
}

function listNodes(networkId: string, { nodes }: SwarmObjects): Place[] {
  return nodes.flatMap((node) => {
    const place = findPlace(node.attachments, networkId);
    if (place === undefined) return [];
    const name = nodeName(node);
    const { id, status } = node;
    const address = place.addresses[0] ?? "";
    return [{ kind: "node", id, name, address, nodeId: id, node: name, state: status.state }];
  });
}

function findPlace(
  places: readonly NetworkAttachment[],
  networkId: string,
): NetworkAttachment | undefined {
  return places.find(({ network }) => network?.id === networkId);
}

/** Gateways and reserved addresses also count as used. */
function countAddresses(
  { ipam }: Network,
  members: readonly NetworkMember[],
): AddressCount | undefined {
  const configs = ipam?.configs ?? [];
  const ranges = configs.flatMap(({ range, subnet: text }) => {
    const subnet = parseSubnet(text);
    return subnet === undefined ? [] : [usableRange(subnet, range)];
  });
  if (ranges.length === 0) return undefined;
  const taken = [...members.map(({ address }) => address), ...configs.flatMap(keptAddresses)];
  const numbers = new Set(taken.flatMap((address) => parseIpv4(address) ?? []));
  const total = ranges.reduce((sum, { first, last }) => sum + last - first + 1, 0);
  const takenOfRanges = [...numbers].filter((number) =>
    ranges.some(({ first, last }) => first <= number && number <= last),
  );
  return { used: numbers.size, free: Math.max(total - takenOfRanges.length, 0) };
}

function keptAddresses({ gateway, reserved }: IPAMConfig): readonly string[] {
  return [gateway, ...Object.values(reserved)];
}

function byName(left: Place, right: Place): number {
  return compareText(left.name, right.name) || compareText(left.id, right.id);
}
