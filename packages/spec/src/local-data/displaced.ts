// Lists the old copies of the whole swarm, and finds the mount that has taken the place of each.

import type { Mount, Resource, Service, Task } from "@swarmkit/proto/types";
import { meetsConstraints } from "../constraint.ts";
import { isWanted } from "../liveness.ts";
import { programOf } from "../pods/writers.ts";
import { isOneOff } from "../records/one-offs.ts";
import { type CopyRecord, isUnusedCopy } from "../records/volume-copies.ts";
import { inForce, listVersions } from "../releases/in-force.ts";
import { ownerIdOf } from "../releases/runs.ts";
import { isGlobal } from "../service-mode.ts";
import { stackOf } from "../stack/labels.ts";
import { findResources, type SwarmState } from "../swarm-state.ts";
import { isTerminal } from "../task-state.ts";
import { toMs } from "../text/time.ts";
import { type Displacement, replacedName } from "./activation.ts";
import { awaitsFiles, hasReplicas } from "./anonymous-volumes.ts";
import { type HostName, hostPathOf, isOnShare, toVolumeName, withoutHost } from "./directories.ts";
import { takenOverBy } from "./kept-mounts.ts";
import { isAnonymousSource, isTemplated } from "./local-volumes.ts";
import { roleOf } from "./protection.ts";
import { bindingsOf, findDataNode } from "./read-model/bindings.ts";
import { copyOn, usersOf } from "./read-model/copy-users.ts";
import { findChooser, isOnNode, isSuperseded } from "./read-model/current-copies.ts";
import {
  type Data,
  listMounted,
  type MountedData,
  mountsData,
  overlaps,
  sharedSite,
  toData,
  volumeOn,
} from "./read-model/data.ts";
import {
  findDirectoryResource,
  findGlobalResource,
  findNodeOf,
  listDirectories,
  listDirectoryCopies,
} from "./read-model/directory-locator.ts";
import { findOutdatedHosts, type OldCopy } from "./read-model/old-copies.ts";
import { findSlotNodeId, listSlotRecords, listSlots } from "./read-model/slot-locator.ts";
import {
  currentOf,
  findCopy,
  findCopyResource,
  listCopies,
  statusOf,
} from "./read-model/volume-index.ts";
import { unmountedKey, unmountedRecords } from "./records.ts";
import { listExpansions } from "./templated-sources.ts";
import { slotOfService, toVolumeMount, type VolumeUser } from "./volume-mounts.ts";

export interface DisplacedCopy extends Data, HostName, Displacement {}

/** One slot's mount of some data. */
export interface Mounting extends MountedData {
  readonly service: Service;
  readonly user: VolumeUser;
  /** The path in the container. A sidecar's path has its mark. */
  readonly target: string;
}

/** The label of a volume that keeps displaced data, which only its node has, is more exact than these records. */
export function listDisplaced(state: SwarmState): readonly DisplacedCopy[] {
  const mounted = state
    .find("service", { by: "all" })
    .flatMap((service) => listVersions(state, service))
    .flatMap((version) => listClaims(state, version));
  /** `own` is the copy's record if a global task has written to it, which the service may have left only on some nodes. */
  const findUnmounting = (data: Data, nodeId: string, own?: Resource): Resource | undefined => {
    const [noted] = listUnmountings(state, data.name, nodeId);
    const resource = noted ?? own;
    if (resource === undefined || (noted && isAwaitedBySpec(state, noted))) return undefined;
    const isNeeded = (it: Mounting): boolean =>
      mayUse(state, it, data, nodeId) || awaitsFilesOf(state, it, data);
    if (mounted.some(isNeeded)) return undefined;
    // A paused update leaves the previous version's task running.
    const users = usersOf(state, copyOn(state, data, nodeId));
    return users.some((it) => it.nodeId === nodeId && !isReadingRun(it, data))
      ? undefined
      : resource;
  };
  const dataNames = new Set(
    mounted
      .filter((it) => it.isWritable && !isScratch(it) && hasReplicas(it.service.spec))
      .map(({ name }) => name),
  );
  const volumes = listCopies(state).flatMap((copy) => {
    const { hostname, isPerNode, name, nodeId, writer } = copy;
    const isOfGlobal = isPerNode && writer === "" && !isUnusedCopy(copy) && dataNames.has(name);
    const own = isOfGlobal ? findCopyResource(state, copy) : undefined;
    const displacement = describeVolume(state, copy, findUnmounting(toData(name), nodeId, own));
    return displacement ? { ...toData(name), hostname, nodeId, ...displacement } : [];
  });
  const shares = new Set<string>();
  const directories = listDirectoryCopies(state).flatMap((record) => {
    const { hostname, path, stack } = record;
    const nodeId = findNodeOf(state, record)?.id ?? "";
    // The record may be that of another stack, which no longer uses the copy either.
    const isLeft =
      findOutdatedHosts(state, path, stack).has(hostname) ||
      (findDirectoryResource(state, record) !== undefined &&
        !mounted.some((it) => mayUse(state, it, toData(path), nodeId)));
    const own = dataNames.has(path) ? findGlobalResource(state, record) : undefined;
    const unmounting = findUnmounting(toData(path), nodeId, own);
    if (!isLeft && unmounting === undefined) return [];
    // A share is one copy, however many nodes have mounted it.
    if (!isLeft && nodeId !== "" && isOnShare(record)) {
      const share = `${path} ${withoutHost(record.identity)}`;
      if (shares.has(share)) return [];
      shares.add(share);
    }
    const reason = record.unusedOn?.includes(hostname) ? "failover" : "move";
    const displacement = isLeft
      ? { reason, atMs: changedAt(findDirectoryResource(state, record)) }
      : { reason: "unmounted", atMs: changedAt(unmounting) };
    return { ...toData(path), hostname, nodeId, copyOf: path, ...displacement };
  });
  return [...volumes, ...directories].filter(({ nodeId }) => state.get("node", nodeId));
}

