// Keeps tasks with the host directories that they have had.
import type { Annotations, Message, Mount, Node, Resource, Task } from "@swarmkit/proto/types";
import { isWanted, meetsConstraints } from "@swarmkit/spec";
import { type AdmittedChange, readIntent } from "@swarmkit/spec/admission";
import {
  type DirectoryRecord,
  declinesStickyVolumes,
  directoryRecords,
  findHomeOf,
  findHost,
  fitsOnOneNode,
  type HostName,
  homeRecords,
  hostPathOf,
  isDataPath,
  isOnOwnDisk,
  reachesPath,
  type StackHome,
  toHostName,
  withConfirmedCopies,
} from "@swarmkit/spec/directories";
import { isFenced } from "@swarmkit/spec/fencing";
import { taskMarkers } from "@swarmkit/spec/labels";
import {
  isMoveOver,
  isWritableBind,
  listVolumeMounts,
  localVolumesOf,
  moveRecords,
  slotKey,
  slotOfService,
  type VolumeUser,
} from "@swarmkit/spec/local-data";
import { isScratchPath } from "@swarmkit/spec/local-data-operations";
import { splitMark } from "@swarmkit/spec/pods";
import { escapeKey } from "@swarmkit/spec/records";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { stackOf } from "@swarmkit/spec/stack";
import { cacheByIdentity, findResources, keyOf } from "@swarmkit/spec/swarm-state";
import { hasStarted } from "../model/start-failure.ts";
import type { ReadView, StoreEvent, WriteTransaction } from "../store/types.ts";
import { changeRecord, findRecord, listRecords, putRecord } from "./records.ts";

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

function toPathPrefix(path: string): string {
  return `${escapeKey(path)}:`;
}

/** A global task's node stands in for its slot. The tasks of other jobs use the first slot's directories. */
function toKey(view: ReadView, user: User, path: string): string {
  const isJob = view.get("service", user.serviceId)?.spec.replicatedJob !== undefined;
  return `${toPathPrefix(path)}${findOwner(view, user).service}.${isJob ? 1 : user.slot || user.nodeId}`;
}

function listOfStack(view: ReadView, user: User, path: string): [string, DirectoryRecord][] {
  const { stack } = findOwner(view, user);
  const records = [...listRecords(view, directoryRecords, toPathPrefix(path))];
  return records.filter(([, it]) => it.path === path && it.stack === stack);
}

/** A renamed service takes over from the removed one, and a new replica follows a project's directory that has moved. */
export function findDirectory(
  view: ReadView,
  user: User,
  path: string,
): DirectoryRecord | undefined {
  const own = findRecord(view, directoryRecords, toKey(view, user, path));
  const { stack } = findOwner(view, user);
  if (own !== undefined || user.slot === 0 || stack === "") return own;
  const all = listOfStack(view, user, path);
  const written = all.filter(([, it]) => it.isWritable);
  const left = (written.length > 0 ? written : all).filter(([, it]) => isLeftOver(view, it));
  const canFollow = fitsOnOneNode(view.get("service", user.serviceId)?.spec ?? {});
  const moved = written.find(([, it]) => it.formerHostnames.length > 0);
  const found =
    left.find(([key]) => key.endsWith(`.${user.slot}`)) ??
    left.find(() => user.slot === 1) ??
    (canFollow && isProjectPath(view, user, path) ? moved : undefined);
  return found?.[1];
}

const noCopies: ReadonlyMap<string, DirectoryRecord> = new Map();

/** Maps each host whose copy of a project's directory is outdated for the task to the record that says so. */
export function findOutdatedCopies(
  view: ReadView,
  task: Task,
): ReadonlyMap<string, DirectoryRecord> {
  if (!task.spec.container?.mounts.length) return noCopies;
  const outdated = new Map<string, DirectoryRecord>();
  const paths = listProjectPaths(view, task).filter((it) => hasMoved(view, it));
  // Only a deployment chooses the home, and it has checked that copy.
  if (paths.length === 0 || findStackHome(view, task) || movesWithoutData(view, task))
    return outdated;
  for (const path of paths) {
    const own = findDirectory(view, task, path);
    const written = listOfStack(view, task, path).flatMap(([, it]) => (it.isWritable ? it : []));
    const readOn = listReaderHosts(view, task, path);
    // A copy that another slot still has is outdated only for the slots that have left it.
    for (const record of written)
      for (const host of record.formerHostnames.filter((it) => !readOn.includes(it)))
        if (own?.formerHostnames.includes(host) || written.every((it) => it.hostname !== host))
          outdated.set(host, record);
  }
  return outdated;
}

