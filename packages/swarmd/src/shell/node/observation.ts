// The optional HTTP endpoints for metrics and debugging.

import type { Logger } from "../base/log.ts";
import { idleMeter, type Meter } from "../base/metrics/meter.ts";
import type { Metrics, NodeFacts } from "../base/metrics/metrics.ts";
import { HttpListener, type HttpListenerOptions } from "../base/net/http-listener.ts";
import type { SwarmdFlags } from "../base/swarmd-flags.ts";

export class Observation {
  readonly #listeners: HttpListener[] = [];
  #metrics: Metrics | undefined;

  /** Opens the listeners that the flags enable. Rejects with a coded error. */
  async open(
    { listenDebug, listenMetrics }: Pick<SwarmdFlags, "listenDebug" | "listenMetrics">,
    log: Logger,
  ): Promise<void> {
    if (listenMetrics !== undefined) {
      const { Metrics } = await import("../base/metrics/metrics.ts");
      const metrics = new Metrics();
      this.#metrics = metrics;
      const pages = { "/metrics": () => metrics.read() };
      await this.#listen({ flag: "--listen-metrics", address: listenMetrics, pages }, log);
    }
    if (listenDebug !== undefined) {
      const { createDebugPages } = await import("../base/debug/debug-pages.ts");
      const pages = createDebugPages();
      await this.#listen({ flag: "--listen-debug", address: listenDebug, pages }, log);
    }
  }

  get meter(): Meter {
    return this.#metrics ?? idleMeter;
  }

  /** Adds the node's metrics once it has joined a swarm. */
  showNode(look: () => NodeFacts): void {
    this.#metrics?.showNode(look);
  }

  close(): void {
    for (const listener of this.#listeners) listener.close();
  }

  async #listen(options: HttpListenerOptions, log: Logger): Promise<void> {
    const listener = await HttpListener.open(options);
    this.#listeners.push(listener);
    const { address, flag } = options;
    log.info("listening for HTTP requests", { flag, host: address.host, port: listener.port });
  }
}
