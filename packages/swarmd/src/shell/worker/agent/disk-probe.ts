// Tests whether a directory's file system accepts writes.
import { constants, realpath, statfs, writeFile } from "node:fs/promises";
import { readKernelFile } from "../executor/kernel-file.ts";

/** O_TMPFILE: the file has no name, so not even a crash leaves it behind. */
const unnamedFile = 0o20000000 | constants.O_DIRECTORY | constants.O_WRONLY;
/** A full disk is reported as pressure, and a missing or forbidden directory says nothing about its disk. */
const diskErrors: readonly unknown[] = ["EROFS", "EIO", "ESTALE", "ENOTCONN"];

/** Hangs if the file system does. With `flush`, also if only its device does. */
export async function probeDisk(
  directory: string,
  flush: boolean,
): Promise<"writable" | "unwritable" | "read-only-view" | "unknown"> {
  try {
    // Network file systems have no unnamed files, but this call reaches their server.
    await statfs(directory);
    await writeFile(directory, "probe", { flag: unnamedFile, mode: 0o600, flush });
    return "writable";
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "EROFS" && isReadOnlyView(await realpath(directory).catch(() => directory)))
      return "read-only-view";
    return diskErrors.includes(code) ? "unwritable" : "unknown";
  }
}

/** A sandbox, such as systemd's ProtectSystem, is a read-only mount of a writable file system. */
function isReadOnlyView(path: string): boolean {
  const mount = readKernelFile("/proc/self/mountinfo")
    .split("\n")
    .map((line) => line.split(" "))
    .map((fields) => ({ point: fields[4] ?? "?", own: fields[5], shared: fields.at(-1) }))
    .filter(({ point }) => point === "/" || `${path}/`.startsWith(`${point}/`))
    .sort((left, right) => left.point.length - right.point.length)
    .at(-1);
  return Boolean(mount?.own?.startsWith("ro") && mount.shared?.startsWith("rw"));
}
