// Decides which orphaned containers another agent should remove because their own node cannot: the node now has a
// different identity, or it is down and another agent can reach its containers.
import type {
  JudgeLeftoversRequest,
  JudgeLeftoversResponse,
  Leftover,
  Task,
} from "@swarmkit/proto/types";
import { compareTaskStates } from "@swarmkit/spec";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import type { ReadView } from "../store/types.ts";

/** Maximum number of tasks per request. */
export const leftoversMax = 1000;

/**
 * Stopping a task by mistake is worse than leaving it running, so this requires positive evidence: either an operator
 * removed the node, or the swarm has replaced the task. A task's absence from the store proves nothing, because the
 * store may have been restored from an older backup or belong to a different swarm.
 */
export function judgeLeftovers(
  { tasks }: JudgeLeftoversRequest,
  view: ReadView,
): Outcome<JudgeLeftoversResponse> {
  if (tasks.length > leftoversMax) {
    return refuse(
      "invalid-argument",
      `the request lists ${tasks.length} tasks; the limit is ${leftoversMax}`,
    );
  }
  const removed = findCluster(view)?.blacklistedCertificates ?? {};
  const isRemoved = (nodeId: string): boolean => Object.hasOwn(removed, nodeId);
  const ended = tasks.filter((task) => isRemoved(task.nodeId) || isAbandoned(task, view));
  const unknown = tasks
    .map(({ nodeId }) => nodeId)
    .filter((nodeId) => !isRemoved(nodeId) && view.get("node", nodeId) === undefined);
  return succeed({
    endedTaskIds: ended.map(({ taskId }) => taskId),
    unknownNodeIds: [...new Set(unknown)],
  });
}

/**
 * A node that is up stops its own tasks and keeps their logs. A node that is down may come back, so its task is left
 * running until a replacement has been scheduled.
 */
function isAbandoned({ nodeId, taskId }: Leftover, view: ReadView): boolean {
  const task = view.get("task", taskId);
  if (task?.nodeId !== nodeId || view.get("node", nodeId)?.status.state !== "DOWN") return false;
  if (compareTaskStates(task.desiredState, "REMOVE") >= 0) return true;
  return compareTaskStates(task.desiredState, "COMPLETE") > 0 && hasSuccessor(task, view);
}

/** A global service's task is replaced only on the same node, which here is down. */
function hasSuccessor({ serviceId, slot }: Task, view: ReadView): boolean {
  if (slot === 0) return false;
  return view
    .find("task", { by: "slot", serviceId, slot })
    .some((other) => other.nodeId !== "" && compareTaskStates(other.desiredState, "RUNNING") <= 0);
}
