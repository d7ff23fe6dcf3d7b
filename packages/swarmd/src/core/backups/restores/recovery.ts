// What becomes of backups and restores when the swarm itself is restored.

import type { ResumeRecoveryRequest } from "@swarmkit/proto/types";
import {
  currentKey,
  isRestoreActive,
  listFilled,
  parseCopyKey,
  recoveryRecords,
  restoreRecords,
  statusRecords,
} from "@swarmkit/spec/backups";
import type { ControlContext } from "../../control/context.ts";
import { type Outcome, succeed } from "../../lib/outcome.ts";
import { changeRecord, findRecord, listRecords, removeRecord } from "../../records/records.ts";
import type { WriteTransaction } from "../../store/types.ts";
import { obstacle } from "../backup-plan.ts";
import { describeSuspension } from "../save-job.ts";
import { removeLoader } from "./restore-dumps.ts";
import { finishRestore } from "./restore-steps.ts";

/** A restore that was under way in a snapshot may have finished since, and repeating it would discard newer data. */
export function abandonRestores(tx: WriteTransaction): void {
  const error =
    "the swarm was restored from a snapshot, so this restore may have finished; check the data first";
  for (const [key, restore] of listRecords(tx, restoreRecords))
    if (isRestoreActive(restore)) finishRestore(tx, key, { error });
}

export function removeRestores(tx: WriteTransaction): void {
  for (const key of listRecords(tx, restoreRecords).keys()) {
    removeLoader(tx, key);
    removeRecord(tx, restoreRecords, key);
  }
}

/** A backup could save an outdated copy, because the node with the current one may not have joined yet. */
export function suspendBackups(tx: WriteTransaction): void {
  for (const [key, { requested }] of listRecords(tx, statusRecords))
    changeRecord(tx, statusRecords, key, {
      needsForce: true,
      error: describeSuspension(key),
      isForced: false,
      served: requested,
    });
}

/** The requests and errors concern data on hosts that are lost. */
export function resetBackups(tx: WriteTransaction): void {
  for (const [key, { requested }] of listRecords(tx, statusRecords))
    changeRecord(tx, statusRecords, key, {
      served: requested,
      isForced: false,
      isCanceled: false,
      needsForce: false,
      isOutdated: false,
      error: "",
    });
}

/** The first call says that all hosts have joined. Later ones repeat what has failed, but never replace data that is in use. */
export function resumeRecovery(
  { keptCopies = [] }: Partial<ResumeRecoveryRequest>,
  tx: WriteTransaction,
  { now }: Pick<ControlContext, "now">,
): Outcome<object> {
  const recovery = findRecord(tx, recoveryRecords, currentKey);
  if (recovery === undefined) return obstacle("this swarm was not built from a recovery kit");
  if (recovery.phase === "joining" || recovery.phase === "done") keepSurvivors(tx, keptCopies);
  if (recovery.phase === "joining")
    changeRecord(tx, recoveryRecords, currentKey, { phase: "placing" });
  if (recovery.phase !== "done") return succeed({});
  const failed = [...listRecords(tx, restoreRecords)].filter(
    ([, it]) => it.isRecovery && it.phase === "failed" && (it.isIncomplete || it.releasedAt > 0),
  );
  // A service that has not stayed up has its data, so it is only watched again.
  const watched = { phase: "replacing", releasedAt: Math.floor(now) } as const;
  for (const [key, { isIncomplete }] of failed)
    changeRecord(tx, restoreRecords, key, {
      ...(isIncomplete ? { phase: "waiting" } : watched),
      error: "",
    });
  const phase = recovery.imagesError !== "" ? "images" : failed.length > 0 ? "data" : "done";
  changeRecord(tx, recoveryRecords, currentKey, { phase });
  return succeed({});
}

/** Nobody is asked again about data that the recovery has begun to fill, so the earlier choice stands for that. */
function keepSurvivors(tx: WriteTransaction, copies: readonly string[]): void {
  const restores = [...listRecords(tx, restoreRecords)].filter(([, it]) => it.isRecovery);
  const filled = new Set(restores.flatMap(([, it]) => listFilled(it)));
  for (const [key, { heldVolumes, isIncomplete, phase, survivors: earlier }] of restores) {
    if (!isIncomplete || (phase !== "waiting" && phase !== "failed")) continue;
    const survivors = [
      ...earlier.filter((it) => filled.has(parseCopyKey(it).name)),
      ...copies.filter((it) => heldVolumes.includes(parseCopyKey(it).name)),
    ];
    changeRecord(tx, restoreRecords, key, { survivors: [...new Set(survivors)] });
  }
}
