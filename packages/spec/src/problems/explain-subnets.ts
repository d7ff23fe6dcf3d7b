// Diagnoses overlay subnets that are exhausted or that overlap a host network.

import type { Network, Node, Task } from "@swarmkit/proto/types";
import {
  doSubnetsOverlap,
  formatSubnet,
  isIngress,
  isLocal,
  isTerminal,
  isWanted,
  parseSubnet,
} from "../index.ts";
import { hostSubnetsOf } from "../overlay/index.ts";
import { adviseOnFullNetwork, fullNetworksIn } from "../placement/index.ts";
import { nameSome, nodeName } from "../text/names.ts";
import { toMs } from "../text/time.ts";
import { findNetworkUse, type SwarmObjects } from "./network-members.ts";
import type { Reason } from "./reason.ts";

/** A node gets its address only after a task has been assigned to it. */
const attachmentMsMax = 3000;

export function explainOverlaps(network: Network, nodes: readonly Node[]): readonly Reason[] {
  if (isLocal(network)) return [];
  const { name } = network.spec.annotations;
  const subnets = (network.ipam?.configs ?? []).flatMap(({ subnet }) => parseSubnet(subnet) ?? []);
  return subnets.flatMap((subnet) => {
    const overlaps = nodes.flatMap((node) => {
      const other = hostSubnetsOf(node).find((own) => doSubnetsOverlap(own, subnet));
      return other === undefined ? [] : [`${formatSubnet(other)} on ${nodeName(node)}`];
    });
    if (overlaps.length === 0) return [];
    return {
      why: `subnet ${formatSubnet(subnet)} of network ${name} overlaps a host network (${nameSome(overlaps)}): its tasks cannot reach hosts in that range`,
      remedy: `remove network ${name} and recreate it with ${isIngress(network) ? "--ingress and " : ""}another --subnet`,
    };
  });
}

/** `overlayNodes` are the selected nodes that are up and support overlay networks. */
export function explainFull(
  network: Network,
  swarm: SwarmObjects,
  overlayNodes: readonly Node[],
): readonly Reason[] {
  const { name } = network.spec.annotations;
  const waiting = swarm.tasks.filter((task) => {
    const isRefused =
      fullNetworksIn(task.status.err).includes(name) && !isTerminal(task.status.state);
    return isWanted(task) && isRefused;
  });
  const lacking = overlayNodes.filter(
    (node) =>
      !isAttached(node, network) &&
      (isIngress(network) ||
        swarm.tasks.some((task) => task.nodeId === node.id && isOn(task, network))),
  );
  // A node that just joined has no address yet, so also check that the subnet is exhausted.
  const isFull = lacking.length > 0 && findNetworkUse(network, swarm).addresses?.free === 0;
  const services = [...new Set(waiting.map((task) => task.serviceAnnotations.name))];
  const needy = [
    ...(waiting.length > 0
      ? [`${waiting.length} ${waiting.length === 1 ? "task" : "tasks"} of ${nameSome(services)}`]
      : []),
    ...(isFull
      ? [`${lacking.length === 1 ? "node" : "nodes"} ${nameSome(lacking.map(nodeName))}`]
      : []),
  ];
  if (needy.length === 0) return [];
  return [
    {
      why: `network ${name} has no free address for ${needy.join(" and ")}`,
      remedy: adviseOnFullNetwork(name),
    },
  ];
}

/** Explains a task whose node could not get an address on one of its networks. */
export function explainUnattached(task: Task, node: Node, nowMs: number): readonly Reason[] {
  if (nowMs - toMs(task.status.timestamp) < attachmentMsMax) return [];
  return task.networks.flatMap(({ network }) => {
    if (network === undefined || !isOn(task, network) || isAttached(node, network)) return [];
    const { name } = network.spec.annotations;
    return {
      why: `network ${name} has no free address for node ${nodeName(node)}`,
      remedy: adviseOnFullNetwork(name),
    };
  });
}

function isOn({ networks, status }: Task, { id }: Network): boolean {
  const isOverlay = (network: Network): boolean =>
    !isLocal(network) && (network.ipam?.configs ?? []).length > 0;
  return (
    !isTerminal(status.state) &&
    networks.some(({ network }) => network?.id === id && isOverlay(network))
  );
}

function isAttached({ attachments }: Node, { id }: Network): boolean {
  return attachments.some(({ network }) => network?.id === id);
}
