// Decides whether and when to replace a task that terminated or lost its node. The replacement uses the same slot or,
// for a global service, the same node. Writes only desired states and new tasks. Each new leader rebuilds the restart
// counts and pending starts in `task-init.ts`.

import type { Service, Task } from "@swarmkit/proto/types";
import {
  compareTaskStates,
  isJob,
  isOfThisRun,
  isTerminal,
  isWanted,
  restartCondition,
  restartDelay,
} from "@swarmkit/spec";
import { hasLeaseExpired, isFenced } from "@swarmkit/spec/fencing";
import { isHostFailure, isNodeInvalid, judgeFitness } from "@swarmkit/spec/fitness";
import { findVersionFor } from "@swarmkit/spec/in-force";
import { isHeld, isIncoming, type MoveMarker, moveMarkerOf } from "@swarmkit/spec/local-data";
import { backOffOf, withBackOff } from "@swarmkit/spec/releases";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { usesGossip } from "@swarmkit/spec/swarmd-version";
import type { IdSource } from "../../lib/ids.ts";
import { fromTimestamp, type Millis } from "../../lib/time.ts";
import { slotLeases } from "../../local-data/slot-leases.ts";
import { missedExitCode } from "../../model/missed-exit.ts";
import { newTask } from "../../model/new-task.ts";
import { wasRefusedByHost } from "../../model/start-failure.ts";
import { withFailureOf, withMoveMarker } from "../../model/task-markers.ts";
import { compareByCreation, creationTime } from "../../model/task-time.ts";
import { changesReplaceAfter } from "../../records/slot-data.ts";
import type { Batch, ReadView, StoreEvent, WriteTransaction } from "../../store/types.ts";
import { availabilityFor } from "../availability.ts";
import { Budget, recheckMs } from "../budget.ts";
import { isTaskDirtyIn } from "../dirty-slots.ts";
import { listWithdrawn } from "../held-versions.ts";
import { findInstanceTasks, type Instance, instanceOf } from "../instance.ts";
import { isOpen } from "../node-eligibility.ts";
import { isDone, isNodeLost, needsRestart, takesTraffic } from "../task-health.ts";
import { requireProof } from "../update/proofs.ts";
import { planUpdate } from "../update/update-plan.ts";
import { createTask, mustWrite, setDesiredState } from "../writes.ts";
import { planBackOff } from "./back-off.ts";
import { type DelayedStart, DelayedStarts } from "./delayed-starts.ts";
import { findSpared } from "./pull-first.ts";
import { RestartHistory } from "./restart-history.ts";
import { WaitingDependents } from "./waiting-dependents.ts";

/** A returning node has reported the state of its tasks within this time. */
const returnReportMsMax: Millis = 30_000;

export class RestartSupervisor {
  readonly newTaskId: IdSource;
  readonly #history = new RestartHistory();
  readonly #starts = new DelayedStarts();
  readonly #dependents = new WaitingDependents();
  /** When the node of a started task returned after a loss, by task ID, until the task is shut down. */
  readonly #returnedAt = new Map<string, Millis>();

  /** The starts whose predecessors the availability budget keeps running, by task ID. Any change may release them. */
  readonly #overBudget = new Map<string, DelayedStart>();

  constructor(options: { readonly newTaskId: IdSource }) {
    this.newTaskId = options.newTaskId;
  }

