// Provides a Docker engine for tests, the quickstart and benchmarks.
//
// Uses the host's engine if the caller allows it. Otherwise starts a private engine, installing its dependencies first
// if permitted. Errors state the cause and how to fix it.
import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { describeError, lastLines, say } from "../base/run.ts";
import { installPackages, isOnPath } from "../debian/debian-packages.ts";
import { findEngine } from "./engine-api.ts";
import { startPrivateEngine, stopPrivateEngine, waitForEngine } from "./private-engine.ts";

export interface EngineOptions {
  /** The private engine's directory. It must be missing or empty, and `stop` restores that state. */
  readonly directory: string;
  /** Whether missing Debian packages may be installed (needs root). */
  readonly install: boolean;
  /** Whether the engine on the default socket may be used. Defaults to true. */
  readonly mayShare?: boolean;
  /** The private engine's socket; the default is `docker.sock` in `directory`. */
  readonly socketPath?: string;
}

export interface Engine {
  readonly socketPath: string;
  readonly version: string;
  /** False for the host's engine, which may also hold objects that belong to others. */
  readonly isPrivate: boolean;
  /** Stops a private engine and its containers, and removes its resources. Idempotent. */
  stop(): Promise<void>;
}

/** The programs that a private engine requires, and their Debian packages. */
const packageOfProgram: Readonly<Record<string, string>> = {
  dockerd: "docker.io",
  ip: "iproute2",
  setpriv: "util-linux",
  unshare: "util-linux",
};
/** Optional programs: for the test image, and for overlay networks. */
const packageOfTool: Readonly<Record<string, string>> = {
  busybox: "busybox-static",
  nft: "nftables",
  conntrack: "conntrack",
  wg: "wireguard-tools",
  // For kernels without WireGuard.
  "wireguard-go": "wireguard-go",
};

/** Returns a running engine. If none is available, throws an Error that states the cause and how to fix it. */
export async function ensureEngine(options: EngineOptions): Promise<Engine> {
  const found = await findEngine();
  const isSharing = found.ok && (options.mayShare ?? true);
  await installMissing(isSharing ? [] : Object.keys(packageOfProgram), options.install);
  if (isSharing) {
    return { ...found, isPrivate: false, stop: () => Promise.resolve() };
  }
  if (process.getuid?.() !== 0) throw new Error("only root can start a Docker engine");
  const engine = await startPrivateEngine(resolve(options.directory), options.socketPath);
  const { socketPath } = engine;
  try {
    const version = await waitForEngine(engine);
    let stopped: Promise<void> | undefined;
    const stop = (): Promise<void> => {
      stopped ??= stopPrivateEngine(engine);
      return stopped;
    };
    return { socketPath, version, isPrivate: true, stop };
  } catch (error) {
    const log = readFileSync(join(engine.directory, "dockerd.log"), "utf8");
    await stopPrivateEngine(engine);
    throw new Error(`${describeError(error)}; last lines of dockerd's log:\n${lastLines(log, 5)}`);
  }
}

/** Installs missing packages if permitted. Throws if a required program is unavailable, but not for optional tools. */
async function installMissing(programs: readonly string[], mayInstall: boolean): Promise<void> {
  const missing = programs.filter((program) => !isOnPath(program));
  const packages = new Set(missing.map((program) => packageOfProgram[program] ?? program));
  for (const [tool, name] of mayInstall ? Object.entries(packageOfTool) : []) {
    if (!isOnPath(tool)) packages.add(name);
  }
  if (packages.size === 0) return;
  const command = `apt-get install ${[...packages].join(" ")}`;
  const canInstall = process.getuid?.() === 0 && existsSync("/etc/debian_version");
  if (!mayInstall || !canInstall) {
    if (missing.length === 0) return;
    throw new Error(`no Docker engine: ${missing.join(", ")} not found; try: ${command}`);
  }
  try {
    await installPackages([...packages]);
  } catch (error) {
    if (missing.length > 0) throw error;
    say(`Continuing without the optional tools: ${describeError(error)}`);
  }
}
