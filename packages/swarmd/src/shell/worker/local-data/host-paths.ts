// Reads and replaces the sources of bind mounts for backups. A source can be a single file, or a mount point, and is
// often on another file system than the staging volumes, so it is copied and never renamed.
import { hash } from "node:crypto";
import { basename, dirname, isAbsolute, join } from "node:path";
import {
  fileEntry,
  fileIdentityPrefix,
  isDataPath,
  isWithin,
  localIdentityPrefix,
} from "@swarmkit/spec/directories";
import type { VolumeInspection } from "@swarmkit/spec/local-data";
import { deadMountStatus } from "../../../core/local-data/volume-request.ts";
import { withoutLinks } from "./confined.ts";
import type { DataPlace, Disk } from "./disk.ts";
import { hasFiles } from "./marker-file.ts";
import { VolumeError } from "./volume-error.ts";

/** ext4, XFS, Btrfs, ZFS, F2FS and overlayfs. Others may renumber their inodes with each mount. */
const stableInodeTypes = [0xef53, 0x58465342, 0x9123683e, 0x2fc12fc1, 0xf2f52010, 0x794c7630];
/** Any other file system counts as the host's own, because a wrong guess would start a task without its data. */
const sharedTypes = Object.values({
  nfs: 0x6969,
  cifs: 0xff534d42,
  smb2: 0xfe534d42,
  ceph: 0x00c36400,
  lustre: 0x0bd00bd0,
  gpfs: 0x47504653,
  gfs2: 0x01161970,
  ocfs2: 0x7461636f,
  "9p": 0x01021997,
});
/** Shared as GlusterFS, or local as mergerfs. A task may leave, but not for another host's empty directory. */
const fuseType = 0x65735546;

/** Device numbers change with a reboot, and hosts that were cloned from one image have the same inodes. */
export async function identifyDirectory(disk: Disk, path: string): Promise<string> {
  const { type } = await disk.statfs(path);
  if (sharedTypes.includes(type)) return `type:${type}`;
  if (type === fuseType) return `fuse:${disk.hostname()}:type:${type}`;
  const host = `${localIdentityPrefix}${disk.hostname()}`;
  const identify = async (directory: string): Promise<string> =>
    stableInodeTypes.includes(type) ? await disk.identify(directory) : `type:${type}`;
  if ((await disk.stat(path)).isDirectory()) return `${host}:${await identify(path)}`;
  const real = await disk.realpath(path);
  const name = hash("sha256", basename(real)).slice(0, 12);
  return `${host}:${fileIdentityPrefix}${name}:${await identify(dirname(real))}`;
}

/** Returns undefined unless the path is on a file server, or would be if it were created. */
export async function locateExport(disk: Disk, path: string): Promise<string | undefined> {
  const origin = disk.locate(await followExisting(disk, path));
  return origin.startsWith("//") ? origin : undefined;
}

/** Resolves the links in the part of the path that exists. */
export function followExisting(disk: Disk, path: string): Promise<string> {
  if (path === dirname(path)) return Promise.resolve(path);
  return disk
    .realpath(path)
    .catch(async () => join(await followExisting(disk, dirname(path)), basename(path)));
}

/** Whether the path is on the host's own disk, or would be if it were created. */
export async function isLocalPath(disk: Disk, path: string): Promise<boolean> {
  if ((await inspectPath(disk, path)).pathType === "missing")
    return await isLocalPath(disk, dirname(path));
  return (await identifyDirectory(disk, path)).startsWith(localIdentityPrefix);
}

/** The errors of a FUSE mount without its process, and of an NFS or SMB mount without its server or export. */
const deadMountErrors: readonly unknown[] = [
  "ENOTCONN",
  "ECONNABORTED",
  "ESTALE",
  "EIO",
  "EHOSTDOWN",
  "ETIMEDOUT",
];

/** Lets the leader tell a dead mount from a failure that says nothing about the path, such as the engine's. */
export function reportDeadMount(error: NodeJS.ErrnoException): never {
  throw deadMountErrors.includes(error.code)
    ? new VolumeError(deadMountStatus, error.message)
    : error;
}

export async function inspectPath(disk: Disk, path: string): Promise<VolumeInspection> {
  const info = await disk.stat(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "ENOENT") throw error;
  });
  if (info === undefined) return { pathType: "missing", hasFiles: false, isModified: false };
  const empty = info.isFile() && info.size === 0 && { isEmptyFile: true };
  if (!info.isDirectory()) return { pathType: "file", hasFiles: true, isModified: false, ...empty };
  return {
    pathType: "directory",
    hasFiles: await hasFiles(disk, path),
    isModified: false,
    inode: info.ino,
  };
}

/** Returns an empty string for the root file system. */
export function findMountPoint(disk: Disk, real: string): string {
  const points = disk.listInnerMounts("/").map((it) => `/${it}`);
  return points.filter((it) => isWithin(real, it)).sort((a, b) => b.length - a.length)[0] ?? "";
}

