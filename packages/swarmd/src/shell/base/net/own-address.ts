// Lists this host's addresses, and chooses the one that the node advertises to other nodes.

import { networkInterfaces } from "node:os";
import type { SwarmdFlags } from "../swarmd-flags.ts";
import { formatHostPort, isUnspecifiedHost } from "./address.ts";
import { readRoutes } from "./host-subnets.ts";

const defaultRoute = "00000000";
/** Node.js lists a bridge only while it has a container, and every change of a node's description opens a new session. */
const containerDevice = /^(sk-|docker0$|docker_gwbridge$|br-[0-9a-f]{12}$)/;

/**
 * Returns the advertise address if set, otherwise the listen address. A wildcard listen address is replaced by the
 * address of the interface with the default route, or else by another non-loopback address.
 */
export function chooseOwnAddress(
  flags: Pick<SwarmdFlags, "advertiseRemoteApi" | "listenRemoteApi">,
  boundPort: number,
): string {
  if (flags.advertiseRemoteApi !== undefined) return flags.advertiseRemoteApi;
  const { host } = flags.listenRemoteApi;
  return formatHostPort({ host: isUnspecifiedHost(host) ? findHost() : host, port: boundPort });
}

/** Returns the IPv4 addresses, starting with those of the default route's interface. */
export function listOwnAddresses(): readonly string[] {
  const preferred = defaultInterface();
  return listOwnLinks()
    .toSorted(
      (left, right) => Number(right.device === preferred) - Number(left.device === preferred),
    )
    .map(({ source }) => source);
}

/** Returns the IPv4 addresses with their interfaces. An alias such as `eth0:1` counts as its interface. */
export function listOwnLinks(): readonly Record<"cidr" | "device" | "source", string>[] {
  return Object.entries(networkInterfaces())
    .filter(([name]) => !containerDevice.test(name))
    .flatMap(([name, all = []]) => all.map((it) => ({ ...it, device: name.replace(/:.*/, "") })))
    .filter(({ address, family }) => family === "IPv4" && !address.startsWith("127."))
    .map(({ address, cidr, device }) => ({ cidr: cidr ?? "", device, source: address }));
}

function findHost(): string {
  const candidates = Object.entries(networkInterfaces()).flatMap(([name, addresses]) =>
    (addresses ?? []).filter(({ internal }) => !internal).map((address) => ({ name, ...address })),
  );
  const preferred = defaultInterface();
  const usable = candidates.filter(
    ({ address, name }) => !address.startsWith("fe80:") && !name.startsWith("sk-"),
  );
  const ranked = [...usable].sort(
    (left, right) =>
      Number(right.name === preferred) - Number(left.name === preferred) ||
      Number(right.family === "IPv4") - Number(left.family === "IPv4"),
  );
  return ranked[0]?.address ?? "127.0.0.1";
}

function defaultInterface(): string | undefined {
  const routes = readRoutes()
    .split("\n")
    .map((line) => line.split(/\s+/));
  return routes.find(([, destination]) => destination === defaultRoute)?.[0];
}
