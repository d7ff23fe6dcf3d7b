// Prints the slowest test files after a run. With SWARMKIT_TEST_RECORD=true it also updates test/durations.json.
import type { Reporter, TestModule } from "vitest/node";
import { say } from "../lib/base/run.ts";
import { recordDurations, toTestPath } from "./durations.ts";

const filesShown = 15;
const shownSecondsMin = 5;

export class SlowestFilesReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    const measured = modules
      .filter((module) => module.state() === "passed")
      .map((module) => {
        const { collectDuration, duration } = module.diagnostic();
        const seconds = Math.round((collectDuration + duration) / 1000);
        return [toTestPath(module.moduleId), seconds] as const;
      });
    if (process.env["SWARMKIT_TEST_RECORD"] === "true") {
      recordDurations(Object.fromEntries(measured));
    }
    const slowest = measured
      .filter(([, seconds]) => seconds >= shownSecondsMin)
      .sort(([, left], [, right]) => right - left)
      .slice(0, filesShown);
    if (slowest.length > 0) say("Slowest test files:");
    for (const [path, seconds] of slowest) say(`${String(seconds).padStart(6)} s  ${path}`);
  }
}
