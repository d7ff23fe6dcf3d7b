// The lifecycle of one container: create, start, wait, stop and remove. Every operation is idempotent. The resources
// that belong to the task, such as its files, volumes and networks, are managed by the controller.

import { otherMarkers } from "@swarmkit/spec/labels";
import { wireTexts } from "@swarmkit/spec/text";
import type { ContainerCreateOptions, ContainerInspectInfo } from "dockerode";
import type { Millis } from "../../../core/lib/time.ts";
import { orAborted } from "../../base/or-aborted.ts";
import { ExecutorError, type TaskExit, UnhealthyError } from "../executor/port.ts";
import { ContainerInspector, type ContainerInspectorOptions } from "./container-inspector.ts";
import type { ContainerProcess } from "./container-process.ts";
import { describeUnhealthy, hasOvertime, isHealthy, toExit } from "./container-state.ts";
import { reasonOf, refused, StuckError, statusCodeOf } from "./engine-error.ts";
import { wasLostWithHost, wasStoppedByShutdown } from "./engine-shutdown.ts";
import { adviseOnDevices } from "./host-access.ts";
import type { StartCheck } from "./start-check.ts";

/** Maximum number of start attempts. A start is retried only after a removed network has been repaired. */
const startsMax = 5;

export const restartedByHand =
  "the task's container was restarted outside the swarm: a new task will replace it";

export interface TaskContainerOptions extends ContainerInspectorOptions {
  readonly startCheck: StartCheck;
  readonly stopGraceMs: () => Millis;
  /** Connects the missing networks of a container that has not started. Returns true if anything changed. */
  readonly connectNetworks: (info: ContainerInspectInfo, signal: AbortSignal) => Promise<boolean>;
  /** Runs before each attempt, and only if the container has never run. Throws to prevent the start. */
  readonly beforeStart: (signal: AbortSignal) => Promise<void>;
  /** Runs when the container has stopped, and again if its removal is repeated. */
  readonly beforeRemove: (info: ContainerInspectInfo, signal: AbortSignal) => Promise<void>;
}

export class TaskContainer {
  readonly inspector: ContainerInspector;
  readonly process: ContainerProcess;
  /** True once the task has ended without the engine. An inspection would hang, or show an outdated state. */
  isAbandoned = false;
  /** False if this process has created the container without deferring a copy-up. Saves an inspection before the start. */
  mayAwaitCopyUp = true;
  readonly #options: TaskContainerOptions;
  /** The ID, if this process fully created the container and has not started it. Saves an inspection before the start. */
  #freshId: string | undefined;
  /** Settles when the engine has answered the last create request, even if the caller has stopped waiting. */
  #creating: Promise<unknown> = Promise.resolve();

  constructor(options: TaskContainerOptions) {
    this.#options = options;
    this.process = options.process;
    this.inspector = new ContainerInspector(options);
  }

