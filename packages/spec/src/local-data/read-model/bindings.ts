// Says which data a replica has, and where that is. Every rule about data starts from these functions.

import type { Node, Task } from "@swarmkit/proto/types";
import { isFenced } from "../../fencing.ts";
import { isNodeInvalid, isNodeLost } from "../../fitness/judge-fitness.ts";
import { isWanted } from "../../liveness.ts";
import { stopAfterPolicy } from "../../policies/container-policies.ts";
import type { MountRole } from "../../policies/data-policies.ts";
import { mountRolesPolicy } from "../../policies/data-policies.ts";
import { isPolicySet } from "../../policies/policy.ts";
import { isUnusedCopy } from "../../records/volume-copies.ts";
import { isGlobal } from "../../service-mode.ts";
import type { SwarmState } from "../../swarm-state.ts";
import {
  type DirectoryRecord,
  fitsOnOneNode,
  hostPathOf,
  isDataPath,
  isOnShare,
  placesWriter,
  toHostName,
} from "../directories.ts";
import { placeLaterData } from "../later-data.ts";
import { isSystemPath, isTemplated } from "../local-volumes.ts";
import {
  declinesStickyVolumes,
  findLabels,
  isStickyByProtection,
  protectsData,
  protectsPlace,
  roleOf,
} from "../protection.ts";
import { findRole, listMountsOf } from "../roles.ts";
import { savesSnapshots } from "../server-directory.ts";
import { formatDoubt, homeDoubt, splitDataDoubt } from "../task-moves.ts";
import { findExpandedDirectory } from "../templated-sources.ts";
import type { VolumeUser } from "../volume-mounts.ts";
import { staysTogether } from "../volume-mounts.ts";
import { listMounted, type MountedData } from "./data.ts";
import {
  findDirectory,
  findNodeOf,
  findStackHome,
  isProjectPath,
  listDirectories,
  listDirectoryMounts,
} from "./directory-locator.ts";
import { findMovedWriter, listPathSharers } from "./path-peers.ts";
import {
  guardsRemoteWrites,
  isContested,
  type Place,
  placeAnonymous,
  placeContested,
  placeDirectories,
  placeDirectory,
  placeOvertaken,
  placeRemoteWriter,
  placeSlot,
  placeVolume,
} from "./places.ts";
import { isSticky } from "./slot-locator.ts";
import { findCurrent, listCopies } from "./volume-index.ts";
import { type Location, locateOrigin, locateVolumes, sharersOf } from "./volume-locator.ts";

/** One piece of a replica's data. */
export interface Binding extends MountedData {
  /** Undefined if there is no data yet, or if any node will do. */
  readonly place: Place | undefined;
  /** Set only if a node of the swarm is known to have this very data. */
  readonly node?: Node | undefined;
  /** What the index says about a volume. Nodes that keep no markers are not in it. */
  readonly location?: Location | undefined;
  /** Where the slot has last had a path. */
  readonly directory?: DirectoryRecord | undefined;
  /** Whether the path is relative in the stack's Compose file. */
  readonly isProject?: boolean;
  /** The paths in the containers. */
  readonly targets: readonly string[];
  /** Undefined for ordinary data. The host's own files and its temporary directories are scratch space without a mark. */
  readonly role: MountRole | undefined;
  /** Whether it is protected, and its node has reported that it has never had files. Without a report, it counts as used. */
  readonly isUnused: boolean;
  /** Whether the replica loses nothing here by leaving its node. Such a binding's place is only a preference. */
  readonly isFree: boolean;
}

type Described = Omit<Binding, "isFree">;
type Located = Omit<Described, "isUnused" | "role" | "targets">;

/** The roles are those of the user's labels or, for a task, whose labels are never updated, those of its service. */
export function bindingsOf(state: SwarmState, user: VolumeUser): readonly Binding[] {
  const all = locateAll(state, user).map((it) => ({
    ...it,
    targets: listMountsOf(user, it).map(({ target }) => target),
    role: findRole(state, user, it),
    isUnused: isReportedUnused(it) && protectsData(state, findLabels(state, user)),
  }));
  return all.map((it) => {
    if (!isFree(state, user, it, all)) return { ...it, isFree: false };
    return { ...it, isFree: true, place: it.place && { ...it.place, isRequired: false } };
  });
}

