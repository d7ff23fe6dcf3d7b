// Runs tasks as local processes without an agent, to test their environment and output.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { DeepPartial, Task, TaskSpec } from "../../../packages/proto/gen/types.ts";
import { systemClock } from "../../../packages/swarmd/src/shell/base/clock.ts";
import { silentLogger } from "../../../packages/swarmd/src/shell/base/log.ts";
import type {
  Controller,
  TaskExit,
  TaskFile,
} from "../../../packages/swarmd/src/shell/worker/executor/port.ts";
import { ProcessExecutor } from "../../../packages/swarmd/src/shell/worker/process/process-executor.ts";
import { aNode, aTask } from "../../../packages/swarmd/src/testing/builders.ts";

const unaborted = new AbortController().signal;
const streams = ["LOG_STREAM_STDOUT", "LOG_STREAM_STDERR"] as const;

/** A task's fields other than its spec, and the files that it receives. */
export type TaskExtras = DeepPartial<Omit<Task, "spec">> & { readonly files?: readonly TaskFile[] };

export class TaskHost {
  readonly #directory = mkdtempSync(join(tmpdir(), "task-host-"));
  readonly #nodeId = `node-host-${process.pid}`;
  #executor = this.#open();
  #count = 0;

  /** Creates a task that has not been prepared yet. */
  task(spec: DeepPartial<TaskSpec>, extras: TaskExtras = {}): Task {
    this.#count += 1;
    return aTask({ id: `task-${this.#count}`, nodeId: this.#nodeId, ...extras, spec });
  }

  controller(task: Task): Controller {
    return this.#executor.controller(task);
  }

  async start(spec: DeepPartial<TaskSpec>, extras: TaskExtras = {}): Promise<HostTask> {
    const task = this.task(spec, extras);
    const controller = this.controller(task);
    await controller.prepare(unaborted, extras.files);
    await controller.start(unaborted);
    return { task, controller };
  }

  /** Runs a task until it exits. Returns its exit status and its combined stdout and stderr. */
  async run(
    spec: DeepPartial<TaskSpec>,
    extras: TaskExtras = {},
  ): Promise<TaskExit & { said: string }> {
    const { task, controller } = await this.start(spec, extras);
    const exit = await controller.wait(unaborted);
    return { ...exit, said: await this.read(task) };
  }

  /** Returns a task's output so far or, if `awaited` is given, follows the output until that text appears. */
  async read(task: Task, awaited?: string): Promise<string> {
    const isFollowed = awaited !== undefined;
    const wanted = { streams, isFollowed, linesMax: Infinity, since: undefined };
    let said = "";
    for await (const pieces of this.#executor.logs(task, wanted, unaborted)) {
      said += Buffer.concat(pieces.map(({ data }) => data)).toString();
      if (isFollowed && said.includes(awaited)) return said;
    }
    if (isFollowed) throw new Error(`the task ended without saying "${awaited}": ${said}`);
    return said;
  }

  /** Simulates a swarmd restart by discarding the executor's in-memory state. */
  async restart(): Promise<void> {
    await this.#executor.close();
    this.#executor = this.#open();
    await this.configure();
  }

  /** Returns the path of a file in the task's directory. */
  trace(task: Task, name: string): string {
    return join(this.#directory, task.id, name);
  }

  async configure(): Promise<void> {
    await this.#executor.configure(aNode({ id: this.#nodeId }));
  }

  async destroy(): Promise<void> {
    for (const { taskId } of await this.#executor.list()) await this.#executor.removeOrphan(taskId);
    await this.#executor.close();
    rmSync(this.#directory, { recursive: true });
  }

  #open(): ProcessExecutor {
    const directory = this.#directory;
    return new ProcessExecutor({ directory, clock: systemClock, log: silentLogger });
  }
}

export interface HostTask {
  readonly task: Task;
  readonly controller: Controller;
}
