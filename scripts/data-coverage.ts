// Runs fresh volume and backup sequences, and lists the branches of the data subsystem's core that none of them reaches.
// With test files or directories as arguments, it also says which of those tests reaches each branch.
import { randomInt } from "node:crypto";
import { globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { startVitest } from "vitest/node";
import { say } from "./lib/base/run.ts";
import {
  coverageVariable,
  isMeasured,
  listUnreached,
  markReached,
  type Span,
  type TestCoverage,
} from "./test/coverage.ts";
import { backupSequencesTest, volumeSequencesTest } from "./test/test-groups.ts";

const shownCharactersMax = 70;

/** What one test file has reached in one source file. */
interface Run {
  readonly test: string;
  readonly reached: Uint8Array;
}

/** Without `seeds`, runs all tests of the files. A failed test sets the exit code. */
async function measure(
  include: readonly string[],
  seeds?: string,
): Promise<readonly TestCoverage[]> {
  const directory = mkdtempSync(join(tmpdir(), "swarmkit-coverage-"));
  try {
    await startVitest("test", [], {
      config: false,
      watch: false,
      include: [...include],
      isolate: false,
      reporters: ["dot"],
      testTimeout: 0,
      setupFiles: ["scripts/test/record-coverage.ts"],
      env: { [coverageVariable]: directory, ...(seeds && { SWARMKIT_TEST_SEEDS: seeds }) },
      execArgv: ["--conditions=@swarmkit/source", "--max-semi-space-size=64"],
      experimental: { viteModuleRunner: false, nodeLoader: false },
      ...(seeds && { testNamePattern: "random sequences" }),
    });
    return globSync(join(directory, "*")).map((path) => JSON.parse(readFileSync(path, "utf8")));
  } finally {
    rmSync(directory, { recursive: true });
  }
}

function listRuns(all: readonly TestCoverage[], path: string, length: number): readonly Run[] {
  return all.flatMap(({ scripts, testPath }) =>
    scripts
      .filter(({ url }) => url === pathToFileURL(path).href)
      .map(({ functions }) => ({
        test: relative(".", testPath),
        reached: markReached(length, functions),
      })),
  );
}

/** Returns one line for each branch. */
function describeFile(
  path: string,
  sequences: readonly TestCoverage[],
  others: readonly TestCoverage[],
): readonly string[] {
  const text = readFileSync(path, "utf8");
  const find = (runs: readonly Run[], span: Span): readonly Span[] =>
    listUnreached(
      text,
      runs.map(({ reached }) => reached),
      span,
    );
  const describe = ({ start, end }: Span, verdict: string): string => {
    const code = text.slice(start, end).replace(/\s+/g, " ").slice(0, shownCharactersMax);
    return `${path}:${text.slice(0, start).split("\n").length}\t${verdict}\t${code}`;
  };
  const tests = listRuns(others, path, text.length);
  const unreached = find(listRuns(sequences, path, text.length), { start: 0, end: text.length });
  return unreached.flatMap((span) => {
    if (others.length === 0) return describe(span, "no sequence");
    const left = find(tests, span);
    if (left.length > 0) return left.map((it) => describe(it, "no test"));
    const whole = tests.find((run) => find([run], span).length === 0);
    const some = tests.find(({ reached }) => reached[span.start] === 1);
    return describe(span, whole?.test ?? `${some?.test} and others`);
  });
}

const { values, positionals } = parseArgs({
  options: { seeds: { type: "string", default: `${randomInt(1e9)}+100` } },
  allowPositionals: true,
});
const sequences = await measure([volumeSequencesTest, backupSequencesTest], values.seeds);
const patterns = positionals.map((it) => (it.endsWith(".ts") ? it : join(it, "**/*.test.ts")));
// Counting steps stops V8's precise coverage, after which a function that has run once counts as fully reached.
const files = globSync(patterns).filter(
  (it) => !readFileSync(it, "utf8").includes("count-steps.ts"),
);
const others = files.length === 0 ? [] : await measure(files);
const lines = globSync("packages/{spec,swarmd}/src/**/*.ts")
  .filter(isMeasured)
  .sort()
  .flatMap((path) => describeFile(path, sequences, others));
for (const line of lines) process.stdout.write(`${line}\n`);
say(`${lines.length} branches are not reached by the sequences of the seeds ${values.seeds}`);
