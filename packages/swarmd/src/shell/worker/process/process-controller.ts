import { type ChildProcess, spawn } from "node:child_process";
import type { Readable } from "node:stream";
import type { ContainerStatus, PortStatus, Task } from "@swarmkit/proto/types";
import { backOffDelayMs } from "@swarmkit/spec";
import { overtimeMsMax } from "@swarmkit/spec/health";
import { stopGraceMs } from "@swarmkit/spec/pods";
import { type HealthMonitor, withStartPeriod } from "../../../core/container/health-monitor.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { pause } from "../../base/pause.ts";
import { startAsUsual } from "../../base/priority.ts";
import { hostPorts } from "../executor/host-ports.ts";
import { endingFiles, removeFiles, writeFiles } from "../executor/memory-files.ts";
import {
  type Controller,
  ExecutorError,
  type TaskExit,
  type TaskFile,
  UnhealthyError,
} from "../executor/port.ts";
import { parseSignal } from "../executor/stop-signal.ts";
import type { ControlLimits } from "./control-group.ts";
import type { ControlTree } from "./control-trees.ts";
import { payloadFiles, toCommandTask } from "./generic-runtime.ts";
import { HealthWatch, type ReadyCommand } from "./health-watch.ts";
import { type Launch, planLaunch } from "./launch.ts";
import { taskVariable } from "./strays.ts";
import type { TaskDirectory } from "./task-directory.ts";
import { TaskProcesses } from "./task-processes.ts";
import { toCompanion, toShellEnvironment, toSupervisor } from "./task-script.ts";
import type { TaskUser } from "./task-user.ts";
import { findImage, findUnsupported, isHealthCheck } from "./unsupported.ts";

/** The polling interval for a process that an earlier swarmd started, whose exit this process is not notified of. */
const adoptedPollIntervalMs = 250;
/** How often a running task's limits are verified. */
const limitsCheckIntervalMs: Millis = 10_000;

export interface ProcessControllerOptions {
  readonly directory: TaskDirectory;
  /** The hierarchies in which cgroups can be created. */
  readonly trees: readonly ControlTree[];
  readonly keepsImagesOut: boolean;
  /** Awaited before the task starts. Never rejects. */
  readonly cleared?: Promise<void>;
  /** Runs when the task has stopped, before its directory is removed. */
  readonly beforeRemove?: (signal: AbortSignal) => Promise<void>;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Runs one task as host processes. */
export class ProcessController implements Controller {
  #task: Task;
  readonly #directory: TaskDirectory;
  readonly #processes: TaskProcesses;
  readonly #keepsImagesOut: boolean;
  readonly #clock: Clock;
  readonly #cleared: Promise<void> | undefined;
  readonly #beforeRemove: ProcessControllerOptions["beforeRemove"];
  readonly #log: Logger;
  /** The task's supervisor, if this swarmd has started it. */
  #child: ChildProcess | undefined;
  #health: HealthWatch | undefined;

  constructor(task: Task, options: ProcessControllerOptions) {
    const { directory, trees, keepsImagesOut, clock, cleared, log } = options;
    this.#task = toCommandTask(task);
    this.#directory = directory;
    this.#processes = new TaskProcesses(directory, trees);
    this.#keepsImagesOut = keepsImagesOut;
    this.#clock = clock;
    this.#cleared = cleared;
    this.#beforeRemove = options.beforeRemove;
    this.#log = log;
  }

  async update(task: Task): Promise<void> {
    this.#task = toCommandTask(task);
  }

