// Packages for npm, as files that it installs without a registry of ours.
import { packTar, type TarEntry } from "../lib/base/tar.ts";
import { compress } from "./compress.ts";
import {
  type Architecture,
  architectures,
  programNames,
  startOn,
  type TreeFile,
  textFile,
} from "./install-tree.ts";
import type { Manifest } from "./manifest.ts";
import { nodePackage } from "./pinned-node.ts";

/** The bytes of a package of these files, of which one is its package.json. */
export async function packForNpm(
  files: readonly TreeFile[],
  timeSeconds: number,
): Promise<Uint8Array> {
  const entries = files.map(
    (file): TarEntry => ({ type: "file", ...file, path: `package/${file.path}` }),
  );
  return await compress(packTar(entries, timeSeconds));
}

export function manifestFile(content: object): TreeFile {
  return textFile("package.json", `${JSON.stringify(content, undefined, 2)}\n`);
}

/** The package `swarmkit`: both programs, and the Node that they need as a dependency for each architecture. */
export function makeProgramPackage(
  programs: readonly TreeFile[],
  { version, description, license, toolchain }: Manifest,
): readonly TreeFile[] {
  // npm takes the one for the machine, and leaves out the others. The package "node" fetches the same by a script, which
  // npm may be told not to run.
  const nodes = (Object.keys(architectures) as Architecture[]).map(nodePackage);
  const manifest = {
    name: "swarmkit",
    version,
    description,
    license,
    os: ["linux"],
    bin: Object.fromEntries(programNames.map((name) => [name, `bin/${name}`])),
    optionalDependencies: Object.fromEntries(nodes.map((name) => [name, toolchain.node])),
  };
  const launchers = programNames.map((name) => textFile(`bin/${name}`, makeLauncher(name), 0o755));
  return [manifestFile(manifest), ...launchers, ...programs];
}

/** npm puts what a package needs below it, or beside it or one that needs it. */
function makeLauncher(program: (typeof programNames)[number]): string {
  return `#!/bin/sh
# Runs ${program} on the Node that npm has installed with it, whatever Node the machine has.
here=$(readlink -f -- "$0") || exit
program=\${here%/bin/*}/lib/swarmkit/${program}.cjs
folder=$here
while [ -n "$folder" ]; do
  folder=\${folder%/*}
  for node in "$folder"/node_modules/node-linux-*/bin/node; do
    [ -x "$node" ] || continue
    ${startOn("$node", program)} "$program" "$@"
  done
done
echo "${program}: error: its Node is missing: install swarmkit again, with its optional dependencies" >&2
exit 1
`;
}
