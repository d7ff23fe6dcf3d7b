// Runs one task machine for each task that the dispatcher assigns to this node, and removes orphaned containers from
// the host.
import type {
  Assignment,
  AssignmentChange,
  AssignmentsMessageType,
  Task,
} from "@swarmkit/proto/types";
import { isTerminal, isWanted } from "@swarmkit/spec";
import { wasRestartedByNode } from "@swarmkit/spec/health";
import { isSameSlot } from "@swarmkit/spec/local-data-operations";
import { DeadlineQueue } from "../lib/deadline-queue.ts";
import { earliest, type Millis } from "../lib/time.ts";
import { hasStoppingPredecessor } from "../local-data/predecessors.ts";
import { overlayNetworkIds } from "../model/networks/overlay-networks.ts";
import type { CallOutcome, ControllerCall } from "./call.ts";
import { Dependencies, type DependencyState, type TaskDependencies } from "./dependencies.ts";
import { LocalRestarts } from "./local-restarts.ts";
import type { IsAnyTask, ResourceCall, ResourceKind, ResourceOutcome } from "./node-resource.ts";
import type { TaskEffect, TaskInput } from "./task-events.ts";
import { TaskMachine } from "./task-machine.ts";
import { Volumes } from "./volumes.ts";

/** Delay before retrying a failed scan for orphaned containers. */
export const tracesRetryDelayMs = 10_000;
/** Delay between a hint that a stray container is running and the scan, so that one scan covers many hints. */
export const strayLookDelayMs = 1000;

/** A task's container or process as found on the host. */
export interface Trace {
  readonly taskId: string;
  readonly isRunning: boolean;
}

/** A task as stored in the journal, with the latest status that this node set. */
export interface StoredTask {
  readonly task: Task;
  /** False if the task was being removed. */
  readonly isAssigned: boolean;
}

export type WorkerInput =
  /** Sent once, before any other input, with the tasks read from the journal. */
  | { readonly type: "restore"; readonly tasks: readonly StoredTask[] }
  | {
      readonly type: "assignments";
      readonly set: AssignmentsMessageType;
      readonly changes: readonly AssignmentChange[];
      /**
       * True if another machine has the same node ID and runs the node's tasks. Containers labeled for this node may
       * belong to that machine.
       */
      readonly isSpare?: boolean;
    }
  | {
      readonly type: "call-finished";
      readonly taskId: string;
      readonly call: ControllerCall;
      readonly outcome: CallOutcome;
    }
  /** The response to `drain`. */
  | { readonly type: "drained"; readonly taskId: string }
  /** The response to `resource-call`. */
  | {
      readonly type: "resource-call-finished";
      readonly kind: ResourceKind;
      readonly id: string;
      readonly outcome: ResourceOutcome;
    }
  /** The response to `list-traces`. */
  | { readonly type: "traces-listed"; readonly traces: readonly Trace[] }
  /** Listing the host's containers failed. */
  | { readonly type: "traces-failed" }
  /** `remove-orphan` failed. */
  | { readonly type: "orphan-remains" }
  /** An untracked container may be running on the host. */
  | { readonly type: "strays-possible" }
  /** The node is looking for a manager, or has reached one. */
  | { readonly type: "contact"; readonly hasContact: boolean }
  /** Removes every task. Later assignments are ignored. */
  | { readonly type: "leave" }
  | { readonly type: "tick" };

export type WorkerEffect =
  | {
      readonly type: "call";
      readonly taskId: string;
      readonly call: ControllerCall;
      readonly task: Task;
      /** Set for `prepare` and `restart`: the secrets, configs and volumes that the task needs. */
      readonly dependencies?: TaskDependencies;
    }
  | { readonly type: "cancel"; readonly taskId: string }
  /**
   * Report when no node routes new connections to the task. Without a response, the task is stopped after a timeout.
   */
  | { readonly type: "drain"; readonly taskId: string }
  | { readonly type: "store"; readonly stored: StoredTask }
  /** The task's status changed and must be reported to the manager. */
  | { readonly type: "report"; readonly task: Task }
  /** The task has been fully removed: delete its journal entry and close its controller. */
  | { readonly type: "forget"; readonly taskId: string }
  /** Asks the executor to list the tasks that exist on the host. */
  | { readonly type: "list-traces" }
  | { readonly type: "remove-orphan"; readonly taskId: string }
  /** Sets up or releases a node resource. */
  | ({ readonly type: "resource-call" } & ResourceCall)
  /** The node released the resource, which must be reported to the manager. */
  | { readonly type: "resource-released"; readonly kind: ResourceKind; readonly id: string }
  /** The node has left the swarm, and all its tasks are removed. */
  | { readonly type: "left" };

