// The agent's decision logic. It routes inputs and effects between three state machines: the manager session, the
// worker that runs the node's tasks, and the status reporter. The shell supplies the executor, the journal and the
// connections; the simulator supplies simulated ones.
import type { Node, SessionMessage, Task, UpdateVolumeStatusRequest } from "@swarmkit/proto/types";
import type { Prng } from "../lib/prng.ts";
import { earliest, type Millis } from "../lib/time.ts";
import { isSpareSessionId } from "../model/spare-session.ts";
import type { ManagerFailure } from "./manager-failure.ts";
import { Session, type SessionEffect, type SessionInput } from "./session.ts";
import { type ReporterEffect, type ReporterInput, StatusReporter } from "./status-reporter.ts";
import { type StoredTask, Worker, type WorkerEffect, type WorkerInput } from "./worker.ts";

/** Events that the host delivers to the agent. */
export type AgentInput =
  /** Sent once, before any other input, with the tasks read from the journal. */
  | { readonly type: "start"; readonly tasks: readonly StoredTask[] }
  /** Closes the session. Later inputs are ignored, and tasks keep running. */
  | { readonly type: "stop" }
  /** The time returned by nextDeadline() has been reached. */
  | { readonly type: "tick" }
  /** The response to `send-statuses`. */
  | Extract<ReporterInput, { readonly type: "statuses-answered" }>
  | Exclude<SessionInput, { readonly type: "start" | "stop" | "tick" }>
  | Exclude<WorkerInput, { readonly type: "restore" | "assignments" | "contact" | "tick" }>;

/**
 * Effects that use the connection to the manager. The host reports an error as a `failed` input with the same epoch,
 * except for `send-statuses`, which always gets a `statuses-answered` input.
 */
export type ConnectionEffect =
  | Extract<
      SessionEffect,
      { readonly type: "connect" | "open-session" | "send-heartbeat" | "open-assignments" }
    >
  | (Extract<ReporterEffect, { readonly type: "send-statuses" }> & { readonly epoch: number })
  | {
      readonly type: "send-volume-statuses";
      readonly epoch: number;
      readonly request: UpdateVolumeStatusRequest;
    };

/** Actions that the host must perform, in order. */
export type AgentEffect =
  | ConnectionEffect
  | Extract<SessionEffect, { type: "close" }>
  | { readonly type: "describe" }
  | { readonly type: "registered"; readonly sessionId: string }
  /** Passes the updated node object to the executor. */
  | { readonly type: "configure"; readonly node: Node }
  /** A session message received from the manager. */
  | { readonly type: "observe"; readonly message: SessionMessage }
  /** The session failed because of the manager or the connection to it. */
  | ({ readonly type: "session-failed" } & ManagerFailure)
  /** The node closed its session in order to open a new one. */
  | { readonly type: "session-replaced"; readonly message: string }
  /** The task was newly assigned, or its status changed. */
  | { readonly type: "task-changed"; readonly task: Task }
  | Exclude<WorkerEffect, { readonly type: "report" | "resource-released" }>;

export class AgentCore {
  readonly #session: Session;
  readonly #worker: Worker = new Worker();
  readonly #reporter: StatusReporter = new StatusReporter();
  #isStopped = false;
  #effects: AgentEffect[] = [];

  constructor(options: { readonly prng: Prng }) {
    this.#session = new Session(options);
  }

