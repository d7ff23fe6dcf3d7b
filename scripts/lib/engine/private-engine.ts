// Starts a private dockerd, waits until it is ready, and stops it.
//
// The engine is isolated. Its data, state, socket and log are in one directory, its mounts are in a private mount
// namespace, and its containers use the bridge, address range and cgroup of its slot. It does not touch the host's
// iptables rules, IP forwarding or engine, so several can run concurrently.
//
// The caller must stop every engine that it starts, even one that never became ready. Stopping removes the engine's
// processes, interfaces, cgroups and files, and its directory if starting created it. Empty mount points and parent
// directories remain: /etc/docker, /run/docker, /run/containerd and the parents of the engine's directory. If dockerd
// is killed, bridges of user-defined networks outside the slot's range also remain. Requires root.

import { type ChildProcess, spawn } from "node:child_process";
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  rmdirSync,
  rmSync,
} from "node:fs";
import { dirname, join, resolve } from "node:path";
import { readIfThere } from "../base/read-if-there.ts";
import { describeError, say, waitUntil } from "../base/run.ts";
import { environment } from "../base/search-path.ts";
import { callEngine, findEngine, requestEngine } from "./engine-api.ts";
import { cgroupsOf, claimSlot, pidsOf, releaseSlot, type Slot } from "./engine-slot.ts";

/** A dockerd process, which may be starting, running or already exited. */
export interface PrivateEngine {
  readonly process: ChildProcess;
  /** Resolves when the process exits or fails to start. Never rejects. */
  readonly exited: Promise<void>;
  readonly slot: Slot;
  readonly directory: string;
  readonly socketPath: string;
  readonly wasDirectoryCreated: boolean;
}

/** Measured: 0.2 to 0.4 s on an idle machine. */
const startTimeoutMs = 60_000;
const stopTimeoutMs = 20_000;
/** The kernel's limit on the length of a Unix socket path, excluding the terminating NUL. */
const socketPathBytesMax = 107;

/**
 * Starts dockerd without waiting for it. `directory` must be absolute, and missing or empty. The socket defaults to
 * `docker.sock` in that directory. Throws if a path is too long, in use or missing.
 */
export async function startPrivateEngine(
  directory: string,
  socket?: string,
): Promise<PrivateEngine> {
  const socketPath = socket === undefined ? join(directory, "docker.sock") : resolve(socket);
  const longest = join(directory, "exec/containerd/containerd.sock.ttrpc");
  if (Math.max(Buffer.byteLength(longest), Buffer.byteLength(socketPath)) > socketPathBytesMax) {
    throw new Error(`${directory} is too long for the engine's sockets: use a shorter path`);
  }
  const running = await findEngine(socketPath);
  if (running.ok) throw new Error(`${socketPath} is in use by Docker ${running.version}`);
  if (existsSync(directory) && readdirSync(directory).length > 0) {
    throw new Error(`${directory} is not empty: use a dedicated directory for the engine`);
  }
  if (dirname(socketPath) !== directory && !existsSync(dirname(socketPath))) {
    throw new Error(`${dirname(socketPath)} does not exist`);
  }
  const slot = await claimSlot();
  // No engine responds on this path, so any file there is a stale socket.
  rmSync(socketPath, { force: true });
  const wasDirectoryCreated = mkdirSync(directory, { recursive: true, mode: 0o700 }) !== undefined;
  for (const name of ["etc", "run", "shims"]) mkdirSync(join(directory, name));
  const log = openSync(join(directory, "dockerd.log"), "w");
  const child = spawn("setpriv", engineCommand(directory, socketPath, slot), {
    env: environment,
    stdio: ["ignore", log, log],
    // Keep the terminal's Ctrl-C from reaching the engine, so that this process can shut it down in order.
    detached: true,
  });
  closeSync(log);
  // Let the caller exit even if it fails to stop the engine. The engine then exits with it.
  child.unref();
  const exited = new Promise<void>((resolve) => {
    child.on("exit", () => resolve());
    child.on("error", () => resolve());
  });
  return { process: child, exited, slot, directory, socketPath, wasDirectoryCreated };
}

