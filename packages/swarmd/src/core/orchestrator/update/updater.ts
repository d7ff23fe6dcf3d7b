// A rolling update of one service to one spec. Takes each outdated slot through the states in `update-slots.ts`, at
// most `parallelism` slots at a time.
//
// Slots with unscheduled tasks are replaced first, all at once, and the update does not wait for them. Any available
// capacity therefore goes to the new version (see `slot-places.ts`).
//
// An update with an availability budget begins its slots in `admit` (see `budget-gate.ts`).
//
// With safe updates, a slot also waits until its new task has proved itself (see `proofs.ts`).
//
// When all slots are done, the update monitors for failures for a while and then completes. Each slot is checked when
// it is reached, so one that has been removed or is already up to date is not replaced. A new spec ends the updater, and the
// next updater resumes from the current state.

import type { Service, ServiceSpec, Task } from "@swarmkit/proto/types";
import { isTerminal, isUpdatePaused, isWanted } from "@swarmkit/spec";
import { withLiveReplicas } from "@swarmkit/spec/autoscale";
import { isInOvertime, isUnrouted } from "@swarmkit/spec/health";
import { moveMarkerOf } from "@swarmkit/spec/local-data";
import { serviceName, wireTexts } from "@swarmkit/spec/text";
import { isEqual } from "../../lib/equal.ts";
import { earliest, type Millis } from "../../lib/time.ts";
import { withMoveMarker } from "../../model/task-markers.ts";
import type { Batch, ReadView } from "../../store/types.ts";
import { isSlotDirty } from "../dirty-slots.ts";
import { findInstanceTasks, type Instance, instanceOf } from "../instance.ts";
import { isOpen } from "../node-eligibility.ts";
import { hasStoppedSpared, shouldPullFirst } from "../restart/pull-first.ts";
import type { RestartSupervisor } from "../restart/restart-supervisor.ts";
import { isRunning } from "../task-health.ts";
import { createTask } from "../writes.ts";
import { BudgetGate } from "./budget-gate.ts";
import { DependencyWait, giveUp } from "./changing-dependency.ts";
import { findFailedPeer } from "./failed-peer.ts";
import { makeRoom } from "./make-room.ts";
import { hasProof, isUnproved, proofCheckMs, requireProof } from "./proofs.ts";
import { settleInstance } from "./settle-instance.ts";
import { SlotPlaces } from "./slot-places.ts";
import { findReusable, shutDownOthers } from "./slot-tasks.ts";
import { explainTimeout, StartTimeout } from "./start-timeout.ts";
import { isPlaced } from "./task-places.ts";
import { planUpdate, rollsBack, stopsFirst, type UpdatePlan } from "./update-plan.ts";
import { type Slot, UpdateSlots } from "./update-slots.ts";
import {
  type UpdateFailure,
  writeBudgetWait,
  writeCompleted,
  writeGivenUp,
  writePaused,
  writeRolledBack,
} from "./update-status.ts";
import { runsOnce, type TaskChange, WatchedTasks } from "./watched-tasks.ts";

export interface UpdaterOptions {
  readonly service: Service;
  readonly plan: UpdatePlan;
  readonly restarts: RestartSupervisor;
}

export interface DirtySlot {
  readonly instance: Instance;
  /** False if the slot's tasks are unscheduled. */
  readonly isPlaced: boolean;
}

/** The latest state, the service in that state, and the current time. */
interface World {
  readonly store: Batch;
  readonly service: Service;
  readonly now: Millis;
}

export class Updater {
  readonly #spec: ServiceSpec;
  readonly #serviceId: string;
  readonly #plan: UpdatePlan;
  readonly #restarts: RestartSupervisor;
  readonly #slots = new UpdateSlots();
  readonly #places = new SlotPlaces(this.#slots);
  /** The update's new tasks, including those whose slots are done. */
  readonly #watched: WatchedTasks;
  readonly #startTimeout = new StartTimeout();
  readonly #gate: BudgetGate | undefined;
  #failures = 0;
  /** Whether any task of the new version has started. Until one has, the update also waits for unscheduled tasks. */
  #hasRun = false;
  /** Whether any task of the new version has proved itself. */
  #hasProved: boolean;
  /** With safe updates, when the last new task started. Its proof counts toward the final monitor period. */
  #lastStartAt: Millis | undefined;
  #monitorUntil: Millis | undefined;
  /** Set when a full batch has kept slots from beginning. */
  #resumeAt: Millis | undefined;
  /** Set until a safe update may begin. */
  #dependencies: DependencyWait | undefined;
  #isOver = false;

