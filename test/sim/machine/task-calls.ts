// Simulates an agent's executor calls, each of which takes time and can be canceled.
import type { Task } from "../../../packages/proto/gen/types.ts";
import { hostFailurePrefix } from "../../../packages/spec/src/fitness/index.ts";
import { unhealthyMsMax } from "../../../packages/spec/src/health.ts";
import type { CallOutcome, ControllerCall } from "../../../packages/swarmd/src/core/agent/call.ts";
import type { EventTarget } from "../engine/event-queue.ts";
import type { Random } from "../engine/random.ts";
import type { World } from "../engine/world.ts";
import { type EngineCall, performWithoutEngine } from "./engine-fallback.ts";
import type { SimExecutor } from "./executor.ts";
import { engineTickMs, type SimHostMonitor } from "./host-monitor.ts";
import type { NodeLeases } from "./node-leases.ts";

/** The mean run time of a job task. */
const workMs = 300;
/** The mean time for which a task with the health action unroute stays healthy on a faulty machine. */
const healthyMs = 1000;
/** Lets the node describe a fault before it reports a task that the fault has failed. */
const blameMs = 5;
const leasePollMs = 100;

export interface RunningCall extends EngineCall {
  readonly taskId: string;
  isOver: boolean;
}

export interface TaskCallsOptions {
  readonly world: World;
  /** Receives a "call-finished" event with each call and its outcome, and the events to pass to `handle`. */
  readonly agent: EventTarget;
  readonly executor: SimExecutor;
  readonly host: SimHostMonitor;
  readonly leases: NodeLeases;
  readonly random: Random;
  readonly findTask: (taskId: string) => Task | undefined;
  /** Called when a task starts running. */
  readonly started: (task: Task) => void;
}

export class TaskCalls {
  readonly #options: TaskCallsOptions;
  /** Calls by task ID. A task has at most one call in progress. */
  readonly #running = new Map<string, RunningCall>();

  constructor(options: TaskCallsOptions) {
    this.#options = options;
  }

  run(task: Task, call: ControllerCall): void {
    const { id: taskId } = task;
    const { world, agent, executor, random } = this.#options;
    const running = { taskId, task, call, isOver: false };
    this.#running.set(taskId, running);
    this.#options.leases.callBegan(task, call);
    const durationMs = executor.durationMs(taskId, call);
    if (durationMs !== undefined) world.post(durationMs, agent, "call-done", running);
    // A job task runs to completion, even if its agent restarts in the meantime.
    else if (this.#isJob(taskId))
      world.post(random.exponential(workMs), agent, "task-ends", taskId);
    else if (this.#mayUnroute(taskId) && executor.conduct.lifetimeMs !== Infinity)
      world.post(random.exponential(healthyMs), agent, "task-ends", taskId);
  }

  cancel(taskId: string): void {
    const running = this.#running.get(taskId);
    if (running?.isOver === false) this.#finish(running, { type: "cancelled" });
  }

  /** Called when the agent receives the call's result. */
  take(call: RunningCall): RunningCall {
    if (this.#running.get(call.taskId) === call) this.#running.delete(call.taskId);
    return call;
  }

  /** Called when the agent's process exits. */
  clear(): void {
    this.#running.clear();
  }

  handle(kind: string, first: unknown): boolean {
    if (kind === "call-done") return this.#perform(first as RunningCall);
    if (kind !== "task-ends") return false;
    const taskId = first as string;
    const { executor } = this.#options;
    // Ignore an exit that was scheduled during the faults if they have since ended, so that the swarm can converge.
    if (executor.conduct.lifetimeMs === Infinity && !this.#isJob(taskId)) return false;
    const running = this.#running.get(taskId);
    const isWatched = running?.call === "wait" && !running.isOver && executor.isAnswering;
    if (isWatched && this.#mayUnroute(taskId)) {
      this.#finish(running, {
        type: "failed",
        message: "unhealthy container",
        isRetryable: false,
        isUnhealthy: true,
      });
      return true;
    }
    return this.endContainer(taskId, this.#exitCodeOf(taskId));
  }

  /** Returns false if the container was not running. */
  endContainer(taskId: string, exitCode: number): boolean {
    if (!this.#options.executor.end(taskId, exitCode)) return false;
    const running = this.#running.get(taskId);
    if (running?.call === "wait") this.#perform(running);
    return true;
  }

  #perform(running: RunningCall): boolean {
    if (running.isOver || this.#running.get(running.taskId) !== running) return false;
    const { taskId, call } = running;
    const { world, agent, executor, findTask, host, started } = this.#options;
    if (this.#isFencedOff(running)) return true;
    const outcome = executor.isAnswering
      ? executor.perform(running.task, call)
      : performWithoutEngine(running, executor, host.engine, world.nowMs);
    if (outcome === undefined) {
      world.post(engineTickMs, agent, "call-done", running);
      return true;
    }
    const isStarting = call === "prepare" || call === "start";
    if (isStarting && outcome.type === "failed" && !outcome.isRetryable && host.startFailed()) {
      this.#finish(running, { ...outcome, message: hostFailurePrefix + outcome.message }, blameMs);
      return true;
    }
    if ((call === "start" || call === "restart") && outcome.type === "done") {
      const task = findTask(taskId);
      if (task !== undefined) started(task);
      const lifetimeMs = executor.lifetimeMs();
      if (lifetimeMs !== undefined) world.post(lifetimeMs, agent, "task-ends", taskId);
    }
    this.#finish(running, outcome);
    return true;
  }

  #isFencedOff(running: RunningCall): boolean {
    const { agent, leases, world } = this.#options;
    const outcome = leases.intercept(running.task, running.call);
    if (outcome === "wait") world.post(leasePollMs, agent, "call-done", running);
    else if (outcome !== undefined) this.#finish(running, outcome);
    return outcome !== undefined;
  }

  #mayUnroute(taskId: string): boolean {
    const task = this.#options.findTask(taskId);
    return task !== undefined && unhealthyMsMax(task) > 0;
  }

  #isJob(taskId: string): boolean {
    return this.#options.findTask(taskId)?.jobIteration !== undefined;
  }

  /** Job tasks fail at the executor's general failure rate. */
  #exitCodeOf(taskId: string): number {
    const { executor, random } = this.#options;
    if (!this.#isJob(taskId)) return random.whole(0, 1);
    return random.chance(executor.conduct.failureShare) ? 1 : 0;
  }

  /** Delivers the result as a separate event, never during the worker's own step. */
  #finish(running: RunningCall, outcome: CallOutcome, delayMs = 0): void {
    running.isOver = true;
    this.#options.world.post(delayMs, this.#options.agent, "call-finished", running, outcome);
  }
}
