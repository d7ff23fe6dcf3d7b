// Diagnoses overlay connectivity between nodes from their data path addresses and probe results.

import type { Node } from "@swarmkit/proto/types";
import { compareText, isIngress } from "@swarmkit/spec";
import { isIpv6 } from "@swarmkit/spec/addresses";
import {
  dataPathAddressOf,
  defaultPort,
  isEncrypted,
  mtuOnPath,
  mtuProbePort,
  networkProblemsOf,
  overlayMtu,
  overlayPort,
  type PathFault,
  pathFaultsOf,
  tunnelPort,
  withEncryption,
} from "@swarmkit/spec/overlay";
import type { Reason } from "@swarmkit/spec/problems";
import { nameSome, nodeName } from "../names.ts";
import { adviseOnNat } from "./explain-nat.ts";

/** The minimum MTU of IPv6, also used by common VPNs. */
const smallPathMtu = 1280;

type Pair = readonly [Node, Node];
type Options = Readonly<Record<string, string>>;

/** `nodes` must be up and support overlay networks. */
export function explainPaths(
  nodes: readonly Node[],
  wanted: Node | undefined,
  encryptsAll: boolean,
): readonly Reason[] {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  // Report each pair once, because a failed probe does not show which direction lost the packet.
  const reasons = new Map<string, Reason>();
  for (const node of nodes) {
    for (const [otherId, fault] of pathFaultsOf(node.description?.engine)) {
      const other = byId.get(otherId);
      if (other === undefined || usesIpv6(node) !== usesIpv6(other)) continue;
      if (wanted !== undefined && wanted.id !== node.id && wanted.id !== otherId) continue;
      const isFirst = compareText(nodeName(node) + node.id, nodeName(other) + otherId) < 0;
      const pair: Pair = isFirst ? [node, other] : [other, node];
      reasons.set(
        `${pair[0].id} ${pair[1].id} ${fault.kind}`,
        explainPath(pair, fault, encryptsAll),
      );
    }
  }
  const isConcerned = wanted === undefined || byId.has(wanted.id);
  return [...(isConcerned ? explainMixedVersions(nodes) : []), ...reasons.values()];
}

function usesIpv6(node: Node): boolean {
  return isIpv6(dataPathAddressOf(node));
}

function explainMixedVersions(nodes: readonly Node[]): readonly Reason[] {
  const groups = Map.groupBy(nodes, usesIpv6);
  if (groups.size < 2) return [];
  const [ipv4, ipv6] = [false, true].map((key) =>
    nameSome(
      (groups.get(key) ?? []).map((node) => `${nodeName(node)} (${dataPathAddressOf(node)})`),
    ),
  );
  return [
    {
      why: `overlay networks cannot connect IPv4 and IPv6 nodes: IPv4 on ${ipv4}; IPv6 on ${ipv6}`,
      remedy: "restart swarmd with --data-path-addr, so that all nodes use the same IP version",
    },
  ];
}

function explainPath(pair: Pair, { kind, networkId }: PathFault, encryptsAll: boolean): Reason {
  const names = pair.map(nodeName).join(" and ");
  const networks = pair[0].attachments.flatMap(({ network }) => network ?? []);
  const network = networks.find(({ id }) => id === networkId) ?? networks.find(isIngress);
  const own = network?.spec.driverConfig?.options ?? {};
  const options = encryptsAll ? withEncryption(own) : own;
  if (kind === "large") {
    const why = `only small packets get through between ${names}`;
    return { why, remedy: adviseOnMtu(pair, options) };
  }
  if (kind === "lossy") {
    const remedy =
      "check both hosts' links for errors and overload ('ip -s link'), and the network between them";
    return { why: `many packets are lost between ${names}`, remedy };
  }
  const isOfOne = network !== undefined && !isIngress(network);
  const where = isOfOne ? `network ${network.spec.annotations.name}` : "the swarm's networks";
  return {
    why: `${names} cannot reach each other on ${where}`,
    remedy: adviseOnSilence(pair, options),
  };
}

function adviseOnSilence(pair: Pair, options: Options): string {
  for (const node of pair) {
    const cause = networkProblemsOf(node.description?.engine).find((each) => each.affectsPaths);
    if (cause !== undefined)
      return `first fix the problem that ${nodeName(node)} reports: ${cause.why}`;
  }
  const port = overlayPort(options, pair[0].VXLANUDPPort || defaultPort);
  const ports = isEncrypted(options) ? `ports ${tunnelPort} and ${port}` : `port ${port}`;
  return (
    adviseOnNat(pair, isEncrypted(options)) ??
    `allow UDP ${ports} between ${pair.map(dataPathAddressOf).join(" and ")} in both directions, in the host firewalls and the provider's firewall. ` +
      "If one of these addresses is wrong, restart swarmd on that node with --data-path-addr"
  );
}

function adviseOnMtu([node]: Pair, options: Options): string {
  const underlay = { isVersion6: usesIpv6(node) };
  const discovery = isEncrypted(options)
    ? `let them measure it, which needs a current swarmd and UDP port ${mtuProbePort} open on the interface sk-wg`
    : "run 'swarmctl cluster update --encrypt-networks', after which they measure it";
  const cause = `the path between them has a smaller MTU than their interfaces: ${discovery}. Otherwise, allow IP fragments, or recreate the networks, including ingress, with`;
  const option = "--opt com.docker.network.driver.mtu";
  const [plain, encrypted] = [{}, { encrypted: "" }].map((kind) =>
    mtuOnPath(smallPathMtu, kind, underlay),
  );
  if (overlayMtu(options, underlay) <= mtuOnPath(smallPathMtu, options, underlay)) {
    return `${cause} a smaller ${option} than ${overlayMtu(options, underlay)}`;
  }
  return `${cause} '${option}=${plain}' (${encrypted} if encrypted), which fits a path MTU of ${smallPathMtu}`;
}
