// Kernel rules that handle DNS queries in an overlay network's namespace while swarmd is not running.
//
// A query for one of the swarm's names is held: it is routed to a neighbor that never answers ARP, so Linux queues it.
// The next swarmd process resolves that neighbor and receives the queue. Any other query is sent back to the engine's
// resolver in its container. Each packet is classified separately, because some clients send all queries from one
// socket.
import { engineResolverPort } from "./dns-redirect-rules.ts";
import type { NamePattern } from "./known-names.ts";

const table = "ip swarmkit-dns";
export const holdAddress = "169.254.53.53";
export const holdInterface = "dns-hold";
const releaseInterface = "dns-release";
const releaseMac = "02:53:00:00:00:01";
/**
 * Measured in full-size packets. This is about 400 queries, as many as the socket buffer holds when they are released
 * at once. A full queue drops its oldest query.
 */
const holdQueueLength = 160;
/** Linux discards the queue after the last ARP probe, so probing must last a long time. */
const probeIntervalMs = 3_600_000;
const probesMax = 10_000;

/**
 * A TCP connection is opened before the query reveals the name. All connections are therefore held at the start of an
 * outage, which is usually just a restart. Later connections go to the engine, which cannot resolve the swarm's names.
 */
const tcpHoldMs = 2500;

/**
 * Byte offset of the query name from the transport header. For TCP it includes the timestamp option and the length
 * prefix.
 */
const nameOffsets = { udp: 8 + 12, tcp: 32 + 2 + 12 } as const;
/** Maximum width of one nftables comparison. */
const compareBytesMax = 16;
/** Clears the ASCII case bit. */
const caseMask = 0xdf;

/** Arguments for `ip`. */
export const addHoldInterfaces: string = `link add ${holdInterface} type veth peer name ${releaseInterface} address ${releaseMac}`;

/** Idempotent `ip -batch` commands that configure the hold interfaces. */
export const holdInterfaceLines: readonly string[] = [
  `link set ${releaseInterface} arp off up`,
  `link set ${holdInterface} up`,
  `ntable change name arp_cache dev ${holdInterface} retrans ${probeIntervalMs} ` +
    `mcast_probes ${probesMax} queue ${holdQueueLength}`,
  `route replace ${holdAddress}/32 dev ${holdInterface}`,
];

/** `ip -batch` commands that deliver the held queries. */
export const releaseLines: readonly string[] = [
  `neigh replace ${holdAddress} lladdr ${releaseMac} dev ${holdInterface} nud reachable`,
  `neigh del ${holdAddress} dev ${holdInterface}`,
];

/**
 * Returns the rules for a DNS server on this address, leaving the list of names unchanged. Queries from a container
 * without a redirect are all held, because they come from the engine's resolver, which has no other upstream server.
 *
 * Every packet of the network passes `arriving`, so its first rules start with an address, the cheapest match.
 */
export function standbyScript(address: string): string {
  const chains = ["serving", "query", "response", "turn-back", "hold"];
  const reset = chains.map((chain) => `add chain ${table} ${chain}\nflush chain ${table} ${chain}`);
  return `table ${table} {
  set redirected {
    type ipv4_addr
  }
  set outage {
    type ipv4_addr; flags dynamic; size 1;
  }
  set outage-start {
    type ipv4_addr; flags dynamic, timeout; timeout ${tcpHoldMs}ms; size 1;
  }
  chain names {
  }
  chain arriving {
    type filter hook prerouting priority raw; policy accept;
  }
}
${reset.join("\n")}
flush chain ${table} arriving
flush set ${table} outage
flush set ${table} outage-start
table ${table} {
  chain turn-back {
    ip daddr set ip saddr ip saddr set ${address} accept
  }
  chain hold {
    ip daddr set ${holdAddress} accept
  }
  chain serving {
    socket transparent 0 accept
  }
  chain query {
    jump serving
    meta l4proto tcp socket transparent 0 accept
    ip saddr != @redirected goto hold
    meta l4proto tcp ip daddr != @outage add @outage-start { ip daddr } add @outage { ip daddr }
    meta l4proto tcp ip daddr @outage-start goto hold
    jump names
    udp dport set ${engineResolverPort} goto turn-back
    tcp dport set ${engineResolverPort} goto turn-back
  }
  chain response {
    socket transparent 0 accept
    udp sport set 53 goto turn-back
    tcp sport set 53 goto turn-back
  }
  chain arriving {
    ip daddr ${holdAddress} iifname ${releaseInterface} ip daddr set ${address} notrack accept
    ip daddr != ${address} accept
    ip saddr @redirected udp sport ${engineResolverPort} notrack goto response
    ip saddr @redirected tcp sport ${engineResolverPort} notrack goto response
    udp dport 53 notrack goto query
    tcp dport 53 notrack goto query
  }
}
`;
}

