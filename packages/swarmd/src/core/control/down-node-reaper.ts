// Removes workers that have been down for longer than the swarm's policy allows, as `node rm` would.
import { readPolicy, removeDownNodesPolicy } from "@swarmkit/spec/policies";
import { findCluster } from "@swarmkit/spec/swarm-state";
import type { Millis } from "../lib/time.ts";
import type { Component } from "../store/component.ts";
import type { Batch, Commit, StoreEvent } from "../store/types.ts";
import type { ControlContext } from "./context.ts";
import { findDownNodes } from "./down-nodes.ts";
import { removeNode } from "./node-removal.ts";

/** A new leader first gives the nodes time to reconnect: they may be up again after an outage of all managers. */
const checkIntervalMs: Millis = 30_000;

export interface DownNodeReaperOptions extends Pick<ControlContext, "findCertificateExpiry"> {
  /** Called when a removal has been proposed. */
  readonly downNodeRemoved?: (nodeId: string) => void;
}

export class DownNodeReaper implements Component {
  readonly name = "down-node-reaper";
  readonly #options: DownNodeReaperOptions;
  #checkAt: Millis | undefined;

  constructor(options: DownNodeReaperOptions) {
    this.#options = options;
  }

  concerns({ table }: StoreEvent): boolean {
    return table === "cluster";
  }

  start(store: Batch, now: Millis): void {
    const cluster = findCluster(store);
    const isOn = cluster && Number.isFinite(readPolicy(removeDownNodesPolicy, cluster.spec));
    this.#checkAt = isOn ? (this.#checkAt ?? now + checkIntervalMs) : undefined;
  }

  handle(_commit: Commit, store: Batch, now: Millis): void {
    this.start(store, now);
  }

  tick(store: Batch, now: Millis): void {
    const { downNodeRemoved, findCertificateExpiry } = this.#options;
    // The Raft members matter only for removing a manager.
    const context = { now, findCertificateExpiry, members: [] };
    for (const { id: nodeId } of findDownNodes(store, now)) {
      store.update((transaction) => removeNode({ nodeId, force: false }, transaction, context));
      if (store.get("node", nodeId) === undefined) downNodeRemoved?.(nodeId);
    }
    this.#checkAt = undefined;
    this.start(store, now);
  }

  nextDeadline(): Millis | undefined {
    return this.#checkAt;
  }
}
