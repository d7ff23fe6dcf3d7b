// Notices that a deployment's client has gone, and records the outcomes that no client waits for.

import { deploymentLeaseMs, noDeployment } from "@swarmkit/spec/deployments";
import { deploymentRecords } from "@swarmkit/spec/records";
import { DeadlineQueue } from "../lib/deadline-queue.ts";
import type { Millis } from "../lib/time.ts";
import { changedKey, findRecord, listRecords, removeRecord } from "../records/records.ts";
import type { Component } from "../store/component.ts";
import type { Batch, Commit, ReadView, StoreEvent } from "../store/types.ts";
import { recordOutcome } from "./outcomes.ts";
import { detach, endIfOverwritten } from "./reports.ts";

/** Polling costs less than following every task, because few deployments are undecided at a time. */
const judgeIntervalMs: Millis = 2000;
/** A removal stops the deployments that were still building when it started. CI systems end a job within this time. */
const removalKeptMs: Millis = 6 * 3_600_000;

export class DeploymentMonitor implements Component {
  readonly name = "deployment-monitor";
  /** By stack. */
  readonly #deadlines = new DeadlineQueue();

  concerns(event: StoreEvent): boolean {
    return changedKey(event, deploymentRecords) !== undefined;
  }

  /** Every lease starts again, because no client could renew one during the election. */
  start(store: Batch, now: Millis): void {
    for (const stack of listRecords(store, deploymentRecords).keys())
      this.#schedule(stack, store, now);
  }

  handle({ events }: Commit, store: Batch, now: Millis): void {
    for (const stack of events.flatMap((event) => changedKey(event, deploymentRecords) ?? []))
      this.#schedule(stack, store, now);
  }

  tick(store: Batch, now: Millis): void {
    for (const stack of this.#deadlines.takeDue(now)) {
      store.update((tx) => {
        const record = findRecord(tx, deploymentRecords, stack);
        if (record?.state === "running") detach(tx, stack, record);
        if (record?.state === "applied") recordOutcome(tx, stack, record, now);
        if (record?.state === "interrupted") endIfOverwritten(tx, stack, record);
        if (record?.state === "ended" && record.cause === "remove")
          removeRecord(tx, deploymentRecords, stack);
      });
      this.#schedule(stack, store, now);
    }
  }

  nextDeadline(): Millis | undefined {
    return this.#deadlines.next();
  }

  #schedule(stack: string, view: ReadView, now: Millis): void {
    const { cause, state } = findRecord(view, deploymentRecords, stack) ?? noDeployment;
    if (state === "running") this.#deadlines.set(stack, now + deploymentLeaseMs);
    else if (state !== "ended") this.#deadlines.set(stack, now + judgeIntervalMs);
    else if (cause === "remove") this.#deadlines.set(stack, now + removalKeptMs);
    else this.#deadlines.delete(stack);
  }
}
