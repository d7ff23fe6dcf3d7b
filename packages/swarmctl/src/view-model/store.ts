// Derives the rows from the swarm's objects. A flush visits only what the events since the last one have affected.

import type { Node, Resource, Service, Task, WatchMessage } from "@swarmkit/proto/types";
import { compareSlots } from "@swarmkit/spec";
import { nameTask, type Problem, toSlotState } from "@swarmkit/spec/problems";
import { toNodeRow } from "./node-row.ts";
import { drain, RowTable } from "./row-table.ts";
import { toServiceRow } from "./service-row.ts";
import { SlotIndex } from "./slot-index.ts";
import {
  type Connection,
  type Health,
  healthOrder,
  type ServiceSummary,
  type StackSummary,
  type TableName,
  type TablePatches,
  type ViewRows,
  type ViewUpdate,
} from "./summaries.ts";
import { SwarmObjects } from "./swarm-objects.ts";
import { toTaskRow } from "./task-row.ts";
import { Totals } from "./totals.ts";

/** The health of a slot also depends on the time. It catches up at this interval. */
export const refreshIntervalMs = 5000;

export interface ListedSwarm {
  readonly nodes: readonly Node[];
  readonly services: readonly Service[];
  readonly tasks: readonly Task[];
  /** The records of moves. */
  readonly resources?: readonly Resource[];
}

type Tables = { readonly [Name in TableName]: RowTable<ViewRows[Name]> };
type StackField = Health | "services" | "running" | "desired";

