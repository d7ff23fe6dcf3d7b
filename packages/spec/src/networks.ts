// Network properties that can be derived from the spec alone.
import type {
  EndpointSpec,
  Network,
  NetworkAttachmentConfig,
  NetworkSpec,
  ServiceSpec,
  TaskSpec,
} from "@swarmkit/proto/types";

/** The default driver. */
export const overlayDriver = "overlay";

/** The engine's built-in drivers of node-local networks. */
export const localDrivers: ReadonlySet<string> = new Set(["bridge", "host", "ipvlan", "macvlan"]);

/** The driver option that lists the VXLAN IDs of an overlay network's subnets, separated by commas. */
export const vxlanIdsOption = "com.docker.network.driver.overlay.vxlanid_list";

/** SwarmKit's default address pool and subnet size. The cluster object can override them. */
export const defaultAddressPool: readonly string[] = ["10.0.0.0/8"];
export const defaultSubnetSize = 24;

/** Marks the swarm networks that represent Docker Engine's predefined networks. */
export const predefinedLabel = "com.docker.swarm.predefined";

/** Marks the ingress network in swarms created before the spec had an `ingress` field. */
const internalLabel = "com.docker.swarm.internal";

/** The name of the routing mesh's network. */
export const ingressName = "ingress";

export function driverOf({ driverConfig }: NetworkSpec): string {
  return driverConfig?.name || overlayDriver;
}

/** Whether a plugin on each node serves the network, with the settings of that node's config-only network. */
export function usesNetworkPlugin(spec: NetworkSpec): boolean {
  const driver = driverOf(spec);
  return Boolean(spec.network) && driver !== overlayDriver && !localDrivers.has(driver);
}

export function isLocal({ spec }: Pick<Network, "spec">): boolean {
  return localDrivers.has(driverOf(spec)) || usesNetworkPlugin(spec);
}

export function isIngress({ spec }: Network): boolean {
  const { name, labels } = spec.annotations;
  return spec.ingress || (name === ingressName && Object.hasOwn(labels, internalLabel));
}

export function isPredefined({ annotations }: NetworkSpec): boolean {
  return Object.hasOwn(annotations.labels, predefinedLabel);
}

/** Whether any port is published through the routing mesh. */
export function needsIngress(endpoint: EndpointSpec | undefined): boolean {
  return endpoint?.ports.some(({ publishMode }) => publishMode === "INGRESS") ?? false;
}

/** The networks that a service's tasks attach to. Falls back to the legacy list on the service spec. */
export function wantedNetworks(
  task: TaskSpec,
  service: ServiceSpec | undefined,
): readonly NetworkAttachmentConfig[] {
  return task.networks.length > 0 ? task.networks : (service?.networks ?? []);
}