function isReportedUnused({ directory, location }: Located): boolean {
  return location ? isUnusedCopy(location.current.record) : directory?.isUnused === true;
}

/** Whatever a mark says holds for every service. The rest limits only the waits that protection adds. */
function isFree(
  state: SwarmState,
  user: VolumeUser,
  it: Described,
  all: readonly Described[],
): boolean {
  const labels = findLabels(state, user);
  const isMarked = it.targets.some((target) => roleOf(labels, { target }) !== undefined);
  if (it.role === "scratch" && isMarked) return true;
  if (!isStickyByProtection(state, labels)) return false;
  const mayLeaveShare = it.role === "shared" || isPolicySet(stopAfterPolicy, labels);
  if (it.role === "scratch" || (mayLeaveShare && isOnShare(it.directory))) return true;
  if (it.isWritable && savesSnapshots(user.spec)) return false;
  return (
    it.isUnused && (it.isWritable || it.kind === "volume") && !hasPartner(state, user, it, all)
  );
}

/** Whether another task is meant to see the same files, and might stay on the node if the replica left. */
function hasPartner(
  state: SwarmState,
  user: VolumeUser,
  it: Described,
  all: readonly Described[],
): boolean {
  const spec = state.get("service", user.serviceId)?.spec;
  // A global task that only reads a path is an agent of its node. One that writes would get a second writer.
  const peers =
    it.kind === "path"
      ? listPathSharers(state, it).filter(
          (one) => one.mount.isWritable || !isGlobal(one.service.spec),
        )
      : sharersOf(state, it.name);
  if (spec?.replicated === undefined || peers.some(({ service }) => service.id !== user.serviceId))
    return true;
  if (
    !it.isWritable ||
    it.isPerSlot ||
    (spec.replicated.replicas ?? 1) <= 1 ||
    !staysTogether(state, spec, it)
  )
    return false;
  // The replicas leave together only if their node is gone, and none of them has data or a copy of its own.
  const hasOwnData = all.some((one) => one.isPerSlot && one.isWritable && one.role !== "scratch");
  return hasOwnData || !isNodeInvalid(it.node) || hasSeparateCopy(state, user, it);
}

/** Whether the service has another copy under this name, apart from one that its replicas have left this one for. */
function hasSeparateCopy(
  state: SwarmState,
  { serviceId }: VolumeUser,
  { directory: own, location, name }: Described,
): boolean {
  if (own === undefined)
    return findCurrent(state, listCopies(state, name)).some(
      ({ record }) =>
        record.serviceId === serviceId && record.dataId !== location?.current.record.dataId,
    );
  return listDirectories(state, name)
    .filter((it) => it.service === own.service && it.isWritable && !isOnShare(it))
    .some((it) => ![it.hostname, ...(it.unusedOn ?? [])].includes(own.hostname));
}

/** Whether the replica waits for its node without a limit. */
export function waitsForNode(state: SwarmState, user: VolumeUser | Task): boolean {
  const service = state.get("service", user.serviceId);
  if (service === undefined || !isSticky(state, service)) return false;
  if (!isStickyByProtection(state, service.spec)) return true;
  const ties = listTies(state, user).map(({ place }) => place);
  if (guardsRemoteWrites(state, user)) ties.push(placeSlot(state, user));
  // A task that was replaced while its mounts were unused cannot write to the data that its slot has now.
  const lostOn =
    "status" in user &&
    !isWanted(user) &&
    isNodeLost(state.get("node", user.nodeId)) &&
    user.nodeId;
  return ties.some((place) => !lostOn || (place?.nodeId ?? lostOn) === lostOn);
}

/** Whether the replica waits even for a node that has stopped its task, which remote volumes give it no reason to. */
export function staysOnNode(state: SwarmState, user: VolumeUser): boolean {
  const mayLeave = guardsRemoteWrites(state, user) && listTies(state, user).length === 0;
  return !mayLeave && waitsForNode(state, user);
}

function listTies(state: SwarmState, user: VolumeUser): readonly Binding[] {
  return bindingsOf(state, user).filter(
    ({ isFree, isWritable, kind }) => isWritable && !isFree && kind !== "anonymous",
  );
}

