// Directories of a host that tasks mount. They belong to the user, so unlike volumes they carry no markers.

import type { DeepPartial, Mount, Node, ServiceSpec, Task } from "@swarmkit/proto/types";
import { hashId } from "../fnv.ts";
import { readLabel, resourceKinds } from "../labels.ts";
import { formatShellLine } from "../parse/shell-line.ts";
import { stickyVolumesPolicy } from "../policies/service-policies.ts";
import {
  defineRecordKind,
  escapeKey,
  type FieldCodec,
  type RecordKind,
} from "../records/record-kind.ts";
import { stackOf } from "../stack/labels.ts";
import { findCluster, findRecord, listRecords, type SwarmState } from "../swarm-state.ts";
import { hasStickyVolumes, isSystemPath, isTemplated } from "./local-volumes.ts";

export { declinesStickyVolumes } from "./protection.ts";

/** Identifies a host even after it has rejoined under a new node ID. */
export interface HostName {
  readonly nodeId: string;
  readonly hostname: string;
}

/** Where a stack's relative paths are, whichever checkout deploys it. Keyed by stack, and written by clients. */
export interface StackHome extends HostName {
  /** The meaning of `.`. */
  readonly directory: string;
  /** The meaning of `~`. */
  readonly userDirectory: string;
  /** The paths that bind a service to the node. Those of earlier deployments stay, for rollbacks, unless their data has left it. */
  readonly paths: readonly string[];
  /** The project's own paths, as opposed to the absolute paths of an adopted project. */
  readonly relativePaths: readonly string[];
  /** The paths from before the home moved, each with its current one. */
  readonly movedPaths: ReadonlyMap<string, string>;
  /** The local volumes that are used together with the paths, and must therefore be on the same node. */
  readonly volumes: readonly string[];
  /** The adopted services that clients reach at this host's own ports. */
  readonly services: readonly string[];
  /** The services that mount one of these, but may run on other nodes. */
  readonly exempt: readonly string[];
}

/** A path can contain a comma. */
const lines: FieldCodec<readonly string[]> = {
  parse: (text) => (text ? text.split("\n") : []),
  format: (items) => items.join("\n"),
};

const pairs: FieldCodec<ReadonlyMap<string, string>> = {
  parse: (text) =>
    new Map(
      lines
        .parse(text)
        .flatMap((it, at, all) => (at % 2 === 0 ? [[it, all[at + 1] ?? it] as const] : [])),
    ),
  format: (items) => lines.format([...items].flat()),
};

export const homeRecords: RecordKind<StackHome> = defineRecordKind<StackHome>(
  resourceKinds.stackHome,
  "The node and the directory of each stack's relative bind mounts",
  {
    nodeId: "",
    hostname: "",
    directory: "",
    userDirectory: "",
    paths: lines,
    relativePaths: lines,
    movedPaths: pairs,
    volumes: lines,
    services: [],
    exempt: [],
  },
);

/** Where a slot has last had a path. Written by the leader. */
export interface DirectoryRecord extends HostName {
  readonly path: string;
  readonly target: string;
  readonly service: string;
  readonly stack: string;
  readonly isWritable: boolean;
  /** Set once a backup has found that the path is a single file. */
  readonly isFile: boolean;
  /** Where the last backup has found its disk mounted. Empty for the root file system. */
  readonly mountPoint?: string;
  /** Where the node has found its disk or share mounted, until the directory has an identity. Empty for the root file system. */
  readonly emptyMountPoint?: string;
  /** Tells the directory from another one at its path. Empty until the node has seen files in it, or a protected single file. */
  readonly identity: string;
  /** The other directory in which the node has last seen files at the path. Empty once the original is back. */
  readonly foundIdentity?: string;
  /** Where the node has last found the path on a file server, as `//SERVER/PATH`. */
  readonly exportPath?: string;
  /** The host that has last reported the path on its own disk, with or without files. */
  readonly localOn: string;
  /** Set while the node reports that the directory has never had files. */
  readonly isUnused?: boolean;
  /** The hosts on whose own disks the slot has left files. */
  readonly formerHostnames: readonly string[];
  /** The host on which the slot has last left a share. It is a former host only while the slot is on a host's own disk. */
  readonly shareHostname?: string;
  /** The hosts that the slot has left while it had no files there. One that has some after all is a former host too. */
  readonly unusedOn?: readonly string[];
  /** Set from the discovery of such files until the user has decided which directory is the data. */
  readonly isDiverged?: boolean;
  /** The hosts that may have later files than the swarm's backup or snapshot knows of, until the slot's data is decided. */
  readonly rivalHostnames?: readonly string[];
  /** The hosts that are known to have had the slot in a lost history, as `HOSTNAME@END`. Each interrupts the slot only once. */
  readonly laterHosts?: readonly string[];
}

