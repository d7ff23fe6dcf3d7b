// Reserves addresses for nodes. A task can run only if its node also has an address on each of the task's networks, but
// the node is chosen after the task is allocated. Some addresses are therefore kept free while tasks wait for the
// scheduler.
import type { Node, Task } from "@swarmkit/proto/types";
import { addCount } from "../lib/keyed.ts";
import { overlayNetworkIds } from "../model/networks/overlay-networks.ts";

export class NodeReserve {
  readonly #pendingTasks = new Members();
  /** The pending tasks that the scheduler has not yet failed to place. */
  readonly #untriedTasks = new Members();
  readonly #nodes = new Members();

  /** Records a task's state. Returns the networks whose reserve may have shrunk. */
  settleTask(id: string, task: Task | undefined): readonly string[] {
    const isPending = task?.status.state === "PENDING";
    const networkIds = isPending ? overlayNetworkIds(task.networks) : [];
    return [
      ...this.#pendingTasks.set(id, networkIds),
      ...this.#untriedTasks.set(id, task?.status.err === "" ? networkIds : []),
    ];
  }

  /** Records a node's attachments. Returns the networks whose reserve may have shrunk. */
  settleNode(id: string, node: Node | undefined): readonly string[] {
    const networkIds = overlayNetworkIds(node?.attachments ?? []);
    const joined = networkIds.filter((networkId) => !this.isAttached(id, networkId));
    this.#nodes.set(id, networkIds);
    return node === undefined ? this.#pendingTasks.networkIds() : joined;
  }

  isAttached(nodeId: string, networkId: string): boolean {
    return this.#nodes.has(nodeId, networkId);
  }

  /**
   * Returns how many addresses must remain free after allocating one more task or service: one per untried task plus
   * one for the new task, capped at the number of unattached nodes. Unschedulable tasks may wait forever, so they share
   * that last address. If no task is pending, the last address may be allocated, and the scheduler then restricts that
   * task to nodes that are already attached.
   */
  sizeOf(networkId: string, nodeCount: number): number {
    if (this.#pendingTasks.count(networkId) === 0) return 0;
    const unattached = Math.max(0, nodeCount - this.#nodes.count(networkId));
    return Math.min(this.#untriedTasks.count(networkId) + 1, unattached);
  }
}

/** Tracks which objects are attached to which networks. */
class Members {
  readonly #networksOf = new Map<string, readonly string[]>();
  readonly #counts = new Map<string, number>();

  /** Replaces an object's networks. Returns the networks that it left. */
  set(id: string, networkIds: readonly string[]): readonly string[] {
    const before = this.#networksOf.get(id) ?? [];
    if (networkIds.length === 0) this.#networksOf.delete(id);
    else this.#networksOf.set(id, networkIds);
    for (const networkId of networkIds) addCount(this.#counts, networkId, 1);
    for (const networkId of before) addCount(this.#counts, networkId, -1);
    return before.filter((networkId) => !networkIds.includes(networkId));
  }

  has(id: string, networkId: string): boolean {
    return this.#networksOf.get(id)?.includes(networkId) ?? false;
  }

  count(networkId: string): number {
    return this.#counts.get(networkId) ?? 0;
  }

  networkIds(): readonly string[] {
    return [...this.#counts.keys()];
  }
}
