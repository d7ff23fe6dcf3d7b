// Where services can be reached: their routes, and then their published ports.

import type { Node, PortConfig, RouteStatus, Service } from "@swarmkit/proto/types";
import { gatewayPortsOf, isGateway, isWildcardHost, routeKey } from "@swarmkit/spec/gateway";
import { isLoopbackPort } from "../../format/rows/ports.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { Present } from "../present.ts";

export interface UrlFacts extends Pick<Present, "nodes" | "services" | "tasks"> {
  /** Empty if the gateway is disabled. */
  readonly routes: readonly RouteStatus[];
  readonly place: ReturnType<CommandContext["findPlace"]>;
}

/** By container port. Any other port is shown without a scheme, because it may belong to a database. */
const schemes: ReadonlyMap<number, string> = new Map([
  ...[80, 3000, 4000, 5000, 8000, 8080, 8081, 8888].map((port) => [port, "http://"] as const),
  ...[443, 8443].map((port) => [port, "https://"] as const),
]);

export function listUrls(services: readonly Service[], facts: UrlFacts): readonly string[] {
  const gateway = facts.services.find(({ spec }) => isGateway(spec.annotations));
  const { https } = gatewayPortsOf(gateway?.spec.endpoint);
  const routes = facts.routes
    // A redirect has no port, and a route that another service owns leads to that service.
    .filter(({ ownerName, port }) => port !== 0 && ownerName === "")
    .filter(({ serviceId }) => services.some(({ id }) => id === serviceId))
    .toSorted((left, right) => routeKey(left).length - routeKey(right).length)
    // The first URL is the one to open.
    .sort((left, right) => Number(isWildcardHost(left.host)) - Number(isWildcardHost(right.host)))
    .map(({ host, path }) => toUrl("https://", host, https) + path);
  const ports = services.flatMap((service) => listPortUrls(service, facts));
  const isLink = (url: string): number => Number(url.includes("://"));
  return [...new Set([...routes, ...ports.toSorted((a, b) => isLink(b) - isLink(a))])];
}

function listPortUrls(service: Service, facts: UrlFacts): readonly string[] {
  const { nodes, place, tasks } = facts;
  const task = tasks.find((it) => it.serviceId === service.id && it.status.state === "RUNNING");
  // Only the task knows a host-mode port that its node has chosen.
  const ports = [...(service.endpoint?.ports ?? []), ...(task?.status.portStatus?.ports ?? [])];
  const findHost = (port: PortConfig): string | undefined => {
    if (port.publishMode === "INGRESS")
      return (
        toReachedHost(place) ?? toAddress(nodes.find((it) => it.managerStatus?.leader) ?? nodes[0])
      );
    if (task === undefined) return undefined;
    const isAlone = nodes.length === 1;
    if (isLoopbackPort(service.spec, port))
      return isAlone && !place.ssh && !place.address ? "127.0.0.1" : undefined;
    const reached = isAlone ? toReachedHost(place) : undefined;
    return reached ?? toAddress(nodes.find(({ id }) => id === task.nodeId));
  };
  return ports
    .filter(({ protocol, publishedPort }) => protocol === "TCP" && publishedPort !== 0)
    .flatMap((port) => {
      const host = findHost(port);
      return host ? toUrl(schemes.get(port.targetPort) ?? "", host, port.publishedPort) : [];
    });
}

/** A node's own address is often a private one. An SSH host without a dot may be an alias that no browser knows. */
function toReachedHost({ address, ssh }: UrlFacts["place"]): string | undefined {
  if (address !== undefined) return withoutPort(address);
  return ssh !== undefined && /[.:]/.test(ssh.host) ? ssh.host : undefined;
}

function toAddress(node: Node | undefined): string | undefined {
  const addresses = [
    withoutPort(node?.managerStatus?.addr ?? ""),
    node?.status.addr,
    node?.description?.hostname,
  ];
  return addresses.find((it) => it && !["0.0.0.0", "[::]"].includes(it));
}

function withoutPort(address: string): string {
  return address.replace(/:\d+$/, "");
}

function toUrl(scheme: string, host: string, port: number): string {
  const isDefault = port === { "http://": 80, "https://": 443 }[scheme];
  const name = host.includes(":") && !host.startsWith("[") ? `[${host}]` : host;
  return `${scheme}${name}${isDefault ? "" : `:${port}`}`;
}
