// Runs the simulator: `--seed 7` shows one run; `--seeds 1000 --from 1` runs many on all cores and summarizes them.

import { parseArgs } from "node:util";
import { withProgress } from "../../scripts/lib/base/progress.ts";
import { runLong } from "./long-run.ts";
import { runSeedsInParallel, type SeedOutcome } from "./parallel-seeds.ts";
import { formatLine, RunFailure } from "./report.ts";
import { drawConfig } from "./run-config.ts";
import { prepareRuns, type RunRequest } from "./run-request.ts";
import { summarize } from "./run-seeds.ts";
import { type RunOptions, type RunResult, runSimulation } from "./simulation.ts";

const usage = `usage: npm run sim -- [--seed N [--verbose]] [--seeds COUNT] [--from N] [--config JSON] [--bug TEXT]
       npm run sim -- --hours N [--seed N]

  --seed N       run one seed
  --verbose      print every event of that run
  --seeds COUNT  run COUNT seeds on all cores (default 100); a failure does not stop the others
  --from N       first seed (default 1)
  --config JSON  fix these parameters instead of randomizing them; see test/sim/run-config.ts
  --bug TEXT     plant the bug whose title contains TEXT
  --hours N      simulate N hours in one run, and print the minimum heap usage of each hour
`;

const { values } = parseArgs({
  options: {
    seed: { type: "string" },
    seeds: { type: "string", default: "100" },
    from: { type: "string", default: "1" },
    config: { type: "string", default: "{}" },
    bug: { type: "string" },
    hours: { type: "string" },
    verbose: { type: "boolean", default: false },
    help: { type: "boolean", default: false },
  },
});

if (values.help) process.stdout.write(usage);
else if (values.hours !== undefined) {
  const tell = (sample: { readonly hours: number; readonly heapMib: number }): void =>
    print(`${sample.hours.toFixed(1)} h: ${sample.heapMib.toFixed(1)} MiB of heap`);
  print(runLong(Number(values.seed ?? 1), Number(values.hours), tell));
} else {
  const request = { config: JSON.parse(values.config), bug: values.bug };
  if (values.seed === undefined) await runMany(Number(values.from), Number(values.seeds), request);
  else runOne(Number(values.seed), values.verbose, prepareRuns(request));
}

function runOne(seed: number, isVerbose: boolean, run: RunOptions): void {
  print(drawConfig(seed, run.config));
  const watcher = (
    ...[atMs, who, what, first, second]: [number, string, string, unknown, unknown]
  ): void => print(formatLine({ atMs, who, what, first, second }));
  try {
    print(runSimulation(seed, isVerbose ? { ...run, watcher } : run));
  } catch (error) {
    if (!(error instanceof RunFailure)) throw error;
    process.stderr.write(`${error.message}\n`);
    process.exitCode = 1;
  }
}

async function runMany(from: number, count: number, request: RunRequest): Promise<void> {
  const results: RunResult[] = [];
  let failureCount = 0;
  const onOutcome = (outcome: SeedOutcome): void => {
    if ("result" in outcome) results.push(outcome.result);
    else {
      failureCount += 1;
      const lines = outcome.failure.split("\n");
      process.stderr.write(`${lines[0]}\n  ${lines[1]}\n  ${lines.at(-1)}\n`);
    }
  };
  const startMs = performance.now();
  await withProgress(
    () => `${results.length + failureCount}/${count} seeds, ${failureCount} failed`,
    () => runSeedsInParallel({ from, count }, request, onOutcome),
  );
  print(summarize(results, failureCount, performance.now() - startMs));
  if (failureCount > 0) process.exitCode = 1;
}

function print(what: string | object): void {
  process.stdout.write(`${typeof what === "string" ? what : JSON.stringify(what, undefined, 2)}\n`);
}
