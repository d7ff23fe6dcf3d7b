// Decides when the leader needs the usage of autoscaled services, and evaluates them once the host has fetched it.
// Reads services, tasks and holds. Writes `spec.replicated`, which the Control API then leaves alone, and the
// autoscale records.

import type { Service } from "@swarmkit/proto/types";
import { autoscaleOf, autoscaleRecords } from "@swarmkit/spec/autoscale";
import { inForce } from "@swarmkit/spec/in-force";
import type { Millis } from "../lib/time.ts";
import { listRecords, removeRecord } from "../records/records.ts";
import type { JobPlanner, JobWorld } from "../store/job-planner.ts";
import type { Batch, Commit, ReadView, StoreEvent } from "../store/types.ts";
import { evaluate, type Trackers } from "./evaluate.ts";
import { toUsage, type UsageResult } from "./observe.ts";
import { evaluationIntervalMs, Stabilizer } from "./stabilizer.ts";
import { StallDetector } from "./stall-detector.ts";

/** Asks the host for the usage of these services' tasks. */
export interface UsageQuery {
  readonly serviceIds: readonly string[];
}

export class Autoscaler implements JobPlanner<UsageQuery, UsageResult> {
  /** By the ID of each autoscaled service. */
  readonly #trackers = new Map<string, Trackers>();
  #dueAt: Millis = 0;
  #isQuerying = false;

  concerns({ table }: StoreEvent): boolean {
    return table === "service";
  }

  start({ committed, now, store }: JobWorld): readonly UsageQuery[] {
    for (const service of committed.find("service", { by: "all" })) {
      if (isAutoscaled(committed, service)) this.#track(service.id, now);
    }
    for (const id of listRecords(committed, autoscaleRecords).keys()) {
      if (!this.#trackers.has(id)) this.#forget(id, store);
    }
    return [];
  }

  handle({ events }: Commit, { committed, now, store }: JobWorld): readonly UsageQuery[] {
    for (const { kind, object, table } of events) {
      if (table !== "service") continue;
      if (kind !== "remove" && isAutoscaled(committed, object)) this.#track(object.id, now);
      else if (this.#trackers.has(object.id)) this.#forget(object.id, store);
    }
    return [];
  }

  /** Undefined while no service autoscales, and while a query is pending. */
  nextDeadline(): Millis | undefined {
    return this.#trackers.size > 0 && !this.#isQuerying ? this.#dueAt : undefined;
  }

  tick({ now }: JobWorld): readonly UsageQuery[] {
    this.#dueAt = now + evaluationIntervalMs;
    this.#isQuerying = true;
    return [{ serviceIds: [...this.#trackers.keys()] }];
  }

  /** Ignores an answer that is too late to be current. */
  finished(
    query: UsageQuery,
    result: UsageResult,
    { now, store }: JobWorld,
  ): readonly UsageQuery[] {
    this.#isQuerying = false;
    if (now > this.#dueAt) return [];
    const usage = toUsage(result);
    for (const id of query.serviceIds) {
      const trackers = this.#trackers.get(id);
      if (trackers !== undefined)
        store.update((tx) => evaluate(tx, id, { ...trackers, usage, now }));
    }
    return [];
  }

  #track(id: string, now: Millis): void {
    // The first interval also gives the nodes time to connect to a new leader.
    if (this.#trackers.size === 0) this.#dueAt = now + evaluationIntervalMs;
    if (!this.#trackers.has(id))
      this.#trackers.set(id, { stabilizer: new Stabilizer(), stallDetector: new StallDetector() });
  }

  #forget(id: string, store: Batch): void {
    this.#trackers.delete(id);
    store.update((tx) => removeRecord(tx, autoscaleRecords, id));
  }
}

function isAutoscaled(view: ReadView, service: Service): boolean {
  return autoscaleOf(inForce(view, service).spec) !== undefined;
}