/** A run, such as a backup's verification, can outlast its owner's mount. */
function isReadingRun(task: Task, data: Data): boolean {
  if (ownerIdOf({ annotations: task.serviceAnnotations }) === undefined) return false;
  return !listMounted(task).some((it) => it.isWritable && mountsData(it, data));
}

/** A slot that has been scaled away returns to its data, but has no claim to scratch space. */
function listClaims(state: SwarmState, version: Service): readonly Mounting[] {
  const recorded = listSlotRecords(state, version.spec.annotations.name).map(({ slot }) => slot);
  const active = listSlots(state, version);
  return listMountings(state, version, recorded).filter(
    (it) => !version.spec.replicated || active.includes(it.user.slot) || !isScratch(it),
  );
}

function isScratch(mounting: Mounting): boolean {
  return roleOf(mounting.service.spec, mounting) === "scratch";
}

/** The data for which a restored spec waits is the newest. */
function isAwaitedBySpec(state: SwarmState, unmounting: Resource): boolean {
  const { service, staleSpec } = unmountedRecords.read(unmounting);
  return staleSpec !== "" && state.find("service", { by: "name", name: service }).length > 0;
}

/** Several services may have had the name, each with its own copy. That copy's writers stand for the others. */
function listUnmountings(state: SwarmState, name: string, nodeId: string): readonly Resource[] {
  const all = findResources(state, unmountedRecords, unmountedKey(name));
  if (all.length < 2) return all;
  const writers = [
    findCopy(state, name, nodeId)?.writer.replace(/\.\d+$/, ""),
    ...listDirectories(state, name).flatMap((it) => (it.nodeId === nodeId ? it.service : [])),
  ];
  const own = all.filter((it) => writers.includes(unmountedRecords.read(it).service));
  return own.length > 0 ? own : all;
}

/** A slot that has no node yet may come to any copy, unless it has been scaled away. A reader's path counts as local until its node says otherwise. */
function mayUse(state: SwarmState, mounting: Mounting, data: Data, nodeId: string): boolean {
  if (!mountsData(mounting, data)) return false;
  const { service, user } = mounting;
  const copy = copyOn(state, data, nodeId);
  if (user.slot === 0) {
    const node = state.get("node", nodeId);
    return node === undefined || copy.site === sharedSite || meetsConstraints(user.spec, node);
  }
  // The slot waits until the user has chosen one of several copies.
  const { location } = bindingsOf(state, user).find(({ name }) => name === data.name) ?? {};
  if (location?.alternatives.some((it) => isOnNode(it, nodeId))) return true;
  const { serviceId, slot } = user;
  const running = state.find("task", { by: "slot", serviceId, slot }).find(isWanted)?.nodeId;
  const { doubt, nodeId: dataNodeId } = findDataNode(state, user) ?? {};
  const dataNode = state.get("node", dataNodeId ?? "");
  const isExcluded = dataNode !== undefined && !meetsConstraints(user.spec, dataNode);
  // A reader whose other data keeps it on its node cannot follow the writer's copy.
  const isKept = doubt !== undefined && !mounting.isWritable;
  const own = ((isExcluded || isKept) && running) || (dataNodeId ?? running);
  if (!own) return !service.spec.replicated || listSlots(state, service).includes(slot);
  if (!mounting.isWritable) return own === nodeId || copy.site === sharedSite;
  return overlaps(copyOn(state, mounting, own), copy);
}

