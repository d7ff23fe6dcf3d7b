// Computes the plan for a request's changes.
import type { PlanChangesResponse, PlannedChange } from "@swarmkit/proto/types";
import { type AdmissionFacts, findProposedHome, reviewInSteps } from "@swarmkit/spec/admission";
import { type BudgetWait, findBudgetWait } from "@swarmkit/spec/budget-wait";
import { homeRecords } from "@swarmkit/spec/directories";
import { keyOf } from "@swarmkit/spec/swarm-state";
import { applyChange } from "../control/check-change.ts";
import type { ControlContext } from "../control/context.ts";
import { type Outcome, type Refusal, succeed } from "../lib/outcome.ts";
import { putRecord } from "../records/records.ts";
import type { Planner } from "./planner.ts";

export interface PlanStep {
  readonly change: PlannedChange;
  readonly context: ControlContext;
}

/** Yields after each small piece of work. Once `isOverdue` returns true, it describes what has happened so far. */
export function* computePlan(
  planner: Planner,
  steps: readonly PlanStep[],
  isOverdue: () => boolean,
  facts: AdmissionFacts = {},
): Generator<void, Outcome<PlanChangesResponse>> {
  const before = planner.view;
  const work = simulate(planner, steps, facts);
  let progress = work.next();
  for (; !progress.done && !isOverdue(); progress = work.next()) yield;
  if (progress.done && progress.value !== undefined) return progress.value;
  const rebalancedIds = steps.flatMap(({ change }) => change.rebalance?.serviceIds ?? []);
  const plan = yield* planner.describe(!progress.done, rebalancedIds);
  const changes = steps.map(({ change }) => change);
  const budgetWaits = progress.done ? listBudgetWaits(planner) : undefined;
  const findings = yield* reviewInSteps(before, changes, {
    ...facts,
    tasks: plan.tasks,
    budgetWaits,
  });
  return succeed({ ...plan, findings, isReviewed: true });
}

function listBudgetWaits({ view }: Planner): ReadonlyMap<string, BudgetWait> {
  const waits = view.find("service", { by: "all" }).flatMap((service) => {
    const wait = findBudgetWait(service);
    return wait === undefined ? [] : [[service.spec.annotations.name, wait] as const];
  });
  return new Map(waits);
}

function* simulate(
  planner: Planner,
  steps: readonly PlanStep[],
  facts: AdmissionFacts,
): Generator<void, Refusal | undefined> {
  yield* planner.start();
  const home = findProposedHome(facts);
  if (home !== undefined) {
    const stack = keyOf(homeRecords, home);
    yield* planner.apply(
      (tx) => succeed(putRecord(tx, homeRecords, stack, homeRecords.read(home))),
      [],
    );
  }
  for (const { change, context: given } of steps) {
    const createdId = change.createdId || given.ids();
    const context = { ...given, now: planner.now, ids: () => createdId };
    const outcome = yield* planner.apply(
      (tx) => applyChange(change, tx, context),
      findSubjects(change, createdId),
    );
    if (!outcome.ok) return outcome;
  }
  yield* planner.run();
  return undefined;
}

function findSubjects(change: PlannedChange, createdId: string): readonly string[] | "all" {
  if (change.updateNode ?? change.removeNode) return "all";
  const named = change.updateService ?? change.restoreService ?? change.removeService;
  return change.rebalance?.serviceIds ?? [named?.serviceId || createdId];
}
