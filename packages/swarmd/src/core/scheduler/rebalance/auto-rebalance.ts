// Starts the rebalance of the services that ask for it, once a node has been available for long enough.
import type { Node, Service } from "@swarmkit/proto/types";
import { judgeFitness } from "@swarmkit/spec/fitness";
import { autoRebalancePolicy } from "@swarmkit/spec/placement";
import { readPolicy } from "@swarmkit/spec/policies";
import { earliest, type Millis } from "../../lib/time.ts";
import type { Batch, ReadView, StoreEvent } from "../../store/types.ts";
import { findRebalanceObstacle, startRebalance } from "./rebalances.ts";

/** A node that keeps failing must not attract tasks each time it returns. */
const settlingMs: Millis = 5 * 60_000;

/** The least time between two attempts. */
const pauseMs: Millis = 60_000;

export class AutoRebalance {
  readonly #serviceIds = new Set<string>();
  /** When each node that has become available under this leader will have settled. */
  readonly #settling = new Map<string, Millis>();
  /** A new leader does not know how long the nodes have been available. */
  #notBefore: Millis = 0;
  #dueAt: Millis | undefined;

  start(view: ReadView, now: Millis): void {
    this.#notBefore = now + settlingMs;
    for (const service of view.find("service", { by: "all" })) this.#putService(service, now);
  }

  observe(event: StoreEvent, now: Millis): void {
    if (event.table === "service") {
      if (event.kind === "remove") this.#serviceIds.delete(event.object.id);
      else this.#putService(event.object, now);
    } else if (event.table === "node") {
      const wasAvailable = event.kind === "update" && isAvailable(event.old);
      if (event.kind === "remove" || !isAvailable(event.object))
        this.#settling.delete(event.object.id);
      else if (!wasAvailable) {
        this.#settling.set(event.object.id, now + settlingMs);
        this.#dueAt ??= now + settlingMs;
      }
    }
  }

  isSettled(nodeId: string): boolean {
    return !this.#settling.has(nodeId);
  }

  tick(store: Batch, now: Millis): void {
    if ((this.nextDeadline() ?? Number.POSITIVE_INFINITY) > now) return;
    for (const [id, at] of this.#settling) if (at <= now) this.#settling.delete(id);
    // Nodes that join together are served together, a minute later at most.
    const next = earliest(this.#settling.values());
    this.#dueAt = next === undefined ? undefined : Math.max(next, now + pauseMs);
    for (const id of this.#serviceIds) {
      const service = store.get("service", id);
      if (service === undefined || findRebalanceObstacle(service, store) !== undefined) continue;
      store.update((transaction) => startRebalance(transaction, service, true));
    }
  }

  nextDeadline(): Millis | undefined {
    if (this.#serviceIds.size === 0 || this.#dueAt === undefined) return undefined;
    return Math.max(this.#dueAt, this.#notBefore);
  }

  /** Tries again when a service gets the policy, and when its update has ended. */
  #putService(service: Service, now: Millis): void {
    const isReady =
      readPolicy(autoRebalancePolicy, service.spec) && findRebalanceObstacle(service) === undefined;
    if (!isReady) this.#serviceIds.delete(service.id);
    else if (!this.#serviceIds.has(service.id)) {
      this.#serviceIds.add(service.id);
      this.#dueAt = Math.max(this.#dueAt ?? 0, now + pauseMs);
    }
  }
}

function isAvailable(node: Node): boolean {
  return judgeFitness(node).placement === "open" && node.spec.availability === "ACTIVE";
}
