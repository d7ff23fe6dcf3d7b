// Formats cron jobs, ordinary jobs and runs.

import type { Service, Task } from "@swarmkit/proto/types";
import { isCurrent, isGlobal, isOfThisRun, isStopped } from "@swarmkit/spec";
import { showPolicy } from "@swarmkit/spec/policies";
import type { CronRecord, RunRecord } from "@swarmkit/spec/releases";
import { cronPolicy, cronZonePolicy } from "@swarmkit/spec/releases";
import type { Table } from "./table.ts";
import { formatRelative, formatSpan, toMs } from "./time.ts";

/** Times are Unix milliseconds, or 0 if there is none. */
export interface ListedJob {
  readonly id: string;
  readonly name: string;
  readonly schedule: string;
  readonly lastAt: number;
  readonly result: string;
  readonly error: string;
  readonly nextAt: number;
}

export function describeCronJob(
  { id, spec }: Service,
  cron: CronRecord | undefined,
  last: RunRecord | undefined,
  tasks: readonly Task[],
): ListedJob {
  const zone = showPolicy(cronZonePolicy, spec);
  return {
    id,
    name: spec.annotations.name,
    schedule:
      (spec.annotations.labels[cronPolicy.label] ?? "") +
      (zone === "" ? "" : ` (${zone})`) +
      (isStopped(spec) ? ", stopped" : ""),
    lastAt: last?.startedAt ?? 0,
    result: last?.result ?? "",
    error: last?.error || findPendingError(tasks),
    nextAt: cron?.nextAt ?? 0,
  };
}

export function describePlainJob(service: Service, all: readonly Task[]): ListedJob {
  const { id, jobStatus, spec } = service;
  const tasks = all.filter((task) => isOfThisRun(task, service));
  const places = Map.groupBy(tasks, ({ nodeId, slot }) => (isGlobal(spec) ? nodeId : slot));
  const failed = [...places.values()].find((own) =>
    own.every(({ status }) => status.state !== "COMPLETE"),
  );
  const isRunning =
    tasks.some(isCurrent) || places.size < (spec.replicatedJob?.totalCompletions ?? 0);
  const result = isRunning ? "running" : failed === undefined ? "succeeded" : "failed";
  const error = result === "failed" ? (failed?.at(-1)?.status.err ?? "") : findPendingError(tasks);
  return {
    id,
    name: spec.annotations.name,
    schedule: "",
    lastAt: toMs(jobStatus?.lastExecution),
    result,
    error,
    nextAt: 0,
  };
}

export function toJobTable(jobs: readonly ListedJob[], nowMs: number): Table {
  return {
    columns: ["Name", "Schedule", "Last Run", "Result", "Next Run", "Error"],
    rows: jobs.map((job) => [
      job.name,
      job.schedule,
      formatRelative(job.lastAt, nowMs),
      job.result,
      job.nextAt === 0 ? "" : formatRelative(Math.max(job.nextAt, nowMs), nowMs),
      job.error,
    ]),
    spares: ["Error"],
  };
}

export function toRunTable(runs: readonly RunRecord[], nowMs: number): Table {
  return {
    columns: ["Name", "Trigger", "Started", "Duration", "Result", "Error"],
    rows: runs.map((run) => [
      run.name,
      run.trigger,
      formatRelative(run.startedAt, nowMs),
      formatRunSpan(run, nowMs),
      run.result,
      run.error,
    ]),
    spares: ["Error"],
  };
}

export function describeResult(run: RunRecord): string {
  return `${run.result} after ${formatRunSpan(run, run.endedAt)}`;
}

/** Returns undefined if no scheduled time was skipped. */
export function describeSkip(name: string, cron: CronRecord, nowMs: number): string | undefined {
  if (cron.nextAt === 0) return `${name} never runs, because its schedule is invalid`;
  if (cron.skippedAt === 0) return undefined;
  return `${name} skipped the run that was due ${formatRelative(cron.skippedAt, nowMs)}, because ${cron.skipReason}`;
}

function formatRunSpan({ endedAt, startedAt }: RunRecord, nowMs: number): string {
  return formatSpan((endedAt || nowMs) - startedAt) || "less than a second";
}

/** A run that no node can take counts as running, and may block later runs. */
export function findPendingError(tasks: readonly Task[]): string {
  return tasks.find((task) => isCurrent(task) && task.status.state === "PENDING")?.status.err ?? "";
}
