// One task on its way through the agent's states (ACCEPTED to a terminal one).
//
// Contract: at most one controller call is out at a time; the state never goes back; the shell answers
// every `call` effect with exactly one `call-finished` input, also when it was cancelled.
import type { Task, TaskState, TaskStatus } from "@swarmkit/proto/types";
import { compareTaskStates, engineShutdownMessage, isTerminal } from "@swarmkit/spec";
import { assert } from "../lib/assert.ts";
import { isEqual } from "../lib/equal.ts";
import { type Millis, toTimestamp } from "../lib/time.ts";
import { carriedNetworkIds } from "../model/carried-networks.ts";
import { isUnhealthy, unhealthyMessage } from "../model/unhealthy.ts";
import type { CallOutcome, ControllerCall, Observation } from "./call.ts";
import type { DependencyState } from "./dependencies.ts";
import { withoutCredentials } from "./registry-credentials.ts";

/** Pause before a call that failed for the moment is made again (SwarmKit: 1 s). */
export const callRetryDelayMs = 1000;
/** A task that others may connect to is stopped after this time, whether or not all nodes lead new connections elsewhere. */
export const drainMsMax = 10_000;
/**
 * What has begun just before that may end, for programs that end at the signal at once; and names are remembered for a
 * second.
 */
export const lingerMs = 1500;

export type TaskInput =
  /** Sets the machine going; also sent when its dependencies may have arrived. */
  | { readonly type: "resume" }
  | { readonly type: "update"; readonly task: Task }
  /** The task is no longer assigned here: stop it and remove all that belongs to it. */
  | { readonly type: "remove" }
  | {
      readonly type: "call-finished";
      readonly call: ControllerCall;
      readonly outcome: CallOutcome;
    }
  /** Answer to `drain`. */
  | { readonly type: "drained" }
  /** Its container was seen to run, whoever has started it. */
  | { readonly type: "seen-running" }
  | { readonly type: "tick" };

export type TaskEffect =
  | { readonly type: "call"; readonly call: ControllerCall; readonly task: Task }
  /** Abort the signal of the call that is out. */
  | { readonly type: "cancel" }
  /** The task is to stop: find out when no node leads new connections to it. There may be no answer. */
  | { readonly type: "drain" }
  /** The task or its status changed: write it down. */
  | { readonly type: "store"; readonly task: Task }
  | { readonly type: "report"; readonly status: TaskStatus }
  /** Nothing of the task is left on the host; the machine is done. */
  | { readonly type: "removed" };

/**
 * Whether all is here that a task needs for the call. A host that was off since it was prepared has its container
 * still, and the volumes of that not yet.
 */
export type CheckDependencies = (task: Task, call: "prepare" | "start") => DependencyState;

/** What the machine works for. */
type Aim =
  | "desired-state"
  /** The task has ended and its container runs all the same, as after `docker restart`: it has to stop. */
  | "end-stray"
  /** The task is not assigned here any more. No other aim follows. */
  | "removal";

type Activity =
  | { readonly name: "idle" }
  | { readonly name: "calling"; readonly call: ControllerCall; readonly isCancelled: boolean }
  /** A call failed for the moment. */
  | { readonly name: "pausing"; readonly until: Millis }
  /** The task runs on for connections that it has. */
  | { readonly name: "draining"; readonly until: Millis }
  /** Nothing of the task is left. */
  | { readonly name: "removed" };

const idle: Activity = { name: "idle" };

export class TaskMachine {
  #task: Task;
  #aim: Aim = "desired-state";
  #activity: Activity = idle;
  /** The controller has not been told of the newest specification yet. */
  #hasUpdate = false;
  #hasDrained = false;
  /** How the container is stopped: by force once the peaceful way has failed for good. */
  #stopCall: "shutdown" | "terminate" = "shutdown";
  #effects: TaskEffect[] = [];
  readonly #checkDependencies: CheckDependencies;

  /** Takes over a task where its status says it is; nothing happens before the first step. */
  constructor(task: Task, checkDependencies: CheckDependencies) {
    this.#task = task;
    this.#checkDependencies = checkDependencies;
  }

  /** The task with its current status. */
  get task(): Task {
    return this.#task;
  }

  get isRemoving(): boolean {
    return this.#aim === "removal";
  }

  step(input: TaskInput, now: Millis): readonly TaskEffect[] {
    this.#effects = [];
    if (input.type === "update") this.#onUpdate(input.task);
    if (input.type === "remove") this.#onRemove();
    if (input.type === "call-finished") this.#onCallFinished(input.call, input.outcome, now);
    if (input.type === "seen-running") this.#onSeenRunning();
    if (input.type === "drained") this.#onDrained(now);
    const endsAt = this.nextDeadline();
    if (endsAt !== undefined && endsAt <= now) this.#activity = idle;
    this.#advance(now);
    return this.#effects;
  }