  /**
   * Shuts the task down and, if its restart policy allows, creates a replacement that starts after the restart delay.
   * `task` and `service` must come from the transaction. A task whose own start is still delayed is skipped and
   * rechecked when the delay ends, so that a task that cannot start (a missing image, for example) is not retried in a
   * tight loop.
   */
  restart(transaction: WriteTransaction, task: Task, service: Service, now: Millis): void {
    if (this.#starts.has(task.id) || !isWanted(task) || isHeld(task)) return;
    const instance = instanceOf(task, service);
    // During a failed update, the version depends on the tasks that are meant to run.
    const version = findVersionFor(transaction, service, instance);
    setDesiredState(transaction, task.id, "SHUTDOWN");
    const endedWhileLost = now - (this.#returnedAt.get(task.id) ?? -Infinity) < returnReportMsMax;
    const judged = endedWhileLost ? distrustSuccess(transaction, task) : task;
    if (!this.shouldRestart(judged, service) || !isOpen(transaction, service, instance)) return;
    const others = findInstanceTasks(transaction, instance).filter(isWanted);
    // A move has already created the replacement.
    if (others.some((other) => isIncoming(other) && !isHeld(other))) return;
    const remaining = shutDownFailed(transaction, others);
    if (listWithdrawn(transaction, service, version, [task, ...remaining]).includes(task)) return;
    const marker = inheritMarker(transaction, task, remaining);
    const mark = requireProof(transaction, service, () =>
      transaction.find("task", { by: "service", serviceId: service.id }),
    );
    const plain = withFailureOf(
      task,
      mark(this.#newReadyTask(transaction, instance, version, now)),
    );
    const moved = marker === undefined ? plain : withMoveMarker(plain, marker);
    const isCrash = !endedWhileLost && !isNodesFault(transaction, task);
    const backOff = planBackOff(transaction, version, { task, successor: moved, isCrash, now });
    const successor = backOff === undefined ? moved : withBackOff(moved, backOff);
    createTask(transaction, successor);
    this.recordRestart(instance, task, successor);
    const delayMs =
      backOff?.delayMs ?? (isCrash && !isDelayOver(task, now) ? restartDelay(task) : 0);
    if (backOff !== undefined) this.#dependents.add(successor.id, service);
    this.#starts.add({ taskId: successor.id, instance, delayMs, waitsForStop: true }, now);
  }

  /** Like `restart`, but also for a task whose start is still delayed. */
  restartNow(transaction: WriteTransaction, task: Task, service: Service, now: Millis): void {
    this.#starts.cancel(task.id);
    this.#dependents.delete(task.id);
    this.restart(transaction, task, service, now);
  }

  /** Creates a replacement that starts while the task is still running. The task stops once its replacement runs. */
  startBeside(transaction: WriteTransaction, task: Task, service: Service, now: Millis): void {
    const successor = this.newReadyTask(transaction, instanceOf(task, service), service, now);
    createTask(transaction, {
      ...withMoveMarker(requireProof(transaction, service, () => [task])(successor), "start-first"),
      desiredState: "RUNNING",
    });
  }

  /** Gives an empty instance a task, regardless of its restart policy. */
  refill(transaction: WriteTransaction, instance: Instance, service: Service, now: Millis): void {
    const task = this.newReadyTask(transaction, instance, service, now);
    createTask(transaction, task);
    this.#starts.add({ taskId: task.id, instance, delayMs: 0, waitsForStop: true }, now);
  }

  /** Returns a task, not stored yet, that will be scheduled and prepared but not started. */
  newReadyTask(view: ReadView, instance: Instance, service: Service, now: Millis): Task {
    return this.#newReadyTask(view, instance, findVersionFor(view, service, instance), now);
  }

  #newReadyTask(view: ReadView, instance: Instance, version: Service, now: Millis): Task {
    const id = this.newTaskId();
    const task = newTask({ ...instance, id, service: version, cluster: findCluster(view), now });
    return { ...task, desiredState: "READY" };
  }

  /** Whether the task's restart policy allows another restart. */
  shouldRestart(task: Task, service: Service): boolean {
    if (usesNoAttempt(task)) return true;
    const condition = restartCondition(task);
    if (condition === "NONE") return false;
    // For a job, completion is success.
    const isDoneByCompleting = condition === "ON_FAILURE" || isJob(service.spec);
    if (isDoneByCompleting && task.status.state === "COMPLETE") return false;
    return this.#history.hasAttemptLeft(instanceOf(task, service), task);
  }

  /**
   * Returns an instance's current tasks: those meant to run or, if there are none, the newest task provided that it
   * will not be restarted. An empty result means that the instance is dead. During a rollback, stopped tasks never
   * count as current, so that the rollback always produces a running service. Tasks marked for removal never count
   * either.
   */
  findStanding(tasks: readonly Task[], service: Service): readonly Task[] {
    // Avoid copying the array: almost every slot has one task, and large services have many slots.
    const wanted = tasks.every(isWanted) ? tasks : tasks.filter(isWanted);
    if (wanted.length > 0 || service.updateStatus?.state === "ROLLBACK_STARTED") return wanted;
    const newest = tasks
      .filter((task) => task.desiredState !== "REMOVE")
      .sort(compareByCreation)
      .at(-1);
    return newest === undefined || this.shouldRestart(newest, service) ? [] : [newest];
  }

  /** Schedules the task's desired state to change to RUNNING once it is allowed to start. */
  delayStart(start: DelayedStart, now: Millis): void {
    this.#starts.add(start, now);
  }

  /**
   * Takes over a previous leader's delayed start. The delay runs from the task's creation, and is capped so that a
   * clock that moved backward cannot extend it.
   */
  resumeStart(task: Task, service: Service, now: Millis): void {
    const backOff = backOffOf(task);
    const delay = backOff?.delayMs ?? restartDelay(task);
    const delayMs = Math.max(0, Math.min(delay, creationTime(task) + delay - now));
    if (backOff !== undefined) this.#dependents.add(task.id, service);
    this.#starts.add(
      { taskId: task.id, instance: instanceOf(task, service), delayMs, waitsForStop: true },
      now,
    );
  }

  isStartDelayed(taskId: string): boolean {
    return this.#starts.has(taskId);
  }

  /** Counts the replacement of `task` as a restart, unless it uses no attempt. */
  recordRestart(instance: Instance, task: Task, replacement: Task): void {
    if (!usesNoAttempt(task)) this.#history.record(instance, replacement);
  }

  forgetService(serviceId: string): void {
    this.#history.forgetService(serviceId);
  }

  /** Watches for stopped tasks and lost nodes, which delayed starts may be waiting for. */
  observe(event: StoreEvent, store: Batch, now: Millis): void {
    if (event.table === "task") this.#observeReinstatement(event, store);
    else if (event.table === "node" && hasReturned(event))
      this.#noteReturn(event.object.id, store, now);
    if (this.#overBudget.size > 0) this.#recheckBudgets(now);
    if (this.#starts.isEmpty) return;
    if (event.table === "task") {
      this.#observeTask(event.object, store, now);
      for (const taskId of this.#dependents.takeRelieved(event, store)) {
        store.update((transaction) => this.#endBackOff(transaction, taskId, now));
      }
      if (event.kind !== "remove") return;
      this.#starts.cancel(event.object.id);
      this.#dependents.delete(event.object.id);
    } else if (event.table === "resource" && event.object.kind === slotLeases.kind) {
      const { serviceId, slot } = slotLeases.read(event.object);
      this.#starts.wake({ serviceId, slot, nodeId: "" }, now);
    } else if (changesReplaceAfter(event)) {
      // The service may no longer require its tasks to confirm that they have stopped.
      const own = { by: "service", serviceId: event.object.id } as const;
      for (const task of store.find("task", event.table === "service" ? own : { by: "all" })) {
        this.#observeTask(task, store, now);
      }
    } else if (
      event.table === "node" &&
      (isNodeInvalid(store.get("node", event.object.id)) || hasRecovered(event))
    ) {
      for (const task of store.find("task", { by: "node", nodeId: event.object.id })) {
        this.#observeTask(task, store, now);
      }
    }
  }

  /** Starts the tasks that are due. */
  tick(store: Batch, now: Millis): void {
    // Loop, because a start can turn into a restart with no delay, which is due immediately.
    while (!store.isFull) {
      const ready = this.#starts.takeReady(store, now);
      if (ready.length === 0) return;
      for (const start of ready) {
        store.update((transaction) => this.#start(transaction, start, now));
      }
    }
  }

  nextDeadline(): Millis | undefined {
    return this.#starts.nextDeadline();
  }

  #recheckBudgets(now: Millis): void {
    for (const start of this.#overBudget.values())
      this.#starts.add({ ...start, delayMs: recheckMs }, now);
    this.#overBudget.clear();
  }

  /** A task that its returning node has kept has used no restart attempt. */
  #observeReinstatement(event: StoreEvent & { readonly table: "task" }, view: ReadView): void {
    const task = event.object;
    if (event.kind !== "update" || !isWanted(task)) {
      this.#returnedAt.delete(task.id);
      return;
    }
    const service = !isWanted(event.old) && view.get("service", task.serviceId);
    if (service && !usesNoAttempt(task)) this.#history.revoke(instanceOf(task, service), task);
  }

  #noteReturn(nodeId: string, view: ReadView, now: Millis): void {
    for (const task of view.find("task", { by: "node", nodeId })) {
      if (isWanted(task) && compareTaskStates(task.status.state, "STARTING") >= 0)
        this.#returnedAt.set(task.id, now);
    }
  }

  #observeTask(task: Task, view: ReadView, now: Millis): void {
    const service = view.get("service", task.serviceId);
    if (service !== undefined) this.#starts.wake(instanceOf(task, service), now);
  }

  #endBackOff(transaction: WriteTransaction, taskId: string, now: Millis): void {
    const task = transaction.get("task", taskId);
    const service = task && transaction.get("service", task.serviceId);
    if (task?.desiredState !== "READY" || service === undefined) return;
    const cleared = withBackOff(task, { crashes: 0, delayMs: 0 });
    mustWrite(transaction.update("task", cleared));
    this.#starts.add(
      { taskId, instance: instanceOf(task, service), delayMs: 0, waitsForStop: true },
      now,
    );
  }

