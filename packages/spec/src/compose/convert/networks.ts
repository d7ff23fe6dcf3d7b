// Converts a stack's networks and the network attachments of its services.
import type { DeepPartial, NetworkAttachmentConfig, NetworkSpec } from "@swarmkit/proto/types";
import { isIpv6 } from "../../ipv6.ts";
import { overlayDriver } from "../../networks.ts";
import { ipv4Option } from "../../overlay/options.ts";
import type { ComposeProject } from "../model/file.ts";
import type { ComposeAttachment, ComposeNetwork, ComposePool } from "../model/networks.ts";
import type { ComposeService } from "../model/service.ts";
import { placeOf } from "../shape/origin.ts";
import type { Problems } from "../source/problems.ts";
import { findMainKey, toSwarmName, withStackLabel } from "./names.ts";
import * as restrictions from "./restrictions.ts";
import type { ServiceReport } from "./service-report.ts";
import type { ServiceInput, StackNetwork } from "./types.ts";
import { unsupportedAttachmentKeys } from "./unsupported.ts";

/** Docker Engine's predefined networks, which have no service discovery. */
const nodeNetworks: ReadonlySet<string> = new Set(["host", "bridge", "none", "default", "nat"]);

const bridgeNameOption = "com.docker.network.bridge.name";

/** Converts the networks that a service uses. Unused networks are not created. */
export function convertNetworks(
  project: ComposeProject,
  problems: Problems,
): readonly StackNetwork[] {
  const used = new Set<string>();
  for (const { networks } of project.services.values()) {
    for (const key of networks?.keys() ?? []) used.add(key);
  }
  return [...project.networks].flatMap(([key, network]) => {
    if (!used.has(key)) return [];
    const place = placeOf(project.networks, key);
    const isExternal = network.external !== undefined && network.external !== false;
    const report = (name: string, why: string, remedy: string): void =>
      problems.cannot(placeOf(network, name) ?? place, {
        what: `networks.${key}.${name} cannot be used`,
        why,
        remedy,
      });
    const spec = isExternal ? undefined : toNetworkSpec(network, project.name, report);
    if (!isExternal && network.driver === "bridge") {
      const [why, remedy] = restrictions.bridgeDriver.reason;
      problems.warn(placeOf(network, "driver") ?? place, {
        what: `networks.${key} is created as an overlay network`,
        why,
        remedy,
      });
    }
    if (isOverlay(network) && network.driver_opts?.has(bridgeNameOption)) {
      const [why, remedy] = restrictions.bridgeName.reason;
      problems.warn(placeOf(network, "driver_opts") ?? place, {
        what: `networks.${key}.driver_opts: ${bridgeNameOption} is ignored`,
        why,
        remedy,
      });
    }
    return [{ key, name: toSwarmName(network.name ?? key), spec, place }];
  });
}

function isOverlay({ driver = "" }: ComposeNetwork): boolean {
  return [overlayDriver, "bridge", ""].includes(driver);
}

type Report = (key: string, why: string, remedy: string) => void;

function toNetworkSpec(
  network: ComposeNetwork,
  stack: string,
  report: Report,
): DeepPartial<NetworkSpec> {
  const {
    name = "",
    driver = overlayDriver,
    driver_opts,
    ipam,
    labels,
    enable_ipv4 = true,
  } = network;
  const options = new Map(driver_opts);
  if (isOverlay(network)) options.delete(bridgeNameOption);
  for (const option of options.keys()) {
    if (!isOverlay(network) || !option.startsWith("com.docker.network.bridge.")) continue;
    report("driver_opts", ...restrictions.bridgeOption.reason(option));
    options.delete(option);
  }
  if (!enable_ipv4) options.set(ipv4Option, "false");
  if (ipam?.options !== undefined) report("ipam", ...restrictions.ipamOptions.reason);
  const pools = ipam?.config ?? [];
  return {
    annotations: { name: toSwarmName(name), labels: withStackLabel(stack, labels) },
    driverConfig: {
      name: isOverlay(network) ? overlayDriver : driver,
      options: Object.fromEntries(options),
    },
    internal: network.internal ?? false,
    attachable: network.attachable ?? false,
    ipv6Enabled: network.enable_ipv6 ?? pools.some(({ subnet = "" }) => isIpv6(subnet)),
    ...(ipam === undefined
      ? {}
      : { ipam: { driver: { name: ipam.driver ?? "default" }, configs: pools.map(toPool) } }),
  };
}

