// Runs the engine tests on every Docker engine that Debian has: the installed one, and those of newer suites.
// `pnpm engines sid test/integration/docker-executor.test.ts` runs one file on one engine.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildPrograms } from "./build.ts";
import { describeError, say } from "./lib/base/run.ts";
import { newerSuites, type UnpackedEngine, unpackEngine } from "./lib/debian/debian-engine.ts";
import { listEngineTests, testWithEngine } from "./test/engine-tests.ts";

const installed = "installed";
/** Internal flag: run the tests with the first dockerd in PATH. */
const here = "--here";

/** The newest engine on which all tests are known to pass. Debian's sid can get a newer one any day. */
const provenVersion = [28, 5] as const;

/**
 * Calls `testAll` with the directories of the newest engine, and then runs `tests` on that engine. An engine newer than
 * `provenVersion` gets only `tests`, whose failure is then a warning: a Debian upload must not block a landing.
 */
export function testWithNewestEngine(
  testAll: (enginePath: string | undefined) => Promise<boolean>,
  tests: readonly string[],
): Promise<boolean> {
  return withEngine([...newerSuites].reverse(), async (engine) => {
    const isProven = !isUnproven(engine.version);
    const allPassed = await testAll(isProven ? engine.path : undefined);
    if (await testOn(engine, tests)) return allPassed;
    if (!isProven) say(`WARNING: tests fail on Docker ${engine.version}, which is new.`);
    return allPassed && !isProven;
  });
}

/** Uses the engine of the first suite that provides one. */
async function withEngine(
  suites: readonly string[],
  use: (engine: UnpackedEngine) => Promise<boolean>,
): Promise<boolean> {
  const directory = mkdtempSync(join(tmpdir(), "swarmkit-engines-"));
  try {
    for (const suite of suites) {
      const engine = await unpackEngine(suite, directory).catch((error: unknown) => {
        say(`Cannot get the engine of Debian ${suite}: ${describeError(error)}`);
      });
      if (engine !== undefined) return await use(engine);
    }
    return false;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** PATH selects the engine and is read at startup, so each engine needs its own process. */
async function testOn(
  engine: UnpackedEngine | undefined,
  tests: readonly string[],
): Promise<boolean> {
  const prefix = engine === undefined ? "" : `${engine.path}:`;
  const env = { ...process.env, PATH: `${prefix}${process.env["PATH"]}` };
  const nodeArguments = ["--conditions=@swarmkit/source", import.meta.filename, here, ...tests];
  const [status] = await once(
    spawn(process.execPath, nodeArguments, { stdio: "inherit", env }),
    "exit",
  );
  return status === 0;
}

function isUnproven(version: string): boolean {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  const [provenMajor, provenMinor] = provenVersion;
  return major > provenMajor || (major === provenMajor && minor > provenMinor);
}

async function testSuites(commandArguments: readonly string[]): Promise<boolean> {
  const known = [installed, ...newerSuites];
  const chosen = commandArguments.filter((argument) => known.includes(argument));
  const tests = commandArguments.filter((argument) => !known.includes(argument));
  await buildPrograms();
  const failed: string[] = [];
  for (const suite of chosen.length > 0 ? chosen : known) {
    const passed = await (suite === installed
      ? testOn(undefined, tests)
      : withEngine([suite], (engine) => testOn(engine, tests)));
    if (!passed) failed.push(suite);
  }
  if (failed.length > 0) say(`Tests failed on: ${failed.join(", ")}`);
  return failed.length === 0;
}

if (import.meta.main) {
  const [first, ...rest] = process.argv.slice(2);
  const vitest = rest.length > 0 ? rest : listEngineTests();
  const passed = await (first === here
    ? testWithEngine({ vitest, isOptional: false, mayShare: false })
    : testSuites(process.argv.slice(2)));
  process.exitCode = passed ? 0 : 1;
}
