// Carries out service plans, splitting large ones into steps. Creating or stopping 100,000 tasks at once would block
// the manager for seconds and cost it the leadership.
import type { Service, Task } from "@swarmkit/proto/types";
import { DeadlineQueue } from "../lib/deadline-queue.ts";
import type { Millis } from "../lib/time.ts";
import { batchChangesMax } from "../store/limits.ts";
import type { Batch } from "../store/types.ts";
import { carryOut, type PlanMeans, type ServicePlan, splitPlan } from "./service-plan.ts";

/** Maximum number of a service's instances processed in one step. */
export const stepInstancesMax: number = batchChangesMax;

/** Maximum time to wait for the previous step's commit, which another write may have superseded. */
export const stepWaitMsMax: Millis = 1000;

/** A plan and the version of the service that it was made for. `service` is undefined if the service was removed. */
export interface PlannedService {
  readonly service: Service | undefined;
  readonly plan: ServicePlan;
}

/** A plan that has steps remaining. */
interface OpenPlan extends PlannedService {
  /** The ID of the last task written, if any. */
  readonly lastTaskId?: string | undefined;
  /** True if the state has changed since planning, so the service must be planned again afterward. */
  readonly isOutdated: boolean;
}

export class StepwisePlans {
  readonly #means: PlanMeans;
  /** Keyed by service ID. */
  readonly #open = new Map<string, OpenPlan>();
  /** When each service takes its next step or is planned again. */
  readonly #deadlines = new DeadlineQueue();

  constructor(means: PlanMeans) {
    this.#means = means;
  }

  isOpen(serviceId: string): boolean {
    return this.#open.has(serviceId);
  }

  /** Carries out a plan, or the first step of a large one, replacing the service's previous plan. */
  begin(serviceId: string, planned: PlannedService, store: Batch, now: Millis): void {
    this.#takeStep(serviceId, { ...planned, isOutdated: false }, store, now);
  }

  /** Schedules the service to be planned again at the given time, or after its current plan if it has one. */
  replan(serviceId: string, at: Millis): void {
    const open = this.#open.get(serviceId);
    if (open !== undefined) this.#open.set(serviceId, { ...open, isOutdated: true });
    else if (this.#deadlines.get(serviceId) === undefined) this.#deadlines.set(serviceId, at);
  }

  /** Makes the next step due once the previous step's last task is committed. */
  observe({ id, serviceId }: Task, now: Millis): void {
    if (this.#open.get(serviceId)?.lastTaskId === id) this.#deadlines.set(serviceId, now);
  }

  /** Takes the steps that are due. Returns the IDs of the services that must be planned again. */
  tick(store: Batch, now: Millis): readonly string[] {
    const toReplan: string[] = [];
    for (const serviceId of this.#deadlines.takeDue(now)) {
      if (store.isFull) {
        this.#deadlines.set(serviceId, now);
        continue;
      }
      const open = this.#open.get(serviceId);
      if (open === undefined || store.get("service", serviceId) !== open.service) {
        toReplan.push(serviceId);
        continue;
      }
      this.#takeStep(serviceId, open, store, now);
      if (open.isOutdated && !this.isOpen(serviceId)) toReplan.push(serviceId);
    }
    return toReplan;
  }

  nextDeadline(): Millis | undefined {
    return this.#deadlines.next();
  }

  /** Cancels the next step of a service that is about to get a new plan. */
  unschedule(serviceId: string): void {
    this.#deadlines.delete(serviceId);
  }

  #takeStep(serviceId: string, open: OpenPlan, store: Batch, now: Millis): void {
    const { service, plan, isOutdated } = open;
    const [step, rest] = splitPlan(plan, stepInstancesMax);
    const lastTaskId = carryOut(store, service, step, { ...this.#means, now });
    if (rest === undefined) {
      this.#open.delete(serviceId);
      return;
    }
    this.#open.set(serviceId, { service, plan: rest, lastTaskId, isOutdated });
    this.#deadlines.set(serviceId, lastTaskId === undefined ? now : now + stepWaitMsMax);
  }
}
