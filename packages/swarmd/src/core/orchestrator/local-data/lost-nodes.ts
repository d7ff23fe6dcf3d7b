// Replaces the tasks of a node that is down once their service's `replace-after` period has passed. Tasks without
// such a period are replaced immediately, by the ordinary restart path.
import type { Node } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { DeadlineQueue } from "../../lib/deadline-queue.ts";
import type { Millis } from "../../lib/time.ts";
import { downSince } from "../../model/down-since.ts";
import { changesReplaceAfter } from "../../records/slot-data.ts";
import { replaceAfterMsOf } from "../../records/task-liveness.ts";
import type { Batch, ReadView, StoreEvent } from "../../store/types.ts";
import type { RestartSupervisor } from "../restart/restart-supervisor.ts";
import { isDone } from "../task-health.ts";

export class LostNodes {
  readonly #restarts: RestartSupervisor;
  /** When to check each node next. */
  readonly #deadlines = new DeadlineQueue();

  constructor(restarts: RestartSupervisor) {
    this.#restarts = restarts;
  }

  start(view: ReadView, now: Millis): void {
    for (const { id, status } of view.find("node", { by: "all" })) {
      if (status.state === "DOWN") this.#deadlines.set(id, now);
    }
  }

  observe(event: StoreEvent, view: ReadView, now: Millis): void {
    if (event.table === "node" && event.object.status.state === "DOWN") {
      this.#deadlines.set(event.object.id, now);
    } else if (changesReplaceAfter(event)) this.start(view, now);
  }

  run(store: Batch, now: Millis): void {
    for (const nodeId of this.#deadlines.takeDue(now)) {
      const node = store.get("node", nodeId);
      if (node?.status.state === "DOWN") this.#replaceOverdue(store, node, now);
    }
  }

  nextDeadline(): Millis | undefined {
    return this.#deadlines.next();
  }

  #replaceOverdue(store: Batch, node: Node, now: Millis): void {
    let nextAt = Number.POSITIVE_INFINITY;
    for (const task of store.find("task", { by: "node", nodeId: node.id }).filter(isWanted)) {
      const service = store.get("service", task.serviceId);
      if (service === undefined || service.spec.global !== undefined || isDone(task)) continue;
      const dueAt = Math.min(now, downSince(node)) + replaceAfterMsOf(store, task);
      if (dueAt > now) nextAt = Math.min(nextAt, dueAt);
      else store.update((transaction) => this.#restarts.restart(transaction, task, service, now));
    }
    if (Number.isFinite(nextAt)) this.#deadlines.set(node.id, nextAt);
  }
}
