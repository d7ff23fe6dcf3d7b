// Removes a one-off job, and its lease, when its client has stopped renewing the lease. Reads only leases.
import { leaseRecords, oneOffLeaseMs } from "@swarmkit/spec/records";
import { DeadlineQueue } from "../../lib/deadline-queue.ts";
import type { Millis } from "../../lib/time.ts";
import { removeOneOff } from "../../records/leases.ts";
import { changedKey, listRecords } from "../../records/records.ts";
import type { Component } from "../../store/component.ts";
import type { Batch, Commit, StoreEvent } from "../../store/types.ts";

export class LeaseReaper implements Component {
  readonly name = "lease-reaper";
  readonly #deadlines = new DeadlineQueue();

  concerns(event: StoreEvent): boolean {
    return changedKey(event, leaseRecords) !== undefined;
  }

  /** Every lease starts again, because no client could renew one during the election. */
  start(store: Batch, now: Millis): void {
    for (const id of listRecords(store, leaseRecords).keys())
      this.#deadlines.set(id, now + oneOffLeaseMs);
  }

  handle({ events }: Commit, _store: Batch, now: Millis): void {
    for (const event of events) {
      const id = changedKey(event, leaseRecords);
      // Removing the lease alone must not leave the job behind.
      if (id !== undefined)
        this.#deadlines.set(id, event.kind === "remove" ? now : now + oneOffLeaseMs);
    }
  }

  tick(store: Batch, now: Millis): void {
    for (const id of this.#deadlines.takeDue(now)) store.update((tx) => removeOneOff(tx, id));
  }

  nextDeadline(): Millis | undefined {
    return this.#deadlines.next();
  }
}