export class Worker {
  readonly #machines: Map<string, TaskMachine> = new Map();
  /** The task machines' deadlines. Kept in a queue because the earliest one is read after every step. */
  readonly #deadlines: DeadlineQueue = new DeadlineQueue();
  readonly #dependencies: Dependencies = new Dependencies();
  readonly #volumes: Volumes = new Volumes(this.#dependencies);
  /** Tasks that were reassigned to this node while they were still being removed. */
  readonly #reassigned: Map<string, Task> = new Map();
  /** Tasks that wait for a predecessor to stop before they start. */
  readonly #successors: Set<string> = new Set();
  /** Journaled tasks that could write data. The managers may have replaced them while the host was down. */
  readonly #unconfirmed: Set<string> = new Set();
  readonly #restarts: LocalRestarts = new LocalRestarts();
  readonly #restarted: Set<TaskMachine> = new Set();
  #restartAt: Millis | undefined;
  /** Orphans cannot be identified before the first complete set, because a task may be newer than the journal. */
  #hasCompleteSet = false;
  #isLeaving = false;
  #listAt: Millis | undefined;
  #hasLeft = false;
  #effects: WorkerEffect[] = [];

  step(input: WorkerInput, now: Millis): readonly WorkerEffect[] {
    this.#effects = [];
    switch (input.type) {
      case "restore":
        this.#restore(input.tasks, now);
        break;
      case "assignments":
        if (!this.#isLeaving) this.#assign(input, now);
        break;
      case "call-finished":
        this.#run(
          input.taskId,
          { type: "call-finished", call: input.call, outcome: input.outcome },
          now,
        );
        break;
      case "drained":
        this.#run(input.taskId, { type: "drained" }, now);
        break;
      case "resource-call-finished":
        this.#finishResourceCall(input, now);
        break;
      case "traces-listed":
        this.#endStrays(input.traces, now);
        break;
      case "traces-failed":
      case "orphan-remains":
        this.#listAt = now + tracesRetryDelayMs;
        break;
      case "strays-possible":
        this.#listAt ??= now + strayLookDelayMs;
        break;
      case "contact":
        this.#restarts.setContact(input.hasContact, now);
        if (input.hasContact) this.#runAll({ type: "abandon-restart" }, now);
        break;
      case "leave":
        this.#isLeaving = true;
        this.#reassigned.clear();
        this.#runAll({ type: "remove" }, now);
        this.#volumes.keepOnly([]);
        break;
      case "tick":
        this.#tick(now);
        break;
    }
    this.#restartTasks(now);
    this.#resumeSuccessors(now);
    this.#callForResources(now);
    const isEmpty = this.#machines.size === 0 && this.#volumes.isEmpty;
    if (this.#isLeaving && !this.#hasLeft && isEmpty) {
      this.#hasLeft = true;
      this.#effects.push({ type: "left" });
    }
    return this.#effects;
  }

  nextDeadline(): Millis | undefined {
    return earliest([
      this.#listAt,
      this.#restartAt,
      this.#volumes.nextDeadline(),
      this.#deadlines.next(),
    ]);
  }

