// Says where a directory must be mounted from, in the two cases in which its identity does not tell it from another one: it has
// no files yet, or it is on a share, whose identity is only the type of the file system.

import type { Task } from "@swarmkit/proto/types";
import {
  findDirectory,
  findLabels,
  findNodeOf,
  findStackHome,
  listDirectoryMounts,
  protectsData,
  roleOf,
} from "@swarmkit/spec/data-model";
import { hostPathOf, isOnShare } from "@swarmkit/spec/directories";
import { taskMarkers } from "@swarmkit/spec/labels";
import { isMoveOver, moveRecords, slotKey } from "@swarmkit/spec/local-data";
import { findRecord } from "../records/records.ts";
import type { ReadView } from "../store/types.ts";
import { findExpected } from "./directories.ts";

/** Returns the task with the mount points and exports that its node must have, or the same object. */
export function claimMounts(view: ReadView, task: Task): Task {
  if (!task.spec.container?.mounts.some(hostPathOf)) return task;
  const labeled = findLabels(view, task);
  if (!protectsData(view, labeled)) return task;
  const claims = listDirectoryMounts(view, task).flatMap((mount) => {
    if (mount.readonly || roleOf(labeled, mount) === "scratch") return [];
    const path = hostPathOf(mount);
    const claim = findEmptyMountPoint(view, task, path) || findExport(view, task, path);
    return claim ? [[path, claim]] : [];
  });
  if (claims.length === 0) return task;
  const labels = {
    ...task.annotations.labels,
    [taskMarkers.mountClaims]: JSON.stringify(Object.fromEntries(claims)),
  };
  return { ...task, annotations: { ...task.annotations, labels } };
}

function findEmptyMountPoint(view: ReadView, task: Task, path: string): string | undefined {
  const record = findDirectory(view, task, path);
  return record && findNodeOf(view, record)?.id === task.nodeId
    ? record.emptyMountPoint
    : undefined;
}

function findExport(view: ReadView, task: Task, path: string): string | undefined {
  const record = findExpected(view, task, path);
  if (!record || !isOnShare(record) || findNodeOf(view, record)?.id === task.nodeId)
    return undefined;
  const move = findRecord(view, moveRecords, slotKey(task.serviceAnnotations.name, task.slot));
  // The target of a move and a stack's new home have been compared with the share.
  const isMoved = move !== undefined && !isMoveOver(move) && !move.isDrain;
  return isMoved || findStackHome(view, task)?.paths.includes(path) ? undefined : record.exportPath;
}
