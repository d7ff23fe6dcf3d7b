// Resolves `--data-path-addr` and `--advertise-remote-api` to IP addresses.
import { lookup } from "node:dns/promises";
import { isIP } from "node:net";
import { type NetworkInterfaceInfo, networkInterfaces } from "node:os";
import { SwarmdError } from "../base/errors.ts";
import { hostOfPeer } from "../base/net/address.ts";

type Interfaces = Readonly<
  Record<string, readonly Pick<NetworkInterfaceInfo, "address">[] | undefined>
>;

/** Unspecified, loopback, link-local, multicast and broadcast addresses. */
const unreachable = /^(0\.|127\.|169\.254\.|2(2[4-9]|[3-5]\d)\.|[0:]+1?$|(fe[89ab].|ff..):)/i;
/** Linux allows 15 characters. A name of only digits, dots and colons is a mistyped address. */
const interfaceName = /^(?![\d.:]+$)[\w.@-]{1,15}(:\w+)?$/;

/** The value of `--data-path-addr` as an IP address. */
export function resolveDataPath(
  text: string,
  interfaces: Interfaces = networkInterfaces(),
): string {
  const flag = `--data-path-addr "${text}"`;
  const isAddress = isIP(text) !== 0;
  if (isAddress && !unreachable.test(text) && !text.includes("%")) return text;
  if (isAddress || !interfaceName.test(text)) {
    const remedy =
      "use an interface name, or an IP address (without a port) that other nodes can reach";
    throw new SwarmdError("flag-invalid", `${flag} is invalid: ${remedy}`);
  }
  const address = chooseReachable(Object.hasOwn(interfaces, text) ? interfaces[text] : []);
  if (address !== undefined) return address;
  const usable = Object.keys(interfaces).filter((name) => chooseReachable(interfaces[name]));
  // Not `flag-invalid`: systemd must retry, because a VPN interface may come up after swarmd.
  throw new SwarmdError(
    "listen-failed",
    `${flag} is not an interface that is up and has a routable address: bring it up, or choose one of: ${usable.join(", ")}`,
  );
}

/** Caches the address of the advertised name, so that a DNS outage does not change the node's address. */
const resolved = new Map<string, string>();

/** The host of `--advertise-remote-api` as an IP address; undefined if other nodes could not reach it. */
export async function resolveAdvertised(hostPort: string | undefined): Promise<string | undefined> {
  if (hostPort === undefined) return undefined;
  const host = hostOfPeer(hostPort);
  const address =
    resolved.get(host) ?? chooseReachable(await lookup(host, { all: true }).catch(() => []));
  if (address !== undefined) resolved.set(host, address);
  return address;
}

/** Prefers IPv4. */
function chooseReachable(found: Interfaces[string] = []): string | undefined {
  const usable = found.map(({ address }) => address).filter((text) => !unreachable.test(text));
  return usable.find((address) => isIP(address) === 4) ?? usable[0];
}
