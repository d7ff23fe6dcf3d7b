// Reads a namespace's actual state, which may come from a previous swarmd process or have been changed externally.
import {
  bridgeInterface,
  type KernelNetwork,
  type ShownForward,
  type ShownNeighbor,
  toKnownNeighbors,
} from "../../../core/network/kernel-network.ts";
import type { NetworkPlan } from "../../../core/network/network-plan.ts";
import { readKernel } from "./kernel-tools.ts";

interface ShownAddresses {
  /** Addresses of other scopes appear as empty objects. */
  readonly addr_info: readonly { readonly local?: string; readonly prefixlen?: number }[];
}

/** Lists global addresses only, because Linux gives every interface an IPv6 link-local address. */
const addressesOf = (iface: string): readonly string[] => [
  "addr",
  "show",
  "dev",
  iface,
  "scope",
  "global",
];

export async function readBack({
  address,
  namespace,
  version6Address,
}: Pick<NetworkPlan, "address" | "namespace" | "version6Address">): Promise<KernelNetwork> {
  const [neighbors, forwards, [link]] = await Promise.all([
    readKernel<ShownNeighbor>("ip", ["neigh", "show", "nud", "permanent"], { namespace }),
    readKernel<ShownForward>("bridge", ["fdb", "show"], { namespace }),
    readKernel<ShownAddresses>("ip", addressesOf(bridgeInterface), { namespace }),
  ]);
  const addresses = (link?.addr_info ?? []).flatMap(({ local, prefixlen }) =>
    local === undefined ? [] : [`${local}/${prefixlen}`],
  );
  return {
    neighbors: toKnownNeighbors(neighbors, forwards),
    serviceAddresses: new Set(
      addresses.filter((other) => other !== address && other !== version6Address),
    ),
  };
}