  nextDeadline(): Millis | undefined {
    const { name } = this.#activity;
    return name === "pausing" || name === "draining" ? this.#activity.until : undefined;
  }

  /** A task that is wanted less far than before, or is no different, changes nothing. */
  #onUpdate(task: Task): void {
    assert(task.id === this.#task.id, "a task machine is for one task");
    const before = this.#task;
    if (this.isRemoving) return;
    if (compareTaskStates(task.desiredState, before.desiredState) < 0) return;
    const next = { ...task, status: before.status };
    // Credentials alone are for the next pull, and nothing to disturb a container with.
    const [known, told] = [before, next].map(withoutCredentials);
    this.#task = next;
    const { desiredState, meta } = before;
    if (!isEqual({ ...told, meta, desiredState }, known)) this.#hasUpdate = true;
    else if (task.desiredState === desiredState) return;
    this.#endPause();
    this.#effects.push({ type: "store", task: next });
    this.#interrupt();
  }

  #onRemove(): void {
    if (this.isRemoving) return;
    this.#aim = "removal";
    if (this.#activity.name === "draining") this.#activity = idle;
    this.#endPause();
    this.#interrupt();
  }

  #onDrained(now: Millis): void {
    if (this.#activity.name !== "draining") return;
    this.#activity = { name: "draining", until: Math.min(this.#activity.until, now + lingerMs) };
  }

  #onSeenRunning(): void {
    if (!this.isRemoving && this.#hasEnded) this.#aim = "end-stray";
  }

  get #hasEnded(): boolean {
    return isTerminal(this.#task.status.state);
  }

  /** What is wanted has changed: the next call need not wait. */
  #endPause(): void {
    if (this.#activity.name === "pausing") this.#activity = idle;
  }

  /**
   * Cuts short the call that stands in the way of what is wanted now. A wait would never end by
   * itself; preparing and starting go on unless the task is to end; stopping is never cut short.
   */
  #interrupt(): void {
    if (this.#activity.name !== "calling" || this.#activity.isCancelled) return;
    const { call } = this.#activity;
    if (call === "shutdown" || call === "terminate" || call === "remove") return;
    if (call !== "wait" && !this.#mustEnd()) return;
    this.#activity = { name: "calling", call, isCancelled: true };
    this.#effects.push({ type: "cancel" });
  }

  #mustEnd(): boolean {
    return this.isRemoving || compareTaskStates(this.#task.desiredState, "SHUTDOWN") >= 0;
  }

  /** Connections are led only to what runs, and only by networks between hosts. */
  #mustDrain(): boolean {
    const { networks, status } = this.#task;
    const mayBeCalled = status.state === "RUNNING" && carriedNetworkIds(networks).length > 0;
    return this.#mustEnd() && mayBeCalled && !this.#hasDrained;
  }

