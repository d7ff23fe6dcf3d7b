// Computes what this node announces to Docker Engine nodes about itself and its tasks. A task's peer record is
// announced before it starts, and its names once it accepts connections. At shutdown the names are disabled, and
// finally both records are deleted.
import { getCodec } from "@swarmkit/proto";
import type {
  CarriedEndpoint,
  CarriedNetwork,
  GossipEndpointRecord,
  GossipPeerRecord,
} from "@swarmkit/proto/types";
import { publishedPortKey } from "@swarmkit/spec";
import type { NetworkDb } from "../gossip/network-db.ts";
import {
  balancerName,
  type GossipEndpoint,
  nameTable,
  peerTable,
  readEndpoints,
  toVirtualIp,
} from "../gossip/records.ts";
import { isEqual } from "../lib/equal.ts";
import type { Millis } from "../lib/time.ts";
import { bare, macOf } from "./addresses.ts";
import type { EndpointMap } from "./endpoint-map.ts";
import { gossipProtocols } from "./engine-endpoints.ts";
import { findTargetPort } from "./task-targets.ts";

export interface Announcement {
  readonly peer: GossipPeerRecord;
  /** Undefined until the endpoint accepts connections. */
  readonly names: GossipEndpointRecord | undefined;
}

export interface AnnouncingNode {
  readonly id: string;
  /** IDs of tasks that are shutting down, even if the managers do not report that yet. */
  readonly withdrawn: ReadonlySet<string>;
}

export function planAnnouncements(
  map: EndpointMap,
  networkId: string,
  { id, withdrawn }: AnnouncingNode,
): readonly Announcement[] {
  const network = map.networks.get(networkId);
  if (network === undefined) return [];
  return map
    .endpointsOf(networkId)
    .filter(({ nodeAddress, nodeId }) => nodeId === id && nodeAddress !== "")
    .map((endpoint) => ({
      peer: getCodec("GossipPeerRecord").create({
        ip: endpoint.address,
        mac: endpoint.mac || macOf(endpoint.address),
        host: endpoint.nodeAddress,
      }),
      names:
        endpoint.taskId === ""
          ? nameBalancer(network, endpoint)
          : nameTask(map, endpoint, withdrawn.has(endpoint.taskId)),
    }));
}

/**
 * Reconciles this node's entries in a network with the announcements. Matching entries from a previous swarmd process
 * are kept. An endpoint that is re-enabled or renamed gets a new key, because older engines treat an updated entry as
 * deleted.
 */
export function announce(
  db: NetworkDb,
  networkId: string,
  wanted: readonly Announcement[],
  { makeKey, now }: { readonly makeKey: () => string; readonly now: Millis },
): void {
  const said = db.ownEntriesOf(networkId);
  const known = Map.groupBy(readEndpoints(said), ({ peer }) => peer.ip);
  const pairs = wanted.map((announcement) => {
    const former = known.get(announcement.peer.ip)?.find((it) => goesOn(it, announcement));
    return { announcement, former };
  });
  const kept = new Set(pairs.map(({ former }) => former?.key));
  // Delete the names before the peer records.
  for (const table of [nameTable, peerTable]) {
    for (const entry of said) {
      if (entry.table === table && !kept.has(entry.key)) db.delete(networkId, entry, now);
    }
  }
  for (const { announcement, former } of pairs) {
    const { names, peer } = announcement;
    const key = former?.key ?? makeKey();
    db.write(networkId, { table: peerTable, key }, getCodec("GossipPeerRecord").encode(peer));
    if (names === undefined) continue;
    const value = getCodec("GossipEndpointRecord").encode(names);
    const isWithdrawn = names.isDisabled && former?.names?.isDisabled !== true;
    if (!isWithdrawn) db.write(networkId, { table: nameTable, key }, value);
    else if (former?.names !== undefined) db.disable(networkId, key, value);
  }
}

function goesOn(former: GossipEndpoint, { names, peer }: Announcement): boolean {
  if (!isEqual(former.peer, peer)) return false;
  if (former.names === undefined) return true;
  if (names === undefined || (former.names.isDisabled && !names.isDisabled)) return false;
  return isEqual({ ...former.names, isDisabled: false }, { ...names, isDisabled: false });
}

function nameBalancer(
  { ingress }: CarriedNetwork,
  { address }: CarriedEndpoint,
): GossipEndpointRecord | undefined {
  if (!ingress) return undefined;
  return getCodec("GossipEndpointRecord").create({
    name: balancerName,
    ip: bare(address),
    virtualIp: toVirtualIp(""),
  });
}

function nameTask(
  map: EndpointMap,
  endpoint: CarriedEndpoint,
  isWithdrawn: boolean,
): GossipEndpointRecord | undefined {
  const { address, aliases, networkId, serviceId, state, taskId, taskName } = endpoint;
  if (state === "REACHABLE") return undefined;
  const service = map.services.get(serviceId);
  const attachment = service?.places.find((each) => each.networkId === networkId);
  const isOfMesh = map.networks.get(networkId)?.ingress === true;
  const ports = (isOfMesh ? (service?.ports ?? []) : []).map((port) => ({
    ...port,
    targetPort:
      findTargetPort(endpoint, publishedPortKey(port), port.targetPort) || port.targetPort,
  }));
  return getCodec("GossipEndpointRecord").create({
    name: `${taskName}.${taskId}`,
    ip: bare(address),
    serviceId,
    serviceName: service?.name ?? "",
    virtualIp: toVirtualIp(bare(attachment?.virtualAddress ?? "")),
    serviceAliases: attachment?.aliases ?? [],
    taskAliases: aliases,
    ports: ports.map(({ name, protocol, publishedPort, targetPort }) => ({
      name,
      publishedPort,
      targetPort,
      protocol: gossipProtocols.indexOf(protocol),
    })),
    isDisabled: isWithdrawn || state === "DRAINING",
  });
}
