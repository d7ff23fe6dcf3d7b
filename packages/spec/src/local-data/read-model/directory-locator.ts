// Reads on which host a task has had its directories.

import type { Annotations, Mount, Node, Resource, Task } from "@swarmkit/proto/types";
import { escapeKey } from "../../records/record-kind.ts";
import { ownerIdOf } from "../../releases/runs.ts";
import { isGlobal } from "../../service-mode.ts";
import { stackOf } from "../../stack/labels.ts";
import {
  cacheByIdentity,
  findRecord,
  findResources,
  listRecords,
  type SwarmState,
} from "../../swarm-state.ts";
import {
  type DirectoryRecord,
  directoryRecords,
  findHome,
  findHomeOf,
  findHost,
  fitsOnOneNode,
  type HostName,
  hostPathOf,
  isDataPath,
  isOnOwnDisk,
  listLaterRivals,
  type StackHome,
  toHostName,
} from "../directories.ts";
import { isScratchPath } from "../local-volumes.ts";
import { findLabels, protectsData, protectsPlace } from "../protection.ts";
import type { VolumeUser } from "../volume-mounts.ts";

type KeyedDirectory = readonly [string, DirectoryRecord];

export type DirectoryUser = VolumeUser & Partial<Pick<Task, "nodeId">>;

/** A cron run or a hook stands for its owner. */
function findAnnotations(
  state: SwarmState,
  { serviceAnnotations: annotations }: DirectoryUser,
): Annotations {
  return state.get("service", ownerIdOf({ annotations }) ?? "")?.spec.annotations ?? annotations;
}

export function findServiceAndStack(
  state: SwarmState,
  user: DirectoryUser,
): Pick<DirectoryRecord, "service" | "stack"> {
  const annotations = findAnnotations(state, user);
  return { service: annotations.name, stack: stackOf({ spec: { annotations } }) ?? "" };
}

export function findStackHome(state: SwarmState, user: DirectoryUser): StackHome | undefined {
  return findHomeOf(state, { annotations: findAnnotations(state, user), task: user.spec });
}

/** Returns the mounts of the host paths that hold data, the project's files, or files that a protected replica or global task reads. */
export function listDirectoryMounts(state: SwarmState, user: DirectoryUser): readonly Mount[] {
  if (!user.spec.container?.mounts.length) return [];
  const mounts = user.spec.container.mounts.filter((it) => isDataPath(hostPathOf(it)));
  const spec = state.get("service", user.serviceId)?.spec;
  const isLasting = user.slot > 0 || (spec !== undefined && isGlobal(spec));
  const isRecorded = (read: Mount): boolean =>
    findStackHome(state, user)?.paths.includes(hostPathOf(read)) ||
    (isLasting && protectsPlace(state, findLabels(state, user)));
  return mounts
    .filter((it) => !isTemporaryPath(state, user, hostPathOf(it)))
    .filter((it) => !it.readonly || isRecorded(it));
}

export function isProjectPath(state: SwarmState, user: DirectoryUser, path: string): boolean {
  const home = findHome(state, findServiceAndStack(state, user).stack);
  return home?.relativePaths.includes(path) === true;
}

/** Whether the path is scratch space without a mark. A project's own directory never is. */
export function isTemporaryPath(state: SwarmState, user: DirectoryUser, path: string): boolean {
  // Most paths need no look at the state.
  if (!isScratchPath(path, false) || isProjectPath(state, user, path)) return false;
  return isScratchPath(path, protectsData(state, findLabels(state, user)));
}

export function toPathPrefix(path: string): string {
  return `${escapeKey(path)}:`;
}

/** A global task's node stands in for its slot. The tasks of other jobs use the first slot's directories. */
export function toKey(state: SwarmState, user: DirectoryUser, path: string): string {
  const isJob = state.get("service", user.serviceId)?.spec.replicatedJob !== undefined;
  return `${toPathPrefix(path)}${findServiceAndStack(state, user).service}.${isJob ? 1 : user.slot || user.nodeId}`;
}

/** Returns the records of all slots that have had the path. Without one, returns those of every path. */
export function listDirectories(state: SwarmState, path?: string): readonly DirectoryRecord[] {
  const records = listRecords(
    state,
    directoryRecords,
    path === undefined ? "" : toPathPrefix(path),
  );
  return [...records.values()].filter((it) => it.path === (path ?? it.path));
}

/** Returns one record for each host and path that a task has written to, including the copies that the data has left, and rivals. */
export function listDirectoryCopies(state: SwarmState): readonly DirectoryRecord[] {
  const written = listDirectories(state).filter((it) => it.isWritable);
  const left = written.flatMap((it) =>
    [...it.formerHostnames, ...listLaterRivals(it)].map((hostname) => ({
      ...it,
      hostname,
      nodeId: hostname,
    })),
  );
  return [
    ...new Map([...left, ...written].map((it) => [`${it.hostname}:${it.path}`, it])).values(),
  ];
}

/** Returns the stored record of a slot that has left the host's copy of the path. */
export function findDirectoryResource(
  state: SwarmState,
  { hostname, path }: DirectoryRecord,
): Resource | undefined {
  return findResources(state, directoryRecords, toPathPrefix(path)).find((it) =>
    directoryRecords.read(it).formerHostnames.includes(hostname),
  );
}

