// Assembles the install tree from the build outputs and the repository.
import { readdirSync, readFileSync } from "node:fs";
import { basename } from "node:path";
import { completionScripts } from "../../packages/swarmctl/src/format/completion-scripts.ts";
import { parseFlags } from "../../packages/swarmd/src/shell/node/flags.ts";
import { builtFiles } from "../build.ts";
import type { BundledPackage } from "./bundled-packages.ts";
import { compress } from "./compress.ts";
import { makeCopyright } from "./copyright.ts";
import {
  type Architecture,
  makeInstallTree,
  programFile,
  type TreeFile,
  textFile,
} from "./install-tree.ts";
import { readManifest } from "./manifest.ts";
import { loadCommands, makeSwarmctlManual, makeSwarmdManual } from "./manual-pages.ts";
import { findNode } from "./pinned-node.ts";

const unitsDirectory = "packages/swarmd/systemd";

/** The paths from which shells load completion scripts. On Debian, zsh uses a separate directory for packages. */
const completionPaths = [
  ["bash", "share/bash-completion/completions/swarmctl"],
  ["zsh", "share/zsh/site-functions/_swarmctl"],
  ["zsh", "share/zsh/vendor-completions/_swarmctl"],
  ["fish", "share/fish/vendor_completions.d/swarmctl.fish"],
] as const;

/** Returns the built programs and their copyright file. */
export function readPrograms(
  bundled: readonly BundledPackage[],
  nodeLicense = "",
): readonly TreeFile[] {
  return [
    ...builtFiles.map((path) => programFile(basename(path), readFileSync(path))),
    textFile("share/doc/swarmkit/copyright", makeCopyright(bundled, nodeLicense)),
  ];
}

/**
 * Returns the install tree for an architecture. The programs must already be built. Releases pass `bundled` to include
 * third-party licenses.
 */
export async function readTree(
  architecture: Architecture,
  bundled: readonly BundledPackage[] = [],
): Promise<readonly TreeFile[]> {
  const { toolchain } = readManifest();
  const node = await findNode(architecture, toolchain.node);
  const completions = completionPaths.map(([shell, path]) =>
    textFile(path, completionScripts[shell] ?? ""),
  );
  const units = readdirSync(unitsDirectory)
    .sort()
    .map((name) =>
      textFile(`lib/systemd/system/${name}`, readFileSync(`${unitsDirectory}/${name}`, "utf8")),
    );
  return makeInstallTree([
    programFile("node", node.program),
    ...readPrograms(bundled, node.license),
    ...units,
    ...completions,
    ...(await makeManuals()),
  ]);
}

async function makeManuals(): Promise<readonly TreeFile[]> {
  const { version } = readManifest();
  const help = parseFlags(["--help"]);
  const swarmctl = makeSwarmctlManual(await loadCommands(), version);
  const swarmd = makeSwarmdManual(help.kind === "print" ? help.text : "", version);
  return [
    {
      path: "share/man/man1/swarmctl.1.gz",
      data: await compress([Buffer.from(swarmctl)]),
      mode: 0o644,
    },
    {
      path: "share/man/man8/swarmd.8.gz",
      data: await compress([Buffer.from(swarmd)]),
      mode: 0o644,
    },
  ];
}
