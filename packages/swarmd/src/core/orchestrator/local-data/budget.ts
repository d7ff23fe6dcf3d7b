// Computes how many more of a replicated service's tasks may be disrupted, from the tasks in the store.
import type { Service, Task } from "@swarmkit/proto/types";
import { isUpdateUnderWay, isWanted, replicasOf } from "@swarmkit/spec";
import { inForce } from "@swarmkit/spec/in-force";
import { isHeld, isIncoming, moveMarkerOf } from "@swarmkit/spec/local-data";
import { maxUnavailablePolicy, readPolicy } from "@swarmkit/spec/policies";
import { earliest, type Millis } from "../../lib/time.ts";
import { statusTime } from "../../model/task-time.ts";
import type { ReadView } from "../../store/types.ts";
import { takesTraffic } from "../task-health.ts";
import { isPlaced, sharesVolume } from "../update/task-places.ts";
import { planUpdate, stopsFirst } from "../update/update-plan.ts";

export interface Headroom {
  /** How many running tasks may be stopped before their replacements run. */
  readonly stops: number;
  /** How many replacements may be started next to their running tasks. */
  readonly starts: number;
  /** When the result changes without an event, because a replacement has run for the monitor period. */
  readonly changesAt: Millis | undefined;
}

export function budgetOf(view: ReadView, service: Service): number {
  const budget = readPolicy(maxUnavailablePolicy, service.spec);
  if (budget === "auto") return planUpdate(view, service).parallelism;
  if (!budget.isPercent) return budget.amount;
  return Math.max(1, Math.floor((replicasOf(service) * budget.amount) / 100));
}

/** A task that holds a single-writer cluster volume must stop before its replacement can be scheduled. */
export function startsFirst(view: ReadView, service: Service, task: Task): boolean {
  const plan = planUpdate(view, inForce(view, service));
  // Only an update can make room for a start-first that the user has not asked for.
  return (
    plan.order === "START_FIRST" &&
    !stopsFirst(view, service, plan) &&
    !sharesVolume(view, task, task)
  );
}

/** Runs in time linear in the number of the service's tasks. */
export function findHeadroom(view: ReadView, service: Service, now: Millis): Headroom {
  // The update has a budget of its own, and replaces the tasks anyway.
  if (isUpdateUnderWay(service)) return { stops: 0, starts: 0, changesAt: undefined };
  const whole = inForce(view, service);
  const { monitorMs } = planUpdate(view, whole);
  const all = view.find("task", { by: "service", serviceId: service.id });
  const provenAts: Millis[] = [];
  let [moving, unavailable] = [0, 0];
  for (const tasks of Map.groupBy(all, ({ slot }) => slot).values()) {
    const wanted = tasks.filter(isWanted);
    const serving = wanted.filter((task) => takesTraffic(view, task));
    const provenAt = Math.max(...serving.map((task) => provenTime(task, tasks, monitorMs)));
    if (provenAt > now) provenAts.push(provenAt);
    const isArriving = (task: Task): boolean =>
      isIncoming(task) && !(isHeld(task) && serving.length > 0);
    if (provenAt > now || wanted.some(isArriving)) moving += 1;
    // A slot that has never had a node has lost nothing.
    else if (wanted.length > 0 && serving.length === 0 && tasks.some(isPlaced)) unavailable += 1;
  }
  const starts = budgetOf(view, whole) - moving;
  return { stops: starts - unavailable, starts, changesAt: earliest(provenAts) };
}

/** A task that follows a move or a failure counts as available only after it has run for the monitor period. */
function provenTime(task: Task, siblings: readonly Task[], monitorMs: Millis): Millis {
  const hasFailed = siblings.some(({ status }) => status.state === "FAILED");
  return hasFailed || moveMarkerOf(task) !== undefined ? statusTime(task) + monitorMs : 0;
}
