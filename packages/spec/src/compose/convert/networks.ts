// Networks of a stack, and how its services are on them.
import type { DeepPartial, NetworkAttachmentConfig, NetworkSpec } from "@swarmkit/proto/types";
import { overlayDriver } from "../../networks.ts";
import { version4Option } from "../../overlay/options.ts";
import { isVersion6 } from "../../version6.ts";
import type { ComposeProject } from "../load/project.ts";
import type { ComposeAttachment, ComposeNetwork, ComposePool } from "../model/networks.ts";
import type { ComposeService } from "../model/service.ts";
import { placeOf } from "../shape/origin.ts";
import type { Problems } from "../source/problems.ts";
import { withStackLabel } from "./names.ts";
import type { ServiceReport } from "./service-report.ts";
import type { ServiceInput, StackNetwork } from "./types.ts";

/** Networks that every engine has by itself, and that know no names of services. */
const nodeNetworks: ReadonlySet<string> = new Set(["host", "bridge", "none", "default", "nat"]);

/** Those that a service uses; others are not made. */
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
      problems.warn(placeOf(network, "driver") ?? place, {
        what: `networks.${key} becomes an overlay`,
        why: "a bridge is each node's own, and services on two nodes would not find each other",
        remedy: "leave driver out",
      });
    }
    return [{ key, name: network.name ?? key, spec, place }];
  });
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
  const isOverlay = driver === overlayDriver || driver === "bridge" || driver === "";
  const options = new Map(driver_opts);
  for (const option of options.keys()) {
    if (!isOverlay || !option.startsWith("com.docker.network.bridge.")) continue;
    report(
      "driver_opts",
      `${option} is for bridges, and the network is an overlay`,
      "leave it out",
    );
    options.delete(option);
  }
  if (!enable_ipv4) options.set(version4Option, "false");
  if (ipam?.options !== undefined)
    report("ipam", "its options mean nothing here", "leave them out");
  const pools = ipam?.config ?? [];
  return {
    annotations: { name, labels: withStackLabel(stack, labels) },
    driverConfig: {
      name: isOverlay ? overlayDriver : driver,
      options: Object.fromEntries(options),
    },
    internal: network.internal ?? false,
    attachable: network.attachable ?? false,
    ipv6Enabled: network.enable_ipv6 ?? pools.some(({ subnet = "" }) => isVersion6(subnet)),
    ...(ipam === undefined
      ? {}
      : { ipam: { driver: { name: ipam.driver ?? "default" }, configs: pools.map(toPool) } }),
  };
}

function toPool({ subnet = "", ip_range = "", gateway = "", aux_addresses }: ComposePool) {
  return {
    family: isVersion6(subnet) ? ("IPV6" as const) : ("IPV4" as const),
    ...{ subnet, range: ip_range, gateway, reserved: Object.fromEntries(aux_addresses ?? []) },
  };
}

/** The network of the node that a service's containers use in place of others. */
function nodeNetworkOf(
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

/** Whether a service's containers have no network of the swarm. */
export function isOfNode(service: ComposeService, project: ComposeProject): boolean {
  return nodeNetworkOf(service, project) !== undefined;
}

export function convertAttachments(
  { key, service, project }: ServiceInput,
  report: ServiceReport,
): readonly DeepPartial<NetworkAttachmentConfig>[] {
  const { network_mode, networks, container_name } = service;
  const nodeNetwork = nodeNetworkOf(service, project);
  if (network_mode !== undefined && (nodeNetwork === undefined || nodeNetwork === "none")) {
    const why = `"${network_mode}" is no choice: containers of a swarm have networks of their own`;
    const remedy =
      "leave it out, or write host; for a container without networks use an internal one";
    report.cannot("network_mode", [why, remedy]);
    return [];
  }
  if (nodeNetwork !== undefined) return [{ target: nodeNetwork }];
  const links = findLinkNames(key, project);
  const attachments = [...(networks ?? [])].map(([name, attachment]) => {
    const own = attachment ?? {};
    reportAttachment(own, report, name);
    const aliases = [
      ...(own.aliases ?? []),
      ...links,
      ...(container_name === undefined ? [] : [container_name]),
      key,
    ];
    const address = own.ipv4_address ?? own.ipv6_address;
    return {
      target: project.networks.get(name)?.name ?? name,
      aliases: [...new Set(aliases)],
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
  for (const key of ["mac_address", "interface_name", "gw_priority", "link_local_ips"] as const) {
    if (attachment[key] === undefined) continue;
    const why = "managers give out what tasks have on a network";
    report.cannot(`networks.${name}.${key}`, [why, "leave it out"], placeOf(attachment, key));
  }
}

/** Names that other services have given to this one: on a network of a swarm all know them. */
function findLinkNames(key: string, project: ComposeProject): readonly string[] {
  return [...project.services.values()].flatMap(({ links = [] }) =>
    links.flatMap((link) => {
      const [service, alias = service] = link.split(":");
      return service === key && alias !== undefined && alias !== key ? [alias] : [];
    }),
  );
}
