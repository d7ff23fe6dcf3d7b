// Extracts Docker Engine from newer Debian suites without installing it or changing the host's package lists.
// Containers use the host's runc.
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runOrThrow } from "../base/run.ts";
import { findKept, unpackPackages } from "./debian-packages.ts";

const newestSuite = "sid";
/** Suites whose engine is newer than the one used to develop this project, oldest first. */
export const newerSuites: readonly string[] = ["trixie", newestSuite];

const packages = ["docker.io", "docker-cli", "containerd"] as const;

/** An extracted engine. Prepend `path` to PATH to use it. */
export interface UnpackedEngine {
  readonly path: string;
  /** The version that dockerd reports. */
  readonly version: string;
}

/**
 * Returns the engine of the newest suite, set up like Docker 29. It is cached for the
 * calendar month. Several processes may call this at the same time.
 */
export async function ensureNewestEngine(): Promise<UnpackedEngine> {
  const launcher = readFileSync(new URL("current-dockerd.sh", import.meta.url), "utf8");
  const month = new Date().toISOString().slice(0, 7);
  const cache = findKept("engine", [newestSuite, packages, launcher, month]);
  const index = join(cache, "engine.json");
  if (!existsSync(index)) {
    const own = join(cache, String(process.pid));
    mkdirSync(own, { recursive: true });
    writeFileSync(`${own}.json`, JSON.stringify(await unpackEngine(newestSuite, own)));
    const dockerd = join(own, "usr/sbin/dockerd");
    mkdirSync(join(own, "usr/libexec"), { recursive: true });
    renameSync(dockerd, join(own, "usr/libexec/dockerd"));
    writeFileSync(dockerd, launcher, { mode: 0o755 });
    renameSync(`${own}.json`, index);
  }
  return JSON.parse(readFileSync(index, "utf8"));
}

/** Extracts a suite's engine into `root`. Throws if the download fails or dockerd cannot run on this host. */
export async function unpackEngine(suite: string, root: string): Promise<UnpackedEngine> {
  await unpackPackages(suite, packages, root);
  const programs = ["usr/sbin", "usr/bin"].map((name) => join(root, name));
  const { stdout } = await runOrThrow(join(root, "usr/sbin/dockerd"), ["--version"]);
  const version = /[0-9]+\.[0-9.]+/.exec(stdout)?.[0] ?? stdout.trim();
  return { path: programs.join(":"), version };
}
