// Adds to the npm package what `swarmctl up` needs to assemble the Linux archive, on any system and for any architecture.
import { createHash } from "node:crypto";
import {
  type HostManifest,
  hostManifestPath,
} from "../../packages/swarmctl/src/hosts/execute/assemble-package.ts";
import { nodePath } from "../../packages/swarmctl/src/hosts/up/release-files.ts";
import type { BundledPackage } from "./bundled-packages.ts";
import {
  type Architecture,
  architectures,
  type TreeFile,
  textFile,
  withFiles,
} from "./install-tree.ts";
import { readManifest } from "./manifest.ts";
import { findNode, nodePackage, ownArchitecture } from "./pinned-node.ts";
import { readPrograms, readTree } from "./read-tree.ts";

/** Returns the host manifest, and the files of the install tree other than Node and those of `readPrograms` and `origin`. */
export async function readHostFiles(
  bundled: readonly BundledPackage[],
  timeSeconds: number,
  origin: readonly TreeFile[] = [],
): Promise<readonly TreeFile[]> {
  const programs = [...readPrograms(bundled), ...origin];
  const isShared = ({ path, data }: TreeFile): boolean =>
    programs.some((file) => file.path === path && Buffer.compare(file.data, data) === 0);
  // Only Node differs between architectures, because every tree has all native modules.
  const tree = withFiles(await readTree(ownArchitecture(), bundled), origin)
    .filter(({ path }) => path !== nodePath)
    .map((file) => ({ ...file, source: isShared(file) ? file.path : `host/${file.path}` }));
  const manifest: HostManifest = {
    timeSeconds,
    files: tree.map(({ path, source, mode }) => ({ path, source, mode })),
    nodes: await Promise.all((Object.keys(architectures) as Architecture[]).map(pinNode)),
  };
  const added = tree
    .filter(({ path, source }) => source !== path)
    .map(({ source, data, mode }) => ({ path: source, data, mode }));
  return [textFile(hostManifestPath, `${JSON.stringify(manifest, undefined, 2)}\n`), ...added];
}

async function pinNode(architecture: Architecture): Promise<HostManifest["nodes"][number]> {
  const version = readManifest().toolchain.node;
  const { program } = await findNode(architecture, version);
  return {
    architecture,
    spec: `${nodePackage(architecture)}@${version}`,
    size: program.length,
    sha256: createHash("sha256").update(program).digest("hex"),
  };
}
