import type { Node, Service, Task } from "@swarmkit/proto/types";
import { countTasks, type TaskCounts } from "@swarmkit/spec";
import { isContainerAttachment } from "@swarmkit/spec/container-attachment";
import { type NamesById, nodeName, serviceName } from "../format/names.ts";
import { sortNodes } from "../format/node-table.ts";
import { sortServices } from "../format/service-table.ts";
import { sortTasks } from "../format/task-table.ts";

/** A snapshot of the swarm. */
export interface Swarm {
  readonly nodes: readonly Node[];
  readonly services: readonly Service[];
  readonly tasks: readonly Task[];
}

/** The latest snapshot, and the reason it may be stale. */
export interface SwarmSnapshot {
  readonly swarm: Swarm;
  /** Why updates have stopped. Undefined while they are arriving. */
  readonly trouble: string | undefined;
}

/** A snapshot that is sorted and counted once, and reused for many renders. */
export interface Overview {
  readonly nodes: readonly Node[];
  readonly services: readonly Service[];
  readonly nodeNames: NamesById;
  /** Running task counts by node ID. */
  readonly runningOn: ReadonlyMap<string, number>;
  readonly taskCounts: ReadonlyMap<string, TaskCounts>;
  /** Sorted tasks by service ID. */
  readonly tasksOf: ReadonlyMap<string, readonly Task[]>;
}

export function toOverview({ nodes, services, tasks }: Swarm): Overview {
  const running = tasks.filter(
    (task) => task.status.state === "RUNNING" && !isContainerAttachment(task),
  );
  const byNode = Map.groupBy(running, ({ nodeId }) => nodeId);
  const serviceNames = new Map(services.map((service) => [service.id, serviceName(service)]));
  return {
    nodes: sortNodes(nodes),
    services: sortServices(services),
    nodeNames: new Map(nodes.map((node) => [node.id, nodeName(node)])),
    runningOn: new Map([...byNode].map(([id, own]) => [id, own.length])),
    taskCounts: countTasks(services, tasks, nodes),
    tasksOf: Map.groupBy(sortTasks(tasks, serviceNames), ({ serviceId }) => serviceId),
  };
}
