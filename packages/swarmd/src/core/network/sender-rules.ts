// nftables rules that accept unencrypted overlay packets only from the swarm's nodes. VXLAN has no authentication.
//
// A node usually sends from its data path address, but one with several addresses or behind NAT may not. Each node
// therefore sends its peers a challenge: an ICMP echo request through the overlay network, with a secret payload. The
// peer's kernel answers, whether it runs swarmd or Docker, and the rules accept the address that the answer comes from.
import { parseIpv4 } from "@swarmkit/spec";
import { isIpv6 } from "@swarmkit/spec/addresses";
import { bare } from "./addresses.ts";
import { challengeIntervalMs } from "./challenge-schedule.ts";
import type { Neighbor, NetworkPlan, Tunnel } from "./network-plan.ts";

export const sendersTable = "inet swarmkit-senders";
export const secretBytes = 8;
/**
 * Each answer puts its address into two sets. `answered` outlasts an outage of swarmd, and is emptied when a node leaves.
 * `recent` lasts for a few challenges, and covers the remaining nodes until they have answered again.
 */
const answerTimeout = "1h";
const recentChallenges = 3;
const answersMax = 65_536;
const families = [
  { family: "ip", suffix: "", type: "ipv4_addr" },
  { family: "ip6", suffix: "6", type: "ipv6_addr" },
] as const;

/** Byte offsets in a challenge or its answer, from the start of the VXLAN header. */
const at = {
  vxlanId: 4,
  toMac: 8,
  fromMac: 14,
  type: 20,
  ip: 22,
  from: 34,
  to: 38,
  icmp: 42,
  secret: 50,
};
const [ttlOffset, protocolOffset, ipChecksumOffset, icmpChecksumOffset] = [8, 9, 10, 2];
const udpHeaderBytes = 8;
const packetBytes = at.secret + secretBytes;
const [echoReply, echoRequest] = [0, 8];
const protocols = { icmp: 1, udp: 17 };
const echoPorts = { from: 7, to: 53 };

export type PlaintextNetwork = Pick<
  NetworkPlan,
  "address" | "hostAddress" | "isIngress" | "mac" | "neighbors" | "peers" | "tunnels"
>;

export interface SenderPolicy {
  /** Hexadecimal. */
  readonly secret: string;
  /** False while the answers to the first challenges are awaited. */
  readonly isEnforced: boolean;
}

export interface Challenge {
  readonly network: PlaintextNetwork;
  readonly tunnel: Tunnel;
  readonly peer: Neighbor;
}

/** Returns a transaction that replaces the rules, and keeps the addresses that challenges have revealed. */
export function sendersScript(
  networks: readonly PlaintextNetwork[],
  { isEnforced, secret }: SenderPolicy,
): string {
  const tunnels = networks.flatMap((network) => network.tunnels);
  if (tunnels.length === 0) return removeSendersScript;
  const hosts = networks.flatMap(({ neighbors }) => neighbors.map(({ host }) => host));
  const ours = [...Map.groupBy(tunnels, ({ port }) => port)].map(
    ([port, same]) =>
      `udp dport ${port} ${field(at.vxlanId, 3)} ${setOf(same.map(({ vxlanId }) => vxlanId))} goto overlay`,
  );
  // Without conntrack, IPv6 fragments are reassembled after this hook, and the first need not contain the VXLAN ID.
  const ipv6Ports = tunnels.filter(({ source }) => isIpv6(source)).map(({ port }) => port);
  if (ipv6Ports.length > 0)
    ours.push(`udp dport ${setOf(ipv6Ports)} exthdr frag exists goto overlay`);
  const ports = setOf(tunnels.map(({ port }) => port));
  const known = families.flatMap(({ family }) => {
    const own = hosts.filter((host) => isIpv6(host) === (family === "ip6"));
    return own.length === 0 ? [] : `udp dport ${ports} ${family} saddr ${setOf(own)} accept`;
  });
  const answer = `${isEcho(echoReply)} ${field(at.secret, secretBytes)} 0x${secret}`;
  const intervalMs = challengeIntervalMs(listChallenges(networks).size);
  const recentSeconds = Math.ceil((recentChallenges * intervalMs) / 1000);
  const chains = {
    // Nearly all packets come from a known address, which is accepted whatever the VXLAN ID.
    arriving: [...known, ...ours],
    overlay: [
      ...families.flatMap(({ family, suffix }) => [
        `${answer} update @answered${suffix} { ${family} saddr } update @recent${suffix} { ${family} saddr timeout ${recentSeconds}s } drop`,
        `${family} saddr @answered${suffix} accept`,
        `${family} saddr @recent${suffix} accept`,
      ]),
      ...networks.flatMap(acceptChallenges),
      ...(isEnforced ? ["drop"] : []),
    ],
  };
  const set = `flags dynamic, timeout; timeout ${answerTimeout}; size ${answersMax};`;
  const sets = families.flatMap(({ suffix, type }) =>
    ["answered", "recent"].map((name) => `set ${name}${suffix} { type ${type}; ${set} }`),
  );
  return `table ${sendersTable} {
  ${sets.join("\n  ")}
  chain arriving { type filter hook input priority raw; policy accept; }
  chain overlay { }
}
${Object.entries(chains)
  .flatMap(([chain, rules]) => [
    `flush chain ${sendersTable} ${chain}`,
    ...rules.map((rule) => `add rule ${sendersTable} ${chain} ${rule}`),
  ])
  .join("\n")}
`;
}

/** Revokes the addresses that have not answered lately. */
export const forgetSendersScript: string = families
  .map(({ suffix }) => `flush set ${sendersTable} answered${suffix}\n`)
  .join("");

export const removeSendersScript: string = `table ${sendersTable}\ndelete table ${sendersTable}\n`;

