// Creates a cron job's runs. A run is created in the transaction that advances the job's record, so each scheduled
// time gets one run or one recorded skip, whichever leader handles it.
import type { Service } from "@swarmkit/proto/types";
import { isStopped } from "@swarmkit/spec";
import { readPolicy } from "@swarmkit/spec/policies";
import {
  type CronRecord,
  cronOverlapPolicy,
  cronRecords,
  cronWindowPolicy,
  findLatestTime,
  findNextRun,
  findNextTime,
  isCronJob,
  newCron,
  readSchedule,
} from "@swarmkit/spec/releases";
import type { IdSource } from "../../lib/ids.ts";
import { fromTimestamp, type Millis } from "../../lib/time.ts";
import { isRecovering, lacksStackData } from "../../local-data/restore-holds.ts";
import { isDrill } from "../../records/drill.ts";
import { findRecord, putRecord, removeRecord } from "../../records/records.ts";
import { activeRunsMax, isRunActive, listRuns, startRun } from "../../releases/runs.ts";
import type { Batch, WriteTransaction } from "../../store/types.ts";
import { finishRun, retireRun } from "./tend-runs.ts";

/** A clock that goes back further than this was wrong before, and waiting for it would suspend the job. */
const correctionMsMin: Millis = 24 * 3_600_000;
/** A leader whose clock is only this far behind its predecessor's waits for the next time. */
const skewMsMax: Millis = 5 * 60_000;
const recoveryCheckMs: Millis = 5000;
/** Increase this when an expression gets other times, so that the stored ones are computed again. */
const rules = 1;

export interface CronMoment {
  readonly store: Batch;
  readonly ids: IdSource;
  readonly now: Millis;
  /** The time of day, which schedules follow. Unlike `now`, it can be set. */
  readonly wallNow: Millis;
}

/** Returns the time of day at which the job is next due. Undefined if it waits for a run to stop, or has no schedule. */
export function tendCron(moment: CronMoment, service: Service): Millis | undefined {
  const { store, wallNow } = moment;
  // Without its record, a job that starts again does not make up for the times that it has missed.
  if (!isCronJob(service.spec) || isStopped(service.spec)) {
    store.update((transaction) => removeRecord(transaction, cronRecords, service.id));
    return undefined;
  }
  const old = findRecord(store, cronRecords, service.id) ?? newCron;
  const record = followClock(followSchedule(old, service, moment), wallNow);
  if (record !== old)
    store.update((transaction) => putRecord(transaction, cronRecords, service.id, record));
  if (record.nextAt === 0) return undefined;
  if (record.nextAt > wallNow) return record.nextAt;
  if (lacksStackData(store, service)) return wallNow + recoveryCheckMs;
  return isRecovering(store) ? wallNow + recoveryCheckMs : fire(moment, service, record);
}

/** A backup does not know what ran after it was saved, so its restore starts nothing that was due by `now`, the time of day. */
export function skipRunsBeforeRestore(tx: WriteTransaction, now: Millis): void {
  const why = "it may have run before the swarm was restored from a backup";
  for (const service of tx.find("service", { by: "all" }).filter(({ spec }) => isCronJob(spec))) {
    for (const run of listRuns(tx, service.id).filter(({ result }) => result === "running")) {
      // A node that has survived reports the outcome of a task that it had started.
      const tasks = tx.find("task", { by: "service", serviceId: run.serviceId });
      if (!tasks.some(({ status }) => status.state === "RUNNING"))
        retireRun(tx, run, { result: "lost", error: why }, now);
    }
    const old = findRecord(tx, cronRecords, service.id) ?? newCron;
    const record = followSchedule(old, service, { now, wallNow: now });
    if (record.nextAt === 0 || record.nextAt > now) continue;
    const lastAt = Math.max(record.lastAt, findLatestTime(record, record.nextAt, now));
    const nextAt = findNextTime(record, lastAt) ?? 0;
    const skipped = { ...record, lastAt, gapUntil: 0, nextAt, skippedAt: lastAt, skipReason: why };
    putRecord(tx, cronRecords, service.id, skipped);
  }
}

