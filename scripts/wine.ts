// Runs a batch script under Wine, with the last build of swarmctl installed from its npm package.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { say } from "./lib/base/run.ts";
import { hasWineFor, Wine } from "./lib/debian/wine.ts";
import { readManifest } from "./release/manifest.ts";
import { makeWindowsPackage, packForNpm } from "./release/npm-package.ts";
import { readPrograms } from "./release/read-tree.ts";

const usage = `Usage: node scripts/wine.ts DIRECTORY 'cd proj\\shop && swarmctl stack config'

DIRECTORY/drive_c is drive C:. To install a new build, remove DIRECTORY/drive_c/npm.`;

export async function installSwarmctl(wine: Wine): Promise<void> {
  await wine.install(await packForNpm(makeWindowsPackage(readPrograms([]), readManifest()), 0));
}

if (import.meta.main) {
  const [directory, script] = process.argv.slice(2);
  process.exitCode = 1;
  if (directory === undefined || script === undefined) say(usage);
  else if (hasWineFor("Wine")) {
    const wine = await Wine.open(directory);
    if (!existsSync(join(wine.drive, "npm/swarmctl.cmd"))) await installSwarmctl(wine);
    const { status, stdout, stderr } = await wine.run(script);
    process.stderr.write(stderr);
    process.stdout.write(stdout);
    process.exitCode = status ?? 1;
  }
}
