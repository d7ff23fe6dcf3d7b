// The ranges from which new networks get their subnets.
import type { Cluster } from "@swarmkit/proto/types";
import { defaultAddressPool, defaultSubnetSize } from "../networks.ts";
import { addressPoolPolicy, subnetSizePolicy } from "../policies/address-pool-policies.ts";
import { readPolicy } from "../policies/policy.ts";
import { doSubnetsOverlap, formatSubnet, parseSubnet, type Subnet, subnetAt } from "../subnet.ts";
import { nameSome } from "../text/names.ts";

export type AddressPools = Pick<Cluster, "defaultAddressPool" | "subnetSize">;

/** The address pools from which new subnets are allocated. */
export interface DefaultPools {
  readonly pools: readonly Subnet[];
  readonly prefixBits: number;
}

export interface HostNetwork {
  readonly host: string;
  readonly subnet: Subnet;
}

interface PoolFault {
  readonly why: string;
  readonly remedy: string;
}

export const exhaustedPoolsReason =
  "the default address pools have no free subnet: remove unused networks, specify a subnet, or choose larger pools with 'swarmctl cluster update --default-addr-pool'";

/** SwarmKit's fields are set once, when the swarm is initialized. The policies can change, and take precedence. */
export function addressPoolsOf(
  cluster: Partial<AddressPools & Pick<Cluster, "spec">> | undefined,
): AddressPools {
  const chosen = cluster?.spec && readPolicy(addressPoolPolicy, cluster.spec);
  const size = cluster?.spec && readPolicy(subnetSizePolicy, cluster.spec);
  return {
    defaultAddressPool:
      [chosen, cluster?.defaultAddressPool].find((pools) => pools?.length) ?? defaultAddressPool,
    subnetSize: size || cluster?.subnetSize || defaultSubnetSize,
  };
}

/** Whether the pools already are what swarmd's flags ask for. An empty list and a size of 0 ask for nothing. */
export function hasAddressPools(current: AddressPools, wanted: AddressPools): boolean {
  const { format } = addressPoolPolicy.type;
  const { defaultAddressPool: pools, subnetSize } = wanted;
  const hasPools = pools.length === 0 || format(pools) === format(current.defaultAddressPool);
  return hasPools && [0, current.subnetSize].includes(subnetSize);
}

/** A pool that is smaller than one subnet would stop the allocator of a Docker leader. */
export function findPoolFault({
  defaultAddressPool: pools,
  subnetSize,
}: AddressPools): PoolFault | undefined {
  const small = pools.find((pool) => Number(pool.split("/")[1]) > subnetSize);
  if (small === undefined) return undefined;
  return {
    why: `the address pool ${small} has no room for a /${subnetSize} subnet`,
    remedy: "use a larger --default-addr-pool, or a higher --default-addr-pool-mask-length",
  };
}

/** Pools may contain the hosts' own networks, which the allocator avoids, but must leave room beside them. */
export function findPoolOverlap(
  wanted: AddressPools,
  networks: readonly HostNetwork[],
): PoolFault | undefined {
  const defaults = toDefaultPools(wanted);
  if (
    findFreeSubnet(
      networks.map(({ subnet }) => subnet),
      defaults,
    ) !== undefined
  )
    return undefined;
  const overlaps = networks
    .filter(({ subnet }) => defaults.pools.some((pool) => doSubnetsOverlap(pool, subnet)))
    .map(({ host, subnet }) => `${formatSubnet(subnet)} on ${host}`);
  return {
    why: `every subnet of the address pools overlaps a host network (${nameSome(overlaps)})`,
    remedy: "choose a --default-addr-pool that no host or Docker network uses",
  };
}

export function toDefaultPools({
  defaultAddressPool: texts,
  subnetSize,
}: AddressPools): DefaultPools {
  return { pools: texts.flatMap((text) => parseSubnet(text) ?? []), prefixBits: subnetSize };
}

/** Returns the lowest subnet in the default pools that does not overlap `taken`. */
export function findFreeSubnet(
  taken: readonly Subnet[],
  defaults: DefaultPools,
): Subnet | undefined {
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
