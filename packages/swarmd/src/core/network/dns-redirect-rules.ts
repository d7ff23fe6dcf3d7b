// nftables rules in a container's network namespace that put swarmd in front of the engine's resolver.

/** The address of the engine's embedded DNS resolver, as listed in every container's resolv.conf. */
export const engineResolverAddress = "127.0.0.11";
/**
 * The port on a container's overlay address at which swarmd reaches the engine's resolver. It is above the ephemeral
 * range.
 */
export const engineResolverPort = 65353;

const table = "ip swarmkit-dns";

/** The random ports of the engine's resolver, which are 0 until it has started. */
export interface ResolverPorts {
  readonly udp: number;
  readonly tcp: number;
}

/** The addresses are the IPv4 addresses in the overlay network that carries the container's queries. */
export interface DnsRedirect {
  readonly containerAddress: string;
  /** The node's own address, on which swarmd listens. */
  readonly serverAddress: string;
  readonly ports: ResolverPorts;
}

/**
 * - `queries` runs before the engine's own DNAT of port 53.
 * - The redirect requires `route_localnet`, so `arriving` drops external packets to or from loopback addresses.
 * - The path to the engine uses NAT, because rules may not rewrite packets in the namespaces of `userns-remap`. Its
 *   conntrack zone changes with the engine's port, or swarmd's socket would stay pinned to the old port after a restart.
 */
export function redirectScript({ containerAddress, ports, serverAddress }: DnsRedirect): string {
  const engine = engineResolverAddress;
  const toEngine = (protocol: string): string =>
    `ip saddr ${serverAddress} ${protocol} dport ${engineResolverPort}`;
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
    meta iiftype loopback accept
    ip saddr 127.0.0.0/8 drop
    ip daddr 127.0.0.0/8 drop
    ${toEngine("udp")} ct zone set ${ports.udp}
  }
  chain forwarded {
    type nat hook prerouting priority -110; policy accept;
    ${toEngine("udp")} dnat to ${engine} : ${ports.udp}
    ${toEngine("tcp")} dnat to ${engine} : ${ports.tcp}
  }
  chain leaving {
    type filter hook output priority raw; policy accept;
    ip saddr ${engine} ip daddr ${serverAddress} udp sport ${ports.udp} ct zone set ${ports.udp}
  }
}
`;
}

/** Removes the redirect from a container that has left its last overlay network. */
export const removeRedirectScript: string = `table ${table}\ndelete table ${table}\n`;
