// Plans global services and global jobs, which have one task on every node that satisfies their constraints. A plan can
// cover all nodes or a single changed node.
import type { Node, Service, Task } from "@swarmkit/proto/types";
import { isJob, isOfThisRun, isStopped, isWanted } from "@swarmkit/spec";
import { findVersionFor } from "@swarmkit/spec/in-force";
import type { ReadView } from "../../store/types.ts";
import { findInstanceTasks } from "../instance.ts";
import { planSuperseded } from "../jobs/plan-superseded.ts";
import { judgeNode } from "../node-eligibility.ts";
import {
  type Addition,
  type Ending,
  type FindStanding,
  planAddition,
  type ServicePlan,
} from "../service-plan.ts";
import { isDone } from "../task-health.ts";

/** A node, possibly already removed, and the service's tasks on it. */
export interface Place {
  readonly nodeId: string;
  readonly node: Node | undefined;
  readonly tasks: readonly Task[];
}

/** Runs in time linear in the number of nodes and the service's tasks. */
export function findPlaces(view: ReadView, service: Service): readonly Place[] {
  const tasks = view.find("task", { by: "service", serviceId: service.id });
  const byNode = Map.groupBy(tasks, ({ nodeId }) => nodeId);
  const nodes = new Map(view.find("node", { by: "all" }).map((node) => [node.id, node]));
  const nodeIds = new Set([...nodes.keys(), ...byNode.keys()]);
  return [...nodeIds].map((nodeId) => ({
    nodeId,
    node: nodes.get(nodeId),
    tasks: byNode.get(nodeId) ?? [],
  }));
}

/** Runs in time linear in the number of tasks on the node. */
export function findPlace(view: ReadView, service: Service, nodeId: string): Place {
  const tasks = findInstanceTasks(view, { serviceId: service.id, slot: 0, nodeId });
  return { nodeId, node: view.get("node", nodeId), tasks };
}

/** Plans the service's tasks on the given nodes (swarmkit manager/orchestrator/global and jobs/global). */
export function planGlobal(
  view: ReadView,
  service: Service,
  places: readonly Place[],
  findStanding: FindStanding,
): ServicePlan {
  const kept: (readonly Task[])[] = [];
  const added: Addition[] = [];
  const ended: Ending[] = [];
  const discarded: Task[] = [];
  const isOff = isStopped(service.spec);
  for (const { nodeId, node, tasks: all } of places) {
    if (isOff) {
      // A task that was only shut down would keep its node occupied under a restart policy of `none`.
      const left = all.filter(({ desiredState }) => desiredState !== "REMOVE");
      if (left.length > 0) ended.push({ tasks: left, desired: "REMOVE" });
      continue;
    }
    const tasks = all.filter((task) => isOfThisRun(task, service));
    ended.push(...planSuperseded(all, service));
    const eligibility = judgeNode(findVersionFor(view, service, { nodeId, slot: 0 }), node);
    // A job that completed on a node is not run again, whatever happens to the node.
    if (tasks.some(isDone)) continue;
    if (eligibility === "ineligible") {
      if (node === undefined && !isJob(service.spec)) discarded.push(...tasks);
      else if (tasks.some(isWanted)) ended.push({ tasks, desired: "SHUTDOWN" });
      continue;
    }
    if (eligibility === "paused") continue;
    const standing = findStanding(tasks, service);
    if (standing.length > 0) kept.push(standing);
    else added.push(planAddition(view, { serviceId: service.id, slot: 0, nodeId }, all));
  }
  return { kept, added, ended, discarded };
}
