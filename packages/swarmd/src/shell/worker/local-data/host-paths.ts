// Reads and replaces the sources of bind mounts for backups. A source can be a single file, or a mount point, and is
// often on another file system than the staging volumes, so it is copied and never renamed.
import { mkdir, readdir, readlink, realpath, stat } from "node:fs/promises";
import { basename, dirname, isAbsolute, join } from "node:path";
import { fileEntry, isDataPath, isWithin } from "@swarmkit/spec/directories";
import type { VolumeInspection } from "@swarmkit/spec/local-data";
import { witnessPrefix } from "../../../core/local-data/volume-request.ts";
import { runConfined, withoutLinks } from "./confined.ts";
import { hasFiles } from "./marker-file.ts";
import { VolumeError } from "./volume-error.ts";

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
  return {
    pathType: "directory",
    hasFiles: await hasFiles(path),
    isModified: false,
    inode: info.ino,
  };
}

/** Returns the real path, which need not exist. `mounted` are the paths that containers can write to. */
export async function resolvePath(path: string, mounted: readonly string[]): Promise<string> {
  const real = await followLinks(path, [...new Set(mounted)].filter(isDataPath));
  if (!isDataPath(real)) throw new VolumeError(400, `${real} belongs to the host's system`);
  return real;
}

/** Nothing tells who has made a link, so none may lead out of a directory that a container can write to. */
async function followLinks(path: string, mounted: readonly string[]): Promise<string> {
  if (path === dirname(path)) return "/";
  const parent = await followLinks(dirname(path), mounted);
  const place = join(parent, basename(path));
  const target = await readlink(place).catch(() => undefined);
  if (target === undefined) return place;
  // Also throws for a loop.
  if ((await inspectPath(place)).pathType === "missing")
    throw new VolumeError(404, `${place} is a link to ${target}, which does not exist`);
  const real = await followLinks(isAbsolute(target) ? target : `${parent}/${target}`, mounted);
  for (const source of mounted) {
    const outer = await realpath(source).catch(() => source);
    if (!isWithin(parent, outer) || isWithin(real, outer)) continue;
    const why = `${place} is a link that leads out of ${source}, which a container can write to`;
    throw new VolumeError(409, `${why}; remove the link or, if it is yours, mount its target`);
  }
  return real;
}

export async function locatePath(real: string): Promise<DataPlace> {
  const { pathType } = await inspectPath(real);
  if (pathType === "missing") throw new VolumeError(404, `${real} does not exist`);
  return toPlace(real, pathType === "file");
}

function toPlace(real: string, isFile: boolean): DataPlace {
  return isFile
    ? { directory: withoutLinks(dirname(real)), file: basename(real) }
    : { directory: withoutLinks(real) };
}

/** Removes all witness files, including those of an interrupted job, and creates a new one unless `token` is empty. */
export async function setWitness(
  { directory, file }: DataPlace,
  token: string,
  signal: AbortSignal,
): Promise<void> {
  if (file !== undefined || !/^[\w-]*$/.test(token))
    throw new VolumeError(400, "a witness file needs a directory and an alphanumeric token");
  const script = `rm -f ${witnessPrefix}* && { [ -z "$1" ] || touch "${witnessPrefix}$1"; }`;
  await runConfined({ directory, access: "rw", script, words: [token], signal });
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

/** `path` comes from `resolvePath`. */
export async function fillPath(path: string, staged: string, signal: AbortSignal): Promise<void> {
  const file = (await readdir(staged)).join("/") === fileEntry ? fileEntry : undefined;
  const isMissing = (await inspectPath(path)).pathType === "missing";
  if (isMissing) await mkdir(file ? dirname(path) : path, { recursive: true });
  const target = isMissing && file ? toPlace(path, true) : await locatePath(path);
  if ((file === undefined) !== (target.file === undefined))
    throw new VolumeError(
      409,
      `${path} is not a ${file ? "file" : "directory"}, as it is in the backup; move it away`,
    );
  await copyData({ directory: staged, file }, target, signal);
}
