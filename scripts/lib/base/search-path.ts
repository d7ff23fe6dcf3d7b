import { accessSync, constants } from "node:fs";
import { join } from "node:path";

// A root shell that is not a login shell may lack the directories that hold Debian's system programs.
const { PATH: inheritedPath = "" } = process.env;

export let searchPath: string = `${inheritedPath}:/usr/local/sbin:/usr/sbin:/sbin:/usr/bin:/bin`;

/** The environment for running programs from `searchPath`. */
export const environment: NodeJS.ProcessEnv = { ...process.env, PATH: searchPath };

/** Makes this process and its children prefer the programs in `directories`, which has the form of PATH. */
export function prependToPath(directories: string): void {
  process.env["PATH"] = `${directories}:${process.env["PATH"]}`;
  searchPath = `${directories}:${searchPath}`;
  environment["PATH"] = searchPath;
}

/** Returns the path of an executable in `searchPath`. */
export function findProgram(name: string): string | undefined {
  return searchPath
    .split(":")
    .filter((directory) => directory !== "")
    .map((directory) => join(directory, name))
    .find(isExecutable);
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