/**
 * Two nodes may each send from an address that the other does not know, so a challenge passes from any host. Its inner
 * addresses must be those of nodes, which keeps both it and the answer away from tasks.
 */
function acceptChallenges({ address, mac, peers, tunnels }: PlaintextNetwork): readonly string[] {
  if (peers.length === 0) return [];
  const matches = [
    `${field(at.vxlanId, 3)} ${setOf(tunnels.map(({ vxlanId }) => vxlanId))}`,
    isEcho(echoRequest),
    `${field(at.toMac, 6)} ${toHex(hexBytes(mac))}`,
    `${field(at.to, 4)} ${toHex(addressBytes(address))}`,
    `${field(at.fromMac, 6)} ${setOf(peers.map((peer) => toHex(hexBytes(peer.mac))))}`,
    `${field(at.from, 4)} ${setOf(peers.map((peer) => toHex(addressBytes(peer.address))))}`,
  ];
  return [`${matches.join(" ")} accept`];
}

function isEcho(type: number): string {
  const isPlainIpv4 = `${field(at.type, 3)} 0x080045`;
  const isIcmp = `${field(at.ip + protocolOffset, 1)} 1`;
  return `udp length ${udpHeaderBytes + packetBytes} ${isPlainIpv4} ${isIcmp} ${field(at.icmp, 1)} ${type}`;
}

function field(offset: number, bytes: number): string {
  return `@th,${(udpHeaderBytes + offset) * 8},${bytes * 8}`;
}

function setOf(items: readonly (string | number)[]): string {
  return `{ ${[...new Set(items)].sort().join(", ")} }`;
}

/** Challenges each host in one network, preferably ingress. A challenge keeps its key for as long as its path exists. */
export function listChallenges(
  networks: readonly PlaintextNetwork[],
): ReadonlyMap<string, Challenge> {
  const challenges = new Map<string, Challenge>();
  const covered = new Set<string>();
  for (const network of networks.toSorted((a, b) => Number(b.isIngress) - Number(a.isIngress))) {
    // A host that has joined again is two peers, of which only one answers.
    for (const peer of network.peers.filter(({ host }) => !covered.has(host))) {
      const tunnel = network.tunnels.find(({ iface }) => iface === peer.iface);
      // A peer's source address depends on the address that it sends to.
      const key = `${network.hostAddress} ${peer.host} ${peer.address}`;
      if (tunnel) challenges.set(key, { network, tunnel, peer });
      covered.add(peer.host);
    }
  }
  return challenges;
}

/** Returns the UDP payload of a challenge. */
export function encodeChallenge(challenge: Challenge, secret: string): Uint8Array {
  const icmp = Uint8Array.of(echoRequest, 0, 0, 0, 0, 0, 0, 0, ...hexBytes(secret));
  const view = new DataView(icmp.buffer);
  view.setUint16(icmpChecksumOffset, checksum(view, 0, icmp.length));
  return encapsulate(challenge, challenge.peer.address, protocols.icmp, icmp);
}

/**
 * Returns the UDP payload of a reachability probe: a datagram from this node to its own DNS socket, sent to the peer's
 * MAC. The peer's kernel routes it back, as with a BFD echo, so the answer needs no process or rule and has no rate limit.
 */
export function encodeEcho(route: Challenge, pathId: string): Uint8Array {
  const text = [...pathId].map((letter) => letter.charCodeAt(0));
  return encodeDatagram(route, route.network.address, Uint8Array.from(text));
}

/** Returns the VXLAN packet that carries a datagram to the DNS socket at `destination`, through the peer. */
export function encodeDatagram(
  route: Challenge,
  destination: string,
  data: Uint8Array,
): Uint8Array {
  const length = udpHeaderBytes + data.length;
  const header = [0, echoPorts.from, 0, echoPorts.to, length >> 8, length & 0xff, 0, 0];
  return encapsulate(route, destination, protocols.udp, Uint8Array.of(...header, ...data));
}

function encapsulate(
  { network, peer, tunnel }: Challenge,
  destination: string,
  protocol: number,
  payload: Uint8Array,
): Uint8Array {
  const packet = new Uint8Array(at.icmp + payload.length);
  const view = new DataView(packet.buffer);
  const hasVxlanId = 0x08;
  packet[0] = hasVxlanId;
  view.setUint32(at.vxlanId, tunnel.vxlanId * 256);
  packet.set(hexBytes(peer.mac), at.toMac);
  packet.set(hexBytes(network.mac), at.fromMac);
  const length = packet.length - at.ip;
  packet.set([0x08, 0x00, 0x45, 0, length >> 8, length & 0xff], at.type);
  packet.set([64, protocol], at.ip + ttlOffset);
  packet.set(addressBytes(network.address), at.from);
  packet.set(addressBytes(destination), at.to);
  packet.set(payload, at.icmp);
  view.setUint16(at.ip + ipChecksumOffset, checksum(view, at.ip, at.icmp));
  return packet;
}

/** RFC 1071. */
function checksum(view: DataView, start: number, end: number): number {
  let sum = 0;
  for (let offset = start; offset < end; offset += 2) sum += view.getUint16(offset);
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >>> 16);
  return 0xffff - sum;
}

function hexBytes(text: string): readonly number[] {
  return (text.match(/[\da-f]{2}/gi) ?? []).map((digits) => Number.parseInt(digits, 16));
}

function addressBytes(address: string): readonly number[] {
  const number = parseIpv4(bare(address)) ?? 0;
  return [24, 16, 8, 0].map((shift) => (number >>> shift) & 0xff);
}

function toHex(bytes: readonly number[]): string {
  return `0x${bytes.map((byte) => byte.toString(16).padStart(2, "0")).join("")}`;
}
