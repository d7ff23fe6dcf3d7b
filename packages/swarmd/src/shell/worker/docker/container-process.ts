// A container's main process as the kernel shows it, for the times when the engine cannot be asked.

import { readdirSync } from "node:fs";
import type { ContainerStatus, Task } from "@swarmkit/proto/types";
import type { Member } from "@swarmkit/spec/pods";
import type { ContainerInspectInfo } from "dockerode";
import type { Millis } from "../../../core/lib/time.ts";
import { stopGraceMs } from "../../../core/model/stop-grace.ts";
import type { Clock } from "../../base/clock.ts";
import { pause } from "../../base/pause.ts";
import { findProcess, type HostProcess, isAlive } from "../executor/host-process.ts";
import { readKernelFile } from "../executor/kernel-file.ts";
import { type FilesOwner, readFiles, writeNote } from "../executor/memory-files.ts";
import { parseSignal } from "../executor/stop-signal.ts";
import type { EngineMonitor } from "./engine-monitor.ts";

/** An engine without live-restore stops its containers when it shuts down, by default within this time. */
const presumedDeadMs: Millis = 10_000;
const killMsMax: Millis = 5000;
const stopPollMs: Millis = 100;

interface ProcessRecord {
  readonly containerId: string;
  /** In the engine's PID namespace. */
  readonly pid: number;
  /** Undefined if swarmd cannot see the process, for example from another PID namespace. */
  readonly visible: HostProcess | undefined;
  readonly stopSignal: string | undefined;
  readonly hasLiveRestore: boolean | undefined;
}

export class ContainerProcess {
  readonly member: Member;
  /** Whether the engine has reported the exit. */
  isExitReported = false;
  readonly #owner: FilesOwner;
  readonly #monitor: EngineMonitor;
  readonly #clock: Clock;
  #isObserved = false;
  #record: ProcessRecord | undefined;

  constructor(task: Task, member: Member, options: { monitor: EngineMonitor; clock: Clock }) {
    this.member = member;
    this.#owner = task;
    this.#monitor = options.monitor;
    this.#clock = options.clock;
    const [saved] = readFiles(this.#owner, [this.#path]) ?? [];
    const { container, state } = task.status;
    if (saved?.length) this.#record = JSON.parse(Buffer.from(saved).toString());
    // The host has rebooted, or an earlier release started the container.
    else if (member.kind === "MAIN" && state === "RUNNING")
      this.#identify(container?.containerId, container?.pid, member.spec.container?.stopSignal);
  }

  get state(): "unstarted" | "alive" | "dead" | "presumed-dead" | "unknown" {
    if (this.isExitReported) return "dead";
    if (this.#record === undefined) return "unstarted";
    const { hasLiveRestore, visible } = this.#record;
    if (visible !== undefined) return isAlive(visible) ? "alive" : "dead";
    const { changedAt, fault, info } = this.#monitor;
    const isGone = fault === "engine-stopped" && this.#clock.now() - changedAt >= presumedDeadMs;
    return isGone && !(info?.LiveRestoreEnabled ?? hasLiveRestore) ? "presumed-dead" : "unknown";
  }

  /** The status of a container that exited without the engine. Docker also uses 255 for an exit that it has missed. */
  get unknownExit(): ContainerStatus | undefined {
    return this.#record && { containerId: this.#record.containerId, pid: 0, exitCode: 255 };
  }

  /** Takes the result of each inspection. */
  observe({ Config, Id, State }: ContainerInspectInfo): void {
    this.isExitReported = State.Status === "exited" || State.Status === "dead";
    if (!State.Running || !State.Pid) return;
    if (State.Pid === this.#record?.pid && this.#isObserved) return;
    this.#isObserved = true;
    this.#identify(Id, State.Pid, (Config as { StopSignal?: string }).StopSignal);
    // Only a swarmd that restarts without its engine needs the record.
    writeNote(this.#owner, this.#path, JSON.stringify(this.#record));
  }

  /** Stops the process as the engine would. Returns false if it may still be running. */
  async stop(isGraceful: boolean, signal: AbortSignal): Promise<boolean> {
    const stopSignal = parseSignal(this.#record?.stopSignal ?? "") ?? "SIGTERM";
    if (isGraceful) await this.#signal(stopSignal, stopGraceMs(this.member), signal);
    await this.#signal("SIGKILL", killMsMax, signal);
    return this.state !== "alive" && this.state !== "unknown";
  }

  get #path(): string {
    return `.swarmkit-process-${this.member.name}`;
  }

  #identify(containerId = "", pid = 0, stopSignal?: string): void {
    const hasLiveRestore = this.#monitor.info?.LiveRestoreEnabled;
    this.#record = {
      containerId,
      pid,
      visible: locate(containerId, pid),
      stopSignal,
      hasLiveRestore,
    };
  }

  async #signal(name: NodeJS.Signals | number, waitMs: Millis, signal: AbortSignal): Promise<void> {
    const visible = this.#record?.visible;
    if (visible === undefined || !isAlive(visible)) return;
    try {
      process.kill(visible.pid, name);
    } catch {
      // The process has just exited, or belongs to another user.
      return;
    }
    const until = this.#clock.now() + waitMs;
    while (isAlive(visible) && this.#clock.now() < until) {
      await pause(this.#clock, stopPollMs, signal);
      signal.throwIfAborted();
    }
  }
}

/** The cgroup proves that a process is the container's. An engine in a nested PID namespace knows it by another PID. */
function locate(containerId: string, pid: number): HostProcess | undefined {
  if (containerId === "" || readKernelFile("/proc/self/cgroup") === "") return undefined;
  const isInside = (own: number): boolean =>
    readKernelFile(`/proc/${own}/cgroup`).includes(containerId);
  if (isInside(pid)) return findProcess(pid);
  const alias = new RegExp(`^NSpid:.*\\t${pid}\\b`, "m");
  const own = readdirSync("/proc")
    .map(Number)
    .findLast((it) => it > 0 && isInside(it) && alias.test(readKernelFile(`/proc/${it}/status`)));
  return own === undefined ? undefined : findProcess(own);
}
