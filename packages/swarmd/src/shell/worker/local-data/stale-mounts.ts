// Finds what containers have really mounted, which the engine does not say. A source can be a link, and a container keeps
// its directory even if the host replaces it or mounts a share over it.

import type { BigIntStats } from "node:fs";
import { stat, statfs } from "node:fs/promises";
import { join, relative } from "node:path";
import { isDataPath, isWithin } from "@swarmkit/spec/directories";
import { type ListedContainer, taskIdOfContainer } from "@swarmkit/spec/local-data-operations";
import { locateOldest } from "../docker/locate-process.ts";
import { readProcessFile } from "../executor/host-process.ts";

const volatileTypes: readonly string[] = ["devtmpfs", "nsfs", "overlay", "proc", "sysfs", "tmpfs"];
const zfsType = 0x2fc12fc1;

/** Returns the tasks that write to another directory or file than the one that is at `source` now. */
export async function listStaleTasks(
  containers: readonly ListedContainer[],
  source: string,
): Promise<readonly string[]> {
  const taskIds = new Set<string>();
  for (const container of containers) {
    const taskId = taskIdOfContainer(container);
    if (taskId === undefined || container.State !== "running") continue;
    for (const { Destination, RW, Source } of container.Mounts ?? []) {
      const main = RW && Source === source ? locateOldest(container.Id) : undefined;
      if (typeof main === "object" && (await isStale(main.pid, source, Destination)))
        taskIds.add(taskId);
    }
  }
  return [...taskIds];
}

/** False if that cannot be told. Devices are not compared, because mounting the same share again can change them. */
export async function isStale(pid: number, source: string, target: string): Promise<boolean> {
  // A link in the target would be resolved on the host. A mount point has none.
  const escaped = target.replace(
    /[ \t\n\\]/g,
    (it) => `\\${it.charCodeAt(0).toString(8).padStart(3, "0")}`,
  );
  const lines = readProcessFile(pid, "mountinfo").split("\n");
  if (!lines.some((line) => line.split(" ")[4] === escaped)) return false;
  const [current, mounted] = await Promise.all(
    [source, `/proc/${pid}/root${target}`].map((path) =>
      stat(path, { bigint: true }).catch(() => undefined),
    ),
  );
  if (current === undefined || mounted === undefined || current.ino === mounted.ino) return false;
  if (!mounted.isFile()) return mounted.isDirectory();
  const { type } = await statfs(source).catch(() => ({ type: 0 }));
  return isWrittenSince(mounted, current, type);
}

/**
 * Editors replace single files all the time, so only a later write counts. A write sets both times, and the removal sets the
 * ctime alone, except on ZFS, where it sets none.
 */
export function isWrittenSince(
  mounted: BigIntStats,
  current: BigIntStats,
  fileSystemType: number,
): boolean {
  return mounted.nlink === 0n && fileSystemType !== zfsType
    ? mounted.mtimeNs === mounted.ctimeNs
    : mounted.mtimeNs > current.ctimeNs;
}

/** Returns the containers that use the real path under any name. Mount tables answer that even while a share hangs. */
export function listAliasUsers(
  containers: readonly ListedContainer[],
  real: string,
): readonly ListedContainer[] {
  const wanted = locateInMounts(readProcessFile(process.pid, "mountinfo"), real);
  return containers.filter(({ Id, Mounts, State }) => {
    const binds = (Mounts ?? []).filter(({ Name, Source = "" }) => !Name && isDataPath(Source));
    const main = State === "running" && binds.length > 0 ? locateOldest(Id) : undefined;
    const table = typeof main === "object" ? readProcessFile(main.pid, "mountinfo") : "";
    return binds.some(({ Destination, RW }) => {
      const mounted = locateInMounts(table, Destination);
      if (wanted === undefined || mounted?.device !== wanted.device) return false;
      return isWithin(mounted.path, wanted.path) || (RW && isWithin(wanted.path, mounted.path));
    });
  });
}

/** Returns the file system that has the path, and the path from its root. Of two mounts on one point, the last hides the first. */
export function locateInMounts(
  mountinfo: string,
  path: string,
): { readonly device: string; readonly path: string } | undefined {
  const mount = findMount(mountinfo, path);
  return mount && { device: mount.device, path: join(mount.root, relative(mount.point, path)) };
}

/** Implements `Disk.locate`. The exports of one NFS server can have one device and one root, so only the source tells them apart. */
export function locateOrigin(
  real: string,
  mountinfo: string = readProcessFile(process.pid, "mountinfo"),
): string {
  const mount = findMount(mountinfo, real);
  if (mount === undefined) return real;
  const { device, options, point, root, source } = mount;
  const inner = join(root, relative(point, real));
  const [, name, exported = ""] =
    /^\/\/([^/]+)(.*)/.exec(source) ?? /^([^/]+):(\/.*)/.exec(source) ?? [];
  if (name === undefined) return `${device}:${inner}`;
  const [, server = name] = /(?:^|,)addr=([^,]+)/.exec(options) ?? [];
  // A tunnel, as for EFS with TLS, can lead to any server.
  const isTunnel = /^(127\.|localhost$|::1$)/.test(server);
  return `${isTunnel ? `${device}:` : "/"}${join("/", server, exported, inner).replace(/\/$/, "")}`;
}

function findMount(mountinfo: string, path: string): MountEntry | undefined {
  return parseMounts(mountinfo)
    .filter(({ point }) => point !== "" && isWithin(path, point))
    .reverse()
    .sort((left, right) => right.point.length - left.point.length)[0];
}

/** Returns the mount points with files of their own inside the directory, relative to it. No archive of it has them. */
export function listInnerMounts(
  real: string,
  mountinfo: string = readProcessFile(process.pid, "mountinfo"),
): readonly string[] {
  return parseMounts(mountinfo)
    .filter(
      ({ point, type }) => point !== "" && isWithin(point, real) && !volatileTypes.includes(type),
    )
    .map(({ point }) => relative(real, point))
    .filter((path) => path !== "" && !path.includes(".zfs/snapshot/"));
}

type MountEntry = Readonly<
  Record<"device" | "options" | "point" | "root" | "source" | "type", string>
>;

function parseMounts(mountinfo: string): readonly MountEntry[] {
  const unescapePath = (text: string): string =>
    text.replace(/\\(\d{3})/g, (_, code) => String.fromCharCode(Number.parseInt(code, 8)));
  return mountinfo.split("\n").map((line) => {
    const fields = line.split(" ").map(unescapePath);
    const [, , device = "", root = "", point = ""] = fields;
    const [type = "", source = "", options = ""] = fields.slice(fields.indexOf("-") + 1);
    return { device, root, point, type, source, options };
  });
}
