// Begins and finishes the job that saves one backup.

import type { Service } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import {
  type BackupStatus,
  backupMayShrinkPolicy,
  currentKey,
  type KitVariables,
  repositoryRecords,
  statusRecords,
  swarmKey,
} from "@swarmkit/spec/backups";
import { isDataPath } from "@swarmkit/spec/directories";
import { readPolicy } from "@swarmkit/spec/policies";
import { stackOf } from "@swarmkit/spec/stack";
import { toMs } from "@swarmkit/spec/text";
import type { IdSource } from "../lib/ids.ts";
import type { Refusal } from "../lib/outcome.ts";
import { succeed } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import { changeRecord, listRecords } from "../records/records.ts";
import type { Batch, ReadView, WriteTransaction } from "../store/types.ts";
import {
  type BackupPlan,
  describeNewData,
  describeOmissions,
  listUnplacedSlots,
  obstacle,
  planBackup,
} from "./backup-plan.ts";
import {
  type BackupOutcome,
  findServiceOfKey,
  findStatus,
  isOnSchedule,
  recordOutcome,
  requestBackup,
} from "./backup-status.ts";
import { type BackupHead, mixedMethod } from "./catalog.ts";
import { checkServer, describeDropped } from "./completeness.ts";
import { findLineage } from "./lineage.ts";
import { findKit, findRepository } from "./repository.ts";
import { deployerMark, ruleOf } from "./retention.ts";
import { hasBackupMethod } from "./saved-data.ts";

export const recheckMs: Millis = 2000;
/** A scheduled backup waits this long for a task that is starting or a volume that is moving, before it fails. */
const graceMs: Millis = 2 * 60_000;
const pruneIntervalMs: Millis = 24 * 3_600_000;
const pruneRetryMs: Millis = 3_600_000;

export interface SaveJob {
  readonly kind: "save";
  readonly kit: KitVariables;
  readonly key: string;
  readonly ticket: number;
  readonly head: BackupHead;
  /** Undefined for the swarm's own backup. */
  readonly plan: BackupPlan | undefined;
  /** The sizes of the previous backup's files. Empty if the user has accepted any change. */
  readonly sizes: Readonly<Record<string, number>>;
  readonly isForced: boolean;
  readonly repositoryId: string;
  readonly prunes: boolean;
}

/** Returns the job, or the time of day at which to try again. */
export function beginSave(
  store: Batch,
  key: string,
  status: BackupStatus,
  { ids, wallNow }: { readonly ids: IdSource; readonly wallNow: Millis },
): SaveJob | Millis {
  const ticket = status.requested;
  const fail = (error: string): Millis => {
    store.update((tx) => recordOutcome(tx, { key, ticket }, { error }, wallNow));
    return wallNow + recheckMs;
  };
  const kit = findKit(store);
  if (!kit.ok) return fail(kit.message);
  if (status.needsForce && !status.isForced) return fail(describeSuspension(key));
  const service = findServiceOfKey(store, key);
  const previous = status.isForced ? { dataIds: {}, sizes: {} } : status;
  const noService =
    key === swarmKey ? succeed(undefined) : obstacle("the service has been removed");
  const plan = service
    ? (checkSavable(store, service, status) ?? planBackup(store, service, previous.dataIds))
    : noService;
  if (!plan.ok) {
    const canWait = ticket === status.served && wallNow < status.nextAt + graceMs;
    return canWait ? wallNow + recheckMs : fail(plan.message);
  }
  // A new service may be removed before the backup of the swarm that follows its own, and no other has its secrets.
  const swarm = findStatus(store, swarmKey);
  const createdAt = toMs(service?.meta.createdAt);
  if (swarm.plannedAt < createdAt && createdAt <= wallNow && swarm.error === "")
    return beginSave(store, swarmKey, swarm, { ids, wallNow });
  const running = { isRunning: true, readBytes: 0, readSource: "" };
  store.update((tx) => changeRecord(tx, statusRecords, key, running));
  const { epoch, expiryFailures, id: repositoryId, prunedAt } = findRepository(store);
  // restic stores whole seconds, and they order the backups.
  const timeMs = wallNow - (wallNow % 1000);
  const isMixed = plan.value?.slots.some(({ dump, files }) => dump && files.length > 0);
  const method = isMixed ? mixedMethod : (plan.value?.method ?? "swarm");
  const mayShrink = service !== undefined && readPolicy(backupMayShrinkPolicy, service.spec);
  const history = describeHistory(store, status, service, wallNow);
  const pruneAfterMs = expiryFailures > 0 ? pruneRetryMs : pruneIntervalMs;
  return {
    kind: "save",
    kit: kit.value,
    key,
    ticket,
    head: { id: ids().slice(0, 12), service: key, timeMs, epoch, method, ...history },
    plan: plan.value,
    sizes: mayShrink ? {} : previous.sizes,
    isForced: status.isForced,
    repositoryId,
    prunes: key === swarmKey && Math.abs(wallNow - prunedAt) >= pruneAfterMs,
  };
}

