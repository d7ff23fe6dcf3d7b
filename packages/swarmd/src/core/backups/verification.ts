// Keeps each service's verification record: when a test restore is due, and how the last one went.

import type {
  BackupEntry,
  Service,
  VerifyBackupRequest,
  VerifyBackupResponse,
} from "@swarmkit/proto/types";
import { backOffDelayMs } from "@swarmkit/spec";
import {
  backupMethodPolicy,
  backupVerifyPolicy,
  digestRecipe,
  isInherited,
  type KitVariables,
  newVerification,
  restoreCommandPolicy,
  statusRecords,
  swarmKey,
  type Verification,
  verificationRecords,
} from "@swarmkit/spec/backups";
import { isPolicySet, readPolicy } from "@swarmkit/spec/policies";
import { stackOf } from "@swarmkit/spec/stack";
import { notFound } from "../control/refusals.ts";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import {
  changeRecord,
  findRecord,
  listRecords,
  putRecord,
  removeRecord,
} from "../records/records.ts";
import type { Batch, ReadView, WriteTransaction } from "../store/types.ts";
import { obstacle } from "./backup-plan.ts";
import { type BackupOutcome, findServiceOfKey, findStatus } from "./backup-status.ts";
import { checkWriter } from "./lineage.ts";
import { findKit, findRepository } from "./repository.ts";
import { listSavedPaths } from "./saved-data.ts";
import { withLoadingImages } from "./verify-loader.ts";

const hourMs: Millis = 3_600_000;
const dayMs: Millis = 24 * hourMs;
const retryDelays = { firstMs: 5 * 60_000, maxMs: dayMs };
const lateMs: Millis = 3 * dayMs;
const staggerMs: Millis = 15 * 60_000;
/** For each service. The oldest failures are forgotten first. */
const failedIdsMax = 100;

export interface VerifyJob {
  readonly kind: "verify";
  readonly kit: KitVariables;
  readonly key: string;
  /** The record as it was when the job began. */
  readonly before: Verification;
}

/** `failedId` is set if the verify command has rejected that backup. */
export type VerifyOutcome = BackupOutcome | { readonly error: string; readonly failedId: string };

export function findVerification(view: ReadView, key: string): Verification {
  return findRecord(view, verificationRecords, key) ?? newVerification;
}

export function verifyBackup(
  { serviceId, backupId, cancel }: VerifyBackupRequest,
  tx: WriteTransaction,
): Outcome<VerifyBackupResponse> {
  const key = serviceId === "" ? swarmKey : tx.get("service", serviceId)?.spec.annotations.name;
  if (key === undefined) return notFound("service", serviceId);
  const old = findVerification(tx, key);
  if (cancel) {
    if (!old.isRunning && !old.isRequested) return obstacle(`no verification of ${key} is running`);
    const canceled = { isCanceled: true, isRequested: false, requestError: "it was canceled" };
    changeRecord(tx, verificationRecords, key, canceled);
    return succeed({ ticket: old.ticket });
  }
  const kit = findKit(tx);
  if (!kit.ok) return kit;
  if (!/^[\w-]{0,64}$/.test(backupId))
    return refuse("invalid-argument", "invalid backup ID; see 'swarmctl backup ls'");
  if (old.isRequested) return obstacle(`${key} is already being verified; wait, or add --cancel`);
  const ticket = old.ticket + 1;
  const request = { ticket, isRequested: true, requestedId: backupId, requestError: "" };
  putRecord(tx, verificationRecords, key, { ...old, ...request, serviceId });
  return succeed({ ticket });
}

/** Returns Infinity if the service is verified only on request. A missing restore command is a problem of its own. */
export function findInterval(view: ReadView, key: string): Millis {
  if (!findKit(view).ok || checkWriter(view) !== undefined) return Infinity;
  if (key === swarmKey) return backupVerifyPolicy.default;
  const spec = findServiceOfKey(view, key)?.spec;
  if (spec === undefined) return Infinity;
  const canLoad = isPolicySet(backupMethodPolicy, spec) || isPolicySet(restoreCommandPolicy, spec);
  return canLoad ? readPolicy(backupVerifyPolicy, spec) : Infinity;
}

/** Brings the records in line with the services and their backups. */
export function syncVerifications(store: Batch, wallNow: Millis): void {
  const isBusy = [...listRecords(store, verificationRecords).values()].some((it) => it.isRunning);
  let delayMs = 0;
  for (const [key, { repositoryId, savedAt, serviceId }] of listRecords(store, statusRecords)) {
    const service = findServiceOfKey(store, key);
    let record = findVerification(store, key);
    const digest = service
      ? digestRecipe(
          withLoadingImages(store, service, savedAt, wallNow),
          listSavedPaths(store, service, 1),
        )
      : record.digest;
    if (record === newVerification && savedAt > 0) {
      // After an upgrade or a recovery, all services have unverified backups at once.
      record = { ...record, nextAt: wallNow + hourMs + (delayMs % dayMs) };
      delayMs += staggerMs;
    } else if (record.repositoryId !== repositoryId)
      record = { ...record, backupId: "", savedAt: 0, verifiedAt: 0, error: "", nextAt: 0 };
    else if (record.digest !== digest)
      record = { ...record, changedAt: wallNow, nextAt: wallNow, failures: 0 };
    // Only a new backup shows what a new backup command does. Backups have whole seconds.
    else if (record.changedAt > 0 && savedAt + 1000 > record.changedAt)
      record = { ...record, changedAt: 0, nextAt: wallNow };
    const dueAt = findDueAt(store, key, wallNow) || savedAt;
    if (record.error === "" && !record.isRunning && isBusy && dueAt > 0 && dueAt < wallNow - lateMs)
      record = {
        ...record,
        error:
          "the verification is overdue, because others take too long; 'swarmctl backup status' names the running one",
      };
    if (record.error !== "" && findInterval(store, key) === Infinity)
      record = { ...record, error: "" };
    const next = { ...record, digest, repositoryId, serviceId };
    store.update((tx) => putRecord(tx, verificationRecords, key, next));
  }
}

