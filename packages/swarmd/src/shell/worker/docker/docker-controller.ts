// A task's operations on Docker Engine. The controller checks that the task may run here, manages its files, volumes and
// networks, and leaves the containers' lifecycle to `TaskContainer` or `Pod`.

import type { ContainerStatus, PortStatus, Task } from "@swarmkit/proto/types";
import { taskName } from "@swarmkit/spec";
import {
  findPodProblem,
  isPod,
  listContainers,
  listMembers,
  type Member,
  stopGraceMs,
  toContainerName,
} from "@swarmkit/spec/pods";
import { isOneOff } from "@swarmkit/spec/records";
import { stackLabel } from "@swarmkit/spec/stack";
import type { ContainerInspectInfo, MountSettings } from "dockerode";
import { isPrivateVolume } from "../../../core/agent/local-restarts.ts";
import { readKeepLabel } from "../../../core/container/keep-volumes.ts";
import { toMemberTask } from "../../../core/container/member-task.ts";
import { aboutMember } from "../../../core/container/pod-lifecycle.ts";
import { selectFiles } from "../../../core/container/task-files.ts";
import type { Logger } from "../../base/log.ts";
import { orAborted } from "../../base/or-aborted.ts";
import { endingFiles, removeFiles, writeFiles } from "../executor/memory-files.ts";
import {
  type Controller,
  cannotFence,
  ExecutorError,
  type TaskExit,
  type TaskFile,
} from "../executor/port.ts";
import type { ReservedNames } from "./adoption/reserved-names.ts";
import type { AttachGate } from "./attach-gate.ts";
import { ContainerProcess } from "./container-process.ts";
import { type CreationOptions, createContainer } from "./create-container.ts";
import { StuckError } from "./engine-error.ts";
import type { EngineEvents } from "./engine-events.ts";
import { EngineFallback, type EngineFallbackOptions } from "./engine-fallback.ts";
import { canFence, findCgroupRoot } from "./fencing-cgroups.ts";
import { type FileRules, readFileRules } from "./file-rules.ts";
import { type GatewayProxy, prepareProxy } from "./gateway-proxy.ts";
import { findForbidden } from "./host-access.ts";
import { findUnsigned } from "./images/check-signature.ts";
import type { DatabaseCopies } from "./local-data/database-copies.ts";
import { completeCopyUps } from "./local-data/deferred-copy-up.ts";
import { findForeignVolume } from "./local-data/foreign-volumes.ts";
import { RedisServers } from "./local-data/redis-servers.ts";
import { checkNoRival } from "./local-data/rival-containers.ts";
import { removeVolumes } from "./local-data/task-volumes.ts";
import { UnmountedDatabases } from "./local-data/unmounted-databases.ts";
import { ensureVolume } from "./local-data/volume-conflict.ts";
import { driverVolumes } from "./mounts.ts";
import { announcing } from "./networks/announce-addresses.ts";
import {
  findPeerAddresses,
  mountsHostsFile,
  removeHostsFile,
  writeHostsFile,
} from "./networks/hosts-file.ts";
import { listExposedPorts, toPortStatus } from "./networks/ports.ts";
import { Pod } from "./pods/pod.ts";
import { findLinks } from "./pods/pod-links.ts";
import { clearProgress } from "./pods/pod-progress.ts";
import type { StartCheck } from "./start-check.ts";
import { TaskContainer } from "./task-container.ts";
import { findUnsupported, usesSubpath } from "./unsupported.ts";
import type { Watchdog } from "./watchdog.ts";

/** The first API version that can mount a subdirectory of a volume. */
const subpathApi = "1.45";

export interface DockerControllerOptions extends CreationOptions, EngineFallbackOptions {
  readonly startCheck: StartCheck;
  readonly events: EngineEvents;
  readonly log: Logger;
  readonly signatureKeys: readonly string[];
  readonly attachGate: AttachGate;
  readonly names: Pick<ReservedNames, "reserveFor">;
  readonly copies?: DatabaseCopies | undefined;
  /** Set if the task is the gateway's. */
  readonly proxy?: GatewayProxy | undefined;
}

export class DockerController implements Controller {
  readonly #options: DockerControllerOptions;
  readonly #main: TaskContainer;
  /** By member name. */
  readonly #containers: ReadonlyMap<string, TaskContainer>;
  readonly #lifecycle: TaskContainer | Pod;
  readonly #fallback: EngineFallback;
  readonly #servers: RedisServers;
  readonly #databases: UnmountedDatabases;
  #task: Task;
  #watchdog: Watchdog | undefined;
  #hasUsedClient = false;

