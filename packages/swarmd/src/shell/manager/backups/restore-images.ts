// Copies the blobs of pushed images from a backup of the swarm to this manager. The others then copy them from it.

import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { BackupEntry } from "@swarmkit/proto/types";
import { imageRecords, parseBlobs } from "@swarmkit/spec/images";
import { listBlobs } from "../../../core/images/pushed-images.ts";
import { readState } from "./fetch-swarm.ts";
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

/** restic would faithfully save a blob that a manager's disk has damaged. */
export async function verifyImages(
  { paths, restic }: JobContext,
  backup: BackupEntry,
): Promise<void> {
  const file = backup.files.find(({ path }) => path === imagesFile);
  if (file === undefined) return;
  const { resources } = (await readState(restic, backup)).store;
  const images = resources
    .filter(({ kind }) => kind === imageRecords.kind)
    .map((it) => imageRecords.read(it));
  for (const name of new Set(images.flatMap(parseBlobs).map(({ digest }) => nameOf(digest)))) {
    const hash = createHash("sha256");
    for await (const chunk of restic.read({ ...file, path: `/${name}` })) hash.update(chunk);
    if (hash.digest("hex") !== name)
      throw new Error(
        `a layer of a pushed image was saved damaged; delete ${join(paths.blobs, name)} on each manager where its SHA-256 differs from its name, push any image that is then missing, and run 'swarmctl backup run'`,
      );
  }
}

function nameOf(digest: string): string {
  return digest.slice("sha256:".length);
}
