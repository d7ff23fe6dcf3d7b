// Finds the replicas that still read a host's directory after its writer has taken the data to another host.

import type { Task } from "@swarmkit/proto/types";
import { isWanted } from "../liveness.ts";
import type { SwarmState } from "../swarm-state.ts";
import { isTerminal } from "../task-state.ts";
import { bindingsOf } from "./bindings.ts";
import { type DirectoryRecord, isOnShare, isWithin } from "./directories.ts";
import { findNodeOf, isLeftOver, listDirectories } from "./directory-locator.ts";
import { findLabels, protectsPlace } from "./protection.ts";

/** `record` is the writer's. A host on which another replica still writes to the path has no old copy. */
export function listLeftReaders(state: SwarmState, record: DirectoryRecord): readonly Task[] {
  const { formerHostnames, isDiverged, isWritable, path } = record;
  if (!isWritable || formerHostnames.length === 0 || isDiverged) return [];
  if (isOnShare(record) || isLeftOver(state, record)) return [];
  return formerHostnames.flatMap((hostname) => {
    const nodeId = findNodeOf(state, { hostname, nodeId: "" })?.id;
    if (nodeId === undefined) return [];
    const isWritten = (name: string): boolean =>
      listDirectories(state)
        .filter((it) => it.isWritable && it.nodeId === nodeId && !isLeftOver(state, it))
        .some((it) => isWithin(name, it.path) || isWithin(it.path, name));
    const reads = (task: Task): boolean =>
      bindingsOf(state, task)
        .filter((it) => it.kind === "path" && !it.isWritable && it.role !== "scratch")
        .some(({ name }) => isWithin(name, path) && !isWritten(name));
    return state
      .find("task", { by: "node", nodeId })
      .filter((it) => it.slot > 0 && it.jobIteration === undefined && isWanted(it))
      .filter((it) => !isTerminal(it.status.state) && protectsPlace(state, findLabels(state, it)))
      .filter(reads);
  });
}
