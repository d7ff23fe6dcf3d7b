import type { Millis } from "../../../core/lib/time.ts";
import type { EndpointMap } from "../../../core/network/endpoint-map.ts";
import { abortReason } from "../../base/abort-reason.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { pause } from "../../base/pause.ts";
import type { EndpointSource } from "../executor/port.ts";

const retryDelayMs: Millis = 1000;

export interface EndpointFeedOptions {
  readonly map: EndpointMap;
  readonly clock: Clock;
  readonly log: Logger;
  /** The map is another. `hasEngines`: Docker's engines carry the networks, too. */
  readonly changed: (news: { readonly hasEngines: boolean }) => void;
  /** This manager tells nobody of networks, as those of Docker's. */
  readonly unserved: () => void;
}

/** Keeps a node's map to what its manager tells. What is known goes on to count while there is no manager. */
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
    while (!signal.aborted) {
      map.forgetParts();
      try {
        for await (const message of source.followEndpoints({ index: map.index }, signal)) {
          if (signal.aborted) return;
          if (map.take(message)) changed(message);
        }
      } catch (error) {
        if (signal.aborted) return;
        if (error instanceof Error && "code" in error && error.code === "unimplemented") {
          unserved();
          return;
        }
        const reason = error instanceof Error ? error.message : String(error);
        log.info("this node's networks are not told of; asking again", { reason });
      }
      await pause(clock, retryDelayMs, signal);
    }
  }
}
