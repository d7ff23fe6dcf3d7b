// A swarm that is restored from a snapshot has the specs of that time, but its nodes have the data of later ones. A replica
// must not return to its earlier data unasked.

import type { Resource, Service, TaskSpec } from "@swarmkit/proto/types";
import { hashId } from "../fnv.ts";
import { cacheByIdentity, findResources, type SwarmState } from "../swarm-state.ts";
import { type HostName, listLaterRivals } from "./directories.ts";
import { toWrittenMounts } from "./kept-mounts.ts";
import { isStale, placeLaterImage } from "./later-images.ts";
import { listDirectories } from "./read-model/directory-locator.ts";
import type { Place } from "./read-model/places.ts";
import { listCopies } from "./read-model/volume-index.ts";
import { type UnmountedRecord, unmountedRecords } from "./records.ts";
import { formatDoubt, laterDataDoubt } from "./task-moves.ts";
import type { VolumeUser } from "./volume-mounts.ts";

/** Only a forced update or other mounts are a decision about the data. Scaling or a new image is not. */
export function toSpecKey({ id, spec }: Service, task: TaskSpec = spec.task): string {
  const mounts = toWrittenMounts(task.container?.mounts ?? []);
  const sources = mounts
    .map(
      ({ source, target, volumeOptions }) => `${source}:${target}${volumeOptions?.subpath ?? ""}`,
    )
    .sort();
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
  for (const record of listLaterData(state, service.spec.annotations.name)) {
    const { name, slot } = record;
    const isHeld = slot === user.slot && isStale(record, toSpecKey(service, user.spec));
    const host = isHeld ? findHostOf(state, name) : undefined;
    if (host === undefined) continue;
    const { hostname, nodeId } = host;
    const doubt = formatDoubt(name, `it is on ${hostname}, and ${laterDataDoubt}`);
    return { hostname, nodeId, isRequired: true, doubt };
  }
  return placeLaterImage(state, service, user);
}

/** Whether the service has had the host's directory after the restored state, so that the recorded one is no measure for it. */
export function isLaterDirectory(
  state: SwarmState,
  service: string,
  path: string,
  { hostname }: HostName,
): boolean {
  const isAwaited = listLaterData(state, service).some(({ name }) => name === path);
  return listDirectories(state, path).some(
    (it) => listLaterRivals(it).includes(hostname) || (isAwaited && it.hostname === hostname),
  );
}

/** Returns undefined once the volume or the path has been removed. */
export function findHostOf(state: SwarmState, name: string): HostName | undefined {
  return listCopies(state, name)[0] ?? listDirectories(state, name)[0];
}