  async prepare(_signal?: AbortSignal, files: readonly TaskFile[] = []): Promise<void> {
    if (this.#directory.findSupervisor() !== undefined) return;
    const unsupported =
      (this.#keepsImagesOut ? findImage(this.#task) : undefined) ?? findUnsupported(this.#task);
    if (unsupported !== undefined) throw new ExecutorError("rejected", unsupported);
    const { user } = await this.#plan();
    this.#makeReady(user);
    const all = [...files, ...payloadFiles(this.#task)];
    // Without root, swarmd cannot change owners, so it keeps the files that are meant for root.
    const owners = process.getuid?.() === 0 || all.some(({ uid, gid }) => uid !== 0 || gid !== 0);
    writeFiles(this.#task, all, { owners, group: user?.gid });
  }

  async start(signal: AbortSignal, isInOvertime = false): Promise<void> {
    if (this.#directory.findSupervisor() === undefined) {
      await this.#cleared;
      await endingFiles(this.#task, signal, this.#launch());
    }
    const monitor = this.#findHealthWatch()?.monitor;
    const hasOvertime = overtimeMsMax(withStartPeriod(this.#task).annotations.labels) > 0;
    while (monitor?.health === "starting" || (hasOvertime && monitor?.health === "unhealthy")) {
      if (monitor.health === "unhealthy" && !isInOvertime)
        throw new UnhealthyError(describeUnhealthy(monitor));
      const exit = await this.#watch(signal, hasOvertime);
      if (exit === undefined) continue;
      throw new ExecutorError("failed", `task: exited (${exit.exitCode}) before it became healthy`);
    }
  }

  async restart(signal: AbortSignal, files: readonly TaskFile[]): Promise<void> {
    await this.terminate(signal);
    this.#directory.forgetRun();
    await this.prepare(signal, files);
    await this.start(signal);
  }

  async wait(signal: AbortSignal): Promise<TaskExit> {
    const exit = await this.#untilExit(signal);
    const isOutOfMemory = exit.exitCode !== 0 && this.#processes.hasRunOutOfMemory;
    await this.#clear(signal);
    return isOutOfMemory ? { ...exit, cause: "out of memory" } : exit;
  }

  async #untilExit(signal: AbortSignal): Promise<TaskExit> {
    let cancel: CancelTimer = () => undefined;
    const look = (): void => {
      this.#restoreLimits();
      cancel = this.#clock.setTimer(this.#clock.now() + limitsCheckIntervalMs, look);
    };
    look();
    try {
      for (;;) {
        const exit = await this.#watch(signal);
        if (exit !== undefined) return exit;
      }
    } finally {
      cancel();
    }
  }

  async shutdown(signal: AbortSignal): Promise<void> {
    const stopSignal = this.#task.spec.container?.stopSignal || "SIGTERM";
    this.#processes.signal(parseSignal(stopSignal) ?? "SIGTERM");
    await this.#untilEnd(this.#clock.now() + stopGraceMs(this.#task), signal);
    await this.terminate(signal);
  }

  async terminate(signal: AbortSignal): Promise<void> {
    this.#processes.signal("SIGKILL");
    await this.#untilEnd(Infinity, signal);
    await this.#clear(signal);
  }

  async remove(signal: AbortSignal): Promise<void> {
    await this.shutdown(signal);
    await this.#beforeRemove?.(signal);
    this.#directory.remove();
  }

  async containerStatus(): Promise<ContainerStatus | undefined> {
    const pid = this.#directory.findGroup();
    if (pid === undefined) return undefined;
    const exitCode = this.#directory.findExit()?.exitCode ?? 0;
    return { containerId: this.#task.id, pid, exitCode };
  }

  /** A process listens directly on the host, so the published port is always the target port. */
  async portStatus(): Promise<PortStatus | undefined> {
    const ports = hostPorts(this.#task);
    if (ports.length === 0) return undefined;
    return { ports: ports.map((port) => ({ ...port, publishedPort: port.targetPort })) };
  }

  close(): void {}

  #plan(): Promise<Launch> {
    return planLaunch(this.#task, this.#directory.work);
  }

  #makeReady(user: TaskUser | undefined): void {
    this.#directory.create(user);
    this.#processes.prepare(this.#limits);
  }

  get #limits(): ControlLimits {
    const { nanoCpus = 0, memoryBytes = 0 } = this.#task.spec.resources?.limits ?? {};
    const { pidsLimit = 0 } = this.#task.spec.container ?? {};
    return { nanoCpus, memoryBytes, pids: pidsLimit };
  }

  #restoreLimits(): void {
    const remedy =
      "delegate a cgroup to swarmd's systemd unit, as described in docs/reference/installation.md";
    const task = this.#task.id;
    try {
      const limits = this.#processes.restoreLimits(this.#limits);
      if (limits.length === 0) return;
      this.#log.warn(`restored task limits that the host had removed: ${remedy}`, {
        task,
        limits,
      });
    } catch (error) {
      const reason = (error as Error).message;
      this.#log.error(`task limits are no longer enforced: ${remedy}`, { task, reason });
    }
  }

  async #launch(): Promise<void> {
    const launch = await this.#plan();
    this.#makeReady(launch.user);
    const words = toSupervisor(this.#directory.path, this.#processes.entrances, launch);
    const [program = "", ...args] = words;
    this.#child = startAsUsual(() =>
      spawn(program, args, {
        cwd: launch.directory,
        env: toShellEnvironment(launch.environment),
        // Use a new session, so that signals for swarmd's terminal or service do not reach the task.
        detached: true,
        stdio: ["ignore", "ignore", "ignore", "pipe"],
      }),
    );
    // swarmd can exit before the task does.
    this.#child.unref();
    await untilStarted(this.#child);
  }

  /**
   * Waits for the task to exit, or returns undefined after the next health check. If the task is unhealthy, stops it
   * and throws an `ExecutorError`, unless it `hasOvertime`.
   */
  async #watch(signal: AbortSignal, hasOvertime = false): Promise<TaskExit | undefined> {
    const watch = this.#findHealthWatch();
    const exit = await this.#untilEnd(watch?.monitor.nextAt ?? Infinity, signal);
    if (exit !== undefined) return exit;
    if (this.#directory.findSupervisor() === undefined) {
      throw new ExecutorError("failed", `the process of task ${this.#task.id} no longer exists`);
    }
    if (watch === undefined) return undefined;
    await this.#checkHealth(watch, signal);
    const isFatal = watch.monitor.health === "unhealthy" && !hasOvertime;
    if (!isFatal || this.#directory.findExit() !== undefined) return undefined;
    await this.shutdown(signal);
    throw new ExecutorError("failed", describeUnhealthy(watch.monitor));
  }

  async #checkHealth(watch: HealthWatch, signal: AbortSignal): Promise<void> {
    // Discard the result of a check that the task's exit interrupts.
    const ended = new AbortController();
    const either = AbortSignal.any([signal, ended.signal]);
    const end = this.#untilEnd(Infinity, either).then(
      () => ended.abort(),
      () => undefined,
    );
    await watch.check(either);
    ended.abort();
    await end;
    signal.throwIfAborted();
  }

  /** Returns undefined if the task has no health check or has not started. */
  #findHealthWatch(): HealthWatch | undefined {
    const { healthcheck } = withStartPeriod(this.#task).spec.container ?? {};
    const startedAt = this.#directory.findStart();
    if (healthcheck === undefined || !isHealthCheck(healthcheck) || startedAt === undefined) {
      return undefined;
    }
    this.#health ??= new HealthWatch({
      config: healthcheck,
      startedAt,
      beside: (command) => this.#beside(command),
      outputPath: this.#directory.health,
      clock: this.#clock,
    });
    return this.#health;
  }