/** What later decisions need to know about a backup. The swarm's own has no service. */
function describeHistory(
  view: ReadView,
  status: BackupStatus,
  service: Service | undefined,
  wallNow: Millis,
): Omit<BackupHead, "epoch" | "id" | "method" | "service" | "timeMs"> {
  const { id: lineage, generation } = findLineage(view);
  const isApart = status.schedule === "" && status.deployersTicket > status.served;
  const sizes = [...listRecords(view, statusRecords).values()]
    .filter(({ savedAt }) => service === undefined && savedAt > 0 && savedAt >= status.savedAt)
    .map(({ backupId, bytes }) => `${backupId}:${bytes}`);
  return {
    lineage,
    generation,
    stack: (service && stackOf(service)) ?? "",
    rule: ruleOf(status.schedule, service?.spec) + (isApart ? deployerMark : ""),
    isUnscheduled: !isOnSchedule(status, wallNow),
    sizes,
  };
}

/** The job's repository is recorded, because the user may have changed to another one meanwhile. */
export function finishSave(
  tx: WriteTransaction,
  job: SaveJob,
  outcome: BackupOutcome,
  wallNow: Millis,
): void {
  const { key, plan, prunes, repositoryId } = job;
  const archived = plan?.slots.flatMap(({ files }) => files.map(({ volume }) => volume));
  if (prunes) changeRecord(tx, repositoryRecords, currentKey, { prunedAt: wallNow });
  if (!("error" in outcome))
    changeRecord(tx, statusRecords, key, {
      dataIds: plan?.dataIds ?? {},
      savedPaths: [...new Set(archived?.filter(isDataPath))],
      repositoryId,
      needsForce: false,
      isOutdated: false,
    });
  recordOutcome(tx, job, outcome, wallNow);
}

export function describeSuspension(key: string): string {
  const why = "the swarm was restored from a snapshot file, so the repository may have newer data";
  return `${why}; once all hosts have rejoined and you have checked the data and the pins, run 'swarmctl backup run --force ${key}'`;
}

/** Recognizes a backup that would succeed without the data that the user expects in it. */
function checkSavable(view: ReadView, service: Service, status: BackupStatus): Refusal | undefined {
  const { name } = service.spec.annotations;
  const incomplete =
    describeDropped(view, service, status.isForced) ??
    (status.isForced ? undefined : checkServer(view, service));
  if (incomplete !== undefined) return obstacle(incomplete);
  if (status.savedAt > 0 || status.requested > status.served) return undefined;
  // A volume exists before its first task has started.
  const unplaced = listUnplacedSlots(view, service);
  const isStarting = view
    .find("task", { by: "service", serviceId: service.id })
    .filter(({ slot }) => !unplaced.includes(slot))
    .some((task) => isWanted(task) && task.status.state !== "RUNNING");
  return isStarting
    ? obstacle(`the first backup waits until the tasks of ${name} are running`)
    : undefined;
}

/** Records what the next backups would lack, and requests those that will fail for it, so that they are not `ok` until then. */
export function reportOmissions(store: Batch): void {
  for (const [key, status] of listRecords(store, statusRecords)) {
    const service = findServiceOfKey(store, key);
    if (service === undefined) continue;
    const omissions = hasBackupMethod(service)
      ? describeOmissions(store, service) || describeNewData(store, service, status)
      : "";
    if (omissions !== status.omissions)
      store.update((tx) => changeRecord(tx, statusRecords, key, { omissions }));
    const isOk = status.savedAt > 0 && status.error === "" && status.requested <= status.served;
    if (isOk && omissions !== "" && describeDropped(store, service, false) !== undefined)
      store.update((tx) => void requestBackup(tx, key));
  }
}
