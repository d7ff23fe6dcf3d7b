// Finds the files of a change, and selects the quick tests for them.
import { hash } from "node:crypto";
import { globSync, mkdtempDisposableSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { run, runOrThrow } from "../lib/base/run.ts";
import { isLeaf } from "./job-inputs.ts";
import { ioTests } from "./test-groups.ts";

export interface Selection {
  /** Run the unit tests that import any of these files; undefined means all unit tests. */
  readonly sources: readonly string[] | undefined;
  /** The slower tests with real I/O: only those beside a changed file. */
  readonly ioTests: readonly string[];
  readonly affectsSimulator: boolean;
}

/** Tests depend on these files without importing them. */
const notImported = /\/testdata\/|^pnpm-lock\.yaml$|^vitest\.config\.ts$/;
const simulated = /^(packages\/(raft|spec|swarmd\/src\/(core|testing))|test\/sim)\/.*\.ts$/;

/**
 * The files that differ from `since`, including untracked and deleted ones. Returns undefined when there is nothing to
 * compare with, as in a source archive, or when nothing differs: then everything is checked.
 */
export async function listChangedFiles(since?: string): Promise<readonly string[] | undefined> {
  const base = since ?? (await findBranchPoint());
  if (base === undefined) return undefined;
  const modified = await runOrThrow("git", [
    "diff",
    "-z",
    "--name-only",
    "--no-renames",
    base,
    "--",
  ]);
  const added = await runOrThrow("git", ["ls-files", "-z", "--others", "--exclude-standard"]);
  const paths = `${modified.stdout}${added.stdout}`.split("\0").filter((path) => path !== "");
  return paths.length === 0 ? undefined : paths;
}

export interface WorkingTree {
  /** The hash of everything but the leaves (see `isLeaf`). */
  readonly code: string;
  /** The hash of each leaf, by path. */
  readonly leaves: ReadonlyMap<string, string>;
}

/** Hashes the tree that committing every change would create. */
export async function hashWorkingTree(): Promise<WorkingTree> {
  using directory = mkdtempDisposableSync(join(tmpdir(), "swarmkit-index-"));
  // A new index has no flags, such as assume-unchanged, that could hide an edit.
  const environment = { ...process.env, GIT_INDEX_FILE: join(directory.path, "index") };
  const { status } = await run("git", ["read-tree", "HEAD"], { environment });
  if (status !== 0) throw new Error("the full suite needs a git checkout, to identify the tree");
  await runOrThrow("git", ["add", "--all"], { environment });
  const { stdout } = await runOrThrow("git", ["ls-files", "-z", "--stage"], { environment });
  const entries = [...stdout.matchAll(/([^\t]+)\t([^\0]+)\0/g)].map(
    ([, blob = "", path = ""]) => [path, blob] as const,
  );
  const code = entries.filter(([path]) => !isLeaf(path));
  return {
    code: hash("sha1", code.join()),
    leaves: new Map(entries.filter(([path]) => isLeaf(path))),
  };
}

/** A value that changes with every edit, even one that is undone with its modification time. */
export async function readChangeTimes(): Promise<string> {
  const words = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"];
  const paths = (await runOrThrow("git", words)).stdout.split("\0").sort();
  return paths
    .map((path) => `${path} ${statSync(path, { throwIfNoEntry: false })?.ctimeMs}`)
    .join();
}

export function selectTests(changed: readonly string[] | undefined): Selection {
  if (changed === undefined) return { sources: undefined, ioTests: [], affectsSimulator: true };
  const sources = changed.filter((path) => /\.tsx?$/.test(path));
  const directories = new Set(sources.map((path) => dirname(path)));
  return {
    sources: changed.some((path) => notImported.test(path)) ? undefined : sources,
    ioTests: globSync([...ioTests]).filter((path) => directories.has(dirname(path))),
    affectsSimulator: changed.some((path) => simulated.test(path)),
  };
}

async function findBranchPoint(): Promise<string | undefined> {
  for (const main of ["origin/main", "main"]) {
    const found = await run("git", ["merge-base", "HEAD", main]).catch(() => undefined);
    if (found?.status === 0) return found.stdout.trim();
  }
  return undefined;
}
