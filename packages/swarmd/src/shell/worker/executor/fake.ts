// An executor that runs nothing, for tests and for load-testing managers (`--executor fake`).
//
// A task runs forever unless its container labels say otherwise:
//   swarmkit.fake.prepare-ms      how long preparation takes (default: 0)
//   swarmkit.fake.reject          reject the task with this reason
//   swarmkit.fake.duration-ms     how long the task runs (default: forever)
//   swarmkit.fake.exit-code       the exit code (default: 0)
//   swarmkit.fake.reads           PATH=TEXT: exit immediately, with 0 if this file exists with this text, else 1
//   swarmkit.fake.ignore-stop     any value: keep running until killed or until the grace period expires
//   swarmkit.fake.output          lines to write to stdout at startup
//   swarmkit.fake.errors          lines to write to stderr at startup
//   swarmkit.fake.last-output     lines to write to stdout when asked to stop

import type { ContainerStatus, Task } from "@swarmkit/proto/types";
import { stopGraceMs } from "@swarmkit/spec/pods";
import {
  compareTimestamps,
  fromTimestamp,
  type Millis,
  toTimestamp,
} from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import { orAborted } from "../../base/or-aborted.ts";
import { pause } from "../../base/pause.ts";
import {
  type Controller,
  type Executor,
  type ExecutorDescription,
  ExecutorError,
  type OutputOptions,
  type OutputPiece,
  type OutputStream,
  type TaskExit,
  type TaskFile,
  type TaskTrace,
} from "./port.ts";

/** Prefix of the labels that script a task. */
const fakeLabelPrefix = "swarmkit.fake.";

const killedExitCode = 137;
const terminatedExitCode = 143;

interface FakeProcess {
  readonly state: "created" | "running" | "ended";
  readonly exit?: TaskExit;
  /** The task's secrets and configs, present until it exits. */
  readonly files?: readonly TaskFile[];
}

/** The number of log lines kept per task. Older lines are dropped. */
const outputLinesMax = 1000;

/** The state of a fake host. It outlives executors, just as a real host outlives swarmd. */
export class FakeHost {
  readonly #processes: Map<string, FakeProcess> = new Map();
  readonly #output: Map<string, OutputPiece[]> = new Map();
  readonly #listeners: Set<() => void> = new Set();

  get taskIds(): readonly string[] {
    return [...this.#processes.keys()];
  }

  find(taskId: string): FakeProcess | undefined {
    return this.#processes.get(taskId);
  }

  set(taskId: string, process: FakeProcess): void {
    this.#processes.set(taskId, process);
    this.#notify();
  }

  delete(taskId: string): void {
    this.#processes.delete(taskId);
    this.#output.delete(taskId);
    this.#notify();
  }

  /** Returns a task's log entries, oldest first. */
  output(taskId: string): readonly OutputPiece[] {
    return this.#output.get(taskId) ?? [];
  }

  /** Appends lines to a task's log. They share one timestamp, which is later than that of any earlier line. */
  write(taskId: string, stream: OutputStream, lines: readonly string[], now: Millis): void {
    const newest = this.output(taskId).at(-1)?.timestamp;
    const timestamp = toTimestamp(newest ? Math.max(now, fromTimestamp(newest) + 1) : now);
    const added = lines.map((line) => ({
      timestamp,
      stream,
      attrs: [],
      data: new TextEncoder().encode(`${line}\n`),
    }));
    this.#output.set(taskId, [...this.output(taskId), ...added].slice(-outputLinesMax));
    this.#notify();
  }

  /** Makes a running task exit, as if its process had crashed. */
  end(taskId: string, exitCode: number): void {
    if (this.find(taskId)?.state !== "running") return;
    this.set(taskId, { state: "ended", exit: { exitCode } });
  }

  /** Calls `listener` after every change until the returned function is called. */
  watch(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Resolves at the next change, or when the signal aborts. */
  async changed(signal: AbortSignal): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const unwatch = this.watch(resolve);
    await orAborted(promise, signal).then(unwatch, unwatch);
  }

  #notify(): void {
    for (const listener of [...this.#listeners]) listener();
  }
}

export interface FakeExecutorOptions {
  readonly clock: Clock;
  readonly hostname: string;
  /** Share a host between executors to simulate a swarmd restart. */
  readonly host?: FakeHost;
}

export class FakeExecutor implements Executor {
  readonly kind = "fake";
  readonly #options: FakeExecutorOptions;
  readonly #host: FakeHost;

  constructor(options: FakeExecutorOptions) {
    this.#options = options;
    this.#host = options.host ?? new FakeHost();
  }

  async describe(): Promise<ExecutorDescription> {
    return {
      hostname: this.#options.hostname,
      platform: { architecture: "x86_64", os: "linux" },
      resources: { nanoCpus: 4e9, memoryBytes: 8 * 2 ** 30, generic: [] },
      engine: { engineVersion: "fake", labels: {}, plugins: [] },
    };
  }

  async configure(): Promise<void> {}

  controller(task: Task): Controller {
    return new FakeController(task, this.#host, this.#options.clock);
  }

  async list(): Promise<readonly TaskTrace[]> {
    return this.#host.taskIds.map((taskId) => ({
      taskId,
      isRunning: this.#host.find(taskId)?.state === "running",
    }));
  }

  async removeOrphan(taskId: string): Promise<void> {
    this.#host.delete(taskId);
  }

