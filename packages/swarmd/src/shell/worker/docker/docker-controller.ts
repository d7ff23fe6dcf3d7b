// Runs one task as one container. The container has the task's name and a label with the task's ID, so inspecting that
// name always yields the task's current state.

import type { ContainerStatus, PortStatus, Task } from "@swarmkit/proto/types";
import { taskName } from "@swarmkit/spec";
import { type Permission, pullPolicy, readTaskPolicy } from "@swarmkit/spec/policies";
import type { ContainerCreateOptions, ContainerInspectInfo } from "dockerode";
import { stopGraceMs } from "../../../core/model/stop-grace.ts";
import { endingFiles, memoryDirectory, removeFiles, writeFiles } from "../executor/memory-files.ts";
import {
  type Controller,
  ExecutorError,
  type TaskExit,
  type TaskFile,
  UnhealthyError,
} from "../executor/port.ts";
import { findUnsigned } from "./check-signature.ts";
import { taskLabels, toContainerConfig } from "./container-config.ts";
import type { Engine } from "./engine.ts";
import { reasonOf, refused, statusCodeOf } from "./engine-error.ts";
import type { ContainerWatch, EngineEvents } from "./engine-events.ts";
import { wasStoppedByShutdown } from "./engine-shutdown.ts";
import { type FileRules, readFileRules } from "./file-rules.ts";
import { type GatewayProxy, prepareProxy } from "./gateway-proxy.ts";
import { adviseOnDevices, findForbidden, toHostAccess } from "./host-access.ts";
import {
  findPeerAddresses,
  mountsHostsFile,
  removeHostsFile,
  withHostsFile,
  withOwnExtraHosts,
  writeHostsFile,
} from "./hosts-file.ts";
import type { ImagePuller } from "./image-puller.ts";
import type { LocalNetworks } from "./local-networks.ts";
import { driverVolumes } from "./mounts.ts";
import { orAborted } from "./or-aborted.ts";
import { toPortStatus } from "./ports.ts";
import { leaveMovedVolumesEmpty, nameVolumes, removeVolumes } from "./task-volumes.ts";
import { findUnsupported, usesSubpath } from "./unsupported.ts";
import { ensureVolume } from "./volume-conflict.ts";

/** Maximum number of start attempts. A start is retried only after a removed network has been repaired. */
const startsMax = 5;
/** Engines with an older API accept only one network when creating a container. */
const manyNetworksApi = "1.44";
/** The first API version that can mount a subdirectory of a volume. */
const subpathApi = "1.45";

export interface DockerControllerOptions {
  readonly engine: Engine;
  readonly events: EngineEvents;
  readonly images: ImagePuller;
  readonly networks: LocalNetworks;
  readonly allowed: readonly Permission[];
  readonly signatureKeys: readonly string[];
  /** Set if the task is the gateway's. */
  readonly proxy?: GatewayProxy | undefined;
}

export class DockerController implements Controller {
  readonly #options: DockerControllerOptions;
  #task: Task;
  /** True if this process fully created the container and has not started it. Saves an inspection before the start. */
  #isFresh = false;
  /** Settles when the engine has answered the last create request, even if the caller has stopped waiting. */
  #creating: Promise<unknown> = Promise.resolve();
  /** The cached inspection result. Operations that change the container clear it. */
  #info: ContainerInspectInfo | undefined;
  /** Open from before the start until `wait` is called, so that no event is missed in between. */
  #watching: ContainerWatch | undefined;

  constructor(task: Task, options: DockerControllerOptions) {
    this.#task = task;
    this.#options = options;
  }

  /** Only stores the task. Containers are immutable, and a task's mutable fields do not affect its container. */
  async update(task: Task): Promise<void> {
    this.#task = task;
  }

