// The services for which a new leader would have nothing to do. In a plan, components start with the totals of their
// tasks, and read the tasks of one such service only when the plan comes to depend on them.
import type { Task } from "@swarmkit/proto/types";
import { compareText } from "@swarmkit/spec";
import { addLoad, classifyTask, type NodeLoad, type TaskSummary } from "./task-totals.ts";
import type { ReadView } from "./types.ts";

export class SteadyServices {
  readonly #before: ReadView;
  readonly #summary: TaskSummary;
  readonly #otherIds = new Set<string>();
  /** As of before the plan. */
  #otherTaskCount = 0;

  /** All services with tasks are steady until they are excluded. Takes ownership of `summary`, which describes `before`. */
  constructor(before: ReadView, summary: TaskSummary) {
    this.#before = before;
    this.#summary = summary;
  }

  has(serviceId: string): boolean {
    return this.#summary.services.has(serviceId) && !this.#otherIds.has(serviceId);
  }

  exclude(serviceId: string): void {
    if (this.#otherIds.has(serviceId)) return;
    this.#otherIds.add(serviceId);
    const tasks = this.#before.find("task", { by: "service", serviceId });
    this.#otherTaskCount += tasks.length;
    for (const task of tasks.filter(isCounted)) addLoad(this.#summary.nodes, task, -1);
  }

  /** Counts only the services that are still steady. */
  loadOn(nodeId: string): Readonly<NodeLoad> | undefined {
    return this.#summary.nodes.get(nodeId);
  }

  /** Returns the tasks of the excluded services, sorted by ID. */
  listOtherTasks(view: ReadView): readonly Task[] {
    // Filtering the sorted table is cheaper than sorting most of it.
    if (2 * this.#otherTaskCount > view.count("task"))
      return view.find("task", { by: "all" }).filter((task) => !this.has(task.serviceId));
    return [...this.#otherIds]
      .flatMap((serviceId) => view.find("task", { by: "service", serviceId }))
      .sort((left, right) => compareText(left.id, right.id));
  }

  /** `learn` receives each running task of the currently steady services at most once, as it was before the plan. */
  defer(learn: (task: Task) => void): DeferredTasks {
    const { services } = this.#summary;
    const unread = new Set([...services.keys()].filter((id) => this.has(id)));
    const readNetworkIds = new Set<string>();
    const readSets = new WeakSet<ReadonlySet<string>>();
    const readService = (id: string): void => {
      if (!unread.delete(id)) return;
      const tasks = this.#before.find("task", { by: "service", serviceId: id });
      for (const task of tasks.filter(isCounted)) learn(task);
    };
    return {
      readService,
      readServices: (ids) => {
        if (!readSets.has(ids)) for (const id of ids) readService(id);
        readSets.add(ids);
      },
      readTask: (id) => readService(this.#before.get("task", id)?.serviceId ?? ""),
      readNetwork: (networkId) => {
        if (readNetworkIds.has(networkId)) return;
        readNetworkIds.add(networkId);
        for (const id of unread)
          if (services.get(id)?.networkIds.includes(networkId)) readService(id);
      },
    };
  }
}

function isCounted(task: Task): boolean {
  return classifyTask(task) === "running";
}

/** Each method takes an ID, and reads the services that have tasks related to that object. */
export interface DeferredTasks {
  readService(id: string): void;
  /** Takes constant time for a set that it has seen, because every node is asked about the same one. */
  readServices(ids: ReadonlySet<string>): void;
  readTask(id: string): void;
  readNetwork(id: string): void;
}
