// Records the host directories that tasks have had, and keeps the tasks with them.

import type { Message, Mount, Service, Task } from "@swarmkit/proto/types";
import { isEqual, isGlobal, isWanted, meetsConstraints } from "@swarmkit/spec";
import { type AdmittedChange, readIntent } from "@swarmkit/spec/admission";
import {
  type Binding,
  bindingsOf,
  type Copy,
  copyOn,
  type DirectoryUser,
  findDirectory,
  findLabels,
  findNodeOf,
  findOutdatedHosts,
  findServiceAndStack,
  findStackHome,
  isLeftOver,
  isProjectPath,
  judgePaths,
  listDirectories,
  listDirectoryMounts,
  listOfStack,
  listPathPeers,
  listPathUsers,
  type OldCopy,
  overlaps,
  type PathVerdict,
  protectsData,
  protectsPlace,
  roleOf,
  surveyRecords,
  toKey,
  toPathPrefix,
  userOfSlot,
} from "@swarmkit/spec/data-model";
import {
  type DirectoryRecord,
  directoryRecords,
  explainOtherDirectory,
  findHome,
  findHost,
  type HostName,
  homeRecords,
  hostPathOf,
  isOfFile,
  isOnOwnDisk,
  isOnShare,
  isOtherDirectory,
  isWithin,
  leaveShare,
  toHostName,
  unknownDirectory,
  usesHome,
  withConfirmedCopies,
} from "@swarmkit/spec/directories";
import { taskMarkers } from "@swarmkit/spec/labels";
import {
  hasStarted,
  isMoveOver,
  moveMarkerOf,
  moveRecords,
  slotKey,
  slotOfService,
} from "@swarmkit/spec/local-data";
import { splitMark } from "@swarmkit/spec/pods";
import { escapeKey } from "@swarmkit/spec/records";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { stackOf } from "@swarmkit/spec/stack";
import {
  changedKey,
  changeRecord,
  findRecord,
  listRecords,
  putRecord,
  removeRecord,
} from "../records/records.ts";
import { changesPerTransactionMax } from "../store/limits.ts";
import type { Batch, ReadView, StoreEvent, WriteTransaction } from "../store/types.ts";

/** Returns one outdated directory of the project for each host on which the task must therefore not start. */
export function listOutdatedDirectories(view: ReadView, task: Task): readonly OldCopy[] {
  const paths = listProjectPaths(view, task).filter((it) => hasMoved(view, it));
  // Only a deployment chooses the home, and it has checked that copy.
  if (paths.length === 0 || findStackHome(view, task) || movesWithoutData(view, task)) return [];
  const { stack } = findServiceAndStack(view, task);
  const outdated = paths.flatMap((path) => {
    const readOn = listReaderHosts(view, task, path);
    return [...findOutdatedHosts(view, path, stack, findDirectory(view, task, path))]
      .filter(([hostname]) => !readOn.includes(hostname))
      .map(([hostname, successor]) => ({ name: path, hostname, successor }));
  });
  return [...new Map(outdated.map((it) => [it.hostname, it])).values()];
}

/** A reader cannot make the copies diverge, so it may stay on any host that its task history shows, even with a rejection. */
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

/** A move without a copy takes whatever its target has. The task that it replaces goes on waiting. */
export function listPathVerdicts(view: ReadView, task: Task): readonly PathVerdict[] {
  const verdicts = judgePaths(view, task);
  const isMoved = verdicts.length > 0 && moveMarkerOf(task) === "planned";
  return isMoved && movesWithoutData(view, task) ? [] : verdicts;
}

function hasMoved(view: ReadView, path: string): boolean {
  return view.find("resource", { by: "moved-path", path }).length > 0;
}