/** Returns the stored record of a global task that has written files to the host's own copy of the path. */
export function findGlobalResource(
  state: SwarmState,
  { nodeId, path }: DirectoryRecord,
): Resource | undefined {
  return findResources(state, directoryRecords, toPathPrefix(path)).find((resource) => {
    const record = directoryRecords.read(resource);
    return record.nodeId === nodeId && isPerNodeCopy([resource.annotations.name, record]);
  });
}

export function listOfPath(state: SwarmState, path: string): [string, DirectoryRecord][] {
  const records = [...listRecords(state, directoryRecords, toPathPrefix(path))];
  return records.filter(([, it]) => it.path === path);
}

export function listOfStack(
  state: SwarmState,
  user: DirectoryUser,
  path: string,
): [string, DirectoryRecord][] {
  const { stack } = findServiceAndStack(state, user);
  return listOfPath(state, path).filter(([, it]) => it.stack === stack);
}

/** A renamed service takes over from the removed one, and a new replica follows a project's directory that has moved. */
export function findDirectory(
  state: SwarmState,
  user: DirectoryUser,
  path: string,
): DirectoryRecord | undefined {
  const own = findRecord(state, directoryRecords, toKey(state, user, path));
  const { stack } = findServiceAndStack(state, user);
  if (own !== undefined || user.slot === 0 || stack === "") return own;
  const ofStack = listOfStack(state, user, path);
  // Only a protected replica is asked for a choice, so any other follows one of the copies.
  const all = protectsPlace(state, findLabels(state, user)) ? omitPerNodeCopies(ofStack) : ofStack;
  const written = all.filter(([, it]) => it.isWritable);
  const left = (written.length > 0 ? written : all).filter(([, it]) => isLeftOver(state, it));
  const canFollow = fitsOnOneNode(state.get("service", user.serviceId)?.spec ?? {});
  const moved = written.find(([, it]) => it.formerHostnames.length > 0);
  const found =
    left.find(([key]) => key.endsWith(`.${user.slot}`)) ??
    left.find(() => user.slot === 1) ??
    (canFollow && isProjectPath(state, user, path) ? moved : undefined);
  return found?.[1];
}

function isOfGlobalTask([key, { nodeId }]: KeyedDirectory): boolean {
  return key.endsWith(`.${nodeId}`);
}

function isPerNodeCopy(entry: KeyedDirectory): boolean {
  return isOfGlobalTask(entry) && entry[1].isWritable && isOnOwnDisk(entry[1]);
}

/** A replica continues with a global service's directory only if no other node has separate files of that service. */
export function omitPerNodeCopies(all: readonly KeyedDirectory[]): readonly KeyedDirectory[] {
  const byService = Map.groupBy(all.filter(isPerNodeCopy), ([, { service }]) => service);
  return all.filter((it) => !isOfGlobalTask(it) || (byService.get(it[1].service)?.length ?? 0) < 2);
}

export function isLeftOver(state: SwarmState, { service }: DirectoryRecord): boolean {
  return state.find("service", { by: "name", name: service }).length === 0;
}

export function findNodeOf(state: SwarmState, host: HostName): Node | undefined {
  return state.get("node", host.nodeId) ?? findHost(state.find("node", { by: "all" }), host);
}

/** Returns the host on which the task's directories are. */
export function locateDirectories(state: SwarmState, user: DirectoryUser): HostName | undefined {
  const host = findStackHome(state, user) ?? findDecidingDirectory(state, user);
  const node = host && findNodeOf(state, host);
  return node === undefined ? host : toHostName(node);
}

/** Paths that were mounted at different times can be on different hosts. The one that only its own host has decides. */
function findDecidingDirectory(
  state: SwarmState,
  user: DirectoryUser,
): DirectoryRecord | undefined {
  if (!user.spec.container?.mounts.length) return undefined;
  const all = listDirectoryMounts(state, user).flatMap(
    (it) => findDirectory(state, user, hostPathOf(it)) ?? [],
  );
  const local = all.filter(isOnOwnDisk);
  return local.find(({ path }) => isProjectPath(state, user, path)) ?? local[0] ?? all[0];
}

export function findDirectoryNode(state: SwarmState, user: DirectoryUser): Node | undefined {
  return state.get("node", locateDirectories(state, user)?.nodeId ?? "");
}

/** Whether the node's host has reported that the path is on its own disk, even before it rejoined. */
export function isOnDiskOf(state: SwarmState, path: string, nodeId: string): boolean {
  const { byHostname, byNodeId } = groupLocal(
    findResources(state, directoryRecords, toPathPrefix(path)),
  );
  if (byNodeId.has(nodeId)) return true;
  const namesakes = byHostname.get(state.get("node", nodeId)?.description?.hostname ?? "") ?? [];
  return namesakes.some((it) => findNodeOf(state, it)?.id === nodeId);
}

const groupLocal = cacheByIdentity((resources: readonly Resource[]) => {
  const local = resources
    .map(directoryRecords.read)
    .filter((it) => isOnOwnDisk(it) || it.localOn === it.hostname);
  return {
    byHostname: Map.groupBy(local, ({ hostname }) => hostname),
    byNodeId: Map.groupBy(local, ({ nodeId }) => nodeId),
  };
});