  async prepare(signal: AbortSignal, files: readonly TaskFile[] = []): Promise<void> {
    const { engine } = this.#options;
    const { hasOverlays } = this.#options.networks;
    const hasSubpaths = usesSubpath(this.#task) && (await engine.hasApi(subpathApi));
    const unsupported =
      findUnsupported(this.#task, { hasOverlays, hasSubpaths }) ?? this.#findForbidden();
    if (unsupported !== undefined) throw new ExecutorError("rejected", unsupported);
    for (const volume of driverVolumes(this.#task.spec.container?.mounts ?? [])) {
      const conflict = await ensureVolume(engine, volume, signal);
      // A container that an earlier release has created for this task is adopted as it is.
      if (conflict !== undefined && (await this.#find(signal)) === undefined) {
        throw new ExecutorError("rejected", conflict);
      }
    }
    const { proxy } = this.#options;
    const rules = files.length > 0 || proxy ? readFileRules(await engine.setup()) : undefined;
    if (rules !== undefined) writeFiles(this.#task, withOwners(files, rules), { owners: true });
    const mounted = proxy && rules ? [...files, prepareProxy(proxy, this.#task, rules)] : files;
    await endingFiles(this.#task, signal, this.#createWithImage(mounted, rules, signal));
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
    // Wait for a pending creation, or the inspection would miss the container.
    await orAborted(this.#creating, signal);
    const info = await this.#find(signal);
    if (info !== undefined) {
      if (info.State.Running) await this.shutdown(signal);
      await engine.removeContainer(info.Id, signal);
    }
    await removeVolumes(engine, this.#task, signal);
    removeFiles(this.#task);
    removeHostsFile(this.#task);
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

  #findForbidden(): string | undefined {
    const { container } = this.#task.spec;
    const { allowed, signatureKeys } = this.#options;
    return (
      container && (findForbidden(container, allowed) ?? findUnsigned(container, signatureKeys))
    );
  }

  async #start(signal: AbortSignal): Promise<void> {
    const watch = this.#openWatch();
    if (!this.#isFresh) {
      const info = await this.#look(signal);
      const isCreated = info.State.Status === "created";
      // The process that created the container may have exited before connecting all networks.
      if (isCreated) await this.#options.networks.connect(this.#task, info, signal);
      this.#isFresh = isCreated;
    }
    if (this.#isFresh) await this.#startContainer(signal);
    watch.forget();
    await this.#waitUntilHealthy(signal);
    await this.#options.proxy?.awaitServing(this.#task, signal).catch(async (error: unknown) => {
      if (!signal.aborted) await this.shutdown(signal);
      throw error;
    });
  }

  async #startContainer(signal: AbortSignal): Promise<void> {
    // The container may have been created before swarmd was restarted with fewer permissions.
    const forbidden = this.#findForbidden();
    if (forbidden !== undefined) throw new ExecutorError("rejected", forbidden);
    await this.#fillHostsFile(signal);
    this.#info = undefined;
    // From here on, only an inspection can tell whether the container was started. The response may be lost, and a task
    // that has since exited must not run twice.
    this.#isFresh = false;
    for (let start = 1; ; start++) {
      try {
        await this.#options.engine.startContainer(this.#name, signal);
        return;
      } catch (error) {
        if (error instanceof ExecutorError && error.retryable) throw error;
        signal.throwIfAborted();
        const advice = adviseOnDevices(reasonOf(error));
        if (advice !== undefined)
          throw new ExecutorError("rejected", `${reasonOf(error)}; ${advice}`);
        const isMended = start < startsMax && (await this.#mendNetworks(signal));
        if (!isMended) throw refused("failed", "starting container failed", error);
      }
    }
  }

  /** Repairs the container's networks. Returns true if anything changed, so that another start may succeed. */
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
      // The engine can restart a container before its exit is observed.
      startedAt ??= info.State.StartedAt;
      if (startedAt !== info.State.StartedAt) {
        // This watch has consumed the start event, so no scan for stray containers would follow.
        await this.shutdown(signal);
        throw new ExecutorError("failed", restartedByHand);
      }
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
    if (container === undefined) throw new Error(`task ${this.#task.id} has no container spec`);
    const { image, pullOptions } = container;
    const policy = readTaskPolicy(pullPolicy, container);
    const ensuring = this.#options.images.ensure(image, pullOptions?.registryAuth ?? "", policy);
    const task = nameVolumes(leaveMovedVolumesEmpty(this.#task), await orAborted(ensuring, signal));
    const config = toContainerConfig(task, files, rules);
    const HostConfig = { ...config.HostConfig, ...toHostAccess(task, this.#options.allowed) };
    try {
      await this.#createWithHostsFile({ ...config, HostConfig }, signal);
    } catch (error) {
      throw hidesFiles(error) ? new ExecutorError("rejected", hiddenFiles) : error;
    }
  }

  async #createWithHostsFile(config: ContainerCreateOptions, signal: AbortSignal): Promise<void> {
    const task = this.#task;
    if (findPeerAddresses(task).length === 0) return await this.#create(config, signal);
    const rules = readFileRules(await this.#options.engine.setup());
    const mounted = withHostsFile(task, config, rules);
    if (mounted !== undefined) {
      writeHostsFile(task, rules);
      try {
        return await this.#create(mounted, signal);
      } catch (error) {
        // Only secrets and configs require that swarmd shares /dev/shm with the engine.
        if (!hidesFiles(error)) throw error;
      }
    }
    await this.#create(withOwnExtraHosts(task, config), signal);
  }

  async #fillHostsFile(signal: AbortSignal): Promise<void> {
    if (findPeerAddresses(this.#task).length === 0) return;
    const info = await this.#look(signal);
    if (!mountsHostsFile(this.#task, info)) return;
    writeHostsFile(this.#task, readFileRules(await this.#options.engine.setup()), info);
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
      // Otherwise the remaining networks are connected at start.
      this.#isFresh = isAtOnce;
    } catch (error) {
      if (statusCodeOf(error) !== 409) throw error;
      await this.#adopt(error, signal);
    }
  }

  /** The request is never canceled, because the engine completes it even if the client disconnects. */
  async #askToCreate(config: ContainerCreateOptions, signal: AbortSignal): Promise<string> {
    signal.throwIfAborted();
    const creating = this.#options.engine.createContainer(config);
    this.#creating = creating.catch(() => undefined);
    return await orAborted(creating, signal);
  }

  /** Handles a name conflict, caused either by an earlier attempt for this task or by an unrelated container. */
  async #adopt(conflict: unknown, signal: AbortSignal): Promise<void> {
    const info = await this.#options.engine.findContainer(this.#name, signal);
    if (info === undefined) {
      throw new ExecutorError("unavailable", reasonOf(conflict), { cause: conflict });
    }
    if (!this.#isOurs(info)) {
      throw new ExecutorError(
        "rejected",
        `a container named ${this.#name} already exists and does not belong to this task: remove or rename it`,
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
    // If the container did not start, the watch below reports why.
    if (State.Status !== "created" && health !== "starting" && health !== "unhealthy") return;
    await this.#watch(signal, async (current) => {
      const exit = toExit(current);
      if (exit !== undefined) {
        const code = exit.exitCode;
        throw new ExecutorError("failed", `task: exited (${code}) before it became healthy`);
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

  /** Inspects the container now and after each event, until `judge` returns a result. */
  async #watch<T>(
    signal: AbortSignal,
    judge: (info: ContainerInspectInfo) => Promise<T | undefined>,
  ): Promise<T> {
    // An inspection made while the watch was open stays valid until the next event.
    let info = this.#watching && this.#info;
    const watch = this.#openWatch();
    this.#watching = undefined;
    try {
      for (;;) {
        info ??= await this.#lookIfThere(signal);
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

  #openWatch(): ContainerWatch {
    this.#watching ??= this.#options.events.watch(this.#task.id);
    return this.#watching;
  }

  #endWatch(): void {
    this.#watching?.close();
    this.#watching = undefined;
  }

  /** Returns undefined while the engine is down. The container's state is unknown then, so the caller keeps waiting. */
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
    throw new ExecutorError("failed", `the task's container ${this.#name} was removed`);
  }

  async #lookAgain(): Promise<ContainerInspectInfo | undefined> {
    this.#info ??= await this.#find();
    return this.#info;
  }

  /** Finds the task's container, even if it was renamed. Ignores an unrelated container with the same name. */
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

/** Shifts the files' owners into the container's user namespace. */
function withOwners(
  files: readonly TaskFile[],
  { uidShift, gidShift }: FileRules,
): readonly TaskFile[] {
  return files.map((file) => ({ ...file, uid: file.uid + uidShift, gid: file.gid + gidShift }));
}

const restartedByHand =
  "the task's container was restarted outside the swarm: a new task will replace it";

const hiddenFiles =
  `the Docker Engine cannot access this node's ${memoryDirectory}, which holds secrets and configs: ` +
  `run swarmd on the engine's host, or in a container with --volume ${memoryDirectory}:${memoryDirectory}`;

/** Whether the engine failed to find a task's files, which means that it does not share swarmd's /dev/shm. */
function hidesFiles(error: unknown): boolean {
  return reasonOf(error).includes(`bind source path does not exist: ${memoryDirectory}/swarmkit-`);
}

/** Returns the container's exit status, if it has exited. Throws if it failed to start, because it will never exit. */
function toExit({ State }: ContainerInspectInfo): TaskExit | undefined {
  if (State.Status === "created") {
    const cause = State.Error === "" ? "" : `: ${State.Error}`;
    throw new ExecutorError("failed", `the task's container was never started${cause}`);
  }
  if (State.Status !== "exited" && State.Status !== "dead") return undefined;
  const cause = State.OOMKilled ? "out of memory" : State.Error;
  return { exitCode: State.ExitCode, ...(cause !== "" && { cause }) };
}
