// Runs the engine tests on every Docker engine that Debian has: the installed one, and those of newer suites.
// `pnpm engines sid test/integration/docker-executor.test.ts` runs one file on one engine.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildPrograms } from "./build.ts";
import { describeError, run, say } from "./lib/base/run.ts";
import { newerSuites, type UnpackedEngine, unpackEngine } from "./lib/debian/debian-engine.ts";
import { listEngineTests, testWithEngine } from "./test/engine-tests.ts";

const installed = "installed";
/** Internal flag: run the tests with the first dockerd in PATH. */
const here = "--here";
const backgroundTimeoutMs = 60 * 60_000;

/** The newest engine on which all tests are known to pass. Debian's sid can get a newer one any day. */
const provenVersion = [28, 5] as const;

/**
 * Runs tests on the newest engine that this machine can start, one file at a time and beside other tests. If they fail
 * on an engine newer than `provenVersion`, the installed engine decides: a Debian upload must not block a landing.
 */
export function testNewestEngine(tests: readonly string[]): Promise<boolean> {
  const vitest = ["--no-file-parallelism", ...tests];
  return withEngine([...newerSuites].reverse(), async (engine) => {
    if (await testInBackground(engine, vitest)) return true;
    if (!isUnproven(engine.version)) return false;
    say(
      `WARNING: tests fail on Docker ${engine.version}, which is new; using the installed engine.`,
    );
    return await testInBackground(undefined, vitest);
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
function toChild(
  engine: UnpackedEngine | undefined,
  vitest: readonly string[],
): { readonly nodeArguments: readonly string[]; readonly environment: NodeJS.ProcessEnv } {
  const prefix = engine === undefined ? "" : `${engine.path}:`;
  return {
    nodeArguments: ["--conditions=@swarmkit/source", import.meta.filename, here, ...vitest],
    environment: { ...process.env, PATH: `${prefix}${process.env["PATH"]}` },
  };
}

async function testInForeground(
  engine: UnpackedEngine | undefined,
  vitest: readonly string[],
): Promise<boolean> {
  const { nodeArguments, environment } = toChild(engine, vitest);
  const child = spawn(process.execPath, nodeArguments, { stdio: "inherit", env: environment });
  const [status] = await once(child, "exit");
  return status === 0;
}

/** Prints the output in one piece at the end, so that it does not interleave with that of the other tests. */
async function testInBackground(
  engine: UnpackedEngine | undefined,
  vitest: readonly string[],
): Promise<boolean> {
  const { nodeArguments, environment } = toChild(engine, vitest);
  const options = { environment, timeoutMs: backgroundTimeoutMs };
  const { status, stdout, stderr } = await run(process.execPath, nodeArguments, options);
  say(`\nTests on Docker ${engine?.version ?? installed}:\n${stdout}${stderr}`);
  return status === 0;
}

function isUnproven(version: string): boolean {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  const [provenMajor, provenMinor] = provenVersion;
  return major > provenMajor || (major === provenMajor && minor > provenMinor);
}

async function testAll(commandArguments: readonly string[]): Promise<boolean> {
  const known = [installed, ...newerSuites];
  const chosen = commandArguments.filter((argument) => known.includes(argument));
  const tests = commandArguments.filter((argument) => !known.includes(argument));
  await buildPrograms();
  const failed: string[] = [];
  for (const suite of chosen.length > 0 ? chosen : known) {
    const passed = await (suite === installed
      ? testInForeground(undefined, tests)
      : withEngine([suite], (engine) => testInForeground(engine, tests)));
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
    : testAll(process.argv.slice(2)));
  process.exitCode = passed ? 0 : 1;
}
