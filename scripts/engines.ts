// Runs the engine tests on every Docker engine that Debian has: the installed one, and those of newer suites.
// `pnpm engines sid test/integration/docker-executor.test.ts` runs one file on one engine.
// `pnpm engines --path` prints the directories of the full suite's engine.
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildPrograms } from "./build.ts";
import { say } from "./lib/base/run.ts";
import { ensureNewestEngine, newerSuites, unpackEngine } from "./lib/debian/debian-engine.ts";
import { canStartEngines } from "./test/engine-setup.ts";
import { onEngine, toSwarmJob } from "./test/jobs.ts";
import { type JobResult, runJobs } from "./test/run-jobs.ts";
import { summarize } from "./test/summary.ts";
import { listSwarmTests } from "./test/test-groups.ts";

const installed = "installed";
const suites = [installed, ...newerSuites];

/** The test files that use the shared engine or start their own dockerd. */
function listEngineTests(): readonly string[] {
  const sources = /test-engine|go-engine|docker-world|mixed-swarm|executor-agent|secret-case/;
  return listSwarmTests().filter((path) => sources.test(readFileSync(path, "utf8")));
}

async function testSuite(suite: string, files: readonly string[]): Promise<readonly JobResult[]> {
  using directory = mkdtempDisposableSync(join(tmpdir(), "swarmkit-engines-"));
  const jobs = files.map((file) => ({ ...toSwarmJob(file), variant: suite }));
  if (suite === installed) return await runJobs(jobs);
  const engine = await unpackEngine(suite, directory.path);
  say(`Debian ${suite} has Docker ${engine.version}.`);
  return await runJobs(jobs.map((job) => onEngine(job, engine)));
}

if (process.argv.includes("--path")) {
  console.log((await ensureNewestEngine()).path);
  process.exit(0);
}
if (!canStartEngines()) throw new Error("only root can start Docker engines, and needs dockerd");
const chosen = process.argv.slice(2).filter((argument) => suites.includes(argument));
const files = process.argv.slice(2).filter((argument) => !suites.includes(argument));
await buildPrograms();
const results: JobResult[] = [];
for (const suite of chosen.length > 0 ? chosen : suites) {
  results.push(...(await testSuite(suite, files.length > 0 ? files : listEngineTests())));
}
say(summarize(results));
process.exitCode = results.every(({ hasPassed }) => hasPassed) ? 0 : 1;
