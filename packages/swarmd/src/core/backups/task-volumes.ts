// A task that has started before its service's data was protected still has volumes of its own. A backup saves each under
// the name of the kept volume that gets its files, so that a restore fills that one.

import type { Service } from "@swarmkit/proto/types";
import { isWanted, taskName } from "@swarmkit/spec";
import { toContainerPath } from "@swarmkit/spec/backups";
import { keyOfSlot } from "@swarmkit/spec/data-model";
import { isKeptMount, toKeptSource } from "@swarmkit/spec/kept-mounts";
import type { ReadView } from "../store/types.ts";
import { type Archive, type SlotSource, toArchivePath } from "./backup-plan.ts";
import { isRequired } from "./completeness.ts";
import { asRunning, listSavedData } from "./saved-data.ts";

export interface TaskVolume {
  readonly volume: string;
  /** As in a spec, with the name of a pod's member. */
  readonly target: string;
}

/** Also adds the volumes of an image that the spec lacks, because an older node does not report them. */
export function withTaskVolumes(
  view: ReadView,
  service: Service,
  planned: SlotSource,
  taskVolumes: readonly TaskVolume[],
): SlotSource {
  const { hostname, slot } = planned;
  const saved = listSavedData(view, asRunning(view, service, slot), slot);
  // The spec forgets an image's volume while it is marked as scratch, and learns of it again only from the next task.
  const forgotten = (planned.task?.spec.container?.mounts ?? [])
    .filter(isKeptMount)
    .map(({ source, target }) => ({ target, volume: source.replace("{{.Task.Slot}}", `${slot}`) }))
    .filter(({ volume }) => !saved.some(({ name }) => name === volume));
  const named = [...taskVolumes, ...forgotten].map(({ target, volume: readFrom }) => {
    const source = toKeptSource(service.spec.annotations.name, target, true);
    return { readFrom, source, target, volume: source.replace("{{.Task.Slot}}", String(slot)) };
  });
  const own = named.flatMap(({ readFrom, source, target, volume }): Archive | readonly [] => {
    const archive = planned.files.find((it) => it.volume === volume);
    if (archive !== undefined) return { ...archive, readFrom };
    const isDumped = planned.dump !== undefined && saved.some(({ name }) => name === volume);
    if (isDumped || !isRequired(view, service, target)) return [];
    const path = toArchivePath(keyOfSlot(service, slot), volume);
    return { slot, hostname, path, source, target: toContainerPath(target), volume, readFrom };
  });
  const others = planned.files.filter(({ volume }) => !own.some((it) => it.volume === volume));
  const parts = (planned.dump?.parts ?? []).map((part) => ({
    ...part,
    volume: named.find(({ volume }) => volume === part.volume)?.readFrom ?? part.volume,
  }));
  const dump = planned.dump && { dump: { ...planned.dump, parts } };
  return { ...planned, files: [...others, ...own], ...dump };
}

/** The node takes the files out of a task's volume once the task is to stop. Check this after reading them. */
export function checkTaskStayed(
  view: ReadView,
  { task }: SlotSource,
  { readFrom }: Archive,
): string | undefined {
  if (task === undefined || readFrom === undefined) return undefined;
  const present = view.get("task", task.id);
  if (present !== undefined && isWanted(present)) return undefined;
  return `task ${taskName(task)} was stopped while its anonymous volumes were being saved; back up again`;
}
