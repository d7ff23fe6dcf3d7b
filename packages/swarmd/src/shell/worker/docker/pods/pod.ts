// Runs the containers and steps of a pod as if they were one container. Every operation is idempotent, and none
// reports the task's exit or failure while a container still runs, except with `UnhealthyError`.
import type { Task } from "@swarmkit/proto/types";
import { listMembers, listSteps, type Member, stopGraceMs } from "@swarmkit/spec/pods";
import {
  aboutMember,
  describeExit,
  type ExitedMember,
  findFinalExit,
  findHealthFailure,
  hasCompletedEarly,
  hasLostNetwork,
  isReady,
  isSuccess,
  type MemberState,
  outputLinesMax,
  planStart,
  type StartAction,
} from "../../../../core/container/pod-lifecycle.ts";
import type { Clock } from "../../../base/clock.ts";
import { ExecutorError, type TaskExit, UnhealthyError } from "../../executor/port.ts";
import { toMemberState } from "../container-state.ts";
import type { Engine } from "../engine.ts";
import { StuckError } from "../engine-error.ts";
import type { EngineEvents } from "../engine-events.ts";
import { wasLostWithHost, wasStoppedByShutdown } from "../engine-shutdown.ts";
import { readLastLines } from "../logs/container-logs.ts";
import { restartedByHand, type TaskContainer } from "../task-container.ts";
import { runHook } from "./lifecycle-hook.ts";
import { readProgress, writeProgress } from "./pod-progress.ts";

export interface PodOptions {
  readonly engine: Engine;
  readonly events: EngineEvents;
  readonly clock: Clock;
  readonly task: () => Task;
  /** By member name, in the members' order. */
  readonly containers: ReadonlyMap<string, TaskContainer>;
}

export class Pod {
  readonly #options: PodOptions;

  constructor(options: PodOptions) {
    this.#options = options;
  }

