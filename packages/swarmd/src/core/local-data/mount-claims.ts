// A directory has no identity until it has files, so until then only its mount point tells it from the one below its disk.

import type { Task } from "@swarmkit/proto/types";
import {
  findDirectory,
  findLabels,
  findNodeOf,
  listDirectoryMounts,
  protectsData,
  roleOf,
} from "@swarmkit/spec/data-model";
import { hostPathOf } from "@swarmkit/spec/directories";
import { taskMarkers } from "@swarmkit/spec/labels";
import type { ReadView } from "../store/types.ts";

/** Returns the task with the mount points that its node must have, or the same object. */
export function claimMounts(view: ReadView, task: Task): Task {
  if (!task.spec.container?.mounts.some(hostPathOf)) return task;
  const claims = listDirectoryMounts(view, task).flatMap((mount) => {
    const record = findDirectory(view, task, hostPathOf(mount));
    if (!record?.emptyMountPoint || findNodeOf(view, record)?.id !== task.nodeId) return [];
    const labeled = findLabels(view, task);
    const isData = !mount.readonly && roleOf(labeled, mount) !== "scratch";
    return isData && protectsData(view, labeled) ? [[record.path, record.emptyMountPoint]] : [];
  });
  if (claims.length === 0) return task;
  const labels = {
    ...task.annotations.labels,
    [taskMarkers.mountClaims]: JSON.stringify(Object.fromEntries(claims)),
  };
  return { ...task, annotations: { ...task.annotations, labels } };
}
