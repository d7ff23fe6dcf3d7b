// Validates a network spec with SwarmKit's rules. It adds rules for settings that SwarmKit accepts and then ignores:
// IPv6 settings, and subnets on node-local networks.
import type { IPAMConfig, NetworkSpec } from "@swarmkit/proto/types";
import { isLanNetwork } from "../addresses/lan-networks.ts";
import {
  blockContains,
  findLeadingZero,
  isIpAddress,
  parseAddress,
  parseAddressBlock,
} from "../ip-address.ts";
import { ipv6PrefixBitsMax, isIpv6 } from "../ipv6.ts";
import {
  driverOf,
  isPredefined,
  localDrivers,
  overlayDriver,
  usesNetworkPlugin,
} from "../networks.ts";
import { findOptionFault, hasVersion4 } from "../overlay/options.ts";
import { isInSubnet, parseIpv4, parseSubnet } from "../subnet.ts";
import { checkName } from "./names.ts";
import { refuse, type SpecRefusal } from "./refusal.ts";

/** Engines list these, but they are not plugins: the driver of the `none` network, and swarmd's overlay driver. */
const reservedDrivers: ReadonlySet<string> = new Set(["null", "swarmkit"]);

export function checkNetworkSpec(spec: NetworkSpec): SpecRefusal | undefined {
  return checkName(spec.annotations) ?? checkKind(spec) ?? checkDriver(spec) ?? checkIpam(spec);
}

function checkKind(spec: NetworkSpec): SpecRefusal | undefined {
  if (spec.ingress && driverOf(spec) !== overlayDriver) {
    return refuse("ingress network requires the overlay driver", "unimplemented");
  }
  if (spec.ingress && spec.attachable) return refuse("ingress network cannot be attachable");
  if (isPredefined(spec)) {
    const why = "it has a label that is reserved for predefined networks";
    return refuse(
      `network ${spec.annotations.name} cannot be created: ${why}`,
      "permission-denied",
    );
  }
  return undefined;
}

function checkDriver(spec: NetworkSpec): SpecRefusal | undefined {
  if (spec.driverConfig !== undefined && spec.driverConfig.name === "" && !spec.ingress) {
    return refuse("driver name: if driver is specified name is required");
  }
  const driver = driverOf(spec);
  if (localDrivers.has(driver)) return undefined;
  if (driver === overlayDriver) {
    const options = spec.driverConfig?.options ?? {};
    if (!hasVersion4(options) && (!spec.ipv6Enabled || spec.ingress)) {
      const remedy = "enable IPv6 (--ipv6), IPv4 or both";
      return refuse(`the network would have no addresses; ${remedy}`);
    }
    const fault = findOptionFault(options);
    return fault === undefined ? undefined : refuse(fault);
  }
  const known = [overlayDriver, ...localDrivers].join(", ");
  const unsupported = `network driver ${driver} is not supported; use one of ${known}`;
  if (reservedDrivers.has(driver)) return refuse(unsupported);
  if (usesNetworkPlugin(spec)) return checkPluginSettings(spec);
  return refuse(`${unsupported}, or add --config-from if it is a node-local network plugin`);
}

/** The engine takes every setting from the config-only network, so it would never see these. */
function checkPluginSettings(spec: NetworkSpec): SpecRefusal | undefined {
  const { annotations, driverConfig, internal, ipam, ipv6Enabled, network } = spec;
  if (network === annotations.name) {
    return refuse(
      `network ${network} has the name of its config-only network; choose another name`,
    );
  }
  const options = Object.keys({ ...driverConfig?.options, ...ipam?.driver?.options });
  if (!internal && !ipv6Enabled && options.length === 0 && !ipam?.configs.length) return undefined;
  return refuse(
    `--config-from cannot be combined with options, subnets, --internal or --ipv6: configure the config-only network ${network} on each node instead`,
  );
}

