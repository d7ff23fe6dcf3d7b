// Observes one container of a task. The container has a known name and a label with the task's ID, so an inspection
// always yields its current state, even after swarmd has restarted.

import { otherMarkers } from "@swarmkit/spec/labels";
import type { ContainerInspectInfo } from "dockerode";
import { ExecutorError } from "../executor/port.ts";
import { taskLabels } from "./container-config.ts";
import type { ContainerProcess } from "./container-process.ts";
import type { Engine } from "./engine.ts";
import { reasonOf } from "./engine-error.ts";
import type { ContainerWatch, EngineEvents } from "./engine-events.ts";

export interface ContainerInspectorOptions {
  readonly name: string;
  readonly taskId: string;
  /** Set for a sidecar or an init container. */
  readonly member?: string | undefined;
  readonly process: ContainerProcess;
  readonly engine: Engine;
  readonly events: EngineEvents;
}

export class ContainerInspector {
  /** The start time of a run to disregard. Until the container starts again, it appears never to have run. */
  disregardedRun: string | undefined;
  readonly #options: ContainerInspectorOptions;
  /** The cached inspection result. */
  #info: ContainerInspectInfo | undefined;
  /** Open from before the start until the next `watch`, so that no event is missed in between. */
  #watching: ContainerWatch | undefined;

  constructor(options: ContainerInspectorOptions) {
    this.#options = options;
  }

  /** Finds the container, even if it was renamed. Ignores an unrelated container with the same name. */
  async find(signal?: AbortSignal): Promise<ContainerInspectInfo | undefined> {
    const info = await this.#lookUp(signal);
    if (info === undefined) return undefined;
    if (info.State.StartedAt === this.disregardedRun) {
      info.State.Status = "created";
      delete info.State.Health;
    }
    this.#options.process.observe(info);
    return info;
  }

  async #lookUp(signal?: AbortSignal): Promise<ContainerInspectInfo | undefined> {
    const { engine, member, name, taskId } = this.#options;
    const named = await engine.findContainer(name, signal);
    if (named !== undefined && this.#isOurs(named)) return named;
    const ofTask = await engine.listContainers([`${taskLabels.taskId}=${taskId}`], signal);
    const labelled = ofTask.find(({ Labels }) => Labels[otherMarkers.member] === member);
    return labelled && (await engine.findContainer(labelled.Id, signal));
  }

  /** Like `find`, but caches the result, and throws if the container is gone. */
  async inspect(signal: AbortSignal): Promise<ContainerInspectInfo> {
    this.#info = await this.find(signal);
    if (this.#info !== undefined) return this.#info;
    throw new ExecutorError("failed", `the task's container ${this.#options.name} was removed`);
  }

  async cached(): Promise<ContainerInspectInfo | undefined> {
    this.#info ??= await this.find();
    return this.#info;
  }

  /** Clears the cache. Call before an operation that changes the container. */
  invalidate(): void {
    this.#info = undefined;
  }

  /** Handles a name conflict, caused either by an earlier attempt for this task or by an unrelated container. */
  async adopt(conflict: unknown, signal: AbortSignal): Promise<void> {
    const { engine, name } = this.#options;
    const info = await engine.findContainer(name, signal);
    if (info === undefined) {
      throw new ExecutorError("unavailable", reasonOf(conflict), { cause: conflict });
    }
    if (!this.#isOurs(info)) {
      throw new ExecutorError(
        "rejected",
        `a container named ${name} already exists and does not belong to this task: remove or rename it`,
      );
    }
    this.#info = info;
  }

  /** Inspects the container now and after each event, until `judge` returns a result. */
  async watch<T>(
    signal: AbortSignal,
    judge: (info: ContainerInspectInfo) => Promise<T | undefined>,
  ): Promise<T> {
    // An inspection made while the watch was open stays valid until the next event.
    let info = this.#watching && this.#info;
    const watch = this.openWatch();
    this.#watching = undefined;
    try {
      for (;;) {
        info ??= await this.#inspectIfReachable(signal);
        const result = info && (await judge(info));
        if (result !== undefined) return result;
        // An inspection can fail while the event stream stays open, and then no event would trigger a retry.
        if (info === undefined) watch.hintLater();
        await watch.next(signal);
        info = undefined;
      }
    } finally {
      watch.close();
    }
  }

  /** Starts to collect events for the next `watch`. */
  openWatch(): ContainerWatch {
    this.#watching ??= this.#options.events.watch(this.#options.taskId);
    return this.#watching;
  }

  closeWatch(): void {
    this.#watching?.close();
    this.#watching = undefined;
  }

  /** Returns undefined while the engine is down. The container's state is unknown then, so the caller keeps waiting. */
  async #inspectIfReachable(signal: AbortSignal): Promise<ContainerInspectInfo | undefined> {
    try {
      return await this.inspect(signal);
    } catch (error) {
      if (error instanceof ExecutorError && error.retryable) return undefined;
      throw error;
    }
  }

  #isOurs(info: ContainerInspectInfo): boolean {
    return info.Config.Labels[taskLabels.taskId] === this.#options.taskId;
  }
}
