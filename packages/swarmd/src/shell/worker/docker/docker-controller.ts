// A task's operations on Docker Engine. The controller checks that the task may run here, manages its files, volumes and
// networks, and leaves the container's lifecycle to `TaskContainer`.

import type { ContainerStatus, PortStatus, Task } from "@swarmkit/proto/types";
import { taskName } from "@swarmkit/spec";
import { isOneOff } from "@swarmkit/spec/records";
import { stopGraceMs } from "../../../core/model/stop-grace.ts";
import { endingFiles, removeFiles, writeFiles } from "../executor/memory-files.ts";
import { type Controller, ExecutorError, type TaskExit, type TaskFile } from "../executor/port.ts";
import type { AttachGate } from "./attach-gate.ts";
import { findUnsigned } from "./check-signature.ts";
import { type CreationOptions, createContainer } from "./create-container.ts";
import type { EngineEvents } from "./engine-events.ts";
import { type FileRules, readFileRules } from "./file-rules.ts";
import { findForeignVolume } from "./foreign-volumes.ts";
import { type GatewayProxy, prepareProxy } from "./gateway-proxy.ts";
import { findForbidden } from "./host-access.ts";
import {
  findPeerAddresses,
  mountsHostsFile,
  removeHostsFile,
  writeHostsFile,
} from "./hosts-file.ts";
import { driverVolumes } from "./mounts.ts";
import { toPortStatus } from "./ports.ts";
import { TaskContainer } from "./task-container.ts";
import { removeVolumes } from "./task-volumes.ts";
import { findUnsupported, usesSubpath } from "./unsupported.ts";
import { ensureVolume } from "./volume-conflict.ts";

/** The first API version that can mount a subdirectory of a volume. */
const subpathApi = "1.45";

export interface DockerControllerOptions extends CreationOptions {
  readonly events: EngineEvents;
  readonly signatureKeys: readonly string[];
  readonly attachGate: AttachGate;
  /** Set if the task is the gateway's. */
  readonly proxy?: GatewayProxy | undefined;
}

export class DockerController implements Controller {
  readonly #options: DockerControllerOptions;
  readonly #container: TaskContainer;
  #task: Task;

  constructor(task: Task, options: DockerControllerOptions) {
    this.#task = task;
    this.#options = options;
    this.#container = new TaskContainer({
      name: taskName(task),
      taskId: task.id,
      engine: options.engine,
      events: options.events,
      stopGraceMs: () => stopGraceMs(this.#task),
      connectNetworks: (info, signal) => options.networks.connect(this.#task, info, signal),
      beforeStart: (signal) => this.#beforeStart(signal),
      beforeRemove: (info, signal) => options.logs.archive(info, this.#task, signal),
    });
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
      findUnsupported(this.#task, { hasOverlays, hasSubpaths }) ??
      this.#findForbidden() ??
      (await findForeignVolume(engine, this.#task, signal));
    if (unsupported !== undefined) throw new ExecutorError("rejected", unsupported);
    for (const volume of driverVolumes(this.#task.spec.container?.mounts ?? [])) {
      const conflict = await ensureVolume(engine, volume, signal);
      // A container that an earlier release has created for this task is adopted as it is.
      if (conflict !== undefined && (await this.#container.inspector.find(signal)) === undefined) {
        throw new ExecutorError("rejected", conflict);
      }
    }
    const { proxy } = this.#options;
    const rules = files.length > 0 || proxy ? readFileRules(await engine.setup()) : undefined;
    if (rules !== undefined) writeFiles(this.#task, withOwners(files, rules), { owners: true });
    const mounted = proxy && rules ? [...files, prepareProxy(proxy, this.#task, rules)] : files;
    const creation = {
      ...this.#options,
      task: this.#task,
      container: this.#container,
      files: mounted,
      rules,
    };
    await endingFiles(this.#task, signal, createContainer(creation, signal));
  }

  async start(signal: AbortSignal): Promise<void> {
    try {
      await endingFiles(this.#task, signal, this.#start(signal));
    } catch (error) {
      this.close();
      throw error;
    }
  }

  async wait(signal: AbortSignal): Promise<TaskExit> {
    const exit = await endingFiles(this.#task, signal, this.#container.wait(signal));
    removeFiles(this.#task);
    return exit;
  }

  async awaitRecovery(signal: AbortSignal): Promise<TaskExit | undefined> {
    const exit = await endingFiles(this.#task, signal, this.#container.awaitRecovery(signal));
    if (exit !== undefined) removeFiles(this.#task);
    return exit;
  }

  async shutdown(signal: AbortSignal): Promise<void> {
    await this.#container.stop(signal);
    removeFiles(this.#task);
  }

  async terminate(signal: AbortSignal): Promise<void> {
    await this.#container.kill(signal);
    removeFiles(this.#task);
  }

  async remove(signal: AbortSignal): Promise<void> {
    await this.#container.remove(signal);
    // The secrets go first, because the removal of a volume can fail.
    removeFiles(this.#task);
    await removeVolumes(this.#options.engine, this.#task, signal);
    removeHostsFile(this.#task);
    await this.#options.networks.release(this.#task, signal);
  }

  async containerStatus(): Promise<ContainerStatus | undefined> {
    const info = await this.#container.inspector.cached();
    if (info === undefined) return undefined;
    return { containerId: info.Id, pid: info.State.Pid, exitCode: info.State.ExitCode };
  }

  async portStatus(): Promise<PortStatus | undefined> {
    const info = await this.#container.inspector.cached();
    return info && toPortStatus(info);
  }

  close(): void {
    this.#container.inspector.closeWatch();
  }

  #findForbidden(): string | undefined {
    const { container } = this.#task.spec;
    const { allowed, signatureKeys } = this.#options;
    return (
      container && (findForbidden(container, allowed) ?? findUnsigned(container, signatureKeys))
    );
  }

  async #start(signal: AbortSignal): Promise<void> {
    await this.#container.start(signal);
    await this.#options.proxy?.awaitServing(this.#task, signal).catch(async (error: unknown) => {
      if (!signal.aborted) await this.shutdown(signal);
      throw error;
    });
  }

  async #beforeStart(signal: AbortSignal): Promise<void> {
    // The container may have been created before swarmd was restarted with fewer permissions.
    const forbidden = this.#findForbidden();
    if (forbidden !== undefined) throw new ExecutorError("rejected", forbidden);
    if (isOneOff({ annotations: this.#task.serviceAnnotations }))
      await this.#options.attachGate.wait(taskName(this.#task), signal);
    if (findPeerAddresses(this.#task).length === 0) return;
    const info = await this.#container.inspector.inspect(signal);
    if (!mountsHostsFile(this.#task, info)) return;
    writeHostsFile(this.#task, readFileRules(await this.#options.engine.setup()), info);
  }
}

/** Shifts the files' owners into the container's user namespace. */
function withOwners(
  files: readonly TaskFile[],
  { uidShift, gidShift }: FileRules,
): readonly TaskFile[] {
  return files.map((file) => ({ ...file, uid: file.uid + uidShift, gid: file.gid + gidShift }));
}
