// Stands in for the allocator, scheduler, dispatcher and agents. It advances tasks one state at a time, with the
// latency and failures that a test specifies.

import type { Node, Task, TaskState } from "@swarmkit/proto/types";
import { compareTaskStates, isTerminal, nodeMatches, parseConstraints } from "@swarmkit/spec";
import { DeadlineQueue } from "../core/lib/deadline-queue.ts";
import { type Millis, toTimestamp } from "../core/lib/time.ts";
import { startingMessage } from "../core/model/start-failure.ts";
import type { Batch, Commit } from "../core/store/types.ts";
import type { Participant } from "./component-harness.ts";

/** How a task behaves on its node. A test may change this while the task runs. */
export type Conduct =
  "runs" | "completes" | "fails" | "never-prepares" | "never-starts" | "never-stops";

export interface FakeWorkersOptions {
  readonly conductOf?: (task: Task) => Conduct;
  /** Returns the delay before a task's next state transition. */
  readonly latency?: () => Millis;
  /** Set when the real allocator and scheduler take part. */
  readonly leavesScheduling?: boolean;
}

export class FakeWorkers implements Participant {
  readonly #steps = new DeadlineQueue();
  readonly #latency: () => Millis;
  readonly #leavesScheduling: boolean;
  conductOf: (task: Task) => Conduct;

  constructor(options: FakeWorkersOptions = {}) {
    this.conductOf = options.conductOf ?? (() => "runs");
    this.#leavesScheduling = options.leavesScheduling ?? false;
    this.#latency = options.latency ?? (() => 0);
  }

  start(store: Batch, now: Millis): void {
    for (const task of store.find("task", { by: "all" })) this.#steps.set(task.id, now);
    this.tick(store, now);
  }

  handle(commit: Commit, store: Batch, now: Millis): void {
    for (const event of commit.events) {
      if (event.table === "task") this.#plan(event.object.id, now);
      // When a node comes up, resume its tasks and retry the unscheduled ones.
      if (event.table !== "node") continue;
      for (const task of store.find("task", { by: "node", nodeId: event.object.id })) {
        this.#plan(task.id, now);
      }
      for (const task of store.find("task", { by: "task-state", state: "NEW" })) {
        this.#plan(task.id, now);
      }
    }
    this.tick(store, now);
  }

  tick(store: Batch, now: Millis): void {
    for (const taskId of this.#steps.takeDue(now)) this.#step(taskId, store, now);
  }

  nextDeadline(): Millis | undefined {
    return this.#steps.next();
  }

  #plan(taskId: string, now: Millis): void {
    if (this.#steps.get(taskId) === undefined) this.#steps.set(taskId, now + this.#latency());
  }

  #step(taskId: string, store: Batch, now: Millis): void {
    store.update((transaction) => {
      const task = transaction.get("task", taskId);
      if (task === undefined || isTerminal(task.status.state)) return;
      if (this.#leavesScheduling && compareTaskStates(task.status.state, "ASSIGNED") < 0) return;
      if (task.nodeId === "") {
        const node = choosePlace(store, task);
        if (node === undefined) return;
        transaction.update("task", { ...withState(task, "ASSIGNED", now), nodeId: node.id });
        return;
      }
      if (store.get("node", task.nodeId)?.status.state !== "READY") return;
      const state = nextState(task, this.conductOf(task));
      if (state === undefined) return;
      const next = withState(task, state, now);
      const isStartFailure = state === "FAILED" && task.status.state !== "RUNNING";
      const status = isStartFailure ? { ...next.status, message: startingMessage } : next.status;
      transaction.update("task", { ...next, status });
    });
  }
}

/** Returns the task as it would be after its agent reported `state`. */
export function withState(task: Task, state: TaskState, now: Millis): Task {
  const timestamp = toTimestamp(now);
  return { ...task, status: { ...task.status, state, timestamp, appliedAt: timestamp } };
}

function nextState(task: Task, conduct: Conduct): TaskState | undefined {
  const { state } = task.status;
  if (compareTaskStates(task.desiredState, "COMPLETE") > 0) {
    return conduct === "never-stops" ? undefined : "SHUTDOWN";
  }
  if (state === "NEW") return "ASSIGNED";
  if (state === "ASSIGNED") return conduct === "never-prepares" ? undefined : "READY";
  if (state === "RUNNING") {
    if (conduct === "completes") return "COMPLETE";
    return conduct === "fails" ? "FAILED" : undefined;
  }
  if (task.desiredState === "READY" || conduct === "never-starts") return undefined;
  return conduct === "fails" ? "FAILED" : "RUNNING";
}

/** Returns the eligible node with the fewest active tasks. */
function choosePlace(store: Batch, task: Task): Node | undefined {
  if (compareTaskStates(task.desiredState, "COMPLETE") > 0) return undefined;
  const parsed = parseConstraints(task.spec.placement?.constraints ?? []);
  const load = (node: Node): number =>
    store
      .find("task", { by: "node", nodeId: node.id })
      .filter((other) => compareTaskStates(other.desiredState, "COMPLETE") <= 0).length;
  return store
    .find("node", { by: "all" })
    .filter((node) => node.status.state === "READY" && node.spec.availability === "ACTIVE")
    .filter((node) => parsed.ok && nodeMatches(parsed.constraints, node))
    .sort((left, right) => load(left) - load(right))[0];
}
