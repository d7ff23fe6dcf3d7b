// What nodes send each other for encrypted networks goes through WireGuard. Each node has a key pair of its own, and hears
// the public keys of the others from its managers; a secret of the swarm's, which managers renew, belongs to each connection.
import type { EncryptionKey } from "@swarmkit/proto/types";
import { isVersion6 } from "@swarmkit/spec/addresses";
import {
  encryptedPort,
  isEncrypted,
  overlayMtu,
  tunnelPort,
  vxlanBytes,
} from "@swarmkit/spec/overlay";
import type { EndpointMap } from "./endpoint-map.ts";

export const tunnelDevice = "sk-wg";
/** Whose keys these are, in the swarm's list. */
const subsystem = "networking:ipsec";
const table = "inet swarmkit-encrypted";

export interface TunnelPeer {
  readonly publicKey: string;
  /** Where the node is reached. */
  readonly host: string;
}

export interface EncryptionPlan {
  /** By which the others know this node. */
  readonly host: string;
  readonly mtu: number;
  readonly peers: readonly TunnelPeer[];
}

/** Undefined while the node is in no encrypted network. */
export function planEncryption(map: EndpointMap, nodeId: string): EncryptionPlan | undefined {
  const networks = [...map.networks.values()].filter(({ options }) => isEncrypted(options));
  // Most swarms have none, and this is asked at each change.
  if (networks.length === 0) return undefined;
  const ids = new Set(networks.map(({ id }) => id));
  const nodes = [...map.endpoints.values()].filter(
    (endpoint) => endpoint.taskId === "" && ids.has(endpoint.networkId),
  );
  const own = nodes.find((node) => node.nodeId === nodeId);
  if (own === undefined) return undefined;
  const underlay = { isVersion6: isVersion6(own.nodeAddress) };
  // A node is in several networks, and one that has no key cannot be told anything.
  const peers = new Map(
    nodes
      .filter((node) => isVersion6(node.nodeAddress) === underlay.isVersion6)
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

/** The key in use, of the last one, this one and the next: all nodes know it before it counts. */
export function chooseSwarmKey(keys: readonly EncryptionKey[]): Uint8Array | undefined {
  const ours = keys
    .filter((key) => key.subsystem === subsystem)
    .sort((left, right) => Number(BigInt(left.lamportTime) - BigInt(right.lamportTime)));
  return ours[Math.floor(ours.length / 2)]?.key;
}

/** As `wg syncconf` takes it. Connections that go on are not disturbed. */
export function tunnelSettings(
  { peers }: EncryptionPlan,
  { privateKey, sharedKey }: { readonly privateKey: string; readonly sharedKey: string },
): string {
  const own = ["[Interface]", `PrivateKey = ${privateKey}`, `ListenPort = ${tunnelPort}`];
  const others = peers.flatMap(({ host, publicKey }) => [
    "[Peer]",
    `PublicKey = ${publicKey}`,
    `PresharedKey = ${sharedKey}`,
    `AllowedIPs = ${host}/${isVersion6(host) ? 128 : 32}`,
    `Endpoint = ${isVersion6(host) ? `[${host}]` : host}:${tunnelPort}`,
  ]);
  return [...own, ...others, ""].join("\n");
}

/** nftables that let nothing of encrypted networks in or out but by the tunnel, whatever becomes of routes. */
export const onlyByTunnelScript: string = `table ${table}
delete table ${table}
table ${table} {
  chain arriving {
    type filter hook input priority raw; policy accept;
    udp dport ${encryptedPort} iifname != "${tunnelDevice}" drop
  }
  chain leaving {
    type filter hook output priority raw; policy accept;
    udp dport ${encryptedPort} oifname != "${tunnelDevice}" drop
  }
}
`;

export const removeOnlyByTunnelScript: string = `table ${table}\ndelete table ${table}\n`;
