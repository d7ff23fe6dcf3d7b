// The state machine that takes one task from ACCEPTED to a terminal state on the agent.
//
// Contract: at most one controller call is in flight; the task state never moves backward, except on `restart`; and the
// shell responds to every `call` effect with exactly one `call-finished` input, even if the call was canceled.

import type { Task, TaskState, TaskStatus } from "@swarmkit/proto/types";
import { compareTaskStates, engineShutdownMessage, isTerminal } from "@swarmkit/spec";
import { hostFailurePrefix, isHostFailure } from "@swarmkit/spec/fitness";
import {
  isInOvertime,
  isUnhealthy,
  isUnrouted,
  overtimeMsMax,
  recoveredMessage,
  restartingError,
  unhealthyMessage,
  unhealthyMsMax,
} from "@swarmkit/spec/health";
import { provedMessage, readProof } from "@swarmkit/spec/proof";
import { wireTexts } from "@swarmkit/spec/text";
import { assert } from "../lib/assert.ts";
import { isEqual } from "../lib/equal.ts";
import { fromTimestamp, type Millis, toTimestamp } from "../lib/time.ts";
import { overlayNetworkIds } from "../model/networks/overlay-networks.ts";
import { startingMessage } from "../model/start-failure.ts";
import type { CallOutcome, ControllerCall, Observation } from "./call.ts";
import { withoutCredentials } from "./registry-credentials.ts";
import type { CheckDependencies, TaskEffect, TaskInput } from "./task-events.ts";

/** Delay before retrying a call that failed with a transient error (SwarmKit: 1 s). */
export const callRetryDelayMs = 1000;
/** Maximum time to wait for all nodes to stop routing new connections to a task before stopping it. */
export const drainMsMax = 10_000;
/**
 * Extra delay after draining. It lets in-flight requests finish in programs that exit immediately on the stop signal,
 * and covers DNS responses, which are cached for one second.
 */
export const lingerMs = 1500;
/** Minimum wait for a recovery, so that a task that recovered while swarmd was down is not restarted. */
export const recoveryMsMin = 1000;

/** The machine's current goal. */
type Aim =
  | "desired-state"
  /** The task is terminal but its container is running, for example after `docker restart`, and must be stopped. */
  | "end-stray"
  /** The task is no longer assigned to this node. This goal is final. */
  | "removal";

type Activity =
  | { readonly name: "idle" }
  | { readonly name: "calling"; readonly call: ControllerCall; readonly isCancelled: boolean }
  /** Waiting to retry after a transient failure. */
  | { readonly name: "pausing"; readonly until: Millis }
  /** The task keeps running to serve its existing connections. */
  | { readonly name: "draining"; readonly until: Millis }
  /** The task has been fully removed. */
  | { readonly name: "removed" };

const idle: Activity = { name: "idle" };

export class TaskMachine {
  #task: Task;
  #aim: Aim = "desired-state";
  #activity: Activity = idle;
  /** True if the controller has not yet received the latest spec. */
  #hasUpdate = false;
  #hasDrained = false;
  /** When a task that is unrouted or in overtime is stopped unless its check has passed. Infinite if there is no limit. */
  #restartAt: Millis | undefined;
  /** True once the task has been unhealthy for too long. */
  #isOverdue = false;
  /** The call that stops the container. Switches to `terminate` once a graceful shutdown has failed permanently. */
  #stopCall: "shutdown" | "terminate" = "shutdown";
  /** Set until a restart has succeeded or has been undone. In the latter case, the task returns to the status `exit`. */
  #restart: { readonly attempt: number; readonly exit: TaskStatus } | undefined;
  #effects: TaskEffect[] = [];
  readonly #checkDependencies: CheckDependencies;

  /** Resumes a task from its current status. Nothing happens until the first step. */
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

  /** True if the task has exited, and nothing is left to stop. */
  get isAtRest(): boolean {
    return this.#hasEnded && this.#activity.name === "idle";
  }

