// Finds a container's cgroup directories. The version is chosen per controller, because a hybrid host has both.

export interface CgroupMount {
  /** The cgroup that is mounted, which is not the root inside a container. */
  readonly root: string;
  readonly path: string;
  /** Contains the empty string for cgroup v2, as in `/proc/PID/cgroup`. */
  readonly controllers: readonly string[];
}

export interface CgroupDirectory {
  readonly path: string;
  readonly version: 1 | 2;
}

export interface ContainerCgroups {
  readonly cpu: CgroupDirectory;
  readonly memory: CgroupDirectory;
  readonly io: CgroupDirectory | undefined;
}

/** Parses `/proc/self/mountinfo`. Later mounts come first, because they can hide earlier ones. */
export function parseCgroupMounts(text: string): readonly CgroupMount[] {
  const lines = text.matchAll(/^(?:\S+ ){3}(\S+) (\S+) .* - (cgroup2?) \S+ (\S+)$/gm);
  return [...lines].reverse().map(([, root = "", path = "", type, options = ""]) => ({
    root: root.replace(/\/$/, ""),
    path,
    controllers: type === "cgroup2" ? [""] : options.split(","),
  }));
}

/**
 * `membership` is the content of `/proc/PID/cgroup`. Returns undefined if the cgroups are not visible, or are not the
 * container's: in another PID namespace, the PID belongs to an unrelated process.
 */
export function findContainerCgroups(
  containerId: string,
  membership: string,
  mounts: readonly CgroupMount[],
): ContainerCgroups | undefined {
  const groups = new Map<string, string>();
  for (const [, names = "", path = ""] of membership.matchAll(/^\d+:([^:\n]*):(.*)$/gm)) {
    for (const name of names.split(",")) groups.set(name, path);
  }
  const find = (v1Name: string): CgroupDirectory | undefined => {
    const name = groups.has(v1Name) ? v1Name : "";
    const segments = groups.get(name)?.split("/") ?? [];
    // A container that runs systemd moves its first process to a child cgroup.
    const depth = segments.findIndex((segment) => segment.includes(containerId));
    if (depth < 1 || segments.includes("..")) return undefined;
    const group = segments.slice(0, depth + 1).join("/");
    const mount = mounts.find(
      ({ controllers, root }) => controllers.includes(name) && group.startsWith(`${root}/`),
    );
    return (
      mount && { path: mount.path + group.slice(mount.root.length), version: name === "" ? 2 : 1 }
    );
  };
  const [cpu, memory] = [find("cpuacct"), find("memory")];
  return cpu && memory && { cpu, memory, io: find("blkio") };
}
