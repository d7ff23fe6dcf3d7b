// Keeps each service's backup status: when its next backup is due, and how the last one went.

import type { RunBackupRequest, RunBackupResponse, Service } from "@swarmkit/proto/types";
import { backOffDelayMs } from "@swarmkit/spec";
import {
  type BackupStatus,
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
import { listSlots, userOfSlot } from "@swarmkit/spec/data-model";
import { inForce } from "@swarmkit/spec/in-force";
import { readLabel } from "@swarmkit/spec/labels";
import { isPolicySet, readPolicy } from "@swarmkit/spec/policies";
import { findNextTime, ownerIdOf } from "@swarmkit/spec/releases";
import { stackOf } from "@swarmkit/spec/stack";
import { toMs } from "@swarmkit/spec/text";
import { type ControlContext, isByDeployer } from "../control/context.ts";
import { notFound } from "../control/refusals.ts";
import { type Outcome, succeed } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import { isHeldFor } from "../local-data/restore-holds.ts";
import { isDrill } from "../records/drill.ts";
import { changeRecord, findRecord, listRecords, putRecord } from "../records/records.ts";
import { findRevisedAt } from "../releases/revisions.ts";
import type { Batch, ReadView, WriteTransaction } from "../store/types.ts";
import { noMethod, obstacle } from "./backup-plan.ts";
import { volumeOf } from "./data-checks.ts";
import { checkNoDrill } from "./lineage.ts";
import { checkEnabled, checkNoRecovery, findRepository, putKit } from "./repository.ts";
import { ruleOf } from "./retention.ts";
import { hasBackupMethod, listSavedData } from "./saved-data.ts";

/** Keeps all backups that an earlier service of the same name has left. */
const unknownRule = "unknown";
const swarmSchedule = "@hourly";
/** A longer wait after a recovery comes from a clock that was wrong. */
const resumeDelayMsMax: Millis = 90 * 60_000;
/** One backup of the swarm covers the services that a deployment changes together. */
const changeDelayMs: Millis = 3000;
/** Bounds the rate of the backups that such changes cause. */
const changeGapMsMin: Millis = 15_000;
const retryDelays = { firstMs: 60_000, maxMs: 15 * 60_000 };
/** For the backup that follows a restore, if the service has no schedule. */
const unscheduledRetriesMax = 3;

export type BackupOutcome =
  | Pick<BackupStatus, "backupId" | "savedAt" | "bytes" | "sizes" | "warning">
  | Pick<BackupStatus, "error">;

/** Brings the records in line with the services' policies and the time. */
export function syncStatuses(store: Batch, wallNow: Millis): void {
  const wanted = new Map<string, Partial<BackupStatus>>();
  const withoutMethod = new Set<string>();
  const stored = listRecords(store, statusRecords);
  for (const service of store.find("service", { by: "all" })) {
    const { spec } = inForce(store, service);
    const { labels, name } = spec.annotations;
    const hasLabel = readLabel(labels, backupPolicy.label) !== undefined;
    if (!hasLabel && !stored.has(name)) continue;
    if (!hasBackupMethod({ spec })) withoutMethod.add(name);
    const schedule = isPolicySet(backupPolicy, spec) ? readPolicy(backupPolicy, spec) : "";
    // Only a replicated service can have the label.
    const isChosen = hasLabel || spec.replicated === undefined;
    wanted.set(name, {
      serviceId: service.id,
      schedule,
      firstRule: ruleOf(schedule, spec),
      ...(isChosen && { lastSchedule: schedule }),
    });
  }
  const repository = findRecord(store, repositoryRecords, currentKey);
  if (repository !== undefined)
    wanted.set(swarmKey, {
      serviceId: "",
      schedule: swarmSchedule,
      firstRule: ruleOf(swarmSchedule),
    });
  for (const key of new Set([...stored.keys(), ...wanted.keys()])) {
    let status = stored.get(key) ?? newBackupStatus;
    const {
      serviceId = "",
      schedule = "",
      firstRule = unknownRule,
      lastSchedule = status.lastSchedule,
    } = wanted.get(key) ?? {};
    const { id: repositoryId = status.repositoryId, resumeAt = 0 } = repository ?? {};
    const isElsewhere = status.repositoryId !== repositoryId;
    if (isElsewhere) status = { ...status, repositoryId, backupId: "", savedAt: 0, warning: "" };
    const isNew = isElsewhere || (serviceId !== "" && serviceId !== status.serviceId);
    // A time in the future comes from a clock that was wrong.
    if (isNew || status.schedule !== schedule || status.plannedAt > wallNow + overdueMs) {
      const nextAt = schedule === "" ? 0 : wallNow;
      status = { ...status, nextAt, plannedAt: wallNow, error: "", failures: 0, retryAt: 0 };
    }
    if (key === swarmKey && status.nextAt > wallNow)
      status = { ...status, nextAt: planAfterChanges(store, status, wallNow) };
    // No later backup would clear this failure. The delay lets a waiting client read it.
    if (withoutMethod.has(key) && schedule === "" && status.retryAt <= wallNow)
      status = { ...status, nextAt: 0, error: "", failures: 0, retryAt: 0 };
    if (status.nextAt > 0 && resumeAt <= wallNow + resumeDelayMsMax)
      status = { ...status, nextAt: Math.max(status.nextAt, resumeAt) };
    if (isDrill(store)) status = { ...status, nextAt: 0, retryAt: 0, isOutdated: false };
    const isOverdue = status.nextAt > 0 && status.nextAt + overdueMs <= wallNow;
    const next = {
      ...status,
      serviceId,
      schedule,
      lastSchedule,
      isOverdue,
      firstRule: status.firstRule || (stored.has(key) ? firstRule : unknownRule),
    };
    store.update((tx) => putRecord(tx, statusRecords, key, next));
  }
}

/** Brings the swarm's backup forward if it lacks a spec from a stack that has backups, because a removal also deletes the secrets. */
function planAfterChanges(
  view: ReadView,
  { nextAt, savedAt }: BackupStatus,
  wallNow: Millis,
): Millis {
  const services = view.find("service", { by: "all" }).filter(({ spec }) => !ownerIdOf(spec));
  const groups = [...Map.groupBy(services, (it) => stackOf(it) || it.id).values()];
  const changes = groups
    .filter((group) => group.some((it) => findStatus(view, it.spec.annotations.name).savedAt > 0))
    .flat()
    // A restore ignores a spec that was saved while a hook or a canary held it.
    .flatMap((service) => [findRevisedAt(view, service), toMs(service.updateStatus?.completedAt)])
    .filter((time) => time > savedAt && time <= wallNow);
  const dueAt = Math.max(Math.min(...changes) + changeDelayMs, savedAt + changeGapMsMin);
  return Math.min(nextAt, Math.floor(dueAt));
}

export function dueAtOf({ nextAt, requested, retryAt, served }: BackupStatus): Millis {
  if (requested > served) return 0;
  return nextAt === 0 ? Infinity : Math.max(nextAt, retryAt);
}

/** Whether a time of the schedule has come. A new schedule and a restore make a backup due without one. */
export function isOnSchedule({ nextAt, schedule }: BackupStatus, wallNow: Millis): boolean {
  if (schedule === "" || nextAt === 0) return false;
  return (findNextTime({ expression: schedule, zone: "UTC" }, nextAt - 1) ?? Infinity) <= wallNow;
}

export function enableBackups(
  tx: WriteTransaction,
  kit: KitVariables,
  wallNow: Millis,
  repositoryId?: string,
): Outcome<void> {
  const { epoch, id } = findRepository(tx);
  // A drill under 0.4.0 stops writing only for a swarm with an earlier epoch.
  putKit(tx, kit, id === repositoryId ? Math.min(epoch, wallNow) : wallNow, repositoryId);
  resumeBackups(tx);
  return succeed(undefined);
}

/** Ends the back-off of failed backups, and returns the ticket of a backup of the swarm. */
export function resumeBackups(tx: WriteTransaction): number {
  for (const key of listRecords(tx, statusRecords).keys())
    changeRecord(tx, statusRecords, key, { retryAt: 0 });
  return requestBackup(tx, swarmKey);
}

export function runBackup(
  { serviceId, force, cancel }: RunBackupRequest,
  tx: WriteTransaction,
  context: Pick<ControlContext, "principal"> = {},
): Outcome<RunBackupResponse> {
  const service = tx.get("service", serviceId);
  const key = serviceId === "" ? swarmKey : service?.spec.annotations.name;
  if (key === undefined) return notFound("service", serviceId);
  if (cancel) return cancelBackup(tx, key);
  const refusal = checkEnabled(tx) ?? checkNoDrill(tx) ?? checkNoRecovery(tx);
  if (refusal !== undefined) return refusal;
  if (service && !hasBackupMethod(inForce(tx, service))) return obstacle(noMethod);
  const ticket = requestBackup(tx, key, force);
  if (isByDeployer(context)) changeRecord(tx, statusRecords, key, { deployersTicket: ticket });
  return succeed({ ticket });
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
    const saved = Object.keys(dataIds).map(volumeOf);
    if (key === service || volumes.some((name) => saved.includes(name)))
      changeRecord(tx, statusRecords, key, { sizes: {}, dataIds: {}, needsForce: false });
  }
}

/**
 * Makes the backups of the restored volumes due, or a recovery would bring the discarded data back. Unlike a requested
 * backup, a due one waits for its task to start.
 */
export function backUpRestored(
  tx: WriteTransaction,
  restore: RestoreRecord,
  wallNow: Millis,
): void {
  if (restore.isRecovery && restore.backupId === "") return;
  const due = { isOutdated: true, nextAt: wallNow, plannedAt: wallNow, retryAt: 0, failures: 0 };
  for (const [key, { serviceId }] of listRecords(tx, statusRecords)) {
    const stored = tx.get("service", serviceId);
    if (stored === undefined || !hasBackupMethod(inForce(tx, stored))) continue;
    const savesRestored = (slot: number): boolean =>
      isHeldFor(tx, restore, userOfSlot(tx, stored, slot)) &&
      listSavedData(tx, stored, slot).some(({ name }) => restore.heldVolumes.includes(name));
    if (listSlots(tx, stored).some(savesRestored)) changeRecord(tx, statusRecords, key, due);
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

/** Returns the service that has the status, with the settings in force. */
export function findServiceOfKey(view: ReadView, key: string): Service | undefined {
  const stored = view.get("service", findStatus(view, key).serviceId);
  return stored && inForce(view, stored);
}
