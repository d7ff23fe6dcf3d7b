// The orchestrator for services of every mode. Each mode has its own planner, which decides which tasks should exist.
// Restarts and updates work the same way for slots and nodes. Each pass observes events, advances moves, restarts tasks,
// reconciles services, advances updates, evicts tasks from drained nodes and starts delayed tasks, in that order.
//
// The orchestrator is level-triggered: commits only indicate what to check, and decisions are based on the latest
// state, so a late or repeated commit is harmless. The cost of a commit is bounded by the tasks of the services, slots
// and nodes that it affects, plus one check per global service for each node.
//
// Reads services, tasks, nodes and the cluster. Creates and removes tasks, and writes their desired states, the
// services' update statuses and holds and, on rollback, their specs. The mover also writes drain, move and slot records.

import type { Service, Task } from "@swarmkit/proto/types";
import { isGlobal, isJob, isOfThisRun, isTerminal, isWanted } from "@swarmkit/spec";
import { isNodeInvalid } from "@swarmkit/spec/fitness";
import type { IdSource } from "../lib/ids.ts";
import { earliest, type Millis } from "../lib/time.ts";
import { type Component, listInherited, type Term } from "../store/component.ts";
import type { Batch, Commit, StoreEvent } from "../store/types.ts";
import { isSlotDirty } from "./dirty-slots.ts";
import { findPlace, findPlaces, planGlobal } from "./global/plan-global.ts";
import { omitPinned } from "./held-versions.ts";
import { planReplicatedJob, replanDelay } from "./jobs/plan-replicated-job.ts";
import { Mover } from "./local-data/mover.ts";
import { isRelevantChange } from "./node-eligibility.ts";
import { planReplicated } from "./replicated/plan-replicated.ts";
import { RestartSupervisor } from "./restart/restart-supervisor.ts";
import { takeOverTasks } from "./restart/task-init.ts";
import {
  type AddTask,
  carryOut,
  type FindStanding,
  type PlanMeans,
  planRemoval,
  type ServicePlan,
} from "./service-plan.ts";
import { StepwisePlans } from "./stepwise-plans.ts";
import { leavesWhileWriting, needsRestart } from "./task-health.ts";
import { chooseCanaries } from "./update/choose-canaries.ts";
import { UpdateSupervisor } from "./update/update-supervisor.ts";
import { addTaskAsItIs } from "./writes.ts";

type TaskEvent = Extract<StoreEvent, { table: "task" }>;
type ServiceEvent = Extract<StoreEvent, { table: "service" }>;
type NodeEvent = Extract<StoreEvent, { table: "node" }>;

/** Maximum number of tasks examined per pass. Remaining services are reconciled in the next pass. */
const lookedAtMax = 20_000;

export interface OrchestratorOptions {
  readonly newTaskId: IdSource;
  /** Creates the tasks that plans add, which can be very numerous. By default they are written unchanged. */
  readonly addTask?: AddTask;
}

export class Orchestrator implements Component {
  readonly name = "orchestrator";
  readonly #means: PlanMeans;
  readonly #restarts: RestartSupervisor;
  readonly #updates: UpdateSupervisor;
  readonly #mover: Mover;
  readonly #findStanding: FindStanding;
  /** The IDs of global services and jobs, all of which are affected by a node change. */
  readonly #globalIds = new Set<string>();
  readonly #plans: StepwisePlans;
  /** The IDs of the tasks, nodes and services to process once the whole commit has been read. */
  readonly #toRestart = new Set<string>();
  readonly #toFill = new Set<string>();
  readonly #toReconcile = new Set<string>();
  /** Set when services were deferred to the next pass. */
  #leftAt: Millis | undefined;

