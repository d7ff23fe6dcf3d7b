// PostgreSQL creates an empty database if an image's ENV gives it another PGDATA. The leader sees only the spec's
// settings, so the node looks at the files, which needs no memory of the earlier image.

import { join } from "node:path";
import type { Mount, Task } from "@swarmkit/proto/types";
import { findStatedDirectory } from "@swarmkit/spec/data-model";
import { isWithin, listParents } from "@swarmkit/spec/directories";
import { pathKeyOf } from "@swarmkit/spec/kept-mounts";
import { wireTexts } from "@swarmkit/spec/text";
import { isScratch, readKeepLabel } from "../../../core/container/keep-volumes.ts";
import { ExecutorError } from "../executor/port.ts";
import type { Disk } from "./disk.ts";
import type { LocalVolumes } from "./local-volumes.ts";
import { locateFiles } from "./new-volumes.ts";

const versionFile = "PG_VERSION";
/** Enough for `postgresql/18/docker`. */
const searchedLevelsMax = 3;
const searchedEntriesMax = 2000;

/** `task` has its kept mounts, and `readEnv` returns its main container's environment. Throws an `ExecutorError`. */
export async function admitDatabase(
  volumes: LocalVolumes,
  task: Task,
  readEnv: () => Promise<readonly string[]>,
  signal: AbortSignal,
): Promise<void> {
  const { env = [], mounts = [] } = task.spec.container ?? {};
  // A hook, a one-off task or a restore's loader may be what fills the directory.
  if (readKeepLabel(task) === undefined || task.jobIteration !== undefined) return;
  // The images for `pg_upgrade` take PGDATAOLD and PGDATANEW.
  const isStated = env.some((it) => /^PGDATA(OLD|NEW)?=/.test(it));
  if (mounts.length === 0 || isStated || findStatedDirectory(task.spec) !== "") return;
  const setting = (await readEnv()).findLast((it) => it.startsWith("PGDATA=/"));
  if (setting === undefined) return;
  const path = pathKeyOf(setting.slice("PGDATA=".length));
  const [own] = mounts
    .filter((it) => isWithin(path, pathKeyOf(it.target)))
    .sort((left, right) => pathKeyOf(right.target).length - pathKeyOf(left.target).length);
  if (own === undefined && !needsDatabase(task, path)) return;
  for (const mount of own === undefined ? mounts : [own])
    if (!mount.readonly && !isScratch(task, mount)) await checkMount(volumes, mount, path, signal);
}

/** A backup tool, or a server with a disposable database, can have copies of databases in its mounts. */
function needsDatabase(task: Task, path: string): boolean {
  const { args = [], command = [] } = task.spec.container ?? {};
  const [program = "postgres"] = [...command, ...args];
  const isMarked = [path, ...listParents(path)].some((target) => isScratch(task, { target }));
  return /^-|(^|\/)postgres$/.test(program) && !isMarked;
}

async function checkMount(
  volumes: LocalVolumes,
  mount: Mount,
  path: string,
  signal: AbortSignal,
): Promise<void> {
  const files = await locateFiles(volumes, mount, signal);
  if (files === undefined) return;
  const target = pathKeyOf(mount.target);
  const below = isWithin(path, target) ? path.slice(target.length) : undefined;
  const found = await findOther(volumes.disk, files, mount.volumeOptions?.subpath ?? "", below);
  if (found === undefined) return;
  const old = join(target, found);
  throw new ExecutorError(
    "rejected",
    `${wireTexts.movesDatabase.format(path)}, but ${mount.source} has one at ${old}; to keep it, use the previous image, or set PGDATA=${old} in the service's environment if the major version is the same; to start with an empty database, or if the image upgrades the old one, set PGDATA=${path}`,
  );
}

/** Returns the nearest directory with a database, relative to the mount, unless there is one at `expected`. */
async function findOther(
  disk: Disk,
  files: string,
  subpath: string,
  expected: string | undefined,
): Promise<string | undefined> {
  const root = join(await disk.realpath(files).catch(() => files), subpath);
  // A container has made the links, so none is followed.
  const isLink = (path: string): Promise<boolean> => succeeds(disk.readlink(join(root, path)));
  const parts = expected?.split("/").filter(Boolean) ?? [];
  for (const end of parts.keys())
    if (await isLink(join(...parts.slice(0, end + 1)))) return undefined;
  const hasDatabase = (path: string) => succeeds(disk.stat(join(root, path, versionFile)));
  if (expected !== undefined && (await hasDatabase(expected))) return undefined;
  const queue = [{ path: "", level: 0 }];
  for (const { path, level } of queue) {
    if (await isLink(path)) continue;
    if (await hasDatabase(path)) return path;
    if (level === searchedLevelsMax || queue.length >= searchedEntriesMax) continue;
    for await (const { name } of await disk.opendir(join(root, path)).catch(() => []))
      if (queue.push({ path: join(path, name), level: level + 1 }) >= searchedEntriesMax) break;
  }
  return undefined;
}

function succeeds(call: Promise<unknown>): Promise<boolean> {
  return call.then(
    () => true,
    () => false,
  );
}