/** Begins the verification that has waited longest, after those that were requested. None may be running. */
export function beginVerification(store: Batch, wallNow: Millis): VerifyJob | undefined {
  const kit = findKit(store);
  const [next] = [...listRecords(store, verificationRecords)]
    .map(([key, before]) => ({ key, before, dueAt: findDueAt(store, key, wallNow) }))
    .filter(({ dueAt }) => dueAt <= wallNow)
    .sort((left, right) => left.dueAt - right.dueAt);
  if (next === undefined) return undefined;
  const { key, before } = next;
  const change = kit.ok ? { isRunning: true } : { isRequested: false, requestError: kit.message };
  store.update((tx) => changeRecord(tx, verificationRecords, key, change));
  return kit.ok ? { kind: "verify", kit: kit.value, key, before } : undefined;
}

function findDueAt(view: ReadView, key: string, wallNow: Millis): Millis {
  const { backupId, isRequested, nextAt, savedAt, verifiedAt } = findVerification(view, key);
  if (isRequested) return -1;
  const status = findStatus(view, key);
  const intervalMs = findInterval(view, key);
  if (intervalMs === Infinity || status.backupId === "") return Infinity;
  const service = view.get("service", status.serviceId);
  if (isInherited(status.savedAt, service, wallNow)) return Infinity;
  // A time far in the future comes from a clock that was wrong.
  if (Math.max(nextAt, verifiedAt) > wallNow + 2 * dayMs) return 0;
  if (nextAt > 0 || verifiedAt === 0 || isInherited(savedAt, service, wallNow)) return nextAt;
  return status.schedule === "" && status.backupId === backupId
    ? Infinity
    : verifiedAt + intervalMs;
}

/** Called while none is running. One that was canceled must not start again at once. */
export function resetVerifications(store: Batch, wallNow: Millis): void {
  for (const [key, { isCanceled, isRunning }] of listRecords(store, verificationRecords)) {
    if (!isCanceled && !isRunning) continue;
    const rests = isCanceled && findDueAt(store, key, wallNow) <= wallNow;
    const idle = { isRunning: false, isCanceled: false, ...(rests && { nextAt: wallNow + dayMs }) };
    store.update((tx) => changeRecord(tx, verificationRecords, key, idle));
  }
}

/** The result for an older backup says nothing about the latest one. */
export function finishVerification(
  tx: WriteTransaction,
  { before, key }: VerifyJob,
  outcome: VerifyOutcome,
  wallNow: Millis,
): void {
  let record = findVerification(tx, key);
  const error = "error" in outcome ? outcome.error : "";
  const { backupId, savedAt, warning } = "error" in outcome ? newVerification : outcome;
  const latestId = findStatus(tx, key).backupId;
  const isLatest =
    latestId !== "" && (!before.isRequested || ["", latestId].includes(before.requestedId));
  if (record.isRequested && record.ticket === before.ticket)
    record = {
      ...record,
      isRequested: false,
      requestedId: backupId,
      requestError: error,
      requestWarning: warning,
    };
  if (
    error === "" &&
    (isLatest || savedAt >= record.savedAt) &&
    before.repositoryId === findRepository(tx).id
  )
    record = { ...record, backupId, savedAt, warning, verifiedAt: wallNow };
  // A change during the job has made the next one due.
  if (isLatest && record.nextAt === before.nextAt) {
    const nextAt = error === "" ? 0 : wallNow + backOffDelayMs(retryDelays, record.failures);
    record = { ...record, error, nextAt, failures: error === "" ? 0 : record.failures + 1 };
  }
  const failed = "failedId" in outcome ? [outcome.failedId] : [];
  const others = record.failedIds.filter((id) => id !== backupId && !failed.includes(id));
  const failedIds = [...others, ...failed].slice(-failedIdsMax);
  putRecord(tx, verificationRecords, key, { ...record, failedIds, isRunning: false });
}

/** A restored swarm starts its verifications over, but its restores must know the failed backups and their alternative. */
export function restartVerifications(tx: WriteTransaction, wallNow: Millis): void {
  for (const [key, record] of listRecords(tx, verificationRecords)) {
    const idle = { isRunning: false, isCanceled: false, isRequested: false, failures: 0 };
    const nextAt = Math.floor(wallNow) + hourMs;
    if (record.failedIds.length === 0) removeRecord(tx, verificationRecords, key);
    else changeRecord(tx, verificationRecords, key, { ...idle, error: "", nextAt });
  }
}

/** A deployer can give a service the name of a removed one of another owner, and its commands see the data. */
export function isOwnBackup(service: Service, { stack, timeMs }: BackupEntry): boolean {
  const { createdAt } = service.meta;
  const isYounger = createdAt !== undefined && timeMs >= createdAt.seconds * 1000;
  return isYounger || stack === (stackOf(service) ?? "");
}
