// A container's main process as the kernel shows it, for the times when the engine cannot be asked.

import { uptime } from "node:os";
import type { ContainerStatus, Task } from "@swarmkit/proto/types";
import type { Member } from "@swarmkit/spec/pods";
import { stopGraceMs } from "@swarmkit/spec/pods";
import { toMs } from "@swarmkit/spec/text";
import type { ContainerInspectInfo } from "dockerode";
import type { Millis } from "../../../core/lib/time.ts";
import { missedExitCode } from "../../../core/model/missed-exit.ts";
import type { Clock } from "../../base/clock.ts";
import { pause } from "../../base/pause.ts";
import { checkProcess, type HostProcess, isAlive } from "../executor/host-process.ts";
import { type FilesOwner, readFiles, writeNote } from "../executor/memory-files.ts";
import { parseSignal } from "../executor/stop-signal.ts";
import type { EngineMonitor } from "./engine-monitor.ts";
import { locateByPid, locateOldest } from "./locate-process.ts";

/** An engine without live-restore stops its containers when it shuts down, by default within this time. */
const presumedDeadMs: Millis = 10_000;
const killMsMax: Millis = 5000;
const stopPollMs: Millis = 100;

interface ProcessRecord {
  readonly containerId: string;
  /** In the engine's PID namespace. Undefined from the request to start until an inspection shows it. */
  readonly pid: number | undefined;
  /** Undefined if swarmd cannot see the process, for example from another PID namespace. */
  readonly visible: HostProcess | "none" | undefined;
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
    const { container, state, timestamp } = task.status;
    if (saved?.length) this.#record = JSON.parse(Buffer.from(saved).toString());
    // The host has rebooted, or an earlier release started the container.
    else if (member.kind === "MAIN" && state === "RUNNING") {
      const record = this.#identify(container?.containerId, container?.pid ?? 0);
      const hasRebooted = toMs(timestamp) < Date.now() - uptime() * 1000;
      this.#record = hasRebooted && !record.visible ? { ...record, visible: "none" } : record;
    }
  }

  get state(): "unstarted" | "alive" | "dead" | "presumed-dead" | "unknown" {
    if (this.isExitReported) return "dead";
    if (this.#record === undefined) return "unstarted";
    const found = this.#find();
    if (found !== undefined) return found === "none" ? "dead" : checkProcess(found);
    const { hasLiveRestore } = this.#record;
    const { changedAt, fault, info } = this.#monitor;
    const isGone = fault === "engine-stopped" && this.#clock.now() - changedAt >= presumedDeadMs;
    return isGone && !(info?.LiveRestoreEnabled ?? hasLiveRestore) ? "presumed-dead" : "unknown";
  }

  /** The status of a container that exited without the engine. */
  get unknownExit(): ContainerStatus | undefined {
    return (
      this.#record && { containerId: this.#record.containerId, pid: 0, exitCode: missedExitCode }
    );
  }

  /** Whether a start was requested, and the engine has not shown its result. */
  get isStartPending(): boolean {
    return this.#record !== undefined && this.#record.pid === undefined && !this.isExitReported;
  }

  /** Precedes the request, because the engine can start the container and never respond again. */
  expectStart(containerId: string): void {
    this.#record = this.#identify(containerId);
    this.#save();
  }

  startRefused(): void {
    this.#record = undefined;
    this.#save();
  }

  /** Takes the result of each inspection. */
  observe({ Config, Id, State }: ContainerInspectInfo): void {
    this.isExitReported = State.Status === "exited" || State.Status === "dead";
    if (!State.Running || !State.Pid) return;
    if (State.Pid === this.#record?.pid && this.#isObserved) return;
    this.#isObserved = true;
    this.#record = this.#identify(Id, State.Pid, (Config as { StopSignal?: string }).StopSignal);
    this.#save();
  }

  /** Stops the process as the engine would. Returns false if it may still be running. */
  async stop(isGraceful: boolean, signal: AbortSignal): Promise<boolean> {
    const stopSignal = parseSignal(this.#record?.stopSignal ?? "") ?? "SIGTERM";
    if (isGraceful) await this.#signal(stopSignal, stopGraceMs(this.member), signal);
    await this.#signal("SIGKILL", killMsMax, signal);
    const { state } = this;
    return state !== "alive" && state !== "unknown";
  }

  get #path(): string {
    return `.swarmkit-process-${this.member.name}`;
  }

  /** Only a swarmd that restarts without its engine needs the saved record. */
  #save(): void {
    writeNote(this.#owner, this.#path, this.#record ? JSON.stringify(this.#record) : "");
  }

  /** The result for a pending start is not kept, because it can be a short-lived process of the runtime. */
  #find(): HostProcess | "none" | undefined {
    const record = this.#record;
    return record && this.isStartPending ? locateOldest(record.containerId) : record?.visible;
  }

  #identify(
    containerId = "",
    pid?: number,
    stopSignal = this.member.spec.container?.stopSignal,
  ): ProcessRecord {
    const hasLiveRestore = this.#monitor.info?.LiveRestoreEnabled;
    return {
      containerId,
      pid,
      visible: pid ? locateByPid(containerId, pid) : undefined,
      stopSignal,
      hasLiveRestore,
    };
  }

  async #signal(name: NodeJS.Signals | number, waitMs: Millis, signal: AbortSignal): Promise<void> {
    const visible = this.#find();
    if (typeof visible !== "object" || checkProcess(visible) !== "alive") return;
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
