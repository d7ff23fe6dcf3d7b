// Selects the data of a replica that backups save and that restores replace, and explains what is left out.

import type { Mount, Service, Task } from "@swarmkit/proto/types";
import { isWanted, meetsConstraints } from "@swarmkit/spec";
import {
  backupMethodPolicy,
  isExcluded,
  listWritableMounts,
  nameMount,
  savesDump,
  statusRecords,
  toContainerPath,
} from "@swarmkit/spec/backups";
import {
  type Binding,
  bindingsOf,
  findDirectoryNode,
  isLogPath,
  listData,
  type MountedData,
  protectsData,
  userOfSlot,
} from "@swarmkit/spec/data-model";
import {
  hostPathOf,
  isDataPath,
  isOnShare,
  isWithin,
  listParents,
  listWrittenPaths,
  toRequestName,
} from "@swarmkit/spec/directories";
import { findVersionFor } from "@swarmkit/spec/in-force";
import { addKeptMounts, ignoreKeptMounts } from "@swarmkit/spec/kept-mounts";
import {
  isHeld,
  isLocalVolume,
  localVolumesOf,
  slotOfService,
  toVolumeMount,
} from "@swarmkit/spec/local-data";
import { hasFeature, isPolicySet } from "@swarmkit/spec/policies";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { cacheByIdentity, findRecord, groupByEach } from "@swarmkit/spec/swarm-state";
import { isEqual } from "../lib/equal.ts";
import { hostOf } from "../model/engine-support.ts";
import type { ReadView } from "../store/types.ts";
import { listServerData } from "./dump-mounts.ts";

/** With its suffix, the name of a staging volume must fit into a file name. */
const nameCharactersMax = 230;

/** A writable mount whose data the service's backups lack. */
export interface Omission {
  /** Empty for an anonymous volume. */
  readonly source: string;
  /** The path in the container. */
  readonly target: string;
  /** `CAUSE; REMEDY`. Undefined if the data could be saved. */
  readonly obstacle: string | undefined;
}

/** A backup has the present file of a single-file log, even if the task still writes to a rotated one. */
export function isLogFile({ directory, name, targets }: Binding): boolean {
  return directory?.isFile === true && [name, ...targets].some(isLogPath);
}

export function findRunningTask(view: ReadView, { id }: Service, slot: number): Task | undefined {
  return view
    .find("task", { by: "slot", serviceId: id, slot })
    .find((it) => isWanted(it) && it.status.state === "RUNNING" && !isHeld(it));
}

/** A backup follows the mounts of the slot's running task, which an update may not have reached. */
export function asRunning(view: ReadView, service: Service, slot: number): Service {
  const task = findRunningTask(view, service, slot);
  if (task === undefined) return service;
  const [own, next] = ignoreKeptMounts(task.spec, userOfSlot(view, service, slot).spec);
  if (isEqual(own.container?.mounts, next.container?.mounts)) return service;
  const spec = { ...service.spec, task: task.spec };
  const kept = protectsData(view, spec) ? addKeptMounts(spec, []) : task.spec;
  return { ...service, spec: { ...spec, task: kept } };
}

/** Returns the data that a node can read and replace. A restore fills any of it, whatever the backups select now. */
export function listReplaceable(
  view: ReadView,
  service: Service,
  slot: number,
): readonly Binding[] {
  const version = findVersionFor(view, service, { slot, nodeId: "" });
  const mounts = version.spec.task.container?.mounts ?? [];
  return bindingsOf(view, slotOfService(version, slot)).filter(
    (data) =>
      data.isWritable &&
      data.kind !== "anonymous" &&
      mounts
        .filter(({ source }) => source === data.source)
        .every((mount) => mount.readonly || !findObstacle(view, version, slot, mount, data)),
  );
}

