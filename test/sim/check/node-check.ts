// Checks that no node is overcommitted on CPU, memory, discrete or named resources, host ports or replicas per node.
// Sums the reservations of a node's tasks whenever a task is assigned to it.

import type { Node, Task } from "../../../packages/proto/gen/types.ts";
import { compareTaskStates } from "../../../packages/spec/src/index.ts";
import { moveMarkerOf } from "../../../packages/spec/src/local-data/index.ts";
import type { StoreEvent } from "../../../packages/swarmd/src/core/store/types.ts";
import { findTwice } from "../../../packages/swarmd/src/testing/network-numbers.ts";
import {
  capacityOf,
  hostPortsOf,
  type NodeShare,
  namedResourcesOf,
  reservedBy,
  shareOf,
} from "../../../packages/swarmd/src/testing/node-shares.ts";
import { Violation } from "../engine/world.ts";

interface Holder {
  readonly task: Task;
  readonly share: NodeShare;
}

export class NodeCheck {
  readonly #nodes = new Map<string, Node>();
  /** The tasks that hold resources, by node ID and task ID. */
  readonly #holders = new Map<string, Map<string, Holder>>();

  /** Processes the events of a commit. Must be called once per commit. */
  take(events: readonly StoreEvent[]): void {
    const placed: Task[] = [];
    for (const event of events) {
      if (event.table === "node") this.#nodes.set(event.object.id, event.object);
      if (event.table === "task" && this.#count(event)) placed.push(event.object);
    }
    for (const task of placed) this.#expectRoom(task);
  }

  /** Updates the reservations and returns whether the task newly holds resources on its node. */
  #count({ kind, object: task }: Extract<StoreEvent, { table: "task" }>): boolean {
    const { id, nodeId } = task;
    if (nodeId === "") return false;
    const holders = this.#holders.get(nodeId) ?? new Map<string, Holder>();
    this.#holders.set(nodeId, holders);
    const share = shareOf(task);
    if (kind === "remove" || share.amounts.size + share.names.length === 0) {
      holders.delete(id);
      return false;
    }
    const isNew = !holders.has(id);
    holders.set(id, { task, share });
    return isNew;
  }

  /**
   * Checks only the resources that the task requests, because a node that has shrunk may be overcommitted on others.
   */
  #expectRoom(task: Task): void {
    const { nodeId, serviceId, spec } = task;
    const node = this.#nodes.get(nodeId);
    const holders = [...(this.#holders.get(nodeId)?.values() ?? [])];
    const capacity = node === undefined ? new Map<string, number>() : capacityOf(node);
    const named = new Set(node === undefined ? [] : namedResourcesOf(node));
    const gone = holders.flatMap(({ share }) => share.names).filter((name) => !named.has(name));
    for (const [kind, amount] of reservedBy(task)) {
      const total = holders.reduce((sum, { share }) => sum + (share.amounts.get(kind) ?? 0), 0);
      // A named resource that the node no longer has does not count against its current capacity.
      const goneCount = gone.filter((name) => name.startsWith(`${kind} `)).length;
      const limit = (capacity.get(kind) ?? 0) + goneCount;
      if (amount === 0 || total <= limit) continue;
      fail(`${nodeId} has ${limit} of ${kind}, and its tasks have ${total}`);
    }
    // TaskCheck ensures that a task that pulls first never runs beside its predecessor.
    const isWaiting = ({ task: one }: Holder): boolean =>
      moveMarkerOf(one) === "pull-first" &&
      holders.some(
        ({ task: other }) =>
          other.id !== one.id && other.serviceId === one.serviceId && other.slot === one.slot,
      );
    const namesOf = (holder: Holder): readonly string[] =>
      holder.share.names.filter(
        (name) => !isWaiting(holder) || !hostPortsOf(holder.task).includes(name),
      );
    const [twice] = findTwice(holders.flatMap(namesOf));
    if (twice !== undefined) fail(`${twice} of ${nodeId} is given to two tasks`);
    const { maxReplicas = 0 } = spec.placement ?? {};
    const replicas = holders.filter(
      (holder) => !isWaiting(holder) && isReplica(holder.task, serviceId),
    ).length;
    if (maxReplicas === 0 || replicas <= maxReplicas) return;
    fail(`${nodeId} has ${replicas} replicas of a service that allows ${maxReplicas}`);
  }
}

function isReplica({ serviceId, desiredState }: Task, ofServiceId: string): boolean {
  return serviceId === ofServiceId && compareTaskStates(desiredState, "COMPLETE") <= 0;
}

function fail(message: string): never {
  throw new Violation("node capacity", message);
}