  constructor(options: UpdaterOptions) {
    this.#spec = options.service.spec;
    this.#serviceId = options.service.id;
    this.#plan = options.plan;
    this.#hasProved = options.plan.isRollback;
    if (options.plan.proofMs !== undefined && !options.plan.isRollback)
      this.#dependencies = new DependencyWait();
    this.#watched = new WatchedTasks(this.#plan);
    this.#restarts = options.restarts;
    this.#gate = this.#plan.hasBudget ? new BudgetGate(this.#slots, this.#plan) : undefined;
  }

  /**
   * Resumes waiting for the tasks that an earlier updater created. Must be called first. `clean` lists the tasks that
   * are already up to date.
   */
  resume(store: Batch, begun: readonly Task[], clean: readonly Task[], now: Millis): void {
    const service = this.#findService(store);
    if (service === undefined) return;
    const world = { store, service, now };
    if (begun.length > 0) this.#dependencies = undefined;
    this.#hasRun = clean.some(({ status }) => status.state === "RUNNING");
    this.#hasProved ||= clean.some(
      (it) => isRunning(it) && !isUnproved(store, it, this.#plan.proofMs, now),
    );
    for (const task of begun) {
      this.#waitFor(world, this.#slots.add(instanceOf(task, service)), task);
    }
    this.#places.resume(store, service, clean);
    for (const task of begun) {
      const slot = this.#slots.get(instanceOf(task, service));
      if (slot !== undefined) this.#look(world, slot);
    }
  }

