// Decides when the leader needs the usage of autoscaled services, and evaluates them once the host has fetched it.
// Reads services, tasks and holds. Writes `spec.replicated`, which the Control API then leaves alone, and the
// autoscale records.

import type { Service } from "@swarmkit/proto/types";
import { autoscaleOf, autoscaleRecords } from "@swarmkit/spec/autoscale";
import type { Millis } from "../lib/time.ts";
import { inForce } from "../store/in-force.ts";
import { listRecords, removeRecord } from "../store/records.ts";
import type { Batch, Commit, ReadView } from "../store/types.ts";
import { evaluate, type Trackers } from "./evaluate.ts";
import { toUsage, type UsageResult } from "./observe.ts";
import { evaluationIntervalMs, Stabilizer } from "./stabilizer.ts";
import { StallDetector } from "./stall-detector.ts";

export interface AutoscalerStore {
  /** Returns the committed state. */
  view(): ReadView;
  /** Does nothing if this manager is not the leader. */
  batch(run: (batch: Batch) => void): void;
}

/** Asks the host for the usage of these services' tasks. The host must answer with `finish`, even after a failure. */
export interface UsageQuery {
  readonly serviceIds: readonly string[];
}

export class Autoscaler {
  readonly #store: AutoscalerStore;
  /** By the ID of each autoscaled service. */
  readonly #trackers = new Map<string, Trackers>();
  #isLeading = false;
  #dueAt: Millis = 0;
  #query: UsageQuery | undefined;

  constructor(store: AutoscalerStore) {
    this.#store = store;
  }

  /** Called when this manager becomes the leader. */
  start(now: Millis): void {
    this.#isLeading = true;
    const view = this.#store.view();
    for (const service of view.find("service", { by: "all" })) {
      if (this.#isAutoscaled(service)) this.#track(service.id, now);
    }
    for (const id of listRecords(view, autoscaleRecords).keys()) {
      if (!this.#trackers.has(id)) this.#forget(id);
    }
  }

  stop(): void {
    this.#isLeading = false;
    this.#trackers.clear();
    this.#query = undefined;
  }

  handle({ events }: Commit, now: Millis): void {
    if (!this.#isLeading) return;
    for (const { kind, object, table } of events) {
      if (table !== "service") continue;
      if (kind !== "remove" && this.#isAutoscaled(object)) this.#track(object.id, now);
      else if (this.#trackers.has(object.id)) this.#forget(object.id);
    }
  }

  /** Undefined while no service autoscales, and while a query is pending. */
  nextDeadline(): Millis | undefined {
    return this.#trackers.size > 0 && this.#query === undefined ? this.#dueAt : undefined;
  }

  /** Called at the deadline. */
  tick(now: Millis): UsageQuery {
    this.#dueAt = now + evaluationIntervalMs;
    this.#query = { serviceIds: [...this.#trackers.keys()] };
    return this.#query;
  }

  /** Ignores the answer to a query from an earlier leadership term, and one that is too late to be current. */
  finish(query: UsageQuery, result: UsageResult, now: Millis): void {
    if (query !== this.#query) return;
    this.#query = undefined;
    if (now > this.#dueAt) return;
    const usage = toUsage(result);
    this.#store.batch((batch) => {
      for (const id of query.serviceIds) {
        const trackers = this.#trackers.get(id);
        if (trackers !== undefined)
          batch.update((tx) => evaluate(tx, id, { ...trackers, usage, now }));
      }
    });
  }

  #isAutoscaled(service: Service): boolean {
    return autoscaleOf(inForce(this.#store.view(), service).spec) !== undefined;
  }

  #track(id: string, now: Millis): void {
    // The first interval also gives the nodes time to connect to a new leader.
    if (this.#trackers.size === 0) this.#dueAt = now + evaluationIntervalMs;
    if (!this.#trackers.has(id))
      this.#trackers.set(id, { stabilizer: new Stabilizer(), stallDetector: new StallDetector() });
  }

  #forget(id: string): void {
    this.#trackers.delete(id);
    this.#store.batch((batch) => batch.update((tx) => removeRecord(tx, autoscaleRecords, id)));
  }
}