/** A changed schedule counts from the change. */
function followSchedule(
  old: CronRecord,
  service: Service,
  { now, wallNow }: Pick<CronMoment, "now" | "wallNow">,
): CronRecord {
  // An earlier release evaluates a record that equals the labels without validating it, and would throw on `0/15`.
  const { expression, zone } = readSchedule(service.spec);
  const isCorrected = Math.max(old.lastAt, old.setAt) > wallNow + correctionMsMin;
  const isSame = old.expression === expression && old.zone === zone && !isCorrected;
  if (isSame && old.rules === rules) return old;
  const { updatedAt } = service.meta;
  const ageMs =
    updatedAt === undefined || isCorrected ? 0 : Math.max(0, now - fromTimestamp(updatedAt));
  const setAt = isSame ? old.setAt : Math.floor(wallNow - ageMs);
  const lastAt = isCorrected ? 0 : old.lastAt;
  const nextAt = findNextRun(service.spec, Math.max(setAt, lastAt)) ?? 0;
  const gapUntil = Math.min(old.gapUntil, lastAt);
  return { ...old, expression, zone, rules, setAt, lastAt, gapUntil, nextAt };
}

/** After the clock was set back, the job runs at the times that have had no run. */
function followClock(record: CronRecord, wallNow: Millis): CronRecord {
  if (record.nextAt === 0 || Math.max(record.setAt, record.lastAt) <= wallNow + skewMsMax)
    return record;
  const nextAt = findUnusedTime(record, wallNow);
  return nextAt !== 0 && nextAt < record.nextAt ? { ...record, nextAt } : record;
}

/** Returns 0 if there is none. */
function findUnusedTime(record: CronRecord, afterMs: Millis): Millis {
  const { gapFrom, gapUntil, lastAt } = record;
  const inGap = afterMs < gapUntil ? findNextTime(record, Math.max(afterMs, gapFrom)) : undefined;
  if (inGap !== undefined && inGap < gapUntil) return inGap;
  return findNextTime(record, Math.max(afterMs, lastAt)) ?? 0;
}

function markUsed(old: CronRecord, plannedAt: Millis): CronRecord {
  if (plannedAt < old.gapUntil) return { ...old, gapFrom: plannedAt };
  const hasJumped = plannedAt > old.nextAt || old.setAt > old.lastAt;
  return {
    ...old,
    lastAt: plannedAt,
    ...(hasJumped && { gapFrom: old.lastAt, gapUntil: plannedAt }),
  };
}

function fire(moment: CronMoment, service: Service, old: CronRecord): Millis | undefined {
  const { ids, now, store, wallNow } = moment;
  const following = findUnusedTime(old, old.nextAt);
  const hasMissed = following !== 0 && following <= wallNow;
  const until = following < old.gapUntil ? Math.min(wallNow, old.gapUntil - 1) : wallNow;
  const plannedAt = hasMissed ? findLatestTime(old, following, until) : old.nextAt;
  const isLate = wallNow - plannedAt > readPolicy(cronWindowPolicy, service.spec);
  const obstacle = isDrill(store)
    ? "this swarm is a drill"
    : isLate && "it could not start within its window";
  if (!obstacle && stopReplaced(moment, service)) return undefined;
  const skipReason = obstacle || findOverlap(store, service);
  const record = {
    ...markUsed(old, plannedAt),
    nextAt: hasMissed ? findUnusedTime(old, plannedAt) : following,
    ...(hasMissed && { skippedAt: old.nextAt, skipReason: "a later run was already due" }),
    ...(skipReason !== undefined && { skippedAt: plannedAt, skipReason }),
  };
  store.update((transaction) => {
    putRecord(transaction, cronRecords, service.id, record);
    if (skipReason === undefined)
      startRun(transaction, service, { id: ids(), trigger: "schedule", plannedAt, now });
  });
  return record.nextAt || undefined;
}

/** Returns true if the new run must wait for the runs that it replaces to stop. */
function stopReplaced({ now, store }: CronMoment, service: Service): boolean {
  if (readPolicy(cronOverlapPolicy, service.spec) !== "replace") return false;
  for (const run of listRuns(store, service.id)) {
    if (run.result === "running")
      finishRun(store, run, { result: "replaced", error: "the next run was due" }, now);
  }
  return listRuns(store, service.id).some((run) => isRunActive(store, run));
}

function findOverlap(store: Batch, service: Service): string | undefined {
  const active = listRuns(store, service.id).filter((run) => isRunActive(store, run));
  if (readPolicy(cronOverlapPolicy, service.spec) !== "allow") {
    return active[0] && `${active[0].name} had not finished`;
  }
  return active.length < activeRunsMax ? undefined : `${activeRunsMax} runs had not finished`;
}
