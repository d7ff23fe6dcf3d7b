// Reads a namespace's actual state, which may come from a previous swarmd process or have been changed externally.
import {
  bridgeDevice,
  type KernelNetwork,
  type ShownForward,
  type ShownNeighbour,
  toKnownNeighbours,
} from "../../../core/network/kernel-network.ts";
import type { NetworkPlan } from "../../../core/network/network-plan.ts";
import { readKernel } from "./kernel-tools.ts";

interface ShownAddresses {
  /** Addresses of other scopes appear as empty objects. */
  readonly addr_info: readonly { readonly local?: string; readonly prefixlen?: number }[];
}

/** Lists global addresses only, because Linux gives every interface an IPv6 link-local address. */
const addressesOf = (device: string): readonly string[] => [
  "addr",
  "show",
  "dev",
  device,
  "scope",
  "global",
];

export async function readBack({
  address,
  namespace,
  version6Address,
}: Pick<NetworkPlan, "address" | "namespace" | "version6Address">): Promise<KernelNetwork> {
  const [neighbours, forwards, [link]] = await Promise.all([
    readKernel<ShownNeighbour>("ip", ["neigh", "show", "nud", "permanent"], { namespace }),
    readKernel<ShownForward>("bridge", ["fdb", "show"], { namespace }),
    readKernel<ShownAddresses>("ip", addressesOf(bridgeDevice), { namespace }),
  ]);
  const addresses = (link?.addr_info ?? []).flatMap(({ local, prefixlen }) =>
    local === undefined ? [] : [`${local}/${prefixlen}`],
  );
  return {
    neighbours: toKnownNeighbours(neighbours, forwards),
    serviceAddresses: new Set(
      addresses.filter((other) => other !== address && other !== version6Address),
    ),
  };
}