function checkIpam(spec: NetworkSpec): SpecRefusal | undefined {
  const driver = spec.ipam?.driver?.name || "default";
  if (driver !== "default") {
    const plugin = "set it on the config-only network of a node-local network (--config-from)";
    return refuse(`ipam driver ${driver} is not supported; use default, or ${plugin}`);
  }
  const configs = spec.ipam?.configs ?? [];
  if (isLanNetwork({ spec })) {
    const subnets = configs.map(({ subnet }) => subnet).filter((subnet) => !isIpv6(subnet));
    if (subnets.length === 0 || subnets.includes(""))
      return invalid("the swarm cannot choose the subnet of a LAN; specify its IPv4 subnet");
  } else if (configs.length > 0 && localDrivers.has(driverOf(spec))) {
    const remedy = "remove the subnets, or refer to a config-only network that exists on each node";
    return refuse(
      `addresses on a ${driverOf(spec)} network are assigned by each node, not by the swarm; ${remedy}`,
    );
  }
  for (const config of configs) {
    const isOther = config.family === "IPV6" || isIpv6(config.subnet);
    const refusal = isOther ? checkIpv6Config(config, spec) : checkIpamConfig(config);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}

function checkIpv6Config(
  { gateway, range, reserved, subnet }: IPAMConfig,
  { ipam, ipv6Enabled }: NetworkSpec,
): SpecRefusal | undefined {
  const block = isIpv6(subnet) ? parseAddressBlock(subnet) : undefined;
  if (block === undefined) return invalid(`invalid subnet ${subnet}`);
  if (!ipv6Enabled) {
    return invalid(
      `subnet ${subnet} is an IPv6 subnet: create the network with IPv6 enabled (--ipv6)`,
    );
  }
  if (block.prefixBits > ipv6PrefixBitsMax) {
    const remedy = `use a /${ipv6PrefixBitsMax} or larger subnet, such as a /64`;
    return invalid(`subnet ${subnet} is too small to embed the IPv4 addresses of tasks; ${remedy}`);
  }
  if ((ipam?.configs ?? []).filter((other) => isIpv6(other.subnet)).length > 1) {
    return invalid("a network can have only one IPv6 subnet; remove the others");
  }
  if (range !== "" || Object.keys(reserved).length > 0) {
    const why = "IPv6 addresses are derived from the IPv4 addresses";
    return invalid(`${why}; remove the IP range and reserved addresses of ${subnet}`);
  }
  const address = gateway === "" ? block.base : parseAddress(gateway);
  if (address === undefined) return invalid(`invalid gateway ${gateway}`);
  return blockContains(block, address)
    ? undefined
    : invalid(`subnet ${subnet} does not contain gateway ${gateway}`);
}

function invalid(why: string): SpecRefusal {
  return refuse(`ipam configuration: ${why}`);
}

function checkIpamConfig({
  subnet,
  range,
  gateway,
  reserved,
}: IPAMConfig): SpecRefusal | undefined {
  const unreadable = (what: string, text: string): SpecRefusal => {
    const cause = findLeadingZero(text);
    return invalid(`invalid ${what} ${text}${cause === undefined ? "" : `: ${cause}`}`);
  };
  const auxiliary = Object.values(reserved).find((text) => !isIpAddress(text));
  if (auxiliary !== undefined) return unreadable("auxiliary address", auxiliary);
  const pool = parseSubnet(subnet);
  // Without a subnet the manager allocates one, but a range or gateway requires an explicit subnet.
  if (pool === undefined) {
    if (subnet === "" && range === "" && gateway === "") return undefined;
    return unreadable("subnet", subnet);
  }
  if (pool.first === pool.last) {
    return invalid(
      `subnet ${subnet} has only one address, which the gateway uses; choose a larger subnet`,
    );
  }
  const part = range === "" ? pool : parseSubnet(range);
  if (part === undefined) return unreadable("range", range);
  if (!isInSubnet(pool, part.first) || !isInSubnet(pool, part.last)) {
    return invalid(`subnet ${subnet} does not contain range ${range}`);
  }
  const address = gateway === "" ? pool.first : parseIpv4(gateway);
  if (address === undefined) return unreadable("gateway", gateway);
  return isInSubnet(pool, address)
    ? undefined
    : invalid(`subnet ${subnet} does not contain gateway ${gateway}`);
}
