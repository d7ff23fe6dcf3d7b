import type { Task, TaskStatus, Timestamp } from "@swarmkit/proto/types";
import { compareTaskStates } from "@swarmkit/spec";
import type { Load } from "../lib/load.ts";
import { type Outcome, succeed } from "../lib/outcome.ts";
import { type Millis, toTimestamp } from "../lib/time.ts";
import { maskReportedError } from "../model/masking/task-text.ts";
import { isStored } from "../model/reported-status.ts";
import { findStoredSecrets } from "../records/stored-secrets.ts";
import type { Batch, ReadView } from "../store/types.ts";
import { Batcher } from "./batcher.ts";
import type { TaskStatusInput } from "./effects.ts";
import { statusUpdatesMax, statusWritesMax } from "./limits.ts";
import { foreignTask } from "./refusals.ts";

/** Buffers the task statuses that agents report, keeping the latest per task until it is written. */
export class TaskStatusQueue {
  readonly #leaderId: string;
  readonly #batcher = new Batcher();
  readonly #waiting = new Map<string, TaskStatus>();

  constructor(leaderId: string) {
    this.#leaderId = leaderId;
  }

  /**
   * Queues a report, or rejects all of it if it includes another node's task. Statuses for removed tasks are ignored,
   * since the agent learns of the removal through its assignments.
   */
  add(input: TaskStatusInput, view: ReadView): Outcome<void> {
    const accepted: [string, TaskStatus][] = [];
    for (const { taskId, status } of input.updates) {
      const task = view.get("task", taskId);
      if (status === undefined || task === undefined) continue;
      if (task.nodeId !== input.nodeId) return foreignTask;
      accepted.push([taskId, maskStatus(status, task, view)]);
    }
    for (const [taskId, status] of accepted) {
      const waiting = this.#waiting.get(taskId);
      // Requests may arrive out of order, and a task's state must not move backward.
      if (waiting === undefined || !goesBack(waiting, status)) this.#waiting.set(taskId, status);
    }
    return succeed(undefined);
  }

  get load(): Load {
    return { name: "task-statuses", used: this.#waiting.size, max: statusUpdatesMax };
  }

  /** When `flush` will next write, or undefined if the queue is empty. */
  get flushAt(): Millis | undefined {
    if (this.#waiting.size === 0) return undefined;
    return this.#waiting.size >= statusUpdatesMax
      ? Number.NEGATIVE_INFINITY
      : this.#batcher.nextBatchAt;
  }

  /** Writes the queued statuses if they are due. A large backlog is written in several batches, oldest first. */
  flush(store: Batch, now: Millis): void {
    const { flushAt } = this;
    if (flushAt === undefined || now < flushAt) return;
    const appliedAt = toTimestamp(now);
    let written = 0;
    for (const [taskId, status] of this.#waiting) {
      if (written === statusWritesMax) break;
      this.#waiting.delete(taskId);
      this.#write(taskId, status, store, appliedAt);
      written += 1;
    }
    this.#batcher.recordBatch(this.#waiting.size === 0 ? written : 0, now);
  }

  #write(taskId: string, reported: TaskStatus, store: Batch, appliedAt: Timestamp): void {
    const task = store.get("task", taskId);
    if (task === undefined) return;
    if (isStored(reported, task.status) || goesBack(task.status, reported)) return;
    const status = { ...reported, appliedBy: this.#leaderId, appliedAt };
    store.update((transaction) => transaction.update("task", { ...task, status }));
  }
}

/**
 * Docker's agents and earlier releases do not mask their errors, no agent can mask other versions of a secret, and the
 * store passes errors on to every client.
 */
function maskStatus(status: TaskStatus, task: Task, view: ReadView): TaskStatus {
  if (status.err === "") return status;
  const secrets = findStoredSecrets(task, view);
  return { ...status, err: maskReportedError({ ...task, status }, secrets) };
}

/** Also returns true for a state unknown to this version, since it cannot be ordered. */
function goesBack(from: TaskStatus, to: TaskStatus): boolean {
  return !(compareTaskStates(to.state, from.state) >= 0);
}