  /** Other replicas may have gone down while the task was pulling its image. */
  #awaitsBudget(
    view: ReadView,
    service: Service,
    start: DelayedStart,
    spared: readonly Task[],
    now: Millis,
  ): boolean {
    const serving = spared.find((task) => takesTraffic(view, task));
    if (serving === undefined || !planUpdate(view, service).hasBudget) return false;
    const budget = new Budget(view, service, now);
    if (budget.allowsStop(serving)) return false;
    this.#overBudget.set(start.taskId, start);
    if (budget.changesAt !== undefined)
      this.#starts.add({ ...start, delayMs: budget.changesAt - now }, now);
    return true;
  }

  #start(transaction: WriteTransaction, start: DelayedStart, now: Millis): void {
    const { instance, taskId } = start;
    this.#overBudget.delete(taskId);
    this.#dependents.delete(taskId);
    const task = transaction.get("task", taskId);
    if (task === undefined || compareTaskStates(task.desiredState, "RUNNING") >= 0) return;
    if (isHeld(task)) return;
    const service = transaction.get("service", task.serviceId);
    if (service === undefined) return;
    const spared = findSpared(transaction, task, instance);
    const isObsolete = spared.length > 0 && isTaskDirtyIn(transaction, service, task);
    if (isObsolete || isDoneByOther(transaction, task, service)) {
      setDesiredState(transaction, taskId, "SHUTDOWN");
    } else if (needsRestart(transaction, task)) this.restart(transaction, task, service, now);
    else if (spared.length > 0) {
      if (this.#awaitsBudget(transaction, service, start, spared, now)) return;
      for (const { id } of spared) setDesiredState(transaction, id, "SHUTDOWN");
      this.#starts.add({ taskId, instance, delayMs: 0, waitsForStop: true }, now);
    } else {
      const desiredState = task.jobIteration === undefined ? "RUNNING" : "COMPLETE";
      mustWrite(transaction.update("task", { ...task, desiredState }));
    }
  }
}