  #onCallFinished(call: ControllerCall, outcome: CallOutcome, now: Millis): void {
    const out = this.#activity.name === "calling" ? this.#activity : undefined;
    assert(call === out?.call, `call ${call} finished, but ${out?.call ?? "none"} was out`);
    this.#activity = idle;
    if (outcome.type === "done") {
      this.#onDone(call, outcome, now);
    } else if (out.isCancelled) {
      // Whatever the cancelled call says went wrong, what is wanted now is asked for afresh.
      if (call === "update") this.#hasUpdate = true;
    } else if (outcome.type === "cancelled") {
      this.#pause(now);
    } else {
      this.#onFailed(call, outcome, now);
    }
  }

  #onDone(call: ControllerCall, outcome: CallOutcome & { type: "done" }, now: Millis): void {
    const { exit, observed } = outcome;
    switch (call) {
      case "prepare":
        this.#moveTo("READY", { message: "prepared" }, now);
        return;
      case "start":
        this.#moveTo("RUNNING", { message: "started", observed }, now);
        return;
      case "shutdown":
      case "terminate":
        if (this.#hasEnded) this.#strayEnded();
        else if (isUnhealthy(this.#task.status)) this.#fail(this.#task.status.err, observed, now);
        else this.#moveTo("SHUTDOWN", { message: "shutdown", observed }, now);
        return;
      case "wait": {
        assert(exit !== undefined, "a wait that is done carries the exit code");
        if (exit.isInterrupted) {
          // COMPLETE would keep jobs, and services that restart on failure only, from running again.
          this.#moveTo("SHUTDOWN", { message: engineShutdownMessage, observed }, now);
          return;
        }
        if (exit.exitCode === 0) {
          this.#moveTo("COMPLETE", { message: "finished", observed }, now);
          return;
        }
        const cause = exit.cause === undefined ? "" : `: ${exit.cause}`;
        this.#fail(`task: non-zero exit (${exit.exitCode})${cause}`, observed, now);
        return;
      }
      case "remove":
        this.#activity = { name: "removed" };
        this.#effects.push({ type: "removed" });
        return;
      case "update":
        return;
    }
  }

  #onFailed(call: ControllerCall, failure: CallOutcome & { type: "failed" }, now: Millis): void {
    if (call === "remove") {
      // Giving up would leave a container behind that nobody knows of.
      this.#pause(now);
    } else if (failure.isRetryable) {
      this.#pause(now);
      if (call === "update") this.#hasUpdate = true;
      // The reason why a task has ended, or is being stopped, is not overwritten.
      const { status } = this.#task;
      if (this.#hasEnded || isUnhealthy(status)) return;
      this.#setStatus({ ...status, err: failure.message }, now);
    } else if (call === "shutdown") {
      this.#stopCall = "terminate";
    } else if (this.#hasEnded) {
      this.#strayEnded();
    } else if (failure.isUnhealthy) {
      const status = { ...this.#task.status, message: unhealthyMessage, err: failure.message };
      this.#setStatus(status, now);
    } else {
      this.#fail(failure.message, failure.observed, now);
    }
  }

  #pause(now: Millis): void {
    this.#activity = { name: "pausing", until: now + callRetryDelayMs };
  }

  /** Also when it could not be stopped by force: the next look at the host tells whether it still runs. */
  #strayEnded(): void {
    if (this.#aim === "end-stray") this.#aim = "desired-state";
  }

  /** Goes as far as possible without the help of a controller, then asks for the next call. */
  #advance(now: Millis): void {
    while (this.#activity.name === "idle") {
      const { status, desiredState } = this.#task;
      if (this.isRemoving) {
        this.#ask("remove");
        return;
      }
      const isStray = this.#aim === "end-stray";
      if (this.#hasEnded && !isStray) return;
      if (!isStray && this.#mustDrain()) {
        this.#hasDrained = true;
        this.#activity = { name: "draining", until: now + drainMsMax };
        this.#effects.push({ type: "drain" });
        return;
      }
      if (isStray || this.#mustEnd() || isUnhealthy(status)) {
        this.#ask(this.#stopCall);
        return;
      }
      if (this.#hasUpdate) {
        this.#hasUpdate = false;
        this.#ask("update");
        return;
      }
      if (compareTaskStates(status.state, desiredState) >= 0 && status.state !== "RUNNING") return;
      if (!this.#takeStep(now)) return;
    }
  }

  /** One step towards RUNNING or its end; false when nothing more can be done for now. */
  #takeStep(now: Millis): boolean {
    switch (this.#task.status.state) {
      case "NEW":
      case "PENDING":
      case "ASSIGNED":
        this.#moveTo("ACCEPTED", { message: "accepted" }, now);
        return true;
      case "ACCEPTED":
        this.#moveTo("PREPARING", { message: "preparing" }, now);
        return true;
      case "PREPARING":
        return this.#askWithDependencies("prepare", now);
      case "READY":
        this.#moveTo("STARTING", { message: "starting" }, now);
        return true;
      case "STARTING":
        return this.#askWithDependencies("start", now);
      case "RUNNING":
        this.#ask("wait");
        return true;
      default:
        return false;
    }
  }

  #askWithDependencies(call: "prepare" | "start", now: Millis): boolean {
    const dependencies = this.#checkDependencies(this.#task, call);
    if (dependencies.type === "awaited") {
      const { message } = dependencies;
      if (message !== undefined) this.#setStatus({ ...this.#task.status, err: message }, now);
      return false;
    }
    if (dependencies.type === "present") this.#ask(call);
    else this.#fail(dependencies.message, undefined, now);
    return true;
  }

  #ask(call: ControllerCall): void {
    this.#activity = { name: "calling", call, isCancelled: false };
    this.#effects.push({ type: "call", call, task: this.#task });
  }

  #fail(message: string, observed: Observation | undefined, now: Millis): void {
    const { status } = this.#task;
    const state = compareTaskStates(status.state, "STARTING") < 0 ? "REJECTED" : "FAILED";
    this.#moveTo(state, { message: status.message, err: message, observed }, now);
  }

  #moveTo(
    state: TaskState,
    change: { message: string; err?: string; observed?: Observation | undefined },
    now: Millis,
  ): void {
    const { status } = this.#task;
    assert(
      compareTaskStates(state, status.state) > 0,
      `task ${this.#task.id} cannot go from ${status.state} to ${state}`,
    );
    const { message, err = "", observed = {} } = change;
    const container = observed.container ?? status.container;
    const portStatus = observed.ports ?? status.portStatus;
    this.#setStatus({ ...status, state, message, err, container, portStatus }, now);
  }

  #setStatus(status: TaskStatus, now: Millis): void {
    if (isEqual(status, this.#task.status)) return;
    this.#task = { ...this.#task, status: { ...status, timestamp: toTimestamp(now) } };
    this.#effects.push({ type: "store", task: this.#task });
    this.#effects.push({ type: "report", status: this.#task.status });
  }
}
