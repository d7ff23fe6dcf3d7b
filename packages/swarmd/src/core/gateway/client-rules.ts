// nftables rules in the proxy's network namespace, for what Traefik cannot do about its clients.
import type { ContainerSpec } from "@swarmkit/proto/types";
import {
  gatewayTargetPorts,
  readClientConnectionsMax,
  readSiteSettings,
} from "@swarmkit/spec/gateway";

/** Reserved addresses, which no list of private ranges includes (RFC 7600 and RFC 6666). */
const [unknown4, unknown6] = ["192.0.0.8", "100::1"];
/** Further clients are not limited. */
const trackedClientsMax = 262_144;

const table = "inet swarmkit-clients";
const ports = `tcp dport { ${Object.values(gatewayTargetPorts).join(", ")} }`;

/**
 * Returns an idempotent shell script.
 *
 * - The engine relays loopback clients, and usually IPv6 clients, from the container's default gateway. They get a
 *   source address that no allow list or application mistakes for a local one.
 * - One client can keep only so many connections open. A relay or a trusted proxy stands for many clients. This part
 *   comes last, because it needs another kernel module.
 */
export function toClientScript(container: ContainerSpec | undefined): string {
  const countMax = readClientConnectionsMax(container);
  const { trustedProxies } = readSiteSettings(container?.args ?? []);
  const limit = (set: string, client: string): string =>
    `${ports} add @${set} { ${client} ct count over ${countMax} } reject with tcp reset`;
  const limits = `nft -f - << END
table ${table} {
  set clients4 { type ipv4_addr; size ${trackedClientsMax}; flags dynamic; }
  set clients6 { type ipv6_addr; size ${trackedClientsMax}; flags dynamic; }
  chain limit_clients {
    type filter hook input priority filter; policy accept;
    ct state != new accept
    ip saddr $relay4 accept
    ip6 saddr $relay6 accept
    ${trustedProxies.map((it) => `${it.includes(":") ? "ip6" : "ip"} saddr ${it} accept`).join("\n    ")}
    ${limit("clients4", "ip saddr")}
    ${limit("clients6", "ip6 saddr and ffff:ffff:ffff:ffff::")}
  }
}
END`;
  return `set -- $(ip -4 route show default); relay4=\${3:-0.0.0.0}
set -- $(ip -6 route show default); relay6=\${3:-::}
nft -f - << END
table ${table}
flush table ${table}
table ${table} {
  chain rename_relays {
    type nat hook input priority 100; policy accept;
    ip saddr $relay4 ${ports} snat ip to ${unknown4}
    ip6 saddr $relay6 ${ports} snat ip6 to ${unknown6}
  }
}
END
${countMax > 0 ? limits : ""}`;
}
