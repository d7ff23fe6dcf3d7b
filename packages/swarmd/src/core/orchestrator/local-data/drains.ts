// Follows the drained nodes, and runs a pass over each one whenever something may let its drain continue.

import type { Task } from "@swarmkit/proto/types";
import { isUpdatePaused, isWanted } from "@swarmkit/spec";
import { findVersionFor } from "@swarmkit/spec/in-force";
import { drainRecords, isIncoming, moveMarkerOf } from "@swarmkit/spec/local-data";
import { holderKinds } from "@swarmkit/spec/local-data-operations";
import { copyRecords } from "@swarmkit/spec/records";
import { DeadlineQueue } from "../../lib/deadline-queue.ts";
import type { Millis } from "../../lib/time.ts";
import { listRecords, removeRecord } from "../../records/records.ts";
import type { Batch, ReadView, StoreEvent } from "../../store/types.ts";
import { listSharerIds } from "../budget.ts";
import { isTaskDirtyIn } from "../dirty-slots.ts";
import type { RestartSupervisor } from "../restart/restart-supervisor.ts";
import { isServing } from "../task-health.ts";
import { isPlaced } from "../update/task-places.ts";
import { setDesiredState } from "../writes.ts";
import { drainNode } from "./drain-node.ts";

export class Drains {
  readonly #restarts: RestartSupervisor;
  /** For each drained node, the services that its drain is waiting for. */
  readonly #awaited = new Map<string, ReadonlySet<string>>();
  /** Nodes whose drain has ended. They may have been drained again since, which starts a new deadline. */
  readonly #ended = new Set<string>();
  /** The drained nodes with a cluster member that no other host can take. */
  readonly #awaitingHost = new Set<string>();
  readonly #deadlines = new DeadlineQueue();

  constructor(restarts: RestartSupervisor) {
    this.#restarts = restarts;
  }

  start(view: ReadView, now: Millis): void {
    for (const nodeId of listRecords(view, drainRecords).keys()) {
      if (view.get("node", nodeId)?.spec.availability !== "DRAIN") this.#ended.add(nodeId);
    }
    for (const { id, spec } of view.find("node", { by: "all" })) {
      if (spec.availability === "DRAIN") this.#deadlines.set(id, now);
    }
  }

  observe(event: StoreEvent, now: Millis): void {
    if (event.table === "node") {
      const { id, spec } = event.object;
      if (event.kind !== "remove" && spec.availability === "DRAIN") this.#deadlines.set(id, now);
      else if (this.#awaited.delete(id)) this.#ended.add(id);
      for (const nodeId of this.#awaitingHost) this.#deadlines.set(nodeId, now);
    }
    if (this.#awaited.size === 0) return;
    for (const [nodeId, serviceIds] of this.#awaited) {
      if (concerns(event, nodeId, serviceIds)) this.#deadlines.set(nodeId, now);
    }
  }

  run(store: Batch, now: Millis): void {
    for (const nodeId of this.#ended) endDrain(store, nodeId);
    this.#ended.clear();
    for (const nodeId of this.#deadlines.takeDue(now)) {
      const node = store.get("node", nodeId);
      this.#awaitingHost.delete(nodeId);
      if (node?.spec.availability !== "DRAIN") continue;
      const { awaitsHost, serviceIds, until } = drainNode({
        store,
        restarts: this.#restarts,
        node,
        now,
      });
      this.#awaited.set(nodeId, new Set(listSharerIds(store, serviceIds)));
      if (awaitsHost) this.#awaitingHost.add(nodeId);
      if (until !== undefined) this.#deadlines.set(nodeId, until);
    }
  }

  nextDeadline(): Millis | undefined {
    return this.#deadlines.next();
  }
}

function concerns(event: StoreEvent, nodeId: string, serviceIds: ReadonlySet<string>): boolean {
  if (event.table === "node")
    return event.kind === "update" && event.old.status.state !== event.object.status.state;
  if (event.table === "service") return serviceIds.has(event.object.id);
  if (event.table === "resource")
    return [copyRecords, ...holderKinds].some(({ kind }) => kind === event.object.kind);
  if (event.table !== "task") return false;
  return event.object.nodeId === nodeId || serviceIds.has(event.object.serviceId);
}

/** An update takes over the replacement of such a task, and would not create another one. */
function isOutdated(view: ReadView, task: Task): boolean {
  const service = view.get("service", task.serviceId);
  if (service === undefined || isUpdatePaused(service)) return false;
  return isTaskDirtyIn(view, findVersionFor(view, service, task), task);
}

/** Withdraws the replacements that have not found a node, since the tasks that they would replace can stay. */
function endDrain(store: Batch, nodeId: string): void {
  store.update((transaction) => removeRecord(transaction, drainRecords, nodeId));
  for (const task of store.find("task", { by: "node", nodeId })) {
    if (task.slot === 0 || !isServing(store, task)) continue;
    if (isOutdated(store, task)) continue;
    const { serviceId, slot } = task;
    for (const other of store.find("task", { by: "slot", serviceId, slot }).filter(isWanted)) {
      const isWaiting = isIncoming(other) && !isPlaced(other);
      if (!isWaiting || moveMarkerOf(other) !== "start-first") continue;
      store.update((transaction) => setDesiredState(transaction, other.id, "REMOVE"));
    }
  }
}
