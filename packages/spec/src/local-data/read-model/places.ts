// Decides, for each source of evidence, on which node a task's data is and whether the task must wait for that node.

import type { Node, Service, Task } from "@swarmkit/proto/types";
import { meetsConstraints } from "../../constraint.ts";
import { isNodeInvalid, isNodeLost, takesTasks } from "../../fitness/judge-fitness.ts";
import { isWanted, mayBeRunning } from "../../liveness.ts";
import { nameSome } from "../../parse/name-some.ts";
import { isOneOff } from "../../records/one-offs.ts";
import { isUnusedCopy } from "../../records/volume-copies.ts";
import { findServiceOf } from "../../releases/in-force.ts";
import { isGlobal } from "../../service-mode.ts";
import type { SwarmState } from "../../swarm-state.ts";
import { isTerminal } from "../../task-state.ts";
import { newestFirst } from "../../text/time.ts";
import { wireTexts } from "../../text/wire-texts.ts";
import {
  type DirectoryRecord,
  findMissingBind,
  hostPathOf,
  isOnOwnDisk,
  listLaterRivals,
  replicasPerNodeMax,
  toHostName,
} from "../directories.ts";
import { isImported } from "../imports.ts";
import { copiedPrefix } from "../kept-mounts.ts";
import { listRemoteWrites } from "../local-volumes.ts";
import { findLabels, isStickyByProtection, protectsPlace } from "../protection.ts";
import { slotKey } from "../records.ts";
import { differentDataDoubt, formatDoubt, hasStopped, rivalFilesDoubt } from "../task-moves.ts";
import type { VolumeUser } from "../volume-mounts.ts";
import { usersOf } from "./copy-users.ts";
import { isOnNode, isSuperseded } from "./current-copies.ts";
import { volumeOn } from "./data.ts";
import {
  findDirectory,
  findNodeOf,
  findStackHome,
  isProjectPath,
  listDirectoryMounts,
  locateDirectories,
} from "./directory-locator.ts";
import { awaitsSlotNode, findSlotNodeId, findSlotRecord, isSticky } from "./slot-locator.ts";
import { type Location, locateOrigin, ownerOf, sharersOf } from "./volume-locator.ts";

export interface Place {
  /** The node may have been removed. */
  readonly nodeId: string;
  readonly hostname: string;
  /** If false, the task may start without the data while the node is unavailable. */
  readonly isRequired: boolean;
  /** Set if no node can run the task on its data, whatever the state of the nodes. */
  readonly doubt?: string | undefined;
  /** The host path that binds the task to the node, if one does. */
  readonly path?: string | undefined;
}

export function placeVolume(state: SwarmState, user: VolumeUser, location: Location): Place {
  const { mount, current, node } = location;
  const { nodeId, hostname } = current.record;
  const isRequired = mustWait(state, user, location);
  const isChoice = location.alternatives.length > 0 && !isRequired;
  // Of diverged copies, a writer continues with the one that it has used last. Any other sticky user waits for a choice.
  const owner = ownerOf(state, user);
  const isWriter = mount.isWritable && (location.isOwn || current.record.serviceId === owner?.id);
  const awaitsChoice = !isWriter && owner !== undefined && isSticky(state, owner);
  const alternatives = [...location.alternatives, ...(awaitsChoice ? current.rivals : [])];
  return {
    ...(node === undefined ? { nodeId, hostname: hostname || nodeId } : toHostName(node)),
    isRequired,
    doubt: isChoice ? undefined : describeDoubt({ ...location, alternatives }),
  };
}

/** A replica must not follow another service's copy of a volume to a node that lacks the anonymous files which it takes over. */
export function placeOvertaken(
  state: SwarmState,
  user: VolumeUser,
  { current, isOwn, mount }: Location,
): Place | undefined {
  const key = slotKey(user.serviceAnnotations.name, user.slot);
  const { hostname, serviceId, usedBy } = current.record;
  const origin =
    isOwn || ["", user.serviceId].includes(serviceId)
      ? undefined
      : locateOrigin(state, user, mount.source);
  if (origin?.current.record.writer !== key || isOnNode(current, origin.node?.id ?? ""))
    return undefined;
  if (origin.current.record.usedBy.startsWith(copiedPrefix)) return undefined;
  const place = placeVolume(state, user, origin);
  const why = `${usedBy} has used it on ${hostname}, so it cannot get the files of the anonymous volume on ${place.hostname}; roll the service back, and then mount a volume that nothing else uses`;
  return { ...place, isRequired: true, doubt: formatDoubt(mount.name, why) };
}

