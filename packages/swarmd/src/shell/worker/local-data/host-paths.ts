// Reads and replaces the sources of bind mounts for backups. A source can be a single file, or a mount point, and is
// often on another file system than the staging volumes, so it is copied and never renamed.
import { mkdir, readdir, realpath, stat } from "node:fs/promises";
import { basename, dirname } from "node:path";
import { isDataPath } from "@swarmkit/spec/directories";
import type { VolumeInspection } from "@swarmkit/spec/local-data";
import { runConfined } from "./confined.ts";
import { hasFiles } from "./marker-file.ts";
import { VolumeError } from "./volume-error.ts";

/** The name of a single file in its archive and in its staging volume. */
export const fileEntry = ".swarmkit-file";

export interface DataPlace {
  readonly directory: string;
  /** Set if the data is only this file of the directory. */
  readonly file?: string | undefined;
}

export async function inspectPath(path: string): Promise<VolumeInspection> {
  const info = await stat(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "ENOENT") throw error;
  });
  if (info === undefined) return { pathType: "missing", hasFiles: false, isModified: false };
  if (!info.isDirectory()) return { pathType: "file", hasFiles: true, isModified: false };
  return { pathType: "directory", hasFiles: await hasFiles(path), isModified: false };
}

export async function locatePath(path: string): Promise<DataPlace> {
  const { pathType } = await inspectPath(path);
  if (pathType === "missing") throw new VolumeError(404, `${path} does not exist`);
  const real = await realpath(path);
  if (!isDataPath(real)) throw new VolumeError(400, `${real} belongs to the host's system`);
  return pathType === "file"
    ? { directory: dirname(real), file: basename(real) }
    : { directory: real };
}

/** Makes `to` equal to `from`. Either both name a file, or neither does. */
export async function copyData(from: DataPlace, to: DataPlace, signal: AbortSignal): Promise<void> {
  const rsync = "rsync --archive --hard-links --acls --xattrs --sparse --numeric-ids";
  const script = `${rsync} --ignore-times --delete --force "/original/$1" "./$2" && sync -f .`;
  const words = [from.file ?? "", to.file ?? ""];
  await runConfined({
    directory: to.directory,
    original: from.directory,
    access: "rw",
    script,
    words,
    signal,
  });
}

export async function fillPath(path: string, staged: string, signal: AbortSignal): Promise<void> {
  const file = (await readdir(staged)).join("/") === fileEntry ? fileEntry : undefined;
  const isMissing = (await inspectPath(path)).pathType === "missing";
  if (isMissing) await mkdir(file ? dirname(path) : path, { recursive: true });
  const target =
    isMissing && file ? { directory: dirname(path), file: basename(path) } : await locatePath(path);
  if ((file === undefined) !== (target.file === undefined))
    throw new VolumeError(
      409,
      `${path} is not a ${file ? "file" : "directory"}, as it is in the backup; move it away`,
    );
  await copyData({ directory: staged, file }, target, signal);
}
