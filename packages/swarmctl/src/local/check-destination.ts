// Decides whether the path that the user named may be replaced with a new file.
import type { Stats } from "node:fs";
import { readlink, stat } from "node:fs/promises";
import { basename } from "node:path";
import { isWindows } from "../base/windows.ts";

/** The target of `/dev/stdout` and its siblings, on Linux and on macOS. */
const descriptorLink = /^(\/proc\/self\/|\/dev\/)?fd\/\d+$/;

/** Returns undefined for a regular file, a directory or a symbolic link. */
export function describeSpecialFile(info: Stats): string | undefined {
  if (info.isFIFO()) return "a FIFO";
  if (info.isSocket()) return "a socket";
  return info.isBlockDevice() || info.isCharacterDevice() ? "a device" : undefined;
}

/** Says what the path is or links to, unless that is a regular file or nothing. */
export async function describeIrreplaceable(path: string): Promise<string | undefined> {
  // Node would create a real file named NUL, which few programs can delete. A colon names an NTFS stream.
  if (isWindows && /^(?:nul|con|prn|aux|com[1-9]|lpt[1-9])$|:/i.test(basename(path)))
    return "the name of a device or a data stream on Windows";
  // A redirected /dev/stdout leads to a regular file, but the link belongs to the system.
  if (descriptorLink.test(await readlink(path).catch(() => ""))) return "a file descriptor";
  const info = await stat(path).catch(() => undefined);
  return info && (info.isDirectory() ? "a directory" : describeSpecialFile(info));
}
