// The HTTP/2 sessions over which other managers forward users' requests to this one.

import type { Http2Session } from "node:http2";
import type { Millis } from "../../../core/lib/time.ts";
import { systemClock } from "../../base/clock.ts";
import { waitAtMost } from "../../base/pause.ts";

const controlPathPrefix = "/docker.swarmkit.v1.Control/";

export class ForwardingSessions {
  readonly #sessions = new Set<Http2Session>();

  /** Call for each request from another node. */
  observe(session: Http2Session, path: string | undefined): void {
    if (!path?.startsWith(controlPathPrefix) || this.#sessions.has(session)) return;
    this.#sessions.add(session);
    session.once("close", () => this.#sessions.delete(session));
  }

  /**
   * Sends GOAWAY and waits for the requests in progress. If their connection were closed instead, the sender could not
   * tell whether a write was applied, and so could not retry it on the next leader.
   */
  async drain(spanMsMax: Millis): Promise<void> {
    const closed = [...this.#sessions].map(
      (session) =>
        new Promise((resolve) => {
          session.once("close", resolve);
          session.close();
        }),
    );
    await waitAtMost(systemClock, spanMsMax, Promise.all(closed));
  }
}
