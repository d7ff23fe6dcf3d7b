// Pings callers that are silent, and ends the connections of those that do not answer. grpc-js would ping all,
// also the agents whose heartbeats show that they live: a seventh of what idle agents cost their manager.
import type { Http2Session } from "node:http2";
import type { Millis } from "../../../core/lib/time.ts";

/** Between two looks at one connection. After twice this time of silence at most it is pinged, and has this time to answer. */
export const quietMs: Millis = 20_000;
/** Connections whose time has come are looked at together. */
const stepMs: Millis = 1000;

interface Look {
  readonly atMs: Millis;
  readonly bytesRead: number;
}

export class QuietPings {
  /** The last look at each, the oldest first. */
  readonly #looks = new Map<Http2Session, Look>();
  readonly #unanswered = new WeakSet<Http2Session>();
  /** Runs while there are connections. */
  #timer: NodeJS.Timeout | undefined;

  /** For as long as the session is open. */
  add(session: Http2Session): void {
    this.#looks.set(session, { atMs: performance.now(), bytesRead: 0 });
    this.#timer ??= setInterval(() => this.#lookAtDue(), stepMs).unref();
    session.once("close", () => {
      this.#looks.delete(session);
      if (this.#looks.size > 0) return;
      clearInterval(this.#timer);
      this.#timer = undefined;
    });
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
