/**
 * Ensures that only one process uses a state directory. Node.js has no file locks, so there are two methods.
 *
 * The `flock` program (util-linux, BusyBox) locks an inherited descriptor and exits. The lock belongs to the open
 * directory, which this process keeps. The kernel releases it however the process exits, and it also works between
 * containers that share the directory.
 *
 * Without `flock`, or on a file system without such locks, the lock is a socket in Linux's abstract namespace, named
 * after the directory's device and inode. It is also released on exit, but is visible only within one network
 * namespace.
 *
 * A PID file would not work: PIDs are reused, and they differ between containers.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, fstatSync, openSync } from "node:fs";
import { createServer } from "node:net";
import { toDiskError } from "../../base/disk-error.ts";
import { SwarmdError } from "../../base/errors.ts";
import { listen } from "../../base/net/listen.ts";

/** A child that a killed swarmd had just forked shares its lock until it executes its program. */
const inheritedMsMax = 2000;

/** A lock that is held until it is released or the process exits. */
export interface DirectoryLock {
  release(): Promise<void>;
}

/** Locks `directory`. Rejects with `state-dir-locked` if any process, including this one, holds the lock. */
export async function lockDirectory(directory: string): Promise<DirectoryLock> {
  const descriptor = openDirectory(directory);
  try {
    const answer = await tryFlock(descriptor);
    if (answer === "locked") throw lockedError(directory);
    if (answer === "taken") return { release: async () => closeSync(descriptor) };
    const { dev, ino } = fstatSync(descriptor);
    const release = await lockByName(directory, `${dev}-${ino}`);
    closeSync(descriptor);
    return { release };
  } catch (error) {
    closeSync(descriptor);
    throw error;
  }
}

/** Uses a plain descriptor, because an unreferenced FileHandle is garbage-collected, which would release the lock. */
function openDirectory(directory: string): number {
  try {
    return openSync(directory, "r");
  } catch (error) {
    throw toDiskError(error, "open", directory);
  }
}

async function tryFlock(descriptor: number): Promise<"taken" | "locked" | "unsupported"> {
  const run = async (flags: readonly string[], timeout?: number): Promise<number | null> => {
    const child = spawn("flock", ["-x", ...flags, "3"], {
      stdio: ["ignore", "ignore", "ignore", descriptor],
      timeout,
    });
    return (await once(child, "close"))[0];
  };
  try {
    const status = await run(["-n"]);
    if (status !== 1) return status === 0 ? "taken" : "unsupported";
    // BusyBox's flock has no timeout option.
    return (await run([], inheritedMsMax)) === 0 ? "taken" : "locked";
  } catch {
    // `flock` is not installed.
    return "unsupported";
  }
}

async function lockByName(directory: string, name: string): Promise<() => Promise<void>> {
  const server = createServer((socket) => socket.destroy());
  try {
    await listen(server, { path: `\0swarmd-state-${name}` });
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === "EADDRINUSE") throw lockedError(directory, cause);
    throw toDiskError(cause, "lock", directory);
  }
  // The lock must not keep the process alive.
  server.unref();
  return async () => {
    server.close();
    await once(server, "close");
  };
}

function lockedError(directory: string, cause?: unknown): SwarmdError {
  return new SwarmdError(
    "state-dir-locked",
    `the state directory ${directory} is in use by another swarmd: stop that process, ` +
      "or use a different --state-dir",
    { cause },
  );
}
