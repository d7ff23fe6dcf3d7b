// A swarm that is restored from a snapshot has the specs of that time, but its nodes have the data of later ones. A replica
// must not return to its earlier data unasked.

import type { Resource, Service } from "@swarmkit/proto/types";
import { cacheByIdentity, findResources, type SwarmState } from "../swarm-state.ts";
import type { Place } from "./places.ts";
import { unmountedRecords } from "./records.ts";
import { formatDoubt, laterDataDoubt } from "./task-moves.ts";
import { currentOf } from "./volume-index.ts";
import type { VolumeUser } from "./volume-mounts.ts";

/** Any update of the service changes it, and so is the user's decision. */
export function toSpecKey({ id, specVersion }: Service): string {
  return `${id}/${specVersion?.index ?? 0}`;
}

const groupByStaleSpec = cacheByIdentity((resources: readonly Resource[]) =>
  Map.groupBy(resources.map(unmountedRecords.read), ({ staleSpec }) => staleSpec),
);

export function placeLaterData(state: SwarmState, user: VolumeUser): Place | undefined {
  const service = state.get("service", user.serviceId);
  if (service === undefined) return undefined;
  const all = groupByStaleSpec(findResources(state, unmountedRecords, ""));
  const [copy] = (all.get(toSpecKey(service)) ?? [])
    .filter(({ slot }) => slot === user.slot)
    .flatMap(({ name }) => currentOf(state, name).filter(({ onNodes }) => onNodes.length > 0));
  if (copy === undefined) return undefined;
  const { hostname, name, nodeId } = copy.record;
  return { hostname, nodeId, isRequired: true, doubt: formatDoubt(name, laterDataDoubt) };
}
