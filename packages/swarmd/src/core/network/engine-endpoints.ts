// Converts the gossip records of Docker Engine nodes to the format that managers send, so that consumers of the
// endpoint map need not know the source.
import { getCodec } from "@swarmkit/proto";
import type { CarriedEndpoint, CarriedService, PortConfigProtocol } from "@swarmkit/proto/types";
import { balancerName, type GossipEndpoint, virtualAddressOf } from "../gossip/records.ts";

export interface EngineRecords {
  readonly endpoints: readonly CarriedEndpoint[];
  readonly services: readonly CarriedService[];
}

/** Indexed by their numbers in gossip. */
export const gossipProtocols: readonly PortConfigProtocol[] = ["TCP", "UDP", "SCTP"];

/** Docker's container name for a task: `web.2` followed by the task ID. */
const taskName = /^(.+)\.([0-9a-z]{25})$/;

export function toOverlayRecords(
  networkId: string,
  found: readonly GossipEndpoint[],
): EngineRecords {
  const endpoints = found.map((endpoint) => toEndpoint(networkId, endpoint));
  const named = found.filter(({ names }) => (names?.serviceId ?? "") !== "");
  const byService = Map.groupBy(named, ({ names }) => names?.serviceId ?? "");
  const services = [...byService].map(([id, [first]]) => toService(networkId, id, first));
  return { endpoints, services };
}

/** An endpoint without names is a node's load balancer or a container that has not started yet. */
function toEndpoint(
  networkId: string,
  { key, names, owner, peer }: GossipEndpoint,
): CarriedEndpoint {
  const record = {
    id: `${networkId} ${key}`,
    networkId,
    address: peer.ip,
    mac: peer.mac,
    nodeId: owner,
    nodeAddress: peer.host,
    byGossip: true,
  };
  const codec = getCodec("CarriedEndpoint");
  if (names === undefined || names.name === balancerName) return codec.create(record);
  // A standalone container has an arbitrary name and no task ID.
  const [, name = names.name, taskId = key] = taskName.exec(names.name) ?? [];
  return codec.create({
    ...record,
    taskId,
    taskName: name,
    serviceId: names.serviceId,
    aliases: names.taskAliases,
    state: names.isDisabled ? "DRAINING" : "ACTIVE",
  });
}

function toService(
  networkId: string,
  id: string,
  endpoint: GossipEndpoint | undefined,
): CarriedService {
  const names = endpoint?.names;
  const record = {
    networkId,
    virtualAddress: names === undefined ? "" : virtualAddressOf(names),
    aliases: names?.serviceAliases ?? [],
  };
  const ports = (names?.ports ?? []).map(({ name, protocol, publishedPort, targetPort }) => ({
    name,
    targetPort,
    publishedPort,
    protocol: gossipProtocols[protocol] ?? "TCP",
    publishMode: "INGRESS" as const,
  }));
  return getCodec("CarriedService").create({
    id,
    name: names?.serviceName ?? "",
    places: [record],
    ports,
  });
}
