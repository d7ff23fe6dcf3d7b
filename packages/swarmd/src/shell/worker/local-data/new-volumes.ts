// A VOLUME that is new to a replica starts empty, so the task must not start if the volume would take the place of its
// files. Only the node knows both the image and the files.

import { join } from "node:path";
import type { Mount, Task } from "@swarmkit/proto/types";
import { mountRolesPolicy } from "@swarmkit/spec/data-policies";
import { hostPathOf, isDataPath, isWithin } from "@swarmkit/spec/directories";
import { isKeptMount, keptOriginOf, pathKeyOf, takenOverBy } from "@swarmkit/spec/kept-mounts";
import { isLocalVolume } from "@swarmkit/spec/local-data";
import { splitMark } from "@swarmkit/spec/pods";
import { wireTexts } from "@swarmkit/spec/text";
import { isScratch, readKeepLabel } from "../../../core/container/keep-volumes.ts";
import { ExecutorError } from "../executor/port.ts";
import type { DataPlace } from "./disk.ts";
import { locateSubpath } from "./host-paths.ts";
import type { LocalVolumes } from "./local-volumes.ts";
import { hasFiles } from "./marker-file.ts";
import { copyFiles } from "./take-over.ts";
import { VolumeError } from "./volume-error.ts";

/** The targets of the volumes that the images of a task declare, and those of the last task that has run in its slot. */
export interface Declarations {
  readonly declared: readonly string[];
  readonly former: readonly string[];
}

/** `task` has its kept mounts. Throws an `ExecutorError`. */
export async function admitNewVolumes(
  volumes: LocalVolumes,
  task: Task,
  listDeclared: () => Promise<Declarations>,
  signal: AbortSignal,
): Promise<void> {
  if (readKeepLabel(task) === undefined) return;
  const mounts = task.spec.container?.mounts ?? [];
  const fresh: Mount[] = [];
  for (const mount of mounts.filter((it) => keptOriginOf(it) === "image")) {
    const { state, usedBy } = (await volumes.markers.find(mount.source, signal)).marker;
    if (state === "blank" || usedBy === "") fresh.push(mount);
  }
  if (fresh.length === 0) return;
  const { declared, former } = await listDeclared();
  const abandoned = mounts
    .filter((it) => !fresh.includes(it) && !it.readonly && !isScratch(task, it))
    .filter((it) => keptOriginOf(it) === "image" || former.includes(pathKeyOf(it.target)))
    .filter((it) => !declared.includes(pathKeyOf(it.target)));
  for (const mount of fresh) {
    const { source, target } = mount;
    const outer = findOuterMount(task, mount);
    const hidden =
      outer && !fresh.includes(outer) && (await findHidden(volumes, outer, mount, signal));
    if (!declared.includes(target)) {
      // Another replica has brought the mount into the service, and this one must go on with its files after a rollback.
      if (hidden) await copyFiles(volumes, hidden, source, signal);
      continue;
    }
    if (hidden) throw refuse(target, `would hide the files that ${outer.source} has there`);
    for (const left of abandoned) {
      const isSameImage = splitMark(left.target)[0] === splitMark(target)[0];
      if (!isSameImage || !(await hasOwnFiles(volumes, left, signal))) continue;
      const carry = isKeptMount(left)
        ? `first mount a new volume at ${splitMark(left.target)[1]} with that image, which gets the files, and then change its path with the image`
        : `mount ${left.source} where this image expects them`;
      const effect = `would replace ${left.target}, whose files are in ${left.source}`;
      throw refuse(target, effect, `; to take them along, ${carry}`);
    }
  }
}

async function hasOwnFiles(
  volumes: LocalVolumes,
  mount: Mount,
  signal: AbortSignal,
): Promise<boolean> {
  const path = hostPathOf(mount);
  if (isDataPath(path)) return await hasFiles(volumes.disk, path).catch(() => false);
  for (const name of listSources(mount)) if (await volumes.hasData(name, signal)) return true;
  return false;
}

/** A volume may be about to get the files of an anonymous one. */
function listSources(mount: Mount): readonly string[] {
  return isLocalVolume(mount) ? [mount.source, takenOverBy(mount) ?? []].flat() : [];
}

/** Returns the nearest mount around this one, if it is data. */
function findOuterMount(task: Task, inner: Mount): Mount | undefined {
  const [outer] = (task.spec.container?.mounts ?? [])
    .filter((it) => it !== inner && isWithin(inner.target, pathKeyOf(it.target)))
    .sort((left, right) => pathKeyOf(right.target).length - pathKeyOf(left.target).length);
  return outer && !outer.readonly && !isScratch(task, outer) ? outer : undefined;
}

async function findHidden(
  volumes: LocalVolumes,
  outer: Mount,
  inner: Mount,
  signal: AbortSignal,
): Promise<DataPlace | undefined> {
  const root = await locateFiles(volumes, outer, signal);
  if (root === undefined) return undefined;
  const below = inner.target.slice(pathKeyOf(outer.target).length);
  const subpath = join(outer.volumeOptions?.subpath ?? "", below);
  return await locateSubpath(volumes.disk, root, subpath).catch((error: NodeJS.ErrnoException) => {
    if (error instanceof VolumeError || ["ENOENT", "ENOTDIR"].includes(error.code ?? ""))
      return undefined;
    throw error;
  });
}

/** A blank volume has only the image's files. */
export async function locateFiles(
  { markers }: LocalVolumes,
  mount: Mount,
  signal: AbortSignal,
): Promise<string | undefined> {
  if (isDataPath(hostPathOf(mount))) return hostPathOf(mount);
  for (const name of listSources(mount)) {
    const { directory, marker } = await markers.find(name, signal);
    if (marker.state !== "blank") return directory;
  }
  return undefined;
}

function refuse(target: string, effect: string, carry = ""): ExecutorError {
  const [, path] = splitMark(target);
  const keep = "to keep them, use an image without that VOLUME, such as the previous one";
  const mark = `if its files are disposable, add ${path}=scratch to the label ${mountRolesPolicy.label}`;
  return new ExecutorError(
    "rejected",
    `${wireTexts.displacesFiles.format(target)}, and ${effect}; ${keep}${carry}; to go on without them, mount a volume at ${path} ('--volume ${path}', or under 'volumes:') or, ${mark}`,
  );
}