  /** Creates the container, or adopts that of an earlier attempt. Networks that `config` lacks are connected at start. */
  async create(
    config: ContainerCreateOptions,
    { hasAllNetworks }: { readonly hasAllNetworks: boolean },
    signal: AbortSignal,
  ): Promise<void> {
    signal.throwIfAborted();
    // The request is never canceled, because the engine completes it even if the client disconnects.
    const creating = this.#options.engine.createContainer({ ...config, name: this.#options.name });
    this.#creating = creating.catch(() => undefined);
    try {
      const id = await orAborted(creating, signal);
      this.#freshId = hasAllNetworks ? id : undefined;
      this.mayAwaitCopyUp = otherMarkers.deferredCopyUp in (config.Labels ?? {});
    } catch (error) {
      if (error instanceof ExecutorError && !error.retryable && statusCodeOf(error.cause) === 500)
        await orAborted(this.#options.startCheck.failed(error.message), signal);
      if (statusCodeOf(error) !== 409) throw error;
      await this.inspector.adopt(error, signal);
    }
  }

  /** Starts the container unless it has been started before, and waits until it is healthy. */
  async start(signal: AbortSignal, isInOvertime: boolean): Promise<void> {
    const watch = this.inspector.openWatch();
    await this.launch(signal);
    watch.forget();
    await this.#waitUntilHealthy(signal, isInOvertime);
  }

  /** Like `start`, but does not wait. */
  async launch(signal: AbortSignal): Promise<void> {
    if (this.#freshId === undefined) {
      const info = await this.inspector.inspect(signal);
      if (info.State.Status !== "created") return;
      // The process that created the container may have exited before connecting all networks.
      await this.#options.connectNetworks(info, signal);
      this.#freshId = info.Id;
    }
    await this.#startFresh(this.#freshId, signal);
  }

  async wait(signal: AbortSignal): Promise<TaskExit> {
    return await this.#watchUntilExit<never>(signal, (info) => {
      const reason = describeUnhealthy(info);
      if (reason !== undefined) throw new UnhealthyError(reason);
      return undefined;
    });
  }

  /** Returns undefined when the container is healthy again. */
  async awaitRecovery(signal: AbortSignal): Promise<TaskExit | undefined> {
    const result = await this.#watchUntilExit<true>(signal, (info) => isHealthy(info) || undefined);
    return result === true ? undefined : result;
  }

  /** Returns early if `judge` has a result for the running container. */
  async #watchUntilExit<T>(
    signal: AbortSignal,
    judge: (info: ContainerInspectInfo) => T | undefined,
  ): Promise<TaskExit | T> {
    const { socketPath } = this.#options.engine;
    let startedAt: string | undefined;
    return await this.inspector.watch<TaskExit | T>(signal, async (info) => {
      const exit = toExit(info);
      if (exit !== undefined) {
        if (await wasLostWithHost(socketPath, info, signal))
          return { ...exit, isHostFailure: true };
        const isInterrupted = await wasStoppedByShutdown(socketPath, info, signal);
        return isInterrupted ? { ...exit, isInterrupted } : exit;
      }
      // The engine can restart a container before its exit is observed.
      startedAt ??= info.State.StartedAt;
      if (startedAt !== info.State.StartedAt) {
        // This watch has consumed the start event, so no scan for stray containers would follow.
        await this.stop(signal);
        throw new ExecutorError("failed", restartedByHand);
      }
      return judge(info);
    });
  }

  async stop(signal: AbortSignal): Promise<void> {
    const { engine, stopGraceMs } = this.#options;
    const id = await this.#beginStop(signal);
    if (id !== undefined) await engine.stopContainer(id, stopGraceMs(), signal);
  }

  async kill(signal: AbortSignal): Promise<void> {
    const id = await this.#beginStop(signal);
    if (id !== undefined) await this.#options.engine.killContainer(id, signal);
  }

  async remove(signal: AbortSignal): Promise<void> {
    // Wait for a pending creation, or the inspection would miss the container.
    await orAborted(this.#creating, signal);
    const info = await this.inspector.find(signal);
    if (info === undefined) return;
    if (info.State.Running) await this.stop(signal);
    await this.#options.beforeRemove(info, signal);
    await this.#options.engine.removeContainer(info.Id, signal);
  }

  /** A request to start cannot be withdrawn, so it is followed by a request to remove the container. */
  abandon(): void {
    const { engine, name } = this.#options;
    if (this.process.isStartPending && !this.isAbandoned) engine.discardContainer(name);
    this.isAbandoned = true;
    this.inspector.closeWatch();
  }

  /** Stops observing the container, and returns its ID if it exists. */
  async #beginStop(signal: AbortSignal): Promise<string | undefined> {
    this.inspector.closeWatch();
    const info = await this.inspector.find(signal);
    this.inspector.invalidate();
    return info?.Id;
  }

  async #startFresh(id: string, signal: AbortSignal): Promise<void> {
    const { beforeStart, engine, name } = this.#options;
    for (let start = 1; ; start++) {
      await beforeStart(signal);
      this.inspector.invalidate();
      // From here on, only an inspection can tell whether the container was started. The response may be lost, and a
      // task that has since exited must not run twice.
      this.#freshId = undefined;
      try {
        this.process.expectStart(id);
        await engine.startContainer(name, signal);
        return;
      } catch (error) {
        if (error instanceof ExecutorError && error.retryable) throw error;
        signal.throwIfAborted();
        if (error instanceof StuckError) {
          this.abandon();
          throw error;
        }
        this.process.startRefused();
        const advice = adviseOnDevices(reasonOf(error));
        if (advice !== undefined)
          throw new ExecutorError("rejected", `${reasonOf(error)}; ${advice}`);
        const isRepaired = start < startsMax && (await this.#repairNetworks(signal));
        if (isRepaired) continue;
        await orAborted(this.#options.startCheck.failed(reasonOf(error)), signal);
        throw refused("failed", wireTexts.startFailed.format(), error);
      }
    }
  }

  /** Returns true if anything changed, so that another start may succeed. */
  async #repairNetworks(signal: AbortSignal): Promise<boolean> {
    const info = await this.inspector.inspect(signal);
    return info.State.Status === "created" && (await this.#options.connectNetworks(info, signal));
  }

  async #waitUntilHealthy(signal: AbortSignal, isInOvertime: boolean): Promise<void> {
    const first = await this.inspector.inspect(signal);
    // If the container did not start, the watch below reports why.
    if (first.State.Status !== "created" && isHealthy(first)) return;
    await this.inspector.watch(signal, async (info) => {
      const exit = toExit(info);
      if (exit !== undefined) {
        const code = exit.exitCode;
        throw new ExecutorError("failed", `task: exited (${code}) before it became healthy`);
      }
      const reason = describeUnhealthy(info);
      if (reason === undefined) return isHealthy(info) || undefined;
      if (!hasOvertime(info)) {
        await this.stop(signal);
        throw new ExecutorError("failed", reason);
      }
      if (!isInOvertime) throw new UnhealthyError(reason);
      return undefined;
    });
  }
}
