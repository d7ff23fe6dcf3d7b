import type { Task } from "@swarmkit/proto/types";
import { isTerminal, isWanted, restartCondition } from "@swarmkit/spec";
import { isHostFailure } from "@swarmkit/spec/fitness";
import { isInOvertime, isUnrouted } from "@swarmkit/spec/health";
import type { Millis } from "../../lib/time.ts";
import type { UpdatePlan } from "./update-plan.ts";

/** A task change from a commit. `before` is undefined for a new task. */
export interface TaskChange {
  readonly task: Task;
  readonly before: Task | undefined;
}

/** A task that the leader or a fault of its host has `stopped` says nothing about its version. */
type TaskEnd = "by-itself" | "stopped";

interface WatchedTask {
  /** Whether exit code 0 is a success. */
  readonly mayComplete: boolean;
  /** When the task started running. */
  readonly startedAt?: Millis;
  readonly end?: TaskEnd;
  /** While true, an exit is a failure, however late it is reported. */
  readonly isUnproved?: boolean;
  /** True once the task has counted as a failure because of its health check. */
  readonly wasUnhealthy?: boolean;
}

/**
 * Monitors an update's new tasks. A task that terminates on its own before or soon after starting counts as a failure,
 * even if its slot is already done.
 */
export class WatchedTasks {
  readonly #monitorMs: Millis;
  readonly #countsLateCrashes: boolean;
  readonly #tasks = new Map<string, WatchedTask>();

  constructor({ countsLateCrashes, monitorMs }: UpdatePlan) {
    this.#monitorMs = monitorMs;
    this.#countsLateCrashes = countsLateCrashes;
  }

  add(taskId: string, mayComplete = false): void {
    this.#tasks.set(taskId, { mayComplete });
  }

  /** Stops monitoring the task. */
  forget(taskId: string): void {
    this.#tasks.delete(taskId);
  }

  /** Called whenever the task is seen running. Returns the first time, unless the task is not monitored. */
  noteStart(taskId: string, now: Millis): Millis | undefined {
    const watched = this.#tasks.get(taskId);
    if (watched !== undefined) this.#tasks.set(taskId, { startedAt: now, ...watched });
    return watched && (watched.startedAt ?? now);
  }

  /** Returns false if the task is not monitored. */
  noteUnproved(taskId: string, isUnproved: boolean): boolean {
    const watched = this.#tasks.get(taskId);
    if (watched !== undefined) this.#tasks.set(taskId, { ...watched, isUnproved });
    return watched !== undefined;
  }

  /** Returns true, at most once for each task, if the task is in overtime, or unrouted within its monitor period. */
  noteUnhealthy(task: Task, now: Millis): boolean {
    const watched = this.#tasks.get(task.id);
    if (watched === undefined || watched.wasUnhealthy || !isWanted(task)) return false;
    if (!(isUnrouted(task) || isInOvertime(task.status)) || isHostFailure(task.status))
      return false;
    if (now - (watched.startedAt ?? now) > this.#monitorMs) return false;
    this.#tasks.set(task.id, { ...watched, wasUnhealthy: true });
    return true;
  }

  /** Returns how the task terminated, according to the commits seen so far. */
  endOf(taskId: string): TaskEnd | undefined {
    return this.#tasks.get(taskId)?.end;
  }

  /** Records a committed task change, and returns whether it counts as an update failure. */
  observe({ task, before }: TaskChange, now: Millis): "failure" | "no-failure" {
    if (task.status.state === "RUNNING" && before !== undefined) this.noteStart(task.id, now);
    const watched = this.#tasks.get(task.id);
    const hasEnded =
      before !== undefined && !isTerminal(before.status.state) && isTerminal(task.status.state);
    if (watched === undefined || !hasEnded) return "no-failure";
    const end = isWanted(before) && !isHostFailure(task.status) ? "by-itself" : "stopped";
    this.#tasks.set(task.id, { ...watched, end });
    if (watched.wasUnhealthy) return "no-failure";
    if (watched.mayComplete && task.status.state === "COMPLETE") return "no-failure";
    const ranMs = now - (watched.startedAt ?? now);
    const isEarly = watched.isUnproved || ranMs <= this.#monitorMs;
    const isCrash = this.#countsLateCrashes && task.status.state === "FAILED";
    return end === "by-itself" && (isEarly || isCrash) ? "failure" : "no-failure";
  }
}

/** The restart policy alone does not tell: a server may have `on-failure`, and a version of it that exits is broken. */
export function runsOnce(task: Task, siblings: readonly Task[]): boolean {
  if (restartCondition(task) === "ANY") return false;
  const wasRepeated = siblings.some(
    (other) => other.status.state === "COMPLETE" && restartCondition(other) === "ANY",
  );
  return wasRepeated || siblings.every(({ status }) => status.state !== "RUNNING");
}