/**
 * Holds a copy of each query for the next swarmd process. Earlier releases need this because they exit without
 * answering the queries they have received. Clients ignore a duplicate response.
 */
export const keepCopiesScript: string = `insert rule ${table} serving meta l4proto udp iifname != ${releaseInterface} dup to ${holdAddress} device ${holdInterface}\n`;

/** Handles new UDP queries as if swarmd had exited, so that it can finish the queries in progress. */
export const stopServingScript: string = `flush chain ${table} serving\n`;

/** The stand-in has its own port and table, so that it needs no cooperation from the old swarmd or the new one. */
export const standInPort = 54;
const standInTable = `${table}-stand-in`;

/**
 * Delivers each UDP query that is about to be held to the stand-in, and holds a copy instead. A stand-in that hangs or
 * has exited therefore changes nothing.
 */
export function standInScript(address: string): string {
  return `add table ${standInTable}
flush table ${standInTable}
table ${standInTable} {
  chain offer {
    socket transparent 0 accept
    drop
  }
  chain arriving {
    type filter hook prerouting priority raw + 1; policy accept;
    ip daddr ${holdAddress} udp dport 53 dup to ${holdAddress} device ${holdInterface} ip daddr set ${address} udp dport set ${standInPort} goto offer
  }
  chain leaving {
    type filter hook output priority raw; policy accept;
    ip saddr ${address} udp sport ${standInPort} udp sport set 53
  }
}
`;
}

export const removeStandInScript: string = `delete table ${standInTable}\n`;

export interface StandbyNames {
  /** Addresses of the containers whose queries travel over this network. */
  readonly redirected: readonly string[];
  readonly names: readonly NamePattern[];
}

/** The script does not depend on the order of the input. */
export function standbyNamesScript({ names, redirected }: StandbyNames): string {
  const encoded = [...new Set(names.flatMap((name) => toMaskedHex(name) ?? []))].sort();
  const byLength = Map.groupBy(encoded, ({ length }) => length / 2);
  const rules = [...byLength].flatMap(([length, group]) => [
    `meta l4proto udp ${matchNames(group, length, nameOffsets.udp)} goto hold`,
    `tcp doff 8 ${matchNames(group, length, nameOffsets.tcp)} goto hold`,
  ]);
  const addresses = [...redirected].sort().join(", ");
  return [
    `flush set ${table} redirected`,
    ...(addresses === "" ? [] : [`add element ${table} redirected { ${addresses} }`]),
    `flush chain ${table} names`,
    ...rules.map((rule) => `add rule ${table} names ${rule}`),
    "",
  ].join("\n");
}

/**
 * Long names are compared in chunks, each against the chunks of all names of that length. A mix of chunks from
 * different names therefore also matches.
 */
function matchNames(names: readonly string[], length: number, offset: number): string {
  const matches: string[] = [];
  for (let start = 0; start < length; start += compareBytesMax) {
    const bytes = Math.min(compareBytesMax, length - start);
    const pieces = new Set(names.map((name) => `0x${name.slice(start * 2, (start + bytes) * 2)}`));
    const field = `@th,${(offset + start) * 8},${bytes * 8}`;
    const mask = `0x${caseMask.toString(16).repeat(bytes)}`;
    matches.push(`${field} & ${mask} { ${[...pieces].join(", ")} }`);
  }
  return matches.join(" ");
}

/** Encodes a name in wire format. Returns undefined for an invalid name, which no client can query. */
function toMaskedHex(name: NamePattern): string | undefined {
  if (name.length > 254 || !/^[!-\-/-~]{1,63}(\.[!-\-/-~]{1,63})*\.?$/.test(name)) return undefined;
  const bytes = name
    .split(".")
    .flatMap((label) => [label.length, ...[...label].map((letter) => letter.charCodeAt(0))]);
  return bytes.map((byte) => (byte & caseMask).toString(16).padStart(2, "0")).join("");
}
