// Waits for a task's exit and stops the task through the engine, and through its processes if the engine cannot.
import type { Task } from "@swarmkit/proto/types";
import { hostFailurePrefix, isHostFailure } from "@swarmkit/spec/fitness";
import { listMembers, stopMsMax } from "@swarmkit/spec/pods";
import { judgeUnreportedExit } from "../../../core/agent/unreported-exit.ts";
import { mayComplete } from "../../../core/container/pod-lifecycle.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { abortReason } from "../../base/abort-reason.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";
import { orAborted } from "../../base/or-aborted.ts";
import { ExecutorError, type TaskExit, UnhealthyError } from "../executor/port.ts";
import type { ContainerProcess } from "./container-process.ts";
import { type EngineMonitor, engineTickMs } from "./engine-monitor.ts";
import type { TaskContainer } from "./task-container.ts";

/** Added to the grace periods. An engine that responds can still be stuck on one container's disk or mount. */
const stopOverdueMs: Millis = 20_000;
/** Only the engine can run `pre_stop` steps, so they are skipped only if it takes longer than a restart. */
const preStopWaitMs: Millis = 30_000;
/** An engine that has restarted reports the containers that it killed within this time. */
const aftermathMs: Millis = 15_000;

const unreportedExit = `${hostFailurePrefix}the container exited while Docker Engine was not responding`;

export interface EngineFallbackOptions {
  readonly monitor: EngineMonitor;
  readonly clock: Clock;
  /** Called when a task has ended without the engine, which may yet run its container. */
  readonly bypassed: () => void;
}

type Call<T> = (signal: AbortSignal) => Promise<T>;

export class EngineFallback {
  readonly #task: Task;
  readonly #containers: readonly TaskContainer[];
  /** The processes whose exit ends the task. */
  readonly #vital: readonly ContainerProcess[];
  readonly #options: EngineFallbackOptions;
  #watchedSince: Millis | undefined;
  #deadSince: Millis | undefined;
  #isUnrouted: boolean;

  constructor(task: Task, containers: readonly TaskContainer[], options: EngineFallbackOptions) {
    this.#task = task;
    this.#containers = containers;
    this.#vital = containers.map((it) => it.process).filter((it) => !mayComplete(it.member));
    this.#options = options;
    this.#isUnrouted = isHostFailure(task.status);
  }

  async wait<Exit extends TaskExit | undefined>(
    ask: Call<Exit>,
    signal: AbortSignal,
  ): Promise<Exit> {
    this.#watchedSince ??= this.#options.clock.now();
    const result = await this.#race(ask, () => this.#judge(), signal).catch((error: unknown) =>
      this.#blamePod(error, signal),
    );
    if (result === "unroute") {
      this.#isUnrouted = true;
      throw new UnhealthyError(unreportedExit);
    }
    if (result === "fail") {
      await this.stopProcesses(true, signal);
      throw new ExecutorError("failed", unreportedExit);
    }
    const hasFailed = result !== undefined && result.exitCode !== 0;
    return hasFailed && (await this.#wasKilledByEngine())
      ? { ...result, isHostFailure: true }
      : result;
  }

  /** A pod reports the failure of a container as an error. */
  async #blamePod(error: unknown, signal: AbortSignal): Promise<never> {
    const hasExited =
      error instanceof UnhealthyError && this.#vital.some((it) => it.isExitReported);
    if (!hasExited || !(await this.#wasKilledByEngine())) throw error;
    await this.stopProcesses(true, signal);
    throw new ExecutorError("failed", hostFailurePrefix + error.message);
  }

  async #wasKilledByEngine(): Promise<boolean> {
    const { clock, monitor } = this.#options;
    if (monitor.info?.LiveRestoreEnabled) return false;
    await monitor.checkStopped();
    return monitor.stoppedAt >= Math.max(this.#watchedSince ?? 0, clock.now() - aftermathMs);
  }

  async stop(ask: Call<void>, isGraceful: boolean, signal: AbortSignal): Promise<void> {
    const { clock, monitor } = this.#options;
    const overdueAt = clock.now() + stopMsMax(this.#task) + stopOverdueMs;
    const hasSteps = listMembers(this.#task.spec).some(({ kind }) => kind === "PRE_STOP");
    const isRunning = this.#containers.some((it) => it.process.state === "alive");
    const waitMs = hasSteps && isRunning ? preStopWaitMs : 0;
    const isStuck = (): true | undefined =>
      clock.now() >= (monitor.fault ? monitor.changedAt + waitMs : overdueAt) || undefined;
    if ((await this.#race(ask, isStuck, signal)) === true)
      await this.stopProcesses(isGraceful, signal);
  }

  #judge(): "unroute" | "fail" | undefined {
    const { clock, monitor } = this.#options;
    const { condition } = monitor;
    // The rest of a pod can take long to stop after an exit that the engine has reported.
    const isHandled = condition === "responding" && this.#vital.some((it) => it.isExitReported);
    const states = this.#vital.map(({ state }) => state);
    const isCertain = this.#isUnrouted || states.includes("dead");
    if (isHandled || !(isCertain || states.includes("presumed-dead"))) {
      this.#deadSince = undefined;
      return undefined;
    }
    if (this.#deadSince === undefined) monitor.suspect("container-died");
    this.#deadSince ??= clock.now();
    const verdict = judgeUnreportedExit(this.#task, condition, clock.now() - this.#deadSince);
    if (verdict === "fail") return verdict;
    return verdict === "unroute" && isCertain && !this.#isUnrouted ? verdict : undefined;
  }

  /** Returns the result of the call, unless `judge` has a verdict first. */
  async #race<T, Verdict>(
    ask: Call<T>,
    judge: () => Verdict | undefined,
    signal: AbortSignal,
  ): Promise<T | Verdict> {
    const { clock, monitor } = this.#options;
    const over = new AbortController();
    const either = AbortSignal.any([signal, over.signal]);
    const { promise: judged, resolve } = Promise.withResolvers<Verdict>();
    let cancelTimer: CancelTimer | undefined;
    const check = (): Verdict | undefined => {
      cancelTimer?.();
      const verdict = judge();
      if (verdict !== undefined) resolve(verdict);
      else if (this.#deadSince !== undefined)
        cancelTimer = clock.setTimer(clock.now() + engineTickMs, check);
      return verdict;
    };
    const unwatch = monitor.onTick(check);
    try {
      return check() ?? (await Promise.race([ask(either), orAborted(judged, either)]));
    } finally {
      unwatch();
      cancelTimer?.();
      over.abort(abortReason);
    }
  }

  /** The main container stops last, because the others need its network. */
  async stopProcesses(isGraceful: boolean, signal: AbortSignal): Promise<void> {
    for (const container of this.#containers.toReversed()) {
      if (!(await container.process.stop(isGraceful, signal))) {
        const why = "Docker Engine is not responding, and swarmd cannot kill its process";
        throw new ExecutorError("unavailable", `cannot stop the container: ${why}`);
      }
      container.abandon();
    }
    this.#options.bypassed();
  }
}
