import type { Logger } from "../../base/log.ts";
import type { EndpointSource } from "../executor/port.ts";

/** Reports to the manager the tasks that this node has stopped routing to, and waits for the other nodes' reports. */
export class DrainReports {
  readonly #log: Logger;
  #source: EndpointSource | undefined;
  /** The tasks that have been reported to the current manager. */
  #told = new Set<string>();

  constructor(log: Logger) {
    this.#log = log;
  }

  /** Switches to a manager. A new manager may not have the earlier reports. */
  follow(source: EndpointSource): void {
    if (source === this.#source) return;
    this.#source = source;
    this.#told.clear();
  }

  stop(): void {
    this.#source = undefined;
  }

  /** Reports the draining tasks. Call this once the kernel no longer routes to them. */
  tell(taskIds: readonly string[]): void {
    const news = taskIds.filter((id) => !this.#told.has(id));
    const told = new Set(taskIds);
    this.#told = told;
    if (news.length === 0) return;
    this.#source?.reportDrained({ taskIds: news }).catch((error: unknown) => {
      // Retry in the next round. Without a report, these tasks stop after the drain timeout.
      for (const id of news) told.delete(id);
      this.#log.debug("cannot report drained tasks to the manager", { reason: String(error) });
    });
  }

  /** Resolves when no node routes new connections to the task. Rejects if that cannot be confirmed. */
  async wait(taskId: string): Promise<void> {
    if (this.#source === undefined) throw new Error("not connected to a manager");
    await this.#source.awaitDrained({ taskId });
  }
}
