// The policies of a cron job: a service with 0 replicas, from which the leader creates a job at each scheduled time.
import type { DeepPartial, ServiceSpec } from "@swarmkit/proto/types";
import { parseCronExpression, parseStoredExpression, toStandardSteps } from "../cron/expression.ts";
import { findNextTime, type Schedule } from "../cron/schedule.ts";
import { parseStoredTimeZone, parseTimeZone } from "../cron/time-zone.ts";
import { readLabel } from "../labels.ts";
import { accept, refuse } from "../parse/parsed.ts";
import { replicasMax } from "../replicas.ts";
import { isJob } from "../service-mode.ts";
import { definePolicy, type Labeled, type Policy, type PolicyType, withPolicy } from "./policy.ts";
import { choiceType, countType, durationOrNever, parseCount } from "./types.ts";

export const noSchedule = "none";

export const expressionType: PolicyType<string> = {
  placeholder: "expression",
  choices: ["@hourly", "@daily", "@weekly", "@monthly", noSchedule],
  parse: (text) => (isNoSchedule(text) ? accept(noSchedule) : parseCronExpression(text)),
  parseStored: (text) => (isNoSchedule(text) ? accept(noSchedule) : parseStoredExpression(text)),
  format: String,
};

const tasksType: PolicyType<number | "global"> = {
  placeholder: "count|global",
  choices: ["global"],
  parse: (text) => {
    if (text.toLowerCase() === "global") return accept("global");
    const count = parseCount(text, replicasMax);
    return count.ok ? count : refuse(count.why, `${count.remedy}, or global`);
  },
  format: String,
};

export type Overlap = "forbid" | "allow" | "replace";

export const cronPolicy: Policy<string> = definePolicy({
  name: "cron",
  title: "Cron",
  summary: "run the service as a job on a schedule, such as '30 2 * * *' or @daily",
  type: expressionType,
  default: noSchedule,
  modes: ["replicated"],
  leaderFeature: "releases",
});

export const cronZonePolicy: Policy<string> = definePolicy({
  name: "cron-zone",
  title: "Cron Zone",
  summary: "time zone of the schedule, such as Europe/Berlin (default UTC)",
  type: {
    placeholder: "zone",
    parse: parseTimeZone,
    parseStored: parseStoredTimeZone,
    format: String,
  },
  default: "UTC",
});

export const cronOverlapPolicy: Policy<Overlap> = definePolicy({
  name: "cron-overlap",
  title: "Cron Overlap",
  summary: "what to do if the previous run has not finished (default forbid: skip the new run)",
  type: choiceType<Overlap>(["forbid", "allow", "replace"]),
  default: "forbid",
});

export const cronWindowPolicy: Policy<number> = definePolicy({
  name: "cron-window",
  title: "Cron Window",
  summary: "how late a run may start, for example after an outage (at least 10s; default 1h)",
  type: durationOrNever(10_000),
  default: 60 * 60_000,
});

export const cronTimeoutPolicy: Policy<number> = definePolicy({
  name: "cron-timeout",
  title: "Cron Timeout",
  summary: "stop a run that takes longer than this (default never)",
  type: durationOrNever(1000),
  default: Number.POSITIVE_INFINITY,
});

export const cronHistoryPolicy: Policy<number> = definePolicy({
  name: "cron-history",
  title: "Cron History",
  summary: "number of successful runs to keep, and of failed ones (default 3)",
  type: countType(25),
  default: 3,
});

export const cronTasksPolicy: Policy<number | "global"> = definePolicy<number | "global">({
  name: "cron-tasks",
  title: "Cron Tasks",
  summary: "number of tasks in each run, or global for one on every node (default 1)",
  type: tasksType,
  default: 1,
});

export const cronPolicies: readonly Policy[] = [
  cronPolicy,
  cronHistoryPolicy,
  cronOverlapPolicy,
  cronTasksPolicy,
  cronTimeoutPolicy,
  cronWindowPolicy,
  cronZonePolicy,
];

/** Does not parse the expression, which is slow. */
export function isCronJob({ annotations }: Labeled): boolean {
  return !isNoSchedule(readLabel(annotations.labels, cronPolicy.label) ?? "");
}

/** Whether the service has runs, and no lasting replicas. */
export function runsAsJob(spec: ServiceSpec): boolean {
  return isJob(spec) || isCronJob(spec);
}

function isNoSchedule(text: string): boolean {
  return ["", noSchedule].includes(text.toLowerCase());
}

/** Returns the schedule without validating it, which is slow. */
export function readSchedule({ annotations: { labels } }: Labeled): Schedule {
  return {
    expression: toStandardSteps(readLabel(labels, cronPolicy.label) ?? ""),
    zone: readLabel(labels, cronZonePolicy.label) ?? cronZonePolicy.default,
  };
}

/** Returns undefined if the schedule is invalid, which another manager implementation may have accepted. */
export function findNextRun(spec: Labeled, afterMs: number): number | undefined {
  const schedule = readSchedule(spec);
  const isValid =
    parseStoredExpression(schedule.expression).ok && parseStoredTimeZone(schedule.zone).ok;
  return isValid ? findNextTime(schedule, afterMs) : undefined;
}

/** Converts a cron job that is written as a job or as a service with one replica to the form that managers store. */
export function toCronTemplate<Spec extends Labeled & Modes>(spec: Spec): Spec {
  if (!isCronJob(spec)) return spec;
  const { global, globalJob, replicated, replicatedJob, ...rest } = spec;
  const count = replicatedJob?.totalCompletions ?? replicated?.replicas ?? 0;
  const template = { ...rest, replicated: { replicas: 0 } } as Spec;
  if ((global ?? globalJob) !== undefined) return withPolicy(template, cronTasksPolicy, "global");
  return count > 1 ? withPolicy(template, cronTasksPolicy, count) : template;
}

type Modes = Pick<
  DeepPartial<ServiceSpec>,
  "global" | "globalJob" | "replicated" | "replicatedJob"
>;
