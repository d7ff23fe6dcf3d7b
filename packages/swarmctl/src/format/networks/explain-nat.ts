// Advice for two nodes that cannot reach each other, if NAT translates the address of at least one.
import type { Node } from "@swarmkit/proto/types";
import {
  dataPathAddressOf,
  encryptedPort,
  findEncryptionNeed,
  isBehindNat,
  mtuProbePort,
  privateAddressOf,
  tunnelAddressOf,
  tunnelPort,
} from "@swarmkit/spec/overlay";
import { nodeName } from "../names.ts";

const insideTunnel = `The firewalls of both hosts must also allow UDP ports ${encryptedPort} and ${mtuProbePort} on the interface sk-wg`;

/** Returns undefined for a node without NAT. */
export function describeNat(node: Node): string | undefined {
  const own = privateAddressOf(node);
  if (own === "") return undefined;
  return `${nodeName(node)} is behind NAT: its address is ${own}, and other nodes know it as ${dataPathAddressOf(node)}`;
}

/** Returns undefined if NAT does not explain the failure. */
export function adviseOnNat(pair: readonly [Node, Node], isEncrypted: boolean): string | undefined {
  const translated = pair.filter((node) => privateAddressOf(node) !== "");
  const hidden = translated.filter(isBehindNat);
  if (!isEncrypted) {
    if (hidden.length === 0) return undefined;
    return `only encrypted networks pass the NAT of ${hidden.map(nodeName).join(" and ")}: allow UDP port ${tunnelPort} between all nodes, and UDP ports ${encryptedPort} and ${mtuProbePort} on their interface sk-wg, and then run 'swarmctl cluster update --encrypt-networks'`;
  }
  if (translated.length === 0) return undefined;
  for (const node of pair) {
    const need = node.description && findEncryptionNeed(node.description);
    if (need) return `${nodeName(node)} needs ${need} to reach nodes behind NAT`;
  }
  const [first, second] = pair;
  if (tunnelAddressOf(first.id) === tunnelAddressOf(second.id)) {
    return "their node IDs yield the same tunnel address: join one of them again as a new node";
  }
  if (dataPathAddressOf(first) === dataPathAddressOf(second)) {
    const addresses = pair.map((node) => privateAddressOf(node) || dataPathAddressOf(node));
    return `they share a public address, so they connect directly: allow UDP port ${tunnelPort} between ${addresses.join(" and ")}. ${insideTunnel}`;
  }
  const reachable = pair.filter((node) => !hidden.includes(node));
  if (reachable.length === 0) {
    return `they are behind different NATs, and the swarm does not relay traffic: on one of the routers, forward UDP port ${tunnelPort} to the node. Otherwise, connect all nodes with a VPN, and restart swarmd on each with --data-path-addr set to the VPN's interface`;
  }
  const targets = reachable.map((node) => `${nodeName(node)} (${dataPathAddressOf(node)})`);
  return `allow UDP port ${tunnelPort} to ${targets.join(" and ")} from any address and port, in every firewall on the way. ${insideTunnel}. If an address is not reachable from the other site, restart swarmd on that node with --data-path-addr set to its public address`;
}
