// What the simulated users expect of their mounts. A stream is one history of writes, wherever its data is.
import type { Task } from "../../../packages/proto/gen/types.ts";

/** Each replica has its own data in a volume or directory whose name ends with this. All others have one history. */
export const perNodeVolume = "shard";
/** Every host has the same network file system here. */
export const sharePath = "/mnt/share";
/** Compose files are in one of these, so the paths below them are relative mounts. */
export const projectDirs = { local: "/srv/shop", shared: `${sharePath}/shop` } as const;

type MountUser = Pick<Task, "serviceAnnotations" | "slot" | "spec">;

export interface TaskMount {
  /** A volume's name, or a path of the host. */
  readonly source: string;
  readonly stream: string;
  readonly isWritable: boolean;
}

/** Omits the anonymous volumes, which the manual does not protect. */
export function mountsOf(task: MountUser): readonly TaskMount[] {
  const named = (task.spec.container?.mounts ?? []).filter(({ source }) => source !== "");
  return named.map((mount) => {
    const source = mount.source.replace("{{.Task.Slot}}", String(task.slot));
    return { source, stream: streamOf(source, task), isWritable: !mount.readonly };
  });
}

/** All users of a volume's name mean the same data, but each stack means its own data by a path. */
export function streamOf(
  source: string,
  { serviceAnnotations, slot }: Omit<MountUser, "spec">,
): string {
  const owner = serviceAnnotations.labels["com.docker.stack.namespace"] ?? serviceAnnotations.name;
  const name = isHostPath(source) ? `${owner}:${source}` : source;
  return isPerSlot(source) ? `${name}.${slot}` : name;
}

/** The restored copy of a service has volumes in place of a share, so each replica has its own. */
export function isPerSlot(source: string): boolean {
  return (
    source.endsWith(perNodeVolume) || source.includes(`_bind${sharePath.replaceAll("/", "-")}`)
  );
}

export function isHostPath(source: string): boolean {
  return source.startsWith("/");
}

export function isStaging(source: string): boolean {
  return source.includes(".incoming-");
}

/** Whether the manual promises that a task finds its last write there. It does not for an absolute path. */
export function isPromised(source: string): boolean {
  return !isHostPath(source) || Object.values(projectDirs).some((dir) => isBelow(source, dir));
}

/** Names the files that a source leads to on a host. Equal names mean the same files. */
export function placeOf(hostname: string, source: string): string {
  return `${isBelow(source, sharePath) ? "share" : hostname}:${source}`;
}

/** Also true for the same path. */
export function isBelow(path: string, parent: string): boolean {
  return `${path}/`.startsWith(`${parent}/`);
}
