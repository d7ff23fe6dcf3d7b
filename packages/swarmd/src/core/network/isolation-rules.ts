// The nftables rules of an isolated network, in its namespace. Each node restricts the connections that its own tasks
// open. Tasks on a node without these rules stay unrestricted, because its DNS still gives them this network's addresses.
import { isIpv6 } from "@swarmkit/spec/addresses";
import { responderPort } from "@swarmkit/spec/gateway";
import { bare } from "./addresses.ts";
import { holdAddress } from "./dns-standby-rules.ts";
import { bridgeInterface } from "./kernel-network.ts";
import type { NetworkPlan } from "./network-plan.ts";

export type IsolatedNetwork = Pick<
  NetworkPlan,
  "address" | "neighbors" | "proxyAddresses" | "version6Address"
>;

const table = "swarmkit-isolation";

/** Returns a transaction that replaces the rules, or an empty string if they are the same for both networks. */
export function isolationScript(
  before: IsolatedNetwork | undefined,
  after: IsolatedNetwork,
): string {
  const script = toScript(after);
  return before !== undefined && toScript(before) === script ? "" : script;
}

function toScript(network: IsolatedNetwork): string {
  const { address, version6Address } = network;
  const ipv4 = toTable(network, "ip", bare(address));
  if (version6Address === undefined) return ipv4;
  return ipv4 + toTable(network, "ip6", bare(version6Address));
}

/** The chain runs after conntrack, and before a virtual IP is translated. Tasks keep access to DNS on `own`. */
function toTable(
  { neighbors, proxyAddresses }: IsolatedNetwork,
  family: "ip" | "ip6",
  own: string,
): string {
  const reset = `table ${family} ${table}\ndelete table ${family} ${table}\n`;
  if (proxyAddresses === undefined) return reset;
  const sources = [own, ...proxyAddresses, ...neighbors.map(({ address }) => address)].filter(
    (address) => isIpv6(address) === (family === "ip6"),
  );
  const infrastructure =
    family === "ip"
      ? `ip daddr ${holdAddress} accept`
      : "icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept";
  return `${reset}table ${family} ${table} {
  chain arriving {
    type filter hook prerouting priority mangle; policy drop;
    ct state established,related accept
    iifname != ${bridgeInterface} accept
    ${family} saddr { ${[...new Set(sources)].join(", ")} } accept
    tcp dport ${responderPort} drop
    ${family} daddr ${own} accept
    ${infrastructure}
  }
}
`;
}
