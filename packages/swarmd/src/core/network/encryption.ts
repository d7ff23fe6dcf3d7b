// Plans the WireGuard tunnel for encrypted overlay networks. Each node has its own key pair and receives the other
// nodes' public keys from the managers. Every peer also uses a preshared key, which the managers rotate.

import type { CarriedEndpoint, EncryptionKey } from "@swarmkit/proto/types";
import { compareText } from "@swarmkit/spec";
import { isIpv6 } from "@swarmkit/spec/addresses";
import {
  encryptedPort,
  isEncrypted,
  mtuProbePort,
  overlayMtu,
  tunnelAddressOf,
  tunnelPort,
  tunnelSubnet,
  vxlanBytes,
  wireGuardBytes,
} from "@swarmkit/spec/overlay";
import type { Millis } from "../lib/time.ts";
import { keyRingOf } from "../model/networks/network-keys.ts";
import type { EndpointMap } from "./endpoint-map.ts";

export const tunnelInterface = "sk-wg";
/** Selects the routes that fragment VXLAN packets (see `mtu-rules.ts`). */
export const limitedDscp = 1;
const table = "inet swarmkit-encrypted";

/** Routers forget idle UDP flows after as little as 30 seconds. A keepalive also announces a new public address. */
const keepaliveSeconds = 10;
/** WireGuard renews a session after two minutes, and discards it after three. */
const sessionMs: Millis = 180_000;
/** Linux disables IPv6 on an interface with a smaller MTU. */
const ipv6MtuMin = 1280;

export interface TunnelMember {
  /** The address of the node's VXLAN packets inside the tunnel. */
  readonly host: string;
  readonly tunnelAddress: string;
  readonly isTranslated: boolean;
}

export interface TunnelPeer extends TunnelMember {
  readonly publicKey: string;
  /** The address to send to, until the peer sends from another one. */
  readonly endpoint: string;
}

export interface EncryptionPlan extends TunnelMember {
  /** The address of the interface that carries the tunnel. */
  readonly hostAddress: string;
  /** The largest packet that the networks send into the tunnel. */
  readonly mtu: number;
  readonly peers: readonly TunnelPeer[];
}

/** Without NAT, a node uses its data path address inside the tunnel too, as earlier releases expect. */
export function innerAddressOf({ nodeAddress, nodeId, privateAddress }: CarriedEndpoint): string {
  return privateAddress === "" ? nodeAddress : tunnelAddressOf(nodeId);
}

/** Returns undefined if the node is not in any encrypted network. */
export function planEncryption(map: EndpointMap, nodeId: string): EncryptionPlan | undefined {
  const networks = [...map.networks.values()].filter(({ options }) => isEncrypted(options));
  // Fast path: this runs on every change, and most swarms have no encrypted networks.
  if (networks.length === 0) return undefined;
  const ids = new Set(networks.map(({ id }) => id));
  const nodes = [...map.endpoints.values()].filter(
    (endpoint) => endpoint.taskId === "" && ids.has(endpoint.networkId),
  );
  const own = nodes.find((node) => node.nodeId === nodeId);
  if (own === undefined) return undefined;
  const underlay = { isVersion6: isIpv6(own.nodeAddress) };
  const others = nodes
    .filter((node) => isIpv6(node.nodeAddress) === underlay.isVersion6 && node.nodeAddress !== "")
    .filter((node) => node.nodeId !== nodeId && !["", own.tunnelKey].includes(node.tunnelKey));
  const all = [{ encrypted: "" }, ...networks.map(({ options }) => options)];
  const mtus = all.map((options) => overlayMtu(options, underlay) + vxlanBytes(underlay));
  return {
    ...toMember(own),
    hostAddress: own.privateAddress || own.nodeAddress,
    mtu: Math.max(...mtus),
    peers: choosePeers(others, own),
  };
}

/** A host that has joined again shares its key or its address with its former node, which is down and must not get them. */
function choosePeers(
  nodes: readonly CarriedEndpoint[],
  own: CarriedEndpoint,
): readonly TunnelPeer[] {
  const rank = ({ nodeId, state }: CarriedEndpoint): string =>
    `${state === "DRAINING" ? 1 : 0}${nodeId}`;
  const taken = new Set<string>();
  return nodes
    .toSorted((left, right) => compareText(rank(left), rank(right)))
    .flatMap((node) => {
      if (taken.has(node.tunnelKey)) return [];
      const peer = toPeer(node, own);
      if (taken.has(peer.host)) return [];
      taken.add(peer.publicKey).add(peer.host);
      return [peer];
    });
}

