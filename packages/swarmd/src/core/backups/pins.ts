// The backups that retention must not remove.
import type { BackupEntry } from "@swarmkit/proto/types";
import {
  isRestoreActive,
  pinRecords,
  restoreRecords,
  verificationRecords,
} from "@swarmkit/spec/backups";
import { type Outcome, type Refusal, refuse, succeed } from "../lib/outcome.ts";
import { checkFirstUse } from "../records/manager-support.ts";
import { findRecord, listRecords, putRecord } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { obstacle } from "./backup-plan.ts";
import { findRepository } from "./repository.ts";

export function listProtectedIds(view: ReadView): readonly string[] {
  const verified = [...listRecords(view, verificationRecords).values()].map((it) => it.backupId);
  return [...listRecords(view, pinRecords).keys(), ...verified, ...listRestoringIds(view)];
}

export function isPinned(view: ReadView, id: string): boolean {
  return findRecord(view, pinRecords, id) !== undefined;
}

export function pinBackup(tx: WriteTransaction, { id, service }: BackupEntry): Outcome<object> {
  const refusal = checkFirstUse(tx, "backup-history");
  if (refusal !== undefined) return refusal;
  if (findRepository(tx).expiredIds.includes(id))
    return refuse("not-found", `backup ${id} has just expired`);
  putRecord(tx, pinRecords, id, { service, repositoryId: findRepository(tx).id });
  return succeed({});
}

export function checkRemovable(view: ReadView, id: string): Refusal | undefined {
  if (isPinned(view, id))
    return obstacle(`backup ${id} is pinned; run 'swarmctl backup unpin ${id}' first`);
  if (listRestoringIds(view).includes(id))
    return obstacle(
      `a restore needs backup ${id}; wait for it, or if it has failed, choose another backup with 'swarmctl backup restore SERVICE --id ID', or use --cancel to start the service without its data`,
    );
  return undefined;
}

function listRestoringIds(view: ReadView): readonly string[] {
  return [...listRecords(view, restoreRecords).values()]
    .filter((restore) => isRestoreActive(restore) || restore.isIncomplete)
    .map(({ backupId }) => backupId);
}