  /** Returns every assigned task with its current status. */
  tasks(): readonly Task[] {
    const machines = [...this.#machines.values()];
    return machines.filter(({ isRemoving }) => !isRemoving).map(({ task }) => task);
  }

  /** Unlike `tasks`, includes those that are being removed. */
  allTasks(): readonly Task[] {
    return [...this.#machines.values()].map(({ task }) => task);
  }

  #restore(tasks: readonly StoredTask[], now: Millis): void {
    for (const { task, isAssigned } of tasks) {
      this.#add(task);
      if (task.spec.container?.mounts.some((it) => it.type !== "TMPFS" && !it.readonly))
        this.#unconfirmed.add(task.id);
      this.#run(task.id, { type: isAssigned ? "resume" : "remove" }, now);
    }
  }

  /** Adds dependencies before tasks and removes them after tasks, because the changes in a message are unordered. */
  #assign(
    { changes, isSpare = false, set }: WorkerInput & { readonly type: "assignments" },
    now: Millis,
  ): void {
    if (set === "COMPLETE") {
      this.#hasCompleteSet = !isSpare;
      this.#dependencies.reset();
      this.#volumes.keepOnly(changes.flatMap(({ assignment }) => assignment ?? []));
    }
    const updated = selectAssignments(changes, "UPDATE");
    const removed = selectAssignments(changes, "REMOVE");
    for (const assignment of updated) this.#takeDependency(assignment);
    const assigned = new Set<string>();
    for (const { task } of updated) {
      if (task === undefined) continue;
      assigned.add(task.id);
      this.#assignTask(task, now);
    }
    if (set === "COMPLETE") {
      for (const taskId of [...this.#machines.keys()]) {
        if (!assigned.has(taskId)) this.#removeTask(taskId, now);
      }
      if (!isSpare) this.#listTraces();
    }
    for (const { task } of removed) if (task !== undefined) this.#removeTask(task.id, now);
    for (const assignment of removed) this.#dropDependency(assignment);
    this.#unconfirmed.clear();
    this.#runAll({ type: "resume" }, now);
  }

  #takeDependency(assignment: Assignment): void {
    this.#dependencies.add(assignment);
    this.#volumes.give(assignment);
  }

