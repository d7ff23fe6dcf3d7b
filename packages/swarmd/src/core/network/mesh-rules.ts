// The nftables rules of the routing mesh, for the host namespace and the ingress namespace. Each script replaces whole
// tables. Established connections keep the translation chosen for their first packet.
import type { EngineTraffic, MeshPlan, MeshPort } from "./mesh.ts";
import type { SourceIpPlan } from "./mesh-source-ip.ts";

const table = "swarmkit-mesh";

/** The veth pair between the host and the ingress namespace. */
export const meshLink = {
  host: { iface: "sk-ing", address: "169.254.254.1" },
  inside: { iface: "host0", address: "169.254.254.2" },
  subnet: "169.254.254.0/30",
  prefixBits: 30,
} as const;

/** Packet marks for policy routing. Other programs also use marks on the host, so only one bit is used there. */
export const meshMarks = {
  /** On the host: traffic between a task and the routing mesh. */
  throughHost: "0x00800000",
  /** In the namespace: a reply to the node on which the connection entered. */
  toNode: "0x8000",
  /** In the namespace: traffic to a local task, routed through the host. */
  toHost: "0x10000",
} as const;

/**
 * The source address of probes that check whether local tasks can reply to external clients (the dummy address of RFC
 * 7600).
 */
export const probeAddress = "192.0.0.8";

/** A placeholder next hop. On egress, its MAC is replaced by that of the node that the packet's mark identifies. */
export const anyNode = { address: "169.254.253.1", mac: "02:42:ff:ff:ff:fe" } as const;

/**
 * Forwards published ports into the ingress namespace, for both local and remote clients. The set `called` duplicates
 * the keys of the map `tasks`, because Linux 6.1 cannot test whether a map contains a key.
 */
export function hostMeshScript({ sourceIp, ports }: Pick<MeshPlan, "sourceIp" | "ports">): string {
  const published = ports.map((port) => `${port.protocol} . ${port.published}`);
  const here = sourceIp?.here ?? [];
  const tasks = here.map((task) => `${task.address} : ${task.hostAddress}`);
  const { iface } = meshLink.host;
  const mark = meshMarks.throughHost;
  const lead = `fib daddr type local meta l4proto . th dport @ports dnat to ${meshLink.inside.address}`;
  return `${recreate("ip")}table ip ${table} {
  set ports {
    type inet_proto . inet_service
${elements(published)}  }
  map tasks {
    type ipv4_addr : ipv4_addr
${elements(tasks)}  }
  set called {
    type ipv4_addr
${elements(here.map(({ address }) => address))}  }
  chain steering {
    type filter hook prerouting priority mangle; policy accept;
    iifname "${iface}" ip daddr @called ct mark set ct mark or ${mark}
    ct mark and ${mark} == ${mark} meta mark set meta mark or ${mark}
  }
  chain arriving {
    type nat hook prerouting priority dstnat - 5; policy accept;
    iifname "${iface}" dnat to ip daddr map @tasks
    ${lead}
  }
  chain from-here {
    type nat hook output priority -105; policy accept;
    ${lead}
  }
  chain leaving {
    type nat hook postrouting priority srcnat - 1; policy accept;
    oifname "${iface}" fib saddr type local masquerade
  }
}
`;
}

/** SCTP clients keep retrying after "port unreachable", so reject with "protocol unreachable". */
const refuseSctp = "reject with icmp type prot-unreachable";

/** Load-balances each published port across its tasks. */
export function insideMeshScript({
  sourceIp,
  engineTraffic,
  ports,
}: Omit<MeshPlan, "networkId">): string {
  const { iface } = meshLink.inside;
  // Each port has its own chain, so that its tasks can be updated independently.
  const groups = groupPorts(ports);
  const chains = groups
    .map((group) => `  chain ${chainOf(group[0])} {\n    ${choose(group)}\n  }\n`)
    .join("");
  const rules = groups.map((group) => `    iifname "${iface}" ${lead(group)}\n`).join("");
  return `${recreate("ip")}${recreate("bridge")}table ip ${table} {
${chains}  chain arriving {
    type nat hook prerouting priority dstnat - 5; policy accept;
${engineTraffic === undefined ? "" : translate(engineTraffic)}${rules}  }
  chain refusing {
    type filter hook input priority filter; policy accept;
    iifname "${iface}" ct direction original meta l4proto tcp reject with tcp reset
    iifname "${iface}" ct direction original meta l4proto sctp ${refuseSctp}
    iifname "${iface}" ct direction original meta l4proto != icmp reject
  }
${sourceIp === undefined ? translateAll : preserveSourceIps(sourceIp)}}
${sourceIp === undefined ? "" : findNodes(sourceIp)}`;
}

/** Masquerades all clients, for nodes that cannot preserve source IPs. */
const translateAll = `  chain leaving {
    type nat hook postrouting priority srcnat; policy accept;
    iifname "${meshLink.inside.iface}" ct status dnat masquerade
  }
`;

/**
 * - Each entry node has its own conntrack zone, because two nodes may forward connections from the same client port.
 * - Replies return to the entry node. Traffic for a local task is routed through the host.
 * - The TCP MSS is clamped to the tunnel's MTU.
 * - Clients whose source IP cannot be preserved are masqueraded.
 */