  async #beside(command: readonly string[]): Promise<ReadyCommand> {
    const launch = await this.#plan();
    const variables = { ...launch.environment, [taskVariable]: this.#directory.path };
    return {
      words: toCompanion(this.#processes.entrances, launch, command),
      directory: launch.directory,
      environment: toShellEnvironment(variables),
    };
  }

  /** Kills the task's remaining processes and waits for the last of its output. */
  async #clear(signal: AbortSignal): Promise<void> {
    for (let count = 0; !this.#processes.end(); count += 1) {
      signal.throwIfAborted();
      await pause(this.#clock, backOffDelayMs({ firstMs: 10, maxMs: 1000 }, count), signal);
    }
    removeFiles(this.#task);
  }

  /** Resolves with the exit status, or with undefined if the deadline passes or the task was never started. */
  #untilEnd(deadline: Millis, signal: AbortSignal): Promise<TaskExit | undefined> {
    const { promise, resolve, reject } = Promise.withResolvers<TaskExit | undefined>();
    let cancelTimer: CancelTimer = () => undefined;
    const child = this.#child;
    const look = (): void => {
      cancelTimer();
      const exit = this.#directory.findExit();
      const now = this.#clock.now();
      const isThere = this.#directory.findSupervisor() !== undefined;
      if (exit !== undefined || !isThere || now >= deadline) resolve(exit);
      else if (signal.aborted) reject(signal.reason);
      else {
        // Node reports the exit of its own child. Any other process has to be polled.
        const isOwn = child !== undefined && child.exitCode === null && child.signalCode === null;
        const pollAt = isOwn ? Infinity : now + adoptedPollIntervalMs;
        const lookAt = Math.min(pollAt, deadline);
        if (lookAt !== Infinity) cancelTimer = this.#clock.setTimer(lookAt, look);
      }
    };
    child?.once("exit", look);
    signal.addEventListener("abort", look);
    look();
    return promise.finally(() => {
      cancelTimer();
      child?.off("exit", look);
      signal.removeEventListener("abort", look);
    });
  }
}

/** Resolves when the command is running. Any other output from the launcher is the reason for the failure. */
async function untilStarted(child: ChildProcess): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const fail = (reason: string): void =>
    reject(new ExecutorError("failed", `cannot start the process: ${reason}`));
  // Attach this handler first, because an unhandled error event would crash swarmd.
  child.on("error", (error) => fail(error.message));
  // The pipe is missing if swarmd has run out of file descriptors.
  const told = child.stdio?.[3] as Readable | undefined;
  let text = "";
  told?.on("data", (data: Buffer) => {
    text += data;
    if (text.endsWith("started\n")) resolve();
  });
  told?.once("end", () => fail(text.trim() || "the launcher shell exited early"));
  told?.on("error", (error) => fail(error.message));
  await promise.finally(() => told?.destroy());
}

function describeUnhealthy({ output }: HealthMonitor): string {
  return `unhealthy process${output === "" ? "" : `: ${output}`}`;
}
