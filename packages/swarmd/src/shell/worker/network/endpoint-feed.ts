import type { EndpointMap } from "../../../core/network/endpoint-map.ts";
import { abortReason } from "../../base/abort-reason.ts";
import type { Clock } from "../../base/clock.ts";
import { followStream } from "../../base/follow-stream.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import type { EndpointSource } from "../executor/port.ts";

export interface EndpointFeedOptions {
  readonly map: EndpointMap;
  readonly clock: Clock;
  readonly log: Logger;
  /** Called when the map has changed. `hasEngines` is true if the swarm has Docker Engine nodes. */
  readonly changed: (news: { readonly hasEngines: boolean }) => void;
  /** Called if the manager does not stream endpoints, as with Docker Engine managers. */
  readonly unserved: () => void;
}

/** Updates a node's endpoint map from its manager. The last known state stays in effect while there is no manager. */
export class EndpointFeed {
  readonly #options: EndpointFeedOptions;
  #source: EndpointSource | undefined;
  #following = new AbortController();

  constructor(options: EndpointFeedOptions) {
    this.#options = options;
  }

  follow(source: EndpointSource): void {
    if (source === this.#source) return;
    this.stop();
    this.#source = source;
    this.#following = new AbortController();
    void this.#follow(source, this.#following.signal);
  }

  stop(): void {
    this.#source = undefined;
    this.#following.abort(abortReason);
  }

  async #follow(source: EndpointSource, signal: AbortSignal): Promise<void> {
    const { changed, clock, log, map, unserved } = this.#options;
    await followStream({
      clock,
      signal,
      open: () => {
        map.forgetParts();
        return source.followEndpoints({ index: map.index }, signal);
      },
      receive: (message) => {
        if (map.take(message)) changed(message);
      },
      failed: (error) =>
        log.info("the manager's endpoint stream failed; reconnecting", {
          reason: messageOf(error),
        }),
      unimplemented: unserved,
    });
  }
}
