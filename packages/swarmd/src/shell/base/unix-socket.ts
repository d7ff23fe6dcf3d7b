// Listening on a unix socket whose file decides who may connect.
import { chmodSync, chownSync, existsSync, lstatSync, mkdirSync, rmdirSync, rmSync } from "node:fs";
import { connect, type Server } from "node:net";
import { dirname } from "node:path";
import { SwarmdError } from "./errors.ts";

/** Whoever opens the socket's file commands the swarm: only the owner and the group may. */
const socketMode = 0o660;

export interface UnixSocketOptions {
  readonly path: string;
  /** The number of the group that may connect; undefined for that of this process. */
  readonly group?: number | undefined;
  /** For errors: what it is, and the flags that choose the path and the group. */
  readonly name: string;
  readonly flag: string;
  readonly groupFlag: string;
}

/** Rejects with a coded error. A socket file that nobody listens on any more is replaced. */
export async function listenOnSocket(server: Server, options: UnixSocketOptions): Promise<void> {
  const { flag, name, path } = options;
  removeEmptyDirectory(path);
  try {
    await listenPrivately(server, path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EADDRINUSE") throw toListenError(error, options);
    // Nothing but a dead socket may be removed: the path could be a slip of the pen.
    if (lstatSync(path, { throwIfNoEntry: false })?.isSocket() === false) {
      const remedy = `there is a file that is no socket; choose another ${flag}`;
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
  // The umask has taken what was too much, and may have taken what the group needs.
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
    // The directory is still missing, and the listener says so.
  }
}

/** Whether a path is under /run, where a missing directory is normal after a reboot and not a typing error. */
export function isRuntimePath(path: string): boolean {
  return /^(\/var)?\/run\//.test(path);
}

/** `docker run -v` creates a directory in place of a source that does not exist yet, for example at boot. */
function removeEmptyDirectory(path: string): void {
  try {
    rmdirSync(path);
  } catch {
    // There is none.
  }
}

/** Whether somebody listens on a socket file; one who is too busy to answer does. */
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
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    // The file appears within this call, and with the right bits: nobody can be quicker.
    const umask = process.umask(0o777 & ~socketMode);
    try {
      server.listen(path, () => {
        server.off("error", reject);
        resolve();
      });
    } finally {
      process.umask(umask);
    }
  });
}

function giveToGroup(server: Server, { group, groupFlag, name, path }: UnixSocketOptions): void {
  if (group === undefined) return;
  try {
    chownSync(path, lstatSync(path).uid, group);
  } catch (error) {
    server.close();
    const remedy = `run swarmd as root or as a member of it, or leave ${groupFlag} out`;
    const message = `cannot give the ${name} ${path} to group ${group}: ${remedy}`;
    throw new SwarmdError("listen-failed", message, { cause: error });
  }
}

function toListenError(error: unknown, { flag, name, path }: UnixSocketOptions): SwarmdError {
  const { code, message } = error as NodeJS.ErrnoException;
  // The directory is asked for first: Node says EACCES when it is missing.
  const reason = !existsSync(dirname(path))
    ? `its directory does not exist; create it, or choose another ${flag}`
    : code === "EACCES" || code === "EPERM" || code === "EROFS"
      ? `no permission to create it; run swarmd as root, or choose another ${flag}`
      : message;
  const text = `cannot listen on the ${name} ${path}: ${reason}`;
  return new SwarmdError("listen-failed", text, { cause: error });
}
