import type { Service } from "@swarmkit/proto/types";
import { completionsOf, concurrencyOf, isOfThisRun, isWanted } from "@swarmkit/spec";
import type { Millis } from "../../lib/time.ts";
import type { ReadView } from "../../store/types.ts";
import {
  type Addition,
  type Ending,
  type FindStanding,
  planAddition,
  type ServicePlan,
} from "../service-plan.ts";
import { isDone } from "../task-health.ts";
import { planSuperseded } from "./plan-superseded.ts";

/**
 * Plans a replicated job, which has one slot per completion, numbered from 0, and limits how many run concurrently
 * (swarmkit manager/orchestrator/jobs/replicated). A slot that has exhausted its restart attempts stays failed, whereas
 * SwarmKit refills it when another task finishes. Runs in time linear in the number of the job's tasks.
 */
export function planReplicatedJob(
  view: ReadView,
  service: Service,
  findStanding: FindStanding,
): ServicePlan {
  const tasks = view.find("task", { by: "service", serviceId: service.id });
  const slots = Map.groupBy(tasks, ({ slot }) => slot);
  const ended: Ending[] = [];
  /** Slots that need no new task, because their task is active or has finished for good. */
  const filled = new Set<number>();
  let running = 0;
  for (const [slot, all] of slots) {
    ended.push(...planSuperseded(all, service));
    const current = all.filter((task) => isOfThisRun(task, service));
    if (current.some(isDone)) filled.add(slot);
    else if (findStanding(current, service).length > 0) {
      filled.add(slot);
      if (current.some(isWanted)) running += 1;
    }
  }
  const added: Addition[] = [];
  const completions = completionsOf(service);
  const concurrency = concurrencyOf(service);
  for (let slot = 0; slot < completions && running + added.length < concurrency; slot += 1) {
    if (filled.has(slot)) continue;
    const instance = { serviceId: service.id, slot, nodeId: "" };
    added.push(planAddition(view, instance, slots.get(slot)));
  }
  return { kept: [], added, ended, discarded: [] };
}

/**
 * Returns the delay between a task finishing and the next plan. It is zero for most jobs. Planning a very large job is
 * slow, and the delay limits that work to a few percent of the leader's time.
 */
export function replanDelay(service: Service): Millis {
  const completions = completionsOf(service);
  return completions <= 1_000 ? 0 : completions / 50;
}
