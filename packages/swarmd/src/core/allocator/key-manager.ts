// Rotates the network encryption keys. Reads and writes Cluster.networkBootstrapKeys and their Lamport clock.
import type { Cluster } from "@swarmkit/proto/types";
import { findCluster } from "@swarmkit/spec/swarm-state";
import type { Millis } from "../lib/time.ts";
import { fillNetworkKeys, rotateNetworkKeys } from "../model/networks/network-keys.ts";
import type { Component } from "../store/component.ts";
import type { Batch } from "../store/types.ts";

/** Interval between key rotations, as in SwarmKit. */
export const keyRotationMs: Millis = 12 * 3_600_000;

/**
 * Rotates keys at fixed times of day. SwarmKit restarts its timer with each new leader, so a swarm whose leader changes
 * often never rotates its keys.
 */
export class KeyManager implements Component {
  readonly name = "key-manager";
  readonly #randomBytes: (length: number) => Uint8Array;
  #rotateAt: Millis | undefined;

  constructor(options: { readonly randomBytes: (length: number) => Uint8Array }) {
    this.#randomBytes = options.randomBytes;
  }

  start(store: Batch, now: Millis): void {
    this.#rotateAt = nextRotation(now);
    this.#write(store, (cluster) => fillNetworkKeys(cluster, this.#randomBytes));
  }

  handle(): void {}

  tick(store: Batch, now: Millis): void {
    if (this.#rotateAt === undefined || now < this.#rotateAt) return;
    this.#rotateAt = nextRotation(now);
    this.#write(store, (cluster) => rotateNetworkKeys(cluster, this.#randomBytes));
  }

  nextDeadline(): Millis | undefined {
    return this.#rotateAt;
  }

  #write(store: Batch, change: (cluster: Cluster) => Partial<Cluster> | undefined): void {
    const cluster = findCluster(store);
    const parts = cluster && change(cluster);
    if (cluster === undefined || parts === undefined) return;
    store.update((transaction) => {
      const current = transaction.get("cluster", cluster.id);
      if (current !== undefined) transaction.update("cluster", { ...current, ...parts });
    });
  }
}

function nextRotation(now: Millis): Millis {
  return (Math.floor(now / keyRotationMs) + 1) * keyRotationMs;
}