  /** Adds outdated slots to the update, skipping those that it already has. */
  include(dirty: readonly DirtySlot[]): void {
    for (const { instance, isPlaced } of dirty) {
      if (this.#slots.get(instance) !== undefined) continue;
      this.#slots.enqueue(instance, isPlaced);
      this.#monitorUntil = undefined;
    }
  }

  /** Whether the update has finished, for any reason. */
  get isOver(): boolean {
    return this.#isOver;
  }

  /**
   * Whether this update targets the service's current spec. An autoscaling step must not restart the update, which
   * would forget its failures and cut its delay short.
   */
  isFor(service: Service): boolean {
    const isRollback = service.updateStatus?.state === "ROLLBACK_STARTED";
    return (
      isRollback === this.#plan.isRollback &&
      isEqual(service.spec, withLiveReplicas(this.#spec, service.spec))
    );
  }

  /** Advances the update as far as possible. */
  run(store: Batch, now: Millis): void {
    this.#resumeAt = undefined;
    if (this.#isHeldBack(store, now)) return;
    const service = this.#findService(store);
    if (service === undefined) {
      this.#isOver = true;
      return;
    }
    const world = { store, service, now };
    for (const slot of this.#slots.takeDue(now)) this.#look(world, slot);
    if (this.#isOver) return;
    this.#beginUnplaced(world);
    this.#gate?.request(now);
    for (const slot of this.#gate ? [] : this.#slots.listQueued()) {
      // A slot may fail as soon as it is started.
      if (this.#isOver || this.#slots.inWorkCount >= this.#plan.parallelism || store.isFull) break;
      this.#begin(world, slot);
    }
    if (store.isFull) this.#resumeAt = now;
    this.#conclude(store, now);
  }

  /** Whether a change anywhere in the swarm may let `admit` do more. */
  get isAsking(): boolean {
    return !this.#isOver && this.#dependencies === undefined && this.#gate?.isAsking === true;
  }

  get admitAt(): Millis | undefined {
    return this.#gate?.dueAt;
  }

  /** Begins the slots that the budget allows, unless the version has failed on a peer. */
  admit(store: Batch, now: Millis, isRecheck: boolean): void {
    const [gate, service] = [this.#gate, this.#findService(store)];
    const peer = service && !this.#plan.isRollback && findFailedPeer(store, service, now);
    this.#isOver ||=
      service === undefined ||
      (!!peer && giveUp(store, service, `it is in a cluster with ${serviceName(peer)}`, now));
    if (gate === undefined || service === undefined || this.#isOver) return;
    const world = { store, service, now };
    for (const slot of [...gate.stalled]) this.#look(world, slot);
    for (const slot of gate.admit(world, isRecheck)) {
      if (this.#isOver) return;
      if (store.isFull) {
        gate.postpone(now);
        return;
      }
      this.#begin(world, slot);
    }
    store.update((transaction) => {
      const current = this.#findService(transaction);
      if (current !== undefined) writeBudgetWait(transaction, current, gate.wait);
    });
    this.#conclude(store, now);
  }

  /** Completes the update once all slots are done and the monitor period has passed. */
  #conclude(store: Batch, now: Millis): void {
    if (this.#isOver) return;
    const { hasQueued, hasUnplaced, inWorkCount, waitingCount } = this.#slots;
    if (hasQueued || hasUnplaced || inWorkCount > 0 || (waitingCount > 0 && !this.#hasRun)) {
      this.#monitorUntil = undefined;
      return;
    }
    this.#monitorUntil ??= (this.#lastStartAt ?? now) + this.#plan.monitorMs;
    if (this.#monitorUntil <= now) this.#complete(store, now);
  }

  observe(store: Batch, change: TaskChange, now: Millis): void {
    const service = this.#findService(store);
    if (service === undefined) {
      this.#isOver = true;
      return;
    }
    if (this.#watched.observe(change, now) === "failure") {
      this.#fail(store, { taskId: change.task.id, now });
    }
    this.#checkHealth(store, change.task, now);
    if (this.#isOver) return;
    const world = { store, service, now };
    if (this.#places.observe(store, service, change)) this.#watched.add(change.task.id);
    const slot = this.#slots.get(instanceOf(change.task, service));
    if (slot !== undefined && isUnrouted(change.task)) this.#slots.prioritize(slot);
    if (slot !== undefined) this.#look(world, slot);
    this.run(store, now);
  }

  nextDeadline(): Millis | undefined {
    return earliest([
      this.#slots.nextDeadline(),
      this.#monitorUntil,
      this.#resumeAt,
      this.#dependencies?.dueAt,
    ]);
  }

  #isHeldBack(store: Batch, now: Millis): boolean {
    const service = this.#dependencies && this.#findService(store);
    const verdict = service && this.#dependencies?.check(store, service, now);
    if (verdict === "ended") this.#isOver = true;
    if (verdict === "ready") this.#dependencies = undefined;
    return verdict === "waiting" || verdict === "ended";
  }

  /** Returns the service, provided that this update is still current and not paused. */
  #findService(view: ReadView): Service | undefined {
    const service = view.get("service", this.#serviceId);
    return service !== undefined && this.isFor(service) && !isUpdatePaused(service)
      ? service
      : undefined;
  }

  /** Checks a slot whose deadline has passed or whose tasks have changed. */
  #look(world: World, slot: Slot): void {
    if (this.#isOver) return;
    this.#gate?.stalled.delete(slot);
    switch (slot.state.name) {
      case "queued":
      case "done":
        return;
      case "waiting":
      case "replacing":
        this.#follow(world, slot, slot.state.taskId);
        return;
      case "pausing":
        if (slot.state.until <= world.now) this.#slots.finish(slot);
        return;
    }
  }

  #beginUnplaced(world: World): void {
    const { store, service } = world;
    if (store.isFull) return;
    for (const slot of this.#slots.takeUnplaced()) {
      const standing = this.#restarts.findStanding(
        findInstanceTasks(store, slot.instance),
        service,
      );
      if (standing.some(isPlaced)) this.#slots.requeue(slot);
      else this.#begin(world, slot);
      if (this.#isOver || store.isFull) return;
    }
  }

  /** Creates the slot's new task, if it still needs one. */
  #begin(world: World, slot: Slot): void {
    const { store, service, now } = world;
    const { instance } = slot;
    const standing = this.#restarts.findStanding(findInstanceTasks(store, instance), service);
    if (!isOpen(store, service, instance) || !isSlotDirty(store, service, standing)) {
      this.#hasRun ||= standing.some(({ status }) => status.state === "RUNNING");
      const restarted = this.#findUntried(world, standing);
      if (restarted === undefined) this.#slots.finish(slot);
      else this.#waitFor(world, slot, restarted);
      this.#look(world, slot);
      return;
    }
    const isStopFirst = stopsFirst(store, service, this.#plan) || !standing.some(isPlaced);
    const reused = findReusable(store, service, standing);
    const mark = requireProof(store, service, () => standing, this.#hasProved);
    const plain = reused ?? mark(this.#restarts.newReadyTask(store, instance, service, now));
    const isMarked =
      isStopFirst && reused === undefined && shouldPullFirst(store, service, standing);
    const task = isMarked ? withMoveMarker(plain, "pull-first") : plain;
    const isPulling = moveMarkerOf(task) === "pull-first" && task.desiredState === "READY";
    const stopped = isPulling
      ? standing.filter(({ status }) => status.state !== "RUNNING")
      : standing;
    store.update((transaction) => {
      if (reused === undefined) createTask(transaction, task);
      if (isStopFirst) shutDownOthers(transaction, stopped, task);
    });
    if (task.desiredState === "READY" && !this.#restarts.isStartDelayed(task.id)) {
      const start = { taskId: task.id, instance, delayMs: 0, waitsForStop: isStopFirst };
      this.#restarts.delayStart(start, now);
    }
    this.#waitFor(world, slot, task);
    this.#look(world, slot);
  }

  /** A slot that has restarted before its turn already has the new version, which a safe update must still see work. */
  #findUntried(world: World, standing: readonly Task[]): Task | undefined {
    if (this.#plan.proofMs === undefined || standing.length > 1) return undefined;
    const task = findReusable(world.store, world.service, standing);
    return task && (task.status.state !== "RUNNING" || this.#mustProve(world, task))
      ? task
      : undefined;
  }

  #waitFor(world: World, slot: Slot, task: Task): void {
    const { store, service } = world;
    this.#places.enter(store, service, slot, task);
    if (task.status.state !== "RUNNING" || this.#mustProve(world, task))
      this.#watched.add(task.id, runsOnce(task, findInstanceTasks(store, slot.instance)));
  }

  #mustProve({ now, store }: World, task: Task): boolean {
    return (hasProof(task) || !this.#hasProved) && isUnproved(store, task, this.#plan.proofMs, now);
  }

  /**
   * Waits until the slot's new task is running or has terminated. The restart supervisor handles anything after
   * termination. If the task is replaced before it runs, this waits for the replacement, whereas SwarmKit keeps waiting
   * for the abandoned task.
   */
  #follow(world: World, slot: Slot, taskId: string): void {
    const { store, service, now } = world;
    const task = store.get("task", taskId);
    const hasEnded = task !== undefined && isTerminal(task.status.state);
    if (task !== undefined && !hasEnded && isWanted(task)) {
      this.#awaitStart(world, slot, task);
      return;
    }
    const end = task === undefined ? undefined : this.#watched.endOf(taskId);
    // The state is ahead of the commits. Wait for the commit, which shows whether the termination was a failure.
    if (hasEnded && end === undefined) return;
    // The task's host has failed it, and its replacement is about to be created.
    if (hasEnded && end === "stopped" && isWanted(task)) return;
    const successor = findReusable(store, service, findInstanceTasks(store, slot.instance));
    if (end === "by-itself" || successor === undefined) {
      this.#pause(slot, now);
      return;
    }
    this.#waitFor(world, slot, successor);
    this.#awaitStart(world, slot, successor);
  }

  /** Starts the slot's delay once its new task is running, is in overtime or has timed out. */
  #awaitStart(world: World, slot: Slot, task: Task): void {
    const { store, service, now } = world;
    if (isPlaced(task)) this.#places.note(store, slot, task);
    else if (slot.state.name === "replacing" && hasStoppedSpared(store, task, slot.instance)) {
      this.#places.give(slot);
    }
    if (task.status.state === "RUNNING") {
      // The state may be ahead of the commits, and the next slot must not begin before this failure counts.
      this.#checkHealth(store, task, now);
      if (this.#isOver) return;
      this.#hasRun = true;
      const startedAt = this.#watched.noteStart(task.id, now) ?? 0;
      const mustProve = this.#mustProve(world, task);
      if (this.#watched.noteUnproved(task.id, mustProve) && mustProve) {
        this.#slots.lookAt(slot, now + proofCheckMs);
        return;
      }
      this.#hasProved ||= !mustProve;
      if (this.#plan.proofMs !== undefined)
        this.#lastStartAt = Math.max(this.#lastStartAt ?? 0, startedAt);
      settleInstance(store, service, task.id);
      this.#pause(slot, now);
      return;
    }
    if (isInOvertime(task.status)) {
      this.#checkHealth(store, task, now);
      if (!this.#isOver) this.#pause(slot, now);
      return;
    }
    // Under a budget, the wait for room must be known first, because it does not count toward the timeout.
    const roomAt = this.#gate && this.#makeRoom(world, slot, task);
    const heldAt = this.#gate?.findHeldAt(world, slot, task);
    const giveUpAt = this.#startTimeout.expiresAt(task, service, now, heldAt);
    if (now < giveUpAt) {
      this.#slots.lookAt(slot, Math.min(giveUpAt, roomAt ?? this.#makeRoom(world, slot, task)));
      return;
    }
    if (slot.state.name === "waiting" && this.#hasRun) {
      this.#slots.finish(slot);
      return;
    }
    // Stop monitoring the task, so that it cannot count as a second failure.
    this.#watched.forget(task.id);
    this.#fail(store, { taskId: task.id, reason: explainTimeout(task), now });
    if (!this.#isOver) this.#pause(slot, now);
  }

  /** Stops the old task if the new one needs its capacity. Returns when to check again. */
  #makeRoom(world: World, slot: Slot, task: Task): Millis {
    const { store, service, now } = world;
    if (stopsFirst(store, service, this.#plan) || isPlaced(task)) return Number.POSITIVE_INFINITY;
    const room = makeRoom(
      store,
      service,
      task,
      now,
      this.#plan.order === "preferred",
      () => this.#gate?.mayMakeRoom(world, slot) ?? true,
    );
    if (room?.kind === "refused") this.#gate?.stalled.add(slot);
    if (room?.kind === "made") this.#places.give(slot);
    return room?.kind === "later" ? room.at : Number.POSITIVE_INFINITY;
  }

  #pause(slot: Slot, now: Millis): void {
    const { delayMs } = this.#plan;
    if (delayMs === 0) this.#slots.finish(slot);
    else this.#slots.pause(slot, now + delayMs);
  }

  #checkHealth(store: Batch, task: Task, now: Millis): void {
    if (!this.#watched.noteUnhealthy(task, now)) return;
    const reason = isInOvertime(task.status)
      ? wireTexts.startOverdue.format()
      : "it became unhealthy";
    this.#fail(store, { taskId: task.id, reason, now });
  }

  #fail(store: Batch, failure: UpdateFailure): void {
    this.#failures += 1;
    // The swarm may have learned of an image's VOLUME, or changed its defaults, since the update began.
    const current = this.#findService(store);
    const { failureAction, isRollback, maxFailureRatio } = current
      ? planUpdate(store, current)
      : this.#plan;
    const isBorne = this.#failures / this.#slots.size <= maxFailureRatio;
    this.#isOver = failureAction !== "CONTINUE" && !isBorne;
    store.update((transaction) => {
      const service = this.#findService(transaction);
      if (service === undefined) return;
      if (!this.#isOver) {
        writeGivenUp(transaction, service, failure);
        return;
      }
      // A failed rollback is paused rather than rolled back again.
      if (!isRollback && rollsBack(transaction, failureAction, failure.taskId)) {
        writeRolledBack(transaction, service, failure);
      } else {
        writePaused(transaction, service, failure);
      }
    });
  }

  #complete(store: Batch, now: Millis): void {
    this.#isOver = true;
    store.update((transaction) => {
      const service = this.#findService(transaction);
      if (service !== undefined) writeCompleted(transaction, service, now);
    });
  }
}
