// Simulates the containers of one machine, with delays, random failures and spontaneous exits.
import type { CallOutcome, ControllerCall } from "../../../packages/swarmd/src/core/agent/call.ts";
import type { Trace } from "../../../packages/swarmd/src/core/agent/worker.ts";
import type { Random } from "../engine/random.ts";

/** How the containers of a machine behave. */
export interface ExecutorConduct {
  /** The fraction of calls that fail, from 0 to 1. */
  failureShare: number;
  /** The mean time until a running task exits on its own. Infinity means never. */
  lifetimeMs: number;
}

interface Container {
  state: "created" | "running" | "ended";
  exitCode: number;
}

const killedExitCode = 137;

export class SimExecutor {
  readonly conduct: ExecutorConduct = { failureShare: 0, lifetimeMs: Infinity };
  readonly #random: Random;
  readonly #containers = new Map<string, Container>();

  constructor(random: Random) {
    this.#random = random;
  }

  traces(): readonly Trace[] {
    return [...this.#containers.keys()].map((taskId) => ({
      taskId,
      isRunning: this.isRunning(taskId),
    }));
  }

  isRunning(taskId: string): boolean {
    return this.#containers.get(taskId)?.state === "running";
  }

  /** Returns the duration of a call, or undefined if it blocks until the task exits. */
  durationMs(taskId: string, call: ControllerCall): number | undefined {
    if (call === "wait") return this.isRunning(taskId) ? undefined : 1;
    if (call === "awaitRecovery") return this.#random.between(5, 6000);
    return call === "prepare" || call === "start" ? this.#random.between(5, 400) : 5;
  }

  /** Returns how long a started task runs before it exits on its own, or undefined if it never does. */
  lifetimeMs(): number | undefined {
    const { lifetimeMs } = this.conduct;
    return lifetimeMs === Infinity ? undefined : this.#random.exponential(lifetimeMs);
  }

  /** Applies a call after its duration has elapsed. */
  perform(taskId: string, call: ControllerCall): CallOutcome {
    const container = this.#containers.get(taskId);
    const mayFail = call === "prepare" || call === "start";
    if (mayFail && this.#random.chance(this.conduct.failureShare)) {
      const isRetryable = this.#random.chance(0.3);
      return { type: "failed", message: `${call} failed`, isRetryable };
    }
    switch (call) {
      case "prepare":
        if (container === undefined)
          this.#containers.set(taskId, { state: "created", exitCode: 0 });
        break;
      case "start":
        if (container === undefined) return { type: "failed", message: "gone", isRetryable: false };
        if (container.state === "created") container.state = "running";
        break;
      case "awaitRecovery":
        return this.isRunning(taskId) ? { type: "done" } : this.perform(taskId, "wait");
      case "wait":
        return { type: "done", exit: { exitCode: container?.exitCode ?? killedExitCode } };
      case "shutdown":
      case "terminate":
        this.end(taskId, 143);
        break;
      case "remove":
        this.#containers.delete(taskId);
        break;
      case "update":
        break;
    }
    return { type: "done" };
  }

  /** Makes the task's process exit. Returns false if it was not running. */
  end(taskId: string, exitCode: number): boolean {
    const container = this.#containers.get(taskId);
    if (container?.state !== "running") return false;
    container.state = "ended";
    container.exitCode = exitCode;
    return true;
  }

  remove(taskId: string): void {
    this.#containers.delete(taskId);
  }

  /** Kills all containers, as in a power failure. */
  endAll(): void {
    for (const taskId of this.#containers.keys()) this.end(taskId, killedExitCode);
  }
}
