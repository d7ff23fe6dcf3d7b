// Chooses the address at which other hosts reach a host, when the inventory does not set one.

import { containerBridge } from "../facts/firewall/rules.ts";
import type { HostAddress } from "../facts/host-facts.ts";
import { readListenHost } from "./settings-file.ts";

export function isLinkLocal(address: string): boolean {
  return /^(169\.254\.|fe[89ab].:)/i.test(address);
}

export interface AddressFacts {
  readonly addresses: readonly HostAddress[];
  /** The host's `SSH_CONNECTION`. */
  readonly connection: string;
  /** The lines of the host's settings file. */
  readonly settings: readonly string[];
}

/**
 * Picks an address of the interface that ssh connected to, preferring IPv4. For the local machine, uses the first
 * interface that is not Docker's.
 */
export function chooseAddress({
  addresses,
  connection,
  settings,
}: AddressFacts): string | undefined {
  const [, , server = ""] = connection.split(" ");
  const [reached = "", zone] = server.replace(/^::ffff:/, "").split("%");
  const usable = addresses.filter(({ address }) => !isLinkLocal(address));
  const isUsable = !/^(127\.|::1$|$)/.test(reached) && !isLinkLocal(reached);
  // A node keeps the address that its swarm knows it by, as long as the host still has that address.
  const listen = readListenHost(settings);
  if (listen === reached ? isUsable : usable.some(({ address }) => address === listen))
    return listen;
  if (isUsable && isIpv4(reached)) return reached;
  const device = zone ?? addresses.find(({ address }) => address === reached)?.interface;
  const onDevice = usable.filter((own) => device !== undefined && own.interface === device);
  const ipv4 = onDevice.find(({ address }) => isIpv4(address))?.address;
  const first = usable.find((own) => !containerBridge.test(own.interface ?? "")) ?? usable[0];
  return ipv4 ?? (isUsable ? reached : (onDevice[0] ?? first)?.address);
}

function isIpv4(address: string): boolean {
  return !address.includes(":");
}
