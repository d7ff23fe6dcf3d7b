// Converts store objects to the overlay network records that are sent to nodes.
import type {
  CarriedEndpoint,
  CarriedNetwork,
  CarriedService,
  EndpointState,
  Network,
  NetworkAttachment,
  Node,
  PortConfig,
  Service,
  Task,
} from "@swarmkit/proto/types";
import {
  compareTaskStates,
  doesTakeCallers,
  isIngress,
  isLocal,
  isTerminal,
  isWanted,
  vxlanIdsOption,
  wantedNetworks,
} from "@swarmkit/spec";
import { ipv6SubnetOf, isIpv6 } from "@swarmkit/spec/addresses";
import { isClusterMember } from "@swarmkit/spec/clusters";
import { type Admission, endedTaskIdsOf, judgeFitness, stopReasonOf } from "@swarmkit/spec/fitness";
import { isUnhealthy, isUnrouted } from "@swarmkit/spec/health";
import { dataPathAddressOf, isSticky, privateAddressOf, tunnelKeyOf } from "@swarmkit/spec/overlay";
import { stackLabel } from "@swarmkit/spec/stack";
import { usesGossip } from "@swarmkit/spec/swarmd-version";
import type { TemplateNode } from "../task-scope.ts";
import { isWithheld } from "./kept-addresses.ts";
import { dnsNamesOf } from "./task-dns-names.ts";

/** The node properties that are copied into a task's endpoints. */
export interface NodeFacts {
  /** The address to which other nodes send overlay traffic. */
  readonly address: string;
  /** Empty unless NAT translates `address`. */
  readonly privateAddress: string;
  /** Whether new connections are routed to the node's tasks. */
  readonly routing: Admission;
  /** The tasks that get no connections, although their stored status may still be RUNNING. */
  readonly endedTaskIds: readonly string[];
  readonly isShuttingDown: boolean;
  /** True if the node's endpoints are announced by Docker Engine through gossip. */
  readonly byGossip: boolean;
  /** Used to expand templates in the hostnames of the node's tasks. */
  readonly description: TemplateNode;
}

export function factsOf(node: Node): NodeFacts {
  const { hostname = "", platform } = node.description ?? {};
  const description = { hostname, platform };
  return {
    address: dataPathAddressOf(node),
    privateAddress: privateAddressOf(node),
    routing: judgeFitness(node).routing,
    endedTaskIds: endedTaskIdsOf(node),
    isShuttingDown: stopReasonOf(node) === "shutdown",
    byGossip: usesGossip(node),
    description,
  };
}

/** Returns undefined for a node-local network, or one that has not been allocated yet. */
export function toCarriedNetwork(network: Network, isolated = false): CarriedNetwork | undefined {
  const { driverState, id, ipam, spec } = network;
  if (isLocal(network) || driverState === undefined) return undefined;
  const vxlanIds = (driverState.options[vxlanIdsOption] ?? "").split(",").map(Number);
  const subnets = (ipam?.configs ?? [])
    .filter(({ subnet }) => !isIpv6(subnet))
    .map(({ subnet, gateway }, position) => ({
      subnet,
      gateway,
      vxlanId: vxlanIds[position] ?? 0,
    }));
  return {
    id,
    name: spec.annotations.name,
    subnets,
    options: spec.driverConfig?.options ?? {},
    internal: spec.internal,
    ingress: isIngress(network),
    attachable: spec.attachable,
    isolated,
    version6Subnet: ipv6SubnetOf(network) ?? "",
  };
}

