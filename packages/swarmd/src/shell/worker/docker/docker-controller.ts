// One task as one container. The container's name is the task's name, and a label holds the task's id;
// whatever happened before, asking the engine for that name tells where the task stands.
import type { ContainerStatus, PortStatus, Task } from "@swarmkit/proto/types";
import { taskName } from "@swarmkit/spec";
import type { ContainerCreateOptions, ContainerInspectInfo } from "dockerode";
import { endingFiles, memoryDirectory, removeFiles, writeFiles } from "../executor/memory-files.ts";
import {
  type Controller,
  ExecutorError,
  type TaskExit,
  type TaskFile,
  UnhealthyError,
} from "../executor/port.ts";
import { stopGraceMs } from "../executor/stop-grace.ts";
import { taskLabels, toContainerConfig } from "./container-config.ts";
import type { Engine } from "./engine.ts";
import { reasonOf, refused, statusCodeOf } from "./engine-error.ts";
import type { ContainerWatch, EngineEvents } from "./engine-events.ts";
import { wasStoppedByShutdown } from "./engine-shutdown.ts";
import { type FileRules, readFileRules } from "./file-rules.ts";
import type { ImagePuller } from "./image-puller.ts";
import type { LocalNetworks } from "./local-networks.ts";
import { driverVolumes } from "./mounts.ts";
import { orAborted } from "./or-aborted.ts";
import { toPortStatus } from "./ports.ts";
import { nameVolumes, removeVolumes } from "./task-volumes.ts";
import { findUnsupported } from "./unsupported.ts";
import { ensureVolume } from "./volume-conflict.ts";

/** Starts of one container. Each after the first had a network to mend that was removed by somebody. */
const startsMax = 5;
/** An older engine creates a container with one network. */
const manyNetworksApi = "1.44";

export interface DockerControllerOptions {
  readonly engine: Engine;
  readonly events: EngineEvents;
  readonly images: ImagePuller;
  readonly networks: LocalNetworks;
}

export class DockerController implements Controller {
  readonly #options: DockerControllerOptions;
  #task: Task;
  /** Created by this process with all that it needs, and not started yet: saves a look before the start. */
  #isFresh = false;
  /** Settles when the engine has answered a creation that nobody waits for any more. */
  #creating: Promise<unknown> = Promise.resolve();
  /** What the engine said last, while nothing was done since that would change it. */
  #info: ContainerInspectInfo | undefined;
  /** Open from before the start until somebody waits, so that nothing can happen unseen between the two. */
  #watching: ContainerWatch | undefined;

  constructor(task: Task, options: DockerControllerOptions) {
    this.#task = task;
    this.#options = options;
  }

  /** A container cannot be changed; what can change about its task does not concern it. */
  async update(task: Task): Promise<void> {
    this.#task = task;
  }

