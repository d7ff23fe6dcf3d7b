// What the kernel does with DNS queries while swarmd is not running, in the namespace of an overlay network.
//
// A query for one of the swarm's names waits: it is routed to a neighbour that never answers ARP, and Linux queues such
// packets. The next swarmd resolves that neighbour and receives them. Any other query goes back into its container, to the
// engine's resolver. Every packet is judged by itself, because some clients send all their queries from one socket.
import { engineResolverPort } from "./dns-redirect-rules.ts";
import type { NamePattern } from "./known-names.ts";

const table = "ip swarmkit-dns";
const holdAddress = "169.254.53.53";
export const holdDevice = "dns-hold";
const releaseDevice = "dns-release";
const releaseMac = "02:53:00:00:00:01";
/**
 * In full-size packets, which makes about 400 queries: as many as the socket's buffer takes when they are released at once.
 * A full queue drops its oldest query.
 */
const holdQueueLength = 160;
/** When the probes are used up, Linux empties the queue. */
const probeIntervalMs = 3_600_000;
const probesMax = 10_000;

/**
 * A TCP connection is opened before its query shows the name. So at the start of an outage, which is usually a restart, all
 * connections wait. Later ones go to the engine, and fail if they ask for one of the swarm's names.
 */
const tcpHoldMs = 2500;

/** Where a query's name begins, in bytes from the transport header. TCP has timestamps, and a length before the message. */
const nameOffsets = { udp: 8 + 12, tcp: 32 + 2 + 12 } as const;
/** Of one nftables comparison. */
const compareBytesMax = 16;
/** Clears the bit by which ASCII letters differ in case. */
const caseMask = 0xdf;

/** Arguments for `ip`. */
export const addHoldDevices: string = `link add ${holdDevice} type veth peer name ${releaseDevice} address ${releaseMac}`;

/** Idempotent lines for `ip -batch` that configure these devices. */
export const holdDeviceLines: readonly string[] = [
  `link set ${releaseDevice} arp off up`,
  `link set ${holdDevice} up`,
  `ntable change name arp_cache dev ${holdDevice} retrans ${probeIntervalMs} ` +
    `mcast_probes ${probesMax} queue ${holdQueueLength}`,
  `route replace ${holdAddress}/32 dev ${holdDevice}`,
];

/** Lines for `ip -batch` that deliver the waiting queries. */
export const releaseLines: readonly string[] = [
  `neigh replace ${holdAddress} lladdr ${releaseMac} dev ${holdDevice} nud reachable`,
  `neigh del ${holdAddress} dev ${holdDevice}`,
];

/**
 * The rules for a server on this address; leaves the names as they are. Queries from a container without a redirect come from
 * its engine's resolver, which has no other server to ask: they all wait.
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
    iifname ${releaseDevice} ip daddr ${holdAddress} ip daddr set ${address} notrack accept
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
 * For a swarmd of an earlier release, which exits without answering the queries that it has received: a copy of each query
 * waits for the next swarmd. Clients ignore a second response.
 */
export const keepCopiesScript: string = `insert rule ${table} serving meta l4proto udp iifname != ${releaseDevice} dup to ${holdAddress} device ${holdDevice}\n`;

/** Treats new UDP queries as if swarmd had exited, so that it can finish those it has. */
export const stopServingScript: string = `flush chain ${table} serving\n`;

export interface StandbyNames {
  /** Addresses of the containers whose queries this network carries. */
  readonly redirected: readonly string[];
  readonly names: readonly NamePattern[];
}

/** The same text for the same input in any order. */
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

/** Long names are compared in pieces, each against those of all names of that length: a mixture of them matches too. */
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

/** A name as it is on the wire. Undefined for text that is not a valid name, which no client can ask for. */
function toMaskedHex(name: NamePattern): string | undefined {
  if (name.length > 254 || !/^[!-\-/-~]{1,63}(\.[!-\-/-~]{1,63})*\.?$/.test(name)) return undefined;
  const bytes = name
    .split(".")
    .flatMap((label) => [label.length, ...[...label].map((letter) => letter.charCodeAt(0))]);
  return bytes.map((byte) => (byte & caseMask).toString(16).padStart(2, "0")).join("");
}
