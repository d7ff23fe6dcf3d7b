// The full suite: every test, for a release and for the directories that a change touches.
import { join, normalize } from "node:path";
import { parseArgs } from "node:util";
import { buildPrograms } from "./build.ts";
import { describeError, say } from "./lib/base/run.ts";
import { ensureNewestEngine } from "./lib/debian/debian-engine.ts";
import { cacheDirectory } from "./lib/debian/debian-packages.ts";
import { selectAffectedJobs } from "./test/affected-jobs.ts";
import { hashWorkingTree, listChangedFiles, readChangeTimes } from "./test/changed-files.ts";
import { readDurations, recordDurations, splitIntoShards } from "./test/durations.ts";
import { canStartEngines } from "./test/engine-setup.ts";
import { describeSuite, runWithRerun } from "./test/full-suite.ts";
import { withJobProgress } from "./test/job-progress.ts";
import { describeJob, type Job, listFullJobs, onEngine, usesEngine } from "./test/jobs.ts";
import { fillCaches, installTestPackages, suggestPackages } from "./test/prepare.ts";
import { ResultStore } from "./test/result-store.ts";
import { type JobResult, runJob } from "./test/run-jobs.ts";
import { summarize } from "./test/summary.ts";

const usage = `Usage: npm run test:full -- [OPTIONS] [FILE ...]

Runs every test that has not passed on this source tree yet. FILE selects the jobs whose name contains it.

  --install       install the missing Debian packages first (needs root)
  --changed       select the tests for the directories that differ from main
  --since COMMIT  like --changed, but compare with COMMIT
  --shard N/M     select part N of M parts of similar duration
  --list          print the selected jobs and their results, and run nothing
  --verify        run nothing, and fail unless the whole suite has passed on this tree
  --help          show this help
`;

const options = {
  install: { type: "boolean", default: false },
  changed: { type: "boolean", default: false },
  since: { type: "string" },
  shard: { type: "string" },
  list: { type: "boolean", default: false },
  verify: { type: "boolean", default: false },
  help: { type: "boolean", default: false },
} as const;

interface Selection {
  readonly changed: boolean;
  readonly since?: string;
  readonly shard?: string;
}

async function main(): Promise<boolean> {
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  if (values.help) {
    process.stdout.write(usage);
    return true;
  }
  const { code, leaves } = await hashWorkingTree();
  const times = await readChangeTimes();
  const isTreeIntact = async (): Promise<boolean> => (await readChangeTimes()) === times;
  const store = new ResultStore(join(cacheDirectory(), "test-results", code), leaves);
  const all = listFullJobs(code);
  if (values.verify) return verify(all, store);
  const selected = await select(all, values, positionals.map(normalize));
  if (values.list) {
    const lines = selected.map((job) => `${describeJob(job)}: ${store.describe(job)}\n`);
    process.stdout.write(lines.join(""));
    return true;
  }
  refuseTestVariables();
  if (selected.length === 0) say("The change selects no job here. Run the gate: npm test");
  const pending = selected.filter((job) => !store.hasPassed(job));
  say(`Running ${pending.length} of ${selected.length} jobs. Results: ${store.directory}`);
  if (values.install) await installTestPackages();
  const results = pending.length === 0 ? [] : await runPending(pending, store, isTreeIntact);
  const isValid = await isTreeIntact();
  recordDurations(results);
  suggestPackages("npm run test:full");
  say(describeSuite(all, store));
  if (results.length > 0) say(summarize(results));
  if (!isValid) say("Files changed during the run. The results since then were not stored.");
  const passed = isValid && results.every(({ hasPassed }) => hasPassed);
  const isComplete = results.every(({ skips }) => skips.every(({ isOptional }) => isOptional));
  const verdict = isComplete ? "Passed" : "INCOMPLETE";
  say(`${passed ? verdict : "FAILED"} after ${Math.round(process.uptime())} s.`);
  return passed && isComplete;
}

function verify(jobs: readonly Job[], store: ResultStore): boolean {
  say(describeSuite(jobs, store));
  if (jobs.every((job) => store.hasPassed(job))) return true;
  say("A release needs a complete pass: run `npm run test:full -- --install` as root on Debian.");
  say("To build packages without making a release, run `npm run package` with the same options.");
  return false;
}

/** These variables shorten or redirect tests, so a pass with them would not stand for the tree. */
function refuseTestVariables(): void {
  const name = Object.keys(process.env).find((name) => /^SWARMKIT_TEST_(?!RECORD$)/.test(name));
  if (name === undefined) return;
  throw new Error(`${name} changes what the tests do; unset it, or use "npm test -- FILE"`);
}

async function select(
  all: readonly Job[],
  { changed, since, shard }: Selection,
  names: readonly string[],
): Promise<readonly Job[]> {
  const unknown = names.find((name) => !all.some((job) => job.name.includes(name)));
  if (unknown !== undefined) throw new Error(`no job matches ${unknown}; --list shows the jobs`);
  let jobs: readonly Job[] = all.filter(
    (job) => names.length === 0 || names.some((name) => job.name.includes(name)),
  );
  if (changed || since !== undefined) {
    const paths = await listChangedFiles(since);
    if (paths === undefined) {
      throw new Error(
        `nothing differs from ${since ?? "main"}; name an earlier commit with --since`,
      );
    }
    jobs = selectAffectedJobs(jobs, paths);
  }
  if (shard === undefined) return jobs;
  const [, number, count] = /^(\d{1,3})\/([1-9]\d{0,2})$/.exec(shard) ?? [];
  const part = count && splitIntoShards(jobs, Number(count), readDurations())[Number(number) - 1];
  if (!part)
    throw new Error(`--shard ${shard} is invalid: use N/M with N from 1 to M, such as 1/4`);
  return part;
}

async function runPending(
  jobs: readonly Job[],
  store: ResultStore,
  isTreeIntact: () => Promise<boolean>,
): Promise<readonly JobResult[]> {
  await buildPrograms();
  const caches = await fillCaches();
  if (!caches.hasPassed) return [caches];
  // Without root, the tests that need an engine of their own report that they are skipped.
  const needsEngine = canStartEngines() && jobs.some(usesEngine);
  const newest = needsEngine ? await ensureNewestEngine() : undefined;
  if (newest !== undefined) say(`The newest engine is Docker ${newest.version}.`);
  const runAndStore = async (job: Job): Promise<JobResult> => {
    const result = await runJob(usesEngine(job) && newest ? onEngine(job, newest) : job);
    // Tests read their sources when they start, so a result after an edit belongs to no tree.
    if (await isTreeIntact()) store.add(result);
    return result;
  };
  return await withJobProgress(jobs, runAndStore, (run) => runWithRerun(jobs, run));
}

try {
  process.exitCode = (await main()) ? 0 : 1;
} catch (error) {
  say(`error: ${describeError(error)}`);
  process.exitCode = 1;
}
