// A node needs its own address on each overlay network that its tasks use. If a network is full, only nodes already
// attached to it qualify.
import type { Task } from "@swarmkit/proto/types";
import { isLocal } from "@swarmkit/spec";
import type { NodeAddresses } from "../store/node-addresses.ts";
import type { Filter } from "./filter.ts";

/** A stub for running the scheduler without an allocator. */
export const unlimitedAddresses: NodeAddresses = {
  isAttached: () => true,
  isFull: () => false,
  attach: () => undefined,
  takeFreed: () => false,
};

export function addressFilter(task: Task, addresses: NodeAddresses): Filter | undefined {
  const networks = task.networks.flatMap(({ network }) =>
    (network?.ipam?.configs ?? []).length === 0 || network === undefined || isLocal(network)
      ? []
      : [network],
  );
  if (networks.length === 0) return undefined;
  return {
    isStatic: false,
    passes: ({ node }) =>
      networks.every(
        (network) => addresses.isAttached(node.id, network.id) || !addresses.isFull(network),
      ),
    reason: "address",
    networks: () => {
      const stillFull = networks.filter((network) => addresses.isFull(network));
      return (stillFull.length > 0 ? stillFull : networks).map(({ spec }) => spec.annotations.name);
    },
  };
}
