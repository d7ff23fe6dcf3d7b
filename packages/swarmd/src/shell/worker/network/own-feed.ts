import type { Node, Task } from "@swarmkit/proto/types";
import type { EndpointMap } from "../../../core/network/endpoint-map.ts";
import { toOwnRecords } from "../../../core/network/own-records.ts";

export interface OwnFeedOptions {
  readonly map: EndpointMap;
  /** Called when the map has changed. */
  readonly changed: () => void;
}

/** Fills the endpoint map from the node's own assignments while the manager does not stream endpoints. */
export class OwnFeed {
  readonly #options: OwnFeedOptions;
  readonly #tasks = new Map<string, Task>();
  #node: Node | undefined;
  #isOn = false;

  constructor(options: OwnFeedOptions) {
    this.#options = options;
  }

  get isOn(): boolean {
    return this.#isOn;
  }

  start(): void {
    this.#isOn = true;
    this.#take();
  }

  stop(): void {
    this.#isOn = false;
  }

  configure(node: Node): void {
    this.#node = node;
    this.#take();
  }

  taskChanged(task: Task): void {
    if (task.networks.length === 0) return;
    this.#tasks.set(task.id, task);
    this.#take();
  }

  taskGone(taskId: string): void {
    if (this.#tasks.delete(taskId)) this.#take();
  }

  #take(): void {
    if (!this.#isOn || this.#node === undefined) return;
    const { changed, map } = this.#options;
    map.take(toOwnRecords(this.#node, [...this.#tasks.values()]));
    changed();
  }
}
