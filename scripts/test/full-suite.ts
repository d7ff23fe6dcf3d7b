// Runs the jobs that have not passed on a tree yet, and reports the state of the whole suite.
import { say } from "../lib/base/run.ts";
import { describeJob, type Job } from "./jobs.ts";
import type { ResultStore } from "./result-store.ts";
import { type JobResult, runJobs } from "./run-jobs.ts";

const namesShownMax = 10;

/** Runs each failed job once more, alone, to tell a flaky test from a broken one. Returns each job's last result. */
export async function runWithRerun(
  jobs: readonly Job[],
  run: (job: Job) => Promise<JobResult>,
): Promise<readonly JobResult[]> {
  const results = await runJobs(jobs, run);
  const last = results.filter(({ hasPassed }) => hasPassed);
  for (const { job } of results.filter(({ hasPassed }) => !hasPassed)) {
    say(`Running ${describeJob(job)} again, alone ...`);
    last.push(await run(job));
  }
  return last;
}

export function describeSuite(jobs: readonly Job[], store: ResultStore): string {
  const flaky = jobs.filter((job) => store.isFlaky(job));
  const missing = jobs.filter((job) => !store.hasPassed(job));
  const lines = flaky.map((job) => `FLAKY: ${describeJob(job)} failed and then passed unchanged`);
  if (missing.length === 0) {
    const seconds = jobs.reduce((sum, job) => sum + (store.read(job)?.seconds ?? 0), 0);
    const total = `${jobs.length} jobs, ${flaky.length} flaky, ${Math.round(seconds)} s in all`;
    return [...lines, `The full suite has passed on this tree: ${total}.`].join("\n");
  }
  const names = missing
    .slice(0, namesShownMax)
    .map((job) => `  ${describeJob(job)}: ${store.describe(job)}`);
  if (missing.length > namesShownMax) names.push(`  and ${missing.length - namesShownMax} more`);
  const count = `${missing.length} of ${jobs.length} jobs of the full suite`;
  return [...lines, `${count} have not passed on this tree:`, ...names].join("\n");
}
