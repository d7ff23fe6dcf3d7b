// Keeps each service's backup status: when its next backup is due, and how the last one went.
import type { RunBackupRequest, RunBackupResponse } from "@swarmkit/proto/types";
import { backOffDelayMs } from "@swarmkit/spec";
import {
  type BackupStatus,
  backupCommandPolicy,
  backupMethodPolicy,
  backupPolicy,
  currentKey,
  type KitVariables,
  newBackupStatus,
  overdueMs,
  type RestoreRecord,
  repositoryRecords,
  statusRecords,
  swarmKey,
} from "@swarmkit/spec/backups";
import { readLabel } from "@swarmkit/spec/labels";
import { isPolicySet, readPolicy } from "@swarmkit/spec/policies";
import { findNextTime } from "@swarmkit/spec/releases";
import { notFound } from "../control/refusals.ts";
import { type Outcome, succeed } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import { isRecovering } from "../local-data/restore-holds.ts";
import { inForce } from "../records/in-force.ts";
import { changeRecord, findRecord, listRecords, putRecord } from "../records/records.ts";
import type { Batch, ReadView, WriteTransaction } from "../store/types.ts";
import { listSlots, listWrittenVolumes, obstacle } from "./backup-plan.ts";
import { findKit, putKit } from "./repository.ts";

const swarmSchedule = "@hourly";
/** A longer wait after a recovery comes from a clock that was wrong. */
const resumeDelayMsMax: Millis = 90 * 60_000;
const retryDelays = { firstMs: 60_000, maxMs: 15 * 60_000 };
/** For the backup that follows a restore, if the service has no schedule. */
const unscheduledRetriesMax = 3;

export type BackupOutcome =
  | Pick<BackupStatus, "backupId" | "savedAt" | "bytes" | "sizes" | "warning">
  | Pick<BackupStatus, "error">;

/** Brings the records in line with the services' policies and the time. */
export function syncStatuses(store: Batch, wallNow: Millis): void {
  const wanted = new Map<string, Partial<BackupStatus>>();
  const stored = listRecords(store, statusRecords);
  for (const service of store.find("service", { by: "all" })) {
    const { spec } = inForce(store, service);
    const { labels, name } = spec.annotations;
    const hasLabel = readLabel(labels, backupPolicy.label) !== undefined;
    if (!hasLabel && !stored.has(name)) continue;
    const schedule = isPolicySet(backupPolicy, spec) ? readPolicy(backupPolicy, spec) : "";
    // Only a replicated service can have the label.
    const isChosen = hasLabel || spec.replicated === undefined;
    wanted.set(name, {
      serviceId: service.id,
      schedule,
      ...(isChosen && { lastSchedule: schedule }),
    });
  }
  const repository = findRecord(store, repositoryRecords, currentKey);
  if (repository !== undefined) wanted.set(swarmKey, { serviceId: "", schedule: swarmSchedule });
  for (const key of new Set([...stored.keys(), ...wanted.keys()])) {
    let status = stored.get(key) ?? newBackupStatus;
    const {
      serviceId = "",
      schedule = "",
      lastSchedule = status.lastSchedule,
    } = wanted.get(key) ?? {};
    const { id: repositoryId = status.repositoryId, resumeAt = 0 } = repository ?? {};
    const isElsewhere = status.repositoryId !== repositoryId;
    if (isElsewhere) status = { ...status, repositoryId, backupId: "", savedAt: 0, warning: "" };
    // A time in the future comes from a clock that was wrong.
    if (isElsewhere || status.schedule !== schedule || status.plannedAt > wallNow + overdueMs) {
      const nextAt = schedule === "" ? 0 : wallNow;
      status = { ...status, nextAt, plannedAt: wallNow, error: "", failures: 0, retryAt: 0 };
    }
    if (status.nextAt > 0 && resumeAt <= wallNow + resumeDelayMsMax)
      status = { ...status, nextAt: Math.max(status.nextAt, resumeAt) };
    const isOverdue = status.nextAt > 0 && status.nextAt + overdueMs <= wallNow;
    const next = { ...status, serviceId, schedule, lastSchedule, isOverdue };
    store.update((tx) => putRecord(tx, statusRecords, key, next));
  }
}

/** New settings, which have a later `epoch`, end the back-off. An epoch in the future would end every one. */
export function dueAtOf(status: BackupStatus, epoch: Millis, wallNow: Millis): Millis {
  if (status.requested > status.served) return 0;
  if (status.nextAt === 0) return Infinity;
  const isRenewed = status.plannedAt < epoch && epoch <= wallNow;
  return isRenewed ? status.nextAt : Math.max(status.nextAt, status.retryAt);
}

export function enableBackups(
  tx: WriteTransaction,
  kit: KitVariables,
  wallNow: Millis,
  repositoryId?: string,
): Outcome<void> {
  putKit(tx, kit, wallNow, repositoryId);
  requestBackup(tx, swarmKey);
  return succeed(undefined);
}

