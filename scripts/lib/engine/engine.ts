// A Docker engine for tests, the quickstart and the bench: the machine's, or a private one.
//
// Shares the engine on the usual socket where the caller allows it; otherwise starts a private one,
// after installing what it needs if that is allowed. Throws with the reason and the remedy.
import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { describeError, lastLines, say } from "../base/run.ts";
import { installPackages, isOnPath } from "../debian/debian-packages.ts";
import { findEngine } from "./engine-api.ts";
import { startPrivateEngine, stopPrivateEngine, waitForEngine } from "./private-engine.ts";

export interface EngineOptions {
  /** Where a private engine keeps everything: missing or empty, and so again after `stop`. */
  readonly directory: string;
  /** Whether missing Debian packages may be installed (needs root). */
  readonly install: boolean;
  /** Whether an engine on the usual socket will do; the default is true. */
  readonly mayShare?: boolean;
  /** The private engine's socket; the default is `docker.sock` in `directory`. */
  readonly socketPath?: string;
}

export interface Engine {
  readonly socketPath: string;
  readonly version: string;
  /** False for an engine that was there before: nothing on it is ours but what we make. */
  readonly isPrivate: boolean;
  /** Ends a private engine with all its containers, and removes its traces; idempotent. */
  stop(): Promise<void>;
}

/** What a private engine needs: a program and the Debian package that has it. */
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

/** Gives an engine that answers; throws with the reason and the remedy when none can be had. */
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
    throw new Error(`${describeError(error)}; dockerd's last words:\n${lastLines(log, 5)}`);
  }
}

/** Installs what is missing, if that is allowed. Throws when programs cannot be had; tools may stay away. */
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
    say(`Going on without: ${describeError(error)}`);
  }
}
