// Listens on a Unix socket whose file permissions control access.
import { chmodSync, chownSync, existsSync, lstatSync, mkdirSync, rmdirSync, rmSync } from "node:fs";
import { connect, type Server } from "node:net";
import { dirname } from "node:path";
import { SwarmdError } from "../errors.ts";
import { listen } from "./listen.ts";

/** Access to the socket grants control of the swarm, so it is limited to the owner and the group. */
const socketMode = 0o660;

export interface UnixSocketOptions {
  readonly path: string;
  /** GID of the group that may connect. Defaults to the group of this process. */
  readonly group?: number | undefined;
  /** For error messages: the socket's name, and the flags that set its path and group. */
  readonly name: string;
  readonly flag: string;
  readonly groupFlag: string;
}

/** Replaces a stale socket file. Rejects with a coded error. */
export async function listenOnSocket(server: Server, options: UnixSocketOptions): Promise<void> {
  const { flag, name, path } = options;
  removeEmptyDirectory(path);
  try {
    await listenPrivately(server, path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EADDRINUSE") throw toListenError(error, options);
    // Remove only a stale socket, because the path may be a typo that names another file.
    if (lstatSync(path, { throwIfNoEntry: false })?.isSocket() === false) {
      const remedy = `the path exists and is not a socket; choose another ${flag}`;
      const message = `cannot listen on the ${name} ${path}: ${remedy}`;
      throw new SwarmdError("listen-failed", message, { cause: error });
    }
    if (await isAlive(path)) {
      const remedy = `stop that program, or choose another ${flag}`;
      const message = `the ${name} ${path} is in use by another program; ${remedy}`;
      throw new SwarmdError("address-in-use", message, { cause: error });
    }
    rmSync(path, { force: true });
    await listenPrivately(server, path).catch((again: unknown) => {
      throw toListenError(again, options);
    });
  }
  giveToGroup(server, options);
  // The umask removed excess permissions, but may also have removed those that the group needs.
  chmodSync(path, socketMode);
}

/**
 * Creates the directory of a socket. It is never removed, because containers may have mounted it. A failure is reported
 * by `listenOnSocket`.
 */
export function createSocketDirectory(path: string): void {
  try {
    mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
  } catch {
    // The listener reports the missing directory.
  }
}

/** Whether a path is under /run, where a missing directory is normal after a reboot and not a typo. */
export function isRuntimePath(path: string): boolean {
  return /^(\/var)?\/run\//.test(path);
}

/** `docker run -v` creates a directory in place of a source that does not exist yet, for example at boot. */
function removeEmptyDirectory(path: string): void {
  try {
    rmdirSync(path);
  } catch {
    // The path is not an empty directory.
  }
}

/** Whether a process is listening on the socket, even if it is too busy to accept. */
export function isAlive(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const probe = connect(path);
    probe.once("connect", () => {
      probe.destroy();
      resolve(true);
    });
    probe.once("error", ({ code }: NodeJS.ErrnoException) => {
      resolve(code !== "ECONNREFUSED" && code !== "ENOENT");
    });
  });
}

/** Creates the socket file with no access for other users. */
export function listenPrivately(server: Server, path: string): Promise<void> {
  // The file is created synchronously with the right permissions, so there is no race.
  const umask = process.umask(0o777 & ~socketMode);
  try {
    return listen(server, { path });
  } finally {
    process.umask(umask);
  }
}

function giveToGroup(server: Server, { group, groupFlag, name, path }: UnixSocketOptions): void {
  if (group === undefined) return;
  try {
    chownSync(path, lstatSync(path).uid, group);
  } catch (error) {
    server.close();
    const remedy = `run swarmd as root or as a member of that group, or omit ${groupFlag}`;
    const message = `cannot change the group of the ${name} ${path} to ${group}: ${remedy}`;
    throw new SwarmdError("listen-failed", message, { cause: error });
  }
}

function toListenError(error: unknown, { flag, name, path }: UnixSocketOptions): SwarmdError {
  const { code, message } = error as NodeJS.ErrnoException;
  // Check the directory first, because Node.js reports EACCES when it is missing.
  const reason = !existsSync(dirname(path))
    ? `its directory does not exist; create it, or choose another ${flag}`
    : code === "EACCES" || code === "EPERM" || code === "EROFS"
      ? `permission denied; run swarmd as root, or choose another ${flag}`
      : message;
  const text = `cannot listen on the ${name} ${path}: ${reason}`;
  return new SwarmdError("listen-failed", text, { cause: error });
}