/** Returns a task's endpoints. They exist from when the task is scheduled until it terminates. */
export function placesOfTask(
  task: Task,
  node: NodeFacts,
  findTargetPorts: () => CarriedEndpoint["targetPorts"] = () => ({}),
): readonly CarriedEndpoint[] {
  const { id: taskId, nodeId, serviceId, status } = task;
  if (nodeId === "" || isTerminal(status.state) || task.networks.length === 0) return [];
  const [taskName = "", ...aliases] = dnsNamesOf(task, node.description);
  const state = stateOf(task, node);
  const targetPorts = findTargetPorts();
  const routed = task.networks.filter((it) => !isWithheld(task, it));
  return routed.flatMap((attachment) =>
    toPlace(attachment, { owner: taskId, nodeId, nodeAddress: node.address }).map((place) => ({
      ...place,
      byGossip: node.byGossip,
      privateAddress: node.privateAddress,
      taskId,
      serviceId,
      taskName,
      aliases,
      state,
      targetPorts,
      unrouted: isUnrouted(task) && isWanted(task),
      lastResort: state === "REACHABLE" && status.state === "RUNNING",
    })),
  );
}

/** Returns a node's own endpoints. */
export function placesOfNode(node: Node): readonly CarriedEndpoint[] {
  const { address: nodeAddress, byGossip, privateAddress, routing } = factsOf(node);
  const state: EndpointState = routing === "closed" ? "DRAINING" : "REACHABLE";
  const takesCallers = doesTakeCallers(node);
  const tunnelKey = tunnelKeyOf(node.description?.engine);
  return node.attachments.flatMap((attachment) =>
    toPlace(attachment, { owner: node.id, nodeId: node.id, nodeAddress }).map((place) => ({
      ...place,
      byGossip,
      privateAddress,
      state,
      takesCallers,
      tunnelKey,
    })),
  );
}

/** Returns the ID of a task's or node's endpoint on a network. */
function placeId(owner: string, networkId: string): string {
  return `${owner}.${networkId}`;
}

function toPlace(
  { addresses: [address], network }: NetworkAttachment,
  {
    owner,
    nodeId,
    nodeAddress,
  }: Pick<CarriedEndpoint, "nodeId" | "nodeAddress"> & {
    readonly owner: string;
  },
): readonly CarriedEndpoint[] {
  if (network === undefined || address === undefined || isLocal(network)) return [];
  const nobody = {
    taskId: "",
    serviceId: "",
    taskName: "",
    takesCallers: false,
    tunnelKey: "",
    mac: "",
    aliases: [],
    byGossip: false,
    targetPorts: {},
    unrouted: false,
    lastResort: false,
    privateAddress: "",
  };
  const id = placeId(owner, network.id);
  const state = "REACHABLE";
  return [{ id, networkId: network.id, address, nodeId, nodeAddress, state, ...nobody }];
}

function stateOf(
  { desiredState, id, status }: Task,
  { endedTaskIds, routing }: NodeFacts,
): EndpointState {
  const isToStop = compareTaskStates(desiredState, "SHUTDOWN") >= 0 || endedTaskIds.includes(id);
  if (isToStop || routing === "closed" || isUnhealthy(status)) return "DRAINING";
  return status.state === "RUNNING" && routing === "open" ? "ACTIVE" : "REACHABLE";
}

/** Returns a service's virtual IP and aliases on each of its overlay networks, and its published ports. */
export function toCarriedService({ endpoint, id, spec }: Service): CarriedService {
  const addresses = new Map(
    endpoint?.virtualIps.map(({ networkId, addr }) => [networkId, addr]) ?? [],
  );
  const wanted = wantedNetworks(spec.task, spec);
  const aliases = new Map(wanted.map((requested) => [requested.target, requested.aliases]));
  const networkIds = new Set([...addresses.keys(), ...aliases.keys()]);
  const isOfMesh = ({ publishMode }: PortConfig): boolean => publishMode === "INGRESS";
  const ports = endpoint?.ports ?? [];
  return {
    id,
    name: spec.annotations.name,
    places: [...networkIds].sort().map((networkId) => ({
      networkId,
      virtualAddress: addresses.get(networkId) ?? "",
      aliases: aliases.get(networkId) ?? [],
    })),
    ports: ports.filter(isOfMesh),
    hostPorts: ports.filter((port) => !isOfMesh(port)),
    sticky: isSticky(spec),
    isMember: isClusterMember({ spec }),
    stack: spec.annotations.labels[stackLabel] ?? "",
  };
}