/** A reader cannot make the copies diverge, so it may stay where it has run. Failed starts can fill its history. */
function listReaderHosts(view: ReadView, task: Task, path: string): readonly string[] {
  const isReader = ({ spec }: Task): boolean => {
    const mounts = spec.container?.mounts.filter((it) => hostPathOf(it) === path) ?? [];
    return mounts.length > 0 && mounts.every((it) => it.readonly);
  };
  if (!isReader(task)) return [];
  return view
    .find("task", { by: "service", serviceId: task.serviceId })
    .filter((it) => isReader(it) && (hasStarted(it) || it.status.state === "REJECTED"))
    .flatMap(({ nodeId }) => view.get("node", nodeId)?.description?.hostname ?? []);
}

function hasMoved(view: ReadView, path: string): boolean {
  return view.find("resource", { by: "moved-path", path }).length > 0;
}

export function affectsOutdatedCopies(view: ReadView, event: StoreEvent): boolean {
  if (event.table !== "resource" || event.object.kind !== directoryRecords.kind) return false;
  const old = directoryRecords.read(event.kind === "update" ? event.old : event.object);
  return old.formerHostnames.length > 0 || hasMoved(view, old.path);
}

/** A client that accepts the finding has confirmed the copies that the service can reach. */
export function confirmCopies(
  tx: WriteTransaction,
  change: AdmittedChange,
  request: Message,
): void {
  const spec = (change.createService ?? change.updateService ?? change.stageService)?.spec;
  if (!spec || !readIntent(request)?.acceptedCodes.includes("outdated-directory")) return;
  const user = slotOfService({ id: "", spec }, 1);
  const nodes = tx.find("node", { by: "all" }).filter((it) => meetsConstraints(spec.task, it));
  for (const [key, it] of listProjectPaths(tx, user).flatMap((path) => listOfStack(tx, user, path)))
    if (!findHost(nodes, it)) putRecord(tx, directoryRecords, key, withConfirmedCopies(it, nodes));
}

function listProjectPaths(view: ReadView, user: User): readonly string[] {
  const paths = user.spec.container?.mounts.map(hostPathOf) ?? [];
  return paths.filter((path) => path !== "" && isProjectPath(view, user, path));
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

/**
 * Whether no node is worth a wait: the task is fenced or declines sticky volumes, and all of its data is known to be on
 * shared storage.
 */
export function failsOver(view: ReadView, task: Task): boolean {
  const mayLeave = isFenced(task) || declinesStickyVolumes(task.serviceAnnotations);
  if (!mayLeave || findStackHome(view, task) !== undefined) return false;
  if (localVolumesOf(task.spec).length > 0 || listVolumeMounts(task).length > 0) return false;
  // A templated path has no record.
  const binds = (task.spec.container?.mounts ?? []).filter(isWritableBind);
  return [...listDirectoryMounts(view, task), ...binds.filter((it) => !isScratchPath(it.source))]
    .map((it) => findDirectory(view, task, hostPathOf(it)))
    .every((it) => it !== undefined && it.identity !== "" && !isOnOwnDisk(it));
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
    const last = mount.readonly ? old : findDirectory(tx, user, path);
    // A hook does not decide where its owner's data is.
    if (isRun && old !== undefined) continue;
    if (last !== undefined && last.nodeId !== nodeId && !mount.readonly)
      moveIdleRecords(tx, user, last, toHostName(node));
    putRecord(tx, directoryRecords, key, {
      isFile: false,
      ...old,
      ...describeMove(last, toHostName(node)),
      ...toHostName(node),
      ...findOwner(tx, user),
      path,
      target: splitMark(mount.target)[1],
      isWritable: !mount.readonly || old?.isWritable === true,
    });
  }
}

