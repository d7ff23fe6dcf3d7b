// Performs the effects of the lease machine, and confines a fenced task's controller calls to its lease.
import { uptime } from "node:os";
import type { Task } from "@swarmkit/proto/types";
import { leaseExpiredError } from "@swarmkit/spec/fencing";
import { fencingGraceMs } from "@swarmkit/spec/pods";
import type { ControllerCall } from "../../../core/agent/call.ts";
import {
  type LeaseGrant,
  type LeaseInput,
  type LeaseRequest,
  Leases,
  leaseRetryMs,
} from "../../../core/agent/leases.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { orAborted } from "../../base/or-aborted.ts";
import { pause, waitAtMost } from "../../base/pause.ts";
import {
  type Controller,
  ExecutorError,
  type TaskExit,
  type TaskFence,
  UnhealthyError,
} from "../executor/port.ts";

/** Timers do not count the time for which the host is suspended, and a watchdog can die. */
const checkMs: Millis = 1000;

export interface LeaseSource {
  renew(request: LeaseRequest): Promise<readonly LeaseGrant[]>;
  /** A later request connects again. */
  disconnect(): void;
}

export interface LeaseRunnerOptions {
  readonly source: LeaseSource;
  readonly clock: Clock;
  readonly log: Logger;
}

interface FencedCall {
  readonly task: Task;
  readonly call: ControllerCall;
  readonly controller: Controller;
  readonly perform: (signal: AbortSignal) => Promise<TaskExit | undefined>;
}

interface Holder {
  readonly task: Task;
  readonly fence: TaskFence;
  readonly granted: PromiseWithResolvers<void>;
  readonly lost: AbortController;
  /** False after a reboot, and on a copy of the machine, which must not release the original's lease. */
  isRequested?: boolean;
  /** Why the first grant could not be enforced. Unlike an expiry, this counts against the restart policy. */
  startError?: string;
  stopped?: Promise<void>;
}

export class LeaseRunner {
  readonly #options: LeaseRunnerOptions;
  readonly #leases = new Leases(Math.random());
  readonly #holders = new Map<string, Holder>();
  readonly #closing = new AbortController();
  #cancelTimer: CancelTimer | undefined;

  constructor(options: LeaseRunnerOptions) {
    this.#options = options;
  }

  async run(
    fenced: FencedCall,
    fence: TaskFence,
    signal: AbortSignal,
  ): Promise<TaskExit | undefined> {
    const { task, call, perform } = fenced;
    const holder = this.#holders.get(task.id) ?? this.#add(task, fence);
    const needsLease = call === "start" || call === "wait" || call === "awaitRecovery";
    const isStop = call === "shutdown" || call === "terminate" || call === "remove";
    try {
      const exit = await (needsLease ? this.#whileHeld(holder, fenced, signal) : perform(signal));
      if (isStop || exit !== undefined) void this.#stop(holder, 0);
      if (call === "remove") this.#holders.delete(task.id);
      return exit;
    } catch (error) {
      const isRetryable = error instanceof ExecutorError && error.retryable;
      if (!signal.aborted && !isRetryable && !(error instanceof UnhealthyError))
        void this.#stop(holder, fencingGraceMs(task));
      throw error;
    }
  }

  /** The watchdogs keep running. */
  close(): void {
    this.#closing.abort();
    this.#cancelTimer?.();
    this.#options.source.disconnect();
  }

  #add(task: Task, fence: TaskFence): Holder {
    const holder: Holder = {
      task,
      fence,
      granted: Promise.withResolvers(),
      lost: new AbortController(),
    };
    this.#holders.set(task.id, holder);
    if (fence.until !== undefined) this.#want(holder);
    return holder;
  }