/** A directory is replaced with all that is inside it. Names a protected mount that would be replaced only in that way. */
export function describeNested(
  view: ReadView,
  service: Service,
  slot: number,
  replaced: readonly string[],
): string | undefined {
  if (!protectsData(view, service.spec)) return undefined;
  const all = listReplaceable(view, service, slot);
  const shares = all.filter(({ directory }) => isOnShare(directory)).map(({ name }) => name);
  return all
    .filter((it) => it.role !== "scratch" && !replaced.includes(it.name))
    .flatMap(({ name }) => {
      // A share that is mounted inside a host's own directory stays as it is.
      const outer = replaced.find(
        (it) => isWithin(name, it) && (shares.includes(it) || !shares.includes(name)),
      );
      return outer ? `${name} lies inside ${outer}, so its files would be replaced too` : [];
    })[0];
}

function listIncluded(view: ReadView, service: Service, slot: number): readonly Binding[] {
  return listReplaceable(view, service, slot).filter(
    ({ role, targets }) =>
      role !== "scratch" && !targets.every((it) => isExcluded(service.spec, it)),
  );
}

/** Returns the data that a restore is expected to fill. Protected paths count even if the service has lost its method. */
export function listExpectedData(
  view: ReadView,
  service: Service,
  slot: number,
): readonly Binding[] {
  return (protectsData(view, service.spec) ? listIncluded : listSavedData)(view, service, slot);
}

/** Returns the data that the next backup has, in a dump or in archives. */
export function listSavedData(view: ReadView, service: Service, slot: number): readonly Binding[] {
  const { spec } = service;
  const all = listIncluded(view, service, slot);
  if (!hasBackupMethod(service)) return all.filter(({ kind }) => kind === "volume");
  if (protectsData(view, spec)) return all;
  // Without protection, an absolute path counts only if there is no other data, and a dump has only its own data.
  const isDump = savesDump(spec);
  const hasVolumes = localVolumesOf(spec.task).length > 0;
  const hasOwnPaths = bindingsOf(view, slotOfService(service, slot)).some(
    (it) => it.isProject && it.isWritable,
  );
  const dumped = isDump ? listServerData(service, all) : [];
  const isSelected = ({ directory, isProject }: Binding): boolean =>
    !(isDump && (hasVolumes || directory?.isFile)) && (isProject || !(hasVolumes || hasOwnPaths));
  return all.filter(
    (it) =>
      it.kind === "volume" ||
      isSelected(it) ||
      dumped.includes(it) ||
      wasArchived(view, service, it.name),
  );
}

export function listSavedPaths(view: ReadView, service: Service, slot: number): readonly string[] {
  return listSavedData(view, service, slot).flatMap(({ kind, name }) =>
    kind === "path" ? name : [],
  );
}

export function hasBackupMethod({ spec }: Pick<Service, "spec">): boolean {
  return savesDump(spec) || isPolicySet(backupMethodPolicy, spec);
}

/** Whether the latest backup has an archive of the path. A leader of 0.5.0 records only the sizes of the files. */
export function wasArchived(view: ReadView, { spec }: Service, path: string): boolean {
  const { savedPaths = [], sizes = {} } =
    findRecord(view, statusRecords, spec.annotations.name) ?? {};
  const ending = `.${toRequestName(path)}.tar`;
  return (
    isDataPath(path) &&
    (savedPaths.includes(path) || Object.keys(sizes).some((file) => file.endsWith(ending)))
  );
}

/** Includes the mounts that the user has excluded, but no scratch space. */
export function listOmissions(view: ReadView, service: Service, slot = 1): readonly Omission[] {
  const version = findVersionFor(view, service, { slot, nodeId: "" });
  const user = slotOfService(version, slot);
  const all = bindingsOf(view, user);
  const saved = listSavedData(view, service, slot).map(({ name }) => name);
  return listWritableMounts({ ...service.spec, task: user.spec }).flatMap((mount) => {
    const { source, target, type } = mount;
    const name = type === "BIND" ? source : toVolumeMount(source, true, user)?.name;
    const data = all.find((it) => it.name === (hostPathOf(mount) || name));
    if (data?.role === "scratch" || (name !== undefined && saved.includes(name))) return [];
    const obstacle = findObstacle(view, version, slot, mount, data);
    return { source, target: toContainerPath(target), obstacle };
  });
}

