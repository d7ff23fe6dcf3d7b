// nftables rules in a container's network namespace that put swarmd in front of the engine's resolver.

/** The engine's resolver, as every container's resolv.conf names it. */
export const engineResolverAddress = "127.0.0.11";
/** On this port of a container's overlay address, swarmd reaches the engine's resolver. Above the ephemeral range. */
export const engineResolverPort = 65353;

const table = "ip swarmkit-dns";

/** IPv4 addresses in the overlay network that carries the container's queries. */
export interface DnsRedirect {
  readonly containerAddress: string;
  /** The node's own address, on which swarmd listens. */
  readonly serverAddress: string;
}

/**
 * Needs the variables `udp_port` and `tcp_port`: the engine's resolver listens on random ports.
 *
 * - `queries` runs before the engine's own translation of port 53.
 * - Loopback addresses must be routable for this (`route_localnet`), so `arriving` drops what neighbours send to or from them.
 * - The path to the engine is stateless, because conntrack would pin swarmd's one socket to the port of an engine that has
 *   restarted since.
 */
export function redirectScript({ containerAddress, serverAddress }: DnsRedirect): string {
  const engine = engineResolverAddress;
  const toEngine = (protocol: string): string =>
    `ip saddr ${serverAddress} ${protocol} dport ${engineResolverPort} notrack ` +
    `ip daddr set ${engine} ${protocol} dport set $${protocol}_port`;
  const fromEngine = (protocol: string): string =>
    `ip saddr ${engine} ip daddr ${serverAddress} ${protocol} sport $${protocol}_port notrack ` +
    `ip saddr set ${containerAddress} ${protocol} sport set ${engineResolverPort}`;
  return `table ${table}
flush table ${table}
table ${table} {
  chain queries {
    type nat hook output priority -110; policy accept;
    ip daddr ${engine} udp dport 53 dnat to ${serverAddress}
    ip daddr ${engine} tcp dport 53 dnat to ${serverAddress}
  }
  chain source {
    type nat hook postrouting priority 90; policy accept;
    ip saddr 127.0.0.0/8 ip daddr ${serverAddress} snat to ${containerAddress}
  }
  chain arriving {
    type filter hook prerouting priority raw; policy accept;
    iif lo accept
    ip saddr 127.0.0.0/8 drop
    ip daddr 127.0.0.0/8 drop
    ${toEngine("udp")}
    ${toEngine("tcp")}
  }
  chain leaving {
    type filter hook output priority raw; policy accept;
    ${fromEngine("udp")}
    ${fromEngine("tcp")}
  }
}
`;
}

/** For a container that has left its last overlay network. */
export const removeRedirectScript: string = `table ${table}\ndelete table ${table}\n`;
