// Debian's packages: installed here, or unpacked into a folder, from any of Debian's suites.
import { createHash } from "node:crypto";
import {
  accessSync,
  constants,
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
import { runOrThrow, say } from "../base/run.ts";
import { environment, searchPath } from "../base/search-path.ts";

const sourcesFolder = "/etc/apt/sources.list.d";
const installTimeoutMs = 15 * 60_000;
const unpackTimeoutMs = 5 * 60_000;

/** Installs packages with apt-get, without starting their services. Needs root. */
export async function installPackages(requested: readonly string[]): Promise<void> {
  // If the kernel enforces AppArmor, the engine starts no container without the AppArmor parser.
  const needsAppArmor = requested.includes("docker.io") && isAppArmorEnabled();
  const packages = needsAppArmor ? [...requested, "apparmor"] : requested;
  say(`Installing ${packages.join(", ")} with apt-get ...`);
  const lock = ["-o", "DPkg::Lock::Timeout=300"];
  const options = {
    environment: { ...environment, DEBIAN_FRONTEND: "noninteractive" },
    timeoutMs: installTimeoutMs,
  };
  // Debian starts services when it installs them, unless this file objects (status 101).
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
  const setting = "/sys/module/apparmor/parameters/enabled";
  return existsSync(setting) && readFileSync(setting, "utf8").startsWith("Y");
}

/** Installs the packages of the programs that are missing. */
export async function ensurePrograms(
  packageOfProgram: Readonly<Record<string, string>>,
): Promise<void> {
  const missing = Object.entries(packageOfProgram).filter(([program]) => !isOnPath(program));
  if (missing.length > 0) await installPackages(missing.map(([, name]) => name));
}

/** Where what is made of packages is kept between runs; another recipe has another folder, which may not be there yet. */
export function findKept(name: string, recipe: readonly unknown[]): string {
  const digest = createHash("sha256").update(JSON.stringify(recipe)).digest("hex").slice(0, 12);
  const { XDG_CACHE_HOME: cache = join(homedir(), ".cache") } = process.env;
  return join(cache, "swarmkit", `${name}-${digest}`);
}

export function isOnPath(program: string): boolean {
  return searchPath.split(":").some((folder) => {
    try {
      accessSync(join(folder, program), constants.X_OK);
      return folder !== "";
    } catch {
      // Not there, or not for us: the next folder may have it.
      return false;
    }
  });
}

/** The machine's first source of Debian's packages, as apt has it: its mirror, its suites, its key. */
export function readSource(): string {
  const files = readdirSync(sourcesFolder).filter((name) => name.endsWith(".sources"));
  for (const name of files.sort()) {
    const stanzas = readFileSync(join(sourcesFolder, name), "utf8").split(/\n\s*\n/);
    const stanza = stanzas.find((text) => /^URIs:.*\/debian\/?\s*$/m.test(text));
    if (stanza !== undefined) return stanza;
  }
  throw new Error(`${sourcesFolder} names no mirror of Debian's packages`);
}

/** The address of that source. */
export function readMirror(): string {
  const [mirror = ""] = /(?<=^URIs:\s*)\S+/m.exec(readSource()) ?? [];
  return mirror;
}

/**
 * Unpacks packages of a suite into a folder; the machine's own package lists stay as they are. A package that only names
 * others, as `linux-image-amd64` does, stands for the first of them with `follow`. `withDependencies` adds all that the
 * packages depend on, except the essential packages, which Debian takes for granted.
 */
export async function unpackPackages(
  suite: string,
  packages: readonly string[],
  folder: string,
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
      await runOrThrow("dpkg-deb", ["--extract", archive, folder], options);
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

/** Options by which apt knows the suite alone, and keeps what it learns in `work`. */
function aptFor(suite: string, work: string): readonly string[] {
  const lists = join(work, "lists");
  mkdirSync(join(lists, "partial"), { recursive: true });
  mkdirSync(join(work, "cache/archives/partial"), { recursive: true });
  const sources = join(work, "suite.sources");
  // The machine's own source with another suite: its mirror and its key are right here.
  writeFileSync(sources, `${readSource().replace(/^Suites:.*$/m, `Suites: ${suite}`)}\n`);
  const settings = {
    "Dir::Etc::SourceList": sources,
    "Dir::Etc::SourceParts": "-",
    "Dir::State::Lists": lists,
    "Dir::Cache": join(work, "cache"),
    // Its own user may not write into this folder.
    "APT::Sandbox::User": "root",
  };
  return Object.entries(settings).flatMap(([name, value]) => ["-o", `${name}=${value}`]);
}
