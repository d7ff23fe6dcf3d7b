// A task runs only if its node has an address on each of its networks too, and that node is chosen after the task has got its
// own. So some addresses are kept free for nodes while tasks wait for the scheduler.
import type { Node, Task } from "@swarmkit/proto/types";
import { carriedNetworkIds } from "../model/carried-networks.ts";

export class NodeReserve {
  readonly #pendingTasks = new Members();
  /** Those of them that the scheduler has not refused yet. */
  readonly #untriedTasks = new Members();
  readonly #nodes = new Members();

  /** Gives the networks whose reserve may have shrunk. */
  settleTask(id: string, task: Task | undefined): readonly string[] {
    const isPending = task?.status.state === "PENDING";
    const networkIds = isPending ? carriedNetworkIds(task.networks) : [];
    return [
      ...this.#pendingTasks.set(id, networkIds),
      ...this.#untriedTasks.set(id, task?.status.err === "" ? networkIds : []),
    ];
  }

  /** Gives the networks whose reserve may have shrunk. */
  settleNode(id: string, node: Node | undefined): readonly string[] {
    const networkIds = carriedNetworkIds(node?.attachments ?? []);
    const joined = networkIds.filter((networkId) => !this.isAttached(id, networkId));
    this.#nodes.set(id, networkIds);
    return node === undefined ? this.#pendingTasks.networkIds() : joined;
  }

  isAttached(nodeId: string, networkId: string): boolean {
    return this.#nodes.has(nodeId, networkId);
  }

  /**
   * How many addresses must stay free when one more task or service gets one: one for each untried task and the new one, but
   * no more than there are nodes without one. Refused tasks may wait forever, so they share that last one. With no pending
   * task, the last address may go: the scheduler then keeps that task to the nodes that are attached already.
   */
  sizeOf(networkId: string, nodeCount: number): number {
    if (this.#pendingTasks.count(networkId) === 0) return 0;
    const unattached = Math.max(0, nodeCount - this.#nodes.count(networkId));
    return Math.min(this.#untriedTasks.count(networkId) + 1, unattached);
  }
}

/** Which objects are on which networks. */
class Members {
  readonly #networksOf = new Map<string, readonly string[]>();
  readonly #counts = new Map<string, number>();

  /** Gives the networks that the object has left. */
  set(id: string, networkIds: readonly string[]): readonly string[] {
    const before = this.#networksOf.get(id) ?? [];
    if (networkIds.length === 0) this.#networksOf.delete(id);
    else this.#networksOf.set(id, networkIds);
    for (const networkId of networkIds) this.#counts.set(networkId, this.count(networkId) + 1);
    for (const networkId of before) {
      if (this.count(networkId) === 1) this.#counts.delete(networkId);
      else this.#counts.set(networkId, this.count(networkId) - 1);
    }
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
