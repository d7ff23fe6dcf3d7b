// Vitest's global setup for the swarm tests: provides a Docker engine, and names it in the environment of the tests.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describeError, say } from "../lib/base/run.ts";
import { isOnPath } from "../lib/debian/debian-packages.ts";
import { type Engine, ensureEngine } from "../lib/engine/engine.ts";
import { ensureTestImage } from "../lib/images/test-image.ts";

export function canStartEngines(): boolean {
  return process.getuid?.() === 0 && isOnPath("dockerd");
}

/** Returns the teardown. Without an engine, the tests that need one report that they are skipped. */
export async function setup(): Promise<(() => Promise<void>) | undefined> {
  if (process.env["SWARMKIT_TEST_ENGINE"] !== undefined) return undefined;
  const directory = mkdtempSync(join(tmpdir(), "swarmkit-test-"));
  let engine: Engine | undefined;
  const teardown = async (): Promise<void> => {
    await engine?.stop();
    rmSync(directory, { recursive: true, force: true });
  };
  try {
    engine = await ensureEngine({ directory, install: false, mayShare: !canStartEngines() });
    await ensureTestImage(engine.socketPath);
  } catch (error) {
    await teardown();
    // Nobody reads the list of skipped tests in CI.
    if (process.env["CI"] === "true" && process.getuid?.() === 0) throw error;
    say(`No Docker engine for the tests: ${describeError(error)}`);
    return undefined;
  }
  say(`Testing with Docker ${engine.version}.`);
  process.env["SWARMKIT_TEST_ENGINE"] = engine.socketPath;
  if (canStartEngines()) process.env["SWARMKIT_TEST_ENGINE_BINARY"] = "dockerd";
  return teardown;
}
