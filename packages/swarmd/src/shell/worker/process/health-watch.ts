import { spawn } from "node:child_process";
import { closeSync, fchmodSync, openSync, readSync, rmSync } from "node:fs";
import type { HealthConfig } from "@swarmkit/proto/types";
import { HealthMonitor, type HealthReport } from "../../../core/container/health-monitor.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { ellipsis } from "../../../core/model/masking/text-views.ts";
import type { Clock } from "../../base/clock.ts";
import { startAsUsual } from "../../base/priority.ts";
import { signalIfThere } from "../executor/host-process.ts";

/** Maximum number of bytes read from a health check's output. */
const outputBytesMax = 4096;

/** A fully resolved command. */
export interface ReadyCommand {
  readonly words: readonly string[];
  readonly directory: string;
  readonly environment: Readonly<Record<string, string>>;
}

export interface HealthWatchOptions {
  readonly config: HealthConfig;
  /** When the task was started. */
  readonly startedAt: Millis;
  /** Prepares a command to run in the task's environment. Rejects if that fails. */
  readonly beside: (command: readonly string[]) => Promise<ReadyCommand>;
  /** Where each check creates its output file, which is unlinked before the check starts. */
  readonly outputPath: string;
  readonly clock: Clock;
}

interface CheckResult {
  readonly isHealthy: boolean;
  /** Set if the check was killed. */
  readonly reason?: string;
}

/** Runs a task's health checks. */
export class HealthWatch {
  readonly #options: HealthWatchOptions;
  readonly monitor: HealthMonitor;

  constructor(options: HealthWatchOptions) {
    const { config, startedAt, clock } = options;
    this.#options = options;
    this.monitor = new HealthMonitor(config, { startedAt, now: clock.now() });
  }

  /** Runs the check once. The result of an aborted check is ignored. */
  async check(signal: AbortSignal): Promise<void> {
    const { config, beside, clock } = this.#options;
    let report: HealthReport;
    try {
      report = await this.#run(await beside(toCommand(config)), signal);
    } catch (error) {
      report = { isHealthy: false, output: (error as Error).message };
    }
    if (!signal.aborted) this.monitor.report(report, clock.now());
  }

  async #run(command: ReadyCommand, signal: AbortSignal): Promise<HealthReport> {
    const { outputPath } = this.#options;
    const output = openSync(outputPath, "w+");
    try {
      // The output can contain secrets, so it must not stay in the state directory.
      rmSync(outputPath);
      // The check's user must be able to reopen /dev/stderr.
      fchmodSync(output, 0o622);
      const { isHealthy, reason } = await this.#spawn(command, output, signal);
      return { isHealthy, output: reason ?? readOutput(output) };
    } finally {
      closeSync(output);
    }
  }

  async #spawn(command: ReadyCommand, output: number, signal: AbortSignal): Promise<CheckResult> {
    const { clock } = this.#options;
    const { timeoutMs } = this.monitor;
    const [program = "", ...args] = command.words;
    const child = startAsUsual(() =>
      spawn(program, args, {
        cwd: command.directory,
        env: command.environment,
        detached: true,
        stdio: ["ignore", output, output],
      }),
    );
    const ended = Promise.withResolvers<CheckResult>();
    const kill = (reason: string): void => {
      if (child.pid !== undefined) signalIfThere(-child.pid, "SIGKILL");
      ended.resolve({ isHealthy: false, reason });
    };
    const abort = (): void => kill("aborted");
    child.on("error", ended.reject);
    child.on("exit", (code) => ended.resolve({ isHealthy: code === 0 }));
    const cancelTimer = clock.setTimer(clock.now() + timeoutMs, () =>
      kill(`the health check timed out after ${timeoutMs / 1000} s`),
    );
    signal.addEventListener("abort", abort);
    if (signal.aborted) abort();
    return await ended.promise.finally(() => {
      cancelTimer();
      signal.removeEventListener("abort", abort);
    });
  }
}

/** Marks a truncation as the engine does, so that a value that was cut off is masked. */
function readOutput(descriptor: number): string {
  const bytes = Buffer.alloc(outputBytesMax + 1);
  const count = readSync(descriptor, bytes, 0, bytes.length, 0);
  const text = bytes.toString("utf8", 0, Math.min(count, outputBytesMax));
  return count > outputBytesMax ? `${text}${ellipsis}` : text;
}

/** Returns the program and its arguments. `CMD-SHELL` runs its command in a shell. */
function toCommand({ test: [kind, ...words] }: HealthConfig): readonly string[] {
  return kind === "CMD-SHELL" ? ["/bin/sh", "-c", words.join(" ")] : words;
}
