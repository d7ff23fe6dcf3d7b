// Disconnects a proxy from the tasks that its node cannot reach.
import { parseIpv4 } from "@swarmkit/spec";

const table = "ip swarmkit-gateway";

/**
 * Returns a shell script for a proxy's network namespace, which refuses new connections to exactly these addresses and
 * aborts the open ones. On a kernel that cannot abort sockets, a connection is reset when it next sends a packet.
 */
export function disconnectScript(addresses: readonly string[]): string {
  const valid = addresses.filter((address) => parseIpv4(address) !== undefined);
  const reset = `table ${table}\ndelete table ${table}`;
  if (valid.length === 0) return `nft -f - << END\n${reset}\nEND`;
  return `nft -f - << END
${reset}
table ${table} {
  chain leaving {
    type filter hook output priority filter; policy accept;
    ip daddr { ${valid.join(", ")} } meta l4proto tcp reject with tcp reset
  }
}
END
ss -HKnt '${valid.map((address) => `dst ${address}`).join(" or ")}' || :`;
}