  async *logs(
    { id }: Task,
    wanted: OutputOptions,
    signal: AbortSignal,
  ): AsyncGenerator<readonly OutputPiece[], void, undefined> {
    const { streams, isFollowed, linesMax, since } = wanted;
    if (this.#host.find(id) === undefined) {
      throw new ExecutorError(
        "failed",
        "the task's container has been removed, along with its logs",
      );
    }
    const isWanted = ({ stream }: OutputPiece): boolean =>
      streams.some((wantedStream) => wantedStream === stream);
    const there = this.#host.output(id);
    let newest = there.at(-1);
    const kept = there.slice(Math.max(0, there.length - linesMax)).filter(isWanted);
    const first = kept.filter(
      ({ timestamp }) => !since || (timestamp && compareTimestamps(timestamp, since) >= 0),
    );
    if (first.length > 0) yield first;
    while (isFollowed && !signal.aborted) {
      const output = this.#host.output(id);
      const added = output.slice(newest === undefined ? 0 : output.indexOf(newest) + 1);
      newest = output.at(-1) ?? newest;
      const pieces = added.filter(isWanted);
      if (pieces.length > 0) yield pieces;
      else if ((this.#host.find(id)?.state ?? "ended") === "ended") return;
      else await this.#host.changed(signal);
    }
  }

  async close(): Promise<void> {}
}

function hasFile({ files = [] }: FakeProcess, wanted: string): boolean {
  return files.some(({ path, data }) => `${path}=${Buffer.from(data).toString()}` === wanted);
}

class FakeController implements Controller {
  #task: Task;
  readonly #host: FakeHost;
  readonly #clock: Clock;

  constructor(task: Task, host: FakeHost, clock: Clock) {
    this.#task = task;
    this.#host = host;
    this.#clock = clock;
  }

  async update(task: Task): Promise<void> {
    this.#task = task;
  }

  async prepare(signal: AbortSignal, files: readonly TaskFile[] = []): Promise<void> {
    if (this.#process !== undefined) return;
    await this.#pause(this.#number("prepare-ms") ?? 0, signal);
    const reason = this.#label("reject");
    if (reason !== undefined) throw new ExecutorError("rejected", reason);
    this.#host.set(this.#task.id, { state: "created", files });
  }

  async start(): Promise<void> {
    const { id } = this.#task;
    const process = this.#process;
    if (process === undefined) throw this.#gone();
    if (process.state !== "created") return;
    this.#host.set(id, { ...process, state: "running" });
    this.#write("output", "LOG_STREAM_STDOUT");
    this.#write("errors", "LOG_STREAM_STDERR");
    const wanted = this.#label("reads");
    if (wanted !== undefined) this.#host.end(id, hasFile(process, wanted) ? 0 : 1);
    const durationMs = this.#number("duration-ms");
    if (durationMs === undefined) return;
    // `close` does not cancel this timer, because the host's processes outlive swarmd.
    const exitCode = this.#number("exit-code") ?? 0;
    this.#clock.setTimer(this.#clock.now() + durationMs, () => this.#host.end(id, exitCode));
  }

  async restart(_signal: AbortSignal, files: readonly TaskFile[]): Promise<void> {
    if (this.#process === undefined) throw this.#gone();
    this.#host.set(this.#task.id, { state: "created", files });
    await this.start();
  }

  async wait(signal: AbortSignal): Promise<TaskExit> {
    for (;;) {
      signal.throwIfAborted();
      const process = this.#process;
      if (process === undefined) throw this.#gone();
      if (process.exit !== undefined) return process.exit;
      await this.#host.changed(signal);
    }
  }

  async shutdown(signal: AbortSignal): Promise<void> {
    if (this.#process?.state !== "running") return;
    this.#write("last-output", "LOG_STREAM_STDOUT");
    if (this.#label("ignore-stop") === undefined) {
      this.#host.end(this.#task.id, terminatedExitCode);
      return;
    }
    await this.#pause(stopGraceMs(this.#task), signal);
    this.#host.end(this.#task.id, killedExitCode);
  }

  async terminate(): Promise<void> {
    this.#host.end(this.#task.id, killedExitCode);
  }

  async remove(signal: AbortSignal): Promise<void> {
    await this.shutdown(signal);
    this.#host.delete(this.#task.id);
  }

  async containerStatus(): Promise<ContainerStatus | undefined> {
    const process = this.#process;
    if (process === undefined) return undefined;
    const exitCode = process.exit?.exitCode ?? 0;
    return { containerId: `fake-${this.#task.id}`, pid: 0, exitCode };
  }

  async portStatus(): Promise<undefined> {
    return undefined;
  }

  close(): void {}

  get #process(): FakeProcess | undefined {
    return this.#host.find(this.#task.id);
  }

  #gone(): ExecutorError {
    return new ExecutorError("failed", `task ${this.#task.id} has no container`);
  }

  #write(label: string, stream: OutputStream): void {
    const lines = this.#label(label)?.split("\n") ?? [];
    if (lines.length > 0) this.#host.write(this.#task.id, stream, lines, this.#clock.now());
  }

  #label(name: string): string | undefined {
    return this.#task.spec.container?.labels[`${fakeLabelPrefix}${name}`];
  }

  #number(name: string): number | undefined {
    const label = this.#label(name);
    if (label === undefined) return undefined;
    if (/^\d+$/.test(label)) return Number(label);
    throw new ExecutorError(
      "rejected",
      `label ${fakeLabelPrefix}${name} is "${label}": expected an integer`,
    );
  }

  async #pause(durationMs: Millis, signal: AbortSignal): Promise<void> {
    if (durationMs === 0) return;
    await pause(this.#clock, durationMs, signal);
    signal.throwIfAborted();
  }
}
