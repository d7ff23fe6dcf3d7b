// Replaces a socket file that is bind-mounted into a running container.
//
// mount(2) cannot bind a file from another mount namespace. So the new socket is created in the container's own /dev, a
// tmpfs that is writable even under a read-only root, and is bound from there. The container controls those paths:
// every step works on a file descriptor, and no program of the container is executed.
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { constants, type Stats } from "node:fs";
import { chmod, chown, type FileHandle, open, readlink, rm } from "node:fs/promises";
import type { Server } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { Millis } from "../../../core/lib/time.ts";
import { listenPrivately } from "../../base/net/unix-socket.ts";

/** `O_PATH`, which Node does not export: the only way to open a socket file. */
const pathOnly = 0o10000000;
/** The kernel's own limit for one path. */
const symlinksMax = 40;
const toolTimeoutMs: Millis = 10_000;

/** A bind mount of a running container. */
export interface ContainerMount {
  readonly pid: number;
  /** The path inside the container. */
  readonly target: string;
}

/** The file that the container sees at the mount's target. */
export async function statMount(mount: ContainerMount): Promise<Stats> {
  return await withFile(await resolveInside(mount), (file) => file.stat());
}

/** Makes `server` listen at the mount's target, with the owner and mode of `original`. */
export async function replaceMount(
  mount: ContainerMount,
  server: Server,
  original: Stats,
): Promise<void> {
  const target = await resolveInside(mount);
  await withFile(join(rootOf(mount), "dev"), async (dev) => {
    const path = `${pathOf(dev)}/.swarmd-${randomUUID()}`;
    await listenPrivately(server, path);
    await withFile(path, async (socket) => {
      if (!(await socket.stat()).isSocket()) throw new Error("the new socket was replaced");
      await chown(pathOf(socket), original.uid, original.gid);
      await chmod(pathOf(socket), original.mode);
      // The kernel refuses to mount on top of a deleted file.
      await withFile(target, async (stale) => {
        if ((await stale.stat()).isSocket()) await runInside(mount, ["umount", "-l"], [stale]);
      });
      await withFile(target, (file) => runInside(mount, ["mount", "--bind"], [socket, file]));
    }).finally(() => rm(path, { force: true }));
  });
}

/** The target as a path on this host. Symbolic links, such as /var/run, are relative to the container's root. */
async function resolveInside(mount: ContainerMount): Promise<string> {
  const { target } = mount;
  const root = rootOf(mount);
  const remaining = target.split("/");
  let resolved = "/";
  let symlinks = 0;
  for (let name = remaining.shift(); name !== undefined; name = remaining.shift()) {
    const path = join(resolved, name);
    const link = path === "/" ? undefined : await readlink(root + path).catch(() => undefined);
    if (link === undefined) {
      resolved = path;
      continue;
    }
    if (++symlinks > symlinksMax) throw new Error(`too many symbolic links in ${target}`);
    if (link.startsWith("/")) resolved = "/";
    remaining.unshift(...link.split("/"));
  }
  return root + resolved;
}

function rootOf({ pid }: ContainerMount): string {
  return `/proc/${pid}/root`;
}

async function withFile<T>(path: string, use: (file: FileHandle) => Promise<T>): Promise<T> {
  const file = await open(path, pathOnly | constants.O_NOFOLLOW);
  try {
    return await use(file);
  } finally {
    await file.close();
  }
}

function pathOf({ fd }: FileHandle): string {
  return `/proc/self/fd/${fd}`;
}

/** Runs the host's `mount` or `umount` on open files, in the container's mount namespace but with the host's root. */
async function runInside(
  { pid }: ContainerMount,
  command: readonly string[],
  files: readonly FileHandle[],
): Promise<void> {
  const enter = [`--mount=/proc/${pid}/ns/mnt`, "--root=/", "--wd=/", "--"];
  const flags = ["--no-canonicalize", "--no-mtab", "--internal-only"];
  const paths = files.map((_, index) => `/proc/self/fd/${3 + index}`);
  const child = spawn("nsenter", [...enter, ...command, ...flags, ...paths], {
    stdio: ["ignore", "ignore", "pipe", ...files.map(({ fd }) => fd)],
    timeout: toolTimeoutMs,
  });
  const [[status], stderr] = await Promise.all([
    once(child, "close"),
    child.stderr === null ? "" : text(child.stderr),
  ]);
  if (status !== 0) throw new Error(stderr.split("\n")[0] || `${command[0]} exited with ${status}`);
}
