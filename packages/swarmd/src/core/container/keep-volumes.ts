// Gives a task's anonymous volumes the names of its slot, as the leader will once it knows of them.
import type { Annotations, Mount, Task } from "@swarmkit/proto/types";
import { roleOf } from "@swarmkit/spec/data-model";
import { mountRolesPolicy } from "@swarmkit/spec/data-policies";
import { addKeptMounts, isKeptMount, withMounts } from "@swarmkit/spec/kept-mounts";
import { readLabel, taskMarkers } from "@swarmkit/spec/labels";
import type { MemberRole } from "@swarmkit/spec/pods";

const imageVolumesMax = 64;
const targetCharactersMax = 1024;

/** Bounds what a node's report adds to a service. */
export function areValidImageVolumes(targets: readonly string[]): boolean {
  const isValid = (target: string): boolean =>
    target.length <= targetCharactersMax && /^(@[\w.-]+:)?\/./.test(target);
  return targets.length <= imageVolumesMax && targets.every(isValid);
}

/** Returns undefined unless the leader has told the node to keep the task's volumes. */
export function readKeepLabel({ annotations }: Task): string | undefined {
  return readLabel(annotations.labels, taskMarkers.keepsVolumes);
}

/** Returns the replica whose volumes the task keeps. */
export function findKeeper(task: Task): { readonly name: string; readonly slot: number } {
  const owner = readLabel(task.annotations.labels, taskMarkers.keepsVolumesFor) ?? "";
  const [, name = task.serviceAnnotations.name, slot = task.slot] =
    /^(.+)\.(\d)$/.exec(owner) ?? [];
  return { name, slot: Number(slot) };
}

/** Returns the target that a mount at the path of this container has in the task's spec. */
export function toTarget({ kind, name }: MemberRole, path: string): string {
  return kind === "MAIN" ? path : `@${name}:${path}`;
}

/** `imageTargets` are the volumes that the task's images declare. The sources of the kept mounts are not templates. */
export function keepVolumes(task: Task, imageTargets: readonly string[]): Task {
  if (readKeepLabel(task) === undefined) return task;
  const { name, slot } = findKeeper(task);
  const annotations = { ...toRoleAnnotations(task), name };
  const global = slot === 0 ? {} : undefined;
  const spec = addKeptMounts({ annotations, global, task: task.spec }, imageTargets);
  const mounts = (spec.container?.mounts ?? []).map((mount) =>
    isKeptMount(mount)
      ? { ...mount, source: mount.source.replace("{{.Task.Slot}}", String(slot)) }
      : mount,
  );
  return { ...task, spec: withMounts(spec, mounts) };
}

export function isScratch(task: Task, mount: Pick<Mount, "target">): boolean {
  return roleOf({ annotations: toRoleAnnotations(task) }, mount) === "scratch";
}

/** A task's copy of its service's labels is not updated, unlike its own label. */
export function toRoleAnnotations(task: Task): Annotations {
  const labels = { [mountRolesPolicy.label]: readKeepLabel(task) ?? "" };
  return { ...task.serviceAnnotations, labels };
}