export class ViewStore {
  #objects = new SwarmObjects();
  #slots = new SlotIndex();
  readonly #stacks = new Totals<StackField>();
  readonly #dirtyStacks = new Set<string>();
  /** The stacks that have a problem of their own, although each of their services may be healthy. */
  #troubledStacks: readonly string[] = [];
  readonly #tables: Tables = {
    problems: new RowTable(),
    stacks: new RowTable(),
    services: new RowTable(),
    nodes: new RowTable(),
    tasks: new RowTable(),
  };
  #connection: Connection = { state: "connecting", message: "" };
  #flushedConnection = this.#connection;
  #refreshedMs = -Infinity;

  /** Works before the task's row is flushed, because its first log line can arrive earlier. */
  nameTask(id: string): string | undefined {
    const task = this.#objects.tasks.get(id);
    return task && nameTask(task, this.#objects.nodes.get(task.nodeId));
  }

  /** Replaces all objects. The next patch still has only the rows that differ. */
  reset({ nodes, resources = [], services, tasks }: ListedSwarm): void {
    const objects = new SwarmObjects();
    for (const node of nodes) objects.putNode(node);
    for (const service of services) objects.putService(service);
    for (const task of tasks) objects.putTask(task);
    for (const resource of resources) objects.putResource(resource);
    objects.setManagers(nodes);
    for (const name of ["nodes", "services", "tasks"] as const) {
      for (const id of this.#tables[name].rows.keys()) objects.dirty[name].add(id);
    }
    this.#objects = objects;
    this.#slots = new SlotIndex();
    this.#connection = { state: "live", message: "" };
  }

  apply({ events }: WatchMessage): void {
    for (const event of events) this.#objects.apply(event);
  }

  setManagers(listed: readonly Node[]): void {
    this.#objects.setManagers(listed);
  }

  /** The first problem of a service or node gets that object's ID, by which the object's own screens find it. */
  setProblems(listed: readonly Problem[]): void {
    const { problems } = this.#tables;
    const rows = new Map<string, Problem>();
    for (const problem of listed) {
      const { kind, objectId } = problem;
      const id = objectId === "" || kind === "backup" || rows.has(objectId) ? problem.id : objectId;
      rows.set(id, { ...problem, id });
    }
    for (const id of [...problems.rows.keys(), ...rows.keys()]) problems.put(id, rows.get(id));
    const troubled = listed.flatMap(({ kind, name }) => (kind === "stack" ? [name] : []));
    for (const name of [...this.#troubledStacks, ...troubled]) this.#dirtyStacks.add(name);
    this.#troubledStacks = troubled;
  }

  setConnection(connection: Connection): void {
    this.#connection = connection;
  }

  /** Brings the rows up to date. Returns undefined if nothing has changed. */
  flush(nowMs: number): ViewUpdate | undefined {
    const { dirty } = this.#objects;
    // Without a connection, silence does not mean that a task has recovered.
    if (
      this.#connection.state === "live" &&
      Math.abs(nowMs - this.#refreshedMs) >= refreshIntervalMs
    ) {
      this.#refreshedMs = nowMs;
      for (const key of this.#slots.recovering) dirty.slots.add(key);
    }
    for (const key of drain(dirty.slots)) this.#updateSlot(key, nowMs);
    for (const id of drain(dirty.tasks)) this.#updateTask(id);
    for (const id of drain(dirty.services)) this.#updateService(id);
    for (const id of drain(dirty.nodes)) this.#updateNode(id);
    for (const name of drain(this.#dirtyStacks))
      this.#tables.stacks.put(name, this.#toStackRow(name));
    const patches = this.#collect("takePatch");
    if (Object.keys(patches).length === 0 && this.#connection === this.#flushedConnection)
      return undefined;
    this.#flushedConnection = this.#connection;
    return { kind: "patch", connection: this.#connection, ...patches };
  }

  /** All rows as of the last flush. */
  snapshot(): ViewUpdate {
    return { kind: "snapshot", connection: this.#flushedConnection, ...this.#collect("snapshot") };
  }

  #collect(read: "snapshot" | "takePatch"): TablePatches {
    const patches = Object.entries(this.#tables).map(([name, table]) => [name, table[read]()]);
    return Object.fromEntries(patches.filter(([, patch]) => patch !== undefined));
  }

  #updateTask(id: string): void {
    const { nodes, services, tasks } = this.#objects;
    const task = tasks.get(id);
    this.#tables.tasks.put(
      id,
      task &&
        toTaskRow(task, {
          service: services.get(task.serviceId),
          node: nodes.get(task.nodeId),
          isFailing: this.#slots.failingTaskOf(this.#objects.slotKeyOf(task)) === id,
        }),
    );
  }

  #updateSlot(key: string, nowMs: number): void {
    const { dirty, nodes, services, tasksBySlot } = this.#objects;
    const tasks = [...tasksBySlot.get(key).values()].sort(compareSlots);
    const service = services.get(tasks[0]?.serviceId ?? "");
    const wasFailing = this.#slots.failingTaskOf(key);
    const serviceId = this.#slots.put(
      key,
      service && toSlotState(tasks, { service, nodes, nowMs }),
    );
    if (serviceId !== undefined) dirty.services.add(serviceId);
    for (const id of [wasFailing, this.#slots.failingTaskOf(key)]) if (id) dirty.tasks.add(id);
  }

  #updateService(id: string): void {
    const { services } = this.#tables;
    const objects = this.#objects;
    const service = objects.services.get(id);
    const row =
      service && toServiceRow(service, this.#slots.countsOf(id), objects.findLatestRunId(id));
    this.#addToStack(services.rows.get(id), -1);
    this.#addToStack(row, 1);
    services.put(id, row);
  }

  #updateNode(id: string): void {
    const node = this.#objects.findNodeWithStatus(id);
    this.#tables.nodes.put(id, node && toNodeRow(node, this.#objects.loads.get(id), this.#objects));
  }

  #addToStack(row: ServiceSummary | undefined, sign: 1 | -1): void {
    if (row === undefined || row.stack === "" || row.ownerId !== "") return;
    const { running } = row.counts;
    const desired = row.health === "completed" ? 0 : row.counts.desired;
    this.#stacks.add(row.stack, { [row.health]: 1, services: 1, running, desired }, sign);
    this.#dirtyStacks.add(row.stack);
  }

  #toStackRow(name: string): StackSummary | undefined {
    const sums = this.#stacks.get(name);
    const { desired = 0, running = 0, services = 0 } = sums;
    const isTroubled = services > 0 && this.#troubledStacks.includes(name);
    const health = healthOrder.find(
      (word) => (sums[word] ?? 0) > 0 || (isTroubled && word === "degraded"),
    );
    return health && { id: name, name, health, services, running, desired };
  }
}
