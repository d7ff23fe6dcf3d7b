// Brings the newest status of each task to the manager, in batches, one call at a time.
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

/** Statuses that one call carries; SwarmKit's agent sends one, its dispatcher takes any number. */
export const statusBatchTasksMax = 100;

/**
 * How long a status waits for company: a call costs the manager more than what it says, and tasks that come together
 * often run together. That a task has come a step nearer to running can wait longer: most take their first steps quickly.
 */
export const newsWaitMs: Millis = 5;
export const progressWaitMs: Millis = 100;

export type ReporterInput =
  /** The task has a new status. */
  | { readonly type: "status"; readonly task: Task }
  /** A session begins: what no manager has answered yet is sent at once. */
  | { readonly type: "registered"; readonly sessionId: string }
  /**
   * All tasks as the manager has them, and as the node has. A manager answers before it has stored a status, so what
   * the first such set of a session lacks is sent again.
   */
  | { readonly type: "complete-set"; readonly told: readonly Task[]; readonly own: readonly Task[] }
  | { readonly type: "session-lost" }
  /** nextDeadline() has come. */
  | { readonly type: "tick" }
  /** The task is gone, and with it what was to be said about it. */
  | { readonly type: "forget"; readonly taskId: string }
  /** Answer to `send-statuses`; without a failure the manager has taken the batch. */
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
  /** The session is of no use any more. */
  | ({ readonly type: "fail-session" } & ManagerFailure);

export class StatusReporter {
  #sessionId: string | undefined;
  /** Whether this session has shown what the manager has. */
  #hasCompared = false;
  readonly #pending: Map<string, TaskStatus> = new Map();
  #inFlight: readonly UpdateTaskStatusRequestTaskStatusUpdate[] = [];
  /** When what is pending is to go. */
  #sendAt: Millis = Number.POSITIVE_INFINITY;
  /** Counts batches, so that an answer that a lost session still brings is told from one that counts. */
  #batch = 0;
  /** Tasks of a refused batch: sent one by one to find out which of them the manager refuses. */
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

  /** When to be called with "tick"; undefined when nothing waits for its time. */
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
    this.#sendAt = Math.min(this.#sendAt, now + (isProgress(status) ? progressWaitMs : newsWaitMs));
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
      // A newer status may have come while this one was on its way.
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
    // What did not fit goes next.
    this.#sendAt = updates.length < this.#pending.size ? now : Number.POSITIVE_INFINITY;
    if (updates.length === 0) return [];
    this.#inFlight = updates;
    this.#batch += 1;
    const request = { sessionId: this.#sessionId, updates };
    return [{ type: "send-statuses", batch: this.#batch, request }];
  }
}

/** The manager does not want to hear of these tasks; saying it again would not help. */
function isRefusal({ code }: ManagerFailure): boolean {
  return code === "not-found" || code === "permission-denied" || code === "node-removed";
}

/** On its way, and nothing is wrong. */
function isProgress({ state, err }: TaskStatus): boolean {
  return err === "" && compareTaskStates(state, "RUNNING") < 0;
}
