// Finds the data that a move or a choice does not take along.

import type { Finding, Mount, Node, Task } from "@swarmkit/proto/types";
import { isWanted } from "../liveness.ts";
import { formatShellLine } from "../parse/index.ts";
import { nameSome } from "../parse/name-some.ts";
import { splitMark } from "../pods/members.ts";
import type { SwarmState } from "../swarm-state.ts";
import { nodeName } from "../text/names.ts";
import { isOnShare } from "./directories.ts";
import {
  hasStickyVolumes,
  isLocalVolume,
  isWritableBind,
  localVolumesOf,
  readOnlyVolumesOf,
} from "./local-volumes.ts";
import type { MoveGroup } from "./move-group.ts";
import { readsOnlyCopy } from "./path-surveys.ts";
import { findLabels, protectsPlace } from "./protection.ts";
import { type Binding, bindingsOf } from "./read-model/bindings.ts";
import { isOnNode } from "./read-model/current-copies.ts";
import { findStackHome } from "./read-model/directory-locator.ts";
import { findCopy, listCopies, meantBy } from "./read-model/volume-index.ts";
import { type MoveRecord, slotKey } from "./records.ts";
import { listVolumeMounts, slotOfService, type VolumeUser } from "./volume-mounts.ts";

export function toWarning(code: string, subject: string, reason: string, remedy = ""): Finding {
  return { code, severity: "warning", subject, reason, remedy };
}

export function volumeNamesOf(user: VolumeUser): readonly string[] {
  return listVolumeMounts(user).map(({ name }) => name);
}

/** Warns of the data that a task and the rest of its move group leave on their node. */
export function findUnmovedData(
  state: SwarmState,
  first: Task,
  group: MoveGroup,
  targetId: string,
): readonly Finding[] {
  const neighbors = state.find("task", { by: "node", nodeId: first.nodeId }).filter(isWanted);
  const reasons = [first, ...group.tasks].flatMap((task) => {
    // A task that has a home can move only to it.
    const provided = [
      ...listProvidedSources(state, task),
      ...(findStackHome(state, task)?.paths ?? []),
      ...bindingsOf(state, task).flatMap((it) =>
        it.kind === "path" && it.node?.id === targetId ? it.source : [],
      ),
    ];
    return [describeUncopied(task, provided) ?? [], describeReaders(task, neighbors)];
  });
  const { name } = first.serviceAnnotations;
  return [...new Set(reasons.flat())].map((reason) => toWarning("data-not-moved", name, reason));
}

/**
 * Returns the sources that a task does not miss after a move: those that tie nothing, shares, and the volumes with one current
 * copy, which a move takes along even if the task only reads it.
 */
export function listProvidedSources(state: SwarmState, task: Task): readonly string[] {
  const isProtected = protectsPlace(state, findLabels(state, task));
  return bindingsOf(state, task)
    .filter(
      ({ directory, isFree, name }) =>
        isFree ||
        (isProtected && isOnShare(directory)) ||
        meantBy(state, name).some(({ record }) => !record.isPerNode),
    )
    .map(({ source }) => source);
}

/** `provided` are volumes that reach the target in another way. Returns undefined if everything is copied. */
export function describeUncopied(task: Task, provided: readonly string[] = []): string | undefined {
  const copied = [...localVolumesOf(task.spec), ...provided];
  const left = (task.spec.container?.mounts ?? [])
    .filter(({ source }) => !copied.includes(source))
    .flatMap((mount) => describeMount(mount) ?? []);
  if (left.length === 0) return undefined;
  return `${slotKey(task.serviceAnnotations.name, task.slot)} moves without the data in ${nameSome([...new Set(left)])}`;
}

/** `neighbors` are the other tasks on the node that the writer leaves. All but the global ones move with it. */
export function describeReaders(writer: Task, neighbors: readonly Task[]): readonly string[] {
  const written = localVolumesOf(writer.spec);
  return neighbors.flatMap((reader) => {
    const volume = readOnlyVolumesOf(reader.spec).find((name) => written.includes(name));
    if (volume === undefined || reader.slot > 0 || reader.jobIteration !== undefined) return [];
    const { name } = reader.serviceAnnotations;
    return [`global service ${name} keeps reading the old copy of volume ${volume} on that node`];
  });
}

/** `sidecar` is empty for the main container. */
export function describePath(sidecar: string, path: string): string {
  return sidecar === "" ? path : `${path} of sidecar ${sidecar}`;
}

function describeMount(mount: Mount): string | undefined {
  const { readonly: isReadOnly, source, target, type } = mount;
  if (isWritableBind(mount)) return `bind mount ${source}`;
  if (type === "VOLUME" && source === "")
    return `the anonymous volume at ${describePath(...splitMark(target))}`;
  if (!isLocalVolume(mount)) return undefined;
  return `${isReadOnly ? "read-only" : "per-task"} volume ${source}`;
}

/** A task's volumes are chosen one at a time, so a choice that separates them cannot be refused. */
export function findSplitData(state: SwarmState, volume: string, node: Node): readonly Finding[] {
  const host = nodeName(node);
  const isDistant = (name: string): boolean => {
    const current = meantBy(state, name);
    return name !== volume && current.length > 0 && !current.some((it) => isOnNode(it, node.id));
  };
  // Scaling leaves gaps in the slot numbers, so the writers show which slots use the volume.
  const written = listCopies(state, volume).map(({ writer }) => writer);
  return state
    .find("service", { by: "all" })
    .filter(({ spec }) => spec.replicated !== undefined)
    .flatMap((service) => {
      const prefix = `${service.spec.annotations.name}.`;
      const key =
        [findCopy(state, volume, node.id)?.writer, ...written].find((it) =>
          it?.startsWith(prefix),
        ) ?? `${prefix}1`;
      const user = slotOfService(service, Number(key.slice(prefix.length)));
      const names = volumeNamesOf(user);
      const distant = names.includes(volume) ? names.filter(isDistant) : [];
      if (distant.length === 0) return [];
      const what = `${key} cannot start on ${host} yet: it also needs volume ${distant.join(", ")}, whose current data is on another node`;
      const remedy = `bring that data along with 'swarmctl service move ${key} ${formatShellLine([host])}', or give it up by choosing the copy on ${host} too`;
      return toWarning("data-split", key, what, remedy);
    });
}

/**
 * Returns a bind mount that a move cannot copy, and without which the replica must not start. One that is only read counts
 * only for a drain that has no volume to move, because any other move asks the nodes again.
 */
export function findLeftPath(
  state: SwarmState,
  user: VolumeUser,
  { isDrain, targetId }: Partial<Pick<MoveRecord, "isDrain" | "targetId">>,
): string | undefined {
  const labels = findLabels(state, user);
  const spec = state.get("service", user.serviceId)?.spec;
  if (spec === undefined || !(protectsPlace(state, labels) || hasStickyVolumes(spec)))
    return undefined;
  const binds = (user.spec.container?.mounts ?? []).filter(isWritableBind);
  const countsRead =
    isDrain && protectsPlace(state, labels) && localVolumesOf(user.spec).length === 0;
  const isLeft = ({ directory, isFree, node }: Binding): boolean =>
    !isFree &&
    !(node && node.id === targetId) &&
    !(isOnShare(directory) && protectsPlace(state, labels));
  return bindingsOf(state, user).find(
    (it) =>
      (binds.some(({ source }) => source === it.name) && isLeft(it)) ||
      (countsRead && readsOnlyCopy(state, user, it)),
  )?.name;
}
