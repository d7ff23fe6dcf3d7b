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
import { chooseVersion6Subnet, findVersion6, isVersion6 } from "@swarmkit/spec/addresses";
import { type Allocation, allocated, waitFor } from "./allocation.ts";
import { addressSpace, vxlanSpace } from "./claims.ts";
import type { HeldNumbers } from "./held-numbers.ts";
import { networkKey, numberKey, spaceKey, subnetKey } from "./keys.ts";

/** VXLAN ids that managers give out (Docker's). A network may ask for one below. */
const vxlanIds = { first: 4096, last: 16_777_215 };

/** Where new subnets come from. */
export interface DefaultPools {
  readonly pools: readonly Subnet[];
  readonly prefixBits: number;
}

/** The subnets of all networks, by network. */
export type SubnetsInUse = ReadonlyMap<string, readonly Subnet[]>;

export interface NetworkFacts {
  readonly held: HeldNumbers;
  readonly subnets: SubnetsInUse;
  readonly defaults: DefaultPools;
  /** Networks that the nodes' hosts are on or have routes to. */
  readonly hostSubnets: readonly Subnet[];
}

type NetworkState = Required<Pick<Network, "driverState" | "ipam">>;

/** Subnets with gateways and VXLAN ids for an overlay; the driver's name for a node's own network. */
export function allocateNetwork(network: Network, facts: NetworkFacts): Allocation<NetworkState> {
  const name = driverOf(network.spec);
  if (isLocal(network)) {
    // Agents of Docker's expect the empty driver.
    const ipam = { driver: { name: "", options: {} }, configs: [] };
    return allocated({ driverState: { name, options: {} }, ipam });
  }
  const configs = allocateSubnets(network, facts);
  if (!configs.ok) return configs;
  const ids = allocateVxlanIds(network, configs.value.length, facts.held);
  if (!ids.ok) return ids;
  const options = { ...network.spec.driverConfig?.options, [vxlanIdsOption]: ids.value.join(",") };
  const driver = { name: "default", options: network.spec.ipam?.driver?.options ?? {} };
  const ipam = { driver, configs: [...configs.value, ...chooseVersion6(network)] };
  return allocated({ driverState: { name, options }, ipam });
}

function chooseVersion6({ id, spec }: Network): readonly IPAMConfig[] {
  if (!spec.ipv6Enabled) return [];
  const chosen = { ...anySubnet, family: "IPV6", subnet: chooseVersion6Subnet(id) } as const;
  return [findVersion6(spec.ipam?.configs) ?? chosen];
}

function allocateSubnets(
  network: Network,
  { held, subnets, defaults, hostSubnets }: NetworkFacts,
): Allocation<readonly IPAMConfig[]> {
  const all = network.spec.ipam?.configs ?? [];
  const wanted = all.filter(({ subnet }) => !isVersion6(subnet));
  const taken = new Map(subnets);
  const configs: IPAMConfig[] = [];
  for (const config of wanted.length === 0 ? [anySubnet] : wanted) {
    const chosen =
      config.subnet === ""
        ? chooseSubnet(taken, defaults, hostSubnets)
        : checkSubnet(network, config.subnet, taken);
    if (!chosen.ok) return chosen;
    const subnet = chosen.value;
    taken.set(network.id, [...(taken.get(network.id) ?? []), subnet]);
    const range = usableRange(subnet, config.range);
    keepReserved(network, config, held);
    const gateway = parseIpv4(config.gateway) ?? held.pickNext(addressSpace(network.id), range);
    if (gateway === undefined) {
      return waitFor(`subnet ${config.subnet} has no address for a gateway: use a larger one`);
    }
    const text = config.subnet === "" ? formatSubnet(subnet) : config.subnet;
    configs.push({ ...config, subnet: text, gateway: formatIpv4(gateway) });
  }
  return allocated(configs);
}

/** What somebody else has in a subnet is given to nobody, its gateway included. */
function keepReserved({ id }: Network, { reserved }: IPAMConfig, held: HeldNumbers): void {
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
    return waitFor(`network ${name} has ${text}, which is no IPv4 subnet: make it anew with one`);
  }
  if (subnet.first === subnet.last) {
    const why = `subnet ${text} of network ${name} has one address, which its gateway takes`;
    return waitFor(`${why}: make it anew with a larger one`);
  }
  for (const [owner, others] of taken) {
    if (!others.some((other) => doSubnetsOverlap(other, subnet))) continue;
    const why = `subnet ${text} of network ${name} overlaps with another network's`;
    return waitFor(`${why}: make it anew with another subnet`, networkKey(owner));
  }
  return allocated(subnet);
}

/** A subnet that overlaps a host's network is better than none: the doctor reports it. */
function chooseSubnet(
  taken: SubnetsInUse,
  defaults: DefaultPools,
  hostSubnets: readonly Subnet[],
): Allocation<Subnet> {
  const used = [...taken.values()].flat();
  const subnet =
    findFreeSubnet([...used, ...hostSubnets], defaults) ?? findFreeSubnet(used, defaults);
  if (subnet !== undefined) return allocated(subnet);
  const why = "the default address pools have no free subnet: remove networks, or name a subnet";
  return waitFor(why, subnetKey);
}

/** The lowest subnet of the default pools that overlaps none of these. */
function findFreeSubnet(taken: readonly Subnet[], defaults: DefaultPools): Subnet | undefined {
  const used = [...taken].sort((left, right) => left.first - right.first);
  for (const pool of defaults.pools) {
    let candidate = subnetAt(pool.first, Math.max(defaults.prefixBits, pool.prefixBits));
    for (const other of used) {
      if (other.first > candidate.last) break;
      if (other.last < candidate.first) continue;
      candidate = subnetAt(Math.max(other.last, candidate.last) + 1, candidate.prefixBits);
    }
    if (candidate.last <= pool.last) return candidate;
  }
  return undefined;
}

/** The ids that the network asks for, then the next free ones: one for each subnet. */
function allocateVxlanIds(
  network: Network,
  count: number,
  held: HeldNumbers,
): Allocation<readonly number[]> {
  const wanted = network.spec.driverConfig?.options[vxlanIdsOption] ?? "";
  const ids = wanted === "" ? [] : wanted.split(",").map(Number);
  const { name } = network.spec.annotations;
  for (const id of ids.slice(0, count)) {
    if (!Number.isInteger(id) || id < 1 || id > vxlanIds.last) {
      return waitFor(`network ${name} asks for the VXLAN id ${id}, which is none: make it anew`);
    }
    const claim = { space: vxlanSpace, number: id };
    if (held.pick(networkKey(network.id), claim)) continue;
    const why = `VXLAN id ${id} of network ${name} is in use: make it anew with another, or none`;
    return waitFor(why, numberKey(claim));
  }
  const chosen = ids.slice(0, count);
  while (chosen.length < count) {
    const id = held.pickNext(vxlanSpace, vxlanIds);
    if (id === undefined) {
      return waitFor("all VXLAN ids are in use: remove networks", spaceKey(vxlanSpace));
    }
    chosen.push(id);
  }
  return allocated(chosen);
}
