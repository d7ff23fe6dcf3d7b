// Finds the nodes and ports at which a client outside the swarm reaches a service.
import type { Node, PortConfig, Service, Task } from "@swarmkit/proto/types";
import { isWanted, parseAddress } from "@swarmkit/spec";
import { isIpv6 } from "@swarmkit/spec/addresses";
import { judgeFitness } from "@swarmkit/spec/fitness";
import { isAvailable } from "@swarmkit/spec/health";
import {
  advertisedAddressOf,
  isBehindNat,
  type TakenPorts,
  takenPortsOf,
} from "@swarmkit/spec/overlay";
import { isSamePort, loopbackPortsPolicy, readTaskPolicy } from "@swarmkit/spec/policies";
import { supportsOverlays } from "@swarmkit/spec/problems";
import { findIngress } from "../store/find-ingress.ts";
import type { ReadView } from "../store/types.ts";

/** A node that outside clients can connect to. */
export interface Host {
  readonly nodeId: string;
  readonly address: string;
  /** A drained node is probably about to be shut down, and one with a broken data path reaches few tasks. */
  readonly isAvoided: boolean;
  readonly servesMesh: boolean;
  readonly takenPorts: TakenPorts;
}

export interface PortTarget {
  readonly host: Host;
  readonly port: number;
}

/** Returns the hosts by node ID. */
export function findHosts(view: ReadView): ReadonlyMap<string, Host> {
  const ingressId = findIngress(view)?.id ?? "";
  const hosts = new Map<string, Host>();
  for (const node of view.find("node", { by: "all" })) {
    const address = advertisedAddressOf(node);
    if (!isUp(node) || isBehindNat(node) || parseAddress(address) === undefined) continue;
    const isOnIngress = node.attachments.some(({ network }) => network?.id === ingressId);
    const servesMesh = isOnIngress && supportsOverlays(node);
    const isAvoided = node.spec.availability === "DRAIN" || judgeFitness(node).routing !== "open";
    const takenPorts = takenPortsOf(node.description?.engine);
    hosts.set(node.id, { nodeId: node.id, address, isAvoided, servesMesh, takenPorts });
  }
  return hosts;
}

/** A new leader marks every node UNKNOWN, which must not empty the zone. */
function isUp(node: Node | undefined): boolean {
  return node?.spec.membership === "ACCEPTED" && ["READY", "UNKNOWN"].includes(node.status.state);
}

export function findPortTargets(
  view: ReadView,
  hosts: ReadonlyMap<string, Host>,
  service: Service,
  port: PortConfig,
): readonly PortTarget[] {
  const tasks = view.find("task", { by: "service", serviceId: service.id });
  const isHealthy = (task: Task): boolean =>
    isWanted(task) && isAvailable(task.status) && isUp(view.get("node", task.nodeId));
  if (port.publishMode === "INGRESS") {
    if (!tasks.some(isHealthy)) return [];
    const key = `${port.publishedPort}/${port.protocol.toLowerCase()}`;
    const serving = [...hosts.values()].filter(
      ({ servesMesh, takenPorts }) => servesMesh && !takenPorts.has(key),
    );
    const staying = serving.filter(({ isAvoided }) => !isAvoided);
    return (staying.length > 0 ? staying : serving).map((host) => ({
      host,
      port: port.publishedPort,
    }));
  }
  // A target port can be published several times, under different names.
  const siblings = withSameTarget(service.endpoint?.ports, port).filter(
    (it) => !isSamePort(it, port),
  );
  return tasks.filter(isHealthy).flatMap((task) => {
    const host = hosts.get(task.nodeId);
    if (host === undefined) return [];
    const bindings = withSameTarget(task.status.portStatus?.ports, port).filter((bound) => {
      const entry = findPublicEntry(task, bound);
      return entry !== undefined && !siblings.some((it) => isSamePort(it, entry));
    });
    // The engine may choose a different dynamic port for each address family, and lists IPv4 first.
    const binding = bindings.at(isIpv6(host.address) ? -1 : 0);
    return binding === undefined ? [] : [{ host, port: binding.publishedPort }];
  });
}

/** A status has no names or bind addresses. Returns the task's port that produced it, unless that is loopback-only. */
function findPublicEntry(
  { endpoint, spec: { container } }: Task,
  bound: PortConfig,
): PortConfig | undefined {
  // The status comes from a worker.
  if (bound.publishedPort < 1 || bound.publishedPort > 65_535) return undefined;
  const loopback = container === undefined ? [] : readTaskPolicy(loopbackPortsPolicy, container);
  const entries = withSameTarget(endpoint?.ports, bound);
  const origin =
    entries.find((entry) => isSamePort(entry, bound)) ??
    entries.find((entry) => entry.publishedPort === 0) ??
    // A process listens on its target port, whatever the published port is.
    entries[0];
  return origin !== undefined && !loopback.some((entry) => isSamePort(entry, origin))
    ? origin
    : undefined;
}

/** Returns the host-mode ports with the protocol and target port of `port`. */
function withSameTarget(
  ports: readonly PortConfig[] | undefined,
  port: PortConfig,
): readonly PortConfig[] {
  return (ports ?? []).filter(
    ({ protocol, publishMode, targetPort }) =>
      publishMode === "HOST" && protocol === port.protocol && targetPort === port.targetPort,
  );
}
