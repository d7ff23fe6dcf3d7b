// A template gives each slot or node its own directory, which only an assigned task can name.

import type { Mount, Task } from "@swarmkit/proto/types";
import {
  findDirectory,
  findLabels,
  findNodeOf,
  perTaskTemplate,
  protectsData,
} from "@swarmkit/spec/data-model";
import { hostPathOf, isDataPath, isOnShare } from "@swarmkit/spec/directories";
import { withMounts } from "@swarmkit/spec/kept-mounts";
import { isTemplated } from "@swarmkit/spec/local-data";
import { expandContainer } from "../container/expand-container.ts";
import type { ReadView } from "../store/types.ts";

/** Returns a protected task with the host paths that its node mounts, or the same object. */
export function expandPaths(
  view: ReadView,
  task: Task,
  isIncluded: (path: string) => boolean = () => true,
): Task {
  const { container } = task.spec;
  const isLasting = (it: Mount): boolean =>
    isTemplated(hostPathOf(it)) && !perTaskTemplate.test(hostPathOf(it));
  if (!container?.mounts.some(isLasting) || !protectsData(view, findLabels(view, task)))
    return task;
  const node = view.get("node", task.nodeId)?.description;
  const expanded = node && expandContainer(task, container, node);
  if (!expanded?.ok) return task;
  const mounts = container.mounts.map((mount, index) => {
    const next = expanded.value.mounts[index] ?? mount;
    const path = hostPathOf(next);
    return isLasting(mount) && isDataPath(path) && isIncluded(path) ? next : mount;
  });
  return { ...task, spec: withMounts(task.spec, mounts) };
}

/** Expands the paths at which the node must have the slot's files. The slot's record, and not the path, decides about other nodes. */
export function expandKnownPaths(view: ReadView, task: Task): Task {
  return expandPaths(view, task, (path) => {
    const record = findDirectory(view, task, path);
    return (
      record !== undefined && (isOnShare(record) || findNodeOf(view, record)?.id === task.nodeId)
    );
  });
}
