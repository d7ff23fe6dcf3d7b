// Decides which services a plan can leave unread. A service in doubt is read, which costs only time.
import { isTaskDirty, isUpdateUnderWay } from "@swarmkit/spec";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { isPendingNode } from "../model/pending-node.ts";
import { isNodeLost } from "../orchestrator/task-health.ts";
import { retentionOf } from "../orchestrator/task-reaper/task-reaper.ts";
import { findHold } from "../releases/holds.ts";
import { SteadyServices } from "../store/steady-services.ts";
import type { ServiceSummary, TaskSummary } from "../store/task-totals.ts";
import type { ReadView } from "../store/types.ts";

export function* findSteadyServices(
  view: ReadView,
  summary: TaskSummary,
): Generator<void, SteadyServices> {
  const steady = new SteadyServices(view, summary);
  for (const [id, tasks] of summary.services) {
    if (tasks === undefined || !isSteady(view, id, tasks)) steady.exclude(id);
    yield;
  }
  for (const nodeId of summary.nodes.keys()) {
    const node = view.get("node", nodeId);
    if (node !== undefined && !isNodeLost(node) && !isPendingNode(node)) continue;
    for (const task of view.find("task", { by: "node", nodeId })) steady.exclude(task.serviceId);
    yield;
  }
  return steady;
}

function isSteady(view: ReadView, id: string, tasks: ServiceSummary): boolean {
  const service = view.get("service", id);
  if (service?.spec.replicated?.replicas !== tasks.slotCount) return false;
  const retention = retentionOf(service, findCluster(view));
  return (
    !isUpdateUnderWay(service) &&
    findHold(view, service) === undefined &&
    (retention < 0 || tasks.tasksPerSlotMax <= Math.max(1, retention)) &&
    !tasks.samples.some((task) => isTaskDirty(service, task, undefined)) &&
    tasks.networkIds.every((networkId) => view.get("network", networkId) !== undefined)
  );
}
