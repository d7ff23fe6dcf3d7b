// Decides which anonymous volumes a service keeps, and which named volumes start with the files of one.

import type { Mount, Node, Service, ServiceSpec, TaskSpec } from "@swarmkit/proto/types";
import { isEqual } from "../equal.ts";
import { isWanted } from "../liveness.ts";
import { hasPreDeployHook } from "../pods/steps.ts";
import { runsAsJob } from "../policies/cron-policies.ts";
import { listFeatures } from "../policies/mixed-managers.ts";
import { hasFeature } from "../policies/node-features.ts";
import { type CopyRecord, isUnusedCopy } from "../records/volume-copies.ts";
import { ownerIdOf } from "../releases/runs.ts";
import { isGlobal } from "../service-mode.ts";
import { findCluster, type SwarmState } from "../swarm-state.ts";
import { nodeName } from "../text/names.ts";
import { isAdoptedMount } from "./compose-projects.ts";
import {
  addKeptMounts,
  isKeptMount,
  keptOriginOf,
  pathKeyOf,
  takenOverBy,
  toAnonymousMount,
  toKeptMount,
  toKeptPrefix,
  toKeptSource,
  withMounts,
  withTakeoverOf,
} from "./kept-mounts.ts";
import { hasDriverSettings, hasStickyVolumes, isLocalVolume } from "./local-volumes.ts";
import { withMemberVolumes } from "./member-volumes.ts";
import { protectsData } from "./protection.ts";
import { listSlotRecords } from "./read-model/slot-locator.ts";
import { listCopies, listCopiesLike } from "./read-model/volume-index.ts";
import { listVolumeMounts, slotOfService, toVolumeMount } from "./volume-mounts.ts";

/** Whether the service's new anonymous volumes stay with their replica. Those that it already keeps always do. */
export function keepsAnonymousVolumes(state: SwarmState, spec: ServiceSpec): boolean {
  return hasReplicas(spec) && protectsData(state, spec);
}

/** Whether the node can keep the volumes of a running task, and fill a named volume from a kept one. */
export function canKeepVolumes(node: Node): boolean {
  return listFeatures(node).includes("safe-defaults") && hasFeature(node, "volume-markers");
}

/**
 * Returns the spec as the leader stores it, or the same object if it has nothing to keep. The markers in `spec` only say
 * which paths are kept: every name is derived again, so a marker leads to no other service's data.
 */
export function withKeptMounts(state: SwarmState, spec: ServiceSpec): ServiceSpec {
  const given = spec.task.container?.mounts ?? [];
  const earlier = listEarlierMounts(state, spec);
  if (given.length === 0 && earlier.length === 0) return spec;
  const kept = [...earlier.map((it) => findOrigin(state, spec, it)), ...given].filter(isKeptMount);
  const written = withMemberVolumes(state, spec, earlier).map((it) =>
    withTakeover(state, spec, it, earlier),
  );
  const plain = { ...spec, task: withMounts(spec.task, written) };
  const imagePaths = kept
    .filter((it) => keptOriginOf(it) === "image" && !isOnlyHooks(state, spec, it))
    .map(keyOf);
  const isChosen = (mount: Mount): boolean =>
    kept.some((it) => keyOf(it) === keyOf(mount)) || protectsData(state, spec);
  const task = hasReplicas(spec) ? addKeptMounts(plain, imagePaths, isChosen) : plain.task;
  return isEqual(task.container?.mounts, given) ? spec : { ...spec, task };
}

/**
 * Returns why the named volume of `mount` cannot start with the files of the anonymous volume whose path it takes.
 * `others` are the specs of the swarm's services, with those of the same deployment.
 */
export function findTakeoverObstacle(
  state: SwarmState,
  spec: ServiceSpec,
  mount: Mount,
  others: readonly ServiceSpec[] = state.find("service", { by: "all" }).map((it) => it.spec),
): string | undefined {
  const { name } = spec.annotations;
  const volume = toVolumeMount(mount.source, true, slotOfService({ id: "", spec }, 1));
  if (!isLocalVolume(mount) || mount.readonly || volume === undefined || !isWhole(mount))
    return "only a whole, writable local volume without driver options can get the files";
  if (isGlobal(spec) && volume.isPerSlot) return "a global service has no slots";
  // A stopped service returns with any of the replicas that have kept files.
  const { replicas = 1 } = spec.replicated ?? {};
  const count =
    replicas || listSlotRecords(state, name).filter((it) => it.keptPaths?.length).length;
  if (count > 1 && !volume.isPerSlot)
    return "each replica has its own files, so the volume's name must contain {{.Task.Slot}}";
  const copies = listSlotCopies(state, spec, mount);
  if (copies.length > 0)
    return copies.every(isUnusedCopy)
      ? `volume ${mount.source} would stay empty, because only a volume that no task has mounted gets the files`
      : `volume ${mount.source} already has other data, on which the service would start`;
  const sharer = others.find(
    (other) =>
      other.annotations.name !== name &&
      listVolumeMounts(slotOfService({ id: "", spec: other }, 1)).some(
        (it) => it.name === volume.name,
      ),
  );
  if (sharer !== undefined)
    return `service ${sharer.annotations.name} also mounts volume ${volume.name}, and could start on it first`;
  if (hasPreDeployHook(spec)) return "the pre-deploy hook would start on the empty volume";
  const isInTurn = isGlobal(spec)
    ? spec.update?.order !== "START_FIRST"
    : hasStickyVolumes(spec, findCluster(state)?.spec);
  if (!isInTurn) return "the new task need not wait for the old one, or start on its node";
  const unable = listNodes(state, spec).find((node) => !canKeepVolumes(node));
  return unable && `node ${nodeName(unable)} cannot copy the files`;
}

