// Finds the images that nodes will need by running a plan, so that the prediction follows every rule of the orchestrator
// and the scheduler without repeating any.
import type { Task } from "@swarmkit/proto/types";
import { isOnNode, isUpdatePaused } from "@swarmkit/spec";
import { applyChange } from "../control/check-change.ts";
import type { IdSource } from "../lib/ids.ts";
import type { Millis } from "../lib/time.ts";
import type { PlanStep } from "../plan/plan-request.ts";
import { Planner } from "../plan/planner.ts";
import type { StoreFork } from "../store/memory-store.ts";
import type { Commit } from "../store/types.ts";
import { listNeededPulls, type NeededPull } from "./needed-pulls.ts";

/** How far a prediction looks ahead. Each task of a rolling update costs a pass over all nodes. */
export const predictedTasksMax = 200;

export interface Prediction {
  /** In the order in which the tasks need them. */
  readonly pulls: readonly NeededPull[];
  /** Whether more tasks may follow. */
  readonly isPartial: boolean;
}

export interface PredictionOptions {
  readonly ids: IdSource;
  readonly now: Millis;
  /** Changes that deployments will make once the swarm has settled. */
  readonly steps: readonly PlanStep[];
  readonly isOverdue: () => boolean;
}

/** Yields after each small piece of work. */
export function* predictPulls(
  fork: StoreFork,
  { ids, isOverdue, now, steps }: PredictionOptions,
): Generator<void, Prediction> {
  const present = fork.store.view();
  const assigned: Task[] = [];
  // A plan lets hooks pass and promotes canaries on time, but a held version may never be released.
  const heldIds = new Set<string>();
  const observe = ({ events }: Commit): void => {
    for (const event of events) {
      if (event.table === "service" && isUpdatePaused(event.object)) heldIds.add(event.object.id);
      if (event.table !== "task" || !isOnNode(event.object)) continue;
      const isNew = event.kind === "create" || (event.kind === "update" && !isOnNode(event.old));
      if (isNew && !heldIds.has(event.object.serviceId)) assigned.push(event.object);
    }
  };
  const planner = new Planner(fork, { ids, now, serviceIds: [], finishesJobs: true, observe });
  const work = simulate(planner, steps, ids);
  let progress = work.next();
  for (
    ;
    !progress.done && assigned.length < predictedTasksMax && !isOverdue();
    progress = work.next()
  )
    yield;
  const pulls = assigned.slice(0, predictedTasksMax).flatMap((it) => listNeededPulls(present, it));
  return { pulls, isPartial: !progress.done };
}

/** A step that has become invalid has no effect. */
function* simulate(planner: Planner, steps: readonly PlanStep[], ids: IdSource): Generator<void> {
  yield* planner.start();
  yield* planner.run();
  for (const { change, context } of steps) {
    yield* planner.apply(
      (tx) => applyChange(change, tx, { ...context, ids, now: planner.now }),
      [],
    );
    yield* planner.run();
  }
}
