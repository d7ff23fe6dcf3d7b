// Detects node-local task data, so that advice to move a task can warn that the data stays behind.

import type { Node, Task } from "@swarmkit/proto/types";
import { isLocalVolume, isWritableBind } from "../local-data/index.ts";
import { nameSome, nodeName } from "../text/names.ts";
import { newestFirst } from "../text/time.ts";

export interface LocalData {
  /** For example `volume db_data`. */
  readonly what: string;
  /** The node where the slot last had a container. Undefined if the task history does not show it. */
  readonly node: Node | undefined;
}

/** Returns undefined if the task can move without losing data. `places` are the tasks of the same slot. */
export function findLocalData(
  task: Task,
  { nodes, places }: { readonly nodes: readonly Node[]; readonly places: readonly Task[] },
): LocalData | undefined {
  const mounts = (task.spec.container?.mounts ?? []).filter(
    (mount) => isLocalVolume(mount) || isWritableBind(mount),
  );
  // A task without a slot is tied to its node and never moves.
  if (mounts.length === 0 || task.slot === 0) return undefined;
  const [last] = places
    .filter(({ status }) => status.state === "RUNNING" || status.container?.containerId)
    .sort(newestFirst);
  const names = mounts.map(({ source, type }) => (type === "BIND" ? source : `volume ${source}`));
  return { what: nameSome(names), node: nodes.find(({ id }) => id === last?.nodeId) };
}

export function warnOfMove({ node, what }: LocalData): string {
  const place = node === undefined ? "the node where it ran" : nodeName(node);
  return `the task's data (${what}) is stored on ${place} and does not move with it to another node`;
}
