// Runs at most one updater per service. Each orchestrator has its own supervisor.

import type { Service, Task } from "@swarmkit/proto/types";
import { compareTaskStates, compareText, isUpdatePaused, isUpdateUnderWay } from "@swarmkit/spec";
import { isUnrouted } from "@swarmkit/spec/health";
import { findVersionFor } from "@swarmkit/spec/in-force";
import { isHeld, isIncoming } from "@swarmkit/spec/local-data";
import { serviceName } from "@swarmkit/spec/text";
import { DeadlineQueue } from "../../lib/deadline-queue.ts";
import { earliest, type Millis } from "../../lib/time.ts";
import { statusTime } from "../../model/task-time.ts";
import type { Batch, ReadView } from "../../store/types.ts";
import { recheckMs } from "../budget.ts";
import { isSlotDirty, isTaskDirtyIn } from "../dirty-slots.ts";
import { listWithdrawn, omitPinned } from "../held-versions.ts";
import { findInstanceTasks, instanceOf } from "../instance.ts";
import type { RestartSupervisor } from "../restart/restart-supervisor.ts";
import { isRunning } from "../task-health.ts";
import { setDesiredState } from "../writes.ts";
import { hasProof, isUnproved, proofCheckMs } from "./proofs.ts";
import { settleInstance } from "./settle-instance.ts";
import { findOvertaken } from "./slot-tasks.ts";
import { isPlaced } from "./task-places.ts";
import { planUpdate } from "./update-plan.ts";
import { writeCompleted, writeStarted } from "./update-status.ts";
import { type DirtySlot, Updater } from "./updater.ts";
import type { TaskChange } from "./watched-tasks.ts";

export class UpdateSupervisor {
  readonly #restarts: RestartSupervisor;
  readonly #updaters = new Map<string, Updater>();
  readonly #deadlines = new DeadlineQueue();
  readonly #lateSettlements = new LateSettlements();

  /** The services whose updates have something to ask of their budgets, and when they next do so. */
  readonly #askingIds = new Set<string>();
  #recheckAt: Millis | undefined;
  /** The peers of a failed update give up in the same pass, so that a client sees all outcomes together. */
  #hasAnyEnded = false;

  constructor(options: { readonly restarts: RestartSupervisor }) {
    this.#restarts = options.restarts;
  }

  /**
   * Updates the slots to the service's spec, in the given order. An update in progress for the same spec continues and
   * adds any new slots, while one for a different spec is canceled. No slots are replaced while the update is paused,
   * and only the canaries while it is held.
   * `service` must be the latest version, and each slot must list its current tasks.
   */
  update(store: Batch, service: Service, all: readonly (readonly Task[])[], now: Millis): void {
    const slots = omitPinned(store, service, all);
    const dirty: DirtySlot[] = [];
    const clean: Task[] = [];
    // A slot that is unrouted, or that a move has taken down, goes first, so that it counts toward the update's parallelism.
    const isDown = (tasks: readonly Task[]): boolean =>
      tasks.every((task) => isIncoming(task) || isUnrouted(task));
    // So does a slot whose new task was proving itself under the previous leader.
    const isFirst = (tasks: readonly Task[]): boolean =>
      isDown(tasks) ||
      (tasks.length > 1 && tasks.some((it) => hasProof(it) && !isTaskDirtyIn(store, service, it)));
    for (const tasks of [...slots.filter(isFirst), ...slots.filter((slot) => !isFirst(slot))]) {
      const [first] = tasks;
      if (first === undefined) continue;
      if (!isSlotDirty(store, service, tasks)) clean.push(first);
      else dirty.push({ instance: instanceOf(first, service), isPlaced: tasks.some(isPlaced) });
    }
    const updated = new Set(isUpdatePaused(service) ? [] : slots);
    // This also applies to an update in progress, which gains slots when its canaries are promoted.
    for (const { id } of [...updated].flatMap((tasks) => findOvertaken(store, service, tasks))) {
      store.update((transaction) => setDesiredState(transaction, id, "SHUTDOWN"));
    }
    const running = this.#updaters.get(service.id);
    if (running?.isFor(service)) {
      this.#writeStarted(store, service.id, now);
      running.include(dirty);
      running.run(store, now);
      this.#arm(service.id, running);
      return;
    }
    this.cancel(service.id);
    // The previous leader may have had settlements pending, which no updater completes.
    for (const tasks of all) {
      if (tasks.length < 2 || updated.has(tasks) || tasks.some(isIncoming)) continue;
      for (const task of tasks) this.settle(store, service, task, now);
    }
    if (isUpdatePaused(service)) {
      withdrawStarting(store, service, slots);
      return;
    }
    const isUpdate = dirty.length > 0 || isUpdateUnderWay(service);
    const plan = planUpdate(store, service);
    const isStarting = (task: Task): boolean =>
      compareTaskStates(task.status.state, "RUNNING") < 0 ||
      isUnproved(store, task, plan.proofMs, now);
    const begun = isUpdate ? findBegun(store, service, slots, isStarting) : [];
    if (dirty.length + begun.length === 0) {
      if (isUpdateUnderWay(service)) this.#writeCompleted(store, service.id, now);
      return;
    }
    this.#writeStarted(store, service.id, now);
    const restarts = this.#restarts;
    const updater = new Updater({ service, plan, restarts });
    updater.resume(store, begun, clean, now);
    updater.include(dirty);
    this.#updaters.set(service.id, updater);
    updater.run(store, now);
    this.#arm(service.id, updater);
  }

