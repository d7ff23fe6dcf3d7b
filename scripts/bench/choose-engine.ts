// Selects the Docker Engine that the benchmarks start, for swarmd's hosts and for Docker's swarm mode alike.
import { describeError, runOrThrow } from "../lib/base/run.ts";
import { environment, prependToPath } from "../lib/base/search-path.ts";
import { ensureNewestEngine } from "../lib/debian/debian-engine.ts";
import { installPackages, isOnPath } from "../lib/debian/debian-packages.ts";

export type EngineChoice = "newest" | "installed";

export function parseEngineChoice(text: string): EngineChoice {
  if (text === "newest" || text === "installed") return text;
  throw new Error(`--engine ${text}: must be newest or installed`);
}

/**
 * Sets this process's environment so that every engine that it starts is the chosen one. Returns the engine's version,
 * or undefined if no engine can be started.
 */
export async function chooseEngine(
  choice: EngineChoice,
  mayInstall: boolean,
): Promise<string | undefined> {
  if (process.getuid?.() !== 0) return undefined;
  // The newest engine also needs the installed one's runc.
  if (mayInstall && !isOnPath("dockerd")) await installPackages(["docker.io"]);
  if (!isOnPath("dockerd")) return undefined;
  if (choice === "newest") {
    const { path } = await ensureNewestEngine().catch((error: unknown) => {
      const cause = `cannot download the newest Docker Engine (${describeError(error)})`;
      throw new Error(`${cause}; try again, or pass --engine installed`);
    });
    prependToPath(path);
  }
  process.env["SWARMKIT_TEST_ENGINE_BINARY"] = "dockerd";
  const { stdout } = await runOrThrow("dockerd", ["--version"], { environment });
  return /\d+\.[\d.]+/.exec(stdout)?.[0] ?? stdout.trim();
}
