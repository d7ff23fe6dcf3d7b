// Finds everything that must move together: volumes that one service mounts, and services that mount one volume.

import type { Service, Task } from "@swarmkit/proto/types";
import { findServiceOf } from "../releases/in-force.ts";
import { isGlobal } from "../service-mode.ts";
import type { SwarmState } from "../swarm-state.ts";
import { findHolder, type Holder } from "./holders.ts";
import { localVolumesOf } from "./local-volumes.ts";
import { usersOf } from "./read-model/copy-users.ts";
import { isOnNode } from "./read-model/current-copies.ts";
import { listData, volumeOn } from "./read-model/data.ts";
import { currentOn, isVacant } from "./read-model/volume-index.ts";
import {
  findMount,
  locateOrigin,
  locateVolume,
  locateVolumes,
  sharersOf,
} from "./read-model/volume-locator.ts";
import { slotKey } from "./records.ts";
import {
  isSpread,
  listVolumeMounts,
  slotOfService,
  type VolumeMount,
  type VolumeUser,
} from "./volume-mounts.ts";

export interface MoveGroup {
  /** Names that depend on the node are still templates. */
  readonly volumes: readonly string[];
  /** The keys of the other slots that run on the volumes. */
  readonly companions: readonly string[];
  /** The tasks of those slots. */
  readonly tasks: readonly Task[];
  /** The services that will use the volumes on the target, whether or not they have tasks now. */
  readonly services: readonly Service[];
  /** A task that writes to one of the volumes and is tied to the source. */
  readonly globalWriter: Task | undefined;
}

export function findMoveGroup(state: SwarmState, first: VolumeUser, sourceId: string): MoveGroup {
  const volumes = new Set(listMoved(state, first, sourceId));
  const companions = new Map<string, Task>();
  const services = new Set<Service>();
  let globalWriter: Task | undefined;
  // A set's iterator also visits the entries that are added on the way.
  for (const name of volumes) {
    for (const task of usersOf(state, volumeOn(name, sourceId))) {
      const service = findServiceOf(state, task);
      const isFirst = task.serviceId === first.serviceId && task.slot === first.slot;
      if (service?.spec.global && findMount(task, name)?.isWritable) globalWriter = task;
      if (service?.spec.replicated === undefined || isFirst) continue;
      services.add(service);
      companions.set(slotKey(service.spec.annotations.name, task.slot), task);
      for (const other of listMoved(state, task, sourceId)) volumes.add(other);
    }
    for (const { service, mount } of sharersOf(state, name)) {
      if (isGlobal(service.spec) || (mount.isWritable && isSpread(service.spec, mount, state)))
        continue;
      const here = locateVolumes(state, slotOfService(service, 1)).filter(({ current }) =>
        isOnNode(current, sourceId),
      );
      if (!here.some((location) => location.mount.name === name)) continue;
      services.add(service);
      for (const location of here) volumes.add(location.mount.name);
    }
  }
  return {
    volumes: [...volumes],
    companions: [...companions.keys()].sort(),
    tasks: [...companions.values()],
    services: [...services],
    globalWriter,
  };
}

/** Returns the operation that keeps the slot's move from beginning. A move without a copy has no group. */
export function findMoveHolder(
  state: SwarmState,
  user: VolumeUser,
  { sourceId, targetId = "" }: { readonly sourceId: string; readonly targetId?: string },
  group: MoveGroup | undefined,
): Holder | undefined {
  const key = slotKey(user.serviceAnnotations.name, user.slot);
  const volumes = [...listData(user).map(({ name }) => name), ...(group?.volumes ?? [])];
  const move = { key, volumes, nodeIds: [sourceId], targetId, skipsCopy: group === undefined };
  return findHolder(state, { operation: "move", ...move });
}

/** Whether the node's copy of the volume has data that the swarm knows, and that a move must therefore not replace. */
export function hasOtherData(state: SwarmState, name: string, nodeId: string): boolean {
  const copy = currentOn(state, name, nodeId)?.onNodes.find((it) => it.nodeId === nodeId);
  return copy !== undefined && copy.generation > 0 && !isVacant(state, copy);
}

function listMoved(state: SwarmState, user: VolumeUser, sourceId: string): readonly string[] {
  const mounts = listVolumeMounts(user);
  const toPresent = (mount: VolumeMount): VolumeMount =>
    (locateVolume(state, user, mount) ?? locateOrigin(state, user, mount.source))?.mount ?? mount;
  const moved = mounts.map(toPresent).filter((mount) => {
    const current = locateVolume(state, user, mount)?.current;
    if (current === undefined) return mount.isWritable && user.slot > 0;
    return isOnNode(current, sourceId) && (mount.isWritable || !current.record.isPerNode);
  });
  const namedByNode = localVolumesOf(user.spec).filter(
    (source) => !mounts.some((mount) => mount.source === source),
  );
  return [...moved.map(({ name }) => name), ...namedByNode];
}
