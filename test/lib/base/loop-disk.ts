// A small ext4 file system that a test can freeze or break.
import { existsSync, mkdirSync } from "node:fs";
import { run, runOrThrow } from "../../../scripts/lib/base/run.ts";
import { skip } from "../../../scripts/lib/base/skip.ts";
import { isOnPath } from "../../../scripts/lib/debian/debian-packages.ts";

export function hasLoopDisksFor(what: string): boolean {
  const canMount = process.getuid?.() === 0 && existsSync("/dev/loop-control");
  if (canMount && isOnPath("mkfs.ext4") && isOnPath("fsfreeze")) return true;
  return skip(what, "needs root, loop devices, mkfs.ext4 and fsfreeze");
}

export async function mountLoopDisk(directory: string): Promise<void> {
  mkdirSync(directory, { recursive: true });
  await runOrThrow("mkfs.ext4", ["-q", "-m", "0", `${directory}.img`, "256M"]);
  await runOrThrow("mount", ["-o", "loop", `${directory}.img`, directory]);
}

/** Blocks every write while `during` runs. */
export async function whileFrozen(directory: string, during: () => Promise<void>): Promise<void> {
  // On any other directory, fsfreeze would freeze the machine's own file system.
  await runOrThrow("mountpoint", [directory]);
  await runOrThrow("fsfreeze", ["--freeze", directory]);
  try {
    await during();
  } finally {
    await runOrThrow("fsfreeze", ["--unfreeze", directory]);
  }
}

export async function unmountLoopDisk(directory: string): Promise<void> {
  await run("umount", ["--lazy", directory]);
}