export function runBackup(
  { serviceId, force, cancel }: RunBackupRequest,
  tx: WriteTransaction,
): Outcome<RunBackupResponse> {
  const key = serviceId === "" ? swarmKey : tx.get("service", serviceId)?.spec.annotations.name;
  if (key === undefined) return notFound("service", serviceId);
  if (cancel) return cancelBackup(tx, key);
  const kit = findKit(tx);
  if (!kit.ok) return kit;
  if (isRecovering(tx))
    return obstacle("the swarm is being recovered; run 'swarmctl backup recover' first");
  return succeed({ ticket: requestBackup(tx, key, force) });
}

function cancelBackup(tx: WriteTransaction, key: string): Outcome<RunBackupResponse> {
  const { isRunning, served } = findStatus(tx, key);
  if (!isRunning) return obstacle(`no backup of ${key} is running; see 'swarmctl backup status'`);
  changeRecord(tx, statusRecords, key, { isCanceled: true });
  return succeed({ ticket: served });
}

export function requestBackup(tx: WriteTransaction, key: string, isForced = false): number {
  const old = findStatus(tx, key);
  const requested = old.requested + 1;
  putRecord(tx, statusRecords, key, { ...old, requested, isForced: old.isForced || isForced });
  return requested;
}

/** `ticket` is the last request that existed when the backup began. */
export function recordOutcome(
  tx: WriteTransaction,
  { key, ticket }: { readonly key: string; readonly ticket: number },
  outcome: BackupOutcome,
  wallNow: Millis,
): void {
  const old = findStatus(tx, key);
  const isForced = old.isForced && old.requested > ticket;
  const served = {
    ...old,
    ...outcome,
    served: ticket,
    isForced,
    isRunning: false,
    isCanceled: false,
  };
  if ("error" in outcome) {
    const retryAt = wallNow + backOffDelayMs(retryDelays, old.failures);
    const givesUp = old.schedule === "" && old.failures >= unscheduledRetriesMax;
    const nextAt = givesUp ? 0 : Math.min(old.nextAt, wallNow);
    putRecord(tx, statusRecords, key, {
      ...served,
      // A request that was queued would start the canceled backup again at once.
      ...(old.isCanceled && { served: old.requested, isForced: false }),
      nextAt,
      plannedAt: wallNow,
      retryAt,
      failures: old.failures + 1,
    });
    return;
  }
  putRecord(tx, statusRecords, key, { ...served, ...planNext(old, wallNow) });
  // The data is of no use without the service's spec, secrets and image.
  if (key !== swarmKey) requestBackup(tx, swarmKey);
}

/** Lets the next backups of a service, and of all others that have these volumes, differ in any way from the previous ones. */
export function acceptData(
  tx: WriteTransaction,
  service: string,
  volumes: readonly string[],
): void {
  for (const [key, { dataIds }] of listRecords(tx, statusRecords)) {
    if (key === service || volumes.some((name) => dataIds.includes(`"${name}/`)))
      changeRecord(tx, statusRecords, key, { sizes: "{}", dataIds: "{}", needsForce: false });
  }
}

/**
 * Makes the backups of the restored volumes due, or a recovery would bring the discarded data back. Unlike a requested
 * backup, a due one waits for its task to start, and for `resumeAt`, which protects the original from a drill.
 */
export function backUpRestored(
  tx: WriteTransaction,
  restore: RestoreRecord,
  wallNow: Millis,
): void {
  if (restore.isRecovery && restore.backupId === "") return;
  const restored = restore.heldVolumes;
  const due = { isOutdated: true, nextAt: wallNow, plannedAt: wallNow, retryAt: 0, failures: 0 };
  for (const [key, { serviceId }] of listRecords(tx, statusRecords)) {
    const stored = tx.get("service", serviceId);
    if (stored === undefined) continue;
    const { spec } = inForce(tx, stored);
    if (!isPolicySet(backupCommandPolicy, spec) && !isPolicySet(backupMethodPolicy, spec)) continue;
    const volumes = listSlots(tx, stored).flatMap((slot) => listWrittenVolumes(tx, stored, slot));
    if (volumes.some(({ name }) => restored.includes(name)))
      changeRecord(tx, statusRecords, key, due);
  }
}

export function planNext({ schedule }: BackupStatus, wallNow: Millis): Partial<BackupStatus> {
  const nextAt = schedule && findNextTime({ expression: schedule, zone: "UTC" }, wallNow);
  const times = { nextAt: nextAt || 0, plannedAt: wallNow, retryAt: 0 };
  return { ...times, error: "", failures: 0, isOverdue: false };
}

export function findStatus(view: ReadView, key: string): BackupStatus {
  return findRecord(view, statusRecords, key) ?? newBackupStatus;
}