  /** Called when a task starts running, to leave only one running task in its slot. */
  settle(store: Batch, service: Service, task: Task, now: Millis): void {
    if (task.status.state !== "RUNNING") return;
    const tasks = findInstanceTasks(store, instanceOf(task, service));
    const late = isUpdatePaused(service) ? task : findUnproved(store, service, tasks, now);
    if (late !== undefined) this.#lateSettlements.add(store, service, late, now);
    else if (tasks.length > 1) settleInstance(store, service, task.id);
  }

  /** Cancels the service's update, without undoing the changes that it has made. */
  cancel(serviceId: string): void {
    this.#updaters.delete(serviceId);
    this.#deadlines.delete(serviceId);
    this.#askingIds.delete(serviceId);
  }

  /** Called for each commit, since a task, node or service of any name can change a budget. */
  wake(now: Millis): void {
    if (this.#askingIds.size > 0) this.#recheckAt ??= now + recheckMs;
  }

  observe(store: Batch, change: TaskChange, now: Millis): void {
    const { before, task } = change;
    const { serviceId } = task;
    if (before !== undefined && isUnrouted(before) !== isUnrouted(task))
      this.#settleAgain(store, task, now);
    const updater = this.#updaters.get(serviceId);
    if (updater === undefined) return;
    updater.observe(store, change, now);
    this.#arm(serviceId, updater);
  }

  tick(store: Batch, now: Millis): void {
    this.#lateSettlements.tick(store, now);
    for (const serviceId of this.#deadlines.takeDue(now)) {
      const updater = this.#updaters.get(serviceId);
      if (updater === undefined) continue;
      updater.run(store, now);
      this.#arm(serviceId, updater);
    }
    this.#admit(store, now);
  }

  /** Budgets are spent last in a pass, when all changes of the commit have had their effect, and in the order of names. */
  #admit(store: Batch, now: Millis): void {
    const isRecheck = this.#hasAnyEnded || (this.#recheckAt ?? Number.POSITIVE_INFINITY) <= now;
    this.#hasAnyEnded = false;
    if (isRecheck) this.#recheckAt = undefined;
    const due = [...this.#askingIds]
      .filter((id) => isRecheck || (this.#updaters.get(id)?.admitAt ?? Infinity) <= now)
      .flatMap((id) => store.get("service", id) ?? [])
      .sort((left, right) => compareText(serviceName(left), serviceName(right)));
    for (const { id } of due) {
      const updater = this.#updaters.get(id);
      if (updater === undefined) continue;
      updater.admit(store, now, isRecheck);
      this.#arm(id, updater);
    }
  }

  nextDeadline(): Millis | undefined {
    return earliest([
      this.#deadlines.next(),
      this.#lateSettlements.nextDeadline(),
      this.#recheckAt,
      ...[...this.#askingIds].map((id) => this.#updaters.get(id)?.admitAt),
    ]);
  }

  /** A change of health decides only between running tasks, and must not stop a replacement that is starting. */
  #settleAgain(store: Batch, task: Task, now: Millis): void {
    const service = store.get("service", task.serviceId);
    if (service === undefined) return;
    const running = findInstanceTasks(store, instanceOf(task, service)).filter(isRunning);
    if (running.length > 1) this.settle(store, service, task, now);
  }

  #arm(serviceId: string, updater: Updater): void {
    const at = updater.isOver ? undefined : updater.nextDeadline();
    if (at === undefined) this.#deadlines.delete(serviceId);
    else this.#deadlines.set(serviceId, at);
    if (updater.isAsking) this.#askingIds.add(serviceId);
    else this.#askingIds.delete(serviceId);
    if (updater.isOver) this.#updaters.delete(serviceId);
    this.#hasAnyEnded ||= updater.isOver;
  }

  #writeStarted(store: Batch, serviceId: string, now: Millis): void {
    store.update((transaction) => {
      const service = transaction.get("service", serviceId);
      if (service !== undefined) writeStarted(transaction, service, now);
    });
  }

  #writeCompleted(store: Batch, serviceId: string, now: Millis): void {
    store.update((transaction) => {
      const service = transaction.get("service", serviceId);
      if (service !== undefined) writeCompleted(transaction, service, now);
    });
  }
}

