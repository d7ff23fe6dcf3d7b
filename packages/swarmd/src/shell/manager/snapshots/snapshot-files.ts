// Writes scheduled snapshots to a directory, and deletes the oldest ones.
import { mkdir, open, readdir, realpath, rename, rm, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import type { SnapshotChunk } from "@swarmkit/proto/types";
import type { Millis } from "../../../core/lib/time.ts";
import { syncDirectory } from "../../base/atomic-file.ts";

export interface SnapshotPlace {
  readonly directory: string;
  /** Part of the file names, so that swarms can share a directory without deleting each other's snapshots. */
  readonly clusterId: string;
}

/** A file with this suffix exempts the snapshot beside it from retention, whichever manager is the leader. */
const keepSuffix = ".keep";

/** Returns the file's path. The file appears only when it is complete. */
export async function saveSnapshot(
  { directory, clusterId }: SnapshotPlace,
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

/** Exempts a snapshot from retention. Does nothing unless the file has the name of a scheduled snapshot. */
export async function exemptSnapshot(file: string, clusterId: string): Promise<void> {
  const path = await realpath(file);
  if (!isScheduled(basename(path), clusterId)) return;
  await writeFile(`${path}${keepSuffix}`, "", { flag: "a", mode: 0o600 });
  await syncDirectory(dirname(path));
}

/**
 * Keeps the newest snapshots and `latest`, whose name may sort earlier if the clock was set back. Exempt snapshots are kept
 * in addition.
 */
export async function pruneSnapshots(
  { directory, clusterId }: SnapshotPlace,
  keptCount: number,
  latest: string,
): Promise<void> {
  const all = new Set(await readdir(directory));
  const names = [...all].filter(
    (name) => isScheduled(name, clusterId) && !all.has(`${name}${keepSuffix}`),
  );
  const others = names.map((name) => join(directory, name)).filter((path) => path !== latest);
  const complete = others.filter((path) => path.endsWith(".backup")).sort();
  const kept = complete.reverse().slice(0, keptCount - 1);
  for (const path of others) if (!kept.includes(path)) await rm(path, { force: true });
}

function isScheduled(name: string, clusterId: string): boolean {
  return new RegExp(`^swarm-${clusterId}-\\d{8}T\\d{6}Z\\.backup(\\.partial)?$`).test(name);
}
