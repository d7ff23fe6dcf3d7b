// Advances a held update: runs its hook, watches its canaries, and promotes them when they have proved themselves.
// The updater replaces the canaries' tasks.

import type { Service } from "@swarmkit/proto/types";
import { isInOvertime } from "@swarmkit/spec/health";
import { canaryKeys } from "@swarmkit/spec/in-force";
import { readPolicy } from "@swarmkit/spec/policies";
import { type HoldRecord, holdRecords, promoteAfterPolicy } from "@swarmkit/spec/releases";
import { wireTexts } from "@swarmkit/spec/text";
import type { IdSource } from "../../lib/ids.ts";
import type { Millis } from "../../lib/time.ts";
import { removeRecord } from "../../records/records.ts";
import { findCrashedCanaries, findHealthySince } from "../../releases/canaries.ts";
import { findHold, findHoldAfterHook, writeHold } from "../../releases/holds.ts";
import { isRunActive, listRuns, startRun } from "../../releases/runs.ts";
import type { Batch, WriteTransaction } from "../../store/types.ts";
import { planUpdate, rollsBack } from "../update/update-plan.ts";
import { writePaused, writeRolledBack } from "../update/update-status.ts";

export interface HoldMoment {
  readonly store: Batch;
  readonly ids: IdSource;
  readonly now: Millis;
}

/** Returns when the canaries are due for promotion. */
export function tendHold({ ids, now, store }: HoldMoment, service: Service): Millis | undefined {
  const hold = findHold(store, service);
  if (hold === undefined)
    store.update((transaction) => removeRecord(transaction, holdRecords, service.id));
  if (hold === undefined || hold.failure !== "") return undefined;
  if (hold.stage === "hook")
    store.update((transaction) => tendHook(transaction, service, hold, { ids, now }));
  return hold.stage === "promotion" ? tendCanaries(store, service, hold, now) : undefined;
}

function tendHook(
  tx: WriteTransaction,
  service: Service,
  hold: HoldRecord,
  { ids, now }: Omit<HoldMoment, "store">,
): void {
  if (hold.hasHookPassed) return;
  const runs = listRuns(tx, service.id);
  if (hold.hookId === "") {
    // Two migrations must not run at once, so an earlier version's hook finishes first.
    if (hold.isPaused || runs.some((run) => isRunActive(tx, run))) return;
    const hookId = ids();
    startRun(tx, service, { id: hookId, trigger: "hook", plannedAt: 0, now });
    writeHold(tx, service, { ...hold, hookId }, now);
    return;
  }
  const run = runs.find(({ serviceId }) => serviceId === hold.hookId);
  if (run?.result === "succeeded") {
    // An update that must wait stays in this stage, so that nothing of it applies yet.
    const waits = hold.isPaused || hold.isStaged;
    writeHold(
      tx,
      service,
      waits ? { ...hold, hasHookPassed: true } : findHoldAfterHook(service, now),
      now,
    );
  } else if (run === undefined || tx.get("service", hold.hookId) === undefined) {
    writeHold(tx, service, { ...hold, failure: "its job was removed" }, now);
  } else if (run.result !== "running")
    writeHold(tx, service, { ...hold, failure: run.error || run.result }, now);
}

function tendCanaries(
  store: Batch,
  service: Service,
  hold: HoldRecord,
  now: Millis,
): Millis | undefined {
  const { failureAction, maxFailureRatio } = planUpdate(store, service);
  const failed = findCrashedCanaries(store, service, hold);
  const [first] = failed;
  if (
    first !== undefined &&
    failureAction !== "CONTINUE" &&
    failed.length / canaryKeys(hold).size > maxFailureRatio
  ) {
    const write = rollsBack(store, failureAction, first.id) ? writeRolledBack : writePaused;
    const why = isInOvertime(first.status) && { reason: wireTexts.startOverdue.format() };
    store.update((transaction) => write(transaction, service, { taskId: first.id, ...why, now }));
    return undefined;
  }
  const healthySince = hold.isPaused ? undefined : findHealthySince(store, service, hold);
  const dueAt =
    (healthySince ?? Number.POSITIVE_INFINITY) + readPolicy(promoteAfterPolicy, service.spec);
  if (dueAt > now) return Number.isFinite(dueAt) ? dueAt : undefined;
  store.update((transaction) => writeHold(transaction, service, undefined, now));
  return undefined;
}
