// Combines the locations of a task's volumes into the one node on which it belongs.
import type { Node, Service, Task } from "@swarmkit/proto/types";
import { isGlobal, isTerminal, isWanted, meetsConstraints } from "@swarmkit/spec";
import {
  findMissingBind,
  hostPathOf,
  isOnOwnDisk,
  replicasPerNodeMax,
} from "@swarmkit/spec/directories";
import { takesTasks } from "@swarmkit/spec/fitness";
import { findServiceOf } from "@swarmkit/spec/in-force";
import {
  formatDoubt,
  isSuperseded,
  isWritableBind,
  listVolumeMounts,
  localVolumesOf,
  moveMarkerOf,
  splitDataDoubt,
  type VolumeUser,
} from "@swarmkit/spec/local-data";
import { writesDataOf } from "@swarmkit/spec/local-data-operations";
import { nameSome } from "@swarmkit/spec/parse";
import { isOneOff } from "@swarmkit/spec/records";
import { hostOf } from "../model/engine-support.ts";
import { compareByCreation } from "../model/task-time.ts";
import {
  findDirectory,
  findStackHome,
  isProjectPath,
  listDirectoryMounts,
  locateDirectories,
} from "../records/directories.ts";
import { findDataNode, isSticky } from "../records/slot-data.ts";
import { isNodeInvalid } from "../records/task-liveness.ts";
import type { ReadView } from "../store/types.ts";
import type { Location, VolumeLocator } from "./volume-locator.ts";

export interface DataHome {
  /** The node may have been removed. */
  readonly nodeId: string;
  readonly hostname: string;
  /** If false, the task may start without the data while the node is unavailable. */
  readonly isRequired: boolean;
  /** False if only the host's ports bind the task to the node. */
  readonly hasData?: boolean;
  /** The host path that binds the task to the node, if one does. */
  readonly path?: string | undefined;
  /** Set if no node can run the task on its data, whatever the state of the nodes. */
  readonly doubt?: string | undefined;
}

/** Returns undefined if the task has no data yet. */
export function findDataHome(locator: VolumeLocator, user: VolumeUser): DataHome | undefined {
  const located = locator.locateAll(user);
  const homes = located.map((location) => toHome(locator, user, location));
  const directories = findDirectoryHome(locator.view, user);
  // An absolute path may be on shared storage, so it yields to the task's other data.
  const untracked = directories?.isRequired
    ? directories
    : (findUntrackedHome(locator, user, located) ?? (homes.length === 0 ? directories : undefined));
  const all = untracked === undefined ? homes : [...homes, untracked];
  const binding = all.filter(
    ({ doubt, isRequired, nodeId }) =>
      isRequired || (doubt === undefined && !isNodeInvalid(locator.view.get("node", nodeId))),
  );
  const [first = all[0]] = binding;
  if (first === undefined) return undefined;
  const doubtful = binding.find(({ doubt }) => doubt !== undefined);
  if (doubtful !== undefined) return doubtful;
  const distant = binding.find(({ nodeId }) => nodeId !== first.nodeId);
  if (distant === undefined)
    return { ...first, path: untracked?.path, isRequired: binding.some((it) => it.isRequired) };
  const name = located[homes.indexOf(first)]?.mount.name ?? "";
  const doubt = `it is on ${first.hostname}, ${splitDataDoubt} ${distant.hostname}`;
  return { ...first, isRequired: true, doubt: formatDoubt(name, doubt) };
}

/** Returns why the location does not name one node that has the data. */
export function describeDoubt({ mount, current, alternatives }: Location): string | undefined {
  const { record, holders } = current;
  if (alternatives.length > 0) {
    const hosts = [current, ...alternatives].map((one) => one.record.hostname);
    return formatDoubt(mount.name, `it has different data on ${nameSome(hosts)}`);
  }
  if (holders.length > 0) return undefined;
  const doubt = isSuperseded(record)
    ? `its current copy was on ${record.successor}, and no node reports it`
    : `it has been removed from ${record.hostname}`;
  return formatDoubt(mount.name, doubt);
}

function toHome(locator: VolumeLocator, user: VolumeUser, location: Location): DataHome {
  const { mount, current, node } = location;
  const { nodeId, hostname } = current.record;
  const isRequired = mustWait(locator, user, location);
  const isChoice = location.alternatives.length > 0 && !isRequired;
  // A writer that has started without the data does not decide for a sticky reader or newcomer.
  const owner = locator.ownerOf(user);
  const isWriter = mount.isWritable && (location.isOwn || current.record.serviceId === owner?.id);
  const awaitsChoice = !isWriter && owner !== undefined && isSticky(locator.view, owner);
  const alternatives = [...location.alternatives, ...(awaitsChoice ? current.rivals : [])];
  return {
    nodeId: node?.id ?? nodeId,
    hostname: node === undefined ? hostname || nodeId : hostOf(node),
    isRequired,
    doubt: isChoice ? undefined : describeDoubt({ ...location, alternatives }),
  };
}

