// Schedules the checks of the repository, and leads a repair through its phases.

import type { CheckBackupsRequest } from "@swarmkit/proto/types";
import { backOffDelayMs } from "@swarmkit/spec";
import {
  type CheckRecord,
  checkPhases,
  checkRecords,
  type KitVariables,
  newCheck,
  statusRecords,
  swarmKey,
  verificationRecords,
} from "@swarmkit/spec/backups";
import { type Outcome, succeed } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import { changeRecord, findRecord, listRecords, putRecord } from "../records/records.ts";
import type { Batch, ReadView, WriteTransaction } from "../store/types.ts";
import { obstacle } from "./backup-plan.ts";
import { requestBackup } from "./backup-status.ts";
import { checkWriter } from "./lineage.ts";
import { checkEnabled, checkNoRecovery, findKit, findRepository } from "./repository.ts";

const intervalMs: Millis = 24 * 3_600_000;
const retryDelays = { firstMs: 15 * 60_000, maxMs: 4 * 3_600_000 };
/** Follows any other warning of a backup. */
export const damageWarning =
  "the repository is damaged, so no backup expires; run 'swarmctl backup repair'";

export interface CheckJob {
  readonly kind: "check";
  readonly kit: KitVariables;
  readonly repositoryId: string;
  readonly check: CheckRecord;
  readonly begunAt: Millis;
}

export function findCheck(view: ReadView, id: string = findRepository(view).id): CheckRecord {
  return findRecord(view, checkRecords, id) ?? newCheck;
}

export function changeCheck(
  tx: WriteTransaction,
  changes: Partial<CheckRecord>,
  id: string = findRepository(tx).id,
): Outcome<object> {
  putRecord(tx, checkRecords, id, { ...findCheck(tx, id), ...changes });
  return succeed({});
}

export function checkBackups(
  { cancel, force, readData, repair }: CheckBackupsRequest,
  tx: WriteTransaction,
): Outcome<object> {
  const { lostIds, phase } = findCheck(tx);
  if (cancel && phase === "idle") return obstacle("no check or repair is running");
  if (cancel) return changeCheck(tx, { phase: "idle", error: "it was canceled", nextAt: 0 });
  const refusal = checkEnabled(tx) ?? checkWriter(tx) ?? checkNoRecovery(tx);
  if (refusal !== undefined) return refusal;
  const check = readData ? "read" : "check";
  // The work in progress includes what is requested.
  if (checkPhases.indexOf(phase) >= checkPhases.indexOf(repair ? "repair" : check))
    return force
      ? obstacle("a repair is running; wait for it with 'swarmctl backup repair'")
      : succeed({});
  if (!repair) return changeCheck(tx, { phase: check });
  const abandonedIds = force ? lostIds : [];
  return changeCheck(tx, {
    phase: "repair",
    isForced: force,
    abandonedIds,
    healedIds: [],
    droppedPacks: [],
  });
}

/** `damage` is empty if the error does not prove any. A truncated pack fails like a lost connection, so a check decides. */
export function recordReadFailure(
  tx: WriteTransaction,
  id: string,
  damage: string,
): Outcome<object> {
  const old = findCheck(tx, id);
  if (old.damage !== "") return succeed({});
  const needsCheck = damage === "" && old.phase === "idle";
  return changeCheck(tx, needsCheck ? { phase: "check" } : { damage }, id);
}

export function beginCheck(store: Batch, wallNow: Millis): CheckJob | undefined {
  const kit = findKit(store);
  const { nextAt, phase } = findCheck(store);
  const change = (changes: Partial<CheckRecord>) =>
    store.update((tx) => void changeCheck(tx, changes));
  if (!kit.ok) return undefined;
  const refusal = checkWriter(store);
  if (refusal !== undefined) {
    if (phase !== "idle") change({ phase: "idle", error: refusal.message });
    return undefined;
  }
  // A later time comes from a clock that was wrong.
  if (nextAt === 0 || nextAt > wallNow + intervalMs) change({ nextAt: wallNow + intervalMs });
  else if (phase === "idle" && nextAt <= wallNow) change({ phase: "check" });
  const check = findCheck(store);
  const isSaving = [...listRecords(store, statusRecords).values()].some(
    (it) => it.requested > it.served,
  );
  if (check.phase === "idle" || (check.phase === "confirm" && isSaving)) return undefined;
  return {
    kind: "check",
    kit: kit.value,
    repositoryId: findRepository(store).id,
    check,
    begunAt: wallNow,
  };
}

/** Whether the job has been canceled, or a more thorough one requested. */
export function isReplaced(view: ReadView, { check, repositoryId }: CheckJob): boolean {
  const { isForced, phase } = findCheck(view, repositoryId);
  return phase !== check.phase || isForced !== check.isForced;
}

export function finishCheck(
  tx: WriteTransaction,
  job: CheckJob,
  error: string,
  wallNow: Millis,
): void {
  if (isReplaced(tx, job)) return;
  const { failures, phase } = job.check;
  const change = (changes: Partial<CheckRecord>) =>
    changeCheck(tx, { phase: "idle", error, failures: 0, ...changes }, job.repositoryId);
  if (error !== "") {
    change({ failures: failures + 1, nextAt: wallNow + backOffDelayMs(retryDelays, failures) });
  } else if (phase === "repair") {
    change({ phase: "confirm" });
    for (const [key, { backupId, schedule, serviceId }] of listRecords(tx, statusRecords))
      if (serviceId !== "" && (schedule !== "" || backupId !== "")) requestBackup(tx, key);
    requestBackup(tx, swarmKey);
  } else {
    // However long a check takes, backups get half a day before the next one.
    change({
      checkedAt: wallNow,
      nextAt: Math.max(job.begunAt + intervalMs, wallNow + intervalMs / 2),
    });
    if (job.check.damage !== "" && findCheck(tx).damage === "") closeDamage(tx, wallNow);
  }
}

/** Repeats the verifications that have failed, and withdraws the warnings. */
function closeDamage(tx: WriteTransaction, wallNow: Millis): void {
  for (const [key, { failures }] of listRecords(tx, verificationRecords))
    if (failures > 0) changeRecord(tx, verificationRecords, key, { nextAt: wallNow });
  for (const [key, { warning }] of listRecords(tx, statusRecords))
    changeRecord(tx, statusRecords, key, {
      warning: warning.replace(damageWarning, "").replace(/; $/, ""),
    });
}

/** A restored state may predate a repair. */
export function recheckDamage(tx: WriteTransaction): void {
  if (findCheck(tx).damage !== "") changeCheck(tx, { phase: "read", lostIds: [] });
}