/** A new task that is already running is settled like any other. */
function withdrawStarting(
  store: Batch,
  service: Service,
  slots: readonly (readonly Task[])[],
): void {
  for (const tasks of slots) {
    const [first, second] = tasks;
    if (first === undefined || second === undefined) continue;
    const version = findVersionFor(store, service, first);
    for (const task of listWithdrawn(store, service, version, tasks))
      if (!isRunning(task)) store.update((it) => setDesiredState(it, task.id, "SHUTDOWN"));
  }
}

/** Returns the running task of a slot that the leader must still wait for, because its node ignores proofs. */
function findUnproved(
  view: ReadView,
  service: Service,
  tasks: readonly Task[],
  now: Millis,
): Task | undefined {
  return tasks.find(
    (it) => hasProof(it) && isUnproved(view, it, planUpdate(view, service).proofMs, now),
  );
}

/**
 * Finds the replacement tasks that an update has created but that are still starting, so that a resumed update waits
 * for them. Otherwise every leader change or scaling operation would start another slot and exceed the update's
 * parallelism, as it does in SwarmKit.
 */
function findBegun(
  view: ReadView,
  service: Service,
  slots: readonly (readonly Task[])[],
  isStarting: (task: Task) => boolean,
): readonly Task[] {
  return slots.flatMap((tasks) => {
    // While the slot's own task runs, a move waits for the update, so the update must not wait for the move.
    const task = tasks.find((other) => !isHeld(other)) ?? tasks[0];
    if (task === undefined || !isStarting(task)) return [];
    if (isSlotDirty(view, service, tasks)) return [];
    // The replaced task may already be deleted, or may have an even older spec that matches the current one.
    const hadSlot = task.slot > 0 && task.slot <= (service.previousSpec?.replicated?.replicas ?? 0);
    const others = findInstanceTasks(view, instanceOf(task, service));
    return hadSlot || others.some((other) => isTaskDirtyIn(view, service, other)) ? [task] : [];
  });
}

/**
 * Delays stopping the old task when both the old and the new task of a slot are running during a paused update. The new
 * version has already failed once, so the old task is kept until the new one has run for the monitor period. Otherwise
 * a version that runs only briefly would take down one healthy task after another while the update is paused. The same wait
 * stands in for a proof that the new task's node has ignored.
 */
class LateSettlements {
  /** Keyed by the new task's ID. */
  readonly #deadlines = new DeadlineQueue();

  /** Schedules the settlement for a task that is running. */
  add(view: ReadView, service: Service, task: Task, now: Millis): void {
    const { monitorMs } = planUpdate(view, service);
    this.#deadlines.set(task.id, Math.max(now, statusTime(task) + monitorMs));
  }

  tick(store: Batch, now: Millis): void {
    for (const taskId of this.#deadlines.takeDue(now)) {
      const task = store.get("task", taskId);
      const service = task && store.get("service", task.serviceId);
      if (task === undefined || service === undefined) continue;
      const tasks = findInstanceTasks(store, instanceOf(task, service));
      if (findUnproved(store, service, tasks, now)) this.#deadlines.set(taskId, now + proofCheckMs);
      else settleInstance(store, service, taskId);
    }
  }

  nextDeadline(): Millis | undefined {
    return this.#deadlines.next();
  }
}
