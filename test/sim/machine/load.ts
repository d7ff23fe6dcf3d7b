// An autoscaled service, and a load that rises and falls with short dips and an outage of the metrics.
import type { TaskUsage } from "../../../packages/proto/gen/types.ts";
import { getCodec } from "../../../packages/proto/src/index.ts";
import { isWanted, replicasOf } from "../../../packages/spec/src/index.ts";
import type { ReadView } from "../../../packages/swarmd/src/core/store/types.ts";
import { deploy, find, findTrouble, NamedServices, type Submit, update } from "./named-services.ts";

const name = "elastic";
export const elastic = { min: 2, max: 12, coresPerReplica: 0.05, noise: 0.05 } as const;
export const loadStepMs = 30_000;

/** The replicas that the load needs in each step. The last value lasts. */
const steps = [
  1, 1, 3.5, 3.5, 3.5, 9, 9, 9, 9, 9, 1, 9, 9, 1, 9, 4.5, 4.5, 4.5, 4.5, 4.5, 4.5, 1, 1, 1, 1, 1, 1,
  1,
];
const outage = { firstStep: 21, lastStep: 25 };
const deployStep = 5;
const rollbackStep = 11;
export const loadMs: number = steps.length * loadStepMs;

export function demandAt(nowMs: number): number {
  return steps[Math.floor(nowMs / loadStepMs)] ?? 1;
}

export function hasMetricsAt(nowMs: number): boolean {
  const step = Math.floor(nowMs / loadStepMs);
  return step < outage.firstStep || step > outage.lastStep;
}

/** Spreads `cores` evenly over the service's running tasks. */
export function spreadLoad(view: ReadView, serviceId: string, cores: number): readonly TaskUsage[] {
  const running = view
    .find("task", { by: "service", serviceId })
    .filter((task) => isWanted(task) && task.status.state === "RUNNING");
  return running.map(({ id }) =>
    getCodec("TaskUsage").create({ taskId: id, recentCpuCores: cores / running.length }),
  );
}

export class ElasticService {
  readonly #services: NamedServices;
  #step: number | undefined;

  constructor(submit: Submit) {
    this.#services = new NamedServices(submit);
  }

  change(nowMs: number): void {
    const step = Math.floor(nowMs / loadStepMs);
    if (step === this.#step) return;
    if (this.#step === undefined) {
      this.#services.create(name, {
        policies: {
          autoscale: `min=${elastic.min},max=${elastic.max},cpu=50,stabilization=90s,warmup=30s`,
        },
        task: { resources: { reservations: { nanoCpus: 2 * elastic.coresPerReplica * 1e9 } } },
        update: {
          parallelism: 2,
          delay: { seconds: 5 },
          order: "START_FIRST",
          failureAction: "CONTINUE",
        },
        rollback: { parallelism: 2, failureAction: "CONTINUE" },
      });
    }
    this.#step = step;
    if (step === deployStep)
      this.#services.request("deploy", name, (service, ...rest) =>
        deploy(service, "release:2")(...rest),
      );
    if (step === rollbackStep)
      this.#services.request("roll back", name, (service, ...rest) =>
        update(service, {}, "PREVIOUS")(...rest),
      );
  }

  /** Returns what has not converged since the load has ended. */
  findTrouble(view: ReadView, agents: readonly string[]): string | undefined {
    const service = find(view, name);
    if (service === undefined) return `${name} does not exist`;
    const replicas = replicasOf(service);
    const trouble =
      replicas === elastic.min ? findTrouble(view, service, agents) : `has ${replicas} replicas`;
    return trouble && `${name} ${trouble}`;
  }

  remove(): void {
    this.#services.remove(name);
  }
}
