// Writes what the team's web server needs, besides the programs, to pack swarmctl for download.
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { templatesName } from "../../packages/swarmctl/src/local/program-parts.ts";
import type { ClientTemplates } from "../../packages/swarmctl/src/ui/web/server/pack-client.ts";
import { findBundledPackages } from "../release/bundled-packages.ts";
import { makeCopyright } from "../release/copyright.ts";
import { makeLauncher, type TreeFile, textFile } from "../release/install-tree.ts";
import { readManifest } from "../release/manifest.ts";
import { makeProgramPackage, makeWindowsPackage } from "../release/npm-package.ts";

/** A module, so that it is installed wherever swarmctl's other parts are. */
export const templatesFile: string = `packages/swarmctl/dist/${templatesName}`;

/** The user's own directories come first. An empty entry would stand for the working directory. */
const useFallback = `export LD_LIBRARY_PATH="\${LD_LIBRARY_PATH:+$LD_LIBRARY_PATH:}$library/fallback"\n`;

/** `inputs` are the bundled source files. */
export function writeClientTemplates(inputs: readonly string[]): void {
  const manifest = readManifest();
  const toTexts = (files: readonly TreeFile[]) =>
    files.map(({ path, mode, data }) => ({ path, mode, text: Buffer.from(data).toString() }));
  const templates: ClientTemplates = {
    licenses: makeCopyright(findBundledPackages(inputs), readNodeLicense()),
    files: {
      linux: toTexts([textFile("bin/swarmctl", makeLauncher("swarmctl", useFallback), 0o755)]),
      npm: toTexts(makeProgramPackage([], manifest, ["swarmctl"])),
      windows: toTexts(makeWindowsPackage([], manifest)),
    },
  };
  writeFileSync(templatesFile, `export default ${JSON.stringify(templates)};\n`);
}

function readNodeLicense(): string {
  const [path] = globSync(".toolchain/node_modules/node/node_modules/node-*/LICENSE").filter(
    (it) => !it.includes("bin-setup"),
  );
  return path ? readFileSync(path, "utf8") : "See https://github.com/nodejs/node/blob/main/LICENSE";
}
