// Receives the proxy's configuration from the node's manager. The last one stays in effect while there is no manager.
import type { GatewayCertificate, GatewayMessage } from "@swarmkit/proto/types";
import { abortReason } from "../../../base/abort-reason.ts";
import type { Clock } from "../../../base/clock.ts";
import { followStream } from "../../../base/follow-stream.ts";
import type { Logger } from "../../../base/log.ts";
import type { EndpointSource } from "../../executor/port.ts";

export interface GatewaySubscriptionOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly changed: () => void;
}

export class GatewaySubscription {
  readonly #options: GatewaySubscriptionOptions;
  #source: EndpointSource | undefined;
  #following = new AbortController();
  /** The latest configuration, with all of its certificates. */
  current: GatewayMessage | undefined;

  constructor(options: GatewaySubscriptionOptions) {
    this.#options = options;
  }

  /** Pass undefined to stop. */
  follow(source: EndpointSource | undefined): void {
    if (source === this.#source) return;
    this.#following.abort(abortReason);
    this.#following = new AbortController();
    this.#source = source;
    if (source !== undefined) void this.#run(source, this.#following.signal);
  }

  async #run(source: EndpointSource, signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#options;
    let received: readonly GatewayCertificate[] = [];
    await followStream({
      clock,
      signal,
      open: () => {
        received = [];
        return source.followGateway({ index: this.current?.index ?? 0 }, signal);
      },
      receive: (message) => {
        const wanted = new Set(message.fingerprints);
        received = [...received, ...message.certificates].filter(({ fingerprint }) =>
          wanted.has(fingerprint),
        );
        if (received.length < wanted.size) return;
        this.current = { ...message, certificates: received };
        this.#options.changed();
      },
      failed: (error) =>
        log.debug("the manager's gateway stream failed; reconnecting", { reason: String(error) }),
    });
  }
}
