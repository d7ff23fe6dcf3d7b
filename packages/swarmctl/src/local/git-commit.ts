// Describes the commit of a project directory. The directory may come from someone else, so Git is kept from running
// the programs that its configuration names.
import { execFile } from "node:child_process";

const timeoutMs = 5000;
const safeOptions = [
  "--no-optional-locks",
  "-c",
  "core.fsmonitor=",
  "-c",
  "core.hooksPath=/dev/null",
];
/** A partial clone fetches missing objects on demand, through a transport that the repository chooses. */
const safeVariables = { GIT_NO_LAZY_FETCH: "1", GIT_ALLOW_PROTOCOL: "" };

/** Returns `HASH SUBJECT` or `HASH-dirty SUBJECT`. Empty if there is no Git, no repository or no commit. */
export async function describeCommit(dir: string): Promise<string> {
  const line = await git(dir, [
    "log",
    "-1",
    "--no-show-signature",
    "--encoding=UTF-8",
    "--format=%h %s",
  ]);
  if (line === undefined) return "";
  return (await isClean(dir)) ? line.trim() : line.replace(" ", "-dirty ").trim();
}

/** False if it cannot be determined. */
async function isClean(dir: string): Promise<boolean> {
  // Git passes files through their filters to compare them, and has no switch that turns all filters off.
  const keys = (await git(dir, ["config", "--list", "--name-only", "-z"]))?.split("\0");
  const filters = keys?.filter((key) => key.startsWith("filter."));
  // `-c` cannot express every name.
  if (filters === undefined || filters.some((key) => !/^[\w .-]+$/.test(key))) return false;
  const status = await git(dir, [
    ...filters.flatMap((key) => ["-c", `${key}=`]),
    "status",
    "--porcelain",
    "--untracked-files=normal",
    // Each submodule has its own configuration.
    "--ignore-submodules=dirty",
  ]);
  return status === "";
}

/** Returns the output, or undefined if Git fails or is not installed. */
export function git(dir: string, words: readonly string[]): Promise<string | undefined> {
  // GIT_CONFIG would make `git config` list another file than the other commands read.
  const env = { ...process.env, ...safeVariables, GIT_CONFIG: undefined };
  return new Promise((resolve) => {
    execFile(
      "git",
      ["-C", dir, ...safeOptions, ...words],
      { env, timeout: timeoutMs },
      (error, output) => resolve(error === null ? output : undefined),
    );
  });
}
