import type { KeptFiles, VolumeEngine } from "../executor/volume-engine.ts";
import { hostDisk } from "./host-disk.ts";
import { provideOldCopy } from "./old-copies.ts";
import { unpackSome } from "./tar.ts";

/** A repetition fills the same volume again. */
export async function keepFiles(
  engine: VolumeEngine,
  { entries, guardian, isRecursive, name, openArchive, origin }: KeptFiles,
  signal: AbortSignal,
): Promise<void> {
  const directory = await provideOldCopy({ disk: hostDisk, engine, guardian }, name, origin);
  await unpackSome(directory, await openArchive(), entries, signal, isRecursive);
}