/** A task that its host refused has had no attempt. A fenced task fails over, unless it has ended by itself. */
function usesNoAttempt(task: Task): boolean {
  if (wasRefusedByHost(task.status) || hasLeaseExpired(task)) return true;
  return !isTerminal(task.status.state) && isFenced(task);
}

/** Docker's agent reports a container that exited cleanly at its host's shutdown as complete. */
function distrustSuccess(view: ReadView, task: Task): Task {
  const node = view.get("node", task.nodeId);
  if (node === undefined || !usesGossip(node) || task.jobIteration !== undefined) return task;
  return { ...task, status: { ...task.status, state: "FAILED" } };
}

/** An exit is reported late after an outage. One that precedes the task's creation comes from a clock that is behind. */
function isDelayOver(task: Task, now: Millis): boolean {
  const { timestamp } = task.status;
  const endedAt = timestamp === undefined ? now : fromTimestamp(timestamp);
  return (
    isTerminal(task.status.state) &&
    endedAt > creationTime(task) &&
    now - endedAt > restartDelay(task)
  );
}

function hasReturned(event: StoreEvent & { readonly table: "node" }): boolean {
  if (event.kind !== "update" || event.object.status.state !== "READY") return false;
  const { contact } = judgeFitness(event.old);
  return contact === "down" || contact === "outage";
}