  #dropDependency(assignment: Assignment): void {
    this.#dependencies.delete(assignment);
    const { volume } = assignment;
    if (volume !== undefined && this.#volumes.withdraw(volume)) {
      this.#effects.push({ type: "resource-released", kind: "volume", id: volume.id });
    }
  }

  #assignTask(task: Task, now: Millis): void {
    const machine = this.#machines.get(task.id);
    if (machine === undefined) {
      this.#add(task);
      this.#effects.push({ type: "store", stored: { task, isAssigned: true } });
      this.#run(task.id, { type: "resume" }, now);
    } else if (machine.isRemoving) {
      this.#reassigned.set(task.id, task);
    } else {
      this.#run(task.id, { type: "update", task }, now);
    }
  }

  #removeTask(taskId: string, now: Millis): void {
    this.#reassigned.delete(taskId);
    const machine = this.#machines.get(taskId);
    if (machine !== undefined) this.#run(taskId, { type: "remove" }, now);
    // The task is unknown here, but a crash may have left its container on this host.
    else this.#effects.push({ type: "remove-orphan", taskId });
  }

  #listTraces(): void {
    this.#listAt = undefined;
    this.#effects.push({ type: "list-traces" });
  }

  /**
   * Removes unknown containers. A terminal task's container is kept for its logs, but stopped so that it cannot run
   * alongside its replacement.
   */
  #endStrays(traces: readonly Trace[], now: Millis): void {
    for (const { taskId, isRunning } of traces) {
      if (this.#machines.has(taskId)) {
        if (isRunning) this.#run(taskId, { type: "seen-running" }, now);
      } else if (this.#hasCompleteSet) {
        this.#effects.push({ type: "remove-orphan", taskId });
      }
    }
  }

  #add(task: Task): void {
    this.#machines.set(
      task.id,
      new TaskMachine(task, (candidate, call) => this.#checkNeeds(candidate, call)),
    );
  }

  /**
   * Secrets and configs are checked only for `prepare`. A prepared container either has them already or fails to start.
   */
  #checkNeeds(task: Task, call: "prepare" | "start"): DependencyState {
    if (this.#unconfirmed.has(task.id)) return { type: "awaited" };
    if (call === "start" && this.#awaitsPredecessor(task)) {
      this.#successors.add(task.id);
      return { type: "awaited" };
    }
    const state = call === "prepare" ? this.#dependencies.check(task) : undefined;
    return state === undefined || state.type === "present" ? this.#volumes.check(task) : state;
  }

  #awaitsPredecessor(task: Task): boolean {
    // The managers do not wait for a restarted task if they have seen its exit.
    for (const { isRemoving, task: other } of this.#restarted) {
      const isStopping = other.status.state === "RUNNING" && (isRemoving || !isWanted(other));
      if (isStopping && isSameSlot(task, other)) return true;
    }
    return hasStoppingPredecessor(task, this.#machines.values());
  }

  #restartTasks(now: Millis): void {
    this.#restartAt = undefined;
    if (this.#restarts.hasContact) return;
    for (const { isAtRest, task } of this.#machines.values()) {
      const at = isAtRest ? this.#restarts.dueAt(task) : undefined;
      if (at === undefined || !this.#dependencies.hasFilesOf(task)) continue;
      // Like secrets, the state of overlay networks comes from the managers and is kept only in memory.
      if (!this.#hasCompleteSet && overlayNetworkIds(task.networks).length > 0) continue;
      const attempt = this.#restarts.attemptsOf(task.id).count + 1;
      if (at <= now) this.#run(task.id, { type: "restart", attempt }, now);
      else this.#restartAt = earliest([this.#restartAt, at]);
    }
  }

  #resumeSuccessors(now: Millis): void {
    for (const taskId of [...this.#successors]) {
      this.#successors.delete(taskId);
      this.#run(taskId, { type: "resume" }, now);
    }
  }

  #tick(now: Millis): void {
    if (this.#listAt !== undefined && this.#listAt <= now) this.#listTraces();
    for (const taskId of this.#deadlines.takeDue(now)) this.#run(taskId, { type: "tick" }, now);
  }

  #dependenciesOf(task: Task): TaskDependencies {
    return { ...this.#dependencies.of(task), volumePaths: this.#volumes.pathsOf(task) };
  }

  #callForResources(now: Millis): void {
    const isAnyTask: IsAnyTask = (matches) =>
      [...this.#machines.values()].some(
        ({ task }) => !isTerminal(task.status.state) && matches(task),
      );
    for (const call of this.#volumes.advance(isAnyTask, now)) {
      this.#effects.push({ type: "resource-call", ...call });
    }
  }

  #finishResourceCall(
    { kind, id, outcome }: WorkerInput & { type: "resource-call-finished" },
    now: Millis,
  ): void {
    if (this.#volumes.finished(id, outcome, now)) {
      this.#effects.push({ type: "resource-released", kind, id });
    }
    this.#runAll({ type: "resume" }, now);
  }

  #runAll(input: TaskInput, now: Millis): void {
    for (const taskId of [...this.#machines.keys()]) this.#run(taskId, input, now);
  }

  #run(taskId: string, input: TaskInput, now: Millis): void {
    const machine = this.#machines.get(taskId);
    if (machine === undefined) return;
    if (input.type === "call-finished" && input.call === "restart")
      this.#restarts.record(machine.task, input.outcome, now);
    const wasRemoving = machine.isRemoving;
    const effects = machine.step(input, now);
    if (wasRestartedByNode(machine.task.status)) this.#restarted.add(machine);
    this.#arm(taskId, machine.nextDeadline());
    const hasBegunRemoval = machine.isRemoving && !wasRemoving;
    // Persist before the first call, so that a crash in between does not bring the task back.
    if (hasBegunRemoval || effects.some(({ type }) => type === "store")) {
      const stored = { task: machine.task, isAssigned: !machine.isRemoving };
      this.#effects.push({ type: "store", stored });
    }
    for (const effect of effects) this.#translate(machine, effect, now);
    if (effects.some(({ type }) => type === "report") && !machine.isRemoving) {
      this.#effects.push({ type: "report", task: machine.task });
    }
  }

  #arm(taskId: string, at: Millis | undefined): void {
    if (this.#deadlines.get(taskId) === at) return;
    this.#deadlines.delete(taskId);
    if (at !== undefined) this.#deadlines.set(taskId, at);
  }

  #translate(machine: TaskMachine, effect: TaskEffect, now: Millis): void {
    const taskId = machine.task.id;
    if (effect.type === "call") {
      const { call, task } = effect;
      const isPreparing = call === "prepare" || call === "restart";
      const needs = isPreparing ? { dependencies: this.#dependenciesOf(task) } : {};
      this.#effects.push({ type: "call", taskId, call, task, ...needs });
    } else if (effect.type === "cancel" || effect.type === "drain") {
      this.#effects.push({ type: effect.type, taskId });
    } else if (effect.type === "removed") {
      this.#machines.delete(taskId);
      this.#restarts.forget(taskId);
      this.#restarted.delete(machine);
      this.#effects.push({ type: "forget", taskId });
      const reassigned = this.#reassigned.get(taskId);
      this.#reassigned.delete(taskId);
      if (reassigned !== undefined) this.#assignTask(reassigned, now);
    }
  }
}

function selectAssignments(
  changes: readonly AssignmentChange[],
  wanted: AssignmentChange["action"],
): readonly Assignment[] {
  return changes.flatMap(({ action, assignment }) =>
    action === wanted && assignment !== undefined ? [assignment] : [],
  );
}
