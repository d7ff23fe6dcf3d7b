// Sends the latest status of each task to the manager, in batches, with one request in flight at a time.
import type {
  Task,
  TaskStatus,
  UpdateTaskStatusRequest,
  UpdateTaskStatusRequestTaskStatusUpdate,
} from "@swarmkit/proto/types";
import { compareTaskStates } from "@swarmkit/spec";
import type { Millis } from "../lib/time.ts";
import { isStored } from "../model/reported-status.ts";
import type { ManagerFailure } from "./manager-failure.ts";

/** Maximum number of statuses per request. SwarmKit's agent sends one, but its dispatcher accepts any number. */
export const statusBatchTasksMax = 100;

/**
 * How long a status is held back for batching. The manager's cost is mostly per request, and tasks that are assigned
 * together often start together. Intermediate states before RUNNING are held longer, because most tasks pass through
 * them quickly.
 */
export const statusWaitMs: Millis = 5;
export const progressWaitMs: Millis = 100;

export type ReporterInput =
  /** The task's status changed. */
  | { readonly type: "status"; readonly task: Task }
  /** A session has started. Unacknowledged statuses are sent immediately. */
  | { readonly type: "registered"; readonly sessionId: string }
  /**
   * The manager's and the node's views of all tasks. A manager acknowledges a status before storing it, so any status
   * missing from a session's first complete set is sent again.
   */
  | { readonly type: "complete-set"; readonly told: readonly Task[]; readonly own: readonly Task[] }
  | { readonly type: "session-lost" }
  /** The time returned by nextDeadline() has been reached. */
  | { readonly type: "tick" }
  /** The task was removed or restarted, so its pending status is dropped. */
  | { readonly type: "forget"; readonly taskId: string }
  /** The response to `send-statuses`. If `failure` is undefined, the manager accepted the batch. */
  | {
      readonly type: "statuses-answered";
      readonly batch: number;
      readonly failure: ManagerFailure | undefined;
    };

export type ReporterEffect =
  | {
      readonly type: "send-statuses";
      readonly batch: number;
      readonly request: UpdateTaskStatusRequest;
    }
  /** The session is no longer usable. */
  | ({ readonly type: "fail-session" } & ManagerFailure);

export class StatusReporter {
  #sessionId: string | undefined;
  /** Whether local statuses have been compared with the manager's during this session. */
  #hasCompared = false;
  readonly #pending: Map<string, TaskStatus> = new Map();
  #inFlight: readonly UpdateTaskStatusRequestTaskStatusUpdate[] = [];
  /** When to send the pending statuses. */
  #sendAt: Millis = Number.POSITIVE_INFINITY;
  /** Batch sequence number, used to ignore late responses from a lost session. */
  #batch = 0;
  /** Tasks from a rejected batch. They are resent individually to find out which one the manager rejects. */
  readonly #suspects: Set<string> = new Set();

  step(input: ReporterInput, now: Millis): readonly ReporterEffect[] {
    switch (input.type) {
      case "status":
        this.#add(input.task, now);
        return this.#send(now);
      case "registered":
        this.#reset();
        this.#sessionId = input.sessionId;
        this.#hasCompared = false;
        this.#sendAt = now;
        return this.#send(now);
      case "complete-set":
        this.#compare(input, now);
        return this.#send(now);
      case "tick":
        return this.#send(now);
      case "session-lost":
        this.#reset();
        return [];
      case "forget":
        this.#pending.delete(input.taskId);
        this.#suspects.delete(input.taskId);
        return [];
      case "statuses-answered":
        return this.#onAnswered(input, now);
    }
  }

  /** When the next "tick" is due, or undefined if nothing is scheduled. */
  nextDeadline(): Millis | undefined {
    const isWaiting = this.#canSend && this.#pending.size > 0 && this.#sendAt < Infinity;
    return isWaiting ? this.#sendAt : undefined;
  }

  get #canSend(): boolean {
    return this.#sessionId !== undefined && this.#inFlight.length === 0;
  }

  #reset(): void {
    this.#sessionId = undefined;
    this.#inFlight = [];
    this.#suspects.clear();
  }

  #compare({ own, told }: ReporterInput & { type: "complete-set" }, now: Millis): void {
    if (this.#hasCompared) return;
    this.#hasCompared = true;
    const stored = new Map(told.map(({ id, status }) => [id, status]));
    for (const task of own) {
      const status = stored.get(task.id);
      if (status !== undefined && !isStored(task.status, status)) this.#add(task, now);
    }
  }

  #add({ id, status }: Task, now: Millis): void {
    const before = this.#pending.get(id);
    if (before !== undefined && compareTaskStates(status.state, before.state) < 0) return;
    this.#pending.set(id, status);
    this.#sendAt = Math.min(
      this.#sendAt,
      now + (isProgress(status) ? progressWaitMs : statusWaitMs),
    );
  }

  #onAnswered(
    { batch: answered, failure }: ReporterInput & { type: "statuses-answered" },
    now: Millis,
  ): readonly ReporterEffect[] {
    const batch = this.#inFlight;
    if (answered !== this.#batch || batch.length === 0) return [];
    this.#inFlight = [];
    if (failure !== undefined && !isRefusal(failure)) {
      return [{ type: "fail-session", code: failure.code, message: failure.message }];
    }
    const isSettled = failure === undefined || batch.length === 1;
    if (!isSettled) this.#sendAt = now;
    for (const { taskId, status } of batch) {
      if (!isSettled) {
        if (this.#pending.has(taskId)) this.#suspects.add(taskId);
        continue;
      }
      this.#suspects.delete(taskId);
      // A newer status may have arrived while this one was in flight.
      if (this.#pending.get(taskId) === status) this.#pending.delete(taskId);
    }
    return this.#send(now);
  }

  #send(now: Millis): readonly ReporterEffect[] {
    if (this.#sessionId === undefined || !this.#canSend || now < this.#sendAt) return [];
    const updates: UpdateTaskStatusRequestTaskStatusUpdate[] = [];
    for (const [taskId, status] of this.#pending) {
      const isSuspect = this.#suspects.has(taskId);
      if (isSuspect && updates.length > 0) continue;
      updates.push({ taskId, status });
      if (isSuspect || updates.length === statusBatchTasksMax) break;
    }
    // Statuses that did not fit are sent in the next batch, without delay.
    this.#sendAt = updates.length < this.#pending.size ? now : Number.POSITIVE_INFINITY;
    if (updates.length === 0) return [];
    this.#inFlight = updates;
    this.#batch += 1;
    const request = { sessionId: this.#sessionId, updates };
    return [{ type: "send-statuses", batch: this.#batch, request }];
  }
}

/** Whether the manager rejected the statuses permanently, so that a retry would not help. */
function isRefusal({ code }: ManagerFailure): boolean {
  return code === "not-found" || code === "permission-denied" || code === "node-removed";
}

/** Whether the status is an intermediate state before RUNNING, with no error. */
function isProgress({ state, err }: TaskStatus): boolean {
  return err === "" && compareTaskStates(state, "RUNNING") < 0;
}
