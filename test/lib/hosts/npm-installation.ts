// Installs the npm packages for other platforms, and replaces their Node with one that runs here.
import { globSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runOrThrow } from "../../../scripts/lib/base/run.ts";
import { readHostFiles } from "../../../scripts/release/host-files.ts";
import { readManifest } from "../../../scripts/release/manifest.ts";
import {
  makeProgramPackage,
  makeWindowsPackage,
  packForNpm,
} from "../../../scripts/release/npm-package.ts";
import { readPrograms } from "../../../scripts/release/read-tree.ts";

/** Installs into an existing directory, without install scripts. Returns the Node executables that npm chose. */
export async function installWithNpm(
  prefix: string,
  os: string,
  cpu: string,
): Promise<readonly string[]> {
  const [programs, manifest] = [readPrograms([]), readManifest()];
  const files =
    os === "win32"
      ? makeWindowsPackage(programs, manifest)
      : makeProgramPackage([...programs, ...(await readHostFiles([], 1))], manifest);
  const tarball = join(prefix, "swarmkit.tgz");
  writeFileSync(tarball, await packForNpm(files, 1));
  // npm applies --os only to optional dependencies.
  const platform = [`--os=${os}`, `--cpu=${cpu}`, ...(os === "win32" ? ["--force"] : [])];
  const options = ["--ignore-scripts", "--no-audit", "--no-update-notifier", "--prefer-offline"];
  const words = ["install", "--global", `--prefix=${prefix}`, ...platform, ...options, tarball];
  await runOrThrow("npm", words, { timeoutMs: 600_000 });
  return globSync(`${prefix}/lib/node_modules/swarmkit/node_modules/*/bin/node*`);
}

/** The replacement reports macOS on ARM, and its `fs.watch` is silent, as it is there for sockets. */
export function imitateMacos(node: string): void {
  const preload = `Object.defineProperties(process, { platform: { value: "darwin" }, arch: { value: "arm64" } });
require("fs").watch = () => Object.assign(new (require("events"))(), { close() {} });`;
  writeFileSync(`${node}.cjs`, preload);
  writeFileSync(node, `#!/bin/sh\nexec "${process.execPath}" --require "$0.cjs" "$@"\n`);
}
