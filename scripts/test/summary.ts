// The end of a test run's output. It repeats each failure, because CI systems show only the end of a log.
import type { Skip } from "../lib/base/skip.ts";
import { describeJob } from "./jobs.ts";
import type { JobResult } from "./run-jobs.ts";

const causeLengthMax = 400;

export function summarize(results: readonly JobResult[]): string {
  const failed = results.filter(({ hasPassed }) => !hasPassed);
  return [
    summarizeSkips(results.flatMap(({ skips }) => skips)),
    ...failed.map(describeFailure),
    `Jobs: ${results.length - failed.length} passed, ${failed.length} failed`,
  ].join("\n");
}

/** Groups the skipped tests by reason. */
export function summarizeSkips(skips: readonly Skip[]): string {
  if (skips.length === 0) return "No test was skipped.";
  const groups = [...Map.groupBy(skips, ({ reason }) => reason)].map(([reason, group]) => {
    const names = [...new Set(group.map(({ what }) => what))].sort();
    return [`SKIPPED: ${reason}`, ...names.map((name) => `  ${name}`)].join("\n");
  });
  return groups.sort().join("\n");
}

function describeFailure({ job, output }: JobResult): string {
  // Vitest prints the name of a failed test, and its error on the next line.
  const [, firstError] = /^ FAIL +(.+\n.+)/m.exec(output) ?? [];
  const cause = job.remedy ?? firstError ?? "see its output above";
  return `FAILED: ${describeJob(job)}: ${cause.replace(/\s+/g, " ").slice(0, causeLengthMax)}`;
}