function toMember(node: CarriedEndpoint): TunnelMember {
  return {
    host: innerAddressOf(node),
    tunnelAddress: tunnelAddressOf(node.nodeId),
    isTranslated: node.privateAddress !== "",
  };
}

function toPeer(node: CarriedEndpoint, own: CarriedEndpoint): TunnelPeer {
  const { nodeAddress, privateAddress, tunnelKey: publicKey } = node;
  const sharesRouter = privateAddress !== "" && nodeAddress === own.nodeAddress;
  return { ...toMember(node), publicKey, endpoint: sharesRouter ? privateAddress : nodeAddress };
}

/** Picks the current key from the previous, current and next keys. All nodes receive a key before it is used. */
export function chooseSwarmKey(keys: readonly EncryptionKey[]): Uint8Array | undefined {
  return keyRingOf(keys, "networking:ipsec").primary?.key;
}

export interface TunnelState {
  readonly privateKey: string;
  readonly sharedKey: string;
  /** The public keys of the peers that have a session. */
  readonly connected: ReadonlySet<string>;
}

/** Parses the output of `wg show INTERFACE latest-handshakes`. */
export function findConnected(handshakes: string, now: Millis): ReadonlySet<string> {
  const recent = handshakes
    .split("\n")
    .map((line) => line.split("\t"))
    .filter(([, seconds]) => now - Number(seconds) * 1000 < sessionMs);
  return new Set(recent.map(([key = ""]) => key));
}

/** Returns the configuration for `wg syncconf`, which does not disrupt existing sessions. */
export function tunnelSettings(
  plan: EncryptionPlan,
  { connected, privateKey, sharedKey }: TunnelState,
): string {
  const own = ["[Interface]", `PrivateKey = ${privateKey}`, `ListenPort = ${tunnelPort}`];
  const others = plan.peers.flatMap(
    ({ endpoint, host, isTranslated, publicKey, tunnelAddress }) => [
      "[Peer]",
      `PublicKey = ${publicKey}`,
      `PresharedKey = ${sharedKey}`,
      `AllowedIPs = ${[...new Set([host, tunnelAddress])].join(", ")}`,
      `PersistentKeepalive = ${plan.isTranslated ? keepaliveSeconds : "off"}`,
      // Only WireGuard knows the port that the peer's router has chosen.
      ...(isTranslated && connected.has(publicKey)
        ? []
        : [`Endpoint = ${isIpv6(endpoint) ? `[${endpoint}]` : endpoint}:${tunnelPort}`]),
    ],
  );
  return [...own, ...others, ""].join("\n");
}

/** The MTU of the WireGuard interface, given that of the interface that carries it. */
export function tunnelMtuOf(
  { host, mtu }: EncryptionPlan,
  linkMtu: number = Number.POSITIVE_INFINITY,
): number {
  const isVersion6 = isIpv6(host);
  return Math.max(
    Math.min(mtu, linkMtu - wireGuardBytes({ isVersion6 })),
    isVersion6 ? ipv6MtuMin : 0,
  );
}

/**
 * nftables rules that drop traffic of encrypted networks outside the tunnel, even if the routes are wrong. They also drop
 * all other traffic inside it, which would bypass the router that protects a host and its LAN.
 */
export function onlyByTunnelScript(kernelRelease: string): string {
  const [major = 0, minor = 0] = kernelRelease.split(".").map(Number);
  // Before 5.13, Linux ignores the ports when it reroutes a packet, which would then miss the tunnel.
  const canReroute = major > 5 || (major === 5 && minor >= 13);
  return `table ${table}
delete table ${table}
table ${table} {
  chain arriving {
    type filter hook input priority raw; policy accept;
    udp dport ${encryptedPort} iifname != "${tunnelInterface}" drop
    ip daddr ${tunnelSubnet} udp dport ${mtuProbePort} iifname != "${tunnelInterface}" drop
    udp dport { ${encryptedPort}, ${mtuProbePort} } accept
    iifname "${tunnelInterface}" drop
  }
  chain forwarding {
    type filter hook forward priority raw; policy accept;
    iifname "${tunnelInterface}" drop
    oifname "${tunnelInterface}" drop
  }
  chain limiting {
    type route hook output priority mangle; policy accept;
    ${canReroute ? `udp dport ${encryptedPort} ip dscp set ${limitedDscp}` : ""}
  }
  chain leaving {
    type filter hook postrouting priority raw; policy accept;
    udp dport ${encryptedPort} oifname != "${tunnelInterface}" drop
  }
}
`;
}

export const removeOnlyByTunnelScript: string = `table ${table}\ndelete table ${table}\n`;