export function affectsDirectoryFilters(view: ReadView, event: StoreEvent): boolean {
  if (changedKey(event, surveyRecords) !== undefined) return true;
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

function listProjectPaths(view: ReadView, user: DirectoryUser): readonly string[] {
  const paths = user.spec.container?.mounts.map(hostPathOf) ?? [];
  return paths.filter((path) => path !== "" && isProjectPath(view, user, path));
}

export function recordDirectories(
  tx: WriteTransaction,
  user: DirectoryUser,
  nodeId: string,
  isIncluded: (path: string) => boolean = () => true,
): void {
  const node = tx.get("node", nodeId);
  if (node === undefined) return;
  const isRun = ownerIdOf({ annotations: user.serviceAnnotations }) !== undefined;
  for (const mount of listDirectoryMounts(tx, user)) {
    const path = hostPathOf(mount);
    if (!isIncluded(path)) continue;
    const key = toKey(tx, user, path);
    const old = findRecord(tx, directoryRecords, key);
    const last = mount.readonly ? old : findDirectory(tx, user, path);
    // A hook does not decide where its owner's data is.
    if (isRun && old !== undefined) continue;
    // Scratch space goes to any node, so it takes nobody's data along, unless the stack's home has moved.
    const leads =
      roleOf(findLabels(tx, user), mount) !== "scratch" || isProjectPath(tx, user, path);
    if (last !== undefined && last.nodeId !== nodeId && !mount.readonly && leads)
      moveOtherRecords(tx, user, last, toHostName(node));
    putRecord(tx, directoryRecords, key, {
      isFile: false,
      localOn: "",
      ...old,
      ...describeMove(last, toHostName(node)),
      ...(last === undefined && !mount.readonly && describeJoined(tx, { ...user, nodeId }, path)),
      ...toHostName(node),
      ...findServiceAndStack(tx, user),
      path,
      target: splitMark(mount.target)[1],
      isWritable: !mount.readonly || old?.isWritable === true,
    });
  }
}

/** A task is admitted to any directory as scratch space, and that one becomes the data if the mark is removed. */
export function forgetScratchDirectories(store: Batch, task: Task): void {
  for (const mount of listDirectoryMounts(store, task)) {
    const key = toKey(store, task, hostPathOf(mount));
    if (roleOf(findLabels(store, task), mount) !== "scratch") continue;
    if (findRecord(store, directoryRecords, key)?.identity)
      store.update((tx) => changeRecord(tx, directoryRecords, key, unknownDirectory));
  }
}

/** A slot that is new to a path has been admitted to its other users' directory, which may be exchanged before the next report. */
function describeJoined(
  view: ReadView,
  user: DirectoryUser,
  path: string,
): Pick<DirectoryRecord, "identity"> | undefined {
  if (!protectsData(view, findLabels(view, user)) || movesWithoutData(view, user)) return undefined;
  const joined = findExpected(view, user, path);
  if (joined === undefined || joined.nodeId !== user.nodeId) return undefined;
  return joined.foundIdentity ? undefined : { identity: joined.identity };
}

/** A volume ties its users to the stack's home only while a service mounts it together with one of the home's paths. */
export function releaseHomeVolumes(store: Batch, before: Service, after: Service): void {
  const stack = stackOf(after) ?? "";
  const home = findHome(store, stack);
  if (home === undefined) return;
  const mountsOf = ({ spec }: Service): readonly Mount[] => spec.task.container?.mounts ?? [];
  const hasPath = (it: Service): boolean => usesHome({ ...home, volumes: [] }, mountsOf(it));
  if (!hasPath(before) || hasPath(after)) return;
  const tied = store
    .find("service", { by: "all" })
    .filter((it) => stackOf(it) === stack && hasPath(it))
    .flatMap(mountsOf);
  const isReleased = (volume: string): boolean =>
    mountsOf(before).some(({ source }) => source === volume) &&
    !tied.some(({ source }) => source === volume);
  const volumes = home.volumes.filter((it) => !isReleased(it));
  if (volumes.length < home.volumes.length)
    store.update((tx) => changeRecord(tx, homeRecords, stack, { volumes }));
}

/** Protected files move as a whole, so all writers in the directory continue on the new host. A global task keeps its node's. */
function moveOtherRecords(
  tx: WriteTransaction,
  user: DirectoryUser,
  last: DirectoryRecord,
  host: HostName,
): void {
  moveIdleRecords(tx, user, last, host);
  const isLocal = isOnOwnDisk(last) || last.localOn === last.hostname;
  if (!last.isWritable || !isLocal || !protectsData(tx, findLabels(tx, user))) return;
  // A host that has only rejoined has moved nothing.
  if (last.hostname === host.hostname) return;
  const follows = ({ isWritable, nodeId, path, service }: DirectoryRecord): boolean =>
    isWritable &&
    nodeId === last.nodeId &&
    isWithin(path, last.path) &&
    tx
      .find("service", { by: "name", name: service })
      .some(({ spec }) => !isGlobal(spec) && !spec.globalJob && protectsPlace(tx, spec));
  const others = [...listRecords(tx, directoryRecords, escapeKey(last.path))].filter(
    ([key, it]) => key !== toKey(tx, user, last.path) && follows(it),
  );
  for (const [key, it] of others.slice(0, changesPerTransactionMax / 2))
    changeRecord(tx, directoryRecords, key, { ...describeMove(it, host), ...host });
  contestEnclosing(tx, last, host);
}

/** A directory around the moved one is now complete on neither host, so its users wait for a choice, or for the part's return. */
function contestEnclosing(tx: WriteTransaction, last: DirectoryRecord, host: HostName): void {
  const listUsers = (on: HostName): ReturnType<typeof listPathUsers> => {
    const node = findNodeOf(tx, on);
    const all = node ? listPathUsers(tx, last.path, node) : [];
    // A stack's home moves as a whole.
    return all.filter(({ user }) => user.slot > 0 && findStackHome(tx, user) === undefined);
  };
  const [left, met] = [listUsers(last), listUsers(host)];
  for (const one of [...left, ...met].slice(0, changesPerTransactionMax / 4)) {
    const { directory, name } = one.binding;
    const known = directory?.rivalHostnames ?? [];
    const isParted = left.includes(one) && !isWithin(name, last.path);
    const others = known.filter((it) => it !== host.hostname && it !== last.hostname);
    const rivalHostnames = isParted ? [...others, host.hostname] : others;
    if (!isEqual(rivalHostnames, known))
      changeRecord(tx, directoryRecords, toKey(tx, one.user, name), { rivalHostnames });
  }
}

/** The records of removed services and replicas follow a project's path or protected data, so that every name leads to the copy last in use. */
function moveIdleRecords(
  tx: WriteTransaction,
  user: DirectoryUser,
  last: DirectoryRecord,
  host: HostName,
): void {
  if (!isProjectPath(tx, user, last.path) && !protectsData(tx, findLabels(tx, user))) return;
  const tasks = tx.find("task", { by: "service", serviceId: user.serviceId }).filter(isWanted);
  const active = new Set(tasks.map((it) => toKey(tx, it, last.path)));
  const { service } = findServiceAndStack(tx, user);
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
): Pick<
  DirectoryRecord,
  | keyof typeof unknownDirectory
  | "formerHostnames"
  | "rivalHostnames"
  | "shareHostname"
  | "unusedOn"
> {
  if (old === undefined) return { ...unknownDirectory, formerHostnames: [] };
  if (old.hostname === hostname) return old;
  const leave = (hosts: readonly string[], isAdded: boolean): readonly string[] =>
    [...hosts, ...(isAdded ? [old.hostname] : [])].filter((it) => it !== hostname);
  return {
    ...unknownDirectory,
    ...leaveShare(old),
    rivalHostnames: [],
    formerHostnames: leave(
      [...new Set([...old.formerHostnames, ...(old.rivalHostnames ?? [])])],
      old.isWritable && isOnOwnDisk(old),
    ),
    unusedOn: leave(old.unusedOn ?? [], old.isWritable && old.isUnused === true),
  };
}

/** A slot that is new to a path joins its stack's other users: those on its node, or else those of its home. Any directory will do for scratch space. */
export function findExpected(
  view: ReadView,
  task: DirectoryUser,
  path: string,
): DirectoryRecord | undefined {
  const labels = findLabels(view, task);
  const mounts = task.spec.container?.mounts.filter((it) => hostPathOf(it) === path) ?? [];
  if (mounts.every((it) => roleOf(labels, it) === "scratch")) return undefined;
  const own = findDirectory(view, task, path);
  // Outside its home, a reader that has found nothing has no directory to wait for.
  const isBlank = own?.isWritable === false && own.identity === "";
  if (isBlank && !findStackHome(view, task)?.paths.includes(path)) return undefined;
  if (own !== undefined) return isLeftUnused(view, task, own) ? undefined : own;
  const others = listOfStack(view, task, path).map(([, it]) => it);
  // An earlier home's directory in which a reader has found nothing is no data to wait for.
  const isData = (it: DirectoryRecord): boolean =>
    it.isWritable || it.identity !== "" || !protectsData(view, labels);
  return (
    others.find((it) => it.nodeId === task.nodeId) ??
    (findStackHome(view, task) && others.find(isData)) ??
    (protectsData(view, labels) ? findShare(view, task, mounts, others) : undefined)
  );
}

/** A node that lacks the share would give the task an empty directory. Only a mark says that other stacks mean the same one. */
function findShare(
  view: ReadView,
  task: DirectoryUser,
  mounts: readonly Mount[],
  ofStack: readonly DirectoryRecord[],
): DirectoryRecord | undefined {
  const marked = mounts.find((it) => roleOf(findLabels(view, task), it) === "shared");
  if (marked === undefined)
    return task.slot === 0 || mounts.every((it) => it.readonly)
      ? ofStack.find(isOnShare)
      : undefined;
  const all = [...ofStack, ...listDirectories(view, hostPathOf(marked))];
  // A directory has no identity until it has files.
  return all.find(isOnShare) ?? ofStack.find((it) => it.isUnused && it.localOn === "");
}

/** A directory that has never had files is created again on the slot's next host. */
function isLeftUnused(view: ReadView, task: DirectoryUser, own: DirectoryRecord): boolean {
  if (!own.isUnused || findNodeOf(view, own)?.id === task.nodeId) return false;
  return protectsPlace(view, findLabels(view, task));
}

/** Returns the record of a service that writes to the directory which the task reads. A single file's writers may be about to become readers too. */
function findWritten(view: ReadView, { nodeId }: Task, read: Binding): DirectoryRecord | undefined {
  const writers = listPathPeers(view, read)
    .filter(({ mount }) => mount.name === read.name && read.role !== "scratch")
    .map(({ service }) => service.spec.annotations.name);
  // A global writer is no peer, because it places no reader.
  const isOfGlobal = ({ isWritable, service: name }: DirectoryRecord): boolean => {
    const { spec } = view.find("service", { by: "name", name })[0] ?? {};
    if (!spec?.global || !isWritable || read.role === "scratch") return false;
    return (spec.task.container?.mounts ?? []).some(
      (it) => hostPathOf(it) === read.name && !it.readonly && roleOf(spec, it) !== "scratch",
    );
  };
  return listDirectories(view, read.name)
    .filter((it) => it.nodeId === nodeId && !isOfFile(it.identity))
    .find((it) => writers.includes(it.service) || isOfGlobal(it));
}

/** Another host's own directory is expected to differ, and so is one that no service writes to. */
function listStrictClaims(view: ReadView, task: Task): readonly (readonly string[])[] {
  return bindingsOf(view, task).flatMap((binding) => {
    const { isWritable, kind, name } = binding;
    if (kind !== "path") return [];
    const expected = isWritable ? findExpected(view, task, name) : findWritten(view, task, binding);
    if (!expected || expected.identity === "") return [];
    // A deployment has compared a new home's directory with the share.
    const isEverywhere = isOnShare(expected) && !findStackHome(view, task)?.paths.includes(name);
    const isHere = isEverywhere || findNodeOf(view, expected)?.id === task.nodeId;
    return isHere ? [[name, expected.identity]] : [];
  });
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
    .map((path) => {
      const { foundIdentity, identity } = findExpected(view, task, path) ?? {};
      return [path, foundIdentity || identity];
    })
    .filter(([, identity]) => identity);
  const strict = protectsData(view, findLabels(view, task)) ? listStrictClaims(view, task) : [];
  if (claims.length + strict.length === 0 || movesWithoutData(view, task)) return { ...task, spec };
  const labels = {
    ...task.annotations.labels,
    [taskMarkers.directoryClaims]: JSON.stringify(Object.fromEntries(claims)),
    ...(strict.length > 0 && {
      [taskMarkers.strictDirectoryClaims]: JSON.stringify(Object.fromEntries(strict)),
    }),
  };
  return { ...task, spec, annotations: { ...task.annotations, labels } };
}

function movesWithoutData(view: ReadView, { serviceAnnotations, slot }: DirectoryUser): boolean {
  const move = findRecord(view, moveRecords, slotKey(serviceAnnotations.name, slot));
  return move !== undefined && !isMoveOver(move) && move.skipsCopy && !move.isDrain;
}

/** Changes the records of all slots that may have this copy of the path. */
export function changeDirectories(
  tx: WriteTransaction,
  copy: Copy,
  changes: Partial<DirectoryRecord>,
): void {
  const records = [...listRecords(tx, directoryRecords, toPathPrefix(copy.name))];
  for (const [key] of records.filter(([, it]) => overlaps(copy, copyOn(tx, copy, it.nodeId))))
    changeRecord(tx, directoryRecords, key, changes);
}

/** The directories inside a replaced one are new to their slots, and may have to be created again. Returns whether more remain. */
export function forgetInnerDirectories(tx: WriteTransaction, outer: Copy): boolean {
  const inner = [...listRecords(tx, directoryRecords)]
    .filter(([, { path }]) => path !== outer.name && isWithin(path, outer.name))
    .filter(([, it]) => overlaps(outer, copyOn(tx, { ...outer, name: it.path }, it.nodeId)))
    .filter(([, it]) => !it.formerHostnames.length || !isEqual(it, { ...it, ...unknownDirectory }));
  // Only the record knows of the copies that the data has left.
  for (const [key, { formerHostnames }] of inner.slice(0, changesPerTransactionMax))
    if (formerHostnames.length > 0) changeRecord(tx, directoryRecords, key, unknownDirectory);
    else removeRecord(tx, directoryRecords, key);
  return inner.length > changesPerTransactionMax;
}

/** Returns why a backup of the slot would not have its data. `found` has identities, by path, that are newer than the records. */
export function describeOtherDirectory(
  view: ReadView,
  serviceName: string,
  slot: number,
  found: Readonly<Record<string, string | undefined>> = {},
): string | undefined {
  const [service] = view.find("service", { by: "name", name: serviceName });
  for (const { directory, isWritable, name, role } of service
    ? bindingsOf(view, userOfSlot(view, service, slot))
    : []) {
    if (
      !isWritable ||
      role === "scratch" ||
      !directory ||
      !isOtherDirectory(directory, found[name])
    )
      continue;
    const { remedy, why } = explainOtherDirectory(directory);
    return `${why}; ${remedy}`;
  }
  return undefined;
}
