// Runs the controller calls that the worker core requests and reports their outcomes. Every text that an executor produces
// about a task passes through here, and is masked before it is logged or reported.

import { inspect } from "node:util";
import type { Task } from "@swarmkit/proto/types";
import { leaseDurationMs } from "@swarmkit/spec/fencing";
import { hostFailurePrefix } from "@swarmkit/spec/fitness";
import { isInOvertime } from "@swarmkit/spec/health";
import { isPod } from "@swarmkit/spec/pods";
import { readProof } from "@swarmkit/spec/proof";
import type { CallOutcome, ControllerCall, Observation } from "../../../core/agent/call.ts";
import type { TaskDependencies } from "../../../core/agent/dependencies.ts";
import { readKeepLabel } from "../../../core/container/keep-volumes.ts";
import { secretPathsOf } from "../../../core/container/task-files.ts";
import { hideDriverOptions } from "../../../core/model/masking/driver-options.ts";
import { maskTaskError } from "../../../core/model/masking/task-text.ts";
import { abortReason } from "../../base/abort-reason.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { readFiles } from "../executor/memory-files.ts";
import {
  type Controller,
  cannotFence,
  type Executor,
  ExecutorError,
  type TaskExit,
  UnhealthyError,
} from "../executor/port.ts";
import type { LeaseRunner } from "./lease-runner.ts";
import { proveTask } from "./prove-task.ts";
import { type DescribeNode, expandTask, makeFiles, mountVolumes } from "./task-inputs.ts";

/** Removes a task's secrets, environment values and driver options from a text. Never rejects. */
type TaskMask = (text: string) => Promise<string>;

/** See `Controller.findUnsaved`. */
export type FindUnsaved = (signal: AbortSignal) => Promise<readonly string[]> | undefined;

/** `prepare` and `start` throw an `ExecutorError` if the task would not run on the right copies of its local volumes. */
export interface VolumeGuard {
  /** Returns the task with the mounts that its containers get. `task` has no templates. */
  redirect(task: Task): Promise<Task>;
  /** `remove` undoes `create`, and may be called once the task has been withdrawn. */
  prepare(
    task: Task,
    signal: AbortSignal,
    create: () => Promise<void>,
    remove: (signal: AbortSignal) => Promise<void>,
  ): Promise<void>;
  start(task: Task, signal: AbortSignal): Promise<void>;
  /** Called for each running task, including one that an earlier process has started. */
  watch(task: Task, exit: Promise<unknown>, findUnsaved?: FindUnsaved): void;
  /** Called before a task that keeps its volumes is stopped, after which a prune may remove its containers. Never rejects. */
  stopping(taskId: string): Promise<void>;
  /**
   * Called whenever the task's containers may have stopped. A program can still write or delete files when it is told to
   * stop. The task's status waits for the result, which never rejects.
   */
  stopped(task: Task): Promise<void>;
  /** Must succeed before the task's containers and volumes are removed. */
  release(taskId: string): Promise<void>;
}

export interface ControllerRunnerOptions {
  readonly executor: Executor;
  readonly describe: DescribeNode;
  readonly clock: Clock;
  readonly log: Logger;
  /** Awaited before a task starts. Never rejects. */
  readonly beforeStart?: () => Promise<void>;
  /** Undefined if tasks have no local volumes. */
  readonly volumes?: VolumeGuard | undefined;
  /** Checks the host. A fault that it finds reaches the managers before any later status. Never rejects. */
  readonly reportFaults?: () => Promise<boolean>;
  /** Called for the first fenced task. If omitted, such tasks are rejected. */
  readonly openLeases?: (() => Promise<LeaseRunner>) | undefined;
  /** Called once for each `run`, always asynchronously. */
  readonly finished: (taskId: string, call: ControllerCall, outcome: CallOutcome) => void;
}