  constructor(task: Task, options: DockerControllerOptions) {
    this.#task = task;
    this.#options = options;
    this.#servers = new RedisServers(options);
    const [main, ...others] = listContainers(task.spec);
    this.#main = this.#toContainer(main);
    const containers = new Map([
      [main.name, this.#main],
      ...others.map((member) => [member.name, this.#toContainer(member)] as const),
    ]);
    this.#containers = containers;
    this.#fallback = new EngineFallback(task, [...containers.values()], options);
    const isValidPod = isPod(task.spec) && findPodProblem(task.spec) === undefined;
    const { clock, copies, engine, events } = options;
    this.#databases = new UnmountedDatabases({ clock, copies, engine, redis: this.#servers });
    this.#lifecycle = isValidPod
      ? new Pod({ clock, engine, events, containers, task: () => this.#task })
      : this.#main;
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
      findPodProblem(this.#task.spec) ??
      this.#findProblem((own) => findUnsupported(own, { hasOverlays, hasSubpaths })) ??
      this.#findForbidden() ??
      (await findForeignVolume(engine, this.#task, signal));
    if (unsupported !== undefined) throw new ExecutorError("rejected", unsupported);
    for (const volume of driverVolumes(this.#task.spec.container?.mounts ?? [])) {
      const conflict = await ensureVolume(engine, volume, signal);
      // A container that an earlier release has created for this task is adopted as it is.
      if (conflict !== undefined && (await this.#main.inspector.find(signal)) === undefined) {
        throw new ExecutorError("rejected", conflict);
      }
    }
    const { mounted, rules } = await this.#writeFiles(files);
    const create = (permit?: MountSettings): Promise<void> =>
      this.#create(mounted, rules, permit, signal);
    await endingFiles(this.#task, signal, this.#watchdog?.withPermit(create) ?? create());
  }

  async openFence(): Promise<Watchdog> {
    this.#watchdog ??= new (await import("./watchdog.ts")).Watchdog(this.#task, {
      cgroupRoot: findCgroupRoot(),
      inspect: async (signal) => {
        if (!(await canFence(this.#options.engine)))
          throw new ExecutorError("rejected", cannotFence);
        return await Promise.all(
          [...this.#containers.values()].map((it) => it.inspector.inspect(signal)),
        );
      },
    });
    return this.#watchdog;
  }

  async start(signal: AbortSignal, isInOvertime = false): Promise<void> {
    try {
      await this.#whileRunning(this.#start(signal, isInOvertime), signal);
    } catch (error) {
      this.#main.inspector.closeWatch();
      if (error instanceof StuckError)
        await Promise.allSettled([this.#fallback.stopProcesses(true, signal)]);
      throw error;
    }
  }

  async restart(signal: AbortSignal, files: readonly TaskFile[]): Promise<void> {
    const inspectors = [...this.#containers.values()].map(({ inspector }) => inspector);
    try {
      for (const inspector of inspectors) {
        const info = await inspector.inspect(signal);
        if (info.State.Running)
          throw new ExecutorError("unavailable", "the container is still running");
        await this.#checkUnshared(info, signal);
        inspector.disregardedRun = info.State.StartedAt;
      }
      clearProgress(this.#task);
      await this.#writeFiles(files);
      await this.start(signal);
    } finally {
      for (const inspector of inspectors) inspector.disregardedRun = undefined;
    }
  }

  async wait(signal: AbortSignal): Promise<TaskExit> {
    const waiting = this.#fallback.wait((own) => this.#lifecycle.wait(own), signal);
    const exit = await this.#whileRunning(waiting, signal);
    await this.#ended(signal);
    return exit;
  }

  async awaitRecovery(signal: AbortSignal): Promise<TaskExit | undefined> {
    const waiting = this.#fallback.wait((own) => this.#lifecycle.awaitRecovery(own), signal);
    const exit = await this.#whileRunning(waiting, signal);
    if (exit !== undefined) await this.#ended(signal);
    return exit;
  }

  findUnsaved(task: Task, signal: AbortSignal): Promise<readonly string[]> {
    return this.#servers.findUnsaved(task, signal);
  }

  watchDatabases(task: Task, signal: AbortSignal): Promise<string | undefined> {
    return this.#databases.watch(task, signal);
  }

  async save(task: Task, signal: AbortSignal, isRemoval?: boolean): Promise<void> {
    if (!isRemoval) await this.#databases.admitStop(task, signal);
    await this.#servers.save(task, signal, isRemoval);
  }

  async shutdown(signal: AbortSignal): Promise<void> {
    await this.#fallback.stop((own) => this.#lifecycle.stop(own), true, signal);
    await this.#ended(signal);
  }

  async terminate(signal: AbortSignal): Promise<void> {
    await this.#fallback.stop((own) => this.#lifecycle.kill(own), false, signal);
    await this.#ended(signal);
  }

  async remove(signal: AbortSignal): Promise<void> {
    // The removal has to wait for the engine, but the stop does not.
    if (this.#main.process.state === "alive") await this.shutdown(signal);
    await this.#lifecycle.remove(signal);
    // The secrets go first, because the removal of a volume can fail.
    removeFiles(this.#task);
    await removeVolumes(this.#options.engine, this.#task, signal);
    removeHostsFile(this.#task);
    await this.#options.copies?.forget(this.#task.id);
    await this.#options.networks.release(this.#task, signal);
  }

  async containerStatus(): Promise<ContainerStatus | undefined> {
    if (this.#main.isAbandoned) return this.#main.process.unknownExit;
    const info = await this.#main.inspector.cached();
    if (info === undefined) return undefined;
    return { containerId: info.Id, pid: info.State.Pid, exitCode: info.State.ExitCode };
  }

  async portStatus(): Promise<PortStatus | undefined> {
    if (this.#main.isAbandoned) return undefined;
    const info = await this.#main.inspector.cached();
    return info && toPortStatus(info);
  }

  async exposedPorts(): Promise<readonly number[]> {
    const info = await this.#main.inspector.cached();
    return info === undefined || info.State.Health ? [] : listExposedPorts(info);
  }

  get mayHaveRun(): boolean {
    return [...this.#containers.values()].some((it) => it.process.state !== "unstarted");
  }

  get stopFailure(): string | undefined {
    return this.#lifecycle instanceof Pod ? this.#lifecycle.stopFailure : undefined;
  }

  close(): void {
    this.#main.inspector.closeWatch();
    this.#servers.close();
  }

  /** A prune can remove a stopped container. If its database cannot be kept now, the removal tries again. */
  async #ended(signal: AbortSignal): Promise<void> {
    const { copies, monitor } = this.#options;
    removeFiles(this.#task);
    if (monitor.fault || readKeepLabel(this.#task) === undefined) return;
    await copies?.keep(this.#task.id, signal).catch(() => signal.throwIfAborted());
  }

  async #writeFiles(
    files: readonly TaskFile[],
  ): Promise<{ mounted: readonly TaskFile[]; rules: FileRules | undefined }> {
    const { engine, proxy } = this.#options;
    const rules = files.length > 0 || proxy ? readFileRules(await engine.setup()) : undefined;
    if (rules !== undefined) writeFiles(this.#task, withOwners(files, rules), { owners: true });
    const mounted = proxy && rules ? [...files, prepareProxy(proxy, this.#task, rules)] : files;
    return { mounted, rules };
  }

  /** The spec does not show the driver of a volume that was created on the host. */
  async #checkUnshared({ Mounts }: ContainerInspectInfo, signal: AbortSignal): Promise<void> {
    for (const { Name, RW } of Mounts) {
      const volume = RW && Name && (await this.#options.engine.findVolume(Name, signal));
      if (volume && !isPrivateVolume(volume.Driver, volume.Options ?? {}))
        throw new ExecutorError("rejected", `another node may be writing to volume ${Name}`);
    }
  }

  #whileRunning<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
    return endingFiles(this.#task, signal, announcing(this.#task, this.#options, work));
  }

  #toContainer(member: Member): TaskContainer {
    const { copies, engine, events, logs, networks } = this.#options;
    const own = (): Task => toMemberTask(this.#task, member.name);
    return new TaskContainer({
      name: toContainerName(taskName(this.#task), member),
      taskId: this.#task.id,
      member: member.kind === "MAIN" ? undefined : member.name,
      engine,
      events,
      process: new ContainerProcess(this.#task, member, this.#options),
      startCheck: this.#options.startCheck,
      stopGraceMs: () => stopGraceMs(own()),
      connectNetworks: (info, signal) => networks.connect(own(), info, signal),
      beforeStart: async (signal) => {
        await this.#excludeRivals(member, signal);
        await this.#beforeStart(own(), signal);
        await this.#options.monitor.confirmResponding(signal);
      },
      beforeRemove: async (info, signal) => {
        await copies?.keep(this.#task.id, signal);
        await logs.archive(info, this.#task, signal);
      },
    });
  }

  async #create(
    allFiles: readonly TaskFile[],
    rules: FileRules | undefined,
    permit: MountSettings | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    const members = listContainers(this.#task.spec);
    const find = (name: string): TaskContainer => this.#containers.get(name) ?? this.#main;
    for (const member of members) {
      const creation = {
        ...this.#options,
        task: toMemberTask(this.#task, member.name),
        wholeTask: this.#task,
        member,
        container: find(member.name),
        files: selectFiles(allFiles, member),
        rules,
        permit,
        isInPod: members.length > 1,
        links: await findLinks(member, members[0].name, (name) =>
          find(name).inspector.inspect(signal),
        ),
      };
      await createContainer(creation, signal).catch((error: unknown) => {
        if (member.kind === "MAIN" || !(error instanceof ExecutorError)) throw error;
        throw new ExecutorError(error.code, aboutMember(member, error.message), { cause: error });
      });
    }
  }

  /** Returns the first problem of any container or step. */
  #findProblem(check: (own: Task) => string | undefined): string | undefined {
    for (const member of listMembers(this.#task.spec)) {
      const problem = check(toMemberTask(this.#task, member.name));
      if (problem !== undefined) return aboutMember(member, problem);
    }
    return undefined;
  }

  #findForbidden(): string | undefined {
    const { allowed, signatureKeys } = this.#options;
    return this.#findProblem(
      ({ spec: { container } }) =>
        container && (findForbidden(container, allowed) ?? findUnsigned(container, signatureKeys)),
    );
  }

  async #start(signal: AbortSignal, isInOvertime: boolean): Promise<void> {
    const containers = [...this.#containers.values()];
    if (containers.some((it) => it.mayAwaitCopyUp)) {
      const infos = await Promise.all(containers.map((it) => it.inspector.find(signal)));
      await orAborted(completeCopyUps(this.#options.engine, infos, signal), signal);
    }
    await this.#lifecycle.start(signal, isInOvertime);
    await this.#options.proxy?.awaitServing(this.#task, signal).catch(async (error: unknown) => {
      if (!signal.aborted) await this.shutdown(signal);
      throw error;
    });
  }

  async #excludeRivals({ name, spec }: Member, signal: AbortSignal): Promise<void> {
    const container = this.#containers.get(name);
    if (!container || !spec.container?.mounts.some(({ readonly, source }) => source && !readonly))
      return;
    const { engine, names } = this.#options;
    const info = await container.inspector.inspect(signal);
    const stack = info.Config.Labels[stackLabel];
    // In this order, Compose cannot create a container between the check and the start.
    if (stack !== undefined) await orAborted(names.reserveFor(info.Id, stack), signal);
    await checkNoRival(engine, this.#task, info, signal);
  }

  async #beforeStart(own: Task, signal: AbortSignal): Promise<void> {
    // The container may have been created before swarmd was restarted with fewer permissions.
    const forbidden = this.#findForbidden();
    if (forbidden !== undefined) throw new ExecutorError("rejected", forbidden);
    await this.#options.networks.awaitAddresses(own, signal);
    if (isOneOff({ annotations: this.#task.serviceAnnotations })) await this.#awaitClient(signal);
    if (findPeerAddresses(own).length === 0) return;
    const info = await this.#main.inspector.inspect(signal);
    if (!mountsHostsFile(this.#task, info)) return;
    writeHostsFile(this.#task, readFileRules(await this.#options.engine.setup()), info);
  }

  /** A failed start closes the client's streams. A second one would run the command and lose its output. */
  async #awaitClient(signal: AbortSignal): Promise<void> {
    const { attachGate, networks } = this.#options;
    if (this.#hasUsedClient)
      throw new ExecutorError("failed", "its container did not start, so the command has not run");
    await attachGate.wait(taskName(this.#task), signal);
    // The removal of another task may have taken a network with it while this container was being created.
    await networks.connect(this.#task, await this.#main.inspector.inspect(signal), signal);
    this.#hasUsedClient = true;
  }
}

/** Shifts the files' owners into the container's user namespace. */
function withOwners(
  files: readonly TaskFile[],
  { uidShift, gidShift }: FileRules,
): readonly TaskFile[] {
  return files.map((file) => ({ ...file, uid: file.uid + uidShift, gid: file.gid + gidShift }));
}