function hasRecovered(event: StoreEvent & { readonly table: "node" }): boolean {
  if (event.kind !== "update") return false;
  return (
    judgeFitness(event.old).placement === "closed" &&
    judgeFitness(event.object).placement !== "closed"
  );
}

/**
 * During an update or a move, an instance has two tasks, and both can fail. One replacement covers both, so the other
 * task must not be restarted as well. Returns the tasks that remain.
 */
function shutDownFailed(transaction: WriteTransaction, tasks: readonly Task[]): readonly Task[] {
  const failed = tasks.filter((task) => needsRestart(transaction, task) && !isHeld(task));
  for (const { id } of failed) setDesiredState(transaction, id, "SHUTDOWN");
  return tasks.filter((task) => !failed.includes(task));
}

/** Marks the replacement of a drained task, or the next attempt of a replacement whose old task still runs. */
function inheritMarker(
  view: ReadView,
  task: Task,
  others: readonly Task[],
): MoveMarker | undefined {
  const isRetry = others.some(({ status }) => status.state === "RUNNING");
  const marker = moveMarkerOf(task);
  if (isRetry) return marker === "start-first" || marker === "pull-first" ? marker : undefined;
  const isDrained = view.get("node", task.nodeId)?.spec.availability === "DRAIN";
  return isDrained && task.slot > 0 && task.jobIteration === undefined ? "stop-first" : undefined;
}

/** Whether the task's predecessor completed the job even though it was told to stop. */
function isDoneByOther(view: ReadView, task: Task, service: Service): boolean {
  if (task.jobIteration === undefined) return false;
  return findInstanceTasks(view, instanceOf(task, service)).some(
    (other) => isDone(other) && isOfThisRun(other, service),
  );
}

/**
 * Whether the task is being replaced because of its node, in which case the restart delay is skipped. SwarmKit skips it
 * only for drained nodes. Here it is also skipped if the node is down, removed or unfit and the task did not fail by itself,
 * because the delay exists to slow crash loops.
 */
function isNodesFault(view: ReadView, task: Task): boolean {
  if (task.nodeId === "") return false;
  if (hasLeaseExpired(task)) return true;
  // A host that has rebooted is fit again by the time it reports the tasks that died with it.
  if (isHostFailure(task.status) && task.status.container?.exitCode === missedExitCode) return true;
  const node = view.get("node", task.nodeId);
  if (node !== undefined && availabilityFor(node, task.serviceAnnotations) === "DRAIN") return true;
  if (judgeFitness(node).isDisabled)
    return isHostFailure(task.status) || !isTerminal(task.status.state);
  return isNodeLost(node) && !isTerminal(task.status.state);
}
