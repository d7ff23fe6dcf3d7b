// Warns about the mounts whose data a move does not take along.
import type { Mount, Task } from "@swarmkit/proto/types";
import {
  isLocalVolume,
  isWritableBind,
  localVolumesOf,
  readOnlyVolumesOf,
} from "@swarmkit/spec/stateful";
import { nameSome } from "./names.ts";
import { placeName } from "./task-event.ts";

/** `provided` are volumes that reach the target in another way. Returns undefined if everything is copied. */
export function warnOfUncopied(task: Task, provided: readonly string[] = []): string | undefined {
  const copied = [...localVolumesOf(task.spec), ...provided];
  const left = (task.spec.container?.mounts ?? [])
    .filter(({ source }) => !copied.includes(source))
    .flatMap((mount) => describeMount(mount) ?? []);
  if (left.length === 0) return undefined;
  return `${placeName(task, false)} moves without the data in ${nameSome(left)}`;
}

/** `neighbors` are the other tasks on the node that the writer leaves. */
export function warnOfReaders(writer: Task, neighbors: readonly Task[]): readonly string[] {
  const written = localVolumesOf(writer.spec);
  return neighbors.flatMap((reader) => {
    const volume = readOnlyVolumesOf(reader.spec).find((name) => written.includes(name));
    if (volume === undefined) return [];
    const name = placeName(reader, false);
    return [`${name} keeps reading the old copy of volume ${volume}; move it to the same node`];
  });
}

function describeMount(mount: Mount): string | undefined {
  const { readonly: isReadOnly, source, target, type } = mount;
  if (isWritableBind(mount)) return `bind mount ${source}`;
  if (type === "VOLUME" && source === "") return `the anonymous volume at ${target}`;
  if (!isLocalVolume(mount)) return undefined;
  return `${isReadOnly ? "read-only" : "per-task"} volume ${source}`;
}
