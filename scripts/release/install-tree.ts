// Defines the install tree: the programs and their bundled Node, relative to a prefix such as /usr.
import { keepCompiled, swarmctlOptions, swarmdOptions } from "../lib/base/node-options.ts";

/** A file whose path is relative to the prefix. */
export interface TreeFile {
  readonly path: string;
  readonly data: Uint8Array;
  readonly mode: number;
}

/** The supported architectures. Maps the Debian and Docker name to the Node name. */
export const architectures = { amd64: "x64", arm64: "arm64" } as const;
export type Architecture = keyof typeof architectures;

export const programNames = ["swarmctl", "swarmd"] as const;

/** The directory that holds the programs and Node. */
const programDir = "lib/swarmkit";
const listPath = `${programDir}/files.txt`;

/** Creates an entry in the program directory. */
export function programFile(name: string, data: Uint8Array): TreeFile {
  return { path: `${programDir}/${name}`, data, mode: name === "node" ? 0o755 : 0o644 };
}

export function textFile(path: string, text: string, mode = 0o644): TreeFile {
  return { path, data: Buffer.from(text), mode };
}

/** Returns the complete tree, sorted by path: the given files, a launcher for each program, and the file list. */
export function makeInstallTree(files: readonly TreeFile[]): readonly TreeFile[] {
  const launchers = programNames.map((name) => textFile(`bin/${name}`, makeLauncher(name), 0o755));
  return withFiles([...launchers, textFile(listPath, "")], files);
}

/** Adds files to a tree and to its file list. */
export function withFiles(
  tree: readonly TreeFile[],
  files: readonly TreeFile[],
): readonly TreeFile[] {
  const listed = [...tree, ...files].sort(byPath);
  const list = listed.map(({ path }) => `${path}\n`).join("");
  return listed.map((file) => (file.path === listPath ? textFile(listPath, list) : file));
}

/** Returns the parent directories of the files, outermost first. */
export function findDirs(paths: readonly string[]): readonly string[] {
  const dirs = paths.flatMap((path) => {
    const parts = path.split("/").slice(0, -1);
    return parts.map((_, index) => parts.slice(0, index + 1).join("/"));
  });
  return [...new Set(dirs)].sort();
}

/**
 * Returns shell code that execs `node` for a program. The `--` stops Node from interpreting flags such as `--env-file`.
 */
export function startOn(node: string, program: (typeof programNames)[number]): string {
  const options = program === "swarmd" ? swarmdOptions : swarmctlOptions;
  return `${keepCompiled(program)}; exec "${node}" ${options.join(" ")} --`;
}

/** `setup` is shell code that runs before the program. */
export function makeLauncher(program: (typeof programNames)[number], setup = ""): string {
  return `#!/bin/sh
# Runs ${program} on its bundled Node. Works under any prefix and through symlinks.
here=$0
# Run readlink only when necessary: it takes longer than the rest of this script.
case $here in
/*) [ ! -L "$here" ] || here=$(readlink -f -- "$here") || exit ;;
*) here=$(readlink -f -- "$here") || exit ;;
esac
library=\${here%/bin/*}/${programDir}
${setup}${startOn("$library/node", program)} "$library/${program}.cjs" "$@"
`;
}

function byPath(one: TreeFile, other: TreeFile): number {
  return one.path < other.path ? -1 : 1;
}
