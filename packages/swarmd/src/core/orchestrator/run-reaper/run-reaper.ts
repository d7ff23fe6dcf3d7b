// Removes services created by `docker run --rm` once their task has finished. Reads services and tasks.
import { isTerminal } from "@swarmkit/spec";
import { isOneOff } from "@swarmkit/spec/records";
import type { Millis } from "../../lib/time.ts";
import { goesWithItsTask } from "../../model/run-labels.ts";
import type { Component } from "../../store/component.ts";
import type { Batch, Commit, ReadView } from "../../store/types.ts";
import { mustWrite } from "../writes.ts";

/** Time allowed for clients to read the container's output, which is deleted with the container. */
export const readingTimeMs: Millis = 10_000;

export class RunReaper implements Component {
  readonly name = "run-reaper";
  /** When to remove each service, by service ID. */
  readonly #deadlines = new Map<string, Millis>();

  start(store: Batch, now: Millis): void {
    for (const { id } of store.find("service", { by: "all" })) this.#look(id, store, now);
  }

  handle(commit: Commit, store: Batch, now: Millis): void {
    for (const { table, object } of commit.events) {
      if (table === "task") this.#look(object.serviceId, store, now);
    }
  }

  tick(store: Batch, now: Millis): void {
    for (const [id, deadline] of this.#deadlines) {
      if (deadline > now) continue;
      this.#deadlines.delete(id);
      // The container may have been started again.
      if (!hasRun(id, store)) continue;
      store.update((transaction) => {
        if (hasRun(id, transaction)) mustWrite(transaction.remove("service", id));
      });
    }
  }

  nextDeadline(): Millis | undefined {
    return this.#deadlines.size === 0 ? undefined : Math.min(...this.#deadlines.values());
  }

  #look(serviceId: string, store: ReadView, now: Millis): void {
    if (!hasRun(serviceId, store)) this.#deadlines.delete(serviceId);
    else if (!this.#deadlines.has(serviceId)) this.#deadlines.set(serviceId, now + readingTimeMs);
  }
}

function hasRun(serviceId: string, view: ReadView): boolean {
  const service = view.get("service", serviceId);
  if (service === undefined || !goesWithItsTask(service.spec)) return false;
  // The client of a one-off task may still be reading its output, and holds a lease.
  if (isOneOff(service.spec)) return false;
  const tasks = view.find("task", { by: "service", serviceId });
  return tasks.length > 0 && tasks.every(({ status }) => isTerminal(status.state));
}
