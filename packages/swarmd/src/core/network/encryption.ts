// Plans the WireGuard tunnel for encrypted overlay networks. Each node has its own key pair and receives the other
// nodes' public keys from the managers. Every peer also uses a preshared key, which the managers rotate.
import type { EncryptionKey } from "@swarmkit/proto/types";
import { isIpv6 } from "@swarmkit/spec/addresses";
import {
  encryptedPort,
  isEncrypted,
  overlayMtu,
  tunnelPort,
  vxlanBytes,
} from "@swarmkit/spec/overlay";
import { keyRingOf } from "../model/network-keys.ts";
import type { EndpointMap } from "./endpoint-map.ts";

export const tunnelInterface = "sk-wg";
const table = "inet swarmkit-encrypted";

export interface TunnelPeer {
  readonly publicKey: string;
  /** The peer's data path address. */
  readonly host: string;
}

export interface EncryptionPlan {
  /** This node's data path address. */
  readonly host: string;
  readonly mtu: number;
  readonly peers: readonly TunnelPeer[];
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
  // A node can be in several networks, so deduplicate. Nodes without a public key cannot be peers.
  const peers = new Map(
    nodes
      .filter((node) => isIpv6(node.nodeAddress) === underlay.isVersion6)
      .filter((node) => node.nodeId !== nodeId && node.tunnelKey !== "" && node.nodeAddress !== "")
      .map((node) => [node.nodeId, { publicKey: node.tunnelKey, host: node.nodeAddress }]),
  );
  const all = [{ encrypted: "" }, ...networks.map(({ options }) => options)];
  const mtus = all.map((options) => overlayMtu(options, underlay) + vxlanBytes(underlay));
  return {
    host: own.nodeAddress,
    mtu: Math.max(...mtus),
    peers: [...peers.keys()].sort().flatMap((id) => peers.get(id) ?? []),
  };
}

/** Picks the current key from the previous, current and next keys. All nodes receive a key before it is used. */
export function chooseSwarmKey(keys: readonly EncryptionKey[]): Uint8Array | undefined {
  return keyRingOf(keys, "networking:ipsec").primary?.key;
}

/** Returns the configuration for `wg syncconf`, which does not disrupt existing sessions. */
export function tunnelSettings(
  { peers }: EncryptionPlan,
  { privateKey, sharedKey }: { readonly privateKey: string; readonly sharedKey: string },
): string {
  const own = ["[Interface]", `PrivateKey = ${privateKey}`, `ListenPort = ${tunnelPort}`];
  const others = peers.flatMap(({ host, publicKey }) => [
    "[Peer]",
    `PublicKey = ${publicKey}`,
    `PresharedKey = ${sharedKey}`,
    `AllowedIPs = ${host}/${isIpv6(host) ? 128 : 32}`,
    `Endpoint = ${isIpv6(host) ? `[${host}]` : host}:${tunnelPort}`,
  ]);
  return [...own, ...others, ""].join("\n");
}

/** nftables rules that drop traffic of encrypted networks outside the tunnel, even if the routes are wrong. */
export const onlyByTunnelScript: string = `table ${table}
delete table ${table}
table ${table} {
  chain arriving {
    type filter hook input priority raw; policy accept;
    udp dport ${encryptedPort} iifname != "${tunnelInterface}" drop
  }
  chain leaving {
    type filter hook output priority raw; policy accept;
    udp dport ${encryptedPort} oifname != "${tunnelInterface}" drop
  }
}
`;

export const removeOnlyByTunnelScript: string = `table ${table}\ndelete table ${table}\n`;
