// Builds endpoint records from the node's own assignments, for Docker Engine managers, which do not send them.
import type {
  CarriedNetwork,
  CarriedService,
  EndpointsMessage,
  Node,
  Task,
} from "@swarmkit/proto/types";
import { stackLabel } from "@swarmkit/spec/stack";
import {
  factsOf,
  placesOfNode,
  placesOfTask,
  toCarriedNetwork,
} from "../model/networks/overlay-records.ts";

export function toOwnRecords(node: Node, tasks: readonly Task[]): EndpointsMessage {
  const attachments = [...node.attachments, ...tasks.flatMap(({ networks }) => networks)];
  const networks = new Map<string, CarriedNetwork>();
  for (const { network } of attachments) {
    const record = network && toCarriedNetwork(network);
    if (record !== undefined) networks.set(record.id, record);
  }
  const facts = factsOf(node);
  const services = new Map(tasks.map((task) => [task.serviceId, toService(task)]));
  services.delete("");
  return {
    isComplete: true,
    index: 0,
    hasMore: false,
    hasEngines: true,
    networks: [...networks.values()],
    endpoints: [...placesOfNode(node), ...tasks.flatMap((task) => placesOfTask(task, facts))],
    services: [...services.values()],
    removedNetworkIds: [],
    removedEndpointIds: [],
    removedServiceIds: [],
  };
}

function toService({ endpoint, networks, serviceAnnotations, serviceId }: Task): CarriedService {
  const addresses = new Map(
    endpoint?.virtualIps.map(({ addr, networkId }) => [networkId, addr]) ?? [],
  );
  const ports = endpoint?.ports ?? [];
  return {
    id: serviceId,
    name: serviceAnnotations.name,
    sticky: false,
    isMember: false,
    stack: serviceAnnotations.labels[stackLabel] ?? "",
    places: networks.flatMap(({ aliases, network }) =>
      network === undefined
        ? []
        : [{ networkId: network.id, virtualAddress: addresses.get(network.id) ?? "", aliases }],
    ),
    ports: ports.filter(({ publishMode }) => publishMode === "INGRESS"),
    hostPorts: ports.filter(({ publishMode }) => publishMode === "HOST"),
  };
}