  step(input: TaskInput, now: Millis): readonly TaskEffect[] {
    this.#effects = [];
    if (input.type === "update") this.#onUpdate(input.task);
    if (input.type === "remove") this.#onRemove();
    if (input.type === "call-finished") this.#onCallFinished(input.call, input.outcome, now);
    if (input.type === "seen-running") this.#onSeenRunning();
    if (input.type === "drained") this.#onDrained(now);
    if (input.type === "restart") this.#onRestart(input.attempt, now);
    if (input.type === "abandon-restart" && this.#restart !== undefined) this.#interrupt();
    const endsAt = this.nextDeadline();
    if (endsAt !== undefined && endsAt <= now) this.#onDeadline();
    this.#advance(now);
    return this.#effects;
  }

  nextDeadline(): Millis | undefined {
    const activity = this.#activity;
    if (activity.name === "pausing" || activity.name === "draining") return activity.until;
    if (activity.name !== "calling" || activity.isCancelled) return undefined;
    const awaitsCheck = activity.call === "awaitRecovery" || activity.call === "start";
    return awaitsCheck && Number.isFinite(this.#restartAt) ? this.#restartAt : undefined;
  }

  #onDeadline(): void {
    if (this.#activity.name === "calling") {
      this.#isOverdue = true;
      this.#interrupt();
    } else {
      this.#activity = idle;
    }
  }

  /** True if the task must stop and fail because of its health check. */
  get #failsHealthCheck(): boolean {
    if (this.#awaitsExitCode) return false;
    // Whatever stops the task, the check's output must outlast it, because it explains a rollback.
    if (isInOvertime(this.#task.status)) return this.#isOverdue || this.#mustEnd();
    return isUnhealthy(this.#task.status) && (this.#isOverdue || !isUnrouted(this.#task));
  }

  /** True if the task is out of load balancing because its process is gone, and the engine has yet to say why. */
  get #awaitsExitCode(): boolean {
    return isUnhealthy(this.#task.status) && isHostFailure(this.#task.status);
  }

  /** Derived from the stored status, so that the limit survives a restart of swarmd. */
  get #unhealthyUntil(): Millis {
    const { annotations, status } = this.#task;
    const limitMs = isInOvertime(status)
      ? overtimeMsMax(annotations.labels)
      : unhealthyMsMax(this.#task);
    return (status.timestamp === undefined ? 0 : fromTimestamp(status.timestamp)) + limitMs;
  }

  /** Ignores updates that change nothing or that move the desired state backward. */
  #onUpdate(task: Task): void {
    assert(task.id === this.#task.id, "a task machine received an update for a different task");
    const before = this.#task;
    if (this.isRemoving) return;
    if (compareTaskStates(task.desiredState, before.desiredState) < 0) return;
    const next = { ...task, status: before.status };
    // New credentials only affect the next pull, so they do not trigger a container update.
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

  /** As an unhealthy task, it gets no traffic, and a swarmd that resumes it from the journal stops or watches it. */
  #onRestart(attempt: number, now: Millis): void {
    const exit = this.#task.status;
    this.#restart = { attempt, exit };
    this.#clearHealthDeadline();
    this.#stopCall = "shutdown";
    const err = restartingError;
    this.#setStatus({ ...exit, state: "RUNNING", message: unhealthyMessage, err }, now);
    this.#ask("restart");
  }

  /** Only a successful `restart` call keeps the task running. Otherwise, it has been stopped again. */
  #endRestart(call: ControllerCall, observed: Observation | undefined, now: Millis): void {
    assert(this.#restart !== undefined, "no restart is in progress");
    const { attempt, exit } = this.#restart;
    this.#restart = undefined;
    const message = wireTexts.restartedByNode.format(
      exit.container?.exitCode ?? "unknown",
      attempt,
    );
    const { container, ports: portStatus } = observed ?? {};
    const running = { ...this.#task.status, message, err: "", container, portStatus };
    this.#setStatus(call === "restart" ? running : exit, now);
  }

  #onSeenRunning(): void {
    if (!this.isRemoving && this.#hasEnded) this.#aim = "end-stray";
  }

  get #hasEnded(): boolean {
    return isTerminal(this.#task.status.state);
  }

  /** Cancels the retry delay, because the goal has changed. */
  #endPause(): void {
    if (this.#activity.name === "pausing") this.#activity = idle;
  }

  /**
   * Cancels the in-flight call if it blocks the new goal. A wait is always canceled, since it would not return on its
   * own. Preparing and starting are canceled only if the task must stop. Calls that stop the task are never canceled.
   */
  #interrupt(): void {
    if (this.#activity.name !== "calling" || this.#activity.isCancelled) return;
    const { call } = this.#activity;
    if (call === "shutdown" || call === "terminate" || call === "remove") return;
    if (["prepare", "start", "update"].includes(call) && !this.#mustEnd() && !this.#isOverdue)
      return;
    this.#activity = { name: "calling", call, isCancelled: true };
    this.#effects.push({ type: "cancel" });
  }

  #mustEnd(): boolean {
    return this.isRemoving || compareTaskStates(this.#task.desiredState, "SHUTDOWN") >= 0;
  }

  /** Only running tasks on overlay networks receive load-balanced connections, so only they need draining. */
  #mustDrain(): boolean {
    const { networks, status } = this.#task;
    const mayBeCalled = status.state === "RUNNING" && overlayNetworkIds(networks).length > 0;
    return this.#mustEnd() && mayBeCalled && !this.#hasDrained;
  }

  #onCallFinished(call: ControllerCall, outcome: CallOutcome, now: Millis): void {
    const out = this.#activity.name === "calling" ? this.#activity : undefined;
    assert(
      call === out?.call,
      `call ${call} finished, but the call in flight was ${out?.call ?? "none"}`,
    );
    this.#activity = idle;
    if (outcome.type === "done") {
      this.#onDone(call, outcome, now);
    } else if (out.isCancelled || call === "restart") {
      // Ignore errors from a canceled call or a restart. The next call is chosen from the current goal.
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
        this.#onStarted(outcome, now);
        return;
      case "restart":
      case "shutdown":
      case "terminate":
        if (this.#restart !== undefined) this.#endRestart(call, observed, now);
        else if (this.#hasEnded) this.#strayEnded();
        else if (this.#failsHealthCheck) this.#fail(this.#task.status.err, observed, now);
        else this.#moveTo("SHUTDOWN", { message: "shutdown", observed }, now);
        return;
      case "awaitRecovery":
        if (exit === undefined) this.#onRecovered(now);
        // swarmd may have stopped the task just before it restarted, and then exit code 0 does not mean success.
        else if (this.#unhealthyUntil <= now) this.#fail(this.#task.status.err, observed, now);
        else this.#onDone("wait", outcome, now);
        return;
      case "wait": {
        assert(exit !== undefined, "a successful wait must return an exit code");
        if (exit.isInterrupted) {
          // COMPLETE would prevent jobs, and services that restart only on failure, from running again.
          const err = hostFailurePrefix + engineShutdownMessage;
          this.#moveTo("SHUTDOWN", { message: engineShutdownMessage, err, observed }, now);
          return;
        }
        if (exit.exitCode === 0) {
          this.#moveTo("COMPLETE", { message: "finished", observed }, now);
          return;
        }
        const cause = exit.cause === undefined ? "" : `: ${exit.cause}`;
        const blame = exit.isHostFailure ? hostFailurePrefix : "";
        this.#fail(`${blame}${wireTexts.nonZeroExit.format(exit.exitCode)}${cause}`, observed, now);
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

  /** A task that has ended during its proof is never reported as running, but ends like one that was. */
  #onStarted(outcome: CallOutcome & { type: "done" }, now: Millis): void {
    this.#clearHealthDeadline();
    if (outcome.exit === undefined) {
      const message = readProof(this.#task) === undefined ? "started" : provedMessage;
      this.#moveTo("RUNNING", { message, observed: outcome.observed }, now);
      return;
    }
    this.#task = { ...this.#task, status: { ...this.#task.status, message: "started" } };
    this.#onDone("wait", outcome, now);
  }

  #clearHealthDeadline(): void {
    this.#restartAt = undefined;
    this.#isOverdue = false;
  }

  #onRecovered(now: Millis): void {
    this.#clearHealthDeadline();
    this.#setStatus({ ...this.#task.status, message: recoveredMessage, err: "" }, now);
  }

  #onFailed(call: ControllerCall, failure: CallOutcome & { type: "failed" }, now: Millis): void {
    if (call === "remove") {
      // Always retry: giving up would leave an untracked container behind.
      this.#pause(now);
    } else if (failure.isRetryable) {
      this.#pause(now);
      if (call === "update") this.#hasUpdate = true;
      // Preserve the error that explains why the task terminated or is being stopped.
      const { status } = this.#task;
      const isHeld = wireTexts.refusesStop(failure.message);
      if (this.#hasEnded || (status.message === unhealthyMessage && !isHeld)) return;
      this.#setStatus({ ...status, err: failure.message }, now);
    } else if (call === "shutdown") {
      this.#stopCall = "terminate";
    } else if (this.#restart !== undefined) {
      this.#endRestart(call, undefined, now);
    } else if (this.#hasEnded) {
      this.#strayEnded();
    } else if (failure.isUnhealthy) {
      const status = { ...this.#task.status, message: unhealthyMessage, err: failure.message };
      this.#setStatus(status, now);
    } else if (failure.mayHaveRun && failure.message.startsWith(hostFailurePrefix)) {
      // A task that its host failed while "starting" would run again regardless of its restart policy.
      const { message: err, observed } = failure;
      this.#moveTo("FAILED", { message: "started", err, observed }, now);
    } else {
      this.#fail(failure.message, failure.observed, now);
    }
  }

  #pause(now: Millis): void {
    this.#activity = { name: "pausing", until: now + callRetryDelayMs };
  }

  /** Also called if the forced stop failed. The next scan of the host shows whether the container is still running. */
  #strayEnded(): void {
    if (this.#aim === "end-stray") this.#aim = "desired-state";
  }

  /** Makes every transition that needs no controller, then issues the next controller call. */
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
      if (isStray || this.#mustEnd() || this.#failsHealthCheck || this.#restart !== undefined) {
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

  /** Takes one step toward RUNNING or termination. Returns false if no further progress is possible yet. */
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
        this.#moveTo("STARTING", { message: startingMessage }, now);
        return true;
      case "STARTING":
        if (isInOvertime(this.#task.status))
          this.#restartAt ??= Math.max(this.#unhealthyUntil, now + recoveryMsMin);
        return this.#askWithDependencies("start", now);
      case "RUNNING":
        if (isUnhealthy(this.#task.status) && !this.#awaitsExitCode) {
          this.#restartAt ??= Math.max(this.#unhealthyUntil, now + recoveryMsMin);
          this.#ask("awaitRecovery");
        } else {
          this.#ask("wait");
        }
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
    const before = isInOvertime(status) ? startingMessage : status.message;
    const phase = this.#awaitsExitCode ? "started" : before;
    this.#moveTo(state, { message: phase, err: message, observed }, now);
  }

  #moveTo(
    state: TaskState,
    change: { message: string; err?: string; observed?: Observation | undefined },
    now: Millis,
  ): void {
    const { status } = this.#task;
    assert(
      compareTaskStates(state, status.state) > 0,
      `task ${this.#task.id} cannot transition from ${status.state} to ${state}`,
    );
    const { message, observed = {}, err = observed.stopFailure ?? "" } = change;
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
