// Tracks all processes of one task, including those that have left its process group.
import { createHash } from "node:crypto";
import { signalIfThere } from "../executor/host-process.ts";
import { ControlGroup, type ControlLimits } from "./control-group.ts";
import type { ControlTree } from "./control-trees.ts";
import { killStrays } from "./strays.ts";
import type { TaskDirectory } from "./task-directory.ts";

export class TaskProcesses {
  readonly #directory: TaskDirectory;
  readonly #group: ControlGroup;
  readonly #isGrouped: boolean;

  constructor(directory: TaskDirectory, trees: readonly ControlTree[]) {
    this.#directory = directory;
    // Several nodes can share this host, but the directory path is unique to the task.
    const name = createHash("sha256").update(directory.path).digest("hex").slice(0, 32);
    this.#group = new ControlGroup(`swarmkit-${name}`, trees);
    this.#isGrouped = trees.length > 0;
  }

  /** See `ControlGroup.entrances`. */
  get entrances(): readonly string[] {
    return this.#group.entrances;
  }

  /** Empty on a node without cgroups. */
  get pids(): readonly string[] {
    return [...this.#group.pids];
  }

  get hasRunOutOfMemory(): boolean {
    return this.#group.hasRunOutOfMemory;
  }

  /** Prepares for the task's first process. Throws an `ExecutorError` if a limit cannot be enforced. */
  prepare(limits: ControlLimits): void {
    this.#group.create(limits);
  }

  /** Restores limits that the host has removed and returns their names. Throws if that fails. */
  restoreLimits(limits: ControlLimits): readonly string[] {
    return this.#group.restore(limits);
  }

  /** Signals the task's process group. Does nothing after the task has exited, because the ID may have been reused. */
  signal(signal: NodeJS.Signals | number): void {
    const supervisor = this.#directory.findSupervisor();
    if (supervisor === undefined || this.#directory.findExit() !== undefined) return;
    // A task that is still starting has no group of its own yet and is in the supervisor's.
    signalIfThere(-(this.#directory.findGroup() ?? supervisor.pid), signal);
  }

  /** Kills the remaining processes of an exited task. Returns false while some are still exiting. */
  end(): boolean {
    const hasEnded = this.#isGrouped ? this.#group.remove() : killStrays(this.#directory.path);
    return hasEnded && !this.#directory.hasKeepers;
  }
}