/**
 * Whether the task must wait for the node that has its data. Invariant: a task starts without the data only if nobody has
 * asked to keep it, and the empty volume does not separate the task from a service whose data it is meant to share.
 */
function mustWait(locator: VolumeLocator, user: VolumeUser, location: Location): boolean {
  if (isOneOff({ annotations: user.serviceAnnotations })) return true;
  const { view } = locator;
  const { mount, current, node } = location;
  const owner = locator.ownerOf(user);
  const writer = view.get("service", current.record.serviceId);
  const sharers = current.record.isPerNode ? [] : locator.sharersOf(mount.name);
  const writers = [writer, ...sharers.filter((it) => it.mount.isWritable).map((it) => it.service)];
  const others = writers.filter((it): it is Service => it !== undefined && it.id !== owner?.id);
  // Any writer can ask to keep the data.
  if ([owner, ...others].some((service) => service && isSticky(view, service))) return true;
  const isReplica = view.get("service", user.serviceId)?.spec.replicated !== undefined;
  const isHook = !isReplica && (owner?.spec.replicated?.replicas ?? 0) > 0;
  // Hooks, jobs and readers follow the data of other writers, and never lead them to a new copy.
  if (!isReplica) return isHook || !mount.isWritable || others.length > 0;
  if (!mount.isWritable) return others.length > 0;
  // A writing replica can lead, once no other service can keep running on the old copy.
  if (node === undefined || isNodeInvalid(node) || current.record.isPerNode) return false;
  return locator.usersOn(node.id, mount.name).some(({ serviceId }) => {
    const service = view.get("service", serviceId);
    return serviceId !== user.serviceId && service !== undefined && !isGlobal(service.spec);
  });
}

function findDirectoryHome(view: ReadView, user: VolumeUser): DataHome | undefined {
  const host = locateDirectories(view, user);
  if (host === undefined) return undefined;
  const { hostname, nodeId } = host;
  const node = view.get("node", nodeId);
  const home = findStackHome(view, user);
  const isUnavailable = node !== undefined && !takesTasks(node);
  const paths = listDirectoryMounts(view, user).map(hostPathOf);
  // Another node's `./data` is outdated, or has the files of another replica.
  const hasOwnCopy = paths.some(
    (it) => isProjectPath(view, user, it) && isOnOwnDisk(findDirectory(view, user, it)),
  );
  const isRequired =
    home !== undefined ||
    (hasOwnCopy && !(node && isSentAway(view, user, node))) ||
    (isUnavailable && hasMissedDirectory(view, user));
  const [path = home?.directory] = paths;
  const hasData = paths.length > 0 || listVolumeMounts(user).length > 0;
  return { nodeId, hostname, isRequired, hasData, path };
}

/** Whether the service's own placement asks for another node, so that waiting would never end. */
function isSentAway(view: ReadView, { serviceId, slot, spec }: VolumeUser, node: Node): boolean {
  const others = view
    .find("task", { by: "node", nodeId: node.id })
    .filter((it) => it.serviceId === serviceId && it.slot !== slot && isWanted(it));
  const max = replicasPerNodeMax(view.get("service", serviceId)?.spec ?? {});
  return others.length >= max || !meetsConstraints(spec, node);
}

/** Whether the slot's last attempt on a node has shown that its directory is not on shared storage. */
function hasMissedDirectory(view: ReadView, { serviceId, slot }: VolumeUser): boolean {
  const tasks = view.find("task", { by: "slot", serviceId, slot });
  const last = tasks
    .filter((it) => isTerminal(it.status.state))
    .sort(compareByCreation)
    .at(-1);
  return last !== undefined && findMissingBind(last)?.bindOptions?.createmountpoint === true;
}

/** Bind mounts and volumes that are named after their node have no markers, so the slot's record stands for them. */
function findUntrackedHome(
  { view }: VolumeLocator,
  user: VolumeUser,
  located: readonly Location[],
): DataHome | undefined {
  const service = findServiceOf(view, user);
  const nodeId = service && findDataNode(view, service, user.slot);
  if (service === undefined || nodeId === undefined) return undefined;
  const node = view.get("node", nodeId);
  const isRequired = isSticky(view, service);
  const tracked = listVolumeMounts(user).map(({ source }) => source);
  const hasUntracked =
    localVolumesOf(user.spec).some((source) => !tracked.includes(source)) ||
    (isRequired && (user.spec.container?.mounts ?? []).some(isWritableBind));
  // A host that has rejoined with the slot's volumes has the rest of its data too.
  if (located.length > 0 && (!hasUntracked || node === undefined)) return undefined;
  return { nodeId, hostname: node === undefined ? nodeId : hostOf(node), isRequired };
}

/** Returns the tasks of removed services on the node that may be writing to the user's data. */
export function listEarlierWriters(
  view: ReadView,
  user: VolumeUser,
  nodeId: string,
): readonly Task[] {
  return view
    .find("task", { by: "node", nodeId })
    .filter(({ serviceId, status }) => !isTerminal(status.state) && !view.get("service", serviceId))
    .filter((task) => writesDataOf(task, user) && moveMarkerOf(task) !== "abandoned");
}
