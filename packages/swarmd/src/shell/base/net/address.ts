import { parseAddress } from "@swarmkit/spec";

/** A network address. IPv6 hosts have no brackets. */
export interface HostPort {
  readonly host: string;
  readonly port: number;
}

/** Splits `host:port` or `[host]:port`, or returns undefined. The host may be empty, and the port may be 0. */
export function splitHostPort(text: string): HostPort | undefined {
  const match = /^(?:\[([^[\]]*)\]|([^:[\]]*)):([0-9]{1,5})$/.exec(text);
  if (match === null) return undefined;
  const port = Number(match[3]);
  return port > 65_535 ? undefined : { host: match[1] ?? match[2] ?? "", port };
}

/** Like `splitHostPort`, but rejects port 0, which no client can connect to. */
export function parseHostPort(text: string): HostPort | undefined {
  const address = splitHostPort(text);
  return address?.port === 0 ? undefined : address;
}

/** The inverse of `parseHostPort`. */
export function formatHostPort({ host, port }: HostPort): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Whether the host is a wildcard address, which other hosts cannot connect to. */
export function isUnspecifiedHost(host: string): boolean {
  const address = parseAddress(host);
  return host === "" || address === 0n || address === 0xffffn << 32n;
}

/**
 * Extracts the host from a socket's remote address and port in Node.js format, where IPv6 addresses have no brackets
 * and IPv4 addresses may be IPv4-mapped.
 */
export function hostOfPeer(peerAddress: string): string {
  const host = peerAddress.slice(0, Math.max(0, peerAddress.lastIndexOf(":")));
  return host.replace(/^\[(.*)\]$/, "$1").replace(/^::ffff:(?=\d+\.)/i, "");
}