  /** The first `pre_stop` step that failed. */
  get stopFailure(): string | undefined {
    return readProgress(this.#options.task(), "stop-failure");
  }

  async start(signal: AbortSignal, isInOvertime: boolean): Promise<void> {
    const task = this.#options.task();
    const failure =
      readProgress(task, "start-failure") ?? (await this.#tryStart(signal, isInOvertime));
    if (failure === undefined) return;
    // Once stopped, the main container can look as if it had completed.
    writeProgress(task, "start-failure", failure);
    await this.stop(signal);
    throw new ExecutorError("failed", failure);
  }

  async wait(signal: AbortSignal): Promise<TaskExit> {
    if (this.#members[0]?.isSkipped) return { exitCode: 0 };
    try {
      const states = await this.#watch((all) => findHealthFailure(all) !== undefined, signal);
      return await this.#finish(states, signal);
    } catch (error) {
      // The task must leave load balancing now, because stopping the other containers can take long.
      throw isPermanent(error) ? new UnhealthyError(error.message) : error;
    }
  }

  async awaitRecovery(signal: AbortSignal): Promise<TaskExit | undefined> {
    try {
      const states = await this.#watch((all) => all.every(isReady), signal);
      return findFinalExit(states) && (await this.#finish(states, signal));
    } catch (error) {
      if (isPermanent(error)) await this.stop(signal);
      throw error;
    }
  }

  /** The main container stops last, because the others need its network. */
  async stop(signal: AbortSignal): Promise<void> {
    for (const member of this.#containerMembers.toReversed()) {
      await this.#runPreStop(member, signal);
      await this.#containerOf(member.name).stop(signal);
    }
  }

  async kill(signal: AbortSignal): Promise<void> {
    for (const one of [...this.#options.containers.values()].reverse()) await one.kill(signal);
  }

  async remove(signal: AbortSignal): Promise<void> {
    await this.stop(signal);
    for (const one of [...this.#options.containers.values()].reverse()) await one.remove(signal);
  }

  get #members(): readonly Member[] {
    return listMembers(this.#options.task().spec);
  }

  get #containerMembers(): readonly Member[] {
    return this.#members.filter(({ name }) => this.#options.containers.has(name));
  }

  #containerOf(name: string): TaskContainer {
    const container = this.#options.containers.get(name);
    if (container === undefined) throw new Error(`the pod has no container ${name}`);
    return container;
  }

  /** Returns why the start failed. */
  async #tryStart(signal: AbortSignal, isInOvertime: boolean): Promise<string | undefined> {
    const findFatal = (states: readonly MemberState[]): string | undefined =>
      findHealthFailure(states.filter((it) => !it.hasOvertime));
    const findNews = isInOvertime ? findFatal : findHealthFailure;
    try {
      for (const action of planStart(this.#members)) {
        const failure = await this.#perform(action, findNews, signal);
        // An exit is the better explanation: nothing can join or enter a container that has exited.
        const states = await this.#inspect(signal);
        if (hasCompletedEarly(states, this.#options.task().jobIteration !== undefined)) break;
        const final = findFinalExit(states);
        if (final !== undefined) return await this.#describe(final, signal);
        const problem = findFatal(states) ?? failure;
        if (problem !== undefined) return problem;
      }
      return undefined;
    } catch (error) {
      if (isPermanent(error) && !(error instanceof UnhealthyError)) return error.message;
      throw error;
    }
  }

  /** Returns why the action failed, unless the states of the containers show that. */
  async #perform(
    { type, member }: StartAction,
    findNews: typeof findHealthFailure,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    if (type === "exec") return await this.#runHook(member, signal);
    if (this.#hasCompleted(member)) return undefined;
    if (type === "start") {
      try {
        await this.#containerOf(member.name).launch(signal);
        return undefined;
      } catch (error) {
        if (isPermanent(error)) return aboutMember(member, error.message);
        throw error;
      }
    }
    const isReached = (state: MemberState): boolean =>
      state.member.name === member.name &&
      (type === "await-exit" ? state.exit !== undefined : isReady(state));
    const states = await this.#watch(
      (all) => all.some(isReached) || findNews(all) !== undefined,
      signal,
    );
    // Thrown here, because the check may pass before the next inspection, and the action is not done.
    const late = findNews(states.filter((it) => it.hasOvertime));
    if (late !== undefined) throw new UnhealthyError(late);
    const isInterrupted = type === "await-exit" && !this.#hasCompleted(member);
    return isInterrupted ? aboutMember(member, "stopped by the Docker Engine") : undefined;
  }

  /** Stops the rest of a pod that has completed, or has stopped with its engine or host. Throws any other result. */
  async #finish(states: readonly MemberState[], signal: AbortSignal): Promise<TaskExit> {
    const final = findFinalExit(states);
    if (final === undefined) throw new ExecutorError("failed", findHealthFailure(states) ?? "");
    const info = await this.#containerOf(final.member.name).inspector.inspect(signal);
    if (await wasLostWithHost(this.#options.engine.socketPath, info, signal)) {
      await this.stop(signal);
      return { exitCode: final.exit.exitCode, isHostFailure: true };
    }
    const isInterrupted = await this.#wasInterrupted(final.member, signal);
    if (!isInterrupted && !isSuccess(final))
      throw new ExecutorError("failed", await this.#describe(final, signal));
    await this.stop(signal);
    return { exitCode: final.exit.exitCode, isInterrupted };
  }

  async #wasInterrupted({ name }: Member, signal: AbortSignal): Promise<boolean> {
    const info = await this.#containerOf(name).inspector.inspect(signal);
    return await wasStoppedByShutdown(this.#options.engine.socketPath, info, signal);
  }

  async #describe(final: ExitedMember, signal: AbortSignal): Promise<string> {
    if (final.member.kind === "MAIN") return describeExit(final);
    const info = await this.#containerOf(final.member.name).inspector.inspect(signal);
    const output = await readLastLines(this.#options.engine, info, outputLinesMax, signal);
    return describeExit(final, output);
  }

  /** Waits until the condition holds or an exit has ended the task. While the engine is down, keeps waiting. */
  async #watch(
    isMet: (states: readonly MemberState[]) => boolean,
    signal: AbortSignal,
  ): Promise<readonly MemberState[]> {
    const watch = this.#options.events.watch(this.#options.task().id);
    try {
      for (;;) {
        const states = await this.#inspect(signal).catch((error: unknown) => {
          if (!(error instanceof ExecutorError && error.retryable)) throw error;
          watch.hintLater();
        });
        if (states && (findFinalExit(states) !== undefined || isMet(states))) return states;
        await watch.next(signal);
      }
    } finally {
      watch.close();
    }
  }

  async #inspect(signal: AbortSignal): Promise<readonly MemberState[]> {
    const states: MemberState[] = [];
    // The main container is inspected last, so that a sidecar that exits because of it is not taken for the cause.
    for (const member of this.#containerMembers.toReversed())
      states.unshift(await this.#inspectOne(member, signal));
    if (hasLostNetwork(states)) throw new ExecutorError("failed", restartedByHand);
    return states;
  }

  async #inspectOne(member: Member, signal: AbortSignal): Promise<MemberState> {
    const { inspector } = this.#containerOf(member.name);
    if (this.#hasCompleted(member)) {
      // An operator may have pruned the container since, or started a sidecar again.
      const info = member.kind === "SIDECAR" ? await inspector.find(signal) : undefined;
      return info === undefined ? toCompleted(member) : toMemberState(member, info);
    }
    const state = toMemberState(member, await inspector.inspect(signal));
    const isDone = state.exit !== undefined && findFinalExit([state]) === undefined;
    if (isDone && !(await this.#wasInterrupted(member, signal)))
      writeProgress(this.#options.task(), `${member.name}.result`, "completed");
    return state;
  }

  #hasCompleted({ name }: Member): boolean {
    return readProgress(this.#options.task(), `${name}.result`) !== undefined;
  }

  /** A failed step skips the container's remaining steps, but never keeps the container from stopping. */
  async #runPreStop(member: Member, signal: AbortSignal): Promise<void> {
    const steps = listSteps(this.#members, member.name, "PRE_STOP");
    if (steps.length === 0) return;
    const info = await this.#containerOf(member.name).inspector.find(signal);
    if (info?.State.Running !== true) return;
    const { clock, task } = this.#options;
    const timeout = new AbortController();
    const cancel = clock.setTimer(clock.now() + stopGraceMs(member), () => timeout.abort());
    try {
      for (const step of steps) {
        const failure = await this.#runHook(step, signal, timeout.signal);
        if (failure === undefined) continue;
        return writeProgress(task(), "stop-failure", this.stopFailure ?? failure);
      }
    } finally {
      cancel();
    }
  }

  async #runHook(
    step: Member,
    signal: AbortSignal,
    timeout?: AbortSignal,
  ): Promise<string | undefined> {
    const { clock, engine, task } = this.#options;
    const { Id: containerId } = await this.#containerOf(step.parent).inspector.inspect(signal);
    return await runHook({ clock, engine, task: task(), step, containerId, timeout }, signal);
  }
}

function toCompleted(member: Member): MemberState {
  const exit = { at: 0, exitCode: 0 };
  return { member, startedAt: undefined, exit, isHealthy: true, healthFailure: undefined };
}

function isPermanent(error: unknown): error is ExecutorError {
  // A stuck container cannot be inspected or stopped through the engine, so the controller handles that error.
  return error instanceof ExecutorError && !error.retryable && !(error instanceof StuckError);
}
