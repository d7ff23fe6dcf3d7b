// Builds npm tarballs, which can be installed without being published to a registry.
import { packTar, type TarEntry } from "../../packages/swarmctl/src/local/tar.ts";
import { windowsNode } from "../lib/base/windows-node.ts";
import { compress } from "./compress.ts";
import {
  type Architecture,
  architectures,
  programNames,
  type TreeFile,
  textFile,
} from "./install-tree.ts";
import type { Manifest } from "./manifest.ts";
import { makeShellLauncher, makeWindowsLauncher } from "./npm-launchers.ts";
import { macosNodes, nodePackage } from "./pinned-node.ts";

type Programs = readonly (typeof programNames)[number][];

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

/** Builds the `swarmkit` package for Linux and macOS, with Node as an optional dependency for each platform. */
export function makeProgramPackage(
  files: readonly TreeFile[],
  manifest: Manifest,
  programs: Programs = programNames,
): readonly TreeFile[] {
  const linux = (Object.keys(architectures) as Architecture[]).map((name) => [
    nodePackage(name),
    manifest.toolchain.node,
  ]);
  const nodes = { ...Object.fromEntries(linux), ...macosNodes };
  return [
    ...makeEntryFiles(manifest, ["linux", "darwin"], nodes, makeShellLauncher, programs),
    ...files,
  ];
}

/**
 * Windows has its own package, because npm's shims run the interpreter that a launcher's first line names. Windows has
 * no /bin/sh, and naming Node there would make Linux start two of them, one of which a host may not have.
 */
export function makeWindowsPackage(
  files: readonly TreeFile[],
  manifest: Manifest,
): readonly TreeFile[] {
  const nodes = { [windowsNode.name]: windowsNode.version };
  const client = files.filter(({ path }) => !path.startsWith("lib/swarmkit/swarmd"));
  return [...makeEntryFiles(manifest, ["win32"], nodes, makeWindowsLauncher), ...client];
}

/** Returns package.json and the launchers. */
function makeEntryFiles(
  { version, description, license }: Manifest,
  os: readonly string[],
  nodes: Readonly<Record<string, string>>,
  makeLauncher: typeof makeShellLauncher,
  programs: Programs = programNames,
): readonly TreeFile[] {
  const manifest = {
    name: "swarmkit",
    version,
    description,
    license,
    os,
    bin: Object.fromEntries(programs.map((name) => [name, `bin/${name}`])),
    // npm installs only the package that matches the machine. The "node" package is not used because it relies on an
    // install script, and users can disable those.
    optionalDependencies: nodes,
  };
  const launchers = programs.map((name) => textFile(`bin/${name}`, makeLauncher(name), 0o755));
  return [manifestFile(manifest), ...launchers];
}
