// Deletes tasks that are no longer needed: those marked for removal that have stopped, and the oldest tasks of each
// slot beyond the task history limit. Deletion is briefly delayed so that many deletions share one Raft entry. Reads
// tasks, services and the cluster.

import type { Cluster, Service, Task } from "@swarmkit/proto/types";
import { compareTaskStates, isTerminal, isWanted } from "@swarmkit/spec";
import { isContainerAttachment } from "@swarmkit/spec/container-attachment";
import { findServiceOf } from "@swarmkit/spec/in-force";
import { findCluster } from "@swarmkit/spec/swarm-state";
import type { Millis } from "../../lib/time.ts";
import { compareByStatusTime } from "../../model/task-time.ts";
import { type Component, listInherited, type Term } from "../../store/component.ts";
import type { Batch, Commit, ReadView } from "../../store/types.ts";
import { findInstanceTasks, type Instance, instanceKey, instanceOf } from "../instance.ts";
import { isDone } from "../task-health.ts";
import { mustWrite } from "../writes.ts";

/** The delay between marking the first task and deleting the batch. */
const reaperDelayMs = 250;
/** If more tasks than this are marked, they are deleted immediately. */
export const reaperMarksMax = 1_000;
/** The task history limit used before the cluster object exists. */
const defaultRetention = 5;

export class TaskReaper implements Component {
  readonly name = "task-reaper";
  readonly #dirty = new Map<string, Instance>();
  readonly #toRemove = new Set<string>();
  /** The services created in this term that have no history yet, so that their new tasks cannot make it too long. */
  readonly #withoutHistory = new Set<string>();
  #deadline: Millis | undefined;

  start(store: Batch, now: Millis, term?: Term): void {
    // The previous leader's marks are lost, so scan all tasks.
    for (const task of listInherited(store, term)) this.#mark(task, false, store);
    this.#act(store);
    this.#arm(store, now);
  }

  handle(commit: Commit, store: Batch, now: Millis): void {
    for (const event of commit.events) {
      if (event.table === "service" && event.kind === "create")
        this.#withoutHistory.add(event.object.id);
      if (event.table === "service" && event.kind === "remove")
        this.#withoutHistory.delete(event.object.id);
      if (event.table !== "task" || event.kind === "remove") continue;
      this.#mark(event.object, event.kind === "create", store);
    }
    this.#arm(store, now);
  }

  tick(store: Batch, now: Millis): void {
    if (this.#deadline !== undefined && this.#deadline <= now) this.#act(store);
  }

  nextDeadline(): Millis | undefined {
    return this.#deadline;
  }

  #mark(task: Task, isNew: boolean, view: ReadView): void {
    if (isRemovable(task)) this.#toRemove.add(task.id);
    // A new task lengthens the history, and a finished one may have become deletable.
    if (isHistory(task)) this.#withoutHistory.delete(task.serviceId);
    else if (!isNew || this.#withoutHistory.has(task.serviceId)) return;
    const service = view.get("service", task.serviceId);
    if (service === undefined) return;
    const instance = instanceOf(task, service);
    this.#dirty.set(instanceKey(instance), instance);
  }

  #arm(store: Batch, now: Millis): void {
    const marks = this.#dirty.size + this.#toRemove.size;
    if (marks > reaperMarksMax) this.#act(store);
    else if (marks > 0) this.#deadline ??= now + reaperDelayMs;
  }

  #act(store: Batch): void {
    const cluster = findCluster(store);
    for (const instance of this.#dirty.values()) {
      for (const task of findSurplus(store, instance, cluster)) this.#toRemove.add(task.id);
    }
    for (const taskId of this.#toRemove) {
      store.update((transaction) => {
        const task = transaction.get("task", taskId);
        // The mark may be stale, so check again that the task is deletable.
        if (task === undefined || !(isRemovable(task) || isHistory(task))) return;
        mustWrite(transaction.remove("task", taskId));
      });
    }
    this.#dirty.clear();
    this.#toRemove.clear();
    this.#deadline = undefined;
  }
}

/** Whether the task can be deleted regardless of the history limit. */
function isRemovable(task: Task): boolean {
  const { state } = task.status;
  if (state === "ORPHANED" && task.serviceId === "") return true;
  if (state === "COMPLETE" && isContainerAttachment(task)) return true;
  if (task.desiredState !== "REMOVE") return false;
  return compareTaskStates(state, "ASSIGNED") < 0 || compareTaskStates(state, "COMPLETE") >= 0;
}

/**
 * Whether the task is part of its instance's history. A terminated task that is still meant to run is excluded until
 * the orchestrator has handled it, a race that SwarmKit's reaper can lose. Completed job tasks are excluded because
 * they record the job's progress.
 */
function isHistory(task: Task): boolean {
  if (isWanted(task) || isDone(task)) return false;
  return isTerminal(task.status.state) || compareTaskStates(task.status.state, "ASSIGNED") < 0;
}

/** Returns the tasks of a slot (or node) that exceed the history limit, oldest first. */
function findSurplus(
  view: ReadView,
  instance: Instance,
  cluster: Cluster | undefined,
): readonly Task[] {
  const service = findServiceOf(view, instance);
  if (service === undefined) return [];
  const retention = retentionOf(service, cluster);
  if (retention < 0) return [];
  const tasks = findInstanceTasks(view, instance);
  const surplus = tasks.length - retention;
  if (surplus <= 0) return [];
  const history = tasks.filter(isHistory).sort(compareByStatusTime);
  // If the slot has only history, keep the newest task, which records that the slot must not be refilled.
  const reapable = history.length === tasks.length ? history.slice(0, -1) : history;
  return reapable.slice(0, surplus);
}

/** If restarts are limited, keeps enough history to count them. */
export function retentionOf(service: Service, cluster: Cluster | undefined): number {
  const maxAttempts = service.spec.task.restart?.maxAttempts ?? 0;
  if (maxAttempts > 0) return maxAttempts + 1;
  return cluster?.spec.orchestration.taskHistoryRetentionLimit ?? defaultRetention;
}
