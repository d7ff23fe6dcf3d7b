// Builds the programs of an earlier commit from this repository's history, for upgrade tests and before/after benchmarks.

import { cpSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { run, runOrThrow, say } from "../base/run.ts";
import { skip } from "../base/skip.ts";

/** The release that the current one must be able to upgrade from. */
export const previousCommit = "a776f054e375";

const cacheDirectory = resolve("node_modules/.cache/releases");
const pnpm = resolve(".toolchain/node_modules/.bin/pnpm");
const buildTimeoutMs = 300_000;

/** Paths of the built programs of a commit. */
export interface Release {
  readonly swarmd: string;
  readonly swarmctl: string;
}

/** Whether the history has the commit, which a shallow clone or a source archive lacks. Reports `what` as skipped if not. */
export async function hasReleaseFor(
  what: string,
  commit: string = previousCommit,
): Promise<boolean> {
  const found = await run("git", ["cat-file", "-e", `${commit}^{commit}`]).catch(() => undefined);
  if (found?.status === 0) return true;
  return skip(what, `the git history lacks commit ${commit}; run git fetch --unshallow`);
}

/** Builds the commit unless it is cached. Several processes may call this at the same time. */
export async function buildRelease(commit: string = previousCommit): Promise<Release> {
  const directory = join(cacheDirectory, commit);
  if (!existsSync(directory)) await buildInto(directory, commit);
  return { swarmd: join(directory, "swarmd.cjs"), swarmctl: join(directory, "swarmctl.cjs") };
}

async function buildInto(directory: string, commit: string): Promise<void> {
  say(`Building commit ${commit} ...`);
  mkdirSync(cacheDirectory, { recursive: true });
  // Node does not run TypeScript below node_modules, so the sources cannot be in the cache.
  const sources = mkdtempSync(join(tmpdir(), "swarmkit-release-"));
  const staged = mkdtempSync(`${directory}-`);
  try {
    const archive = join(sources, "sources.tar");
    await runOrThrow("git", ["archive", "--output", archive, commit]);
    const options = {
      cwd: sources,
      environment: { ...process.env, CI: "true" },
      timeoutMs: buildTimeoutMs,
    };
    await runOrThrow("tar", ["--extract", "--file", archive], options);
    await runOrThrow(pnpm, ["install", "--frozen-lockfile", "--prefer-offline"], options);
    const build = ["--conditions=@swarmkit/source", "scripts/build.ts"];
    await runOrThrow(process.execPath, build, options);
    for (const name of ["swarmctl", "swarmd"]) {
      cpSync(join(sources, "packages", name, "dist"), staged, { recursive: true });
    }
    renameSync(staged, directory);
  } catch (error) {
    // The rename fails when another process has finished first.
    if (!existsSync(directory)) throw error;
  } finally {
    for (const path of [sources, staged]) rmSync(path, { recursive: true, force: true });
  }
}