/** Begins the identity of a directory on a host's own disk. */
export const localIdentityPrefix = "local:";
/** Follows the host in the identity of a single file, which is that of its name and its directory, because editors replace files. */
export const fileIdentityPrefix = "file-";

export const directoryRecords: RecordKind<DirectoryRecord> = defineRecordKind<DirectoryRecord>(
  resourceKinds.directory,
  "The node on which each task has had its bind mounts",
  {
    nodeId: "",
    hostname: "",
    path: "",
    target: "",
    service: "",
    stack: "",
    isWritable: false,
    isFile: false,
    mountPoint: "",
    emptyMountPoint: "",
    identity: "",
    foundIdentity: "",
    exportPath: "",
    localOn: "",
    isUnused: false,
    formerHostnames: [],
    shareHostname: "",
    unusedOn: [],
    rivalHostnames: [],
    laterHosts: [],
    isDiverged: false,
  },
);

/** Returns the rivals to which the slot has moved after the state that the swarm was restored from. */
export function listLaterRivals(record: DirectoryRecord): readonly string[] {
  const { hostname, laterHosts = [], rivalHostnames = [] } = record;
  return rivalHostnames.filter(
    (rival) => rival !== hostname && laterHosts.some((it) => it.startsWith(`${rival}@`)),
  );
}

export function isOnOwnDisk(record: DirectoryRecord | undefined): boolean {
  return record?.identity.startsWith(localIdentityPrefix) === true;
}

/** Whether the record says where a writer's data is. A reader's does only if it has found files on that host's own disk. */
export function placesWriter(record: DirectoryRecord | undefined): boolean {
  return record?.isWritable === true || isOnOwnDisk(record);
}

export function isOnShare(record: DirectoryRecord | undefined): boolean {
  return record !== undefined && record.identity !== "" && !isOnOwnDisk(record);
}

/** Whether a node has the record's share at the path. A file system without a server's address may be local, as with FUSE. */
export function hasSameShare(
  record: DirectoryRecord | undefined,
  found: { readonly exportPath?: string | undefined } | undefined,
): boolean {
  return isOnShare(record) && !!found?.exportPath && found.exportPath === record?.exportPath;
}

/** Returns what a record remembers of the share that it leaves for another host, which may or may not have it too. */
export function leaveShare(record: DirectoryRecord): Pick<DirectoryRecord, "shareHostname"> {
  const isLeft = record.isWritable && isOnShare(record);
  return { shareHostname: isLeft ? record.hostname : (record.shareHostname ?? "") };
}

/** Makes a record accept whichever directory its node reports next. */
export const unknownDirectory = {
  mountPoint: "",
  emptyMountPoint: "",
  identity: "",
  foundIdentity: "",
  isUnused: false,
  isDiverged: false,
} as const;

/** Whether a path has fallen back to the file system below its mount point. `found` is undefined if the node has not said. */
export function isBelowMount(found: string | undefined, expected = ""): boolean {
  return expected !== "" && found !== undefined && found !== expected && isWithin(expected, found);
}

/** Compares two identities from one host, which may have been renamed in between. */
export function isSameDirectory(one: string, other: string): boolean {
  return withoutHost(one) === withoutHost(other);
}

export function withoutHost(identity: string): string {
  return identity.replace(/^(local|fuse):[^:]*:/, "");
}

/** Whether the node has another directory at the path than the one to which the slot has written. */
export function isOtherDirectory(
  record: DirectoryRecord,
  found: string | undefined = record.foundIdentity,
): boolean {
  const { identity, isWritable } = record;
  return isWritable && identity !== "" && !!found && isReplacement(found, identity);
}

export function isOfFile(identity: string): boolean {
  return withoutHost(identity).startsWith(fileIdentityPrefix);
}

/** A file in the place of a local directory is no stand-in for it, and earlier releases have kept that directory's identity. */
export function isReplacement(found: string, expected: string): boolean {
  if (isOfFile(found) && !isOfFile(expected) && expected.startsWith(localIdentityPrefix))
    return false;
  // A link that comes to name another file of the same directory, as for a renewed certificate, is like an edit.
  const toPlace = (identity: string): string =>
    withoutHost(identity).replace(/^file-[^:]*/, fileIdentityPrefix);
  return toPlace(expected) !== toPlace(found);
}

