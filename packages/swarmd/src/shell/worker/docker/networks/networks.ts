import type { IPAMConfig, NetworkAttachment, Task } from "@swarmkit/proto/types";
import { driverOf, overlayDriver } from "@swarmkit/spec";
import { chooseIpv6Subnet, isIpv6 } from "@swarmkit/spec/addresses";
import { gatewayIpv6Name } from "@swarmkit/spec/gateway";
import { otherMarkers } from "@swarmkit/spec/labels";
import { hasVersion4 } from "@swarmkit/spec/overlay";
import type { EndpointSettings, NetworkCreateOptions } from "dockerode";
import { driverName } from "../../network/engine-plugin.ts";

/** One network that a task's container joins. */
export interface AttachedNetwork {
  readonly name: string;
  readonly driver: string;
  /** True for a swarm-wide overlay network. */
  readonly isOverlay: boolean;
  /** True for the engine's own networks (`host`, `bridge`, `none`), which need no creation. */
  readonly isPredefined: boolean;
  readonly attachment: NetworkAttachment;
}

/** The label on an engine network that holds the ID of the corresponding swarm network. */
export const networkIdLabel: string = otherMarkers.networkId;

const predefinedNames: ReadonlySet<string> = new Set(["bridge", "host", "none"]);

/** A container's endpoint in one network. */
export interface Endpoint {
  /** The network's name. */
  readonly name: string;
  /** Includes the network ID, except for predefined networks. */
  readonly settings: EndpointSettings;
}

/** Whether this is one of the engine's built-in networks. */
export function isPredefined(name: string): boolean {
  return predefinedNames.has(name);
}

/** Returns the task's networks in the order of its spec. */
export function attachedNetworks(task: Task): readonly AttachedNetwork[] {
  return task.networks.flatMap((attachment) => {
    const { network } = attachment;
    if (network === undefined) return [];
    const { name } = network.spec.annotations;
    const wanted = network.driverState?.name || driverOf(network.spec);
    const isOverlay = wanted === overlayDriver;
    // The engine's built-in overlay driver works only in Docker's swarm mode.
    const driver = isOverlay ? driverName : wanted;
    return { name, driver, isOverlay, isPredefined: isPredefined(name), attachment };
  });
}

/** Whether this is an IPv6-only overlay network. */
export function lacksIpv4({ attachment, isOverlay }: AttachedNetwork): boolean {
  return isOverlay && !hasVersion4(attachment.network?.driverState?.options ?? {});
}

/** Builds the request that creates a network. If `ownRange` is given, the engine allocates addresses from it. */
export function toNetworkOptions(
  attached: AttachedNetwork,
  ownRange?: string,
): NetworkCreateOptions {
  const { name, driver, attachment } = attached;
  const network = attachment.network;
  const spec = network?.spec;
  const ipam = network?.ipam ?? spec?.ipam;
  const named = { Name: name, Driver: driver, CheckDuplicate: true };
  // The settings come from a per-node network created with --config-only. The engine accepts no other settings with it,
  // and dockerode's types lack the field.
  if (spec?.network) return { ...named, ConfigFrom: { Network: spec.network } } as typeof named;
  return {
    ...named,
    Internal: spec?.internal ?? false,
    EnableIPv6: spec?.ipv6Enabled ?? false,
    // For node-local networks, managers leave the options in the spec.
    Options: { ...spec?.driverConfig?.options, ...network?.driverState?.options },
    Labels: { ...spec?.annotations.labels, [networkIdLabel]: network?.id ?? "" },
    IPAM: {
      Driver: ipam?.driver?.name || "default",
      Options: { ...ipam?.driver?.options },
      Config: poolsOf(attached, ipam?.configs).map(({ subnet, range, gateway }, position) => ({
        Subnet: subnet,
        ...(range !== "" && { IPRange: range }),
        ...(ownRange !== undefined && position === 0 && !isIpv6(subnet) && { IPRange: ownRange }),
        ...(gateway !== "" && { Gateway: gateway }),
      })),
    },
  };
}

function poolsOf(
  network: AttachedNetwork,
  configs: readonly IPAMConfig[] = [],
): readonly Pick<IPAMConfig, "gateway" | "range" | "subnet">[] {
  // Before Docker 27, the engine has no pool of IPv6 subnets.
  if (network.name === gatewayIpv6Name && configs.length === 0)
    return [{ subnet: chooseIpv6Subnet(gatewayIpv6Name), range: "", gateway: "" }];
  if (!network.isOverlay) return configs;
  const { ipv4 = [], ipv6 = [] } = Object.groupBy(configs, ({ subnet }) =>
    isIpv6(subnet) ? "ipv6" : "ipv4",
  );
  // The engine gives a standalone container an address from its first subnet, which must not be one that managers have filled.
  return lacksIpv4(network) ? ipv6 : [...ipv4.toReversed(), ...ipv6];
}

/** Builds a container's endpoint settings: its addresses and aliases in the network. */
export function toEndpointSettings(network: AttachedNetwork): EndpointSettings {
  const { attachment } = network;
  const addresses = attachment.addresses.map((address) => address.split("/")[0] ?? "");
  const ipv4 = addresses.find((address) => address.includes("."));
  const ipv6 = addresses.find((address) => address.includes(":"));
  return {
    IPAMConfig: {
      ...(ipv4 !== undefined && !lacksIpv4(network) && { IPv4Address: ipv4 }),
      ...(ipv6 !== undefined && { IPv6Address: ipv6 }),
    },
    // The engine would resolve an alias to its own containers, healthy or not, instead of the service's virtual IP.
    Aliases: network.isOverlay ? [] : [...attachment.aliases],
    DriverOpts: { ...attachment.driverAttachmentOpts },
  } as EndpointSettings;
}

/**
 * Compares the networks of a container that has never run with the wanted ones, and returns those to leave and to join.
 * A recreated network has a new ID, but the engine keeps looking for the old one.
 */
export function compareEndpoints(
  actual: Readonly<Record<string, Pick<EndpointSettings, "NetworkID">>>,
  wanted: readonly Endpoint[],
): { readonly stale: readonly string[]; readonly missing: readonly Endpoint[] } {
  const isThere = ({ name, settings }: Endpoint): boolean => {
    const endpoint = Object.hasOwn(actual, name) ? actual[name] : undefined;
    if (endpoint === undefined || settings.NetworkID === undefined) return endpoint !== undefined;
    return endpoint.NetworkID === settings.NetworkID;
  };
  const right = new Set(wanted.filter(isThere).map(({ name }) => name));
  return {
    stale: Object.keys(actual).filter((name) => !right.has(name)),
    missing: wanted.filter(({ name }) => !right.has(name)),
  };
}