  #want(holder: Holder): void {
    holder.isRequested = true;
    this.#step({ type: "want", taskId: holder.task.id, until: holder.fence.until });
  }

  async #whileHeld(
    holder: Holder,
    fenced: FencedCall,
    signal: AbortSignal,
  ): Promise<TaskExit | undefined> {
    const { task, call, controller, perform } = fenced;
    const { fence, granted, lost } = holder;
    const either = AbortSignal.any([signal, lost.signal]);
    try {
      if (!holder.isRequested && call !== "start") void this.#stop(holder, 0);
      else if (!holder.isRequested) await fence.prepare(either).then(() => this.#want(holder));
      await orAborted(granted.promise, either);
      either.throwIfAborted();
      const exit = await perform(either);
      if (!fence.hasFenced) return exit;
    } catch (error) {
      const hasExpired = lost.signal.aborted || (fence.until ?? Infinity) <= readUptime();
      if (signal.aborted || !(hasExpired || fence.hasFenced)) throw error;
    }
    const graceMs = fencingGraceMs(task);
    const leftMs = Math.min(graceMs, (fence.until ?? 0) + graceMs - readUptime());
    await waitAtMost(this.#options.clock, leftMs, this.#stop(holder, graceMs), signal);
    signal.throwIfAborted();
    await controller.terminate(signal);
    // A task that exited by itself while swarmd was down keeps its own result.
    if (call !== "start" && !fence.hasFenced) return await controller.wait(signal);
    throw new ExecutorError("failed", holder.startError ?? leaseExpiredError);
  }

  #stop(holder: Holder, graceMs: Millis): Promise<void> {
    holder.lost.abort();
    holder.stopped ??= this.#release(holder, graceMs);
    return holder.stopped;
  }

  /** Only empty cgroups release a lease, whatever the engine has reported. */
  async #release({ task, fence, isRequested }: Holder, graceMs: Millis): Promise<void> {
    const { clock, log } = this.#options;
    while (isRequested && !this.#closing.signal.aborted) {
      try {
        await fence.revoke(graceMs);
        return this.#step({ type: "release", taskId: task.id });
      } catch (error) {
        log.warn("cannot confirm that a fenced task has stopped", {
          taskId: task.id,
          error: messageOf(error),
        });
        await pause(clock, leaseRetryMs, this.#closing.signal);
      }
    }
  }

  #step(input: LeaseInput): void {
    if (this.#closing.signal.aborted) return;
    const { clock, source } = this.#options;
    const extended = new Map<string, Millis>();
    for (const effect of this.#leases.step(input, readUptime())) {
      if (effect.type === "request") this.#request(effect);
      else if (effect.type === "extend") extended.set(effect.taskId, effect.until);
      else this.#lose(effect.taskId, "no leader has renewed it in time");
    }
    for (const [id, holder] of this.#holders) this.#arm(holder, extended.get(id));
    this.#cancelTimer?.();
    const next = this.#leases.nextDeadline();
    if (next === undefined) source.disconnect();
    else {
      const at = clock.now() + Math.min(next - readUptime(), checkMs);
      this.#cancelTimer = clock.setTimer(at, () => this.#step({ type: "tick" }));
    }
  }

  #arm(holder: Holder, until = holder.fence.until): void {
    const { task, fence, granted, lost } = holder;
    if (until === undefined || lost.signal.aborted) return;
    const isFirst = fence.until === undefined;
    try {
      fence.extend(until);
      granted.resolve();
    } catch (error) {
      if (isFirst) holder.startError = `cannot enforce --stop-after: ${messageOf(error)}`;
      this.#lose(task.id, messageOf(error));
    }
  }

  #lose(taskId: string, reason: string): void {
    const holder = this.#holders.get(taskId);
    if (holder === undefined || holder.lost.signal.aborted) return;
    this.#options.log.warn("stopping a task that has lost its lease", { taskId, reason });
    void this.#stop(holder, fencingGraceMs(holder.task));
  }

  #request(request: LeaseRequest): void {
    const { sentAt } = request;
    this.#options.source.renew(request).then(
      (grants) => this.#step({ type: "answered", sentAt, grants }),
      (error: unknown) => {
        this.#options.log.debug("cannot renew leases", { error: messageOf(error) });
        this.#step({ type: "failed", sentAt });
      },
    );
  }
}

/** The watchdog's clock, which includes suspend and is not affected by the date. */
function readUptime(): Millis {
  return Math.round(uptime() * 1000);
}
