// The containers of a fake agent's tasks. One exists from READY until its task has finished.

import type { Mount, Task } from "../../../packages/proto/gen/types.ts";
import { isTerminal } from "../../../packages/spec/src/index.ts";
import { hostPathOf } from "../../../packages/spec/src/local-data/directories.ts";
import { listContainers, listMembers } from "../../../packages/spec/src/pods/index.ts";
import { expandContainer } from "../../../packages/swarmd/src/core/container/expand-container.ts";
import { toTarget } from "../../../packages/swarmd/src/core/container/keep-volumes.ts";
import { nameVolumes } from "../../../packages/swarmd/src/shell/worker/docker/local-data/task-volumes.ts";
import { ExecutorError } from "../../../packages/swarmd/src/shell/worker/executor/port.ts";
import { taskVolumeName } from "../../../packages/swarmd/src/shell/worker/local-data/local-volumes.ts";
import type { FakeAgent } from "../../../packages/swarmd/src/testing/fake-agent.ts";
import type { MemoryEngine } from "./memory-engine.ts";
import type { MemoryFiles } from "./memory-files.ts";

export interface TaskData {
  /** A volume's name, or a path of the host. */
  readonly source: string;
  readonly target: string;
  readonly isWritable: boolean;
}

interface Container {
  /** As the node has last seen it. */
  task: Task;
  readonly exit: PromiseWithResolvers<void>;
  isStarted: boolean;
}

export class TaskContainers {
  readonly #containers = new Map<string, Container>();
  /** By task ID, until the task's removal. */
  readonly #mounts = new Map<string, readonly Mount[]>();
  readonly #engine: MemoryEngine;
  readonly #files: MemoryFiles;
  readonly #hostname: string;

  /** By image, the paths that its VOLUME instructions declare. */
  readonly imageVolumes = new Map<string, readonly string[]>();
  /** By image, the variables that its ENV instructions set. */
  readonly imageEnv = new Map<string, readonly string[]>();
  /** Whether a container stays until its task is removed. By default it is pruned at once, which is the harder case. */
  keepsExited = false;
  stopped: (task: Task) => Promise<void> = async () => undefined;
  /** Runs before a task's own volumes are removed. */
  release: (taskId: string) => Promise<void> = async () => undefined;

  constructor(engine: MemoryEngine, files: MemoryFiles, hostname: string) {
    this.#engine = engine;
    this.#files = files;
    this.#hostname = hostname;
  }

  get running(): readonly Container[] {
    return [...this.#containers.values()].filter(({ isStarted }) => isStarted);
  }

  /** A container keeps the mounts with which it was created, whatever its task's spec says later. */
  dataOf(task: Task): readonly TaskData[] {
    return (this.#mounts.get(task.id) ?? this.#listMounts(task)).map((mount) => ({
      source: hostPathOf(mount) || mount.source,
      target: mount.target,
      isWritable: !mount.readonly,
    }));
  }

  expand(task: Task): Task {
    const { container } = task.spec;
    const expanded = container && expandContainer(task, container, { hostname: this.#hostname });
    return expanded?.ok ? { ...task, spec: { ...task.spec, container: expanded.value } } : task;
  }

  /** One container stands for a whole pod, so its sidecars' paths keep their marks. */
  create(task: Task): void {
    const mounts = this.#mounts.get(task.id) ?? this.#listMounts(task);
    const Mounts = mounts.map((mount) => {
      this.#provide(mount);
      const { source, target: Destination } = mount;
      const place =
        mount.type === "BIND" ? {} : { Name: source, Source: this.#engine.pathOf(source) };
      return { Source: source, ...place, Destination, RW: !mount.readonly };
    });
    const { id: Id, serviceAnnotations, slot } = task;
    const Labels = { "com.docker.swarm.task.id": Id };
    const Names = [`/${serviceAnnotations.name}.${slot}.${Id}`];
    const declared = listContainers(task.spec).flatMap((member) =>
      this.#volumesOf(member).map((path) => [toTarget(member, path), {}]),
    );
    const { env = [], image = "" } = listMembers(task.spec)[0].spec.container ?? {};
    const Env = [...(this.imageEnv.get(image) ?? []), ...env];
    const Config = { Volumes: Object.fromEntries(declared), Env };
    this.#engine.addContainer({ Id, Names, State: "created", Labels, Mounts, Config });
    this.#containers.set(Id, { task, exit: Promise.withResolvers(), isStarted: false });
    this.#mounts.set(Id, mounts);
  }

  /** Returns undefined if the task has finished meanwhile. */
  start({ id }: Task): Container | undefined {
    const container = this.#containers.get(id);
    if (container === undefined) return undefined;
    container.isStarted = true;
    this.#engine.setState(id, "running");
    return container;
  }

  async remove(taskId: string): Promise<void> {
    const container = this.#containers.get(taskId);
    container?.exit.resolve();
    this.#containers.delete(taskId);
    if (this.keepsExited) this.#engine.setState(taskId, "exited");
    else this.#engine.removeContainer(taskId);
    if (container !== undefined) await this.stopped(container.task);
  }

  follow(tasks: FakeAgent["tasks"]): void {
    for (const id of this.#containers.keys())
      if (isTerminal(tasks.get(id)?.state ?? "FAILED")) void this.remove(id);
    for (const [id, mounts] of this.#mounts)
      if (!tasks.has(id) && this.#mounts.delete(id)) void this.#removeVolumes(id, mounts);
  }

  async #removeVolumes(taskId: string, mounts: readonly Mount[]): Promise<void> {
    await this.release(taskId);
    if (this.keepsExited) this.#engine.removeContainer(taskId);
    for (const { source } of mounts)
      if (taskVolumeName.test(source) && !this.#engine.isUsed(source)) this.#engine.delete(source);
  }

  #provide({ bindOptions, source, type, volumeOptions }: Mount): void {
    const { name, options } = volumeOptions?.driverConfig ?? {};
    if (type !== "BIND") {
      this.#engine.add(source, { Driver: name || "local", Options: options ?? null });
    } else if (this.#files.deadPaths.has(source)) {
      const why = `stat ${source}: transport endpoint is not connected`;
      throw new ExecutorError("rejected", `invalid mount config for type "bind": ${why}`);
    } else if (this.#files.find(source) === undefined) {
      if (bindOptions?.createmountpoint === false)
        throw new ExecutorError("rejected", `bind source path does not exist: ${source}`);
      this.#files.makeDirectory(source);
    }
  }

  #volumesOf({ spec }: Pick<Task, "spec">): readonly string[] {
    return this.imageVolumes.get(spec.container?.image ?? "") ?? [];
  }

  #listMounts(task: Task): readonly Mount[] {
    const expanded = this.expand(task);
    const mounts = listContainers(task.spec).flatMap((member) => {
      const { container } = nameVolumes(expanded, member, this.#volumesOf(member)).spec;
      return (container?.mounts ?? []).map((it) => ({
        ...it,
        target: toTarget(member, it.target),
      }));
    });
    return mounts
      .filter(({ type }) => type === "BIND" || type === "VOLUME")
      .map((it, at) =>
        it.source.startsWith(`swarmkit.${task.nodeId}.`)
          ? { ...it, source: `${prefixOf(task)}${at}` }
          : it,
      );
  }
}

/** The IDs of simulations can be shorter than real ones, and their names must not be random. */
function prefixOf({ id, nodeId }: Task): string {
  const [node, task] = [nodeId, id].map((it) => it.replace(/\W/g, "x").padStart(25, "0"));
  return `swarmkit.${node}.${task}.`;
}
