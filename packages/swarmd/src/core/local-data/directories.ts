// Keeps tasks with the host directories that they have had.
import type { Annotations, Mount, Node, Task } from "@swarmkit/proto/types";
import {
  type DirectoryRecord,
  directoryRecords,
  findHomeOf,
  findHost,
  type HostName,
  homeRecords,
  hostPathOf,
  isDataPath,
  reachesPath,
  type StackHome,
  toHostName,
} from "@swarmkit/spec/directories";
import type { VolumeUser } from "@swarmkit/spec/local-data";
import { isScratchPath } from "@swarmkit/spec/local-data-operations";
import { splitMark } from "@swarmkit/spec/pods";
import { escapeKey } from "@swarmkit/spec/records";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { stackOf } from "@swarmkit/spec/stack";
import { findRecord, listRecords, putRecord } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { listRecordsOn } from "./volume-copies.ts";

type User = VolumeUser & Partial<Pick<Task, "nodeId">>;

/** A cron run or a hook stands for its owner. */
function findAnnotations(view: ReadView, { serviceAnnotations: annotations }: User): Annotations {
  return view.get("service", ownerIdOf({ annotations }) ?? "")?.spec.annotations ?? annotations;
}

function findOwner(view: ReadView, user: User): Pick<DirectoryRecord, "service" | "stack"> {
  const annotations = findAnnotations(view, user);
  return { service: annotations.name, stack: stackOf({ spec: { annotations } }) ?? "" };
}

export function findStackHome(view: ReadView, user: User): StackHome | undefined {
  return findHomeOf(view, { annotations: findAnnotations(view, user), task: user.spec });
}

/** Returns the mounts of the host paths that hold data or the project's files. */
export function listDirectoryMounts(view: ReadView, user: User): readonly Mount[] {
  const mounts = user.spec.container?.mounts.filter((it) => isDataPath(hostPathOf(it))) ?? [];
  return mounts
    .filter((it) => !isScratchPath(hostPathOf(it)) || isProjectPath(view, user, hostPathOf(it)))
    .filter((it) => !it.readonly || findStackHome(view, user)?.paths.includes(hostPathOf(it)));
}

export function isProjectPath(view: ReadView, user: User, path: string): boolean {
  const home = findRecord(view, homeRecords, findOwner(view, user).stack);
  return home?.relativePaths.includes(path) === true;
}

export function toPathPrefix(path: string): string {
  return `${escapeKey(path)}:`;
}

/** A global task's node stands in for its slot. The tasks of other jobs use the first slot's directories. */
function toKey(view: ReadView, user: User, path: string): string {
  const isJob = view.get("service", user.serviceId)?.spec.replicatedJob !== undefined;
  return `${toPathPrefix(path)}${findOwner(view, user).service}.${isJob ? 1 : user.slot || user.nodeId}`;
}

/** A renamed service takes over from the removed one. */
export function findDirectory(
  view: ReadView,
  user: User,
  path: string,
): DirectoryRecord | undefined {
  const own = findRecord(view, directoryRecords, toKey(view, user, path));
  const { stack } = findOwner(view, user);
  if (own !== undefined || user.slot !== 1 || stack === "") return own;
  return [...listRecords(view, directoryRecords, toPathPrefix(path)).values()].find(
    (it) => it.stack === stack && isLeftOver(view, it),
  );
}

export function isLeftOver(view: ReadView, { service }: DirectoryRecord): boolean {
  return view.find("service", { by: "name", name: service }).length === 0;
}

export function findNodeOf(view: ReadView, host: HostName): Node | undefined {
  return view.get("node", host.nodeId) ?? findHost(view.find("node", { by: "all" }), host);
}

/** Returns the host on which the task's directories are. */
export function locateDirectories(view: ReadView, user: User): HostName | undefined {
  const host =
    findStackHome(view, user) ??
    listDirectoryMounts(view, user).flatMap(
      (it) => findDirectory(view, user, hostPathOf(it)) ?? [],
    )[0];
  const node = host && findNodeOf(view, host);
  return node === undefined ? host : toHostName(node);
}

export function findDirectoryNode(view: ReadView, user: User): Node | undefined {
  return view.get("node", locateDirectories(view, user)?.nodeId ?? "");
}

export function mountsPath({ spec }: User, path: string): boolean {
  return (spec.container?.mounts ?? []).some((it) =>
    reachesPath(hostPathOf(it), !it.readonly, path),
  );
}

export function recordDirectories(tx: WriteTransaction, user: User, nodeId: string): void {
  const node = tx.get("node", nodeId);
  if (node === undefined) return;
  const isRun = ownerIdOf({ annotations: user.serviceAnnotations }) !== undefined;
  for (const mount of listDirectoryMounts(tx, user)) {
    const path = hostPathOf(mount);
    const key = toKey(tx, user, path);
    const old = findRecord(tx, directoryRecords, key);
    // A hook does not decide where its owner's data is.
    if (isRun && old !== undefined) continue;
    putRecord(tx, directoryRecords, key, {
      isFile: false,
      ...old,
      ...toHostName(node),
      ...findOwner(tx, user),
      path,
      target: splitMark(mount.target)[1],
      isWritable: !mount.readonly || old?.isWritable === true,
    });
  }
}

/**
 * Returns the task as its node must see it: the engine may not create a directory that the slot or the node has had.
 * Every agent obeys this, and the stored task still equals its service's spec.
 */
export function forbidNewDirectories(view: ReadView, task: Task): Task {
  const { container } = task.spec;
  if (!container?.mounts.some((it) => it.bindOptions?.createmountpoint)) return task;
  const { stack } = findOwner(view, task);
  const known = listRecordsOn(view, directoryRecords, task.nodeId);
  const isShared = findStackHome(view, task) !== undefined;
  const hasExisted = (path: string): boolean =>
    findDirectory(view, task, path) !== undefined ||
    (isShared ? [...listRecords(view, directoryRecords, toPathPrefix(path)).values()] : known).some(
      (it) => it.path === path && it.stack === stack,
    );
  const mounts = container.mounts.map((mount) =>
    mount.bindOptions && hasExisted(mount.source)
      ? { ...mount, bindOptions: { ...mount.bindOptions, createmountpoint: false } }
      : mount,
  );
  return { ...task, spec: { ...task.spec, container: { ...container, mounts } } };
}
