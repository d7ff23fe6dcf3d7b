// A cache of a service and its tasks during a wait, built from a list and later events.
import type { Node, Service, Task, WatchMessageEvent } from "@swarmkit/proto/types";
import { ObjectTable } from "../../base/object-table.ts";

export interface ListedService {
  readonly service: Service;
  readonly tasks: readonly Task[];
  /** Tasks that the manager considers up to date. */
  readonly upToDateIds: ReadonlySet<string>;
  /** Returns the current nodes, which all views share. Without it, no node counts as down. */
  readonly nodes?: () => ObjectTable<Node>;
}

export class ServiceView {
  readonly #id: string;
  readonly #services: ObjectTable<Service>;
  readonly #tasks: ObjectTable<Task>;
  readonly #upToDateIds: ReadonlySet<string>;
  readonly #specIndex: number | undefined;
  readonly #nodes: ListedService["nodes"];

  constructor({ service, tasks, upToDateIds, nodes }: ListedService) {
    this.#nodes = nodes;
    this.#id = service.id;
    this.#services = new ObjectTable([service]);
    this.#specIndex = service.specVersion?.index;
    this.#tasks = new ObjectTable(tasks);
    this.#upToDateIds = upToDateIds;
  }

  /** Undefined if the service was removed. */
  get service(): Service | undefined {
    return this.#services.find(this.#id);
  }

  get tasks(): readonly Task[] {
    return this.#tasks.all;
  }

  /** Whether the spec has changed since the service was listed, so that it must be listed again. */
  get isOutdated(): boolean {
    const { service } = this;
    return service !== undefined && service.specVersion?.index !== this.#specIndex;
  }

  findTask(id: string): Task | undefined {
    return this.#tasks.find(id);
  }

  get nodes(): readonly Node[] {
    return this.#nodes?.().all ?? [];
  }

  findNode({ nodeId }: Task): Node | undefined {
    return this.#nodes?.().find(nodeId);
  }

  /** Returns the task's node if it is down. The task's status is then only the node's last report. */
  findDownNode(task: Task): Node | undefined {
    const node = this.findNode(task);
    return node?.status.state === "DOWN" ? node : undefined;
  }

  isUpToDate({ id, specVersion }: Task): boolean {
    return this.#upToDateIds.has(id) || specVersion?.index === this.#specIndex;
  }

  /** Applies an event, unless it is older than the list. */
  apply({ action, object }: WatchMessageEvent): void {
    this.#services.apply(action, object?.service);
    this.#tasks.apply(action, object?.task);
  }
}
