// Tells a node which of its directories deployers can write to. Only the node can see whether a path leads through one.
import type { Node, Task } from "@swarmkit/proto/types";
import { taskMarkers } from "@swarmkit/spec/labels";
import { admitsLinks, type Loan, listHostPaths, mayBeOn } from "@swarmkit/spec/loans";
import { listFeatures } from "@swarmkit/spec/policies";
import { withTaskLabels } from "../model/task-markers.ts";
import type { ReadView } from "../store/types.ts";

/** Applies to the tasks of every stack, because a planted link redirects an administrator's mount too. */
export function withLentDirectories(
  view: ReadView,
  loans: readonly Loan[],
  task: Task,
  node: Node | undefined,
): Task {
  if (loans.length === 0 || listHostPaths(task.spec).length === 0) return task;
  // An earlier release would only copy the label to the container.
  if (node === undefined || !listFeatures(node).includes("loans")) return task;
  const paths = loans.filter((it) => admitsLinks(it) && mayBeOn(view, it, node));
  if (paths.length === 0) return task;
  const text = JSON.stringify([...new Set(paths.map(({ source }) => source))]);
  return withTaskLabels(task, { [taskMarkers.lentDirectories]: text });
}
