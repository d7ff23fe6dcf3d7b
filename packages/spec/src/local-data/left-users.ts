// Finds the replicas that still use a host's directory after its writer has taken the data to another host.

import type { Node, Service, Task } from "@swarmkit/proto/types";
import { meetsConstraints } from "../constraint.ts";
import { isNodeInvalid } from "../fitness/judge-fitness.ts";
import { isWanted } from "../liveness.ts";
import { findServiceOf } from "../releases/in-force.ts";
import type { SwarmState } from "../swarm-state.ts";
import { isTerminal } from "../task-state.ts";
import { type Binding, bindingsOf } from "./bindings.ts";
import { type DirectoryRecord, isOnOwnDisk, isOnShare, isWithin } from "./directories.ts";
import { findNodeOf, findStackHome, isLeftOver, listDirectories } from "./directory-locator.ts";
import { findLabels, protectsData, protectsPlace } from "./protection.ts";
import { slotOfService } from "./volume-mounts.ts";

/** A replica's mount of a path, of a part of it, or of a directory around it. */
export interface PathUser {
  readonly task: Task;
  readonly binding: Binding;
}

/** Returns the protected tasks on the node that mount the path. A global task that only reads is an agent of its node. */
function listPathUsers(state: SwarmState, path: string, nodeId: string): readonly PathUser[] {
  const isProtected = (task: Task): boolean =>
    (task.slot > 0 ? protectsPlace : protectsData)(state, findLabels(state, task));
  return state
    .find("task", { by: "node", nodeId })
    .filter((it) => it.jobIteration === undefined && isWanted(it))
    .filter((it) => !isTerminal(it.status.state) && isProtected(it))
    .flatMap((task) =>
      bindingsOf(state, task)
        .filter((it) => it.kind === "path" && it.role !== "scratch" && overlaps(it.name, path))
        .filter((it) => task.slot > 0 || it.isWritable)
        .map((binding) => ({ task, binding })),
    );
}

/** `record` is the writer's. A host on which the path is still some replica's data has no old copy. */
export function listLeftUsers(state: SwarmState, record: DirectoryRecord): readonly PathUser[] {
  const { formerHostnames, isDiverged, isWritable, path } = record;
  if (!isWritable || formerHostnames.length === 0 || isDiverged) return [];
  if (isOnShare(record) || isLeftOver(state, record)) return [];
  return formerHostnames.flatMap((hostname) => {
    const nodeId = findNodeOf(state, { hostname, nodeId: "" })?.id;
    if (nodeId === undefined) return [];
    const isWritten = ({ binding }: PathUser): boolean =>
      listDirectories(state)
        .filter((it) => it.isWritable && it.nodeId === nodeId && !isLeftOver(state, it))
        .some((it) => isWithin(it.path, path) && overlaps(binding.name, it.path));
    return listPathUsers(state, path, nodeId).filter((it) => it.task.slot > 0 && !isWritten(it));
  });
}

/** Whether the replica would have all of its data on the node once the path is there. */
export function canFollow(
  state: SwarmState,
  { binding, task }: PathUser,
  path: string,
  node: Node,
): boolean {
  const isTied = ({ directory, isFree, kind, name, place }: Binding): boolean =>
    !isFree &&
    place?.isRequired === true &&
    place.nodeId !== node.id &&
    !(kind === "path" && (isWithin(name, path) || isOnShare(directory)));
  if (task.slot === 0) return false;
  if (!isWithin(binding.name, path) || bindingsOf(state, task).some(isTied)) return false;
  if ((findStackHome(state, task)?.nodeId ?? node.id) !== node.id) return false;
  return meetsConstraints(findServiceOf(state, task)?.spec.task ?? task.spec, node);
}

/** Returns why a slot's directories cannot go to the node. A host that is lost or drained must not hold them back. */
export function describeLeftUser(
  state: SwarmState,
  service: Service,
  slot: number,
  target: Node,
): string | undefined {
  if (!protectsPlace(state, service.spec)) return undefined;
  for (const own of bindingsOf(state, slotOfService(service, slot))) {
    const { directory, isFree, isWritable, name: path } = own;
    const source = directory && findNodeOf(state, directory);
    if (!isWritable || isFree || !isOnOwnDisk(directory)) continue;
    if (!source || source.id === target.id || isNodeInvalid(source)) continue;
    const left = listPathUsers(state, path, source.id)
      .filter(({ task }) => task.serviceId !== service.id || task.slot !== slot)
      .find((user) => !canFollow(state, user, path, target));
    if (left === undefined) continue;
    const { name } = left.task.serviceAnnotations;
    return `${name} would stay behind on the old copy of ${path}, because of its placement or its other files; ${adviseOnLeft(left, path)}`;
  }
  return undefined;
}

function adviseOnLeft({ binding, task }: PathUser, path: string): string {
  const { name } = task.serviceAnnotations;
  if (task.slot === 0) return `first exclude that node from ${name} with a constraint`;
  if (binding.isWritable && !isWithin(binding.name, path))
    return `copy all of ${binding.name}, and move ${name}.${task.slot} with --no-copy, which takes this replica along`;
  return `scale ${name} to 0 first; afterward, scale it up again and follow the advice of 'swarmctl status'`;
}

function overlaps(one: string, other: string): boolean {
  return isWithin(one, other) || isWithin(other, one);
}
