// What the oracle knows of containers and their files.

export interface Disks {
  readonly hosts: readonly string[];
  /** Returns the writes in a volume, or at or below a path. */
  read(host: string, source: string): readonly string[];
  /** Adds a new write, and returns it. */
  write(host: string, source: string): string;
  /** Equal names mean the same files. */
  placeOf(host: string, source: string): string;
  listStored(): ReadonlySet<string>;
}

export interface Mounted {
  /** The path in the container. */
  readonly path: string;
  /** The volume or host path as the user has named it, or "" for an anonymous volume. */
  readonly source: string;
  /** Where the container's files are. It follows a directory that is renamed. */
  location: string;
  readonly isWritable: boolean;
  /** Whether it is the directory that a relative path in the Compose file names, which chooses the host too. */
  readonly isInCheckout: boolean;
  /** Whether a constraint has sent another writer of it to this host, even if that one has yet to start. */
  readonly hasPinnedWriter: boolean;
}

export interface Container {
  readonly service: string;
  /** Differs once the service has been removed and created again. */
  readonly serviceId: string;
  readonly replica: string;
  readonly host: string;
  /** Whether the user has chosen the host with a constraint, or with global mode. */
  readonly isPinned: boolean;
  readonly isGlobal: boolean;
  readonly mounts: readonly Mounted[];
}

/** What a replica has last seen at one of its paths. */
export interface Sight extends Omit<Container, "mounts">, Readonly<Mounted> {
  readonly writes: readonly string[];
  /** Where global tasks have written to the source while the replica has had it. */
  readonly globalHosts: readonly string[];
}

export function keyOf({ replica, path }: Pick<Sight, "path" | "replica">): string {
  return `${replica}:${path}`;
}

export function describe({ host, source }: Sight): string {
  return `${source || "an anonymous volume"} on ${host}`;
}
