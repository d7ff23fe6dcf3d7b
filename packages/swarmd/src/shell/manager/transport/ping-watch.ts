import type { ClientHttp2Session } from "node:http2";
import type { Millis } from "../../../core/lib/time.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";

/** Interval between pings, in milliseconds. */
const pingIntervalMs: Millis = 1000;

/** Number of consecutive unanswered pings after which the peer is considered dead, before the multiplier. */
const unansweredMax = 2;

export interface PingWatchOptions {
  readonly clock: Clock;
  /** Returns the timeout multiplier. */
  patience(): number;
  /** Called when the peer is considered dead. */
  gone(): void;
}

/**
 * Detects a peer that disappears silently, which the kernel would take about 15 minutes to notice. Pings are counted
 * instead of timed, so that a pause of this process is not blamed on the peer. Used only with swarmd managers, because
 * Go's gRPC servers close connections that ping frequently.
 */
export class PingWatch {
  readonly #session: ClientHttp2Session;
  readonly #options: PingWatchOptions;
  #unanswered = 0;
  #cancelTimer: CancelTimer = () => undefined;

  constructor(session: ClientHttp2Session, options: PingWatchOptions) {
    this.#session = session;
    this.#options = options;
    this.#arm();
  }

  stop(): void {
    this.#cancelTimer();
  }

  #arm(): void {
    const { clock, gone, patience } = this.#options;
    this.#cancelTimer = clock.setTimer(clock.now() + pingIntervalMs, () => {
      if (this.#session.destroyed) return;
      if (this.#unanswered >= unansweredMax * patience()) return gone();
      this.#unanswered += 1;
      this.#session.ping((error) => {
        if (error === null) this.#unanswered = 0;
      });
      this.#arm();
    });
  }
}