  async prepare(signal: AbortSignal, files: readonly TaskFile[] = []): Promise<void> {
    const { hasOverlays } = this.#options.networks;
    const unsupported = findUnsupported(this.#task, { hasOverlays });
    if (unsupported !== undefined) throw new ExecutorError("rejected", unsupported);
    const { engine } = this.#options;
    for (const volume of driverVolumes(this.#task.spec.container?.mounts ?? [])) {
      const conflict = await ensureVolume(engine, volume, signal);
      // A container that an earlier release has created for this task is adopted as it is.
      if (conflict !== undefined && (await this.#find(signal)) === undefined) {
        throw new ExecutorError("rejected", conflict);
      }
    }
    const rules = files.length > 0 ? readFileRules(await engine.setup()) : undefined;
    if (rules !== undefined) writeFiles(this.#task, withOwners(files, rules), { owners: true });
    await endingFiles(this.#task, signal, this.#createWithImage(files, rules, signal));
  }

  async start(signal: AbortSignal): Promise<void> {
    try {
      await endingFiles(this.#task, signal, this.#start(signal));
    } catch (error) {
      this.#endWatch();
      throw error;
    }
  }

  async wait(signal: AbortSignal): Promise<TaskExit> {
    const exit = await endingFiles(this.#task, signal, this.#wait(signal));
    removeFiles(this.#task);
    return exit;
  }

  async shutdown(signal: AbortSignal): Promise<void> {
    this.#endWatch();
    const info = await this.#find(signal);
    this.#info = undefined;
    if (info !== undefined) {
      await this.#options.engine.stopContainer(info.Id, stopGraceMs(this.#task), signal);
    }
    removeFiles(this.#task);
  }

  async terminate(signal: AbortSignal): Promise<void> {
    this.#endWatch();
    const info = await this.#find(signal);
    this.#info = undefined;
    if (info !== undefined) await this.#options.engine.killContainer(info.Id, signal);
    removeFiles(this.#task);
  }

  async remove(signal: AbortSignal): Promise<void> {
    const { engine } = this.#options;
    // A container that is being made now would be there only after the look.
    await orAborted(this.#creating, signal);
    const info = await this.#find(signal);
    if (info !== undefined) {
      if (info.State.Running) await this.shutdown(signal);
      await engine.removeContainer(info.Id, signal);
    }
    await removeVolumes(engine, this.#task, signal);
    removeFiles(this.#task);
    await this.#options.networks.release(this.#task, signal);
  }

  async containerStatus(): Promise<ContainerStatus | undefined> {
    const info = await this.#lookAgain();
    if (info === undefined) return undefined;
    return { containerId: info.Id, pid: info.State.Pid, exitCode: info.State.ExitCode };
  }

  async portStatus(): Promise<PortStatus | undefined> {
    const info = await this.#lookAgain();
    return info && toPortStatus(info);
  }

  close(): void {
    this.#endWatch();
  }

  get #name(): string {
    return taskName(this.#task);
  }

  async #start(signal: AbortSignal): Promise<void> {
    const watch = this.#openWatch();
    if (!this.#isFresh) {
      const info = await this.#look(signal);
      const isCreated = info.State.Status === "created";
      // Whoever has created it may have been stopped before it was connected to all networks.
      if (isCreated) await this.#options.networks.connect(this.#task, info, signal);
      this.#isFresh = isCreated;
    }
    if (this.#isFresh) await this.#startContainer(signal);
    watch.forget();
    await this.#waitUntilHealthy(signal);
  }

  async #startContainer(signal: AbortSignal): Promise<void> {
    this.#info = undefined;
    // From here on only a look tells whether it was started: the answer may get lost, and a task
    // that has ended since must not run a second time.
    this.#isFresh = false;
    for (let start = 1; ; start++) {
      try {
        await this.#options.engine.startContainer(this.#name, signal);
        return;
      } catch (error) {
        if (error instanceof ExecutorError && error.retryable) throw error;
        signal.throwIfAborted();
        const isMended = start < startsMax && (await this.#mendNetworks(signal));
        if (!isMended) throw refused("failed", "starting container failed", error);
      }
    }
  }

  /** Whether the container lacked a network, so that another start may succeed. */
  async #mendNetworks(signal: AbortSignal): Promise<boolean> {
    const info = await this.#look(signal);
    if (info.State.Status !== "created") return false;
    return await this.#options.networks.connect(this.#task, info, signal);
  }

  async #wait(signal: AbortSignal): Promise<TaskExit> {
    let startedAt: string | undefined;
    return await this.#watch(signal, async (info) => {
      const exit = toExit(info);
      if (exit !== undefined) {
        const isInterrupted = await wasStoppedByShutdown(
          this.#options.engine.socketPath,
          info,
          signal,
        );
        return isInterrupted ? { ...exit, isInterrupted } : exit;
      }
      // An engine may start a container anew before anybody can see that it had ended.
      startedAt ??= info.State.StartedAt;
      if (startedAt !== info.State.StartedAt) throw new ExecutorError("failed", restartedByHand);
      const reason = describeUnhealthy(info);
      if (reason !== undefined) throw new UnhealthyError(reason);
      return undefined;
    });
  }

  async #createWithImage(
    files: readonly TaskFile[],
    rules: FileRules | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    const container = this.#task.spec.container;
    if (container === undefined) throw new Error(`task ${this.#task.id} runs no container`);
    const { image, pullOptions } = container;
    const ensuring = this.#options.images.ensure(image, pullOptions?.registryAuth ?? "");
    const task = nameVolumes(this.#task, await orAborted(ensuring, signal));
    const config = toContainerConfig(task, files, rules);
    await this.#create(config, signal);
  }

  async #create(config: ContainerCreateOptions, signal: AbortSignal): Promise<void> {
    const { engine, networks } = this.#options;
    const endpoints = await networks.endpoints(this.#task, signal);
    const isAtOnce = endpoints.length < 2 || (await engine.hasApi(manyNetworksApi));
    const EndpointsConfig = Object.fromEntries(
      (isAtOnce ? endpoints : endpoints.slice(0, 1)).map(({ name, settings }) => [name, settings]),
    );
    const Dns = [...networks.nameServersOf(this.#task), ...(config.HostConfig?.Dns ?? [])];
    const HostConfig = { ...config.HostConfig, ...(Dns.length > 0 && { Dns }) };
    try {
      const connected = { ...config, HostConfig, NetworkingConfig: { EndpointsConfig } };
      await this.#askToCreate(connected, signal);
      // Otherwise the start connects it to the others.
      this.#isFresh = isAtOnce;
    } catch (error) {
      if (statusCodeOf(error) === 409) await this.#adopt(error, signal);
      else throw hidesFiles(error) ? new ExecutorError("rejected", hiddenFiles) : error;
    }
  }

  /** The engine finishes what it has begun, also when the asker hangs up; so nobody hangs up. */
  async #askToCreate(config: ContainerCreateOptions, signal: AbortSignal): Promise<string> {
    signal.throwIfAborted();
    const creating = this.#options.engine.createContainer(config);
    this.#creating = creating.catch(() => undefined);
    return await orAborted(creating, signal);
  }

  /** The name is taken: by an earlier attempt of ours, or by somebody else. */
  async #adopt(conflict: unknown, signal: AbortSignal): Promise<void> {
    const info = await this.#options.engine.findContainer(this.#name, signal);
    if (info === undefined) {
      throw new ExecutorError("unavailable", reasonOf(conflict), { cause: conflict });
    }
    if (!this.#isOurs(info)) {
      throw new ExecutorError(
        "rejected",
        `a container named ${this.#name} exists that is not of this task: remove or rename it`,
      );
    }
    this.#info = info;
  }

  #isOurs(info: ContainerInspectInfo): boolean {
    return info.Config.Labels[taskLabels.taskId] === this.#task.id;
  }

  async #waitUntilHealthy(signal: AbortSignal): Promise<void> {
    const { State } = await this.#look(signal);
    const health = State.Health?.Status;
    // Of a container that has not started after all, the watch tells why.
    if (State.Status !== "created" && health !== "starting" && health !== "unhealthy") return;
    await this.#watch(signal, async (current) => {
      const exit = toExit(current);
      if (exit !== undefined) {
        const code = exit.exitCode;
        throw new ExecutorError("failed", `task: ended (${code}) before it became healthy`);
      }
      await this.#stopIfUnhealthy(current, signal);
      return current.State.Health?.Status === "starting" ? undefined : true;
    });
  }

  async #stopIfUnhealthy(info: ContainerInspectInfo, signal: AbortSignal): Promise<void> {
    const reason = describeUnhealthy(info);
    if (reason === undefined) return;
    await this.shutdown(signal);
    throw new ExecutorError("failed", reason);
  }

  /** Looks at the container now and whenever something may have happened, until there is a result. */
  async #watch<T>(
    signal: AbortSignal,
    judge: (info: ContainerInspectInfo) => Promise<T | undefined>,
  ): Promise<T> {
    // What was looked at while the watch was open is still so, unless there is a hint.
    let info = this.#watching && this.#info;
    const watch = this.#openWatch();
    this.#watching = undefined;
    try {
      for (;;) {
        info ??= await this.#lookIfThere(signal);
        const result = info && (await judge(info));
        if (result !== undefined) return result;
        // The engine may be there for its events and still refuse a look: then nobody would hint.
        if (info === undefined) watch.hintLater();
        await watch.next(signal);
        info = undefined;
      }
    } finally {
      watch.close();
    }
  }

  #openWatch(): ContainerWatch {
    this.#watching ??= this.#options.events.watch(this.#task.id);
    return this.#watching;
  }

  #endWatch(): void {
    this.#watching?.close();
    this.#watching = undefined;
  }

  /** An engine that is away says nothing about its containers: the task goes on being waited for. */
  async #lookIfThere(signal: AbortSignal): Promise<ContainerInspectInfo | undefined> {
    try {
      return await this.#look(signal);
    } catch (error) {
      if (error instanceof ExecutorError && error.retryable) return undefined;
      throw error;
    }
  }

