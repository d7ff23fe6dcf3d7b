// Lists the host ports that services with data gain. Only a node knows whether something outside the swarm holds one.

import type { Node, PortConfig, Service, ServiceSpec } from "@swarmkit/proto/types";
import { publishedPortKey } from "../../checks/endpoint-spec.ts";
import { protectsData } from "../../local-data/protection.ts";
import { isSamePort, loopbackPortsPolicy, readTaskPolicy } from "../../policies/index.ts";
import { stackOf } from "../../stack/labels.ts";
import type { SwarmState } from "../../swarm-state.ts";
import { isTerminal } from "../../task-state.ts";
import { type AdmissionFacts, type AdmittedChange, Proposal } from "../proposal.ts";
import { mountsOf } from "./mounted-data.ts";

export interface NewPort {
  readonly node: Node;
  readonly port: PortConfig;
  /** Empty if the task listens on all of the host's addresses. */
  readonly addresses: readonly string[];
  /**
   * What may listen on the port now, and stop with the change: swarmd for the routing mesh, or any program if a task that
   * is replaced uses the host's network.
   */
  readonly freedBy?: "swarmd" | "any" | undefined;
}

/** The leader asks the nodes about these ports before it judges the change. */
export function listNewPorts(
  state: SwarmState,
  changes: readonly AdmittedChange[],
  facts: AdmissionFacts = {},
): readonly NewPort[] {
  const proposal = new Proposal(state, changes, facts);
  const changed = [...proposal.services.values()]
    .flatMap(({ before }) => before ?? [])
    .concat([...proposal.removedServices.values()]);
  return [...proposal.services.values()].flatMap(({ after, before }) => {
    const { container } = after.task;
    if (!before || !container || mountsOf(before.spec).length === 0) return [];
    const known = listHostPorts(before.spec).map(publishedPortKey);
    const ports = listHostPorts(after).filter((it) => !known.includes(publishedPortKey(it)));
    if (ports.length === 0 || !proposal.sees(stackOf(before))) return [];
    if (![before.spec, after].some((it) => protectsData(state, it))) return [];
    const tasks = state.find("task", { by: "service", serviceId: before.id });
    const nodes = [...new Set(tasks.map(({ nodeId }) => nodeId))].flatMap(
      (id) => state.get("node", id) ?? [],
    );
    const hostNodeIds = listHostNetworkNodes(state, changed);
    const loopback = readTaskPolicy(loopbackPortsPolicy, container);
    return ports.flatMap((port) => {
      const addresses = loopback.filter((it) => isSamePort(it, port)).map(({ address }) => address);
      const inMesh = changed.some((it) => isInMesh(it, port)) ? "swarmd" : undefined;
      return nodes.map((node): NewPort => {
        const freedBy = hostNodeIds.has(node.id) ? "any" : inMesh;
        return { node, port, addresses, freedBy };
      });
    });
  });
}

function isInMesh({ endpoint }: Service, port: PortConfig): boolean {
  return (endpoint?.ports ?? []).some(
    (it) => it.publishMode === "INGRESS" && publishedPortKey(it) === publishedPortKey(port),
  );
}

/** Returns the IDs of the nodes on which a task of the services uses the host's network. */
function listHostNetworkNodes(
  state: SwarmState,
  services: readonly Service[],
): ReadonlySet<string> {
  const tasks = services
    .flatMap(({ id }) => state.find("task", { by: "service", serviceId: id }))
    .filter(({ status }) => !isTerminal(status.state))
    .filter((it) => it.networks.some(({ network }) => network?.spec.driverConfig?.name === "host"));
  return new Set(tasks.map(({ nodeId }) => nodeId));
}

function listHostPorts({ endpoint }: ServiceSpec): readonly PortConfig[] {
  return endpoint?.ports.filter((it) => it.publishMode === "HOST" && it.publishedPort !== 0) ?? [];
}
