// The tests that have a Docker engine, on every engine that Debian has: the installed one, and those of newer
// suites. `pnpm engines sid test/integration/docker-executor.test.ts` runs some of them on one.
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildPrograms } from "./build.ts";
import { describeError, say } from "./lib/base/run.ts";
import { newerSuites, type UnpackedEngine, unpackEngine } from "./lib/debian/debian-engine.ts";
import { listEngineTests, testWithEngine } from "./test/engine-tests.ts";

const installed = "installed";
/** Runs tests with the dockerd that is first in the PATH; for the child processes below. */
const here = "--here";

/** The newest engine that all tests have passed on. Debian's sid may have a newer one on any day. */
const provenVersion = [28, 5] as const;

async function testOn(suite: string, tests: readonly string[]): Promise<boolean> {
  if (suite === installed) return runHere(undefined, tests);
  return await withEngine([suite], (engine) => runHere(engine, tests));
}

/**
 * Runs tests on the newest engine that this machine can start. A failure on one that is newer than any that was
 * tried is told, and no more: a landing must not hang on what Debian has packaged overnight.
 */
export async function testNewestEngine(tests: readonly string[]): Promise<boolean> {
  return await withEngine([...newerSuites].reverse(), (engine) => {
    if (runHere(engine, tests)) return true;
    const isProven = !isNewer(engine.version);
    if (!isProven) say(`WARNING: tests fail on Docker ${engine.version}, which is new: see above.`);
    return !isProven;
  });
}

/** Goes on with the first suite whose engine can be had. */
async function withEngine(
  suites: readonly string[],
  use: (engine: UnpackedEngine) => boolean,
): Promise<boolean> {
  const folder = mkdtempSync(join(tmpdir(), "swarmkit-engines-"));
  try {
    for (const suite of suites) {
      const engine = await unpackEngine(suite, folder).catch((error: unknown) => {
        say(`No engine of Debian's ${suite}: ${describeError(error)}`);
      });
      if (engine !== undefined) return use(engine);
    }
    return false;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** In a process of its own: the PATH decides which engine it is, and is read at the start. */
function runHere(engine: UnpackedEngine | undefined, tests: readonly string[]): boolean {
  const before = engine === undefined ? "" : `${engine.path}:`;
  const done = spawnSync(
    process.execPath,
    ["--conditions=@swarmkit/source", import.meta.filename, here, ...tests],
    { stdio: "inherit", env: { ...process.env, PATH: `${before}${process.env["PATH"]}` } },
  );
  return done.status === 0;
}

function isNewer(version: string): boolean {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  const [provenMajor, provenMinor] = provenVersion;
  return major > provenMajor || (major === provenMajor && minor > provenMinor);
}

async function testAll(words: readonly string[]): Promise<number> {
  const known = [installed, ...newerSuites];
  const chosen = words.filter((word) => known.includes(word));
  const tests = words.filter((word) => !known.includes(word));
  await buildPrograms();
  const failed: string[] = [];
  for (const suite of chosen.length > 0 ? chosen : known) {
    if (!(await testOn(suite, tests))) failed.push(suite);
  }
  if (failed.length > 0) say(`Tests failed on: ${failed.join(", ")}`);
  return failed.length === 0 ? 0 : 1;
}

if (import.meta.main) {
  const [first, ...rest] = process.argv.slice(2);
  if (first === here) {
    const vitest = rest.length > 0 ? rest : listEngineTests();
    process.exitCode = await testWithEngine({ vitest, isOptional: false, mayShare: false });
  } else process.exitCode = await testAll(process.argv.slice(2));
}