  constructor({ newTaskId, addTask = addTaskAsItIs }: OrchestratorOptions) {
    this.#restarts = new RestartSupervisor({ newTaskId });
    this.#means = { restarts: this.#restarts, newTaskId, addTask };
    this.#updates = new UpdateSupervisor(this.#means);
    this.#mover = new Mover(this.#restarts);
    this.#plans = new StepwisePlans(this.#means);
    this.#findStanding = (tasks, service) => this.#restarts.findStanding(tasks, service);
  }

  start(store: Batch, now: Millis, term?: Term): void {
    const tasks = listInherited(store, term);
    this.#mover.start(store, tasks, now);
    const unhandled = takeOverTasks({ store, tasks, restarts: this.#restarts, now });
    for (const taskId of unhandled) this.#toRestart.add(taskId);
    for (const service of store.find("service", { by: "all" })) {
      if (!term?.steady?.has(service.id)) this.#toReconcile.add(service.id);
      if (isGlobal(service.spec)) this.#globalIds.add(service.id);
    }
    this.#act(store, now, tasks.length);
  }

  handle(commit: Commit, store: Batch, now: Millis): void {
    for (const event of commit.events) {
      this.#restarts.observe(event, store, now);
      this.#mover.observe(event, store, now);
      if (event.table === "service") this.#handleService(event);
      else if (event.table === "task") this.#handleTask(event, store, now);
      else if (event.table === "node") this.#handleNode(event, store);
    }
    this.#updates.wake(now);
    this.#act(store, now);
  }

  tick(store: Batch, now: Millis): void {
    // Advance plans on ticks only. Commits arrive in batches, and each one would otherwise trigger another large step.
    for (const serviceId of this.#plans.tick(store, now)) this.#toReconcile.add(serviceId);
    this.#act(store, now);
  }

  nextDeadline(): Millis | undefined {
    return earliest([
      this.#leftAt,
      this.#restarts.nextDeadline(),
      this.#updates.nextDeadline(),
      this.#plans.nextDeadline(),
      this.#mover.nextDeadline(),
    ]);
  }

  #handleService({ kind, object }: ServiceEvent): void {
    this.#toReconcile.add(object.id);
    if (kind === "remove") this.#forgetService(object.id);
    else if (isGlobal(object.spec)) this.#globalIds.add(object.id);
  }

  #forgetService(serviceId: string): void {
    this.#globalIds.delete(serviceId);
    this.#plans.unschedule(serviceId);
    this.#updates.cancel(serviceId);
    this.#restarts.forgetService(serviceId);
  }

  #handleTask(event: TaskEvent, store: Batch, now: Millis): void {
    const { object } = event;
    this.#plans.observe(object, now);
    const service = store.get("service", object.serviceId);
    if (service === undefined) return;
    // Deleting a task that was meant to run leaves its instance empty.
    if (event.kind === "remove" && isWanted(object)) this.#toReconcile.add(service.id);
    if (isJob(service.spec) && isTerminal(object.status.state))
      this.#planNext(service, object, now);
    const current = store.get("task", object.id);
    if (current !== undefined && needsRestart(store, current)) this.#toRestart.add(object.id);
    const before = event.kind === "update" ? event.old : undefined;
    if (object.status.state === "RUNNING" && before?.status.state !== "RUNNING") {
      this.#updates.settle(store, service, object, now);
    }
    this.#updates.observe(store, { task: object, before }, now);
  }

