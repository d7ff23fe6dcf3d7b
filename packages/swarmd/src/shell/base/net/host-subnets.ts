// Finds the IPv4 subnets that this host is on or has routes to. Tasks cannot reach a subnet that overlaps an overlay
// network, and the engine refuses an overlay network that overlaps one of its bridges.
import { readFileSync } from "node:fs";
import { endianness, networkInterfaces } from "node:os";
import { formatIpv4, isInSubnet, parseSubnet, type Subnet, subnetAt } from "@swarmkit/spec";

const ownDevice = /^(lo$|sk-)/;
const engineBridge = /^br-[0-9a-f]{12}$/;
/** Broader routes, such as a VPN's 0.0.0.0/1 or 10.0.0.0/8, do not indicate which addresses are in use. */
const routePrefixBitsMin = 9;

export interface DeviceSubnet {
  readonly device: string;
  readonly subnet: Subnet;
}

export function readHostSubnets(): readonly Subnet[] {
  return chooseHostSubnets([...readInterfaces(), ...parseRoutes(readRoutes())]);
}

/** Omits subnets that another contains. A node reports only the first ones, so small ones and the engine's come last. */
export function chooseHostSubnets(found: readonly DeviceSubnet[]): readonly Subnet[] {
  const sorted = found
    .filter(({ device }) => !ownDevice.test(device))
    .sort(({ subnet: a }, { subnet: b }) => a.first - b.first || a.prefixBits - b.prefixBits);
  const chosen: DeviceSubnet[] = [];
  for (const next of sorted) {
    const last = chosen.at(-1);
    if (last === undefined || !isInSubnet(last.subnet, next.subnet.first)) chosen.push(next);
  }
  const rank = ({ device }: DeviceSubnet): number => Number(engineBridge.test(device));
  return chosen
    .sort((a, b) => rank(a) - rank(b) || a.subnet.prefixBits - b.subnet.prefixBits)
    .map(({ subnet }) => subnet);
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

/** Returns the gateway of the device's default route, from the contents of /proc/net/route. */
export function findRouter(table: string, device: string): string | undefined {
  const [, , gateway] =
    table
      .split("\n")
      .map((line) => line.split(/\s+/))
      .find(
        ([name, , via = "", , , , , mask]) =>
          name === device && mask === "00000000" && toNumber(via) !== 0,
      ) ?? [];
  return gateway === undefined ? undefined : formatIpv4(toNumber(gateway));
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
