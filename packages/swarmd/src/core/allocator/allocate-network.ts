import type { IPAMConfig, Network } from "@swarmkit/proto/types";
import {
  doSubnetsOverlap,
  driverOf,
  formatIpv4,
  formatSubnet,
  isLocal,
  parseIpv4,
  parseSubnet,
  type Subnet,
  subnetAt,
  usableRange,
  vxlanIdsOption,
} from "@swarmkit/spec";
import { chooseIpv6Subnet, findIpv6, hasSwarmAddresses, isIpv6 } from "@swarmkit/spec/addresses";
import { isGateway } from "@swarmkit/spec/gateway";
import { type DefaultPools, exhaustedPoolsReason, findFreeSubnet } from "@swarmkit/spec/overlay";
import type { ReadView } from "../store/types.ts";
import { type Allocation, allocated, waitFor } from "./allocation.ts";
import type { AllocationPool } from "./allocation-pool.ts";
import { addressSpace, vxlanSpace } from "./claims.ts";
import { listRememberedAddresses, type RememberedAddresses } from "./identities.ts";
import { networkKey, numberKey, spaceKey, subnetKey } from "./keys.ts";

/** The range of automatically assigned VXLAN IDs, as in Docker. A network may request a lower ID explicitly. */
const vxlanIds = { first: 4096, last: 16_777_215 };

/** The usual size of a cloud's private network. A host sees only its own subnet, and reaches the rest by its default route. */
const cloudPrefixBits = 16;

/** The subnets of all networks, keyed by network ID. */
export type SubnetsInUse = ReadonlyMap<string, readonly Subnet[]>;

export interface NetworkFacts {
  readonly held: AllocationPool;
  readonly subnets: SubnetsInUse;
  readonly view: ReadView;
  readonly defaults: DefaultPools;
  /** Subnets that the nodes' hosts are attached to or have routes to. */
  readonly hostSubnets: readonly Subnet[];
}

type NetworkState = Required<Pick<Network, "driverState" | "ipam">>;

/** Allocates subnets and gateways, and VXLAN IDs for an overlay network. Without swarm addresses, only the driver name is set. */
export function allocateNetwork(network: Network, facts: NetworkFacts): Allocation<NetworkState> {
  const name = driverOf(network.spec);
  if (!hasSwarmAddresses(network)) {
    // Docker's agents expect an empty IPAM driver.
    const ipam = { driver: { name: "", options: {} }, configs: [] };
    return allocated({ driverState: { name, options: {} }, ipam });
  }
  const configs = allocateSubnets(network, facts);
  if (!configs.ok) return configs;
  const driver = { name: "default", options: network.spec.ipam?.driver?.options ?? {} };
  const ipam = { driver, configs: [...configs.value, ...chooseIpv6(network)] };
  if (isLocal(network)) return allocated({ driverState: { name, options: {} }, ipam });
  const ids = allocateVxlanIds(network, configs.value.length, facts.held);
  if (!ids.ok) return ids;
  const options = { ...network.spec.driverConfig?.options, [vxlanIdsOption]: ids.value.join(",") };
  return allocated({ driverState: { name, options }, ipam });
}

function chooseIpv6({ id, spec }: Network): readonly IPAMConfig[] {
  if (!spec.ipv6Enabled) return [];
  const chosen = { ...anySubnet, family: "IPV6", subnet: chooseIpv6Subnet(id) } as const;
  return [findIpv6(spec.ipam?.configs) ?? chosen];
}

function allocateSubnets(network: Network, facts: NetworkFacts): Allocation<readonly IPAMConfig[]> {
  const { held, subnets } = facts;
  const all = network.spec.ipam?.configs ?? [];
  const wanted = all.filter(({ subnet }) => !isIpv6(subnet));
  const taken = new Map(subnets);
  const configs: IPAMConfig[] = [];
  for (const config of wanted.length === 0 ? [anySubnet] : wanted) {
    const chosen =
      config.subnet === ""
        ? chooseSubnet(network, taken, facts)
        : checkSubnet(network, config.subnet, taken);
    if (!chosen.ok) return chosen;
    const subnet = chosen.value;
    taken.set(network.id, [...(taken.get(network.id) ?? []), subnet]);
    // A LAN's router is not in the range that is set aside for tasks.
    const range = usableRange(subnet, isLocal(network) ? "" : config.range);
    keepReserved(network, config, held);
    const gateway = parseIpv4(config.gateway) ?? held.pickNext(addressSpace(network.id), range);
    if (gateway === undefined) {
      return waitFor(
        `subnet ${config.subnet} has no room for a gateway address: use a larger subnet`,
      );
    }
    const text = config.subnet === "" ? formatSubnet(subnet) : config.subnet;
    configs.push({ ...config, subnet: text, gateway: formatIpv4(gateway) });
  }
  return allocated(configs);
}

/** Claims the subnet's reserved addresses so that they are never allocated, not even to the gateway. */
function keepReserved({ id }: Network, { reserved }: IPAMConfig, held: AllocationPool): void {
  for (const text of Object.values(reserved)) {
    const number = parseIpv4(text);
    if (number !== undefined) held.pick(networkKey(id), { space: addressSpace(id), number });
  }
}

