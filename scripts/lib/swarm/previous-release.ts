// Builds the programs of an earlier commit from this repository's history, for upgrade tests and before/after benchmarks.

import { cpSync, existsSync, globSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { type RunOptions, run, runOrThrow, say } from "../base/run.ts";
import { skip } from "../base/skip.ts";
import { findKept } from "../debian/debian-packages.ts";

/** The release that the current one must be able to upgrade from. */
export const previousCommit = "5312ac139da1";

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
  const directory = findKept("release", [commit]);
  await buildInto(directory, (staged) =>
    runScriptOf(commit, ["scripts/build.ts"], (sources) => {
      for (const name of ["swarmctl", "swarmd"]) {
        cpSync(join(sources, "packages", name, "dist"), staged, { recursive: true });
      }
    }),
  );
  return { swarmd: join(directory, "swarmd.cjs"), swarmctl: join(directory, "swarmctl.cjs") };
}

/** Builds the commit's release archive unless it is cached, and returns the directory that holds its unpacked files. */
export async function buildInstallTree(commit: string = previousCommit): Promise<string> {
  const architecture = process.arch === "arm64" ? "arm64" : "amd64";
  const script = ["scripts/release.ts", "--only=archive", `--arch=${architecture}`];
  const directory = findKept("release-archive", [commit, script]);
  await buildInto(directory, (staged) => runScriptOf(commit, [...script, `--output=${staged}`]));
  const [tree] = globSync(join(directory, `swarmkit-*-${architecture}`));
  if (tree === undefined) throw new Error(`the release of ${commit} has no unpacked archive`);
  return tree;
}

/** Checks the commit out with its dependencies, unless it is cached, so that a simulation can import its modules. */
export async function checkOutRelease(commit: string): Promise<string> {
  const directory = findKept("release-sources", [commit]);
  await buildInto(directory, (staged) => checkOut(commit, staged));
  return directory;
}

async function checkOut(commit: string, sources: string): Promise<void> {
  await runOrThrow("git", ["clone", "--quiet", "--shared", "--no-checkout", ".", sources]);
  await runOrThrow("git", ["checkout", "--quiet", commit], optionsIn(sources));
  await runOrThrow(pnpm, ["install", "--frozen-lockfile", "--prefer-offline"], optionsIn(sources));
}

function optionsIn(cwd: string): RunOptions {
  return { cwd, environment: { ...process.env, CI: "true" }, timeoutMs: buildTimeoutMs };
}

async function buildInto(
  directory: string,
  build: (staged: string) => Promise<void>,
): Promise<void> {
  if (existsSync(directory)) return;
  mkdirSync(dirname(directory), { recursive: true });
  const staged = mkdtempSync(`${directory}-`);
  try {
    await build(staged);
    renameSync(staged, directory);
  } catch (error) {
    // The rename fails when another process has finished first.
    if (!existsSync(directory)) throw error;
  } finally {
    rmSync(staged, { recursive: true, force: true });
  }
}

/** Runs a script in a temporary checkout of the commit. `collect` can copy results before the checkout is deleted. */
async function runScriptOf(
  commit: string,
  script: readonly string[],
  collect?: (sources: string) => void,
): Promise<void> {
  say(`Building commit ${commit} ...`);
  const sources = mkdtempSync(join(tmpdir(), "swarmkit-release-"));
  try {
    await checkOut(commit, sources);
    await runOrThrow(
      process.execPath,
      ["--conditions=@swarmkit/source", ...script],
      optionsIn(sources),
    );
    collect?.(sources);
  } finally {
    rmSync(sources, { recursive: true, force: true });
  }
}
