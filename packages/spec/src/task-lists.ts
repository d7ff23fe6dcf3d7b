// Counting and ordering tasks for lists.
import type { Node, Service, Task } from "@swarmkit/proto/types";
import { judgeFitness } from "./fitness/index.ts";
import { isAvailable } from "./health.ts";
import { isOfThisRun, isWanted } from "./liveness.ts";
import { isGlobal } from "./service-mode.ts";
import { newestFirst } from "./text/time.ts";

/** The number of a service's running tasks, and of completed slots in a job's current iteration. */
export interface TaskCounts {
  readonly running: number;
  /**
   * The desired number of tasks: the replica count or, for a global service, the number of nodes that should run one.
   */
  readonly wanted: number;
  readonly completed: number;
}

/** Returns counts by service ID. Tasks on a down node are not counted as running, because their status is stale. Nor are unhealthy tasks. */
export function countTasks(
  services: readonly Service[],
  tasks: readonly Task[],
  nodes: readonly Node[],
): ReadonlyMap<string, TaskCounts> {
  const nodesById = new Map(nodes.map((node) => [node.id, node]));
  const byService = Map.groupBy(tasks, ({ serviceId }) => serviceId);
  return new Map(
    services.map((service) => {
      const own = byService.get(service.id) ?? [];
      return [service.id, countOwn(service, own, (nodeId) => nodesById.get(nodeId))];
    }),
  );
}

/** Counts the tasks of one service. */
export function countOwn(
  service: Service,
  own: readonly Task[],
  findNode: (nodeId: string) => Node | undefined,
): TaskCounts {
  const running = own.filter(
    ({ status, nodeId }) => isAvailable(status) && judgeFitness(findNode(nodeId)).isCounted,
  );
  const wanted = countWanted(service, own);
  return { running: running.length, wanted, completed: countCompleted(service, own) };
}

function countWanted({ spec }: Service, tasks: readonly Task[]): number {
  const count = spec.replicated?.replicas ?? spec.replicatedJob?.maxConcurrent;
  return count ?? new Set(tasks.filter(isWanted).map(({ nodeId }) => nodeId)).size;
}

function countCompleted(service: Service, tasks: readonly Task[]): number {
  if (service.jobStatus === undefined) return 0;
  const completed = tasks.filter(
    (task) => task.status.state === "COMPLETE" && isOfThisRun(task, service),
  );
  const isByNode = isGlobal(service.spec);
  return new Set(completed.map(({ slot, nodeId }) => (isByNode ? nodeId : slot))).size;
}

/** Compares by UTF-16 code unit, so that the order does not depend on the locale. */
export function compareText(left: string, right: string): number {
  return left < right ? -1 : left === right ? 0 : 1;
}

/** Orders the tasks of one service by slot, with the newest task of each slot first. */
export function compareSlots(left: Task, right: Task): number {
  return left.slot - right.slot || newestFirst(left, right) || compareText(left.id, right.id);
}