  async #look(signal: AbortSignal): Promise<ContainerInspectInfo> {
    this.#info = await this.#find(signal);
    if (this.#info !== undefined) return this.#info;
    throw new ExecutorError("failed", `the task's container ${this.#name} is gone: it was removed`);
  }

  async #lookAgain(): Promise<ContainerInspectInfo | undefined> {
    this.#info ??= await this.#find();
    return this.#info;
  }

  /** The task's container, also when somebody has renamed it; one that only has its name is none of our business. */
  async #find(signal?: AbortSignal): Promise<ContainerInspectInfo | undefined> {
    const { engine } = this.#options;
    const named = await engine.findContainer(this.#name, signal);
    if (named !== undefined && this.#isOurs(named)) return named;
    const [labelled] = await engine.listContainers(
      [`${taskLabels.taskId}=${this.#task.id}`],
      signal,
    );
    return labelled && (await engine.findContainer(labelled.Id, signal));
  }
}

function describeUnhealthy({ State: { Health } }: ContainerInspectInfo): string | undefined {
  if (Health?.Status !== "unhealthy") return undefined;
  const output = Health.Log?.at(-1)?.Output?.trim() ?? "";
  return `unhealthy container${output === "" ? "" : `: ${output}`}`;
}

/** The files as the container's users own them. */
function withOwners(
  files: readonly TaskFile[],
  { uidShift, gidShift }: FileRules,
): readonly TaskFile[] {
  return files.map((file) => ({ ...file, uid: file.uid + uidShift, gid: file.gid + gidShift }));
}

const restartedByHand =
  "the task's container was restarted by somebody: a new task takes its place";

const hiddenFiles =
  `the engine does not see this node's ${memoryDirectory}, where secrets and configs are: ` +
  `run swarmd on the engine's host, or in a container with --volume ${memoryDirectory}:${memoryDirectory}`;

/** Whether the engine looked for a task's files and found none: it has another host's memory. */
function hidesFiles(error: unknown): boolean {
  return reasonOf(error).includes(`bind source path does not exist: ${memoryDirectory}/swarmkit-`);
}

/** How the container ended, if it has. Throws for one that was started in vain, as it will never end. */
function toExit({ State }: ContainerInspectInfo): TaskExit | undefined {
  if (State.Status === "created") {
    const cause = State.Error === "" ? "" : `: ${State.Error}`;
    throw new ExecutorError("failed", `the task's container was never started${cause}`);
  }
  if (State.Status !== "exited" && State.Status !== "dead") return undefined;
  const cause = State.OOMKilled ? "out of memory" : State.Error;
  return { exitCode: State.ExitCode, ...(cause !== "" && { cause }) };
}
