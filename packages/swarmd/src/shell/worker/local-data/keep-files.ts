import type { KeptFiles, VolumeEngine } from "../executor/volume-engine.ts";
import { hostDisk } from "./host-disk.ts";
import { provideOldCopy } from "./old-copies.ts";
import { unpackSome } from "./tar.ts";

/** A repetition fills the same volume again. */
export async function keepFiles(
  engine: VolumeEngine,
  { copyOf, entries, name, openArchive }: KeptFiles,
  signal: AbortSignal,
): Promise<void> {
  const origin = { copyOf, reason: "adoption" };
  const directory = await provideOldCopy({ disk: hostDisk, engine }, name, origin);
  await unpackSome(directory, await openArchive(), entries, signal);
}
