// Finds the replicas that still use a host's directory after its writer has taken the data to another host.

import type { Node, Task } from "@swarmkit/proto/types";
import { meetsConstraints } from "../constraint.ts";
import { isWanted } from "../liveness.ts";
import { findServiceOf } from "../releases/in-force.ts";
import type { SwarmState } from "../swarm-state.ts";
import { isTerminal } from "../task-state.ts";
import { type Binding, bindingsOf } from "./bindings.ts";
import { type DirectoryRecord, isOnShare, isWithin } from "./directories.ts";
import { findNodeOf, findStackHome, isLeftOver, listDirectories } from "./directory-locator.ts";
import { findLabels, protectsPlace } from "./protection.ts";

/** A replica's mount of a path, of a part of it, or of a directory around it. */
export interface PathUser {
  readonly task: Task;
  readonly binding: Binding;
}

/** Returns the protected replicas on the node that mount the path. */
export function listPathUsers(
  state: SwarmState,
  path: string,
  nodeId: string,
): readonly PathUser[] {
  return state
    .find("task", { by: "node", nodeId })
    .filter((it) => it.slot > 0 && it.jobIteration === undefined && isWanted(it))
    .filter((it) => !isTerminal(it.status.state) && protectsPlace(state, findLabels(state, it)))
    .flatMap((task) =>
      bindingsOf(state, task)
        .filter((it) => it.kind === "path" && it.role !== "scratch" && overlaps(it.name, path))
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
        .some((it) => overlaps(binding.name, it.path));
    return listPathUsers(state, path, nodeId).filter((it) => !isWritten(it));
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
  if (!isWithin(binding.name, path) || bindingsOf(state, task).some(isTied)) return false;
  if ((findStackHome(state, task)?.nodeId ?? node.id) !== node.id) return false;
  return meetsConstraints(findServiceOf(state, task)?.spec.task ?? task.spec, node);
}

function overlaps(one: string, other: string): boolean {
  return isWithin(one, other) || isWithin(other, one);
}
