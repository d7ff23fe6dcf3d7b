// Runs jobs in stages, about one per core, and prints a line for each. A job's output is shown only if it fails.
import { mkdtempDisposableSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { readIfThere } from "../lib/base/read-if-there.ts";
import { run, say } from "../lib/base/run.ts";
import { type Skip, skipLogVariable } from "../lib/base/skip.ts";
import { findEngine } from "../lib/engine/engine-api.ts";
import { readDurations, sortSlowestFirst } from "./durations.ts";
import { canStartEngines } from "./engine-setup.ts";
import { countSwarmsPerCore, describeJob, type Job, type Stage } from "./jobs.ts";

export interface JobResult {
  readonly job: Job;
  readonly hasPassed: boolean;
  readonly seconds: number;
  readonly skips: readonly Skip[];
  readonly output: string;
}

/** Tests have their own time limits. This one catches a hang outside them. */
const jobTimeoutMinutes = 45;

export async function runJob(job: Job): Promise<JobResult> {
  using directory = mkdtempDisposableSync(join(tmpdir(), "swarmkit-job-"));
  const skipLog = join(directory.path, "skips.jsonl");
  const log = join(directory.path, "output.log");
  const startMs = performance.now();
  // A file keeps stdout and stderr in order, and a leaked child process cannot hold it open as it would a pipe.
  const ended = await run("sh", ["-c", 'exec "$@" > "$0" 2>&1', log, ...job.command], {
    environment: { ...process.env, ...job.environment, NO_COLOR: "1", [skipLogVariable]: skipLog },
    timeoutMs: jobTimeoutMinutes * 60_000,
  }).catch(() => undefined);
  const seconds = (performance.now() - startMs) / 1000;
  const hasPassed = ended?.status === 0;
  const timeout = ended === undefined ? `Killed after ${jobTimeoutMinutes} minutes.\n` : "";
  const output = `${readIfThere(log)}${timeout}`;
  const skips = hasPassed ? listSkips(job, readIfThere(skipLog), output) : [];
  const verdict = hasPassed ? (skips.length > 0 ? "skips" : "ok") : "FAILED";
  if (!hasPassed) say(output);
  say(`${verdict.padEnd(6)} ${seconds.toFixed(0).padStart(4)} s  ${describeJob(job)}`);
  return { job, hasPassed, seconds, skips, output };
}

/** A test that Vitest skipped counts even if it has not reported why. */
function listSkips(job: Job, log: string, output: string): readonly Skip[] {
  const skips = (log.match(/.+/g) ?? []).map((line): Skip => JSON.parse(line));
  if (skips.length > 0 || !/^ +Tests .*\d (skipped|todo)/m.test(output)) return skips;
  return [{ what: describeJob(job), reason: "no reason was reported", isOptional: false }];
}

/** Runs the jobs, the slowest of each stage first. `run` wraps `runJob` for callers that act on each result. */
export async function runJobs(
  jobs: readonly Job[],
  run: (job: Job) => Promise<JobResult> = runJob,
): Promise<readonly JobResult[]> {
  const queues = Map.groupBy(sortSlowestFirst(jobs, readDurations()), ({ stage }) => stage);
  const results: JobResult[] = [];
  const drain = async (stage: Stage, lanes: number): Promise<void> => {
    const queue = queues.get(stage) ?? [];
    const runLane = async (): Promise<void> => {
      for (let job = queue.shift(); job !== undefined; job = queue.shift()) {
        results.push(await run(job));
      }
    };
    await Promise.all(Array.from({ length: lanes }, runLane));
  };
  const cores = availableParallelism();
  await drain("quick", cores);
  if (queues.has("swarm")) await drain("swarm", await countSwarmLanes(jobs));
  await Promise.all([
    drain("exclusive", 1).then(() => drain("simulation", 1)),
    drain("simulation", cores - 1),
  ]);
  return results;
}

async function countSwarmLanes(jobs: readonly Job[]): Promise<number> {
  // The agents of two swarms on one engine would remove each other's orphaned containers.
  if (!canStartEngines() && (await findEngine()).ok) return 1;
  return Math.floor(countSwarmsPerCore(jobs) * availableParallelism());
}
