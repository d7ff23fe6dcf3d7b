// Lists the host ports that services with data gain. Only a node knows whether a container outside the swarm holds one.

import type { Node, PortConfig, ServiceSpec } from "@swarmkit/proto/types";
import { publishedPortKey } from "../checks/endpoint-spec.ts";
import { protectsData } from "../local-data/protection.ts";
import { isSamePort, loopbackPortsPolicy, readTaskPolicy } from "../policies/index.ts";
import { stackOf } from "../stack/labels.ts";
import type { SwarmState } from "../swarm-state.ts";
import { mountsOf } from "./mounted-data.ts";
import { type AdmissionFacts, type AdmittedChange, Proposal } from "./proposal.ts";

export interface NewPort {
  readonly node: Node;
  readonly port: PortConfig;
  /** Empty if the task listens on all of the host's addresses. */
  readonly addresses: readonly string[];
}

/** The leader asks the nodes about these ports before it judges the change. */
export function listNewPorts(
  state: SwarmState,
  changes: readonly AdmittedChange[],
  facts: AdmissionFacts = {},
): readonly NewPort[] {
  const proposal = new Proposal(state, changes, facts);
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
    const loopback = readTaskPolicy(loopbackPortsPolicy, container);
    return ports.flatMap((port) => {
      const addresses = loopback.filter((it) => isSamePort(it, port)).map(({ address }) => address);
      return nodes.map((node) => ({ node, port, addresses }));
    });
  });
}

function listHostPorts({ endpoint }: ServiceSpec): readonly PortConfig[] {
  return endpoint?.ports.filter((it) => it.publishMode === "HOST" && it.publishedPort !== 0) ?? [];
}
