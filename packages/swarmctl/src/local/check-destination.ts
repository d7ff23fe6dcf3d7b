// Decides whether the path that the user named may be replaced with a new file.
import type { Stats } from "node:fs";
import { readlink, stat } from "node:fs/promises";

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
  // A redirected /dev/stdout leads to a regular file, but the link belongs to the system.
  if (descriptorLink.test(await readlink(path).catch(() => ""))) return "a file descriptor";
  const info = await stat(path).catch(() => undefined);
  return info && (info.isDirectory() ? "a directory" : describeSpecialFile(info));
}
