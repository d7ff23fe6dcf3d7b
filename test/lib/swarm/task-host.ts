// Tasks as processes of this host, without an agent: what each is given, and what it says.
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

/** What a task is beside its spec, and which files it gets. */
export type TaskExtras = DeepPartial<Omit<Task, "spec">> & { readonly files?: readonly TaskFile[] };

export class TaskHost {
  readonly #directory = mkdtempSync(join(tmpdir(), "task-host-"));
  readonly #nodeId = `node-host-${process.pid}`;
  #executor = this.#open();
  #count = 0;

  /** A task that is about to be prepared. */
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

  /** What a task says until it ends, both streams together, and how that was. */
  async run(
    spec: DeepPartial<TaskSpec>,
    extras: TaskExtras = {},
  ): Promise<TaskExit & { said: string }> {
    const { task, controller } = await this.start(spec, extras);
    const exit = await controller.wait(unaborted);
    return { ...exit, said: await this.read(task) };
  }

  /** What a task has said so far, or, with `awaited`, until it says that. */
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

  /** As after a restart of swarmd: nothing is remembered but what is on the host. */
  async restart(): Promise<void> {
    await this.#executor.close();
    this.#executor = this.#open();
    await this.configure();
  }

  /** One of the traces that a task leaves on the disk. */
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
