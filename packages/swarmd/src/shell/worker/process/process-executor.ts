import { mkdirSync, readdirSync } from "node:fs";
import { cpus, hostname, machine, totalmem } from "node:os";
import { getCodec } from "@swarmkit/proto";
import type { Node, PluginDescription, Task } from "@swarmkit/proto/types";
import { reportedLabels } from "@swarmkit/spec/labels";
import { toLogSource } from "../../../core/log-search/sources.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";
import { isFileName } from "../../base/file-name.ts";
import type { Logger } from "../../base/log.ts";
import { toRecords } from "../../log-search/records.ts";
import { listTasksWithFiles } from "../executor/memory-files.ts";
import {
  type Controller,
  type Executor,
  type ExecutorDescription,
  ExecutorError,
  type LogKeeper,
  LogRemovedError,
  type OutputOptions,
  type OutputPiece,
  type TaskReadings,
  type TaskTrace,
  wholeLog,
} from "../executor/port.ts";
import { type ControlTree, findControlTrees } from "./control-trees.ts";
import { ProcessController } from "./process-controller.ts";
import { readProcessLogs } from "./process-logs.ts";
import { readProcessUsage } from "./process-usage.ts";
import { endForgotten } from "./strays.ts";
import { TaskDirectory } from "./task-directory.ts";
import { TaskProcesses } from "./task-processes.ts";
import { hostNetwork, logDrivers } from "./unsupported.ts";

/** How often task logs are checked, in milliseconds. This is also the precision of their timestamps. */
const logCheckIntervalMs = 1000;
/** The grace period, in milliseconds, for a task whose directory and spec are gone. */
const forgottenGraceMs = 10_000;

/** The scheduler uses these plugins to decide which networks and log drivers this node supports. */
const plugins: readonly PluginDescription[] = [
  { type: "Network", name: hostNetwork },
  ...logDrivers.map((name) => ({ type: "Log", name })),
];

export interface ProcessExecutorOptions {
  /** The parent of the per-task directories. It is created if necessary. */
  readonly directory: string;
  /** Reject new tasks that specify an image, because their commands are meant for a container. */
  readonly keepsImagesOut?: boolean;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Runs tasks as process groups of this host (Linux): for hosts without a container engine. */
export class ProcessExecutor implements Executor {
  readonly kind = "process";
  readonly #options: ProcessExecutorOptions;
  readonly #trees: readonly ControlTree[] = findControlTrees();
  /** Resolves when the tasks that an earlier node left in this state directory have stopped. */
  readonly #cleared: Promise<void>;
  readonly #closing = new AbortController();
  #cancelTimer: CancelTimer;
  #nodeId = "";
  #logKeeper: LogKeeper | undefined;

  constructor(options: ProcessExecutorOptions) {
    this.#options = options;
    mkdirSync(options.directory, { recursive: true, mode: 0o700 });
    this.#cancelTimer = this.#armTimer();
    this.#cleared = this.#endForgotten();
  }

  async describe(): Promise<ExecutorDescription> {
    return {
      hostname: hostname(),
      platform: { architecture: machine(), os: process.platform },
      resources: { nanoCpus: cpus().length * 1e9, memoryBytes: totalmem(), generic: [] },
      engine: {
        engineVersion: "process",
        labels: { [reportedLabels.executor]: "process" },
        plugins,
      },
    };
  }

  async configure(node: Node): Promise<void> {
    this.#nodeId = node.id;
  }

  controller(task: Task): Controller {
    if (!isFileName(task.id)) {
      throw new ExecutorError("rejected", `task ID "${task.id}" is not a valid directory name`);
    }
    const directory = this.#directoryOf(task.id);
    const { clock, keepsImagesOut = false, log } = this.#options;
    const [trees, cleared] = [this.#trees, this.#cleared];
    const options = { directory, trees, keepsImagesOut, clock, cleared, log };
    return new ProcessController(task, {
      ...options,
      beforeRemove: (signal) => this.#archive(task, signal),
    });
  }

  keepLogs(keeper: LogKeeper): void {
    this.#logKeeper = keeper;
  }

  async list(): Promise<readonly TaskTrace[]> {
    const taskIds = new Set([...this.#directories(), ...listTasksWithFiles(this.#nodeId)]);
    return [...taskIds].map((taskId) => {
      const directory = this.#directoryOf(taskId);
      const hasBegun = directory.findSupervisor() !== undefined;
      return { taskId, isRunning: hasBegun && directory.findExit() === undefined };
    });
  }

  async removeOrphan(taskId: string): Promise<void> {
    if (!isFileName(taskId)) return;
    const task = getCodec("Task").create({ id: taskId, nodeId: this.#nodeId });
    await this.controller(task).remove(new AbortController().signal);
  }

  async *logs(
    task: Task,
    wanted: OutputOptions,
    signal: AbortSignal,
  ): AsyncGenerator<readonly OutputPiece[], void, undefined> {
    const directory = this.#directoryOf(task.id);
    if (!isFileName(task.id) || !directory.exists()) {
      throw new LogRemovedError("the task's directory has been removed, along with its logs");
    }
    const files = { LOG_STREAM_STDOUT: directory.stdout, LOG_STREAM_STDERR: directory.stderr };
    const { clock } = this.#options;
    const hasEnded = (): boolean =>
      !directory.exists() || (directory.findExit() !== undefined && !directory.hasKeepers);
    yield* readProcessLogs({ wanted, files, clock, signal, hasEnded });
  }

  readUsage(tasks: readonly Task[]): Promise<TaskReadings> {
    const listCgroup = ({ id }: Task): readonly string[] =>
      new TaskProcesses(this.#directoryOf(id), this.#trees).pids;
    return readProcessUsage(
      tasks,
      this.#trees.length > 0 ? listCgroup : undefined,
      this.#options.clock,
    );
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.#cancelTimer();
  }

  async #archive(task: Task, signal: AbortSignal): Promise<void> {
    if (!this.#directoryOf(task.id).exists()) return;
    await this.#logKeeper?.save(
      toLogSource(task),
      (reading) => toRecords(this.logs(task, wholeLog, reading)),
      signal,
    );
  }

  async #endForgotten(): Promise<void> {
    const { clock, directory, log } = this.#options;
    try {
      const { signal } = this.#closing;
      const ended = await endForgotten(directory, { clock, graceMs: forgottenGraceMs, signal });
      if (ended.length > 0) {
        log.warn("stopped orphaned tasks left by a previous node that used this state directory", {
          ended,
        });
      }
    } catch (error) {
      log.warn("cannot stop orphaned tasks left by previous nodes", { error: String(error) });
    }
  }

  #directoryOf(taskId: string): TaskDirectory {
    return new TaskDirectory(this.#options.directory, taskId);
  }

  #directories(): string[] {
    return readdirSync(this.#options.directory).sort();
  }

  #armTimer(): CancelTimer {
    const { clock } = this.#options;
    return clock.setTimer(clock.now() + logCheckIntervalMs, () => {
      this.#trimLogs();
      this.#cancelTimer = this.#armTimer();
    });
  }

  #trimLogs(): void {
    try {
      const now = this.#options.clock.now();
      for (const taskId of this.#directories()) this.#directoryOf(taskId).trimOutput(now);
    } catch (error) {
      // A failed rotation must not crash swarmd.
      this.#options.log.warn("cannot rotate task logs", { error: String(error) });
    }
  }
}