/** A former name or replica that returns must not lead back to the copy that the stack has left. */
function moveIdleRecords(
  tx: WriteTransaction,
  user: User,
  last: DirectoryRecord,
  host: HostName,
): void {
  if (!isProjectPath(tx, user, last.path)) return;
  const tasks = tx.find("task", { by: "service", serviceId: user.serviceId }).filter(isWanted);
  const active = new Set(tasks.map((it) => toKey(tx, it, last.path)));
  const { service } = findOwner(tx, user);
  for (const [key, it] of listOfStack(tx, user, last.path)) {
    const isIdle = it.service === service ? !active.has(key) : isLeftOver(tx, it);
    if (isIdle && it.nodeId === last.nodeId)
      changeRecord(tx, directoryRecords, key, { ...describeMove(it, host), ...host });
  }
}

/** A task that has started on another node has been admitted to that node's directory, whose identity is yet to be reported. */
function describeMove(
  old: DirectoryRecord | undefined,
  { hostname }: HostName,
): Pick<DirectoryRecord, "identity" | "formerHostnames"> {
  if (old === undefined) return { identity: "", formerHostnames: [] };
  if (old.hostname === hostname) return old;
  const others = old.formerHostnames.filter((it) => it !== hostname);
  return { identity: "", formerHostnames: isOnOwnDisk(old) ? [...others, old.hostname] : others };
}

const groupByNode = cacheByIdentity((resources: readonly Resource[]) =>
  Map.groupBy(resources, (it) => directoryRecords.read(it).nodeId),
);

/** Stores a node's report, up to `countMax` changes. Returns whether there were any. */
export function recordIdentities(
  tx: WriteTransaction,
  nodeId: string,
  identities: Readonly<Record<string, string>>,
  countMax: number,
): boolean {
  const changes = Object.entries(identities).flatMap(([path, identity]) =>
    (groupByNode(findResources(tx, directoryRecords, toPathPrefix(path))).get(nodeId) ?? [])
      .filter((it) => directoryRecords.read(it).identity !== identity)
      .map((it) => ({ key: keyOf(directoryRecords, it), identity })),
  );
  for (const { key, identity } of changes.slice(0, countMax))
    changeRecord(tx, directoryRecords, key, { identity });
  return changes.length > 0;
}

/** Changes the records of all slots that have had the path. */
export function changeDirectories(
  tx: WriteTransaction,
  path: string,
  changes: Partial<DirectoryRecord>,
): void {
  for (const key of listRecords(tx, directoryRecords, toPathPrefix(path)).keys())
    changeRecord(tx, directoryRecords, key, changes);
}

/** A slot that is new to a path joins its stack's other users: those on its node, or else those of its home. */
function findExpected(view: ReadView, task: Task, path: string): DirectoryRecord | undefined {
  const own = findDirectory(view, task, path);
  if (own !== undefined) return own;
  const others = listOfStack(view, task, path).map(([, it]) => it);
  return others.find((it) => it.nodeId === task.nodeId) ?? (findStackHome(view, task) && others[0]);
}

/**
 * Returns the task as its node must see it; the stored task still equals its service's spec. The engine may not create a
 * directory that the slot or the node has had, which every agent obeys. The claims let the node reject an empty stand-in.
 */
export function guardDirectories(view: ReadView, task: Task): Task {
  const { container } = task.spec;
  if (!container?.mounts.some(hostPathOf)) return task;
  const mounts = container.mounts.map((mount) =>
    mount.bindOptions?.createmountpoint && findExpected(view, task, mount.source)
      ? { ...mount, bindOptions: { ...mount.bindOptions, createmountpoint: false } }
      : mount,
  );
  const spec = { ...task.spec, container: { ...container, mounts } };
  const claims = listDirectoryMounts(view, task)
    .map(hostPathOf)
    .map((path) => [path, findExpected(view, task, path)?.identity])
    .filter(([, identity]) => identity);
  if (claims.length === 0 || movesWithoutData(view, task)) return { ...task, spec };
  const text = JSON.stringify(Object.fromEntries(claims));
  const labels = { ...task.annotations.labels, [taskMarkers.directoryClaims]: text };
  return { ...task, spec, annotations: { ...task.annotations, labels } };
}

function movesWithoutData(view: ReadView, { serviceAnnotations, slot }: Task): boolean {
  const move = findRecord(view, moveRecords, slotKey(serviceAnnotations.name, slot));
  return move !== undefined && !isMoveOver(move) && move.skipsCopy && !move.isDrain;
}
