// Runs one of the project's TypeScript scripts on the pinned Node, after installing any missing tools and packages.
// This file is plain JavaScript so that a Node that is too old can run it and say so.
import { spawn, spawnSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { constants } from "node:os";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";

const root = resolve(dirname(fileURLToPath(import.meta.url)), "..");
const toolchain = join(root, ".toolchain");
const bin = join(toolchain, "node_modules", ".bin");
const manifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const [script, ...scriptArguments] = process.argv.slice(2);

const major = Number(process.versions.node.split(".")[0]);
if (major < 26) fail(`Node ${process.versions.node} is too old: install Node 26 or later.`);
if (script === undefined) fail("usage: node scripts/bootstrap.mjs SCRIPT [ARGUMENT ...]");

const environment = { ...process.env, PATH: `${bin}:${process.env.PATH ?? ""}` };
// npm exports its settings to child processes. Remove them so that they do not affect pnpm.
for (const name of Object.keys(environment)) {
  if (/^npm_/i.test(name)) delete environment[name];
}

installToolchain();
installPackages();
const child = spawn(
  join(bin, "node"),
  ["--conditions=@swarmkit/source", join(root, script), ...scriptArguments],
  { cwd: root, env: environment, stdio: "inherit" },
);
// The terminal sends Ctrl-C to the script directly. Ignore it here and wait for the script to clean up.
process.on("SIGINT", () => {});
for (const signal of ["SIGTERM", "SIGHUP"]) process.on(signal, () => child.kill(signal));
child.once("error", (error) => fail(`cannot run ${script}: ${error.message}`));
child.once("exit", (status, signal) => {
  process.exit(status ?? 128 + (constants.signals[signal] ?? 0));
});

/** Installs the pinned Node and pnpm into `.toolchain`, unless they are already installed. */
function installToolchain() {
  const wanted = Object.entries(manifest.toolchain).map(([name, version]) => `${name}@${version}`);
  const stamp = join(toolchain, "installed");
  if (existsSync(stamp) && readFileSync(stamp, "utf8") === wanted.join(" ")) return;
  process.stderr.write(`Installing ${wanted.join(" and ")} into .toolchain ...\n`);
  mkdirSync(toolchain, { recursive: true });
  writeFileSync(join(toolchain, "package.json"), '{ "private": true }\n');
  const npm = process.platform === "win32" ? "npm.cmd" : "npm";
  // The `node` package downloads its binary in an install script, so install scripts must be enabled.
  const options = ["--no-audit", "--no-fund", "--loglevel=error", "--ignore-scripts=false"];
  // Under "npm install --global", the inherited settings would install the toolchain globally too.
  const inPlace = { ...process.env };
  for (const name of ["global", "location", "prefix"]) delete inPlace[`npm_config_${name}`];
  run(npm, ["install", ...options, ...wanted], { cwd: toolchain, env: inPlace });
  writeFileSync(stamp, wanted.join(" "));
}

/** Installs the workspace's packages when the lock file is newer than the last install. */
function installPackages() {
  // This file means that "npm install" ran here and removed the packages that pnpm had installed.
  if (existsSync(join(root, "node_modules", ".package-lock.json"))) {
    rmSync(join(root, "node_modules"), { recursive: true });
  }
  const lock = join(root, "pnpm-lock.yaml");
  const installed = join(root, "node_modules", ".modules.yaml");
  if (existsSync(installed) && statSync(installed).mtimeMs >= statSync(lock).mtimeMs) return;
  process.stderr.write("Installing packages ...\n");
  run(join(bin, "pnpm"), ["install", "--frozen-lockfile", "--reporter=silent"], {
    cwd: root,
    env: { ...environment, CI: "true" },
  });
  // pnpm does not rewrite this file if nothing changed.
  utimesSync(installed, new Date(), new Date());
}

/** Runs a command with its output on stderr. Exits if the command fails. */
function run(command, commandArguments, options) {
  const done = spawnSync(command, commandArguments, { ...options, stdio: ["ignore", 2, 2] });
  if (done.error !== undefined) fail(`cannot run ${command}: ${done.error.message}`);
  if (done.status !== 0) {
    fail(`"${command} ${commandArguments.join(" ")}" failed: is the npm registry reachable?`);
  }
}

function fail(message) {
  process.stderr.write(`error: ${message}\n`);
  process.exit(1);
}
