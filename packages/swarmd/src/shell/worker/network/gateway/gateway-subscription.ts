// Receives the proxy's configuration from the node's manager. The last one stays in effect while there is no manager.
import type { GatewayCertificate, GatewayMessage } from "@swarmkit/proto/types";
import type { Millis } from "../../../../core/lib/time.ts";
import { abortReason } from "../../../base/abort-reason.ts";
import type { Clock } from "../../../base/clock.ts";
import type { Logger } from "../../../base/log.ts";
import { pause } from "../../../base/pause.ts";
import type { EndpointSource } from "../../executor/port.ts";

const retryDelayMs: Millis = 1000;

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
    while (!signal.aborted) {
      try {
        await this.#read(source, signal);
      } catch (error) {
        if (signal.aborted) return;
        log.debug("the manager's gateway stream failed; reconnecting", { reason: String(error) });
      }
      await pause(clock, retryDelayMs, signal);
    }
  }

  async #read(source: EndpointSource, signal: AbortSignal): Promise<void> {
    let received: readonly GatewayCertificate[] = [];
    for await (const message of source.followGateway({ index: this.current?.index ?? 0 }, signal)) {
      if (signal.aborted) return;
      const wanted = new Set(message.fingerprints);
      received = [...received, ...message.certificates].filter(({ fingerprint }) =>
        wanted.has(fingerprint),
      );
      if (received.length < wanted.size) continue;
      this.current = { ...message, certificates: received };
      this.#options.changed();
    }
  }
}