/** A controller call and its arguments. `dependencies` is set for `prepare` and `restart`. */
export interface TaskCall {
  readonly task: Task;
  readonly call: ControllerCall;
  readonly dependencies?: TaskDependencies | undefined;
}

/** Calls that need the container spec. */
const specCalls: ReadonlySet<ControllerCall> = new Set(["update", "prepare", "start", "restart"]);

/** Calls after which there is no container to inspect. */
const unobservedCalls: ReadonlySet<ControllerCall> = new Set(["update", "prepare", "remove"]);

export class ControllerRunner {
  readonly #options: ControllerRunnerOptions;
  readonly #controllers: Map<string, Controller> = new Map();
  readonly #running: Map<
    string,
    { readonly abort: AbortController; readonly ended: Promise<void> }
  > = new Map();
  /** Each task's last retryable error. It can repeat every second, and masking scans all of the task's secrets. */
  readonly #retried: Map<string, { readonly text: string; readonly message: string }> = new Map();
  #leases: Promise<LeaseRunner> | undefined;
  #isClosed = false;

  constructor(options: ControllerRunnerOptions) {
    this.#options = options;
  }

  run(taskCall: TaskCall): void {
    const { task, call } = taskCall;
    const abort = new AbortController();
    const ended = this.#call(taskCall, abort.signal).then((outcome) => {
      this.#running.delete(task.id);
      if (!this.#isClosed) this.#options.finished(task.id, call, outcome);
    });
    this.#running.set(task.id, { abort, ended });
  }

  cancel(taskId: string): void {
    this.#running.get(taskId)?.abort.abort(abortReason);
  }

  forget(taskId: string): void {
    this.#controllers.get(taskId)?.close();
    this.#controllers.delete(taskId);
    this.#retried.delete(taskId);
  }

  /** Cancels all calls without reporting their outcomes. Tasks are left as they are. */
  async close(): Promise<void> {
    this.#isClosed = true;
    for (const { abort } of this.#running.values()) abort.abort();
    await Promise.all([...this.#running.values()].map(({ ended }) => ended));
    (await this.#leases)?.close();
    for (const taskId of [...this.#controllers.keys()]) this.forget(taskId);
  }

  async #call(taskCall: TaskCall, signal: AbortSignal): Promise<CallOutcome> {
    const { task, call, dependencies } = taskCall;
    const mask = createTaskMask(task, dependencies, this.#options.describe);
    let controller: Controller | undefined;
    try {
      controller = call === "restart" ? this.#replaceController(task) : this.#controller(task);
      const exit = await (leaseDurationMs(task) === undefined
        ? this.#perform(controller, taskCall, signal)
        : this.#performFenced(controller, taskCall, signal));
      const observed = await this.#observe(controller, call, exit, mask);
      if (exit?.isHostFailure || exit?.isInterrupted) await this.#options.reportFaults?.();
      return { type: "done", ...(exit && { exit: await maskExit(exit, mask) }), observed };
    } catch (error) {
      if (signal.aborted) return { type: "cancelled" };
      // A task for which no controller can be created has nothing to remove, so the removal must not fail forever.
      if (controller === undefined && call === "remove") return { type: "done" };
      return this.#toFailure(error, { task, call, controller, mask });
    } finally {
      if (!specCalls.has(call) && !signal.aborted) await this.#options.volumes?.stopped(task);
    }
  }

  async #performFenced(
    controller: Controller,
    taskCall: TaskCall,
    signal: AbortSignal,
  ): Promise<TaskExit | undefined> {
    const perform = (own: AbortSignal): Promise<TaskExit | undefined> =>
      this.#perform(controller, taskCall, own);
    this.#leases ??= this.#options.openLeases?.();
    const [leases, fence] = await Promise.all([this.#leases, controller.openFence?.()]);
    if (leases && fence)
      return await leases.run({ ...taskCall, controller, perform }, fence, signal);
    if (specCalls.has(taskCall.call)) throw new ExecutorError("rejected", cannotFence);
    return await perform(signal);
  }

  async #perform(
    controller: Controller,
    { task, call, dependencies }: TaskCall,
    signal: AbortSignal,
  ): Promise<TaskExit | undefined> {
    const { describe, volumes } = this.#options;
    // A pod can run `pre_stop` steps in any call, but an invalid template must not keep it from stopping.
    if (!specCalls.has(call) && isPod(task.spec))
      await controller.update(await expandTask(task, describe).catch(() => task));
    const written = specCalls.has(call) ? await expandTask(task, describe) : task;
    const parsed = specCalls.has(call) && volumes ? await volumes.redirect(written) : written;
    if (specCalls.has(call)) {
      const expanded = dependencies ? mountVolumes(task, parsed, dependencies) : parsed;
      if (call === "update" || expanded !== task) await controller.update(expanded);
    }
    if (call === "update") return undefined;
    if (call === "wait") return await this.#wait(controller, task, signal);
    if (call === "awaitRecovery")
      return await (controller.awaitRecovery?.(signal) ?? controller.wait(signal));
    if (call === "start" || call === "restart") {
      await this.#options.beforeStart?.();
      await volumes?.start(parsed, signal);
      signal.throwIfAborted();
    }
    if (call === "shutdown" && readKeepLabel(task) !== undefined) await volumes?.stopping(task.id);
    if ((call === "shutdown" || call === "remove") && controller.save)
      await controller.save(task, signal, call === "remove");
    if (call === "remove" && readKeepLabel(task) !== undefined) await volumes?.release(task.id);
    if (call === "restart") {
      if (!controller.restart || !dependencies) throw new Error("the task cannot be restarted");
      await controller.restart(signal, await makeFiles(task, dependencies, describe));
    } else if (call === "prepare" && dependencies !== undefined) {
      const files = await makeFiles(task, dependencies, describe);
      const create = (): Promise<void> => controller.prepare(signal, files);
      const remove = (later: AbortSignal): Promise<void> => controller.remove(later);
      await (volumes?.prepare(parsed, signal, create, remove) ?? create());
    } else if (call === "start") {
      await controller.start(signal, isInOvertime(task.status));
      return await this.#prove(controller, task, signal);
    } else {
      await controller[call](signal);
    }
    return undefined;
  }

  async #prove(
    controller: Controller,
    task: Task,
    signal: AbortSignal,
  ): Promise<TaskExit | undefined> {
    const { clock, executor, volumes } = this.#options;
    const proof = readProof(task);
    if (proof === undefined) return undefined;
    const connect = executor.connectToTask;
    const exit = await proveTask({ task, proof, controller, connect, clock }, signal);
    if (exit !== undefined) await volumes?.stopped(task);
    return exit;
  }

  /** A retryable error becomes the running task's error, and the next wait follows. */
  async #wait(controller: Controller, task: Task, outer: AbortSignal): Promise<TaskExit> {
    const ended = readKeepLabel(task) === undefined ? undefined : new AbortController();
    const signal = ended ? AbortSignal.any([outer, ended.signal]) : outer;
    const exit = controller.wait(signal);
    this.#options.volumes?.watch(task, exit, (own) => controller.findUnsaved?.(task, own));
    if (ended === undefined) return await exit;
    let notice: ExecutorError | undefined;
    void controller.watchDatabases?.(task, signal).then((err) => {
      if (err === undefined) return;
      notice = new ExecutorError("unavailable", err);
      ended.abort(abortReason);
    });
    try {
      return await exit;
    } catch (error) {
      throw notice ?? error;
    } finally {
      ended.abort(abortReason);
    }
  }

  /** What the old controller knows of the task's processes is about their last run. */
  #replaceController(task: Task): Controller {
    this.forget(task.id);
    return this.#controller({ ...task, status: { ...task.status, state: "STARTING" } });
  }

  #controller(task: Task): Controller {
    const existing = this.#controllers.get(task.id);
    if (existing !== undefined) return existing;
    const controller = this.#options.executor.controller(task);
    this.#controllers.set(task.id, controller);
    return controller;
  }

  async #toFailure(
    error: unknown,
    where: { task: Task; call: ControllerCall; controller: Controller | undefined; mask: TaskMask },
  ): Promise<CallOutcome> {
    const { task, call, controller, mask } = where;
    const isRetryable = error instanceof ExecutorError && error.retryable;
    const text = messageOf(error);
    const last = this.#retried.get(task.id);
    const message = last?.text === text ? last.message : await mask(text);
    if (isRetryable) this.#retried.set(task.id, { text, message });
    const fields = { taskId: task.id, call, error: message };
    // An ExecutorError is a task failure and appears in the task's status. Any other error may be a bug in swarmd.
    if (error instanceof ExecutorError) {
      this.#options.log.info("task operation failed", fields);
    } else {
      // The logger would print the original's properties and causes, which can quote the task's values too.
      const cause = Object.assign(new Error(message), { stack: await mask(inspect(error)) });
      this.#options.log.error("task operation failed unexpectedly", { ...fields, cause });
    }
    const observed = controller && (await this.#observe(controller, call, undefined, mask));
    const health = error instanceof UnhealthyError && { isUnhealthy: true };
    const blamed = isRetryable || health ? message : await this.#blame(call, message);
    return {
      type: "failed",
      message: blamed,
      isRetryable,
      ...health,
      ...(!isRetryable && controller?.mayHaveRun && { mayHaveRun: true }),
      ...(observed && { observed }),
    };
  }

  /** The fault is reported first, so that the task's replacement is not placed on this node. */
  async #blame(call: ControllerCall, message: string): Promise<string> {
    const isBlamed = message.startsWith(hostFailurePrefix);
    if (!isBlamed && call !== "prepare" && call !== "start") return message;
    const hasFault = await this.#options.reportFaults?.();
    return hasFault && !isBlamed ? hostFailurePrefix + message : message;
  }

  /** Best effort: a status without these details is better than none. */
  async #observe(
    controller: Controller,
    call: ControllerCall,
    exit: TaskExit | undefined,
    mask: TaskMask,
  ): Promise<Observation> {
    if (unobservedCalls.has(call)) return {};
    try {
      const container = await controller.containerStatus();
      const ports = await controller.portStatus();
      const ended = container && exit && { ...container, pid: 0, exitCode: exit.exitCode };
      const { stopFailure } = controller;
      const stop = stopFailure !== undefined && { stopFailure: await mask(stopFailure) };
      return { container: ended ?? container, ports, ...stop };
    } catch (error) {
      const fields = { call, error: await mask(messageOf(error)) };
      this.#options.log.debug("cannot inspect the task's container", fields);
      return {};
    }
  }
}

async function maskExit(exit: TaskExit, mask: TaskMask): Promise<TaskExit> {
  return exit.cause === undefined ? exit : { ...exit, cause: await mask(exit.cause) };
}

/**
 * Collects the values that must be masked in the outcome of a controller call. Must be called before the controller
 * call, which removes the task's files if it fails. Those files hold exactly what the task can read, even after swarmd
 * has restarted, a template was expanded or a driver has returned a new value. `dependencies` is set while the files do
 * not exist yet.
 */
function createTaskMask(
  task: Task,
  dependencies: TaskDependencies | undefined,
  describe: DescribeNode,
): TaskMask {
  const secrets = dependencies
    ? [...dependencies.secrets.values()].map(({ spec }) => spec.data)
    : readFiles(task, secretPathsOf(task));
  // Most templates do not need the engine, which may be the reason for the failure.
  const describeIfPossible: DescribeNode = () => describe().catch(() => ({ hostname: "" }));
  return async (text) => {
    const expanded = await expandTask(task, describeIfPossible).catch(() => task);
    return hideDriverOptions(maskTaskError(text, { task: expanded, secrets }), expanded.spec);
  };
}
