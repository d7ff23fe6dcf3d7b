// The recorded duration of each job. It orders and shards the jobs, and a tidy test holds the gate to its budget.
import { readFileSync, writeFileSync } from "node:fs";
import { type Job, listFullJobs } from "./jobs.ts";
import type { JobResult } from "./run-jobs.ts";

export interface Duration {
  readonly seconds: number;
  /** The length of the job's test file when it was measured. */
  readonly lines?: number;
}

/** By job name. */
export type Durations = Readonly<Record<string, Duration>>;

const durationsPath = "test/durations.json";

export function readDurations(): Durations {
  return JSON.parse(readFileSync(durationsPath, "utf8"));
}

/** With SWARMKIT_TEST_RECORD=true, replaces the durations of the jobs that passed, and drops those of removed jobs. */
export function recordDurations(results: readonly JobResult[]): void {
  if (process.env["SWARMKIT_TEST_RECORD"] !== "true") return;
  const measured = results.filter(
    ({ hasPassed, skips }) => hasPassed && skips.every(({ isOptional }) => isOptional),
  );
  const durations = { ...readDurations() };
  for (const { job, seconds } of measured) {
    const lines = job.file === undefined ? {} : { lines: countLines(job.file) };
    durations[job.name] = { seconds: Math.ceil(seconds), ...lines };
  }
  const rows = listFullJobs("0")
    .filter(({ name }) => name in durations)
    .map(({ name }) => `  ${JSON.stringify(name)}: ${formatDuration(durations[name] ?? {})}`);
  writeFileSync(durationsPath, `{\n${rows.sort().join(",\n")}\n}\n`);
}

/** A file that has grown since it was measured is assumed to take longer in proportion. */
export function estimateSeconds({ name, file }: Job, durations: Durations): number {
  const { seconds = 0, lines } = durations[name] ?? {};
  if (file === undefined || lines === undefined) return seconds;
  return seconds * Math.max(1, countLines(file) / lines);
}

/** A slow job that starts last would leave the other cores idle. */
export function sortSlowestFirst(jobs: readonly Job[], durations: Durations): readonly Job[] {
  return jobs
    .map((job) => ({ job, seconds: estimateSeconds(job, durations) }))
    .sort((left, right) => right.seconds - left.seconds)
    .map(({ job }) => job);
}

/** Divides the jobs into `count` parts of similar duration. */
export function splitIntoShards(
  jobs: readonly Job[],
  count: number,
  durations: Durations,
): readonly (readonly Job[])[] {
  const shards = Array.from({ length: count }, () => ({ jobs: [] as Job[], seconds: 0 }));
  for (const job of sortSlowestFirst(jobs, durations)) {
    const shortest = shards.reduce((best, shard) => (shard.seconds < best.seconds ? shard : best));
    shortest.jobs.push(job);
    // An exclusive job also occupies the other core of a two-core machine.
    shortest.seconds += estimateSeconds(job, durations) * (job.stage === "exclusive" ? 2 : 1);
  }
  return shards.map((shard) => shard.jobs);
}

function countLines(file: string): number {
  return readFileSync(file, "utf8").split("\n").length - 1;
}

function formatDuration(duration: object): string {
  const fields = Object.entries(duration).map(([name, value]) => `"${name}": ${value}`);
  return `{ ${fields.join(", ")} }`;
}
