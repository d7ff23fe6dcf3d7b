// The recorded duration of each job. It orders and shards the jobs, and a tidy test holds each tier to its budget.
import { readFileSync, writeFileSync } from "node:fs";
import { countSwarmsPerCore, type Job, listFullJobs, listGateJobs, type Stage } from "./jobs.ts";
import type { JobResult } from "./run-jobs.ts";
import { listProjectFiles } from "./test-groups.ts";

export interface Duration {
  readonly seconds: number;
  /** The length of the job's test files when it was measured. */
  readonly lines?: number;
}

/** By the result of `toKey`. */
export type Durations = Readonly<Record<string, Duration>>;

const durationsPath = "test/durations.json";
/** Sharding estimates each job many times. */
const lineCounts = new Map<string, number>();

export function toKey({ isOfGate, name }: Job): string {
  return isOfGate ? `gate: ${name}` : name;
}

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
    const lines = countLines(job);
    durations[toKey(job)] = { seconds: Math.ceil(seconds), ...(lines > 0 && { lines }) };
  }
  const rows = [...listGateJobs(), ...listFullJobs("0")]
    .map(toKey)
    .filter((name) => name in durations)
    .map((name) => `  ${JSON.stringify(name)}: ${formatDuration(durations[name] ?? {})}`);
  writeFileSync(durationsPath, `{\n${rows.sort().join(",\n")}\n}\n`);
}

/** Tests that have grown since they were measured are assumed to take longer in proportion. */
export function estimateSeconds(job: Job, durations: Durations): number {
  const { seconds = 0, lines } = durations[toKey(job)] ?? {};
  return lines === undefined ? seconds : seconds * Math.max(1, countLines(job) / lines);
}

/** How long the runner takes for these jobs on two cores. */
export function estimateRunSeconds(jobs: readonly Job[], durations: Durations): number {
  const cores = 2;
  const span = (lanes: number, ...stages: readonly Stage[]): number => {
    const all = jobs
      .filter(({ stage }) => stages.includes(stage))
      .map((job) => estimateSeconds(job, durations));
    return Math.max(all.reduce((sum, seconds) => sum + seconds, 0) / lanes, ...all);
  };
  const last = Math.max(span(1, "exclusive"), span(cores, "exclusive", "simulation"));
  return span(cores, "quick") + span(cores * countSwarmsPerCore(jobs), "swarm") + last;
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
    shortest.seconds = estimateRunSeconds(shortest.jobs, durations);
  }
  return shards.map((shard) => shard.jobs);
}

function countLines({ file, project }: Job): number {
  const key = project ?? file;
  if (key === undefined) return 0;
  const count =
    lineCounts.get(key) ??
    (project ? listProjectFiles(project) : [key])
      .map((path) => readFileSync(path, "utf8").split("\n").length - 1)
      .reduce((sum, lines) => sum + lines, 0);
  lineCounts.set(key, count);
  return count;
}

function formatDuration(duration: object): string {
  const fields = Object.entries(duration).map(([name, value]) => `"${name}": ${value}`);
  return `{ ${fields.join(", ")} }`;
}