function awaitsFilesOf(
  state: SwarmState,
  { service, source, user }: Mounting,
  data: Data,
): boolean {
  const mount = user.spec.container?.mounts.find((it) => it.source === source);
  const origin = mount && takenOverBy(mount);
  if (!mount || !origin || toVolumeMount(origin, true, user)?.name !== data.name) return false;
  return awaitsFiles(state, service.spec, mount);
}

function describeVolume(
  state: SwarmState,
  copy: CopyRecord,
  unmounting: Resource | undefined,
): Displacement | undefined {
  const status = statusOf(state, copy);
  const copyOf = findOriginal(state, copy.name);
  const atMs = changedAt(findCopyResource(state, copy));
  if (status === "missing" || status === "remote" || status === "incoming") return undefined;
  if (status === "outdated") return { copyOf, reason: "move", atMs };
  if (status === "discarded") return { copyOf, reason: "choice", atMs };
  if (status === "replaced") return { copyOf, reason: "replaced", atMs };
  if (findUsedInstead(state, copy)) return { copyOf, reason: "failover", atMs };
  // New data has the ID of its first task, and no later task mounts a volume that is named after that one.
  if (copy.name.includes(copy.dataId)) {
    const task = state.get("task", copy.dataId);
    return task && !isTerminal(task.status.state)
      ? undefined
      : { copyOf, reason: "unmounted", atMs };
  }
  return unmounting && { copyOf: copy.name, reason: "unmounted", atMs: changedAt(unmounting) };
}

/** Returns the copy on which the writer of this one has continued without its files. */
export function findUsedInstead(state: SwarmState, copy: CopyRecord): CopyRecord | undefined {
  const { dataId, name, writer } = copy;
  const all = currentOf(state, name);
  const winner = all.find(({ rivals }) => rivals.some((it) => isOnNode(it, copy.nodeId)));
  if (winner !== undefined) return winner.record;
  // The copies of replicas that each have their own node are never rivals, nor are those that seemed empty at a restore.
  if (all.length < 2 || isUnusedCopy(copy) || isSuperseded(copy)) return undefined;
  if (findChooser(listCopies(state, name), dataId) !== undefined) return undefined;
  const service = state.get("service", copy.serviceId);
  const nodeId = service && findSlotNodeId(state, service, Number(writer.split(".").at(-1)));
  const own = findCopy(state, name, nodeId ?? "");
  const isIdle = usersOf(state, volumeOn(name, copy.nodeId)).length === 0;
  return own?.writer === writer && own.dataId !== dataId && isIdle ? own : undefined;
}

/** Several paths can have the same volume name, which then tells nothing. */
function findOriginal(state: SwarmState, name: string): string {
  const original = name.replace(replacedName, "");
  if (original === name) return name;
  const paths = new Set(listDirectories(state).map(({ path }) => path));
  const [path, other] = [...paths].filter((it) => toVolumeName(it) === original);
  return path !== undefined && other === undefined ? path : original;
}

function changedAt(resource: Resource | undefined): number {
  return toMs(resource?.meta.updatedAt);
}

/** Returns `SERVICE:PATH` for a volume that the user knows only by its path. */
export function nameAnonymousVolume(state: SwarmState, name: string): string | undefined {
  if (!isAnonymousSource(name)) return undefined;
  const [former] = findResources(state, unmountedRecords, unmountedKey(name)).map(
    unmountedRecords.read,
  );
  if (former !== undefined) return `${former.service}:${former.target}`;
  const { service, target } =
    state
      .find("service", { by: "all" })
      .flatMap((it) => listMountings(state, it))
      .find((it) => it.name === name) ?? {};
  return service && `${service.spec.annotations.name}:${target}`;
}

