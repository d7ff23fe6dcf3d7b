// Installs Debian packages on the host, or extracts packages from any Debian suite into a directory.

import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { readIfThere } from "../base/read-if-there.ts";
import { runOrThrow, say } from "../base/run.ts";
import { environment, findProgram } from "../base/search-path.ts";

const sourcesDir = "/etc/apt/sources.list.d";
const installTimeoutMs = 15 * 60_000;
const unpackTimeoutMs = 5 * 60_000;

/** Installs packages with apt-get, without starting their services. Needs root. */
export async function installPackages(requested: readonly string[]): Promise<void> {
  // If the kernel enforces AppArmor, the engine needs the AppArmor parser to start containers.
  const needsAppArmor = requested.includes("docker.io") && isAppArmorEnabled();
  const packages = needsAppArmor ? [...requested, "apparmor"] : requested;
  say(`Installing ${packages.join(", ")} with apt-get ...`);
  const lock = ["-o", "DPkg::Lock::Timeout=300"];
  const options = {
    environment: { ...environment, DEBIAN_FRONTEND: "noninteractive" },
    timeoutMs: installTimeoutMs,
  };
  // Debian starts services on installation unless this script exits with status 101.
  const policy = "/usr/sbin/policy-rc.d";
  const hadPolicy = existsSync(policy);
  if (!hadPolicy) writeFileSync(policy, "#!/bin/sh\nexit 101\n", { mode: 0o755 });
  try {
    await runOrThrow("apt-get", [...lock, "-q", "update"], options);
    const install = [...lock, "-q", "-y", "--no-install-recommends", "install", ...packages];
    await runOrThrow("apt-get", install, options);
  } finally {
    if (!hadPolicy) rmSync(policy, { force: true });
  }
}

function isAppArmorEnabled(): boolean {
  return readIfThere("/sys/module/apparmor/parameters/enabled").startsWith("Y");
}

/** Installs the packages that provide any missing programs. */
export async function ensurePrograms(
  packageOfProgram: Readonly<Record<string, string>>,
): Promise<void> {
  const missing = Object.entries(packageOfProgram).filter(([program]) => !isOnPath(program));
  if (missing.length > 0) await installPackages(missing.map(([, name]) => name));
}

/**
 * Returns the cache directory for an artifact built from packages. The path depends on `recipe` and may not exist yet.
 */
export function findKept(name: string, recipe: readonly unknown[]): string {
  const digest = createHash("sha256").update(JSON.stringify(recipe)).digest("hex").slice(0, 12);
  return join(cacheDirectory(), `${name}-${digest}`);
}

/** Holds what tests keep between runs and checkouts. */
export function cacheDirectory(): string {
  const { XDG_CACHE_HOME: cache = join(homedir(), ".cache") } = process.env;
  return join(cache, "swarmkit");
}

export function isOnPath(program: string): boolean {
  return findProgram(program) !== undefined;
}

/** Returns the host's first apt source for Debian: the stanza with its mirror, suites and signing key. */
export function readSource(): string {
  const files = readdirSync(sourcesDir).filter((name) => name.endsWith(".sources"));
  for (const name of files.sort()) {
    const stanzas = readFileSync(join(sourcesDir, name), "utf8").split(/\n\s*\n/);
    const stanza = stanzas.find((text) => /^URIs:.*\/debian\/?\s*$/m.test(text));
    if (stanza !== undefined) return stanza;
  }
  throw new Error(`no Debian mirror is configured in ${sourcesDir}`);
}

/** Returns the mirror URL of that source. */
export function readMirror(): string {
  const [mirror = ""] = /(?<=^URIs:\s*)\S+/m.exec(readSource()) ?? [];
  return mirror;
}

/**
 * Extracts packages from a suite into a directory without changing the host's package lists. `follow` replaces a
 * metapackage, such as `linux-image-amd64`, with its first dependency. `withDependencies` adds all dependencies except
 * essential packages, which Debian assumes are present.
 */
export async function unpackPackages(
  suite: string,
  packages: readonly string[],
  dir: string,
  {
    follow = false,
    withDependencies = false,
  }: { readonly follow?: boolean; readonly withDependencies?: boolean } = {},
): Promise<void> {
  const work = mkdtempSync(join(tmpdir(), "swarmkit-suite-"));
  const options = { cwd: work, timeoutMs: unpackTimeoutMs };
  try {
    const apt = aptFor(suite, work);
    await runOrThrow("apt-get", [...apt, "-qq", "update"], options);
    const named = follow ? await readDependencies(apt, packages) : packages;
    const emptySystem = [
      "-o",
      "Dir::State::status=/dev/null",
      "-o",
      `Dir::Cache::archives=${work}`,
    ];
    const download = withDependencies
      ? [...emptySystem, "install", "--download-only", "--no-install-recommends"]
      : ["download"];
    await runOrThrow("apt-get", [...apt, "-qq", ...download, ...named], options);
    const archives = readdirSync(work).filter((name) => name.endsWith(".deb"));
    for (const archive of archives) {
      await runOrThrow("dpkg-deb", ["--extract", archive, dir], options);
    }
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

async function readDependencies(
  apt: readonly string[],
  packages: readonly string[],
): Promise<readonly string[]> {
  const { stdout } = await runOrThrow("apt-cache", [...apt, "depends", ...packages]);
  return [...stdout.matchAll(/^\S+\n\s+Depends: (\S+)$/gm)].map(([, name = ""]) => name);
}

/** Returns options that restrict apt to one suite and keep its state in `work`. */
function aptFor(suite: string, work: string): readonly string[] {
  const lists = join(work, "lists");
  mkdirSync(join(lists, "partial"), { recursive: true });
  mkdirSync(join(work, "cache/archives/partial"), { recursive: true });
  const sources = join(work, "suite.sources");
  // Reuse the host's source with a different suite, because its mirror and key are known to work.
  writeFileSync(sources, `${readSource().replace(/^Suites:.*$/m, `Suites: ${suite}`)}\n`);
  const settings = {
    "Dir::Etc::SourceList": sources,
    "Dir::Etc::SourceParts": "-",
    "Dir::State::Lists": lists,
    "Dir::Cache": join(work, "cache"),
    // apt's sandbox user cannot write to this directory.
    "APT::Sandbox::User": "root",
  };
  return Object.entries(settings).flatMap(([name, value]) => ["-o", `${name}=${value}`]);
}
