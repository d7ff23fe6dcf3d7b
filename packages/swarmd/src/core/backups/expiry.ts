// Records the removal of backups.
import type { BackupEntry } from "@swarmkit/proto/types";
import {
  currentKey,
  pinRecords,
  repositoryRecords,
  statusRecords,
  swarmKey,
  verificationRecords,
} from "@swarmkit/spec/backups";
import type { Millis } from "../lib/time.ts";
import { isDrill } from "../records/drill.ts";
import { changeRecord, listRecords, removeRecord } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { findStatus, requestBackup } from "./backup-status.ts";
import type { Catalog } from "./catalog.ts";
import { findLineage, listHistory, omitUnmarkedDrills } from "./lineage.ts";
import { listProtectedIds } from "./pins.ts";
import { findRepository } from "./repository.ts";
import { selectExpired } from "./retention.ts";
import { findVerification } from "./verification.ts";

/** Bounds the repository's record. The others expire after the next backup. */
const expiredMax = 500;
const idsPerEventMax = 20;

/** The choice is committed first, so that a backup is either pinned or removed. */
export function beginExpiry(
  tx: WriteTransaction,
  catalog: Catalog,
  now: Millis,
): readonly BackupEntry[] {
  const statuses = listRecords(tx, statusRecords);
  const complete = omitUnmarkedDrills(catalog).map((it) => ({
    ...it,
    rule: it.rule || (statuses.get(it.service)?.firstRule ?? ""),
  }));
  const request = { lineage: findLineage(tx).id, now, protectedIds: listProtectedIds(tx) };
  const expired = selectExpired({ ...catalog, complete }, request).slice(0, expiredMax);
  changeRecord(tx, repositoryRecords, currentKey, { expiredIds: expired.map(({ id }) => id) });
  return expired;
}

/** `expiryError` is empty once backups have been forgotten and their space has been freed. */
export function recordExpiry(tx: WriteTransaction, expiryError: string): void {
  const failure = { expiryFailures: findRepository(tx).expiryFailures + 1, expiredIds: [] };
  changeRecord(tx, repositoryRecords, currentKey, {
    expiryError,
    expiryFailures: 0,
    ...(expiryError && failure),
  });
}

/** Causes an event for each service, and replaces a latest backup that is gone. */
export function recordRemoval(
  tx: WriteTransaction,
  removed: readonly Pick<BackupEntry, "id" | "service">[],
  remaining: Catalog,
  reason: string,
): void {
  const statuses = listRecords(tx, statusRecords);
  const byKey = Map.groupBy(removed, ({ service }) => (statuses.has(service) ? service : swarmKey));
  for (const [key, backups] of byKey) {
    const ids = backups.map(({ id }) => id);
    for (const id of ids) {
      // The pin still protects the other files of a backup that has lost one.
      if (remaining.incomplete.some((it) => it.id === id))
        changeRecord(tx, pinRecords, id, { repositoryId: "" });
      else removeRecord(tx, pinRecords, id);
    }
    const more = ids.length > idsPerEventMax ? ` and ${ids.length - idsPerEventMax} more` : "";
    const removal = `removed ${ids.slice(0, idsPerEventMax).join(", ")}${more} (${reason})`;
    changeRecord(tx, statusRecords, key, { removal });
    if (ids.includes(findVerification(tx, key).backupId))
      changeRecord(tx, verificationRecords, key, { backupId: "", savedAt: 0, verifiedAt: 0 });
    const { backupId, schedule } = findStatus(tx, key);
    if (!ids.includes(backupId)) continue;
    const {
      id = "",
      bytes = 0,
      timeMs = 0,
    } = listHistory(tx, remaining).findLast(({ service }) => service === key) ?? {};
    changeRecord(tx, statusRecords, key, { backupId: id, bytes, savedAt: timeMs });
    if (schedule !== "" && id === "" && !isDrill(tx)) requestBackup(tx, key);
  }
}

/** restic cannot tell that a snapshot file was deleted. These are the backups that the swarm has promised to have. */
export function listVanished(
  view: ReadView,
  { complete }: Catalog,
): readonly Pick<BackupEntry, "id" | "service">[] {
  const { id: current } = findRepository(view);
  const promised = new Map<string, string>();
  for (const [id, { repositoryId, service }] of listRecords(view, pinRecords))
    if (repositoryId === current) promised.set(id, service);
  for (const [key, it] of [
    ...listRecords(view, statusRecords),
    ...listRecords(view, verificationRecords),
  ])
    if (
      it.repositoryId === current &&
      it.backupId !== "" &&
      (it.serviceId !== "" || key === swarmKey)
    )
      promised.set(it.backupId, key);
  for (const { id } of complete) promised.delete(id);
  return [...promised].map(([id, service]) => ({ id, service }));
}