/** Whether the found directory was created before the recorded one, so that it cannot be a copy of it. */
export function isEarlierDirectory(record: DirectoryRecord, found: string): boolean {
  const bornAt = (identity: string): number => Number(/:\d+:(\d+)$/.exec(identity)?.[1]);
  return isOtherDirectory(record, found) && bornAt(found) < bornAt(record.identity);
}

export function explainOtherDirectory({
  foundIdentity,
  hostname,
  identity,
  isFile,
  path,
}: Pick<DirectoryRecord, "hostname" | "identity" | "isFile" | "path"> & {
  readonly foundIdentity?: string;
}): {
  readonly why: string;
  readonly remedy: string;
} {
  const choose = formatShellLine(["swarmctl", "volume", "choose", path, "--node", hostname]);
  if (isFile || isOfFile(identity))
    return {
      why: `${path} on ${hostname} is not the file that has had the data`,
      remedy: `if it is a configuration file, mount it with :ro; otherwise mount its disk or move the original directory back, and restart the service if it is running; if the new file has the right data, accept it with '${choose}'`,
    };
  const why = `${path} on ${hostname} is not the directory that has had the files`;
  const isLocal = (it: string): boolean => it.startsWith(localIdentityPrefix);
  if (foundIdentity && isLocal(identity) && !isLocal(foundIdentity))
    return {
      why,
      remedy: `a share has been mounted over it, so unmount that to see the files below; if the share has the right files, accept it with '${choose}' before you restart the service`,
    };
  return {
    why,
    remedy: `mount its disk or move the original back, and restart the service if it is running; if the new directory has the right files, accept it with '${choose}'`,
  };
}

/** Returns the record once the user has confirmed that the nodes' copies are not outdated. */
export function withConfirmedCopies(
  record: DirectoryRecord,
  nodes: readonly Node[],
): DirectoryRecord {
  const hosts = nodes.map((it) => toHostName(it).hostname);
  return { ...record, formerHostnames: record.formerHostnames.filter((it) => !hosts.includes(it)) };
}

export function isDataPath(path: string): boolean {
  return path.startsWith("/") && !isSystemPath(path) && !isTemplated(path);
}

/** Returns the source of a bind mount, or the device of a volume with `o: bind`. Empty for any other mount. */
export function hostPathOf({ source, type, volumeOptions }: Mount): string {
  if (type === "BIND") return source;
  const { device = "", o = "" } = volumeOptions?.driverConfig?.options ?? {};
  return o.split(",").includes("bind") ? device : "";
}

export function listWrittenPaths({ container }: ServiceSpec["task"]): readonly string[] {
  return (container?.mounts ?? [])
    .filter((it) => it.type === "BIND" && !it.readonly)
    .map(({ source }) => source)
    .filter(isDataPath);
}

export function isWithin(path: string, directory: string): boolean {
  return `${path}/`.startsWith(directory.replace(/\/?$/, "/"));
}

export function pathsOverlap(one: string, other: string): boolean {
  return isWithin(one, other) || isWithin(other, one);
}

/** The outermost comes first, and the root directory is not among them. */
export function listParents(path: string): readonly string[] {
  const segments = path.split("/");
  return segments.map((_, count) => segments.slice(0, count).join("/")).filter(Boolean);
}

/** Whether a mount of `source` uses the path. Monitoring agents mount the system's directories, or only read a parent. */
export function reachesPath(
  source: string,
  isWritable: boolean,
  path: string | undefined,
): boolean {
  if (path === undefined) return false;
  return isWithin(source, path) || (isWritable && isDataPath(source) && isWithin(path, source));
}

export function usesHome(
  home: Pick<StackHome, "paths" | "volumes">,
  mounts: readonly Mount[],
): boolean {
  return mounts.some(
    (it) => home.paths.includes(hostPathOf(it)) || home.volumes.includes(it.source),
  );
}

export function findHome(state: SwarmState, stack: string | undefined): StackHome | undefined {
  return stack ? findRecord(state, homeRecords, stack) : undefined;
}

export function containsHome(state: SwarmState, path: string): boolean {
  const homes = [...listRecords(state, homeRecords).values()];
  return homes.some(({ directory }) => directory !== "" && isWithin(directory, path));
}

