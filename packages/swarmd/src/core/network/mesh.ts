// The routing mesh: every node accepts connections on a published port and routes them to a task on any node.
import type { PortConfigProtocol } from "@swarmkit/proto/types";
import { compareText, publishedPortKey } from "@swarmkit/spec";
import { bare } from "./addresses.ts";
import type { EndpointMap } from "./endpoint-map.ts";
import { type OwnTasks, planSourceIp, type SourceIpPlan } from "./mesh-source-ip.ts";
import { findTargetPort, findTargets } from "./task-targets.ts";

export interface MeshPort {
  readonly protocol: "tcp" | "udp" | "sctp";
  readonly published: number;
  readonly target: number;
  /** The ingress network addresses of the tasks that accept connections. */
  readonly tasks: readonly string[];
  /** The container port of each task, while they differ from `target`. */
  readonly targets?: readonly number[];
  /** Session affinity by source IP. */
  readonly isSticky: boolean;
}

/**
 * Docker Engine nodes send traffic to a task's published port and expect the task's node to translate it to the target
 * port.
 */
export interface TranslatedPort {
  readonly protocol: MeshPort["protocol"];
  /** The task's address in the ingress network. */
  readonly address: string;
  readonly published: number;
  readonly target: number;
}

/** Traffic that Docker Engine nodes route to this node's tasks. */
export interface EngineTraffic {
  /** The addresses of those nodes in the ingress network. */
  readonly sources: readonly string[];
  readonly ports: readonly TranslatedPort[];
}

/** The routing mesh configuration of a node that has joined the ingress network. */
export interface MeshPlan {
  readonly networkId: string;
  readonly ports: readonly MeshPort[];
  /** Undefined if the swarm has no Docker Engine nodes. */
  readonly engineTraffic?: EngineTraffic | undefined;
  /** Undefined if source IPs are not preserved, in which case tasks see the entry node's address. */
  readonly sourceIp: SourceIpPlan | undefined;
}

/** The node for which the plan is made. */
export interface MeshNode {
  readonly id: string;
  /** Undefined if the node's kernel cannot preserve source IPs. */
  readonly ownTasks: OwnTasks | undefined;
}

const protocols: Readonly<Record<PortConfigProtocol, MeshPort["protocol"]>> = {
  TCP: "tcp",
  UDP: "udp",
  SCTP: "sctp",
};

export function planMesh(map: EndpointMap, node: MeshNode): MeshPlan | undefined {
  const network = [...map.networks.values()].find(({ ingress }) => ingress);
  if (network === undefined) return undefined;
  const ports = [...map.services.values()].flatMap(({ id, ports: published, sticky: isSticky }) => {
    if (published.length === 0) return [];
    const active = map
      .backendsOf(network.id, id)
      .toSorted((left, right) => compareText(bare(left.address), bare(right.address)));
    return published.map((port): MeshPort => {
      const found = findTargets(active, publishedPortKey(port), port.targetPort);
      const targets = found.map((target) => target.port);
      return {
        protocol: protocols[port.protocol],
        published: port.publishedPort,
        target: port.targetPort,
        tasks: found.map(({ endpoint }) => bare(endpoint.address)),
        ...(targets.some((target) => target !== port.targetPort) && { targets }),
        isSticky,
      };
    });
  });
  const order = ({ protocol, published }: MeshPort): string => `${protocol} ${published}`;
  return {
    networkId: network.id,
    ports: ports.sort((left, right) => (order(left) < order(right) ? -1 : 1)),
    engineTraffic: planEngineTraffic(map, network.id, node.id),
    sourceIp: node.ownTasks && planSourceIp(map, network, node.id, node.ownTasks),
  };
}

function planEngineTraffic(
  map: EndpointMap,
  networkId: string,
  nodeId: string,
): EngineTraffic | undefined {
  const sources = map
    .endpointsOf(networkId)
    .filter(({ byGossip, taskId }) => byGossip && taskId === "")
    .map(({ address }) => bare(address));
  if (sources.length === 0) return undefined;
  const ports = [...map.services.values()].flatMap(({ id, ports: published }) => {
    const own = map.tasksOfService(networkId, id).filter((task) => task.nodeId === nodeId);
    return published.flatMap((port) =>
      own.map((task) => ({
        protocol: protocols[port.protocol],
        address: bare(task.address),
        published: port.publishedPort,
        target: findTargetPort(task, publishedPortKey(port), port.targetPort) || port.targetPort,
      })),
    );
  });
  return { sources: sources.sort(), ports: ports.filter((port) => port.published !== port.target) };
}
