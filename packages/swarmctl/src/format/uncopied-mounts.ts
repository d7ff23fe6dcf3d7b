// Warns about the mounts whose data a move does not take along.
import type { Mount, Task } from "@swarmkit/proto/types";
import {
  isLocalVolume,
  isWritableBind,
  listVolumeMounts,
  localVolumesOf,
  readOnlyVolumesOf,
  type VolumeIndex,
} from "@swarmkit/spec/local-data";
import { splitMark } from "@swarmkit/spec/pods";
import { placeName } from "@swarmkit/spec/problems";
import { nameSome } from "./names.ts";

/** Returns the volumes of a task that have one current copy, which a move takes along even if the task only reads it. */
export function listSharedSources(task: Task, index: VolumeIndex): readonly string[] {
  return listVolumeMounts(task)
    .filter(({ name }) => index.meantBy(name).some(({ record }) => !record.isPerNode))
    .map(({ source }) => source);
}

/** `provided` are volumes that reach the target in another way. Returns undefined if everything is copied. */
export function warnOfUncopied(task: Task, provided: readonly string[] = []): string | undefined {
  const copied = [...localVolumesOf(task.spec), ...provided];
  const left = (task.spec.container?.mounts ?? [])
    .filter(({ source }) => !copied.includes(source))
    .flatMap((mount) => describeMount(mount) ?? []);
  if (left.length === 0) return undefined;
  return `${placeName(task, false)} moves without the data in ${nameSome([...new Set(left)])}`;
}

/** `neighbors` are the other tasks on the node that the writer leaves. All but the global ones move with it. */
export function warnOfReaders(writer: Task, neighbors: readonly Task[]): readonly string[] {
  const written = localVolumesOf(writer.spec);
  return neighbors.flatMap((reader) => {
    const volume = readOnlyVolumesOf(reader.spec).find((name) => written.includes(name));
    if (volume === undefined || reader.slot > 0 || reader.jobIteration !== undefined) return [];
    const { name } = reader.serviceAnnotations;
    return [`global service ${name} keeps reading the old copy of volume ${volume} on that node`];
  });
}

/** `sidecar` is empty for the main container. */
export function describePath(sidecar: string, path: string): string {
  return sidecar === "" ? path : `${path} of sidecar ${sidecar}`;
}

function describeMount(mount: Mount): string | undefined {
  const { readonly: isReadOnly, source, target, type } = mount;
  if (isWritableBind(mount)) return `bind mount ${source}`;
  if (type === "VOLUME" && source === "")
    return `the anonymous volume at ${describePath(...splitMark(target))}`;
  if (!isLocalVolume(mount)) return undefined;
  return `${isReadOnly ? "read-only" : "per-task"} volume ${source}`;
}