/** Returns why the location does not name one node that has the data. */
export function describeDoubt({ mount, current, alternatives }: Location): string | undefined {
  const { record, onNodes } = current;
  if (alternatives.length > 0) {
    const hosts = [current, ...alternatives].map((one) => one.record.hostname);
    return formatDoubt(mount.name, differentDataDoubt + nameSome(hosts));
  }
  if (onNodes.length > 0) return undefined;
  const doubt = isSuperseded(record)
    ? `its current copy was on ${record.successor}, and no node reports it`
    : `it has been removed from ${record.hostname}`;
  return formatDoubt(mount.name, doubt);
}

/**
 * Whether the task must wait for the node that has its data. Invariant: a task starts without the data only if nobody has
 * asked to keep it, and the empty volume does not separate the task from a service whose data it is meant to share.
 */
function mustWait(state: SwarmState, user: VolumeUser, location: Location): boolean {
  if (isOneOff({ annotations: user.serviceAnnotations })) return true;
  const { mount, current, node } = location;
  const owner = ownerOf(state, user);
  const writer = state.get("service", current.record.serviceId);
  const sharers = current.record.isPerNode ? [] : sharersOf(state, mount.name);
  const writers = [writer, ...sharers.filter((it) => it.mount.isWritable).map((it) => it.service)];
  const others = writers.filter((it): it is Service => it !== undefined && it.id !== owner?.id);
  // Any writer can ask to keep the data.
  if ([owner, ...others].some((service) => service && isSticky(state, service))) return true;
  const isReplica = state.get("service", user.serviceId)?.spec.replicated !== undefined;
  const isHook = !isReplica && (owner?.spec.replicated?.replicas ?? 0) > 0;
  if (!isReplica && owner !== undefined && protectsPlace(state, owner.spec)) return true;
  // Hooks, jobs and readers follow the data of other writers, and never lead them to a new copy.
  if (!isReplica) return isHook || !mount.isWritable || others.length > 0;
  if (!mount.isWritable) return others.length > 0 || keepsReadData(state, owner, location);
  // A writing replica can lead, once no other service can keep running on the old copy.
  if (node === undefined || isNodeInvalid(node) || current.record.isPerNode) return false;
  return usersOf(state, volumeOn(mount.name, node.id)).some(({ serviceId }) => {
    const service = state.get("service", serviceId);
    return serviceId !== user.serviceId && service !== undefined && !isGlobal(service.spec);
  });
}

/** A copy that a task or an import has written, or the slot's own, is data, even if it is only read now. A reader gives a copy no generation. */
function keepsReadData(
  state: SwarmState,
  reader: Service | undefined,
  { alternatives, current: { record }, isOwn }: Location,
): boolean {
  const isWritten = record.generation > 0 && (isOwn || !record.isPerNode) && !isUnusedCopy(record);
  const isAnyCopy = alternatives.length > 0 && record.serviceId === "" && !isImported(record);
  if (!isWritten || isAnyCopy || reader === undefined) return false;
  return isStickyByProtection(state, reader.spec);
}

/** All of a task's directories are on one host, which is its stack's home if it uses that. */
export function placeDirectories(state: SwarmState, user: VolumeUser): Place | undefined {
  const host = locateDirectories(state, user);
  if (host === undefined) return undefined;
  const { hostname, nodeId } = host;
  const node = state.get("node", nodeId);
  const home = findStackHome(state, user);
  const isUnavailable = node !== undefined && !takesTasks(node);
  const paths = listDirectoryMounts(state, user).map(hostPathOf);
  // Another node's `./data` is outdated, or has the files of another replica.
  const hasOwnCopy = paths.some(
    (it) => isProjectPath(state, user, it) && isOnOwnDisk(findDirectory(state, user, it)),
  );
  const isRequired =
    home !== undefined ||
    (hasOwnCopy && !(node && isSentAway(state, user, node))) ||
    (isUnavailable && hasMissedDirectory(state, user));
  return { nodeId, hostname, isRequired, path: paths[0] ?? home?.directory };
}

/** A protected directory keeps its task on its own host. */
export function placeDirectory(state: SwarmState, directory: DirectoryRecord): Place {
  const node = findNodeOf(state, directory);
  const { hostname, nodeId } = node === undefined ? directory : toHostName(node);
  return { nodeId, hostname, isRequired: true, path: directory.path };
}

/** A deployment that takes the stack's home to a rival has chosen that host's directory. */
export function isContested(
  state: SwarmState,
  user: VolumeUser,
  { hostname, rivalHostnames = [] }: DirectoryRecord,
): boolean {
  const rivals = rivalHostnames.filter((it) => it !== hostname);
  return rivals.length > 0 && !rivals.includes(findStackHome(state, user)?.hostname ?? "");
}

