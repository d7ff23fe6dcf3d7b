// Copies the blobs of pushed images from a backup of the swarm to this manager. The others then copy them from it.
import { createReadStream } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { BackupEntry } from "@swarmkit/proto/types";
import { listBlobs } from "../../../core/images/pushed-images.ts";
import { imagesFile, type JobContext } from "./job-context.ts";

export async function restoreImages(context: JobContext, backupId: string): Promise<void> {
  const needed = listBlobs(context.store.view());
  if (needed.size === 0) return;
  const backup = (await context.restic.list()).complete.find(({ id }) => id === backupId);
  const missingCount = await restoreBlobs(context, backup, needed);
  if (missingCount === 0) return;
  const remedy =
    "check the manager's disk space, or push the images that 'swarmctl image ls' marks as missing";
  throw new Error(`${missingCount} of ${needed.size} layers are missing; ${remedy}`);
}

/** `sizes` are by digest. Returns how many blobs are still missing, because a damaged one must not hold up the others. */
export async function restoreBlobs(
  { blobs, paths, restic }: JobContext,
  backup: BackupEntry | undefined,
  sizes: ReadonlyMap<string, number>,
  directoryName = "images",
): Promise<number> {
  if (sizes.size === 0) return 0;
  const file = backup?.files.find(({ path }) => path === imagesFile);
  const directory = join(paths.restic, directoryName);
  const nameOf = (digest: string): string => digest.slice("sha256:".length);
  let missingCount = 0;
  try {
    if (file !== undefined) await restic.readFiles(file, [...sizes.keys()].map(nameOf), directory);
    for (const [digest, size] of sizes) {
      const path = join(directory, nameOf(digest));
      await blobs.files
        .write({ digest, size }, async function* (start) {
          yield* createReadStream(path, { start });
        })
        .catch(() => (missingCount += 1));
      await rm(path, { force: true });
    }
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
  return missingCount;
}
