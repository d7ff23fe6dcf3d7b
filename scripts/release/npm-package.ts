// Builds npm tarballs, which can be installed without being published to a registry.
import { packTar, type TarEntry } from "../../packages/swarmctl/src/local/tar.ts";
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

/** Packs the files, which must include a package.json, into a tarball. */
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

/** Builds the `swarmkit` package: both programs, with Node as an optional dependency for each architecture. */
export function makeProgramPackage(
  programs: readonly TreeFile[],
  { version, description, license, toolchain }: Manifest,
): readonly TreeFile[] {
  // npm installs only the package that matches the machine. The "node" package is not used because it relies on an
  // install script, and users can disable those.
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

/** The launcher searches upward for Node, because npm may nest a dependency or hoist it to a parent directory. */
function makeLauncher(program: (typeof programNames)[number]): string {
  return `#!/bin/sh
# Runs ${program} on the Node that npm installed with it, regardless of the system's Node.
here=$(readlink -f -- "$0") || exit
program=\${here%/bin/*}/lib/swarmkit/${program}.cjs
dir=$here
while [ -n "$dir" ]; do
  dir=\${dir%/*}
  for node in "$dir"/node_modules/node-linux-*/bin/node; do
    [ -x "$node" ] || continue
    ${startOn("$node", program)} "$program" "$@"
  done
done
echo "${program}: error: the bundled Node is missing: reinstall swarmkit with its optional dependencies" >&2
exit 1
`;
}
