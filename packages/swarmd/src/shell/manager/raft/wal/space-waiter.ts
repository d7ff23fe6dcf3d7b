// Turns a full disk into a write that hangs, so that the manager withdraws and the node's agent keeps running.
import type { Millis } from "../../../../core/lib/time.ts";
import type { Clock } from "../../../base/clock.ts";
import { isDiskFull } from "../../../base/disk-error.ts";
import type { Logger } from "../../../base/log.ts";
import { pause } from "../../../base/pause.ts";

/** The delay grows with each attempt, because a snapshot is expensive to write. */
const delayStepMs: Millis = 1000;
const delayMsMax: Millis = 5000;

export class SpaceWaiter {
  readonly #clock: Clock;
  readonly #log: Logger;
  #running: AbortController | undefined;

  constructor(clock: Clock, log: Logger) {
    this.#clock = clock;
    this.#log = log;
  }

  /** Before `start` and after `stop`, a full disk is an error, because nothing could end the wait. */
  start(): void {
    this.#running = new AbortController();
  }

  stop(): void {
    this.#running?.abort();
  }

  /** `write` must write all of its bytes each time, because the kernel may drop those of a failed attempt. */
  async retry<T>(directory: string, write: () => Promise<T>): Promise<T> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await write();
      } catch (error) {
        const signal = this.#running?.signal;
        if (!isDiskFull(error) || signal === undefined || signal.aborted) throw error;
        const message =
          "cannot write the Raft log: no space left on the disk; free some space, and this manager resumes";
        if (attempt === 1) this.#log.error(message, { code: "disk-full", directory });
        await pause(this.#clock, Math.min(attempt * delayStepMs, delayMsMax), signal);
      }
    }
  }
}
