// Totals of the committed tasks for each service and node. They let a plan leave most tasks unread
// (docs/inside/placement.md).
import type { Task } from "@swarmkit/proto/types";
import { isTerminal } from "@swarmkit/spec";
import { addCount } from "../lib/keyed.ts";
import { hostPorts } from "../model/networks/host-ports.ts";
import type { StoreEvent } from "./types.ts";

/** What the plain running tasks of a node use. */
export interface NodeLoad {
  taskCount: number;
  nanoCpus: number;
  memoryBytes: number;
  /** The number of tasks on each network, by ID. */
  readonly networks: Map<string, number>;
}

/** Describes a service that has only plain tasks, of which exactly one is running in each slot. */
export interface ServiceSummary {
  readonly slotCount: number;
  readonly tasksPerSlotMax: number;
  /** A running task of each spec version. */
  readonly samples: readonly Task[];
  readonly networkIds: readonly string[];
}

export interface TaskSummary {
  /** Has every service ID that a task refers to. The value is undefined if the tasks cannot be summarized. */
  readonly services: ReadonlyMap<string, ServiceSummary | undefined>;
  readonly nodes: Map<string, NodeLoad>;
}

type Kind = "running" | "history" | "other";
type Sign = 1 | -1;

export class TaskTotals {
  readonly #services = new Map<string, ServiceTotals>();
  readonly #nodes = new Map<string, NodeLoad>();

  constructor(tasks: readonly Task[] = []) {
    for (const task of tasks) this.#count(task, 1);
  }

  observe(events: readonly StoreEvent[]): void {
    for (const event of events) {
      if (event.table !== "task") continue;
      // Most updates concern tasks that are starting or stopping, and change no total.
      if (event.kind === "update" && isOther(event.old) && isOther(event.object)) continue;
      this.#count(event.object, event.kind === "remove" ? -1 : 1);
      if (event.kind === "update") this.#count(event.old, -1);
    }
  }

  /** Returns a copy that later commits do not change. */
  summarize(): TaskSummary {
    const services = new Map<string, ServiceSummary | undefined>();
    const nodes = new Map<string, NodeLoad>();
    for (const [id, totals] of this.#services) services.set(id, totals.summarize());
    for (const [id, load] of this.#nodes)
      nodes.set(id, { ...load, networks: new Map(load.networks) });
    return { services, nodes };
  }

  #count(task: Task, sign: Sign): void {
    const kind = classifyTask(task);
    const totals = this.#services.get(task.serviceId) ?? new ServiceTotals();
    if (totals.isEmpty) this.#services.set(task.serviceId, totals);
    totals.count(task, kind, sign);
    if (totals.isEmpty) this.#services.delete(task.serviceId);
    if (kind === "running") addLoad(this.#nodes, task, sign);
  }
}

/**
 * Running tasks and history are plain if a new leader learns nothing from them beyond these totals. A component that
 * starts to read more of a task in `start` must make such tasks "other".
 */
export function classifyTask(task: Task): Kind {
  const { desiredState, spec, status } = task;
  const isRunning = desiredState === "RUNNING" && status.state === "RUNNING";
  if (!isRunning && !(desiredState === "SHUTDOWN" && isTerminal(status.state))) return "other";
  if (task.slot === 0 || spec.container?.mounts.some(({ type }) => type === "VOLUME"))
    return "other";
  if (!isRunning) return spec.restart?.maxAttempts ? "other" : "history";
  const heldCount =
    task.volumes.length + task.assignedGenericResources.length + hostPorts(task).length;
  return heldCount === 0 && task.specVersion !== undefined ? "running" : "other";
}

function isOther(task: Task): boolean {
  return classifyTask(task) === "other";
}

export function addLoad(nodes: Map<string, NodeLoad>, task: Task, sign: Sign): void {
  let load = nodes.get(task.nodeId);
  if (load === undefined) {
    load = { taskCount: 0, nanoCpus: 0, memoryBytes: 0, networks: new Map() };
    nodes.set(task.nodeId, load);
  }
  const reservations = task.spec.resources?.reservations;
  load.taskCount += sign;
  load.nanoCpus += sign * (reservations?.nanoCpus ?? 0);
  load.memoryBytes += sign * (reservations?.memoryBytes ?? 0);
  addNetworks(load.networks, task, sign);
  if (load.taskCount === 0) nodes.delete(task.nodeId);
}

function addNetworks(counts: Map<string, number>, { networks }: Task, sign: Sign): void {
  for (const { network } of networks) addCount(counts, network?.id ?? "", sign);
}

/** A slot's weight holds two counts in one small integer: this much for each running task, and 1 for each in its history. */
const runningWeight = 2 ** 24;

/** The maps are created on first use, because a swarm can have thousands of services without plain tasks. */
class ServiceTotals {
  #otherCount = 0;
  #plain: PlainTasks | undefined;

  get isEmpty(): boolean {
    return this.#otherCount === 0 && this.#plain === undefined;
  }

  count(task: Task, kind: Kind, sign: Sign): void {
    if (kind === "other") {
      this.#otherCount += sign;
      return;
    }
    this.#plain ??= { weights: [], slots: new Map(), versions: new Map(), networks: new Map() };
    const { networks, slots, versions, weights } = this.#plain;
    const before = weights[task.slot] ?? 0;
    const after = before + sign * (kind === "running" ? runningWeight : 1);
    weights[task.slot] = after;
    if (after > 0) addCount(slots, after, 1);
    if (before > 0) addCount(slots, before, -1);
    if (slots.size === 0) this.#plain = undefined;
    if (kind === "history") return;
    addNetworks(networks, task, sign);
    const index = task.specVersion?.index ?? 0;
    const version = versions.get(index) ?? { sample: task, count: 0 };
    version.count += sign;
    if (version.count === 0) versions.delete(index);
    else versions.set(index, version);
  }

  summarize(): ServiceSummary | undefined {
    if (this.#otherCount > 0 || this.#plain === undefined) return undefined;
    const { networks, slots, versions } = this.#plain;
    let [slotCount, tasksPerSlotMax] = [0, 0];
    for (const [weight, count] of slots) {
      if (Math.floor(weight / runningWeight) !== 1) return undefined;
      slotCount += count;
      tasksPerSlotMax = Math.max(tasksPerSlotMax, 1 + weight - runningWeight);
    }
    const samples = Array.from(versions.values(), ({ sample }) => sample);
    return { slotCount, tasksPerSlotMax, samples, networkIds: [...networks.keys()] };
  }
}

interface PlainTasks {
  /** By slot. */
  readonly weights: number[];
  /** The number of slots of each weight. */
  readonly slots: Map<number, number>;
  readonly versions: Map<number, { readonly sample: Task; count: number }>;
  readonly networks: Map<string, number>;
}
