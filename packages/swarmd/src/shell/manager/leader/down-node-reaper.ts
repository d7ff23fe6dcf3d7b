// Removes workers that have been down for longer than the swarm's policy allows.
import { readPolicy, removeDownNodesPolicy } from "@swarmkit/spec/policies";
import type { ControlContext } from "../../../core/control/context.ts";
import { findDownNodes } from "../../../core/control/down-nodes.ts";
import { removeNode } from "../../../core/control/node-removal.ts";
import { refuse } from "../../../core/lib/outcome.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { findCluster } from "../../../core/store/find-cluster.ts";
import type { Commit } from "../../../core/store/types.ts";
import type { Clock } from "../../base/clock.ts";
import { DeadlineTimer } from "../../base/deadline-timer.ts";
import type { Logger } from "../../base/log.ts";
import type { StoreClient } from "../store/store-client.ts";

/** A new leader first gives the nodes time to reconnect: they may be up again after an outage of all managers. */
const checkIntervalMs: Millis = 30_000;

export interface DownNodeReaperOptions {
  readonly store: Pick<StoreClient, "view" | "write">;
  readonly context: () => ControlContext;
  readonly clock: Clock;
  readonly log: Logger;
}

export class DownNodeReaper {
  readonly #options: DownNodeReaperOptions;
  readonly #timer: DeadlineTimer;
  #checkAt: Millis | undefined;

  constructor(options: DownNodeReaperOptions) {
    this.#options = options;
    this.#timer = new DeadlineTimer(options.clock, {
      nextDeadline: () => this.#checkAt,
      tick: () => this.#check(),
    });
  }

  start(): void {
    const { clock, store } = this.#options;
    const cluster = findCluster(store.view());
    const isOn = cluster && Number.isFinite(readPolicy(removeDownNodesPolicy, cluster.spec));
    this.#checkAt = isOn ? (this.#checkAt ?? clock.now() + checkIntervalMs) : undefined;
    this.#timer.arm();
  }

  handle({ events }: Commit): void {
    if (events.some(({ table }) => table === "cluster")) this.start();
  }

  stop(): void {
    this.#checkAt = undefined;
    this.#timer.cancel();
  }

  #check(): void {
    const { clock, store } = this.#options;
    for (const { id } of findDownNodes(store.view(), clock.now())) void this.#remove(id);
    this.#checkAt = undefined;
    this.start();
  }

  async #remove(nodeId: string): Promise<void> {
    const { context, log, store } = this.#options;
    const outcome = await store.write((transaction) => {
      const current = context();
      const isDue = findDownNodes(transaction, current.now).some(({ id }) => id === nodeId);
      return isDue
        ? removeNode({ nodeId, force: false }, transaction, current)
        : refuse("aborted", "the node has come back");
    });
    if (outcome.ok) log.info("removed a node that has been down for too long", { nodeId });
  }
}