/**
 * Whether no node is worth even a short wait: all of the task's data is known to be on shared storage, and is marked as
 * shared, or the task is fenced or declines sticky volumes.
 */
export function failsOver(state: SwarmState, task: Task): boolean {
  if (findStackHome(state, task) !== undefined) return false;
  const mayLeave = isFenced(task) || declinesStickyVolumes(task.serviceAnnotations);
  if (!mayLeave && !isPolicySet(mountRolesPolicy, findLabels(state, task))) return false;
  return bindingsOf(state, task)
    .filter(
      ({ isWritable, kind, role }) =>
        role !== "scratch" && (kind === "volume" || (kind === "path" && isWritable)),
    )
    .every(({ directory, role }) => (mayLeave || role === "shared") && isOnShare(directory));
}

/**
 * Whether another node can run the replica on the same data: all that it keeps on hosts is scratch space, or a share that it may leave.
 * An unused mount may get files as the task stops, and only protection keeps a task off a share's bare mount point.
 */
export function isPortable(state: SwarmState, user: VolumeUser): boolean {
  if (findStackHome(state, user) !== undefined || staysOnNode(state, user)) return false;
  return bindingsOf(state, user)
    .filter(({ isWritable, kind, name }) => kind !== "path" || (isWritable && !isSystemPath(name)))
    .every(({ directory, isFree, role }) => isFree && (role === "scratch" || isOnShare(directory)));
}

function locateAll(state: SwarmState, user: VolumeUser): readonly Located[] {
  const all = listMounted(user);
  if (all.length === 0) return [];
  const located = locateVolumes(state, user);
  const directories = placeDirectories(state, user);
  const tracked = listDirectoryMounts(state, user).map(hostPathOf);
  const isProtected = protectsPlace(state, findLabels(state, user)) && !findStackHome(state, user);
  const last = directories?.isRequired ? undefined : placeSlot(state, user);
  // A host that has rejoined with the slot's volumes has the rest of its data too.
  const slot = located.length > 0 && !state.get("node", last?.nodeId ?? "") ? undefined : last;
  return all.map((mounted): Located => {
    const { isWritable, kind, name } = mounted;
    if (kind === "anonymous") return { ...mounted, place: placeAnonymous(state, user) };
    if (kind === "path") {
      // A protected path without a record is new to the slot.
      const isUnrecorded = !isSystemPath(name) && !(isProtected && isDataPath(name));
      const isKept = slot?.isRequired && isWritable && name === mounted.source && isUnrecorded;
      const directory = findDirectory(state, user, name);
      // The slot may have moved on since it last mounted a share, which its new node can have too.
      const lastNode = isOnShare(directory) ? state.get("node", last?.nodeId ?? "") : undefined;
      const latest = directory && { ...directory, ...(lastNode && toHostName(lastNode)) };
      const isTied = isProtected && isWritable && placesWriter(latest);
      const deciding = isTied ? latest : isProtected && followWriter(state, user, mounted, latest);
      const own = deciding && placeDirectory(state, deciding);
      const kept = isKept ? slot : isProtected ? placeTemplated(state, user, mounted) : undefined;
      const place = own || (kept ?? (tracked.includes(name) ? directories : undefined));
      // A path that the slot has not mounted for a while can be on another host than its others.
      const host = findStackHome(state, user) ?? directory ?? directories;
      const node = host && tracked.includes(name) ? findNodeOf(state, host) : undefined;
      return { ...mounted, place, node, directory, isProject: isProjectPath(state, user, name) };
    }
    const location = located.find(({ mount }) => mount.name === name);
    if (location !== undefined)
      return {
        ...mounted,
        location,
        node: location.node,
        place: placeOvertaken(state, user, location) ?? placeVolume(state, user, location),
      };
    const origin = locateOrigin(state, user, mounted.source);
    if (origin !== undefined) return { ...mounted, place: placeVolume(state, user, origin) };
    // Once the index has one of the slot's volumes, it lacks only new ones, and those that are named after their node.
    const isUnindexed = isWritable && (located.length === 0 || isTemplated(name));
    // A protected slot waits for its node if it has had any of these volumes. New ones can be created beside its other data.
    const isNew = isProtected && !slot?.isRequired;
    return { ...mounted, place: isUnindexed && !isNew ? slot : undefined };
  });
}