function toPool({ subnet = "", ip_range = "", gateway = "", aux_addresses }: ComposePool) {
  return {
    family: isIpv6(subnet) ? ("IPV6" as const) : ("IPV4" as const),
    subnet,
    range: ip_range,
    gateway,
    reserved: Object.fromEntries(aux_addresses ?? []),
  };
}

/** The node-local network that the service uses instead of swarm networks, if any. */
export function nodeNetworkOf(
  { network_mode, networks }: ComposeService,
  project: ComposeProject,
): string | undefined {
  if (network_mode === "default") return "bridge";
  if (network_mode !== undefined) return nodeNetworks.has(network_mode) ? network_mode : undefined;
  const names = [...(networks?.keys() ?? [])].map((key) => {
    const network = project.networks.get(key);
    return network?.external === undefined || network.external === false
      ? ""
      : (network.name ?? key);
  });
  return names.find((name) => nodeNetworks.has(name));
}

export function convertAttachments(
  { key, service, project }: ServiceInput,
  report: ServiceReport,
): readonly DeepPartial<NetworkAttachmentConfig>[] {
  const { network_mode, networks } = service;
  const nodeNetwork = nodeNetworkOf(service, project);
  // This is a policy, because a swarm has no such network.
  if (network_mode === "none") return [];
  if (findMainKey(project, key) !== key) return [];
  if (network_mode !== undefined && nodeNetwork === undefined) {
    report.cannot("network_mode", restrictions.foreignNetworkMode.reason(network_mode));
    return [];
  }
  if (nodeNetwork !== undefined) {
    if (networks !== undefined && networks.size > 1)
      report.cannot("networks", restrictions.besideNodeNetwork.reason(nodeNetwork));
    return [{ target: nodeNetwork }];
  }
  const sidecars = [...project.services].flatMap(([other, { network_mode: mode }]) =>
    mode !== undefined && findMainKey(project, other) === key ? [other] : [],
  );
  const names = [key, ...sidecars].flatMap((one) => findNames(one, project));
  const attachments = [...(networks ?? [])].map(([name, attachment]) => {
    const own = attachment ?? {};
    reportAttachment(own, report, name);
    const aliases = [...(own.aliases ?? []), ...names];
    const written = project.networks.get(name)?.name ?? name;
    const target = toSwarmName(written);
    // DNS answers SERVICE.NETWORK, but knows the network only by its name in the swarm.
    const qualified = target === written ? [] : aliases.map((alias) => `${alias}.${written}`);
    const address = own.ipv4_address ?? own.ipv6_address;
    return {
      target,
      aliases: [...new Set([...aliases, ...qualified])],
      ...(address === undefined ? {} : { addresses: [address] }),
      ...(own.driver_opts === undefined
        ? {}
        : { driverAttachmentOpts: Object.fromEntries(own.driver_opts) }),
    };
  });
  return attachments.sort((left, right) => (left.target < right.target ? -1 : 1));
}

function reportAttachment(
  attachment: ComposeAttachment,
  report: ServiceReport,
  name: string,
): void {
  for (const [key, reason] of Object.entries(unsupportedAttachmentKeys)) {
    if (attachment[key as keyof ComposeAttachment] === undefined) continue;
    report.cannot(`networks.${name}.${key}`, reason, placeOf(attachment, key));
  }
  if (attachment.ipv4_address === undefined || attachment.ipv6_address === undefined) return;
  const { reason } = restrictions.secondAddress;
  const place = placeOf(attachment, "ipv6_address");
  report.warn(`networks.${name}.ipv6_address`, "is ignored", reason, place);
}

function findNames(key: string, project: ComposeProject): readonly string[] {
  const name = project.services.get(key)?.container_name;
  return [...findLinkNames(key, project), ...(name === undefined ? [] : [name]), key];
}

/** Aliases that other services give this service in `links`. On a swarm network, every service can resolve them. */
function findLinkNames(key: string, project: ComposeProject): readonly string[] {
  return [...project.services.values()].flatMap(({ links = [] }) =>
    links.flatMap((link) => {
      const [service, alias = service] = link.split(":");
      return service === key && alias !== undefined && alias !== key ? [alias] : [];
    }),
  );
}