  step(input: AgentInput, now: Millis): readonly AgentEffect[] {
    this.#effects = [];
    if (!this.#isStopped) this.#handle(input, now);
    return this.#effects;
  }

  nextDeadline(): Millis | undefined {
    if (this.#isStopped) return undefined;
    const machines = [this.#session, this.#worker, this.#reporter];
    return earliest(machines.map((machine) => machine.nextDeadline()));
  }

  /** Returns every assigned task with its current status. */
  tasks(): readonly Task[] {
    return this.#worker.tasks();
  }

  allTasks(): readonly Task[] {
    return this.#worker.allTasks();
  }

  #handle(input: AgentInput, now: Millis): void {
    switch (input.type) {
      case "start":
        // Tasks can run without a manager, so restore them before connecting.
        this.#stepWorker({ type: "restore", tasks: input.tasks }, now);
        this.#stepSession({ type: "start" }, now);
        return;
      case "stop":
        this.#stepSession(input, now);
        this.#isStopped = true;
        return;
      case "tick":
        this.#stepWorker(input, now);
        this.#stepSession(input, now);
        this.#stepReporter(input, now);
        return;
      case "statuses-answered":
        this.#stepReporter(input, now);
        return;
      case "call-finished":
      case "drained":
      case "resource-call-finished":
      case "traces-listed":
      case "traces-failed":
      case "orphan-remains":
      case "strays-possible":
      case "leave":
        this.#stepWorker(input, now);
        return;
      default:
        this.#stepSession(input, now);
    }
  }

  #stepSession(input: SessionInput, now: Millis): void {
    for (const effect of this.#session.step(input, now)) this.#routeSession(effect, now);
  }

  #stepWorker(input: WorkerInput, now: Millis): void {
    for (const effect of this.#worker.step(input, now)) this.#routeWorker(effect, now);
  }

  #stepReporter(input: ReporterInput, now: Millis): void {
    for (const effect of this.#reporter.step(input, now)) this.#routeReporter(effect, now);
  }

  #routeSession(effect: SessionEffect, now: Millis): void {
    switch (effect.type) {
      case "connect":
        this.#stepWorker({ type: "contact", hasContact: false }, now);
        this.#effects.push(effect);
        return;
      case "registered":
        this.#stepWorker({ type: "contact", hasContact: true }, now);
        this.#stepReporter(effect, now);
        this.#effects.push(effect);
        return;
      case "observe": {
        const { message, isNodeChanged } = effect;
        const { node } = message;
        if (isNodeChanged && node !== undefined) this.#effects.push({ type: "configure", node });
        this.#effects.push({ type: "observe", message });
        return;
      }
      case "apply-assignments": {
        const { changes, set } = effect;
        const isSpare = isSpareSessionId(this.#session.sessionId ?? "");
        this.#stepWorker({ type: "assignments", set, changes, isSpare }, now);
        if (set !== "COMPLETE") return;
        const told = changes.flatMap(({ assignment }) => assignment?.task ?? []);
        this.#stepReporter({ type: "complete-set", told, own: this.tasks() }, now);
        return;
      }
      case "session-lost": {
        const { code, message, retryAt } = effect;
        this.#stepReporter({ type: "session-lost" }, now);
        if (code === "node-removed") this.#stepWorker({ type: "contact", hasContact: true }, now);
        if (code !== undefined) this.#effects.push({ type: "session-failed", code, message });
        else if (retryAt !== undefined) this.#effects.push({ type: "session-replaced", message });
        return;
      }
      default:
        this.#effects.push(effect);
    }
  }

  #routeWorker(effect: WorkerEffect, now: Millis): void {
    switch (effect.type) {
      case "report":
        this.#stepReporter({ type: "status", task: effect.task }, now);
        this.#effects.push({ type: "task-changed", task: effect.task });
        return;
      case "call":
        // An exit that has not been sent would keep the new status from being reported.
        if (effect.call === "restart")
          this.#stepReporter({ type: "forget", taskId: effect.taskId }, now);
        this.#effects.push(effect);
        return;
      case "forget":
        this.#stepReporter(effect, now);
        this.#effects.push(effect);
        return;
      case "resource-released":
        this.#reportReleased(effect);
        return;
      default:
        this.#effects.push(effect);
    }
  }

  #routeReporter(effect: ReporterEffect, now: Millis): void {
    const { epoch } = this.#session;
    if (effect.type === "send-statuses") this.#effects.push({ ...effect, epoch });
    else this.#stepSession({ ...effect, type: "failed", epoch }, now);
  }

  /**
   * Reports a released resource. If the report cannot be sent, the next session's first assignments request the release
   * again.
   */
  #reportReleased({ kind, id }: WorkerEffect & { type: "resource-released" }): void {
    const { epoch, sessionId } = this.#session;
    if (sessionId === undefined) return;
    switch (kind) {
      case "volume": {
        const request = { sessionId, updates: [{ id, unpublished: true }] };
        this.#effects.push({ type: "send-volume-statuses", epoch, request });
      }
    }
  }
}
