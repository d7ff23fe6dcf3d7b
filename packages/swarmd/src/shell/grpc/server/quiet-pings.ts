// Pings idle clients and disconnects those that do not respond. grpc-js would ping every client, including agents whose
// heartbeats already show that they are alive, which is a seventh of the cost of an idle agent.
import type { Http2Session } from "node:http2";
import type { Millis } from "../../../core/lib/time.ts";

/**
 * Interval between checks of a connection. An idle connection is pinged within two intervals and has one interval to
 * respond.
 */
export const quietMs: Millis = 20_000;
/** Connections that are due are checked in batches, at least this far apart. */
const stepMs: Millis = 1000;

interface Look {
  readonly atMs: Millis;
  readonly bytesRead: number;
}

export class QuietPings {
  /** The latest check of each session, oldest first. */
  readonly #looks = new Map<Http2Session, Look>();
  readonly #unanswered = new WeakSet<Http2Session>();
  /** Runs while there are connections. */
  #timer: NodeJS.Timeout | undefined;

  /** Monitors the session until it closes. */
  add(session: Http2Session): void {
    this.#looks.set(session, { atMs: performance.now(), bytesRead: 0 });
    if (this.#timer === undefined) this.#arm();
    session.once("close", () => {
      this.#looks.delete(session);
      if (this.#looks.size > 0) return;
      clearTimeout(this.#timer);
      this.#timer = undefined;
    });
  }

  #arm(): void {
    const [oldest] = this.#looks.values();
    const look = (): void => {
      this.#lookAtDue();
      this.#arm();
    };
    this.#timer =
      oldest &&
      setTimeout(
        look,
        Math.max(stepMs, Math.ceil(oldest.atMs + quietMs - performance.now())),
      ).unref();
  }

  #lookAtDue(): void {
    const nowMs = performance.now();
    for (const [session, last] of this.#looks) {
      if (nowMs < last.atMs + quietMs) return;
      this.#looks.delete(session);
      if (session.destroyed) continue;
      const { bytesRead } = session.socket;
      this.#looks.set(session, { atMs: nowMs, bytesRead });
      if (bytesRead === last.bytesRead) this.#ping(session);
    }
  }

  #ping(session: Http2Session): void {
    if (this.#unanswered.has(session)) {
      session.destroy();
      return;
    }
    this.#unanswered.add(session);
    session.ping(() => this.#unanswered.delete(session));
  }
}
