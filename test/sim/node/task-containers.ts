// The containers of a fake agent's tasks. One exists from READY until its task has finished.
import type { Mount, Task } from "../../../packages/proto/gen/types.ts";
import { isTerminal } from "../../../packages/spec/src/index.ts";
import { hostPathOf } from "../../../packages/spec/src/local-data/directories.ts";
import { expandContainer } from "../../../packages/swarmd/src/core/container/expand-container.ts";
import { ExecutorError } from "../../../packages/swarmd/src/shell/worker/executor/port.ts";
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
  readonly task: Task;
  readonly exit: PromiseWithResolvers<void>;
  isStarted: boolean;
}

export class TaskContainers {
  readonly #containers = new Map<string, Container>();
  /** They are removed with their task. By its ID. */
  readonly #anonymous = new Map<string, readonly string[]>();
  readonly #engine: MemoryEngine;
  readonly #files: MemoryFiles;
  readonly #hostname: string;

  constructor(engine: MemoryEngine, files: MemoryFiles, hostname: string) {
    this.#engine = engine;
    this.#files = files;
    this.#hostname = hostname;
  }

  get running(): readonly Container[] {
    return [...this.#containers.values()].filter(({ isStarted }) => isStarted);
  }

  dataOf(task: Task): readonly TaskData[] {
    return this.#listMounts(task).map((mount) => ({
      source: hostPathOf(mount) || mount.source,
      target: mount.target,
      isWritable: !mount.readonly,
    }));
  }

  create(task: Task): void {
    const Mounts = this.#listMounts(task).map((mount) => {
      this.#provide(mount);
      const { source, target: Destination } = mount;
      const place =
        mount.type === "BIND" ? {} : { Name: source, Source: this.#engine.pathOf(source) };
      return { Source: source, ...place, Destination, RW: !mount.readonly };
    });
    const { id: Id, serviceAnnotations, slot } = task;
    const Labels = { "com.docker.swarm.task.id": Id };
    const Names = [`/${serviceAnnotations.name}.${slot}.${Id}`];
    this.#engine.addContainer({ Id, Names, State: "created", Labels, Mounts });
    this.#containers.set(Id, { task, exit: Promise.withResolvers(), isStarted: false });
    const names = Mounts.flatMap(({ Name = "" }) => (Name.startsWith(prefixOf(task)) ? Name : []));
    if (names.length > 0) this.#anonymous.set(Id, names);
  }

  /** Returns undefined if the task has finished meanwhile. */
  start({ id }: Task): Container | undefined {
    const container = this.#containers.get(id);
    if (container === undefined) return undefined;
    container.isStarted = true;
    this.#engine.setState(id, "running");
    return container;
  }

  remove(taskId: string): void {
    this.#containers.get(taskId)?.exit.resolve();
    this.#containers.delete(taskId);
    this.#engine.removeContainer(taskId);
  }

  follow(tasks: FakeAgent["tasks"]): void {
    for (const id of this.#containers.keys())
      if (isTerminal(tasks.get(id)?.state ?? "FAILED")) this.remove(id);
    for (const [id, names] of this.#anonymous)
      if (!tasks.has(id) && this.#anonymous.delete(id))
        for (const name of names) this.#engine.delete(name);
  }

  #provide({ bindOptions, source, type, volumeOptions }: Mount): void {
    const { name, options } = volumeOptions?.driverConfig ?? {};
    if (type !== "BIND") {
      this.#engine.add(source, { Driver: name || "local", Options: options ?? null });
    } else if (this.#files.find(source) === undefined) {
      if (bindOptions?.createmountpoint === false)
        throw new ExecutorError("rejected", `bind source path does not exist: ${source}`);
      this.#files.makeDirectory(source);
    }
  }

  #listMounts(task: Task): readonly Mount[] {
    const { container } = task.spec;
    if (container === undefined) return [];
    const expanded = expandContainer(task, container, { hostname: this.#hostname });
    return (expanded.ok ? expanded.value : container).mounts
      .filter(({ type }) => type === "BIND" || type === "VOLUME")
      .map((it, at) => ({ ...it, source: it.source || `${prefixOf(task)}${at}` }));
  }
}

/** The IDs of simulations can be shorter than real ones. */
function prefixOf({ id, nodeId }: Task): string {
  const [node, task] = [nodeId, id].map((it) => it.replace(/\W/g, "x").padStart(25, "0"));
  return `swarmkit.${node}.${task}.`;
}
