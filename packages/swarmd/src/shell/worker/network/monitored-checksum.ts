// Reuses a checksum for as long as the kernel announces no change, so that an idle node runs no programs.
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import { RevisionCache } from "../../base/revision-cache.ts";
import type { MonitorResult } from "./rule-monitor.ts";

/** A monitor does not report when it starts to listen. */
export const monitorStartMs: Millis = 10_000;
/** Bounds the life of a change that the kernel does not announce. */
const reuseMsMax: Millis = 600_000;
const retryMs: Millis = 600_000;

export interface MonitoredChecksumOptions {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly read: () => Promise<string | undefined>;
  readonly awaitChange: (signal: AbortSignal) => Promise<MonitorResult>;
}

export class MonitoredChecksum {
  readonly #options: MonitoredChecksumOptions;
  readonly #cache = new RevisionCache<string | undefined>();
  #last: string | undefined;
  /** Infinite while no monitor runs. */
  #listensAt: Millis = Infinity;
  #mayStartAt: Millis = -Infinity;

  constructor(options: MonitoredChecksumOptions) {
    this.#options = options;
  }

  async read(): Promise<string | undefined> {
    const { clock, read, signal } = this.#options;
    const period = Math.floor((clock.now() - this.#listensAt) / reuseMsMax);
    const revision = period >= 0 ? `${this.#listensAt} ${period}` : undefined;
    const checksum = await this.#cache.get(revision, read);
    // A monitor of a state that keeps changing would only add work.
    const isStable = checksum !== undefined && checksum === this.#last;
    this.#last = checksum;
    if (isStable && clock.now() >= this.#mayStartAt && !signal.aborted) void this.#monitor();
    return checksum;
  }

  async #monitor(): Promise<void> {
    const { awaitChange, clock, signal } = this.#options;
    this.#mayStartAt = Infinity;
    this.#listensAt = clock.now() + monitorStartMs;
    const result = await awaitChange(signal);
    this.#listensAt = Infinity;
    this.#mayStartAt = clock.now() + (result === "unavailable" ? retryMs : 0);
  }
}
