// Carries out the plans of services, the long ones a step at a time. To make, or end, 100,000 tasks at once would keep a
// manager from everything else for seconds, and lose it the lead.
import type { Service, Task } from "@swarmkit/proto/types";
import { DeadlineQueue } from "../lib/deadline-queue.ts";
import type { Millis } from "../lib/time.ts";
import type { Batch } from "../store/types.ts";
import { carryOut, type PlanMeans, type ServicePlan, splitPlan } from "./service-plan.ts";

/** Instances of a service that are dealt with in one step. */
export const stepInstancesMax = 2000;

/** The next step waits for the commit of the last one, for so long at most: another write may have made it void. */
export const stepWaitMsMax: Millis = 1000;

/** What is to be done for a service, and the service as it was planned for; undefined when it is gone. */
export interface PlannedService {
  readonly service: Service | undefined;
  readonly plan: ServicePlan;
}

/** A plan of which something is left to do. */
interface OpenPlan extends PlannedService {
  /** The last task that was written, if any was. */
  readonly lastTaskId?: string | undefined;
  /** Something has happened that it does not know of: the service is planned again after it. */
  readonly isOutdated: boolean;
}

export class StepwisePlans {
  readonly #means: PlanMeans;
  /** By the ids of the services. */
  readonly #open = new Map<string, OpenPlan>();
  /** When a service has its next step, or is planned again. */
  readonly #deadlines = new DeadlineQueue();

  constructor(means: PlanMeans) {
    this.#means = means;
  }

  isOpen(serviceId: string): boolean {
    return this.#open.has(serviceId);
  }

  /** Carries out the plan, or the first step of a long one. It takes the place of the service's earlier plan. */
  begin(serviceId: string, planned: PlannedService, store: Batch, now: Millis): void {
    this.#takeStep(serviceId, { ...planned, isOutdated: false }, store, now);
  }

  /** Has the service planned again at a time, or after its open plan if it has one. */
  replan(serviceId: string, at: Millis): void {
    const open = this.#open.get(serviceId);
    if (open !== undefined) this.#open.set(serviceId, { ...open, isOutdated: true });
    else if (this.#deadlines.get(serviceId) === undefined) this.#deadlines.set(serviceId, at);
  }

  /** The commit of a step's last task lets the next one follow. */
  observe({ id, serviceId }: Task, now: Millis): void {
    if (this.#open.get(serviceId)?.lastTaskId === id) this.#deadlines.set(serviceId, now);
  }

  /** Takes the steps that are due. Gives the services that are to be planned again. */
  tick(store: Batch, now: Millis): readonly string[] {
    const toReplan: string[] = [];
    for (const serviceId of this.#deadlines.takeDue(now)) {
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

  /** For a service that is planned again at once: that plan takes the place of an open one. */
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
