import type { CommandContext } from "../../operations/command/context.ts";
import type { DesiredHost } from "../up/desired-host.ts";
import type { Step } from "../up/steps.ts";
import { explainFailure } from "./explain-failure.ts";
import { type Failure, HostError } from "./host-error.ts";
import type { Progress } from "./progress.ts";
import { checkInterruption } from "./survey-hosts.ts";

export type RunContext = Pick<CommandContext, "hosts" | "now" | "pause" | "signal">;

/** How long to wait for a manager to catch up with the others, or for a node to become READY. */
const waitMsMax = 60_000;
const pollIntervalMs = 500;

/** Runs steps on hosts, shows progress and collects failures. */
export class HostRunner {
  readonly #context: RunContext;
  readonly progress: Progress;
  readonly failures: Failure[] = [];

  constructor(context: RunContext, progress: Progress) {
    this.#context = context;
    this.progress = progress;
  }

  get hasFailed(): boolean {
    return this.failures.length > 0;
  }

  /** Returns the step's output. Throws HostError when it fails, and CliError when the user interrupts. */
  async run(host: DesiredHost, name: string, step: Step): Promise<string> {
    const answer = await this.progress.during(host.name, name, () =>
      this.#context.hosts.run(host.target, step),
    );
    checkInterruption(this.#context);
    if (answer.exitCode === 0) return answer.output;
    throw new HostError(explainFailure(host, name, answer), answer.exitCode === 1);
  }

  /** Runs `work`. If it throws HostError, records a failure for the host and returns undefined. */
  async guard<T>(host: string, work: () => Promise<T>): Promise<T | undefined> {
    try {
      return await work();
    } catch (error) {
      if (!(error instanceof HostError)) throw error;
      this.fail({ host, ...error.details });
      return undefined;
    }
  }

  fail(failure: Failure): void {
    const { host, what, why, remedy } = failure;
    this.failures.push(failure);
    this.progress.say(host, `${what}: ${why}`, remedy);
  }

  /** Retries `attempt` while it throws HostError, for up to a minute. */
  async retry<T>(attempt: () => Promise<T>): Promise<T> {
    const endMs = this.#context.now() + waitMsMax;
    for (;;) {
      try {
        return await attempt();
      } catch (error) {
        if (!(error instanceof HostError) || this.#context.now() >= endMs) throw error;
      }
      await this.pause(pollIntervalMs);
    }
  }

  async pause(delayMs: number): Promise<void> {
    await this.#context.pause(delayMs, this.#context.signal);
    checkInterruption(this.#context);
  }
}
