// Preserves the client's source IP in the routing mesh. The entry node leaves the source address unchanged and sends
// the packet to the task's node instead of the task. That node delivers it through the host, over the container's
// default gateway interface. The reply therefore returns the same way and is forwarded to the entry node.
import type { CarriedEndpoint, CarriedNetwork } from "@swarmkit/proto/types";
import { parseIpv4, parseSubnet } from "@swarmkit/spec";
import { bare, macOf } from "./addresses.ts";
import { type EndpointMap, mayServe } from "./endpoint-map.ts";
import { interfaceOf } from "./network-plan.ts";

/** Facts that the node discovers locally. */
export interface OwnTasks {
  /** By task ID: the address at which the host reaches the task's container. */
  readonly hostAddresses: ReadonlyMap<string, string>;
  /** IDs of the tasks that have answered a probe through the host. */
  readonly answering: ReadonlySet<string>;
  /** This host's addresses and container subnets. They have a different meaning on each host. */
  readonly hostSubnets: readonly string[];
}

export interface SourceIpPlan {
  /** The subnet of the ingress network. */
  readonly subnet: string;
  /** The VXLAN interface to the other nodes. */
  readonly tunnel: string;
  /** The other nodes. `mark` identifies a node in conntrack. */
  readonly nodes: readonly { readonly mac: string; readonly mark: number }[];
  /** Tasks on other nodes that support source IP preservation. */
  readonly elsewhere: readonly { readonly address: string; readonly mac: string }[];
  /** Tasks on this node. Their traffic is masqueraded until they have answered a probe. */
  readonly here: readonly LocalTask[];
  /** Subnets to which replies cannot be routed reliably. Clients in them are masqueraded. */
  readonly ambiguous: readonly string[];
}

export interface LocalTask {
  readonly taskId: string;
  readonly address: string;
  readonly hostAddress: string;
  readonly isAnswering: boolean;
}

/** A node's mark is this bit plus the low 15 bits of its address. */
const nodeMark = 0x8000;
const hostBitsMax = 15;

/** Returns undefined if the network is too large for unique node marks, or has several subnets. */
export function planSourceIp(
  map: EndpointMap,
  { id: networkId, subnets }: CarriedNetwork,
  nodeId: string,
  { answering, hostAddresses, hostSubnets }: OwnTasks,
): SourceIpPlan | undefined {
  const [home, ...others] = subnets;
  const range = home && parseSubnet(home.subnet);
  if (range === undefined || others.length > 0 || 32 - range.prefixBits > hostBitsMax) {
    return undefined;
  }
  const endpoints = [...map.endpointsOf(networkId)].sort((left, right) =>
    left.address < right.address ? -1 : 1,
  );
  const nodes = endpoints.filter((endpoint) => endpoint.taskId === "");
  const takers = new Map(
    nodes.filter(({ takesCallers }) => takesCallers).map((node) => [node.nodeId, node]),
  );
  const tasks = endpoints.filter(({ taskId }) => taskId !== "");
  return {
    subnet: home?.subnet ?? "",
    tunnel: interfaceOf(home?.vxlanId ?? 0),
    nodes: nodes.filter((node) => node.nodeId !== nodeId).map(toMarked),
    elsewhere: tasks.flatMap((task) => {
      const taker = task.nodeId === nodeId ? undefined : takers.get(task.nodeId);
      return taker ? [{ address: bare(task.address), mac: macOf(taker.address) }] : [];
    }),
    here: tasks.flatMap(({ address, taskId }) => {
      const hostAddress = hostAddresses.get(taskId);
      if (hostAddress === undefined) return [];
      return [{ taskId, address: bare(address), hostAddress, isAnswering: answering.has(taskId) }];
    }),
    ambiguous: [
      ...[...map.networks.values()].flatMap((network) =>
        network.subnets.map(({ subnet }) => subnet),
      ),
      ...hostSubnets,
    ].sort(),
  };
}

/** Returns the IDs of a node's tasks that receive traffic from the routing mesh. */
export function meshBackendIds(map: EndpointMap, nodeId: string): readonly string[] {
  return [...map.networks.values()]
    .filter(({ ingress }) => ingress)
    .flatMap(({ id }) => map.endpointsOf(id))
    .filter((endpoint) => endpoint.nodeId === nodeId && mayServe(endpoint))
    .map(({ taskId }) => taskId);
}

function toMarked({ address }: CarriedEndpoint): SourceIpPlan["nodes"][number] {
  const number = (parseIpv4(address) ?? 0) % 2 ** hostBitsMax;
  return { mac: macOf(address), mark: nodeMark + number };
}
