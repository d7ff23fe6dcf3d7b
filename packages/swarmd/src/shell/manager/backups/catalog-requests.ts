// Serves the requests that are decided on the repository's present list of backups.
import type {
  BackupEntry,
  ListBackupsRequest,
  ListBackupsResponse,
  PinBackupRequest,
  RemoveBackupsRequest,
  TakeOverRepositoryResponse,
} from "@swarmkit/proto/types";
import { isAppendOnly, pinRecords } from "@swarmkit/spec/backups";
import { resumeBackups } from "../../../core/backups/backup-status.ts";
import type { Catalog } from "../../../core/backups/catalog.ts";
import { findCheck } from "../../../core/backups/check-job.ts";
import {
  checkNoDrill,
  checkWriter,
  listHistory,
  takeOverRepository,
} from "../../../core/backups/lineage.ts";
import { listRestorable } from "../../../core/backups/other-swarms.ts";
import { checkRemovable, isPinned, pinBackup } from "../../../core/backups/pins.ts";
import { findKit } from "../../../core/backups/repository.ts";
import { succeed } from "../../../core/lib/outcome.ts";
import { checkFirstUse } from "../../../core/records/manager-support.ts";
import { removeRecord } from "../../../core/records/records.ts";
import { RefusalError, unwrap } from "../../base/refusal-error.ts";
import type { JobContext } from "./job-context.ts";
import { removeBackups } from "./remove-backups.ts";

export interface CatalogContext extends JobContext {
  readonly catalog: Catalog;
  readonly author: string;
}

/** Foreign backups are listed only on request, because clients take the last one for the latest. */
export function serveList(
  { all, service }: ListBackupsRequest,
  { catalog, store }: CatalogContext,
): ListBackupsResponse {
  const view = store.view();
  const { lostIds } = findCheck(view);
  const history = new Set(listHistory(view, catalog));
  const backups = (all ? listRestorable(catalog) : [...history])
    .filter((it) => service === "" || it.service === service)
    .map((it) => ({
      ...it,
      isForeign: !history.has(it),
      isLost: lostIds.includes(it.id),
      isPinned: isPinned(view, it.id),
    }));
  return { backups };
}

export async function servePin(
  { backupId, unpin }: PinBackupRequest,
  { author, catalog, store }: CatalogContext,
): Promise<object> {
  const backup = findBackup(
    [...listRestorable(catalog), ...(unpin ? catalog.incomplete : [])],
    backupId,
  );
  const outcome = await store.write<unknown>((tx) => {
    if (unpin) return succeed(removeRecord(tx, pinRecords, backupId));
    return checkWriter(tx, catalog) ?? pinBackup(tx, backup);
  }, author);
  unwrap(outcome);
  return {};
}

export async function serveRemoval(
  { backupIds }: RemoveBackupsRequest,
  context: CatalogContext,
): Promise<object> {
  const { author, catalog, store } = context;
  const view = store.view();
  if (isAppendOnly(unwrap(findKit(view))))
    throw new RefusalError(
      "failed-precondition",
      "the repository is append-only; use restic with credentials that may delete",
    );
  const backups = [...new Set(backupIds)].map((id) => findBackup(listRestorable(catalog), id));
  const refusal =
    checkWriter(view, catalog) ?? backupIds.map((id) => checkRemovable(view, id)).find(Boolean);
  if (refusal !== undefined) throw new RefusalError(refusal.code, refusal.message);
  await removeBackups(context, backups, `by ${author || "an administrator"}`);
  return {};
}

export async function serveTakeOver(
  _request: object,
  { author, catalog, ids, store }: CatalogContext,
): Promise<TakeOverRepositoryResponse> {
  const outcome = await store.write((tx) => {
    const refusal = checkNoDrill(tx) ?? checkFirstUse(tx, "backup-history");
    if (refusal !== undefined) return refusal;
    takeOverRepository(tx, catalog, ids().slice(0, 12));
    return succeed({ ticket: resumeBackups(tx) });
  }, author);
  return unwrap(outcome);
}

function findBackup(backups: readonly BackupEntry[], id: string): BackupEntry {
  const backup = backups.find((it) => it.id === id);
  if (backup?.otherSwarmId)
    throw new RefusalError(
      "failed-precondition",
      `backup ${id} belongs to swarm ${backup.otherSwarmId}; only that swarm can pin or remove it`,
    );
  if (backup !== undefined) return backup;
  throw new RefusalError("not-found", `backup ${id} not found; run 'swarmctl backup ls --all'`);
}
