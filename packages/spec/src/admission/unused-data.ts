// Finds the mounts that count as unused, which a change may take from their replicas without consent. A task can write its
// first file at any time, so the leader has their nodes report again before it judges the change.

import type { Node, Service, ServiceSpec } from "@swarmkit/proto/types";
import { isEqual } from "../equal.ts";
import { isWanted } from "../liveness.ts";
import { type Binding, bindingsOf } from "../local-data/bindings.ts";
import { fitsOnOneNode } from "../local-data/directories.ts";
import { listSlots } from "../local-data/slot-locator.ts";
import { slotOfService, type VolumeUser } from "../local-data/volume-mounts.ts";
import type { SwarmState } from "../swarm-state.ts";
import { countReplicas, listLastingMounts, mayLoseData } from "./mounted-data.ts";
import { type AdmissionFacts, type AdmittedChange, Proposal } from "./proposal.ts";

export interface UnusedData {
  readonly name: string;
  readonly node: Node;
}

/** Returns one unused volume or path for each node that has any. */
export function listUnusedData(
  state: SwarmState,
  changes: readonly AdmittedChange[],
): readonly UnusedData[] {
  const { nodes, removedServices, services } = new Proposal(state, changes, {});
  const changed = [...services.values()].flatMap(({ after, before }) =>
    before && (mayLoseData(before.spec, after) || maySplit(before.spec, after)) ? before : [],
  );
  const drained = [...nodes.values()]
    .filter(({ after, before }) => !isEqual(before.spec, after))
    .flatMap(({ before }) => state.find("task", { by: "node", nodeId: before.id }))
    .filter(isWanted);
  const unused = [...changed, ...removedServices.values()]
    .flatMap((service) => listReplicas(state, service))
    .concat(drained)
    .flatMap((user) => bindingsOf(state, user))
    .flatMap(({ isUnused, name, node }) => (isUnused && node ? { name, node } : []));
  return [...new Map(unused.map((it) => [it.node.id, it])).values()];
}

export function isKnownUnused({ isUnused, node }: Binding, facts: AdmissionFacts): boolean {
  return isUnused && !facts.silentNodeIds?.includes(node?.id ?? "");
}

export function maySplit(before: ServiceSpec, after: ServiceSpec): boolean {
  const isSeveral = after.global !== undefined || countReplicas(after) > 1;
  const parts = fitsOnOneNode(before) && !fitsOnOneNode(after);
  return before.replicated !== undefined && isSeveral && (countReplicas(before) <= 1 || parts);
}

function listReplicas(state: SwarmState, service: Service): readonly VolumeUser[] {
  if (listLastingMounts(state, service.spec).length === 0) return [];
  return listSlots(state, service).map((slot) => slotOfService(service, slot));
}
