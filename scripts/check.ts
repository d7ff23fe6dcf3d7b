// The quick verdict on a change: the static checks, the unit tests that the change can affect, the tidy tests and a few
// simulator seeds. `--since COMMIT` compares with that commit instead of the point where this branch left main.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { parseArgs } from "node:util";
import { say } from "./lib/base/run.ts";
import { listChangedFiles, selectTests } from "./test/changed-files.ts";

interface Step {
  readonly name: string;
  readonly command: readonly string[];
  readonly remedy: string;
}

const seedCount = 20;
const node = [process.execPath, "--conditions=@swarmkit/source"];
const types: Step = { name: "types", command: ["tsc", "-b"], remedy: "fix the type errors above" };
const imports: Step = {
  name: "imports",
  command: [...node, "scripts/check-imports.ts"],
  remedy: "see the layers in ARCHITECTURE.md",
};
const generated: Step = {
  name: "generated code",
  command: [...node, "scripts/generate.ts", "--check"],
  remedy: "run pnpm generate",
};
const simulator: Step = {
  name: "simulator",
  command: [...node, "test/sim/main.ts", "--seeds", String(seedCount)],
  remedy: "replay the seed named above",
};

function lint(paths: readonly string[]): Step {
  const options = ["--no-errors-on-unmatched", "--files-ignore-unknown=true"];
  const command = ["biome", "check", ...options, ...paths];
  return { name: "lint and format", command, remedy: "pnpm format fixes most of these" };
}

function vitest(name: string, ...options: readonly string[]): Step {
  const command = ["vitest", ...options, "--run", "--passWithNoTests", "--reporter=dot"];
  return { name, command, remedy: "fix the tests named above" };
}

/** Checks the whole repository without running any test. */
export function runStaticChecks(): Promise<boolean> {
  return runSteps([types, lint(["."]), imports, generated]);
}

async function checkChange(since: string | undefined): Promise<boolean> {
  const changed = await listChangedFiles(since);
  const { sources, ioTests, affectsSimulator } = selectTests(changed);
  say(`check: ${changed?.length ?? "all"} changed files`);
  const steps = [lint(changed ?? ["."]), imports, generated, types];
  if (sources === undefined) steps.push(vitest("unit tests", "--project=unit"));
  else if (sources.length > 0) {
    steps.push(vitest("unit tests", "related", ...sources, "--project=unit"));
  }
  steps.push(vitest("tidy and I/O tests", "test/tidy", ...ioTests));
  if (affectsSimulator) steps.push(simulator);
  return await runSteps(steps);
}

/** Stops at the first step that fails. */
async function runSteps(steps: readonly Step[]): Promise<boolean> {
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
