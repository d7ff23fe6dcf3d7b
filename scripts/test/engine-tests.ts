// Runs tests with a Docker engine, and tells them of it.
import { spawnSync } from "node:child_process";
import { globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describeError, run, say } from "../lib/base/run.ts";
import { ensureEngine } from "../lib/engine/engine.ts";
import { ensureTestImage } from "../lib/images/test-image.ts";

export interface EngineTestsOptions {
  /** More arguments of vitest; all tests without any. */
  readonly vitest: readonly string[];
  /** Whether to go on without an engine; tests that need one are skipped then. */
  readonly isOptional: boolean;
  /** Whether the engine on the usual socket will do. */
  readonly mayShare: boolean;
}

const isRoot = process.getuid?.() === 0;

/** The exit status of vitest; 1 when there is no engine and there has to be one. */
export async function testWithEngine(options: EngineTestsOptions): Promise<number> {
  const directory = mkdtempSync(join(tmpdir(), "swarmkit-test-"));
  const engine = await startEngine(directory, options.mayShare);
  if (engine === undefined && !options.isOptional) return 1;
  try {
    const environment = { ...process.env, ...(await describeEngine(engine)) };
    const done = spawnSync("vitest", ["run", ...options.vitest], {
      stdio: "inherit",
      env: environment,
    });
    if (engine === undefined) say("SKIPPED: every test that needs a Docker engine (reason above).");
    return done.status ?? 1;
  } finally {
    await engine?.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** The test files that name what gives them an engine, or a dockerd of their own. */
export function listEngineTests(): readonly string[] {
  const sources = /test-engine|go-engine|docker-world|mixed-swarm|executor-agent|secret-case/;
  return globSync("test/{integration,e2e}/**/*.test.ts")
    .filter((path) => sources.test(readFileSync(path, "utf8")))
    .sort();
}

async function startEngine(
  directory: string,
  mayShare: boolean,
): Promise<{ readonly socketPath: string; stop(): Promise<void> } | undefined> {
  try {
    const engine = await ensureEngine({ directory, install: isRoot, mayShare });
    await ensureTestImage(engine.socketPath);
    say(`Tests have Docker ${engine.version}.`);
    return engine;
  } catch (error) {
    say(`No Docker engine for the tests: ${describeError(error)}`);
    return undefined;
  }
}

/** What the tests are told: an engine to run containers on, and one to start engines of their own. */
async function describeEngine(
  engine: { readonly socketPath: string } | undefined,
): Promise<Readonly<Record<string, string>>> {
  if (engine === undefined) return {};
  const shared = { SWARMKIT_TEST_ENGINE: engine.socketPath };
  if (!isRoot) return shared;
  const program = "dockerd";
  const found = await run(program, ["--version"]).catch(() => undefined);
  return found?.status === 0 ? { ...shared, SWARMKIT_TEST_ENGINE_BINARY: program } : shared;
}