/** Returns the home of the service's stack, if the service must run there. */
export function findHomeOf(
  state: SwarmState,
  spec: Pick<ServiceSpec, "annotations" | "task">,
): StackHome | undefined {
  const mounts = spec.task.container?.mounts ?? [];
  const home = findHome(state, stackOf({ spec }));
  const { name } = spec.annotations;
  if (home === undefined || home.exempt.includes(name)) return undefined;
  return home.services.includes(name) || usesHome(home, mounts) ? home : undefined;
}

export function replicasPerNodeMax({ endpoint, task }: DeepPartial<ServiceSpec>): number {
  const hasHostPort = endpoint?.ports?.some((it) => it.publishMode === "HOST" && it.publishedPort);
  return hasHostPort ? 1 : task?.placement?.maxReplicas || Number.POSITIVE_INFINITY;
}

export function fitsOnOneNode(spec: DeepPartial<ServiceSpec>): boolean {
  if (spec.global || spec.globalJob) return false;
  return (spec.replicated?.replicas ?? 1) <= replicasPerNodeMax(spec);
}

/** Whether replicas have separate copies of a path, nothing keeps each with its own, and the user has not accepted that. */
export function maySwitchCopies(state: SwarmState, spec: ServiceSpec): boolean {
  const { labels, name } = spec.annotations;
  if (
    !spec.replicated?.replicas ||
    hasStickyVolumes(spec, findCluster(state)?.spec) ||
    findHomeOf(state, spec)
  )
    return false;
  if (readLabel(labels, stickyVolumesPolicy.label)) return false;
  const home = findHome(state, stackOf({ spec }));
  return listWrittenPaths(spec.task).some((path) => {
    const records = listRecords(state, directoryRecords, `${escapeKey(path)}:${name}.`);
    const hosts = [...records.values()].filter(isOnOwnDisk).map(({ nodeId }) => nodeId);
    return new Set(hosts).size > 1 && !home?.relativePaths.includes(path);
  });
}

export function toHostName({ description, id }: Node): HostName {
  return { nodeId: id, hostname: description?.hostname || id };
}

/** A namesake counts only once the node has been removed, because two hosts can have one name. */
export function findHost(nodes: readonly Node[], { hostname, nodeId }: HostName): Node | undefined {
  return (
    nodes.find(({ id }) => id === nodeId) ??
    nodes.find((it) => it.description?.hostname === hostname)
  );
}

/** Returns the bind mount for whose missing or empty source the node has rejected the task. */
export function findMissingBind({ spec, status }: Task): Mount | undefined {
  const [, path] =
    /bind source path (?:does not exist|is empty|is not)[^:]*: (.*)/.exec(status.err) ?? [];
  return spec.container?.mounts
    .filter(({ source, type }) => type === "BIND" && path?.startsWith(source.replace(/\/$/, "")))
    .sort((left, right) => right.source.length - left.source.length)[0];
}

/** Names a volume that has a copy of the path's files. A volume's own name is returned unchanged. */
export function toVolumeName(source: string): string {
  return source.startsWith("/") ? `bind${source.replace(/[^a-zA-Z0-9.]/g, "-")}` : source;
}

/** Like `toVolumeName`, but no two of `sources` get the same name. */
export function toDistinctName(source: string, sources: readonly string[]): string {
  const name = toVolumeName(source);
  const collides =
    name !== source && sources.some((it) => it !== source && toVolumeName(it) === name);
  return collides ? `${name}-${hashId(toRequestName(source)).toString(36)}` : name;
}

const directoryPrefix = "swarmkit.path.";

/**
 * Returns the name under which a node's volume requests reach a path. It has no underscore, so it can never be the name
 * of a deployer's volume. A volume's own name is returned unchanged.
 */
export function toRequestName(path: string): string {
  if (!path.startsWith("/")) return path;
  const escaped = path.replace(/[^a-zA-Z0-9/]/g, (it) => `-${it.charCodeAt(0).toString(36)}-`);
  return directoryPrefix + escaped.replaceAll("/", ".");
}

/** Returns undefined for the name of a volume, including a directory's staging volume. */
export function readRequestName(name: string): string | undefined {
  if (!name.startsWith(directoryPrefix)) return undefined;
  const path = name
    .slice(directoryPrefix.length)
    .replaceAll(".", "/")
    .replace(/-(\w+)-/g, (_, code) => String.fromCharCode(Number.parseInt(code, 36)));
  return toRequestName(path) === name ? path : undefined;
}

/** The name of a single file in its archive and in its staging volume. */
export const fileEntry = ".swarmkit-file";

/** These only keep a directory in version control. */
export const placeholders: readonly string[] = [".DS_Store", ".gitignore", ".gitkeep", ".keep"];
