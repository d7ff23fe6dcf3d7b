// Runs Vitest with a Docker engine, and passes that engine to the tests in their environment.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describeError, say } from "../lib/base/run.ts";
import { isOnPath } from "../lib/debian/debian-packages.ts";
import { type Engine, ensureEngine } from "../lib/engine/engine.ts";
import { ensureTestImage } from "../lib/images/test-image.ts";

export interface EngineTestsOptions {
  /** Arguments for Vitest; all tests run if there are none. */
  readonly vitest: readonly string[];
  /** Whether to continue without an engine, and skip the tests that need one. */
  readonly isOptional: boolean;
  /** Whether the tests may use the engine on the default socket. */
  readonly mayShare: boolean;
}

/** Returns whether the tests passed; false if an engine is required and none is available. */
export async function testWithEngine(options: EngineTestsOptions): Promise<boolean> {
  const directory = mkdtempSync(join(tmpdir(), "swarmkit-test-"));
  const engine = await startEngine(directory, options.mayShare);
  try {
    if (engine === undefined && !options.isOptional) return false;
    return await runVitest(options.vitest, toEnvironment(engine));
  } finally {
    await engine?.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Returns whether the tests passed. */
export async function runVitest(
  vitestArguments: readonly string[],
  variables: NodeJS.ProcessEnv = {},
): Promise<boolean> {
  const env = { ...process.env, ...variables };
  const vitest = spawn("vitest", ["run", ...vitestArguments], { stdio: "inherit", env });
  const [status] = await once(vitest, "exit");
  return status === 0;
}

/** The test files that use the shared engine or start their own dockerd. */
export function listEngineTests(): readonly string[] {
  const sources = /test-engine|go-engine|docker-world|mixed-swarm|executor-agent|secret-case/;
  return globSync("test/{integration,e2e}/**/*.test.ts")
    .filter((path) => sources.test(readFileSync(path, "utf8")))
    .sort();
}

async function startEngine(directory: string, mayShare: boolean): Promise<Engine | undefined> {
  let engine: Engine | undefined;
  try {
    engine = await ensureEngine({ directory, install: false, mayShare });
    await ensureTestImage(engine.socketPath);
    say(`Testing with Docker ${engine.version}.`);
    return engine;
  } catch (error) {
    await engine?.stop();
    say(`No Docker engine for the tests: ${describeError(error)}`);
    return undefined;
  }
}

/** Names the shared engine's socket and, for root, the program that tests start for their own engines. */
function toEnvironment(engine: Engine | undefined): Readonly<Record<string, string>> {
  if (engine === undefined) return {};
  const shared = { SWARMKIT_TEST_ENGINE: engine.socketPath };
  const canStartEngines = process.getuid?.() === 0 && isOnPath("dockerd");
  return canStartEngines ? { ...shared, SWARMKIT_TEST_ENGINE_BINARY: "dockerd" } : shared;
}
