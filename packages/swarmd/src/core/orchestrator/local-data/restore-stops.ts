// Replaces the tasks that use a copy which a restore holds. The scheduler keeps the replacements waiting.
import type { Task } from "@swarmkit/proto/types";
import { compareTaskStates, isWanted } from "@swarmkit/spec";
import type { Millis } from "../../lib/time.ts";
import { RestoreHolds } from "../../local-data/restore-holds.ts";
import { withMoveMarker } from "../../model/task-markers.ts";
import type { Batch, ReadView, StoreEvent, WriteTransaction } from "../../store/types.ts";
import { findInstanceTasks, instanceOf } from "../instance.ts";
import type { RestartSupervisor } from "../restart/restart-supervisor.ts";
import { isDone, isNodeLost, mayRun } from "../task-health.ts";
import { mustWrite, setDesiredState } from "../writes.ts";

export class RestoreStops {
  readonly #restarts: RestartSupervisor;
  readonly #holds = new RestoreHolds();
  #isDue = false;

  constructor(restarts: RestartSupervisor) {
    this.#restarts = restarts;
  }

  start(view: ReadView): void {
    this.#isDue = this.#holds.refresh(view);
  }

  observe(event: StoreEvent, view: ReadView): void {
    if (this.#holds.observe(event, view)) this.#isDue = true;
    // The scheduler may have assigned a task before it saw the hold.
    if (event.table === "task" && this.#isHeld(view, event.object)) this.#isDue = true;
  }

  run(store: Batch, now: Millis): void {
    if (!this.#isDue) return;
    this.#isDue = false;
    for (const task of store.find("task", { by: "all" }))
      if (this.#isHeld(store, task)) store.update((tx) => this.#replace(tx, task, now));
  }

  #isHeld(view: ReadView, task: Task): boolean {
    const isOnNode = compareTaskStates(task.status.state, "ASSIGNED") >= 0 && !isDone(task);
    return isOnNode && this.#holds.explainData(view, task, task.nodeId) !== undefined;
  }

  #replace(tx: WriteTransaction, task: Task, now: Millis): void {
    const service = tx.get("service", task.serviceId);
    if (service === undefined) return;
    // By restoring, the user gives up the data on a lost node, so a sticky slot no longer waits for that node.
    if (isNodeLost(tx.get("node", task.nodeId)) && mayRun(tx, task))
      mustWrite(tx.update("task", withMoveMarker(task, "abandoned")));
    if (!isWanted(task)) return;
    setDesiredState(tx, task.id, "SHUTDOWN");
    const instance = instanceOf(task, service);
    if (findInstanceTasks(tx, instance).some(isWanted)) return;
    this.#restarts.refill(tx, instance, service, now);
  }
}
