// The ranges from which new networks get their subnets.
import type { Cluster } from "@swarmkit/proto/types";
import { defaultAddressPool, defaultSubnetSize } from "../networks.ts";
import { addressPoolPolicy, subnetSizePolicy } from "../policies/address-pool-policies.ts";
import { readPolicy } from "../policies/policy.ts";

export type AddressPools = Pick<Cluster, "defaultAddressPool" | "subnetSize">;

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
}: AddressPools): { readonly why: string; readonly remedy: string } | undefined {
  const small = pools.find((pool) => Number(pool.split("/")[1]) > subnetSize);
  if (small === undefined) return undefined;
  return {
    why: `the address pool ${small} has no room for a /${subnetSize} subnet`,
    remedy: "use a larger --default-addr-pool, or a higher --default-addr-pool-mask-length",
  };
}