/** Returns the arguments for setpriv. Each program in the chain execs the next, so there is only one process. */
function engineCommand(directory: string, socketPath: string, slot: Slot): string[] {
  // These paths are hard-coded in dockerd and containerd, so bind-mount private directories over them.
  const mounts = [
    ["etc", "/etc/docker"],
    ["run", "/run/docker"],
    ["shims", "/run/containerd"],
  ] as const;
  const script = mounts.map(
    ([name, place]) => `mkdir -p ${place} && mount --bind "$0/${name}" ${place}`,
  );
  return [
    // The engine receives SIGTERM when this process dies for any reason. The signal is tied to the parent thread, so
    // call this from the main thread.
    "--pdeathsig",
    "TERM",
    "--",
    "unshare",
    "--mount",
    "--propagation",
    "slave",
    "--",
    "sh",
    "-c",
    `${script.join(" && ")} && exec dockerd "$@"`,
    directory,
    "--host",
    `unix://${socketPath}`,
    "--pidfile",
    join(directory, "docker.pid"),
    // dockerd selects the storage driver. It tries overlay2 in this directory and falls back to the slower vfs, for
    // example on an overlay root file system.
    "--data-root",
    join(directory, "data"),
    "--exec-root",
    join(directory, "exec"),
    // With iptables enabled, two engines in one network namespace delete each other's rules and leave the FORWARD
    // policy at DROP. With it disabled, docker-proxy still publishes ports. Containers can reach each other and the
    // host, but not external networks (an external DNS lookup takes about 10 s to fail).
    "--bridge",
    slot.name,
    "--iptables=false",
    "--ip-masq=false",
    "--ip-forward=false",
    "--default-address-pool",
    `base=${slot.prefix}.0.0/16,size=24`,
    // The systemd cgroup driver accepts only slices as parents. A dedicated parent cgroup can be removed afterward, and
    // identifies the remaining processes if dockerd has to be killed.
    "--exec-opt",
    "native.cgroupdriver=cgroupfs",
    "--cgroup-parent",
    `/${slot.name}`,
  ];
}

/** Resolves with the engine's version once it responds. Rejects if it exits first, or after 60 s. */
export async function waitForEngine(engine: PrivateEngine): Promise<string> {
  const hasExited = new AbortController();
  void engine.exited.then(() => hasExited.abort(new Error("dockerd exited during startup")));
  return await waitUntil(
    async () => {
      const found = await findEngine(engine.socketPath);
      return found.ok ? found.version : undefined;
    },
    {
      what: `dockerd to respond on ${engine.socketPath}`,
      timeoutMs: startTimeoutMs,
      watchDirectory: dirname(engine.socketPath),
      signal: hasExited.signal,
    },
  );
}

/** Stops the engine and its containers, then removes their resources. Call it only once. */
export async function stopPrivateEngine(engine: PrivateEngine): Promise<void> {
  engine.process.ref();
  if (isRunning(engine.process)) {
    // Otherwise dockerd waits 10 s for each container that ignores SIGTERM, as most shells do.
    await removeObjects(engine.socketPath).catch((error) => {
      say(`warning: ${describeError(error)}`);
    });
    engine.process.kill("SIGTERM");
    const timer = setTimeout(() => engine.process.kill("SIGKILL"), stopTimeoutMs);
    await engine.exited;
    clearTimeout(timer);
  }
  await killLeftovers(engine);
  await releaseSlot(engine.slot);
  removeFiles(engine.directory, engine.socketPath);
  if (engine.wasDirectoryCreated) rmdirSync(engine.directory);
}

function isRunning(child: ChildProcess): boolean {
  return child.pid !== undefined && child.exitCode === null && child.signalCode === null;
}

/** Removes all containers, then the user-defined networks, whose bridges would outlive dockerd. */
async function removeObjects(socketPath: string): Promise<void> {
  const timeoutMs = stopTimeoutMs;
  const list = { method: "GET", path: "/containers/json?all=1", timeoutMs } as const;
  const containers: { Id: string }[] = JSON.parse(await callEngine(socketPath, list));
  const removals = containers.map(({ Id }) =>
    requestEngine(socketPath, {
      method: "DELETE",
      path: `/containers/${Id}?force=1&v=1`,
      timeoutMs,
    }),
  );
  await Promise.all(removals);
  await callEngine(socketPath, { method: "POST", path: "/networks/prune", timeoutMs });
}

/**
 * If dockerd is killed, containerd exits with it, but the shims and containers keep running. Kills only this engine's
 * processes: shims are identified by the containerd address, and containers by the cgroup.
 */
async function killLeftovers(engine: PrivateEngine): Promise<void> {
  const address = join(engine.directory, "exec/containerd/containerd.sock");
  const config = join(engine.directory, "exec/containerd/containerd.toml");
  await waitUntil(
    () => {
      const helpers = listProcesses().filter(({ words }) =>
        words.some((word) => word === address || word === config),
      );
      const pids = [...helpers.map(({ pid }) => pid), ...cgroupsOf(engine.slot).flatMap(pidsOf)];
      for (const pid of pids) killIfThere(pid);
      return pids.length === 0 ? true : undefined;
    },
    { what: `cleanup of the engine in ${engine.directory}`, timeoutMs: stopTimeoutMs },
  );
}

function listProcesses(): { pid: number; words: string[] }[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .map((name) => {
      const words = readIfThere(`/proc/${name}/cmdline`).split("\0");
      return { pid: Number(name), words };
    });
}

function killIfThere(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // The process has already exited.
  }
}

function removeFiles(directory: string, socketPath: string): void {
  for (const name of readdirSync(directory)) {
    rmSync(join(directory, name), { recursive: true, force: true, maxRetries: 5 });
  }
  rmSync(socketPath, { force: true });
}