/** A container has made the links in a volume, so one counts as a file and is not followed. */
export async function inspectSubpath(
  disk: Disk,
  volume: string,
  subpath: string,
): Promise<Pick<VolumeInspection, "hasFiles" | "isEmptyFile">> {
  let path = volume;
  for (const name of join("/", subpath).split("/").filter(Boolean)) {
    path = join(path, name);
    if (await disk.readlink(path).catch(() => undefined)) return { hasFiles: true };
  }
  const found = await inspectPath(disk, path).catch(() => undefined);
  return { hasFiles: found?.hasFiles === true, ...(found?.isEmptyFile && { isEmptyFile: true }) };
}

const bareEntriesMax = 100;

/**
 * Whether the directory has only empty directories, which is what an engine leaves where a container's path was missing.
 * `ignored` has names, which match at any depth, and paths from the root, which start with a slash.
 */
export async function isBareTree(
  disk: Disk,
  root: string,
  ignored: readonly string[] = [],
): Promise<boolean> {
  const tails = [""];
  for (const tail of tails)
    for await (const { name } of await disk.opendir(join(root, tail))) {
      if (ignored.includes(name) || ignored.includes(`${tail}/${name}`)) continue;
      const isDirectory = (await disk.stat(join(root, tail, name))).isDirectory();
      if (!isDirectory || tails.push(`${tail}/${name}`) > bareEntriesMax) return false;
    }
  return true;
}

/** Returns the real path, which need not exist. `mounted` are the paths that containers can write to. */
export async function resolvePath(
  disk: Disk,
  path: string,
  mounted: readonly string[],
): Promise<string> {
  const real = await followLinks(disk, path, [...new Set(mounted)].filter(isDataPath));
  if (!isDataPath(real)) throw new VolumeError(400, `${real} belongs to the host's system`);
  return real;
}

/** Nothing tells who has made a link, so none may lead out of a directory that a container can write to. */
async function followLinks(disk: Disk, path: string, mounted: readonly string[]): Promise<string> {
  if (path === dirname(path)) return "/";
  const parent = await followLinks(disk, dirname(path), mounted);
  const place = join(parent, basename(path));
  const target = await disk.readlink(place).catch(() => undefined);
  if (target === undefined) return place;
  // Also throws for a loop.
  if ((await inspectPath(disk, place)).pathType === "missing")
    throw new VolumeError(404, `${place} is a link to ${target}, which does not exist`);
  const real = await followLinks(
    disk,
    isAbsolute(target) ? target : `${parent}/${target}`,
    mounted,
  );
  for (const source of mounted) {
    const outer = await disk.realpath(source).catch(() => source);
    if (!isWithin(parent, outer) || isWithin(real, outer)) continue;
    const why = `${place} is a link that leads out of ${source}, which a container can write to`;
    throw new VolumeError(409, `${why}; remove the link or, if it is yours, mount its target`);
  }
  return real;
}

export async function locatePath(disk: Disk, real: string): Promise<DataPlace> {
  const { pathType } = await inspectPath(disk, real);
  if (pathType === "missing") throw new VolumeError(404, `${real} does not exist`);
  return toPlace(real, pathType === "file");
}

/** A container has made the links in a volume, so none is followed. */
export async function locateSubpath(
  disk: Disk,
  volume: string,
  subpath: string,
): Promise<DataPlace> {
  const path = join(await disk.realpath(volume), join("/", subpath));
  const { hasFiles, pathType } = await inspectPath(disk, path);
  if (!hasFiles || pathType !== "directory" || (await disk.realpath(path)) !== path)
    throw new VolumeError(404, `the volume has no directory ${subpath} with files`);
  return toPlace(path, false);
}

function toPlace(real: string, isFile: boolean): DataPlace {
  return isFile
    ? { directory: withoutLinks(dirname(real)), file: basename(real) }
    : { directory: withoutLinks(real) };
}

/** Returns the function that gives the path the staged data, or throws if they differ in type. */
export async function planFill(
  disk: Disk,
  real: string,
  staged: string,
  signal: AbortSignal,
): Promise<() => Promise<void>> {
  const entries: string[] = [];
  for await (const { name } of await disk.opendir(staged)) entries.push(name);
  const { pathType } = await inspectPath(disk, real);
  // The old copy of a single file has it under its own name.
  const names = pathType === "file" ? [fileEntry, basename(real)] : [fileEntry];
  const file = names.find((it) => it === entries.join("/"));
  const isFile = file !== undefined;
  const wanted = isFile ? "file" : "directory";
  if (pathType !== wanted && pathType !== "missing")
    throw new VolumeError(409, `${real} is not a ${wanted}, as it is in the backup; move it away`);
  return async () => {
    await disk.makeDirectory(isFile ? dirname(real) : real);
    await disk.copy({ directory: staged, file }, toPlace(real, isFile), signal);
  };
}
