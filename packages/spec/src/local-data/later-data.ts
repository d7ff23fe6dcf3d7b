// A swarm that is restored from a snapshot has the specs of that time, but its nodes have the data of later ones. A replica
// must not return to its earlier data unasked.

import type { Resource, Service } from "@swarmkit/proto/types";
import { hashId } from "../fnv.ts";
import { cacheByIdentity, findResources, type SwarmState } from "../swarm-state.ts";
import { toWrittenMounts } from "./kept-mounts.ts";
import type { Place } from "./places.ts";
import { type UnmountedRecord, unmountedRecords } from "./records.ts";
import { formatDoubt, laterDataDoubt } from "./task-moves.ts";
import { currentOf } from "./volume-index.ts";
import type { VolumeUser } from "./volume-mounts.ts";

/** Only a forced update or other mounts are a decision about the data. Scaling or a new image is not. */
export function toSpecKey({ id, spec: { task } }: Service): string {
  const mounts = toWrittenMounts(task.container?.mounts ?? []);
  const sources = mounts.map(({ source, target }) => `${source}:${target}`).sort();
  return `${id}/${task.forceUpdate}/${hashId(sources.join())}`;
}

const groupLaterData = cacheByIdentity((resources: readonly Resource[]) =>
  Map.groupBy(
    resources.map(unmountedRecords.read).filter(({ staleSpec }) => staleSpec !== ""),
    ({ service }) => service,
  ),
);

export function listLaterData(state: SwarmState, service: string): readonly UnmountedRecord[] {
  return groupLaterData(findResources(state, unmountedRecords, "")).get(service) ?? [];
}

export function placeLaterData(state: SwarmState, user: VolumeUser): Place | undefined {
  const service = state.get("service", user.serviceId);
  if (service === undefined) return undefined;
  const [copy] = listLaterData(state, service.spec.annotations.name)
    .filter(({ slot, staleSpec }) => slot === user.slot && staleSpec === toSpecKey(service))
    .flatMap(({ name }) => currentOf(state, name).filter(({ onNodes }) => onNodes.length > 0));
  if (copy === undefined) return undefined;
  const { hostname, name, nodeId } = copy.record;
  return { hostname, nodeId, isRequired: true, doubt: formatDoubt(name, laterDataDoubt) };
}
