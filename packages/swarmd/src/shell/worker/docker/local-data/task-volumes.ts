// Anonymous volumes that are not kept, which belong to one task and are removed with it.
//
// The engine creates them before it records their container, and removes them after it deletes that record. If it is
// killed in between, the volumes leak and have no known owner. swarmd therefore gives them names that identify the
// task.

import { randomBytes } from "node:crypto";
import { posix } from "node:path";
import type { Task } from "@swarmkit/proto/types";
import { toAnonymousMount } from "@swarmkit/spec/kept-mounts";
import { readLabel, taskMarkers } from "@swarmkit/spec/labels";
import { isLocalVolume } from "@swarmkit/spec/local-data";
import type { MemberRole } from "@swarmkit/spec/pods";
import { keepVolumes, toTarget } from "../../../../core/container/keep-volumes.ts";
import { toMemberTask } from "../../../../core/container/member-task.ts";
import type { Engine } from "../engine.ts";

/** Random bytes that distinguish creation attempts, so that no attempt reuses another's partially populated volume. */
const attemptBytes = 4;

/** The task that owns the volumes. */
export type VolumesOwner = Pick<Task, "id" | "nodeId">;

/**
 * Returns the task of one container, with names for its anonymous volumes, including those that its image declares. A
 * volume that the task keeps gets the name of its slot.
 */
export function nameVolumes(
  whole: Task,
  member: MemberRole,
  imageVolumes: readonly string[],
  sharedPaths: readonly string[] = [],
): Task {
  const ofImage = imageVolumes.map(normalizePath).filter((path) => !sharedPaths.includes(path));
  const targets = ofImage.map((path) => toTarget(member, path));
  const task = toMemberTask(keepVolumes(whole, targets), member.name);
  const container = task.spec.container;
  if (container === undefined) return task;
  const taken = container.mounts.map(({ target }) => normalizePath(target));
  const declared = ofImage.filter((path) => !taken.includes(path));
  const attempt = randomBytes(attemptBytes).toString("hex");
  const mounts = [...container.mounts, ...declared.map(toAnonymousMount)].map((mount, index) =>
    mount.type === "VOLUME" && mount.source === ""
      ? { ...mount, source: `${prefixOf(task)}${attempt}-${index}` }
      : mount,
  );
  return { ...task, spec: { ...task.spec, container: { ...container, mounts } } };
}

/** Removes the volumes that `nameVolumes` named for a task, unless they are in use. */
export async function removeVolumes(
  engine: Engine,
  owner: VolumesOwner,
  signal?: AbortSignal,
): Promise<void> {
  for (const name of await engine.listVolumes(prefixOf(owner), signal)) {
    await engine.removeVolume(name, signal);
  }
}

/** Returns the IDs of a node's tasks that have anonymous volumes. */
export async function listTasksWithVolumes(
  engine: Engine,
  nodeId: string,
): Promise<readonly string[]> {
  const prefix = prefixOf({ nodeId });
  const names = await engine.listVolumes(prefix);
  return names.map((name) => name.slice(prefix.length, name.lastIndexOf(".")));
}

/** Returns the name prefix for one task's volumes, or for those of all tasks on a node. */
function prefixOf({ id, nodeId }: Pick<Task, "nodeId"> & Partial<VolumesOwner>): string {
  return `swarmkit.${nodeId}.${id === undefined ? "" : `${id}.`}`;
}

/** Normalizes a path as the engine does. */
function normalizePath(path: string): string {
  return posix.resolve("/", path);
}

/** Keeps the engine from filling a volume from the image when a move is about to bring its data. */
export function leaveMovedVolumesEmpty(task: Task): Task {
  const { container } = task.spec;
  const awaitsVolumes = readLabel(task.annotations.labels, taskMarkers.awaitsVolumes) !== undefined;
  if (container === undefined || !awaitsVolumes) return task;
  const mounts = container.mounts.map((mount) => {
    if (!isLocalVolume(mount)) return mount;
    const volumeOptions = { labels: {}, subpath: "", ...mount.volumeOptions, nocopy: true };
    return { ...mount, volumeOptions };
  });
  return { ...task, spec: { ...task.spec, container: { ...container, mounts } } };
}
