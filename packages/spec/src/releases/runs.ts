// A run is a job that the leader creates from another service, its owner: for a cron schedule, or as a pre-deploy
// hook. Times are Unix milliseconds.
import { formatTime } from "../docker/time.ts";
import { readLabel, resourceKinds, serviceMarkers } from "../labels.ts";
import type { Labeled } from "../policies/policy.ts";
import { defineRecordKind, type RecordKind } from "../records/record-kind.ts";

export type RunTrigger = "schedule" | "manual" | "hook";

/** A `lost` run's node went down, so nobody knows whether its command finished. */
export type RunResult = "running" | "succeeded" | "failed" | "timed-out" | "replaced" | "lost";

/** Keyed by `runKey`. */
export interface RunRecord {
  readonly ownerId: string;
  /** The ID and name of the job. */
  readonly serviceId: string;
  readonly name: string;
  /** Counts the owner's runs, because the clocks of successive leaders cannot order them. */
  readonly number: number;
  readonly trigger: RunTrigger;
  /** The scheduled time. 0 for other triggers. */
  readonly plannedAt: number;
  readonly startedAt: number;
  readonly endedAt: number;
  readonly result: RunResult;
  readonly error: string;
}

export const newRun: RunRecord = {
  ownerId: "",
  serviceId: "",
  name: "",
  number: 0,
  trigger: "manual",
  plannedAt: 0,
  startedAt: 0,
  endedAt: 0,
  result: "running",
  error: "",
};

export const runRecords: RecordKind<RunRecord> = defineRecordKind(
  resourceKinds.run,
  "Runs of cron jobs and pre-deploy hooks",
  newRun,
);

export function runKey({ ownerId, serviceId }: Pick<RunRecord, "ownerId" | "serviceId">): string {
  return `${ownerId}/${serviceId}`;
}

/** Formats the time in a run's name, in UTC: `20261228-023000`. */
export function formatRunTime(timeMs: number): string {
  const text = formatTime({ seconds: Math.floor(timeMs / 1000), nanos: 0 }, "T", "");
  return text.replace(/[-:]/g, "").replace("T", "-");
}

/** Returns the owner's ID if the service is a run. */
export function ownerIdOf({ annotations }: Labeled): string | undefined {
  return readLabel(annotations.labels, serviceMarkers.runOf);
}

/** Keyed by service ID. Advanced in the transaction that creates a run, so that no leader repeats it. */
export interface CronRecord {
  /** The schedule that `nextAt` comes from. */
  readonly expression: string;
  readonly zone: string;
  /** The version of the rules that `nextAt` was computed with. 0 if an earlier release wrote the record. */
  readonly rules: number;
  /** When the schedule was set. */
  readonly setAt: number;
  /** The latest scheduled time that has been run or skipped. */
  readonly lastAt: number;
  /** No time between these two has had a run. A clock that was ahead has jumped over them, and may return. */
  readonly gapFrom: number;
  readonly gapUntil: number;
  /** 0 if the schedule is invalid, which another manager implementation may have accepted. */
  readonly nextAt: number;
  /** The latest scheduled time that got no run, and the reason. */
  readonly skippedAt: number;
  readonly skipReason: string;
}

export const newCron: CronRecord = {
  expression: "",
  zone: "",
  rules: 0,
  setAt: 0,
  lastAt: 0,
  gapFrom: 0,
  gapUntil: 0,
  nextAt: 0,
  skippedAt: 0,
  skipReason: "",
};

export const cronRecords: RecordKind<CronRecord> = defineRecordKind(
  resourceKinds.cron,
  "The next and last times of cron jobs",
  newCron,
);
