import type { Node, Task } from "@swarmkit/proto/types";
import { isPendingNode } from "../model/pending-node.ts";
import type { DeferredTasks, SteadyServices } from "../store/steady-services.ts";
import { NodeInfo } from "./node-info.ts";

/** Tracks all nodes, their resource usage, and which of them may have gained capacity since the last pass. */
export class NodeSet {
  readonly #nodes = new Map<string, NodeInfo>();
  /** The node ID of each counted task. */
  readonly #places = new Map<string, string>();
  #changed = new Set<string>();
  #deferred: DeferredTasks | undefined;

  start(nodes: readonly Node[], steady: SteadyServices | undefined): void {
    for (const node of nodes) this.put(node);
    if (steady === undefined) return;
    this.#deferred = steady.defer((task) => {
      this.#places.set(task.id, task.nodeId);
      this.#nodes.get(task.nodeId)?.itemize(task);
    });
    for (const info of this.#nodes.values()) info.assume(steady.loadOn(info.id), this.#deferred);
  }

  get(id: string): NodeInfo | undefined {
    return this.#nodes.get(id);
  }

  values(): Iterable<NodeInfo> {
    return this.#nodes.values();
  }

  /**
   * Adds or updates a node, ignoring pending nodes. Returns true if the node is new, so that its tasks are not counted
   * yet.
   */
  put(node: Node): boolean {
    if (isPendingNode(node)) return false;
    this.#changed.add(node.id);
    const known = this.#nodes.get(node.id);
    if (known === undefined) this.#nodes.set(node.id, new NodeInfo(node));
    else known.describe(node);
    return known === undefined;
  }

  delete(id: string): void {
    if (this.#nodes.delete(id)) this.#changed.add(id);
  }

  /**
   * Updates the known nodes from `newest`, the complete current list. New nodes are added only when their commits
   * arrive.
   */
  refresh(newest: readonly Node[]): void {
    let knownCount = 0;
    for (const node of newest) {
      const known = this.#nodes.get(node.id);
      if (known === undefined) continue;
      knownCount += 1;
      if (known.node !== node) this.put(node);
    }
    if (knownCount === this.#nodes.size) return;
    const ids = new Set(newest.map(({ id }) => id));
    for (const id of [...this.#nodes.keys()]) if (!ids.has(id)) this.delete(id);
  }

  /** Counts a task toward its node's totals. Tasks on unknown nodes are ignored. */
  putTask(task: Task): void {
    this.#deferred?.readService(task.serviceId);
    const node = this.#nodes.get(task.nodeId);
    if (node === undefined) return;
    this.#places.set(task.id, task.nodeId);
    if (node.put(task)) this.#changed.add(task.nodeId);
  }

  /** Stops counting a task, and returns the node that it was on. */
  deleteTask(taskId: string): NodeInfo | undefined {
    this.#deferred?.readTask(taskId);
    const nodeId = this.#places.get(taskId);
    if (nodeId === undefined) return undefined;
    this.#places.delete(taskId);
    const node = this.#nodes.get(nodeId);
    if (node?.delete(taskId) === true) this.#changed.add(nodeId);
    return node;
  }

  markAllChanged(): void {
    for (const id of this.#nodes.keys()) this.#changed.add(id);
  }

  /** Returns the nodes that changed, were removed or had capacity freed since the last call. */
  takeChanged(): ReadonlySet<string> {
    const changed = this.#changed;
    this.#changed = new Set();
    return changed;
  }

  get hasChanged(): boolean {
    return this.#changed.size > 0;
  }
}
