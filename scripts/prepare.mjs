// Builds the package for this machine when npm packs the repository, as in `npm install --global git+https://...`. Does
// nothing when dependencies are installed in a checkout. This file is plain JavaScript because Node strips no types
// under node_modules, where npm may run it.
import { spawnSync } from "node:child_process";
import { lstatSync, mkdirSync, readFileSync, realpathSync, unlinkSync } from "node:fs";
import { join } from "node:path";

// The first variable names the directory being packed. The second is set while npm only installs the build
// dependencies, after which it runs this script again.
const { npm_package_resolved: packed, _PACOTE_NO_PREPARE_: isEarly } = process.env;
if (packed !== undefined && isEarly === undefined) {
  removeLink();
  if (process.platform !== "linux") {
    const file = `dist/swarmkit-VERSION${process.platform === "win32" ? "-windows" : ""}.tgz`;
    process.stderr.write(
      `error: cannot install swarmkit from Git: the build requires Linux; run "npm run package -- --only npm" in a checkout on a Linux host or container, copy ${file} here, and run "npm install --global ./FILE"\n`,
    );
    process.exit(1);
  }
  const words = ["scripts/bootstrap.mjs", "scripts/release/build-own-package.ts"];
  const { status } = spawnSync(process.execPath, words, { stdio: "inherit" });
  process.exitCode = status ?? 1;
}

/**
 * During a global install, npm first runs "npm install" in its clone. That command inherits the global setting and
 * symlinks the clone to the install location. Unless the link is removed, the package is extracted over its own sources
 * and deleted with them.
 */
function removeLink() {
  const { npm_config_global: isGlobal, npm_config_global_prefix: prefix = "" } = process.env;
  if (isGlobal !== "true") return;
  const { name } = JSON.parse(readFileSync("package.json", "utf8"));
  const target = join(prefix, "lib", "node_modules", name);
  const isLink = lstatSync(target, { throwIfNoEntry: false })?.isSymbolicLink() === true;
  if (!isLink || realpathSync(target) !== realpathSync(".")) return;
  unlinkSync(target);
  mkdirSync(target);
}
