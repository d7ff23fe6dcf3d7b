// Decides which of a task's mounts hold data that stays on one node.
import type { ClusterSpec, Mount, ServiceSpec, TaskSpec } from "@swarmkit/proto/types";
import { readLabel } from "../labels.ts";
import { nameSome } from "../parse/name-some.ts";
import { splitMark } from "../pods/members.ts";
import { backupPolicy } from "../policies/backup-policies.ts";
import { defaultStickyVolumesPolicy } from "../policies/cluster-policies.ts";
import { stopAfterPolicy } from "../policies/container-policies.ts";
import { protectDataRow, readSetting } from "../policies/defaults.ts";
import { isPolicySet, type Labeled, readPolicy } from "../policies/policy.ts";
import { replaceAfterPolicy, stickyVolumesPolicy } from "../policies/service-policies.ts";
import { roleOf } from "./protection.ts";

/** The path of the requests that swarmd serves for its node's volumes. A volume's name and an operation follow. */
export const volumeRequestPrefix = "/swarmd/volumes/";

/** `volume` is a volume's name, or the name that stands for a path. swarmd declares the operations and their parameters. */
export function formatVolumeRequest(volume: string, operation: string, query: object = {}): string {
  const fields = Object.entries(query).flatMap(([name, given]) =>
    [given].flat().flatMap((value: unknown) => {
      if (value === undefined || value === false) return [];
      if (value === true) return name;
      const text = typeof value === "object" ? JSON.stringify(value) : String(value);
      return `${name}=${encodeURIComponent(text)}`;
    }),
  );
  const path = `${volumeRequestPrefix}${volume}/${operation}`;
  return fields.length > 0 ? `${path}?${fields.join("&")}` : path;
}

const notOnDisk = /^(nfs|cifs|smb|ceph|gluster|tmpfs|fuse)/;
/** A volume that is named after its task is never used by the task's replacement. */
export const perTaskTemplate: RegExp = /\.Task\.(ID|Name)\b/;

export function isLocalVolume({ source, type, volumeOptions }: Mount): boolean {
  const { name = "", options = {} } = volumeOptions?.driverConfig ?? {};
  return type === "VOLUME" && source !== "" && isOnDisk(name, options);
}

/** Whether a volume with this driver and these options keeps its data on its node. */
export function isOnDisk(driver: string, options: Readonly<Record<string, string>>): boolean {
  return ["", "local"].includes(driver) && !notOnDisk.test(options["type"] ?? "");
}

/** Whether the mount is a named volume on a network share or of a plugin. A cluster volume states its own sharing. */
export function isRemoteVolume(mount: Mount): boolean {
  const isTmpfs = mount.volumeOptions?.driverConfig?.options["type"] === "tmpfs";
  return mount.type === "VOLUME" && mount.source !== "" && !isLocalVolume(mount) && !isTmpfs;
}

/** Returns the remote volumes on which a task that its node cannot stop would be a second writer. */
export function listRemoteWrites(labels: Labeled, { container }: TaskSpec): readonly Mount[] {
  return (container?.mounts ?? [])
    .filter((it) => isRemoteVolume(it) && !it.readonly && roleOf(labels, it) === undefined)
    .filter(() => !isPolicySet(stopAfterPolicy, labels));
}

export function hasDriverSettings({ volumeOptions }: Mount): boolean {
  const { name = "", options = {} } = volumeOptions?.driverConfig ?? {};
  return !["", "local"].includes(name) || Object.keys(options).length > 0;
}

const systemPaths: readonly RegExp[] = [
  /^\/(etc|tmp|usr|var|var\/log)?\/?$|\.sock$/,
  /^\/(dev|lib|proc|run(?!\/media\/)|sys|var\/run|var\/lib\/docker(?!\/volumes\/.))(\/|$)/,
  /^\/etc\/(group|hostname|hosts|localtime|machine-id|passwd|resolv\.conf|ssl\/certs|timezone)\/?$/,
];

/** The host's own files are no service's data. */
export function isSystemPath(path: string): boolean {
  return systemPaths.some((it) => it.test(path));
}

/** Hosts clean these directories, so no task waits for what it has written there. Protection covers those that outlast a boot, except logs. */
export function isScratchPath(path: string, isProtected: boolean): boolean {
  if (isProtected && /^\/var\/(cache|tmp)\/[^/]/.test(path)) return false;
  return /^\/(tmp|var\/(cache|log|tmp))(\/|$)/.test(path);
}

export function isWritableBind({ readonly: isReadOnly, source, type }: Mount): boolean {
  return type === "BIND" && !isReadOnly && !isSystemPath(source);
}

