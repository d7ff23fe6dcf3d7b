// The quick verdict on a change: the static checks, the unit tests that the change can affect, the tidy tests and a few
// simulator seeds. `--since COMMIT` compares with that commit instead of the point where this branch left main.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { parseArgs } from "node:util";
import { say } from "./lib/base/run.ts";
import { listChangedFiles, selectTests } from "./test/changed-files.ts";
import { type Check, lint, node, repositoryChecks } from "./test/static-checks.ts";

const seedCount = 20;
const simulator: Check = {
  name: "simulator",
  command: [...node, "test/sim/main.ts", "--seeds", String(seedCount)],
  remedy: "replay the seed named above",
};

function vitest(name: string, ...options: readonly string[]): Check {
  const command = ["vitest", ...options, "--run", "--passWithNoTests", "--reporter=dot"];
  return { name, command, remedy: "fix the tests named above" };
}

async function checkChange(since: string | undefined): Promise<boolean> {
  const changed = (await listChangedFiles(since))?.filter((path) => existsSync(path));
  const { sources, ioTests, affectsSimulator } = selectTests(changed);
  say(`check: ${changed?.length ?? "all"} changed files`);
  const steps = [lint(changed ?? ["."]), ...repositoryChecks];
  if (sources === undefined) steps.push(vitest("unit tests", "--project=unit"));
  else if (sources.length > 0) {
    steps.push(vitest("unit tests", "related", ...sources, "--project=unit"));
  }
  steps.push(vitest("tidy and I/O tests", "test/tidy", ...ioTests));
  if (affectsSimulator) steps.push(simulator);
  return await runChecks(steps);
}

/** Stops at the first step that fails. */
export async function runChecks(steps: readonly Check[]): Promise<boolean> {
  for (const { name, command, remedy } of steps) {
    const [program = "", ...programArguments] = command;
    const startMs = performance.now();
    const [status] = await once(spawn(program, programArguments, { stdio: "inherit" }), "exit");
    if (status !== 0) {
      say(`check: ${name} failed: ${remedy}`);
      return false;
    }
    say(`check: ${name} ok (${((performance.now() - startMs) / 1000).toFixed(1)} s)`);
  }
  return true;
}

if (import.meta.main) {
  const { values } = parseArgs({ options: { since: { type: "string" } } });
  const passed = await checkChange(values.since);
  say(`check: ${passed ? "passed" : "FAILED"} after ${Math.round(process.uptime())} s`);
  process.exitCode = passed ? 0 : 1;
}
