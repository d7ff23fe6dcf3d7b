// Finds the replicas that still use a host's directory after its writer has taken the data to another host.

import type { Task } from "@swarmkit/proto/types";
import { isWanted } from "../liveness.ts";
import type { SwarmState } from "../swarm-state.ts";
import { isTerminal } from "../task-state.ts";
import { type DirectoryRecord, isOnShare, isWithin, pathsOverlap } from "./directories.ts";
import { findLabels, protectsPlace } from "./protection.ts";
import { type Binding, bindingsOf } from "./read-model/bindings.ts";
import { findNodeOf, isLeftOver, listDirectories } from "./read-model/directory-locator.ts";

interface LeftUser {
  readonly task: Task;
  readonly binding: Binding;
}

/** Returns the protected replicas on the node that mount the path, a part of it, or a directory around it. */
function listRunning(state: SwarmState, path: string, nodeId: string): readonly LeftUser[] {
  return state
    .find("task", { by: "node", nodeId })
    .filter((it) => it.slot > 0 && it.jobIteration === undefined && isWanted(it))
    .filter((it) => !isTerminal(it.status.state) && protectsPlace(state, findLabels(state, it)))
    .flatMap((task) =>
      bindingsOf(state, task)
        .filter((it) => it.kind === "path" && it.role !== "scratch" && pathsOverlap(it.name, path))
        .map((binding) => ({ task, binding })),
    );
}

/** `record` is the writer's. A host on which the path is still some replica's data has no old copy. */
export function listLeftUsers(state: SwarmState, record: DirectoryRecord): readonly LeftUser[] {
  const { formerHostnames, isDiverged, isWritable, path } = record;
  if (!isWritable || formerHostnames.length === 0 || isDiverged) return [];
  if (isOnShare(record) || isLeftOver(state, record)) return [];
  return formerHostnames.flatMap((hostname) => {
    const nodeId = findNodeOf(state, { hostname, nodeId: "" })?.id;
    if (nodeId === undefined) return [];
    const isWritten = ({ binding }: LeftUser): boolean =>
      listDirectories(state)
        .filter((it) => it.isWritable && it.nodeId === nodeId && !isLeftOver(state, it))
        .some((it) => isWithin(it.path, path) && pathsOverlap(binding.name, it.path));
    return listRunning(state, path, nodeId).filter((it) => !isWritten(it));
  });
}
