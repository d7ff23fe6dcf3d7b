// Statistics over the store: what tasks use on each node, and how many addresses a network has left.
import type { Network, NetworkAttachment, Task } from "@swarmkit/proto/types";
import { isInSubnet, isTerminal, parseIpv4, parseSubnet, usableRange } from "@swarmkit/spec";
import type { ReadView } from "../store/types.ts";

export interface NodeUsage {
  containerCount: number;
  reservedBytes: number;
  /** In the form `8080/tcp`. */
  readonly hostPorts: Set<string>;
}

/** A task or a standalone container. */
export interface NodeUser {
  readonly nodeId: string;
  /** Only tasks reserve memory. For a standalone container, the reservation is a soft limit, as in Docker. */
  readonly reservedBytes?: number;
  readonly hostPorts: readonly string[];
}

/** Adds up the usage of the standalone containers and the active tasks, by node ID. */
export function measureNodes(
  view: ReadView,
  containers: readonly NodeUser[],
): ReadonlyMap<string, NodeUsage> {
  const tasks = listActiveTasks(view).filter(({ serviceId }) => serviceId !== "");
  const usages = new Map<string, NodeUsage>();
  for (const { hostPorts, nodeId, reservedBytes = 0 } of [...containers, ...tasks.map(toUser)]) {
    const usage = usages.get(nodeId) ?? {
      containerCount: 0,
      reservedBytes: 0,
      hostPorts: new Set(),
    };
    usage.containerCount += 1;
    usage.reservedBytes += reservedBytes;
    for (const port of hostPorts) usage.hostPorts.add(port);
    usages.set(nodeId, usage);
  }
  return usages;
}

function toUser({ endpoint, nodeId, spec }: Task): NodeUser {
  const ports = (endpoint?.ports ?? []).filter(({ publishMode }) => publishMode === "HOST");
  return {
    nodeId,
    reservedBytes: spec.resources?.reservations?.memoryBytes ?? 0,
    hostPorts: ports.map((port) => `${port.publishedPort}/${port.protocol.toLowerCase()}`),
  };
}

function listActiveTasks(view: ReadView): readonly Task[] {
  return view.find("task", { by: "all" }).filter(({ status }) => !isTerminal(status.state));
}

export interface ContainerCounts {
  readonly running: number;
  readonly stopped: number;
}

export function countTaskContainers(tasks: readonly Task[]): ContainerCounts {
  const created = tasks.filter(({ status }) => status.container !== undefined);
  const running = created.filter(({ status }) => status.state === "RUNNING").length;
  return { running, stopped: created.length - running };
}

export interface SubnetUsage {
  readonly subnet: string;
  /** Includes the network, broadcast and gateway addresses, as in Docker. */
  readonly usedCount: number;
  readonly freeCount: number;
}

/** Covers the IPv4 subnets. IPv6 addresses are derived from them. */
export function measureSubnets(view: ReadView, { id, ipam }: Network): readonly SubnetUsage[] {
  const places: readonly NetworkAttachment[] = [
    ...listActiveTasks(view).flatMap(({ networks }) => networks),
    ...view.find("node", { by: "all" }).flatMap(({ attachments }) => attachments),
  ];
  const virtualIps = view
    .find("service", { by: "all" })
    .flatMap(({ endpoint }) => endpoint?.virtualIps ?? []);
  const allocated = [
    ...places.flatMap(({ addresses, network }) => (network?.id === id ? addresses : [])),
    ...virtualIps.flatMap(({ addr, networkId }) => (networkId === id ? [addr] : [])),
  ];
  return (ipam?.configs ?? []).flatMap(({ gateway, range, reserved, subnet: text }) => {
    const subnet = parseSubnet(text);
    if (subnet === undefined) return [];
    const texts = [gateway, ...Object.values(reserved), ...allocated];
    const numbers = texts.flatMap((address) => parseIpv4(address.split("/")[0] ?? "") ?? []);
    const used = [...new Set(numbers)].filter((number) => isInSubnet(subnet, number));
    const { first, last } = usableRange(subnet, range);
    const usedInRange = used.filter((number) => number >= first && number <= last).length;
    return { subnet: text, usedCount: used.length + 2, freeCount: last - first + 1 - usedInRange };
  });
}
