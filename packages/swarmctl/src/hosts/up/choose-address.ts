// The address at which the other hosts reach a host, if the inventory names none.
import type { HostAddress } from "../host-facts.ts";
import { readListenHost } from "./settings-file.ts";

export function isLinkLocal(address: string): boolean {
  return /^(169\.254\.|fe[89ab].:)/i.test(address);
}

export interface AddressFacts {
  readonly addresses: readonly HostAddress[];
  /** The host's `SSH_CONNECTION`; empty on this machine itself. */
  readonly connection: string;
  /** Lines of its settings file. */
  readonly settings: readonly string[];
}

/** An address of the interface that ssh reached, IPv4 if it has one; on this machine itself, of the first interface. */
export function chooseAddress({
  addresses,
  connection,
  settings,
}: AddressFacts): string | undefined {
  const [, , server = ""] = connection.split(" ");
  const [reached = "", zone] = server.replace(/^::ffff:/, "").split("%");
  const usable = addresses.filter(({ address }) => !isLinkLocal(address));
  const isUsable = !/^(127\.|::1$|$)/.test(reached) && !isLinkLocal(reached);
  // A node keeps the address by which its swarm knows it, for as long as it has that address.
  const listen = readListenHost(settings);
  if (listen === reached ? isUsable : usable.some(({ address }) => address === listen))
    return listen;
  if (isUsable && isVersion4(reached)) return reached;
  const device = zone ?? addresses.find(({ address }) => address === reached)?.interface;
  const onDevice = usable.filter((own) => device !== undefined && own.interface === device);
  const version4 = onDevice.find(({ address }) => isVersion4(address))?.address;
  return version4 ?? (isUsable ? reached : (onDevice[0] ?? usable[0])?.address);
}

function isVersion4(address: string): boolean {
  return !address.includes(":");
}
