// Summarizes what a test run skipped, grouped by reason.
import type { Skip } from "../lib/base/skip.ts";

/** Formats the lines of a skip log. */
export function summarizeSkips(log: string): string {
  const skips = log
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => JSON.parse(line) as Skip);
  if (skips.length === 0) return "No test was skipped.";
  const groups = [...Map.groupBy(skips, ({ reason }) => reason)].map(([reason, group]) => {
    const names = [...new Set(group.map(({ what }) => what))].sort();
    return [`SKIPPED: ${reason}`, ...names.map((name) => `  ${name}`)].join("\n");
  });
  return groups.sort().join("\n");
}
