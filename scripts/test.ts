// The gate: what must pass before a change lands. It never runs a job twice.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { buildPrograms } from "./build.ts";
import { runChecks } from "./check.ts";
import { say } from "./lib/base/run.ts";
import { recordDurations } from "./test/durations.ts";
import { withJobProgress } from "./test/job-progress.ts";
import { type Job, listGateJobs } from "./test/jobs.ts";
import { fillCaches, installTestPackages, suggestPackages } from "./test/prepare.ts";
import { type JobResult, runJob, runJobs } from "./test/run-jobs.ts";
import { staticChecks } from "./test/static-checks.ts";
import { summarize } from "./test/summary.ts";

const usage = `Usage: npm test -- [--install] [FILE ...]

Runs the gate: the static checks, the quick tests, and every capability once on real engines.

  --install  install the missing Debian packages first (needs root)
  FILE ...   run the static checks and then only these files; Vitest receives all other arguments
`;

const mayInstall = process.argv.includes("--install");
const vitestArguments = process.argv.slice(2).filter((argument) => argument !== "--install");

async function runStages(jobs: readonly Job[], run: typeof runJob): Promise<readonly JobResult[]> {
  // Some quick tests need the packages too, and are skipped without them.
  await Promise.all([buildPrograms(), mayInstall && installTestPackages()]);
  const [caches, quick] = await Promise.all([
    fillCaches(),
    runJobs(
      jobs.filter(({ stage }) => stage === "quick"),
      run,
    ),
  ]);
  const results = [caches, ...quick];
  if (results.every(({ hasPassed }) => hasPassed)) {
    results.push(
      ...(await runJobs(
        jobs.filter(({ stage }) => stage !== "quick"),
        run,
      )),
    );
  } else say("The swarm tests did not run, because a quick job failed.");
  return results;
}

async function runGate(): Promise<boolean> {
  const jobs = listGateJobs();
  const results = await withJobProgress(jobs, runJob, (run) => runStages(jobs, run));
  recordDurations(results);
  suggestPackages("npm test");
  say(summarize(results));
  return results.every(({ hasPassed }) => hasPassed);
}

async function runSelection(): Promise<boolean> {
  if (mayInstall) await installTestPackages();
  if (!(await runChecks(staticChecks))) return false;
  await buildPrograms();
  const vitest = spawn("vitest", ["run", "--bail=1", ...vitestArguments], { stdio: "inherit" });
  const [status] = await once(vitest, "exit");
  return status === 0;
}

if (vitestArguments.some((argument) => argument === "--help" || argument === "-h")) {
  process.stdout.write(usage);
} else {
  const passed = await (vitestArguments.length === 0 ? runGate() : runSelection());
  say(`${passed ? "Passed" : "FAILED"} after ${Math.round(process.uptime())} s.`);
  process.exitCode = passed ? 0 : 1;
}