function preserveSourceIps({ ambiguous, elsewhere, here, nodes, subnet }: SourceIpPlan): string {
  const { iface } = meshLink.inside;
  const answering = here.filter(({ isAnswering }) => isAnswering);
  return `  map nodes {
    typeof ether saddr : ct zone
${elements(nodes.map(({ mac, mark }) => `${mac} : ${mark}`))}  }
  set elsewhere {
    type ipv4_addr
${elements(elsewhere.map(({ address }) => address))}  }
  set here {
    type ipv4_addr
${elements(answering.map(({ address }) => address))}  }
  set ambiguous {
    type ipv4_addr; flags interval; auto-merge;
${elements([meshLink.subnet, ...ambiguous])}  }
  chain telling-apart {
    type filter hook prerouting priority raw; policy accept;
    iifname "br0" ct original zone set ether saddr map @nodes
  }
  chain steering {
    ct direction reply meta mark set ct original zone
    ct state new ip daddr @here ip saddr != @ambiguous ct mark set 1
    ct direction original ct mark 1 meta mark set ${meshMarks.toHost}
  }
  chain steering-calls {
    type filter hook prerouting priority dstnat + 10; policy accept;
    jump steering
  }
  chain steering-errors {
    type route hook output priority mangle; policy accept;
    ip saddr ${probeAddress} meta mark set ${meshMarks.toHost} accept
    jump steering
  }
  chain fitting {
    type filter hook forward priority mangle; policy accept;
    iifname "${iface}" oifname "br0" tcp flags & (syn|rst) == syn tcp option maxseg size set rt mtu
  }
  chain leaving {
    type nat hook postrouting priority srcnat; policy accept;
    oifname != "br0" accept
    iifname "${iface}" ip saddr @ambiguous masquerade
    ip saddr != ${subnet} ip daddr != @elsewhere masquerade
  }
`;
}

function findNodes({ elsewhere, nodes, subnet }: SourceIpPlan): string {
  return `table bridge ${table} {
  map nodes {
    typeof meta mark : ether daddr
${elements(nodes.map(({ mac, mark }) => `${mark} : ${mac}`))}  }
  map elsewhere {
    typeof ip daddr : ether daddr
${elements(elsewhere.map(({ address, mac }) => `${address} : ${mac}`))}  }
  chain leaving {
    type filter hook postrouting priority filter; policy accept;
    ether daddr ${anyNode.mac} ether daddr set meta mark map @nodes
    ip saddr != ${subnet} ether daddr set ip daddr map @elsewhere
  }
}
`;
}

function recreate(family: "ip" | "bridge"): string {
  return `table ${family} ${table}\ndelete table ${family} ${table}\n`;
}

function elements(items: readonly string[]): string {
  return items.length === 0 ? "" : `    elements = { ${items.join(", ")} }\n`;
}

/** Translates the published port to the container's target port. */
function translate({ ports, sources }: EngineTraffic): string {
  const lines = [...Map.groupBy(ports, ({ protocol }) => protocol)]
    .sort()
    .map(([protocol, own]) => {
      const choices = own
        .map(
          ({ address, published, target }) => `${address} . ${published} : ${address} . ${target}`,
        )
        .sort();
      const to = `ip daddr . ${protocol} dport map { ${choices.join(", ")} }`;
      return `    iifname "br0" ip saddr { ${sources.join(", ")} } dnat ip addr . port to ${to}\n`;
    });
  return lines.join("");
}

/** Ports that share a chain: they have the same protocol and tasks. */
type PortGroup = readonly [MeshPort, ...MeshPort[]];

/** Limits the number of maps, because nftables load time grows quadratically with it: 30 seconds for 10,000. */
const separateChainsMax = 100;

function groupPorts(ports: readonly MeshPort[]): readonly PortGroup[] {
  const alike = Map.groupBy(
    ports,
    ({ isSticky, protocol, published, targets, tasks }) =>
      `${protocol} ${isSticky} ${tasks} ${targets && published}`,
  );
  const groups = [...alike.values()].flatMap((same): readonly PortGroup[] => {
    const [first, ...others] = same;
    const isShared = first !== undefined && same.length > separateChainsMax;
    return isShared ? [[first, ...others]] : same.map((port) => [port]);
  });
  // Keep the order of the ports, so that a change of tasks affects only their own chains.
  const positions = new Map(ports.map((port, position) => [port, position]));
  return groups.sort(([left], [right]) => (positions.get(left) ?? 0) - (positions.get(right) ?? 0));
}

function lead(group: PortGroup): string {
  const [first] = group;
  const numbers = group.map(({ published }) => published).join(", ");
  const match = group.length === 1 ? numbers : `{ ${numbers} }`;
  return `${first.protocol} dport ${match} goto ${chainOf(first)}`;
}

function chainOf({ protocol, published }: MeshPort): string {
  return `${protocol}-${published}`;
}

/** A port without tasks is not translated, so its connections are refused. */
function choose(group: PortGroup): string {
  const [{ isSticky, protocol, published, target, targets, tasks }] = group;
  if (tasks.length === 0)
    return group.length > 1 ? "accept" : `${protocol} dport ${published} accept`;
  const by = isSticky ? "jhash ip saddr" : "numgen random";
  if (group.length > 1) {
    const addresses = tasks.map((task, position) => `${position} : ${task}`).join(", ");
    const targets = group.map((port) => `${port.published} : ${port.target}`).join(", ");
    const to = `${by} mod ${tasks.length} map { ${addresses} } : ${protocol} dport map { ${targets} }`;
    return `meta l4proto ${protocol} dnat to ${to}`;
  }
  const choices = tasks
    .map((task, position) => `${position} : ${task} . ${targets?.[position] ?? target}`)
    .join(", ");
  const chosen = `${by} mod ${tasks.length} map { ${choices} }`;
  return `${protocol} dport ${published} dnat ip addr . port to ${chosen}`;
}
