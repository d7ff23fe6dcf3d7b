// Finds the mounts that count as unused, which a change may take from their replicas without consent. A task can write its
// first file at any time, so the leader has their nodes report again before it judges the change. The same holds
// for a volume that a service gains: a container outside the swarm may have filled it since its node's last report.

import type { Node, Service, ServiceSpec } from "@swarmkit/proto/types";
import { isEqual } from "../../equal.ts";
import { isWanted } from "../../liveness.ts";
import { fitsOnOneNode } from "../../local-data/directories.ts";
import { serviceOfKeptVolume } from "../../local-data/kept-mounts.ts";
import { protectsData } from "../../local-data/protection.ts";
import { type Binding, bindingsOf } from "../../local-data/read-model/bindings.ts";
import { listSlots } from "../../local-data/read-model/slot-locator.ts";
import { currentOf } from "../../local-data/read-model/volume-index.ts";
import {
  listVolumeMounts,
  slotOfService,
  type VolumeUser,
} from "../../local-data/volume-mounts.ts";
import { hasFeature } from "../../policies/index.ts";
import { isUnusedCopy } from "../../records/volume-copies.ts";
import type { SwarmState } from "../../swarm-state.ts";
import {
  type AdmissionFacts,
  type AdmittedChange,
  Proposal,
  type ProposedService,
} from "../proposal.ts";
import { countReplicas, listLastingMounts, mayLoseData } from "./mounted-data.ts";

export interface UnusedData {
  readonly name: string;
  readonly node: Node;
}

/** Returns one unused volume or path for each node that has any, or may have. */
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
  const [name] = [...services.values()].flatMap((it) => listUnlocatedVolumes(state, it));
  const possible = name === undefined ? [] : listReporting(state).map((node) => ({ name, node }));
  return [...new Map([...possible, ...unused].map((it) => [it.node.id, it])).values()];
}

/** Returns the named volumes that a protected service begins to use, and of which no node has reported files. */
function listUnlocatedVolumes(
  state: SwarmState,
  { after, before }: ProposedService,
): readonly string[] {
  if (!protectsData(state, after)) return [];
  const listNames = (spec: ServiceSpec): readonly string[] =>
    spec.replicated?.replicas === 0
      ? []
      : listVolumeMounts(slotOfService({ id: before?.id ?? "", spec }, 1)).map(({ name }) => name);
  const old = before ? listNames(before.spec) : [];
  return listNames(after).filter(
    (name) =>
      !old.includes(name) &&
      !serviceOfKeptVolume(name) &&
      currentOf(state, name).every(({ record }) => isUnusedCopy(record)),
  );
}

/** Includes the nodes that constraints exclude, because their files must not be ignored either. */
function listReporting(state: SwarmState): readonly Node[] {
  return state
    .find("node", { by: "all" })
    .filter((it) => it.status.state === "READY" && hasFeature(it, "host-paths"));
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
