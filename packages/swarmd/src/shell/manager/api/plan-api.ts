// Runs plans on the leader, in slices, so that Raft and the nodes are served in between.
import type { PlanChangesRequest, PlanChangesResponse } from "@swarmkit/proto/types";
import { isRestricted } from "../../../core/access/write-rules.ts";
import { factsOf } from "../../../core/control/admission.ts";
import { type Outcome, refuse, succeed } from "../../../core/lib/outcome.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { Principal } from "../../../core/model/principal.ts";
import { computePlan, type PlanStep } from "../../../core/plan/plan-request.ts";
import { Planner } from "../../../core/plan/planner.ts";
import type { Clock } from "../../base/clock.ts";
import { runInSlices } from "../../base/take-turn.ts";
import type { StoreClient } from "../store/store-client.ts";
import { type ControlApi, checkChangeCount } from "./control-api.ts";

/** Each plan holds its own copy of the components' state, which is large in a large swarm. */
const plansMax = 2;
/** A rolling update of thousands of tasks takes longer than a user would wait, and gets a partial plan. */
const planMsMax: Millis = 20_000;

export interface PlanApiOptions {
  readonly store: Pick<StoreClient, "fork">;
  readonly control: Pick<ControlApi, "contextFor" | "factsFor" | "tryChanges">;
  readonly ids: () => string;
  readonly clock: Clock;
}

export class PlanApi {
  readonly #options: PlanApiOptions;
  #runningCount = 0;

  constructor(options: PlanApiOptions) {
    this.#options = options;
  }

  async plan(
    request: PlanChangesRequest,
    signal: AbortSignal,
    principal?: Principal,
  ): Promise<Outcome<PlanChangesResponse>> {
    if (this.#runningCount >= plansMax)
      return refuse("resource-exhausted", `${plansMax} other plans are being computed`);
    this.#runningCount += 1;
    try {
      return checkChangeCount(request.changes) ?? (await this.#plan(request, signal, principal));
    } finally {
      this.#runningCount -= 1;
    }
  }

  async #plan(
    request: PlanChangesRequest,
    signal: AbortSignal,
    principal?: Principal,
  ): Promise<Outcome<PlanChangesResponse>> {
    const { clock, control, ids, store } = this.#options;
    const authorized = isRestricted(principal)
      ? await control.tryChanges(request.changes, principal)
      : succeed(request);
    if (!authorized.ok) return authorized;
    const { changes } = authorized.value;
    const { serviceIds } = request;
    const facts = await control.factsFor(changes, factsOf(request, principal));
    const steps: PlanStep[] = [];
    for (const change of changes) steps.push({ change, context: await control.contextFor(change) });
    const fork = await store.fork();
    if (!fork.ok) return fork;
    const deadline = clock.now() + planMsMax;
    const work = computePlan(
      new Planner(fork.value, { ids, now: clock.now(), serviceIds }),
      steps,
      () => clock.now() >= deadline,
      facts,
    );
    return (await runInSlices(work, signal)) ?? refuse("aborted", "the plan was canceled");
  }
}