/** A reader's other data must not keep it on the copy that its writer has left. */
function followWriter(
  state: SwarmState,
  { serviceId }: VolumeUser,
  data: MountedData,
  own: DirectoryRecord | undefined,
): DirectoryRecord | undefined {
  if (data.isWritable || own === undefined) return undefined;
  const canJoin = fitsOnOneNode(state.get("service", serviceId)?.spec ?? {});
  return canJoin ? findMovedWriter(state, data, own) : undefined;
}

/** A slot's record decides only for the service that has written it, but those of its directories pass to a successor. */
function placeTemplated(state: SwarmState, user: VolumeUser, data: MountedData): Place | undefined {
  if (!data.isWritable || !isTemplated(data.name) || user.slot === 0) return undefined;
  const directory = findExpandedDirectory(state, data.name, user);
  return directory && placeDirectory(state, directory);
}

export interface DataNode extends Place {
  /** False if only the host's ports bind the task to the node. */
  readonly hasData: boolean;
}

/** Returns the one node on which the task belongs, or undefined if it has no data yet. */
export function findDataNode(state: SwarmState, user: VolumeUser): DataNode | undefined {
  const bindings = bindingsOf(state, user).filter(({ kind }) => kind !== "anonymous");
  const later = placeLaterData(state, user);
  if (later !== undefined) return { ...later, hasData: true };
  const contested = bindings.find(
    (it) => it.role !== "scratch" && it.directory && isContested(state, user, it.directory),
  );
  if (contested?.directory)
    return { ...placeContested(state, user, contested.directory), hasData: true };
  const all = listDeciding(state, user, bindings);
  const deciding = all.filter(
    ({ doubt, isRequired, nodeId }) =>
      isRequired || (doubt === undefined && !isNodeInvalid(state.get("node", nodeId))),
  );
  const first = deciding.find(({ doubt }) => doubt !== undefined) ?? deciding[0] ?? all[0];
  if (first === undefined) return undefined;
  const hasData =
    first.path === undefined || bindings.some((it) => it.place || it.kind === "volume");
  if (first.doubt !== undefined) return { ...first, hasData };
  const distant = deciding.find(({ nodeId }) => nodeId !== first.nodeId);
  if (distant === undefined) {
    const path = all.find((it) => it.path !== undefined)?.path;
    return { ...first, hasData, path, isRequired: deciding.some((it) => it.isRequired) };
  }
  const name = bindings.find(({ place }) => place === first)?.name ?? "";
  const home = findStackHome(state, user);
  const doubt = `it is on ${first.hostname}, ${splitDataDoubt} ${distant.hostname}${home ? homeDoubt + home.hostname : ""}`;
  return { ...first, hasData, isRequired: true, doubt: formatDoubt(name, doubt) };
}

/** A path that the task can do without may be on shared storage, so it decides only if nothing else does. */
function listDeciding(
  state: SwarmState,
  user: VolumeUser,
  bindings: readonly Binding[],
): readonly Place[] {
  const home = findStackHome(state, user) && placeDirectories(state, user);
  const ties = bindings.filter(
    ({ isFree, kind, place }) => place && !isFree && (kind === "volume" || place.isRequired),
  );
  // A share is also on the node that has the replica's local data.
  const local = ties.filter((it) => !isOnShare(it.directory) || it.place?.doubt !== undefined);
  const firm = (local.length > 0 ? local : ties).flatMap(({ place }) => place ?? []);
  if (firm.length > 0 || home !== undefined) return [...firm, ...(home ? [home] : [])];
  const writer = placeRemoteWriter(state, user);
  if (writer !== undefined) return [writer];
  const free = bindings.filter(({ isFree }) => isFree);
  const [slot, directories] = [placeSlot(state, user), placeDirectories(state, user)];
  // Only a directory's record recognizes a host that has rejoined, where the last task may have left its first files.
  const hasRejoined =
    !state.get("node", slot?.nodeId ?? "") && state.get("node", directories?.nodeId ?? "");
  const fallback =
    free.find(({ location }) => location)?.place ??
    (hasRejoined ? directories : (slot ?? directories));
  if (fallback === undefined) return [];
  return [
    free.length > 0 && !staysOnNode(state, user) ? { ...fallback, isRequired: false } : fallback,
  ];
}
