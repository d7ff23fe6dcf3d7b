// Allocates IP addresses on a network, which may have several subnets.

import type { IPAMConfig, Network } from "@swarmkit/proto/types";
import {
  formatIpv4,
  isInSubnet,
  parseIpv4,
  parseSubnet,
  type Subnet,
  usableRange,
} from "@swarmkit/spec";
import { ipv6SubnetOf, toIpv6 } from "@swarmkit/spec/addresses";
import { formatFullNetworks } from "@swarmkit/spec/placement";
import { type Allocation, allocated, waitFor } from "./allocation.ts";
import type { AllocationPool } from "./allocation-pool.ts";
import { addressSpace } from "./claims.ts";
import type { RememberedAddresses } from "./identities.ts";
import { addressKey, numberKey } from "./keys.ts";

interface AddressRequest {
  /** Requested addresses. If any are given, the first free one is used. */
  readonly requests?: readonly string[];
  /** The owners whose claims on a requested address are no obstacle. */
  readonly sharers?: readonly string[];
  /** The number of addresses that must remain free. */
  readonly reserve?: number;
  /** The addresses of replicas that have no task now. They are given away last. */
  readonly remembered?: RememberedAddresses | undefined;
}

/** Picks an address in CIDR notation, such as `10.0.1.2/24`. */
export function pickAddress(
  held: AllocationPool,
  owner: string,
  network: Network,
  { remembered, requests = [], reserve = 0, sharers = [] }: AddressRequest = {},
): Allocation<string> {
  const { name } = network.spec.annotations;
  const space = addressSpace(network.id);
  const configs = network.ipam?.configs ?? [];
  if (requests.length > 0) return pickRequested(held, owner, network, { requests, sharers });
  const isReserved = reserve > 0 && !hasMoreAddresses(held, network, reserve);
  for (const skipped of remembered ? [remembered, undefined] : [undefined]) {
    for (const { subnet: text, range } of isReserved ? [] : configs) {
      const subnet = parseSubnet(text);
      if (subnet === undefined) continue;
      const address = held.pickNext(space, usableRange(subnet, range), skipped);
      if (address !== undefined) return allocated(toText(address, subnet));
    }
  }
  const why = `${formatFullNetworks([name])}: stop some of its tasks, or use a network with a larger subnet`;
  return waitFor(why, addressKey(network.id));
}

/** Whether the network has more than `count` free addresses. */
export function hasMoreAddresses(
  held: AllocationPool,
  { id, ipam }: Network,
  count: number,
): boolean {
  const ranges = (ipam?.configs ?? []).flatMap(({ range, subnet: text }) => {
    const subnet = parseSubnet(text);
    return subnet === undefined ? [] : [usableRange(subnet, range)];
  });
  return held.hasMoreFree(addressSpace(id), ranges, count);
}

/** Returns an endpoint's addresses: the given IPv4 address, plus the derived IPv6 address if the network has IPv6. */
export function placeAt(address: string, network: Network): readonly string[] {
  const subnet = ipv6SubnetOf(network);
  return subnet === undefined ? [address] : [address, toIpv6(address, subnet)];
}

function pickRequested(
  held: AllocationPool,
  owner: string,
  network: Network,
  { requests = [], sharers }: AddressRequest,
): Allocation<string> {
  const space = addressSpace(network.id);
  const keys: string[] = [];
  for (const requested of requests) {
    const number = parseIpv4(requested);
    const subnet = number === undefined ? undefined : findSubnet(network.ipam?.configs, number);
    if (number === undefined || subnet === undefined) continue;
    if (held.pick(owner, { space, number }, sharers)) return allocated(toText(number, subnet));
    keys.push(numberKey({ space, number }));
  }
  const { name } = network.spec.annotations;
  const wanted = requests.join(" and ");
  return keys.length === 0
    ? waitFor(
        `network ${name} does not contain the address ${wanted}: request an address in one of its subnets`,
      )
    : waitFor(
        `address ${wanted} is already in use on network ${name}: request a different address, or omit it`,
        ...keys,
      );
}

function findSubnet(
  configs: readonly IPAMConfig[] | undefined,
  address: number,
): Subnet | undefined {
  return (configs ?? [])
    .flatMap(({ subnet }) => parseSubnet(subnet) ?? [])
    .find((subnet) => isInSubnet(subnet, address));
}

function toText(address: number, { prefixBits }: Subnet): string {
  return `${formatIpv4(address)}/${prefixBits}`;
}
