// Invariants that hold whenever the leader is idle: its allocator matches the store, pending tasks have a reason, and
// updates replace pending tasks first.

import type { Task } from "../../../packages/proto/gen/types.ts";
import { judgeFitness } from "../../../packages/spec/src/fitness/judge-fitness.ts";
import {
  compareTaskStates,
  isTaskDirty,
  isUpdateUnderWay,
} from "../../../packages/spec/src/index.ts";
import { isPinned } from "../../../packages/spec/src/releases/in-force.ts";
import type { Allocator } from "../../../packages/swarmd/src/core/allocator/allocator.ts";
import type { ReadView } from "../../../packages/swarmd/src/core/store/types.ts";
import { Violation } from "../engine/world.ts";
import type { SimManager } from "../machine/manager.ts";
import { compareAllocator } from "./allocator-check.ts";
import { isHeldRightly } from "./start-order-check.ts";

/** Longer than the scheduler needs to record a reason or an update needs to start, even with a slow clock. */
const patienceMs = 2500;
/** Longer, because the scheduler waits for status reports from reconnected nodes. */
const newsPatienceMs = 5000;

interface Expectation {
  readonly guarantee: string;
  readonly message: string;
  readonly patienceMs: number;
  /** Called for each pending task. */
  isMet(task: Task, view: ReadView): boolean;
}

const expectations: readonly Expectation[] = [
  {
    guarantee: "waiting reasons",
    message: "waits for a node, and nobody says why",
    patienceMs,
    isMet: ({ status }) => status.err !== "",
  },
  {
    guarantee: "room for the new version",
    message: "waits for a node with the old version, and its service is being updated",
    patienceMs,
    isMet: (task, view) => {
      const service = view.get("service", task.serviceId);
      if (service === undefined || !isUpdateUnderWay(service) || isPinned(view, service, task))
        return true;
      const node = view.get("node", task.nodeId);
      // A node that is paused or cannot start tasks gets no new one, and so none of the new version.
      const isClosed =
        node && (node.spec.availability === "PAUSE" || judgeFitness(node).isDisabled);
      return isClosed || !isTaskDirty(service, task, node);
    },
  },
  {
    guarantee: "no needless wait",
    message: "waits for other services, and those are there",
    patienceMs: newsPatienceMs,
    isMet: (task, view) => isHeldRightly(view, task),
  },
];

export class RestCheck {
  /** When each pending task first failed an expectation. Reset when leadership changes. */
  #silent: { readonly of: Allocator | undefined; readonly since: ReadonlyMap<string, number> } = {
    of: undefined,
    since: new Map(),
  };

  /** Called periodically. Returns whether the manager was an idle leader and could be checked. */
  look(manager: SimManager, nowMs: number): boolean {
    const { allocator } = manager;
    const isAwake = manager.isUp && manager.pausedUntilMs + patienceMs < nowMs;
    if (allocator === undefined || !isAwake || !manager.core.isLeading) return false;
    const { core, replica } = manager;
    // During a leadership transfer, proposals are queued outside the log.
    const isAtRest = replica.appliedIndex === replica.lastIndex() && core.store.load.used === 0;
    if (!isAtRest) return false;
    compareAllocator(allocator, manager.view(), manager.now());
    this.#lookAtWaiting(manager, allocator, nowMs);
    return true;
  }

  #lookAtWaiting(manager: SimManager, allocator: Allocator, nowMs: number): void {
    const before = this.#silent.of === allocator ? this.#silent.since : new Map<string, number>();
    const since = new Map<string, number>();
    for (const task of manager.view().find("task", { by: "task-state", state: "PENDING" })) {
      const isWanted = compareTaskStates(task.desiredState, "COMPLETE") <= 0;
      if (!isWanted) continue;
      for (const { guarantee, message, patienceMs: waitMs, isMet } of expectations) {
        if (isMet(task, manager.view())) continue;
        const key = `${guarantee} ${task.id}`;
        const sinceMs = before.get(key) ?? nowMs;
        since.set(key, sinceMs);
        if (nowMs - sinceMs < waitMs) continue;
        throw new Violation(guarantee, `task ${task.id} ${message}`);
      }
    }
    this.#silent = { of: allocator, since };
  }
}
