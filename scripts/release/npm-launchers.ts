// The `bin` files of the npm packages, which start a program on the Node that npm installed with it.
import { swarmctlOptions } from "../lib/base/node-options.ts";
import { windowsNode } from "../lib/base/windows-node.ts";
import { type programNames, startOn } from "./install-tree.ts";
import { macosNodes } from "./pinned-node.ts";

type ProgramName = (typeof programNames)[number];

const missingNode =
  "error: the bundled Node is missing: reinstall swarmkit with its optional dependencies";
const needsLinux =
  "swarmd: error: swarmd requires Linux: run it on a Linux host or virtual machine, and manage it from here with swarmctl";

/** Searches upward for Node, because npm may nest a dependency or hoist it to a parent directory. */
export function makeShellLauncher(program: ProgramName): string {
  const nodes = ["node-linux-*", ...Object.keys(macosNodes)];
  // npm chose the package by platform, so its name saves a call to uname.
  const refusal = `case \${node#"$dir"} in *darwin*) echo "${needsLinux}" >&2; exit 1 ;; esac\n    `;
  return `#!/bin/sh
# Runs ${program} on the Node that npm installed with it, regardless of the system's Node.
here=$(readlink -f -- "$0") || exit
program=\${here%/bin/*}/lib/swarmkit/${program}.cjs
dir=$here
while [ -n "$dir" ]; do
  dir=\${dir%/*}
  for node in ${nodes.map((name) => `"$dir"/node_modules/${name}/bin/node`).join(" ")}; do
    [ -x "$node" ] || continue
    ${program === "swarmd" ? refusal : ""}${startOn("$node", program)} "$program" "$@"
  done
done
echo "${program}: ${missingNode}" >&2
exit 1
`;
}

/**
 * Runs on the system's Node, whatever its version. npm copies the command in the first line into its shims for cmd,
 * PowerShell and Git Bash. The `--` stops Node from interpreting flags such as `--env-file`.
 */
export function makeWindowsLauncher(program: ProgramName): string {
  const head = `#!/usr/bin/env node --
function fail(message) {
  console.error(message);
  process.exit(1);
}
`;
  if (program === "swarmd") return `${head}fail("${needsLinux}");\n`;
  return `${head}const { spawnSync } = require("child_process");
const { join } = require("path");
let node = process.execPath;
try {
  node = require.resolve("${windowsNode.name}/bin/node.exe");
} catch {
  // npm has no Node for Windows on ARM. There, swarmctl checks the version of the system's Node.
  if (process.arch === "x64") fail("swarmctl: ${missingNode}");
}
const { env } = process;
if (env.NODE_COMPILE_CACHE === undefined && env.LOCALAPPDATA) {
  env.NODE_COMPILE_CACHE = join(env.LOCALAPPDATA, "swarmctl", "cache");
}
// The console sends Ctrl-C to both processes. Exiting here would kill swarmctl before it has cleaned up.
process.on("SIGINT", () => {});
const program = join(__dirname, "../lib/swarmkit/swarmctl.cjs");
const words = ${JSON.stringify(swarmctlOptions)}.concat("--", program, process.argv.slice(2));
const { error, status } = spawnSync(node, words, { stdio: "inherit" });
if (error) fail("swarmctl: error: cannot start Node: " + error.message + "; reinstall swarmkit");
process.exit(status === null ? 1 : status);
`;
}
