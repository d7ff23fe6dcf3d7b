import type { Cluster, ClusterSpec, NetworkSpec } from "@swarmkit/proto/types";
import { parseSubnet } from "@swarmkit/spec";
import {
  doBlocksOverlap,
  hasSwarmAddresses,
  isIpv6,
  parseAddressBlock,
} from "@swarmkit/spec/addresses";
import {
  addressPoolPolicy,
  addressPoolsOf,
  exhaustedPoolsReason,
  findFreeSubnet,
  findPoolOverlap,
  type HostNetwork,
  hasAddressPools,
  hostSubnetsOf,
  toDefaultPools,
} from "@swarmkit/spec/overlay";
import { readPolicy } from "@swarmkit/spec/policies";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { nodeName } from "@swarmkit/spec/text";
import { type Refusal, refuse } from "../lib/outcome.ts";
import { isPendingNode } from "../model/pending-node.ts";
import type { ReadView } from "../store/types.ts";

/**
 * Rejects subnets that overlap each other or those of another network, and a network for which the pools have no room.
 * SwarmKit accepts both and then never allocates the network.
 */
export function checkFreeSubnets(spec: NetworkSpec, view: ReadView): Refusal | undefined {
  const taken = view.find("network", { by: "all" }).flatMap((network) =>
    (network.ipam?.configs ?? network.spec.ipam?.configs ?? []).flatMap((config) => {
      const subnet = parseAddressBlock(config.subnet);
      return subnet === undefined
        ? []
        : [{ subnet, text: config.subnet, owner: network.spec.annotations.name }];
    }),
  );
  for (const { subnet: text } of spec.ipam?.configs ?? []) {
    const subnet = parseAddressBlock(text);
    if (subnet === undefined) continue;
    const other = taken.find((candidate) => doBlocksOverlap(candidate.subnet, subnet));
    if (other !== undefined) {
      const why = `subnet ${text} overlaps with network ${other.owner}`;
      return refuse("invalid-argument", `ipam configuration: ${why}; choose a different subnet`);
    }
    taken.push({ subnet, text, owner: spec.annotations.name });
  }
  // A name that is taken is reported as a conflict, which scripts tolerate.
  const exists = view.find("network", { by: "name", name: spec.annotations.name }).length > 0;
  if (exists || !usesPools(spec)) return undefined;
  const pools = toDefaultPools(addressPoolsOf(findCluster(view)));
  const ofHosts = listHostNetworks(view).map(({ subnet }) => subnet);
  // A host on 10.0.0.0/8 covers the whole default pool, and its swarm must still get networks.
  const avoided = findFreeSubnet(ofHosts, pools) === undefined ? [] : ofHosts;
  const used = taken.flatMap(({ text }) => parseSubnet(text) ?? []);
  const free = findFreeSubnet([...used, ...avoided], pools);
  return free === undefined ? refuse("failed-precondition", exhaustedPoolsReason) : undefined;
}

function usesPools(spec: NetworkSpec): boolean {
  const wanted = (spec.ipam?.configs ?? []).filter(({ subnet }) => !isIpv6(subnet));
  return (
    hasSwarmAddresses({ spec }) &&
    (wanted.length === 0 || wanted.some(({ subnet }) => subnet === ""))
  );
}

/** Rejects new pools that have only subnets which the nodes' hosts already use. */
export function checkNewPools(
  spec: ClusterSpec,
  cluster: Cluster,
  view: ReadView,
): Refusal | undefined {
  const wanted = addressPoolsOf({ ...cluster, spec });
  const isChosen = readPolicy(addressPoolPolicy, spec).length > 0;
  if (!isChosen || hasAddressPools(addressPoolsOf(cluster), wanted)) return undefined;
  const fault = findPoolOverlap(wanted, listHostNetworks(view));
  return fault && refuse("failed-precondition", `${fault.why}; ${fault.remedy}`);
}

function listHostNetworks(view: ReadView): readonly HostNetwork[] {
  return view
    .find("node", { by: "all" })
    .filter((node) => !isPendingNode(node))
    .flatMap((node) => hostSubnetsOf(node).map((subnet) => ({ host: nodeName(node), subnet })));
}
