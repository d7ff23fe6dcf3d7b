// Retry policy for streaming commands. When a stream is interrupted, for example by a manager restart, the command
// reconnects for a limited time.
import { backOffDelayMs } from "@swarmkit/spec";
import { interrupted } from "../client/call-errors.ts";
import { describeTrouble, isTransient } from "../client/trouble.ts";
import type { CommandContext } from "./command/context.ts";
import { defaultTimeoutMs } from "./command/global-flags.ts";

const retryDelays = { firstMs: 100, maxMs: 1000 };
/**
 * A stream that stayed open this long was healthy even if it was idle, because a manager without a leader rejects
 * requests within 10 s.
 */
const soundMs = 15_000;

type World = Pick<CommandContext, "now" | "pause" | "signal" | "report" | "timeoutMs">;

export interface RetryOptions {
  /** Absolute deadline for retries. */
  readonly deadlineMs?: number;
  /** Prints a line, given without a newline. Defaults to stderr. */
  readonly say?: (line: string) => void;
}

export class RetryBudget {
  readonly #world: World;
  readonly #options: RetryOptions;
  /** Consecutive failures since the last success. */
  #failures = 0;
  #endMs = Infinity;
  #beganMs: number;

  constructor(world: World, options: RetryOptions = {}) {
    this.#world = world;
    this.#options = options;
    this.#beganMs = world.now();
  }

  /** Call on each received message. The next failure then gets a fresh retry budget. */
  succeeded(): void {
    this.#failures = 0;
  }

  /**
   * Waits until the next attempt is due. Rethrows the error if it is permanent or has lasted longer than the request
   * timeout. Also throws if the user interrupts.
   */
  async backOff(error: unknown): Promise<void> {
    const { now, pause, signal, timeoutMs = defaultTimeoutMs } = this.#world;
    const {
      deadlineMs = Infinity,
      say = (line) => this.#world.report({ kind: "progress", text: line }),
    } = this.#options;
    if (!isTransient(error)) throw error;
    if (now() - this.#beganMs >= Math.min(soundMs, timeoutMs)) this.succeeded();
    if (this.#failures === 0) this.#endMs = Math.min(now() + timeoutMs, deadlineMs);
    if (now() >= this.#endMs) throw error;
    this.#failures += 1;
    // Stay silent on the first failure: after a leader change, the first retry succeeds.
    if (this.#failures === 2) {
      const leftSeconds = Math.ceil((this.#endMs - now()) / 1000);
      say(`Connection interrupted: ${describeTrouble(error)}; retrying for ${leftSeconds} s`);
    }
    await pause(backOffDelayMs(retryDelays, this.#failures - 1), signal);
    if (signal.aborted) throw interrupted();
    this.#beganMs = now();
  }
}