export function placeContested(
  state: SwarmState,
  user: VolumeUser,
  directory: DirectoryRecord,
): Place {
  const { hostname, path, rivalHostnames = [] } = directory;
  const later = listLaterRivals(directory);
  const home = findStackHome(state, user);
  const doubt = [
    later.length > 0 ? wireTexts.laterDirectory.format(nameSome(later)) : "",
    home ? wireTexts.contestedHome.format(home.hostname, home.directory) : "",
    `${nameSome([hostname, ...rivalHostnames])} ${rivalFilesDoubt}`,
  ].join("");
  return { ...placeDirectory(state, directory), doubt: formatDoubt(path, doubt) };
}

/** Whether the service's own placement asks for another node, so that waiting would never end. */
function isSentAway(state: SwarmState, { serviceId, slot, spec }: VolumeUser, node: Node): boolean {
  const others = state
    .find("task", { by: "node", nodeId: node.id })
    .filter((it) => it.serviceId === serviceId && it.slot !== slot && isWanted(it));
  const max = replicasPerNodeMax(state.get("service", serviceId)?.spec ?? {});
  return others.length >= max || !meetsConstraints(spec, node);
}

/** Whether the slot's last attempt on a node has shown that its directory is not on shared storage. */
function hasMissedDirectory(state: SwarmState, user: VolumeUser): boolean {
  const last = findLastAttempt(state, user);
  return last !== undefined && findMissingBind(last)?.bindOptions?.createmountpoint === true;
}

/** Whether a node has rejected the slot's last attempt for a source that it lacks or cannot read. */
export function hasRejectedBind(state: SwarmState, user: VolumeUser): boolean {
  const last = findLastAttempt(state, user);
  if (last === undefined) return false;
  return findMissingBind(last) !== undefined || last.status.err.includes('for type "bind": stat ');
}

function findLastAttempt(state: SwarmState, { serviceId, slot }: VolumeUser): Task | undefined {
  return state
    .find("task", { by: "slot", serviceId, slot })
    .filter((it) => isTerminal(it.status.state))
    .sort((left, right) => newestFirst(right, left))
    .at(-1);
}

/** Stands in for the data that has no record of its own. */
export function placeSlot(state: SwarmState, user: VolumeUser): Place | undefined {
  const service = findServiceOf(state, user);
  const nodeId = service && findSlotNodeId(state, service, user.slot);
  if (service === undefined || nodeId === undefined) return undefined;
  return toPlace(state, nodeId, awaitsSlotNode(state, service, user.slot));
}

/** Whether protection keeps a replica's next task from starting until this one is known to have stopped. */
export function guardsRemoteWrites(state: SwarmState, user: VolumeUser): boolean {
  const labels = findLabels(state, user);
  return listRemoteWrites(labels, user.spec).length > 0 && isStickyByProtection(state, labels);
}

/** Any node can mount a remote volume, so it binds a replica only to a lost node on which its task may still be writing. */
export function placeRemoteWriter(state: SwarmState, user: VolumeUser): Place | undefined {
  const service = guardsRemoteWrites(state, user) ? findServiceOf(state, user) : undefined;
  const last =
    service?.spec.replicated && findSlotRecord(state, service.spec.annotations.name, user.slot);
  if (last === undefined || !isNodeLost(state.get("node", last.nodeId))) return undefined;
  const tasks = state
    .find("task", { by: "slot", serviceId: last.serviceId, slot: user.slot })
    .filter(({ nodeId }) => nodeId === last.nodeId);
  // The record may be a removed service's, whose data only its tasks show. The service's own tasks may have been reaped.
  const mayWrite =
    tasks.some((it) => !hasStopped(it) && guardsRemoteWrites(state, it)) ||
    (tasks.length === 0 && last.serviceId === user.serviceId);
  return mayWrite ? toPlace(state, last.nodeId, true) : undefined;
}

/** An anonymous volume exists only with the task that has created it. */
export function placeAnonymous(
  state: SwarmState,
  { serviceId, slot }: VolumeUser,
): Place | undefined {
  const task = state.find("task", { by: "slot", serviceId, slot }).find(mayBeRunning);
  return task && toPlace(state, task.nodeId, false);
}

function toPlace(state: SwarmState, nodeId: string, isRequired: boolean): Place {
  return {
    nodeId,
    hostname: state.get("node", nodeId)?.description?.hostname || nodeId,
    isRequired,
  };
}
