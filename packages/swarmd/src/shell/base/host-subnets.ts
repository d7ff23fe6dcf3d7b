// Finds the IPv4 subnets that this host is on or has routes to. Tasks cannot reach a subnet that overlaps an overlay
// network.
import { readFileSync } from "node:fs";
import { endianness, networkInterfaces } from "node:os";
import { isInSubnet, parseSubnet, type Subnet, subnetAt } from "@swarmkit/spec";

/** swarmd's own interfaces, and bridges that the engine creates and removes along with containers. */
const transientDevice = /^(lo$|sk-|br-[0-9a-f]{12}$)/;
/** Broader routes, such as a VPN's 0.0.0.0/1 or 10.0.0.0/8, do not indicate which addresses are in use. */
const routePrefixBitsMin = 9;

export interface DeviceSubnet {
  readonly device: string;
  readonly subnet: Subnet;
}

export function readHostSubnets(): readonly Subnet[] {
  return chooseHostSubnets([...readInterfaces(), ...parseRoutes(readRoutes())]);
}

/** Returns the subnets, largest first, omitting those contained in another. */
export function chooseHostSubnets(found: readonly DeviceSubnet[]): readonly Subnet[] {
  const sorted = found
    .filter(({ device }) => !transientDevice.test(device))
    .map(({ subnet }) => subnet)
    .sort((left, right) => left.first - right.first || left.prefixBits - right.prefixBits);
  const chosen: Subnet[] = [];
  for (const subnet of sorted) {
    const last = chosen.at(-1);
    if (last === undefined || !isInSubnet(last, subnet.first)) chosen.push(subnet);
  }
  return chosen.sort((left, right) => left.prefixBits - right.prefixBits);
}

/** Parses the contents of /proc/net/route. */
export function parseRoutes(table: string): readonly DeviceSubnet[] {
  return table.split("\n").flatMap((line) => {
    const [device = "", destination = "", , , , , , mask = ""] = line.split(/\s+/);
    if (!/^[0-9A-F]{16}$/.test(destination + mask)) return [];
    const prefixBits = Math.clz32(~toNumber(mask));
    if (prefixBits < routePrefixBitsMin) return [];
    return [{ device, subnet: subnetAt(toNumber(destination), prefixBits) }];
  });
}

function toNumber(hex: string): number {
  const bytes = Buffer.from(hex, "hex");
  return endianness() === "LE" ? bytes.readUInt32LE() : bytes.readUInt32BE();
}

function readInterfaces(): readonly DeviceSubnet[] {
  return Object.entries(networkInterfaces()).flatMap(([device, addresses = []]) =>
    addresses.flatMap(({ cidr }) => {
      const subnet = parseSubnet(cidr ?? "");
      return subnet === undefined ? [] : [{ device, subnet }];
    }),
  );
}

/** Returns the contents of /proc/net/route. */
export function readRoutes(): string {
  try {
    return readFileSync("/proc/net/route", "utf8");
  } catch {
    // Only Linux has this file.
    return "";
  }
}
