// Writes scheduled backups to a directory, and deletes the oldest ones.
import { mkdir, open, readdir, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import type { SnapshotChunk } from "@swarmkit/proto/types";
import type { Millis } from "../../../core/lib/time.ts";
import { syncDirectory } from "../../base/atomic-file.ts";

export interface BackupPlace {
  readonly directory: string;
  /** Part of the file names, so that swarms can share a directory without deleting each other's backups. */
  readonly clusterId: string;
}

/** Returns the file's path. The file appears only when it is complete. */
export async function saveBackup(
  { directory, clusterId }: BackupPlace,
  chunks: AsyncIterable<SnapshotChunk>,
  now: Millis,
): Promise<string> {
  const stamp = new Date(now).toISOString().replace(/[-:]|\.\d+/g, "");
  const path = join(directory, `swarm-${clusterId}-${stamp}.backup`);
  const temporary = `${path}.partial`;
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const file = await open(temporary, "wx", 0o600);
  try {
    for await (const { data } of chunks) if (data !== undefined) await file.appendFile(data);
    await file.sync();
    await rename(temporary, path);
  } finally {
    await file.close();
    await rm(temporary, { force: true });
  }
  await syncDirectory(directory);
  return path;
}

/** Keeps the newest backups and `latest`, whose name may sort earlier if the clock was set back. */
export async function pruneBackups(
  { directory, clusterId }: BackupPlace,
  keptCount: number,
  latest: string,
): Promise<void> {
  const pattern = new RegExp(`^swarm-${clusterId}-\\d{8}T\\d{6}Z\\.backup(\\.partial)?$`);
  const names = (await readdir(directory)).filter((name) => pattern.test(name));
  const others = names.map((name) => join(directory, name)).filter((path) => path !== latest);
  const complete = others.filter((path) => path.endsWith(".backup")).sort();
  const kept = complete.reverse().slice(0, keptCount - 1);
  for (const path of others) if (!kept.includes(path)) await rm(path, { force: true });
}