/** Returns the named volumes and paths of each slot of this version. Its owner stands for a run or a one-off task. */
export function listMountings(
  state: SwarmState,
  service: Service,
  idleSlots: readonly number[] = [],
): readonly Mounting[] {
  const { spec } = service;
  // Of several mounts of one source, the one that makes it data counts.
  const rank = (it: Mount): number => (it.readonly ? 2 : Number(roleOf(spec, it) === "scratch"));
  const mounts = (spec.task.container?.mounts ?? []).toSorted(
    (left, right) => rank(left) - rank(right),
  );
  if (mounts.length === 0 || ownerIdOf(spec) !== undefined || isOneOff(spec)) return [];
  const slots = spec.replicated
    ? [...new Set([...listSlots(state, service), ...idleSlots])]
    : [isGlobal(spec) ? 0 : 1];
  return slots.flatMap((slot) => {
    const user = slotOfService(service, slot);
    return listMounted(user).flatMap((data) => {
      const mount = mounts.find((it) =>
        data.kind === "path" ? hostPathOf(it) === data.name : it.source === data.source,
      );
      if (!mount || data.kind === "anonymous") return [];
      const mounting = { ...data, service, user, target: mount.target };
      return listActualNames(state, data.name, user).map((name) => ({ ...mounting, name }));
    });
  });
}

/** A template stands for itself until one of its names has a record. */
function listActualNames(state: SwarmState, name: string, user: VolumeUser): readonly string[] {
  if (!isTemplated(name)) return [name];
  const known = listExpansions(state, name, user).filter(
    (it) => listCopies(state, it).length + listDirectories(state, it).length > 0,
  );
  return known.length > 0 ? known : [name];
}

/** Returns the data that services now have in place of a node's volume or path: itself, or what is at its last path in a container. */
export function findSuccessor(state: SwarmState, name: string, nodeId: string): string | undefined {
  const all = state
    .find("service", { by: "all" })
    .flatMap((service) => listMountings(state, inForce(state, service)));
  const isUnmounted = listDisplaced(state).some(
    (it) => it.name === name && it.nodeId === nodeId && it.reason === "unmounted",
  );
  // The only copy of a volume has been that of all its users.
  const others =
    listCopies(state, name).length === 1
      ? findResources(state, unmountedRecords, unmountedKey(name))
      : [];
  const unmountings = [...listUnmountings(state, name, nodeId), ...others].sort(
    (left, right) => changedAt(right) - changedAt(left),
  );
  // Nothing is noted if a global service has left only some of its copies.
  const isReplaced = isUnmounted && unmountings.length > 0;
  if (!isReplaced && all.some((it) => it.name === name)) return name;
  return unmountings.flatMap((it) => findHeir(state, it, all) ?? [])[0];
}

function findHeir(
  state: SwarmState,
  resource: Resource,
  all: readonly Mounting[],
): string | undefined {
  const former = unmountedRecords.read(resource);
  const isRemoved = state.find("service", { by: "name", name: former.service }).length === 0;
  const isHeir = ({ spec }: Service): boolean =>
    isRemoved
      ? stackOf({ spec }) === former.stack && programOf(spec.task) === former.program
      : spec.annotations.name === former.service;
  // A service can mount the same data at several paths.
  const isAtTarget = ({ name, source, user }: Mounting): boolean =>
    (user.spec.container?.mounts ?? []).some(
      (it) => it.target === former.target && (it.source === source || hostPathOf(it) === name),
    );
  const [heir, other] = all.filter(
    (it) => it.user.slot === former.slot && isAtTarget(it) && isHeir(it.service),
  );
  // A volume with `o: bind` is listed twice, and as a path last.
  return other === undefined || other.service === heir?.service ? (other ?? heir)?.name : undefined;
}

/** Returns the old copies that a stack has left under the names that its Compose file uses. */
export function listLeftCopies(state: SwarmState, stack: string): readonly OldCopy[] {
  const isOwn = ({ serviceId, writer }: CopyRecord): boolean => {
    const service = state.get("service", serviceId);
    return service === undefined ? writer.startsWith(`${stack}_`) : stackOf(service) === stack;
  };
  const volumes = listCopies(state)
    .filter((copy) => isOwn(copy) && !replacedName.test(copy.name))
    .filter((copy) => ["outdated", "discarded"].includes(statusOf(state, copy)));
  const paths = listDirectories(state).flatMap((it) => (it.stack === stack ? it.path : []));
  const directories = [...new Set(paths)].flatMap((name) =>
    [...findOutdatedHosts(state, name, stack)].map(([hostname, successor]) => ({
      name,
      hostname,
      successor,
    })),
  );
  return [...volumes, ...directories];
}