export function nameData({ source, targets: [target = ""] }: Binding): string {
  return nameMount({ source, target });
}

export function listUnsaved(view: ReadView, service: Service): readonly string[] {
  return [...new Set(listOmissions(view, service).map(nameMount))];
}

/** Explains why one of the service's mounts can be neither saved nor restored. */
export function describeObstacle(
  view: ReadView,
  service: Service,
  isSelected: (source: string) => boolean = isDataPath,
): string | undefined {
  return listOmissions(view, service).find((it) => it.obstacle && isSelected(it.source))?.obstacle;
}

function findObstacle(
  view: ReadView,
  service: Service,
  slot: number,
  mount: Mount,
  data: Binding | undefined,
): string | undefined {
  const { source, type } = mount;
  const what = `${nameMount(mount)} cannot be saved or restored`;
  if (type === "BIND") {
    const why = findPathObstacle(view, service, source, data);
    return why && `${what} ${why}`;
  }
  if (source === "") return `${what}, because it ends with its task; mount a named volume there`;
  if (hostPathOf(mount) !== "")
    return `${what}, because it has driver options; mount its directory ${hostPathOf(mount)} in its place`;
  if (!isPlainVolume(mount))
    return `${what}, because it has a driver or driver options; back it up on its own storage`;
  return toVolumeMount(source, true, slotOfService(service, slot)) === undefined
    ? `${what}, because its name depends on the node or the task; back it up in another way`
    : undefined;
}

function findPathObstacle(
  view: ReadView,
  service: Service,
  path: string,
  data: Binding | undefined,
): string | undefined {
  // The lists in a restore's record are separated by commas.
  if (!isDataPath(path) || path.includes(",") || toRequestName(path).length > nameCharactersMax)
    return "under a path that is a template, is very long or has a comma; back it up in another way";
  if (data?.node !== undefined && !hasFeature(data.node, "host-paths"))
    return `on ${hostOf(data.node)}, whose agent cannot read the host's directories; run a current swarmd there, outside a container`;
  const inner = data && findInner(view, service, data);
  return (
    inner && `while another service writes to ${inner} inside it; move that directory elsewhere`
  );
}

/** By directory, the services that write to a path inside it. The planner looks up the paths of all services at once. */
const groupByOuterPath = cacheByIdentity((services: readonly Service[]) =>
  groupByEach(services, (service) =>
    listData(slotOfService(service, 1)).flatMap(({ kind, name }) =>
      kind === "path" ? listParents(name) : [],
    ),
  ),
);

/** Returns a path inside the directory to which another service may write on its node. A restore would overwrite it. */
export function findInner(
  view: ReadView,
  { id, spec }: Service,
  { name, node }: Pick<Binding, "name" | "node">,
): string | undefined {
  const own = listWrittenPaths(spec.task);
  const isInner = (it: MountedData): boolean =>
    it.kind === "path" &&
    isWithin(it.name, name) &&
    !isWithin(name, it.name) &&
    !own.includes(it.name);
  const writers = groupByOuterPath(view.find("service", { by: "all" }));
  for (const other of writers.get(name.replace(/\/$/, "")) ?? []) {
    if (other.id === id || ownerIdOf(other.spec) === id) continue;
    const user = slotOfService(other, 1);
    const inner = listData(user).find(isInner);
    if (inner === undefined) continue;
    const last = findDirectoryNode(view, user);
    if (!node || (last ? last.id === node.id : meetsConstraints(user.spec, node)))
      return inner.name;
  }
  return undefined;
}

/** The engine mounts a volume with driver options only while a container uses it. */
export function isPlainVolume(mount: Mount): boolean {
  const { options = {} } = mount.volumeOptions?.driverConfig ?? {};
  return isLocalVolume(mount) && Object.keys(options).length === 0;
}
