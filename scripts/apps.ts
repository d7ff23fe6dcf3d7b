// Runs the scenario of each application in examples/apps, one at a time. `pnpm apps gitea spark` runs only those.
import { existsSync, readdirSync } from "node:fs";
import { buildPrograms } from "./build.ts";
import { say } from "./lib/base/run.ts";
import { toSwarmJob } from "./test/jobs.ts";
import { runJobs } from "./test/run-jobs.ts";
import { summarize } from "./test/summary.ts";

const names = readdirSync("examples/apps").filter((name) => name !== "README.md");
const chosen = process.argv.slice(2).filter((argument) => argument !== "--");
const unknown = chosen.find((name) => !names.includes(name));
if (unknown !== undefined) {
  say(`there is no application ${unknown}; choose from ${names.join(", ")}`);
  process.exit(2);
}
const files = (chosen.length > 0 ? chosen : names).map((name) => {
  const file = `test/apps/${name}.test.ts`;
  return existsSync(file) ? file : `test/integration/${name}.test.ts`;
});
await buildPrograms();
const results = await runJobs(files.map((file) => ({ ...toSwarmJob(file), stage: "exclusive" })));
say(summarize(results));
// A skipped scenario says nothing about a release.
process.exitCode = results.every(({ hasPassed, skips }) => hasPassed && skips.length === 0) ? 0 : 1;