  /** When a job's task finishes, the next one can start, or its own replacement may no longer be needed. */
  #planNext(service: Service, { nodeId }: Task, now: Millis): void {
    const delayMs = replanDelay(service);
    if (isGlobal(service.spec)) this.#toFill.add(nodeId);
    else if (delayMs === 0) this.#toReconcile.add(service.id);
    else this.#plans.replan(service.id, now + delayMs);
  }

  #handleNode(event: NodeEvent, store: Batch): void {
    const nodeId = event.object.id;
    const isSame =
      event.kind === "update" &&
      event.old.status.state === event.object.status.state &&
      !isRelevantChange(event.old, event.object);
    if (!isSame) this.#toFill.add(nodeId);
    const isInvalid = isNodeInvalid(store.get("node", nodeId));
    if (isSame && !isInvalid) return;
    for (const task of store.find("task", { by: "node", nodeId })) {
      if (isInvalid ? needsRestart(store, task) : leavesWhileWriting(store, task))
        this.#toRestart.add(task.id);
    }
  }

  /**
   * Restarts tasks first, so that terminated tasks already have replacements when services are reconciled. `lookedAt`
   * is the number of tasks already examined in this pass.
   */
  #act(store: Batch, now: Millis, lookedAt = 0): void {
    this.#mover.advanceMoves(store, now);
    for (const taskId of this.#toRestart) this.#restart(taskId, store, now);
    this.#toRestart.clear();
    for (const nodeId of this.#toFill) this.#fillNode(nodeId, store, now);
    this.#toFill.clear();
    this.#reconcileSome(store, now, lookedAt);
    this.#updates.tick(store, now);
    this.#mover.evict(store, now);
    this.#restarts.tick(store, now);
  }

  #restart(taskId: string, store: Batch, now: Millis): void {
    store.update((transaction) => {
      const task = transaction.get("task", taskId);
      const service = task && transaction.get("service", task.serviceId);
      // Tasks from a job's earlier run are about to be removed, so they are not restarted.
      if (task === undefined || service === undefined || !isOfThisRun(task, service)) return;
      this.#restarts.restart(transaction, task, service, now);
    });
  }

  /** Reconciles all global services on one node. */
  #fillNode(nodeId: string, store: Batch, now: Millis): void {
    for (const serviceId of this.#globalIds) {
      const service = store.get("service", serviceId);
      if (service === undefined || this.#toReconcile.has(serviceId)) continue;
      if (this.#plans.isOpen(serviceId)) {
        // The plan in progress may be based on an older version of the node, so plan again afterward.
        this.#plans.replan(serviceId, now);
        continue;
      }
      const place = findPlace(store, service, nodeId);
      const plan = planGlobal(store, service, [place], this.#findStanding);
      carryOut(store, service, plan, { ...this.#means, now });
      // A node that was paused during an update has missed that update.
      const dirty = omitPinned(store, service, plan.kept).filter((tasks) =>
        isSlotDirty(store, service, tasks),
      );
      if (dirty.length > 0) this.#updates.update(store, service, dirty, now);
    }
  }

  #reconcileSome(store: Batch, now: Millis, lookedAt: number): void {
    let count = lookedAt;
    for (const serviceId of this.#toReconcile) {
      if (count > lookedAtMax || store.isFull) break;
      this.#toReconcile.delete(serviceId);
      count += this.#reconcile(serviceId, store, now);
    }
    this.#leftAt = this.#toReconcile.size > 0 ? now : undefined;
  }

  /** Returns the number of instances kept or changed, as an estimate of the number of tasks examined. */
  #reconcile(serviceId: string, store: Batch, now: Millis): number {
    const service = store.get("service", serviceId);
    const plan =
      service === undefined
        ? planRemoval(store, serviceId)
        : planService(store, service, this.#findStanding, now);
    // Jobs have no rolling updates. A new spec starts a new run.
    if (service !== undefined && !isJob(service.spec)) {
      chooseCanaries(store, service, plan.kept, now);
      this.#updates.update(store, store.get("service", serviceId) ?? service, plan.kept, now);
    }
    this.#plans.begin(serviceId, { service, plan }, store, now);
    return plan.kept.length + plan.added.length + plan.ended.length + plan.discarded.length;
  }
}

function planService(
  store: Batch,
  service: Service,
  findStanding: FindStanding,
  now: Millis,
): ServicePlan {
  if (isGlobal(service.spec)) {
    return planGlobal(store, service, findPlaces(store, service), findStanding);
  }
  if (isJob(service.spec)) return planReplicatedJob(store, service, findStanding);
  return planReplicated(store, service, findStanding, now);
}
