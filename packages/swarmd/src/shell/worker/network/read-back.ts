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
import type { ShownAddresses } from "./namespaces.ts";

export async function readBack({
  address,
  namespace,
  version6Address,
}: Pick<NetworkPlan, "address" | "namespace" | "version6Address">): Promise<KernelNetwork> {
  // Global addresses only, because Linux gives every interface an IPv6 link-local address.
  const showAddresses = ["addr", "show", "dev", bridgeInterface, "scope", "global"];
  const [neighbors, forwards, [link]] = await Promise.all([
    readKernel<ShownNeighbor>("ip", ["neigh", "show", "nud", "permanent"], { namespace }),
    readKernel<ShownForward>("bridge", ["fdb", "show"], { namespace }),
    readKernel<ShownAddresses>("ip", showAddresses, { namespace }),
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