/** Whether the mount's volume has yet to get the files of an anonymous one, which therefore still has the data. */
export function awaitsFiles(state: SwarmState, spec: ServiceSpec, mount: Mount): boolean {
  if (takenOverBy(mount) === undefined) return false;
  return listSlotCopies(state, spec, mount).every(
    (it) => it.presence === "reserved" || isUnusedCopy(it),
  );
}

/**
 * Returns the node on which an earlier service of this name has kept a volume for the slot. Without that service's
 * records, only a node that has the image can tell whether the slot mounts it.
 */
export function findKeptNodeId(
  state: SwarmState,
  { id, spec }: Service,
  slot: number,
): string | undefined {
  if (spec.replicated === undefined || !keepsAnonymousVolumes(state, spec)) return undefined;
  const prefix = toKeptPrefix(spec.annotations.name);
  const [last] = listCopiesLike(state, prefix)
    .filter(({ name, serviceId }) => name.startsWith(`${prefix}${slot}.`) && serviceId !== id)
    .filter((it) => it.state === "current" && it.presence === "reported" && !isUnusedCopy(it))
    .filter(({ nodeId }) => state.get("node", nodeId))
    .sort((left, right) => right.usedAt - left.usedAt);
  return last?.nodeId;
}

/** A service that drops such a mount again returns to its kept volume. */
function findOrigin(state: SwarmState, spec: ServiceSpec, mount: Mount): Mount {
  const source = toKeptSource(spec.annotations.name, mount.target, !spec.global);
  if (takenOverBy(mount) !== source || !awaitsFiles(state, spec, mount)) return mount;
  return toKeptMount(toAnonymousMount(mount.target), source, "image");
}

/** Marks a named volume that takes the path of an anonymous one. The mark stays, because a replica may start much later. */
function withTakeover(
  state: SwarmState,
  spec: ServiceSpec,
  mount: Mount,
  earlier: readonly Mount[],
): Mount {
  const old = earlier.find((it) => keyOf(it) === keyOf(mount));
  if (old === undefined || mount.type !== "VOLUME" || mount.source === "") return mount;
  const pending = takenOverBy(old);
  if (old.source === mount.source)
    return pending === undefined ? mount : withTakeoverOf(mount, pending);
  const isAnonymous = (isKeptMount(old) || isAdoptedMount(old)) && isWhole(old);
  const source = isAnonymous ? old.source : pending;
  if (source === undefined || (!isAnonymous && !awaitsFiles(state, spec, old))) return mount;
  return findTakeoverObstacle(state, spec, mount) === undefined
    ? withTakeoverOf(mount, source)
    : mount;
}

/** Returns the stored service's mounts, or the kept ones of a removed service of this name. */
function listEarlierMounts(state: SwarmState, spec: ServiceSpec): readonly Mount[] {
  const { name } = spec.annotations;
  if (!hasReplicas(spec)) return [];
  const [stored] = state.find("service", { by: "name", name });
  if (stored !== undefined) return stored.spec.task.container?.mounts ?? [];
  return listSlotRecords(state, name)
    .flatMap(({ keptPaths }) => keptPaths.map(decodeURIComponent))
    .map((path) => toKeptMount(toAnonymousMount(path), toKeptSource(name, path, true), "image"));
}

/** An image's volume that only a pre-deploy hook has had is unmounted with that image, since no running task would see it. */
function isOnlyHooks(state: SwarmState, spec: ServiceSpec, mount: Mount): boolean {
  const [stored] = state.find("service", { by: "name", name: spec.annotations.name });
  if (!stored || stored.spec.task.container?.image === spec.task.container?.image) return false;
  const hasMount = ({ container }: TaskSpec): boolean =>
    container?.mounts.some((it) => keyOf(it) === keyOf(mount)) === true;
  const path = encodeURIComponent(keyOf(mount));
  return (
    hasMount(stored.spec.task) &&
    !state.find("task", { by: "service", serviceId: stored.id }).some((it) => hasMount(it.spec)) &&
    !listSlotRecords(state, spec.annotations.name).some((it) => it.keptPaths.includes(path))
  );
}

export function hasReplicas(spec: ServiceSpec): boolean {
  const isRun = runsAsJob(spec) || ownerIdOf(spec) !== undefined;
  return spec.task.container !== undefined && !isRun;
}

function isWhole(mount: Mount): boolean {
  return !hasDriverSettings(mount) && !mount.volumeOptions?.subpath;
}

/** Omits the copies that are gone. */
export function listSlotCopies(
  state: SwarmState,
  spec: ServiceSpec,
  { source }: Mount,
): readonly CopyRecord[] {
  const slots = listSlotRecords(state, spec.annotations.name).map(({ slot }) => slot);
  const names = [1, ...slots].map(
    (slot) => toVolumeMount(source, true, slotOfService({ id: "", spec }, slot))?.name ?? source,
  );
  return [...new Set(names)]
    .flatMap((name) => listCopies(state, name))
    .filter(({ presence }) => presence !== "missing");
}

/** Returns the nodes that may have the service's data. */
function listNodes(state: SwarmState, { annotations: { name } }: ServiceSpec): readonly Node[] {
  const tasks = state
    .find("service", { by: "name", name })
    .flatMap(({ id }) => state.find("task", { by: "service", serviceId: id }).filter(isWanted));
  return [...listSlotRecords(state, name), ...tasks].flatMap(
    ({ nodeId }) => state.get("node", nodeId) ?? [],
  );
}

function keyOf({ target }: Mount): string {
  return pathKeyOf(target);
}