/** Returns the names of the local volumes that a task writes to and that its replacement needs. */
export function localVolumesOf({ container }: Pick<TaskSpec, "container">): readonly string[] {
  if (container === undefined || container.mounts.length === 0) return [];
  return [...new Set(container.mounts.filter(isWrittenVolume).map(({ source }) => source))];
}

function isWrittenVolume(mount: Mount): boolean {
  return isLocalVolume(mount) && !mount.readonly && !perTaskTemplate.test(mount.source);
}

export function readOnlyVolumesOf({ container }: Pick<TaskSpec, "container">): readonly string[] {
  const mounts = (container?.mounts ?? []).filter(
    (mount) => mount.readonly && isLocalVolume(mount),
  );
  return mounts.map(({ source }) => source);
}

/** Whether the volume's actual name can differ for each task. */
export function isTemplated(name: string): boolean {
  return name.includes("{{");
}

function isLocalData(mount: Mount, isProtected: boolean): boolean {
  return isWritableBind(mount) ? !isScratchPath(mount.source, isProtected) : isWrittenVolume(mount);
}

export function writesLocalData(
  { container }: Pick<TaskSpec, "container">,
  isProtected = false,
): boolean {
  return container?.mounts.some((it) => isLocalData(it, isProtected)) === true;
}

/** Returns the mounts through which the service writes data on its host, without its scratch space. Protection adds its remote writes. */
export function listDataMounts(
  spec: Pick<ServiceSpec, "annotations" | "task">,
  isProtected = false,
): readonly Mount[] {
  const mounts = spec.task.container?.mounts;
  if (!mounts?.length) return [];
  const local = mounts.filter(
    (it) => isLocalData(it, isProtected) && roleOf(spec, it) !== "scratch",
  );
  return isProtected ? [...local, ...listRemoteWrites(spec, spec.task)] : local;
}

/** The service's own policy decides, then the protection of its data, its backup schedule, and the swarm's default. */
export function hasStickyVolumes(spec: ServiceSpec, cluster?: ClusterSpec): boolean {
  if (spec.replicated === undefined) return false;
  if (readLabel(spec.annotations.labels, stickyVolumesPolicy.label))
    return readPolicy(stickyVolumesPolicy, spec);
  if (!spec.task.container?.mounts.length) return false;
  const isProtected = readSetting(protectDataRow, spec, cluster);
  const mounts = listDataMounts(spec, isProtected);
  if (mounts.length === 0) return false;
  if (isProtected || isPolicySet(backupPolicy, spec)) return true;
  if (cluster === undefined) return false;
  return mounts.some(isLocalVolume) && readPolicy(defaultStickyVolumesPolicy, cluster);
}

/** Whether the leader tracks the node of each slot. */
export function isStateful(spec: ServiceSpec, cluster?: ClusterSpec): boolean {
  if (spec.replicated === undefined) return false;
  return localVolumesOf(spec.task).length > 0 || hasStickyVolumes(spec, cluster);
}

/** How long a task keeps its slot after its node has gone down. Infinity if only removing the node frees the slot. */
export function replaceAfterMs(spec: ServiceSpec, cluster?: ClusterSpec): number {
  if (spec.replicated === undefined) return 0;
  return hasStickyVolumes(spec, cluster)
    ? Number.POSITIVE_INFINITY
    : readPolicy(replaceAfterPolicy, spec);
}

/** Returns `volume a` or `volumes a, b`. The host paths stand in for a task without volumes. */
export function nameVolumes({ task }: { readonly task: TaskSpec }): string {
  const written = localVolumesOf(task);
  const names = written.length > 0 ? written : readOnlyVolumesOf(task);
  const paths = task.container?.mounts.filter(isWritableBind).map(({ source }) => source) ?? [];
  if (names.length === 0 && paths.length > 0) return nameSome(paths);
  const shown = names.map((name) => {
    const { target = "" } = task.container?.mounts.find(({ source }) => source === name) ?? {};
    return isAnonymousSource(name) ? `${splitMark(target)[1]} (anonymous)` : name;
  });
  return `${names.length === 1 ? "volume" : "volumes"} ${nameSome(shown)}`;
}

/** Whether the engine or the leader has named the volume, which the user therefore knows only by its path. */
export function isAnonymousSource(source: string): boolean {
  return /^$|^[0-9a-f]{64}$|^[\w-]+-anon\..*\.[0-9a-f]{8}$/.test(source);
}

/** Whether a single file with this path, on the host or in a container, is one that logrotate may truncate or rename. */
export function isLogPath(path: string): boolean {
  return /\.log$|^\/var\/log\//.test(path);
}

/** Whether a path in a container has configuration, logs or sockets, which a program needs in order to start. */
export function isSupportPath(path: string): boolean {
  return /^\/(docker-entrypoint-initdb\.d|etc|run|usr\/local\/etc|var\/(log|run))(\/|$)/.test(path);
}
