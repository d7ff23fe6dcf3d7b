// Keeps the groups of pending tasks that can go to any node, and tells the tasks of a blocked group why they wait.
import type { Task } from "@swarmkit/proto/types";
import type { Millis } from "../lib/time.ts";
import type { Batch } from "../store/types.ts";
import { describeFailure } from "./decisions.ts";
import type { Filter } from "./filter.ts";
import type { NodeSet } from "./node-set.ts";
import { TaskGroup } from "./task-group.ts";

export class PendingGroups {
  readonly #groups = new Map<string, TaskGroup>();
  /** The group key of each task in `#groups`. */
  readonly #groupOf = new Map<string, string>();
  /** Groups that have not been tried since they got a task. */
  readonly #untried = new Set<string>();
  /** Groups whose tasks do not have the latest explanation in their status. */
  readonly #unexplained = new Set<string>();
  /** The tasks that have yet to get their group's explanation, by group key. */
  readonly #explaining = new Map<string, Iterator<string>>();
  #explainAt: Millis | undefined;

  get taskCount(): number {
    return this.#groupOf.size;
  }

  get hasUntried(): boolean {
    return this.#untried.size > 0;
  }

  /** When `explain` is next due. */
  get explainAt(): Millis | undefined {
    return this.#explainAt;
  }

  list(): readonly TaskGroup[] {
    return [...this.#groups.values()];
  }

  has(taskId: string): boolean {
    return this.#groupOf.has(taskId);
  }

  keyOf(taskId: string): string | undefined {
    return this.#groupOf.get(taskId);
  }

  /** Only a group's first task needs its filters built. */
  join(task: Task, key: string, buildFilters: () => readonly Filter[]): void {
    const group = this.#groups.get(key) ?? new TaskGroup(key, task, buildFilters());
    this.#groups.set(key, group);
    group.add(task);
    this.#groupOf.set(task.id, key);
    this.#untried.add(key);
  }

  leave(taskId: string): void {
    const key = this.#groupOf.get(taskId);
    if (key === undefined) return;
    this.#groupOf.delete(taskId);
    const group = this.#groups.get(key);
    group?.tasks.delete(taskId);
    if (group?.tasks.size === 0) this.drop(group);
  }

  drop(group: TaskGroup): void {
    for (const taskId of group.tasks.ids()) this.#groupOf.delete(taskId);
    this.#groups.delete(group.key);
    this.#untried.delete(group.key);
    this.#unexplained.delete(group.key);
    this.#explaining.delete(group.key);
  }

  /** Rechecks the changed nodes for a blocked group. Returns true if one is now suitable. */
  revise(group: TaskGroup, changed: ReadonlySet<string>, nodes: NodeSet): boolean {
    for (const nodeId of changed) if (group.revise(nodeId, nodes.get(nodeId))) return true;
    const isStale = changed.size > 0 && group.refreshExplanation();
    if (isStale || this.#untried.has(group.key)) this.markUnexplained(group);
    return false;
  }

  markAllTried(): void {
    this.#untried.clear();
  }

  markUnexplained({ key }: TaskGroup): void {
    this.#unexplained.add(key);
  }

  /** Writes the reason to the tasks of each blocked group whose explanation is due. */
  explain(store: Batch, now: Millis): void {
    this.#explainAt = undefined;
    for (const key of [...this.#unexplained]) {
      const group = this.#groups.get(key);
      if (group?.isBlocked === true && now < group.explainAt) {
        this.#explainAt = Math.min(this.#explainAt ?? group.explainAt, group.explainAt);
        continue;
      }
      this.#unexplained.delete(key);
      if (group?.isBlocked !== true) continue;
      group.markExplained(now);
      this.#explaining.set(key, group.tasks.ids()[Symbol.iterator]());
    }
    for (const [key, taskIds] of this.#explaining) {
      const explanation = this.#groups.get(key)?.explanation ?? "";
      for (let next = taskIds.next(); !next.done; next = taskIds.next()) {
        if (this.#groupOf.get(next.value) === key)
          describeFailure(next.value, explanation, store, now);
        if (!store.isFull) continue;
        this.#explainAt = now;
        return;
      }
      this.#explaining.delete(key);
    }
  }
}
