// What is installed on a host, below a prefix such as /usr: the programs with their own Node.
import { keepCompiled, swarmctlOptions, swarmdOptions } from "../lib/base/node-options.ts";

/** A file by its path below the prefix. */
export interface TreeFile {
  readonly path: string;
  readonly data: Uint8Array;
  readonly mode: number;
}

/** Node's names of the machines that there are packages for, by the names that Debian and Docker give them. */
export const architectures = { amd64: "x64", arm64: "arm64" } as const;
export type Architecture = keyof typeof architectures;

export const programNames = ["swarmctl", "swarmd"] as const;

/** Where the programs and their Node are. */
const programFolder = "lib/swarmkit";
const listPath = `${programFolder}/files.txt`;

/** A program's file in the tree. */
export function programFile(name: string, data: Uint8Array): TreeFile {
  return { path: `${programFolder}/${name}`, data, mode: name === "node" ? 0o755 : 0o644 };
}

export function textFile(path: string, text: string, mode = 0o644): TreeFile {
  return { path, data: Buffer.from(text), mode };
}

/** The whole tree, sorted by path: the given files, a launcher for each program, and the list of them all. */
export function makeInstallTree(files: readonly TreeFile[]): readonly TreeFile[] {
  const launchers = programNames.map((name) => textFile(`bin/${name}`, makeLauncher(name), 0o755));
  const listed = [...files, ...launchers, textFile(listPath, "")].sort(byPath);
  const list = listed.map(({ path }) => `${path}\n`).join("");
  return listed.map((file) => (file.path === listPath ? textFile(listPath, list) : file));
}

/** The folders that the files are in, outermost first. */
export function findFolders(paths: readonly string[]): readonly string[] {
  const folders = paths.flatMap((path) => {
    const parts = path.split("/").slice(0, -1);
    return parts.map((_, index) => parts.slice(0, index + 1).join("/"));
  });
  return [...new Set(folders)].sort();
}

/** Runs a program on the Node that a shell's variable has. The `--` is for flags that Node has too, such as `--env-file`. */
export function startOn(node: string, program: (typeof programNames)[number]): string {
  const options = program === "swarmd" ? swarmdOptions : swarmctlOptions;
  return `${keepCompiled(program)}; exec "${node}" ${options.join(" ")} --`;
}

function makeLauncher(program: (typeof programNames)[number]): string {
  return `#!/bin/sh
# Runs ${program} on the Node that was installed with it, wherever that is; links to this file work too.
here=$0
# A program of its own to follow links with would take longer than all the rest here.
case $here in
/*) [ ! -L "$here" ] || here=$(readlink -f -- "$here") || exit ;;
*) here=$(readlink -f -- "$here") || exit ;;
esac
library=\${here%/bin/*}/${programFolder}
${startOn("$library/node", program)} "$library/${program}.cjs" "$@"
`;
}

function byPath(one: TreeFile, other: TreeFile): number {
  return one.path < other.path ? -1 : 1;
}
