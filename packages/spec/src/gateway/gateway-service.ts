// How every program recognizes the gateway: an ordinary global service and an overlay network, with a fixed name.
import type { Annotations, EndpointSpec, Task } from "@swarmkit/proto/types";
import { type Labels, readLabel, serviceMarkers } from "../labels.ts";

/** The name of both the service and its network. */
export const gatewayName = "swarmkit-gateway";

/** The node-local network through which IPv6 clients reach the proxies directly. */
export const gatewayIpv6Name = "swarmkit-gateway-ipv6";

/** Marks the service, its containers and its network. */
export const gatewayLabels: Labels = { [serviceMarkers.gateway]: "true" };

/** The ports that the proxy listens on in its container. They are unprivileged, because it does not run as root. */
export const gatewayTargetPorts = { http: 8080, https: 8443 } as const;

export type GatewayPorts = Readonly<Record<keyof typeof gatewayTargetPorts, number>>;

/** The port on which swarmd answers ACME challenges, in each node's namespace for the gateway's network. */
export const responderPort = 8089;

/** The directory in the proxy's container in which swarmd keeps the configuration. */
export const gatewayDirectory = "/run/swarmkit-gateway";

/** The user and group of the proxy: `nobody`. */
export const gatewayUserId = 65_534;

/** The label is required as well, because a service with this name may predate the gateway. */
export function isGateway({ labels, name }: Annotations): boolean {
  return name === gatewayName && readLabel(labels, serviceMarkers.gateway) !== undefined;
}

export function isGatewayTask({ serviceAnnotations }: Pick<Task, "serviceAnnotations">): boolean {
  return isGateway(serviceAnnotations);
}

/** Returns the ports that the gateway publishes on each node. */
export function gatewayPortsOf(endpoint: Pick<EndpointSpec, "ports"> | undefined): GatewayPorts {
  const published = (target: number): number | undefined =>
    endpoint?.ports.find(({ targetPort }) => targetPort === target)?.publishedPort;
  return {
    http: published(gatewayTargetPorts.http) ?? 80,
    https: published(gatewayTargetPorts.https) ?? 443,
  };
}
