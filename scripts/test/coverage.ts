// Turns V8's block coverage into the parts of a source file that have not run.
import type { Profiler } from "node:inspector";

/** Names the directory to which each test file's coverage is written. */
export const coverageVariable = "SWARMKIT_TEST_COVERAGE";

/** The core of the data subsystem. */
export const measuredPaths: readonly string[] = [
  "packages/spec/src/backups/",
  "packages/spec/src/local-data/",
  "packages/swarmd/src/core/backups/",
  "packages/swarmd/src/core/local-data/",
  "packages/swarmd/src/core/orchestrator/local-data/",
  "packages/swarmd/src/core/local-data/directories.ts",
];

export interface TestCoverage {
  readonly testPath: string;
  readonly scripts: readonly Pick<Profiler.ScriptCoverage, "functions" | "url">[];
}

/** Offsets in a source file. The end is exclusive. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

export function isMeasured(path: string): boolean {
  return !path.endsWith(".test.ts") && measuredPaths.some((it) => path.includes(it));
}

/** Returns a flag for each character of the file, which is 1 if it has run. An inner range overrules an outer one. */
export function markReached(
  length: number,
  functions: readonly Profiler.FunctionCoverage[],
): Uint8Array {
  const reached = new Uint8Array(length);
  const ranges = functions
    .flatMap(({ ranges }) => ranges)
    .sort((one, other) => one.startOffset - other.startOffset || other.endOffset - one.endOffset);
  for (const { count, endOffset, startOffset } of ranges)
    reached.fill(count > 0 ? 1 : 0, startOffset, endOffset);
  return reached;
}

/** Returns the code within the span that none of the runs has reached. Braces and comments alone do not count. */
export function listUnreached(
  text: string,
  runs: readonly Uint8Array[],
  within: Span,
): readonly Span[] {
  const isReached = (at: number): boolean => runs.some((run) => run[at] === 1);
  const spans: Span[] = [];
  for (let start = within.start, end = start; start < within.end; start = end + 1, end = start) {
    while (end < within.end && !isReached(end)) end += 1;
    const code = text.slice(start, end);
    const [blank = ""] = /^(?:[\s{}();,]|\/\/.*|\/\*[\s\S]*?\*\/)*/.exec(code) ?? [];
    if (blank !== code) spans.push({ start: start + blank.length, end });
  }
  return spans;
}