const anySubnet: IPAMConfig = {
  family: "IPV4",
  subnet: "",
  range: "",
  gateway: "",
  reserved: {},
};

function checkSubnet(network: Network, text: string, taken: SubnetsInUse): Allocation<Subnet> {
  const { name } = network.spec.annotations;
  const subnet = parseSubnet(text);
  if (subnet === undefined) {
    return waitFor(
      `${text} is not a valid IPv4 subnet: recreate network ${name} with a valid subnet`,
    );
  }
  if (subnet.first === subnet.last) {
    const why = `subnet ${text} of network ${name} has only one address, which the gateway needs`;
    return waitFor(`${why}: recreate the network with a larger subnet`);
  }
  for (const [owner, others] of taken) {
    if (!others.some((other) => doSubnetsOverlap(other, subnet))) continue;
    const why = `subnet ${text} of network ${name} overlaps with another network`;
    return waitFor(`${why}: recreate the network with a different subnet`, networkKey(owner));
  }
  return allocated(subnet);
}

/** Every routed task joins the gateway's network, so it gets a larger subnet if the pools have plenty of room. */
function sizedFor({ spec }: Network, defaults: DefaultPools): DefaultPools {
  const hasRoom = defaults.pools.some(({ prefixBits }) => prefixBits <= 16);
  if (!hasRoom || !isGateway(spec.annotations)) return defaults;
  return { ...defaults, prefixBits: Math.min(defaults.prefixBits, 20) };
}

/**
 * A recreated network gets the subnet of its replicas' addresses back. Others prefer a subnet that is far from every host
 * network, and then one that at least overlaps none. `swarmctl doctor` reports an overlap.
 */
function chooseSubnet(
  network: Network,
  taken: SubnetsInUse,
  { defaults: pools, hostSubnets, view }: NetworkFacts,
): Allocation<Subnet> {
  const defaults = sizedFor(network, pools);
  const used = [...taken.values()].flat();
  // The removed network holds its subnet while a lost node has its tasks. A node replaces it before it uses its namesake.
  const live = [...taken].flatMap(([id, own]) => (view.get("network", id) ? own : []));
  const isFree = (it: Subnet): boolean =>
    isInPools(it, defaults) && ![...live, ...hostSubnets].some((one) => doSubnetsOverlap(one, it));
  const remembered = listRememberedAddresses(view);
  const former = listSubnets(remembered.get(network.spec.annotations.name)).find(isFree);
  if (former !== undefined) return allocated(former);
  const awaited = [...remembered.values()].flatMap(listSubnets);
  const surroundings = hostSubnets.map(({ first, prefixBits }) =>
    subnetAt(first, Math.min(prefixBits, cloudPrefixBits)),
  );
  const subnet =
    findFreeSubnet([...used, ...surroundings, ...awaited], defaults) ??
    findFreeSubnet([...used, ...surroundings], defaults) ??
    findFreeSubnet([...used, ...hostSubnets], defaults) ??
    findFreeSubnet(used, defaults);
  return subnet === undefined ? waitFor(exhaustedPoolsReason, subnetKey) : allocated(subnet);
}

function listSubnets(addresses: RememberedAddresses | undefined): readonly Subnet[] {
  const subnets = [...(addresses ?? [])].map(([number, text]) =>
    subnetAt(number, Number(text.split("/")[1])),
  );
  return [...new Map(subnets.map((it) => [it.first, it])).values()];
}

/** A user who has changed the pools expects a recreated network to follow them. */
function isInPools(subnet: Subnet, { pools, prefixBits }: DefaultPools): boolean {
  return pools.some(
    (pool) =>
      doSubnetsOverlap(pool, subnet) && subnet.prefixBits === Math.max(prefixBits, pool.prefixBits),
  );
}

/** Allocates one VXLAN ID per subnet: first the requested IDs, then the next free ones. */
function allocateVxlanIds(
  network: Network,
  count: number,
  held: AllocationPool,
): Allocation<readonly number[]> {
  const wanted = network.spec.driverConfig?.options[vxlanIdsOption] ?? "";
  const ids = wanted === "" ? [] : wanted.split(",").map(Number);
  const { name } = network.spec.annotations;
  for (const id of ids.slice(0, count)) {
    if (!Number.isInteger(id) || id < 1 || id > vxlanIds.last) {
      return waitFor(`network ${name} has the invalid VXLAN ID ${id}: recreate it with a valid ID`);
    }
    const claim = { space: vxlanSpace, number: id };
    if (held.pick(networkKey(network.id), claim)) continue;
    const why = `VXLAN ID ${id} of network ${name} is already in use: recreate the network with a different ID, or omit the ID`;
    return waitFor(why, numberKey(claim));
  }
  const chosen = ids.slice(0, count);
  while (chosen.length < count) {
    const id = held.pickNext(vxlanSpace, vxlanIds);
    if (id === undefined) {
      return waitFor("all VXLAN IDs are in use: remove unused networks", spaceKey(vxlanSpace));
    }
    chosen.push(id);
  }
  return allocated(chosen);
}
