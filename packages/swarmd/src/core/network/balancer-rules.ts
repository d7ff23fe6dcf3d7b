// The nftables rules that load-balance a service's virtual IP across its tasks, in the network's namespace. Tasks see
// the client's source IP. Conntrack keeps established connections on their task, so the rules can change at any time.
import { isIpv6 } from "@swarmkit/spec/addresses";
import type { Balancer, NetworkPlan } from "./network-plan.ts";

export type BalancedNetwork = Pick<NetworkPlan, "balancers" | "localAddresses" | "version6Address">;

/** IPv4 and IPv6 each have their own table. */
interface Family {
  readonly table: string;
  /** The nftables keyword for addresses of this family. */
  readonly address: "ip" | "ip6";
  readonly type: string;
  readonly controlProtocol: string;
  /** The ICMP error that makes an SCTP client fail immediately. */
  readonly sctpRefusal: string;
}

const ipv4: Family = {
  table: "ip swarmkit",
  address: "ip",
  type: "ipv4_addr",
  controlProtocol: "icmp",
  sctpRefusal: "icmp type prot-unreachable",
};
const ipv6: Family = {
  table: "ip6 swarmkit",
  address: "ip6",
  type: "ipv6_addr",
  controlProtocol: "icmpv6",
  sctpRefusal: "icmpv6 type port-unreachable",
};

const nothing: Pick<BalancedNetwork, "balancers" | "localAddresses"> = {
  balancers: [],
  localAddresses: [],
};

/**
 * Returns one transaction that changes the rules from `before` to `after`, or an empty string if they are equal.
 * Without `before`, the tables are recreated from scratch.
 */
export function balancerScript(
  before: BalancedNetwork | undefined,
  after: BalancedNetwork,
): string {
  const families = after.version6Address === undefined ? [ipv4] : [ipv4, ipv6];
  const lines = families.flatMap((family) => {
    const [old, wanted] = [ofFamily(before ?? nothing, family), ofFamily(after, family)];
    return [
      ...(before === undefined ? [skeletonOf(family)] : []),
      ...changeBalancers(old, wanted, family),
      ...changeSet("selves", selvesOf(old), selvesOf(wanted), family),
    ];
  });
  return lines.map((line) => `${line}\n`).join("");
}

function ofFamily({ balancers, localAddresses }: typeof nothing, family: Family): typeof nothing {
  const isOf = (address: string): boolean => isIpv6(address) === (family === ipv6);
  return {
    balancers: balancers.filter(({ address }) => isOf(address)),
    localAddresses: localAddresses.filter(isOf),
  };
}

/**
 * - `targets` maps a virtual IP to the chain that picks a task.
 * - A connection that is balanced back to its own task (hairpin) is masqueraded with the node's address.
 * - The node itself rejects connections to a service that has no tasks.
 */
function skeletonOf({ address, controlProtocol, sctpRefusal, table, type }: Family): string {
  return `table ${table}
delete table ${table}
table ${table} {
  map targets {
    type ${type} : verdict
  }
  set selves {
    type ${type} . ${type}
  }
  set deserted {
    type ${type}
  }
  chain arriving {
    type nat hook prerouting priority dstnat; policy accept;
    ${address} daddr vmap @targets
  }
  chain leaving {
    type nat hook postrouting priority srcnat; policy accept;
    ct status dnat ${address} saddr . ${address} daddr @selves masquerade
  }
  chain refusing {
    type filter hook input priority filter; policy accept;
    ${address} daddr @deserted meta l4proto tcp reject with tcp reset
    ${address} daddr @deserted meta l4proto sctp reject with ${sctpRefusal}
    ${address} daddr @deserted meta l4proto != ${controlProtocol} reject
  }
}`;
}

function changeBalancers(
  before: typeof nothing,
  after: typeof nothing,
  family: Family,
): readonly string[] {
  const { table } = family;
  const [old, wanted] = [toChoices(before, family), toChoices(after, family)];
  const lines: string[] = [];
  for (const address of old.keys()) {
    if (!wanted.has(address)) lines.push(...drop(address, table));
  }
  for (const [address, choice] of wanted) {
    const chosen = old.get(address);
    if (chosen === choice) continue;
    if (chosen === undefined) lines.push(`add chain ${table} ${chainOf(address)}`);
    else lines.push(`flush chain ${table} ${chainOf(address)}`);
    lines.push(`add rule ${table} ${chainOf(address)} ${choice}`);
    if (chosen === undefined) {
      lines.push(`add element ${table} targets { ${address} : goto ${chainOf(address)} }`);
    }
  }
  const deserted = ({ balancers }: typeof nothing): readonly string[] =>
    balancers.filter(({ targets }) => targets.length === 0).map(({ address }) => address);
  return [...lines, ...changeSet("deserted", deserted(before), deserted(after), family)];
}

function drop(address: string, table: string): readonly string[] {
  return [
    `delete element ${table} targets { ${address} }`,
    `flush chain ${table} ${chainOf(address)}`,
    `delete chain ${table} ${chainOf(address)}`,
  ];
}

/** Returns the rule for each virtual IP that has tasks. The other virtual IPs go into the `deserted` set. */
function toChoices({ balancers }: typeof nothing, family: Family): ReadonlyMap<string, string> {
  const balanced = balancers.filter(({ targets }) => targets.length > 0);
  return new Map(balanced.map((balancer) => [balancer.address, choose(balancer, family)]));
}

function choose({ isSticky, targets }: Balancer, { address }: Family): string {
  const choices = targets.map((target, position) => `${position} : ${target}`).join(", ");
  const balanced = "meta l4proto { tcp, udp, sctp }";
  const by = isSticky ? `jhash ${address} saddr` : "numgen random";
  return `${balanced} dnat to ${by} mod ${targets.length} map { ${choices} }`;
}

function selvesOf({ localAddresses }: typeof nothing): readonly string[] {
  return localAddresses.map((address) => `${address} . ${address}`);
}

function changeSet(
  name: string,
  before: readonly string[],
  after: readonly string[],
  { table }: Family,
): readonly string[] {
  const [gone, added] = [without(before, after), without(after, before)];
  return [
    ...(gone.length === 0 ? [] : [`delete element ${table} ${name} { ${gone.join(", ")} }`]),
    ...(added.length === 0 ? [] : [`add element ${table} ${name} { ${added.join(", ")} }`]),
  ];
}

function without(items: readonly string[], others: readonly string[]): readonly string[] {
  const known = new Set(others);
  return items.filter((item) => !known.has(item));
}

/** Chain names cannot contain colons. */
function chainOf(address: string): string {
  return `to-${address.replaceAll(":", "-")}`;
}
