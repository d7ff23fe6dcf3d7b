// Judges what happens to the contents of local volumes. It imports nothing from the product, and knows only the values
// that were written, the hosts' power and membership, and the user's explicit choices.

/** A volume's contents: every value that was written to it, oldest first. */
export type Contents = Write[];

export interface Write {
  readonly id: number;
  /** The volume's name, with the slot if each replica has its own data. */
  readonly stream: string;
  /** False once a later write has followed it, or the user has given it up. */
  isLatest: boolean;
  isGivenUp: boolean;
  /** When it was written or chosen. Older snapshots do not know that. */
  changedAt: number;
  /** The tasks that were already on their nodes when this was imported, so that their start counts as earlier. */
  readonly concurrentIds: readonly string[];
}

export interface OracleHost {
  readonly name: string;
  readonly volumes: Map<string, Contents>;
  /** When the host was last down, drained or outside the swarm. Infinity while it is. */
  unavailableAt: number;
  /** False from a restore until the host has connected to the restored swarm. */
  isKnown: boolean;
  /** The tasks that were already on their nodes at that moment. */
  earlierIds: readonly string[];
}

export interface Access {
  readonly who: string;
  readonly host: OracleHost;
  readonly volume: string;
  readonly stream: string;
  readonly isSticky: boolean;
  readonly taskId?: string;
}

export class DataViolation extends Error {
  readonly rule: string;

  constructor(rule: string, message: string) {
    super(`${rule}: ${message}`);
    this.rule = rule;
  }
}

/** A task can start this long after it was scheduled. */
const schedulingMs = 90_000;

export class DataOracle {
  readonly #hosts: readonly OracleHost[];
  readonly #now: () => number;
  /** Every write that must still be on some disk. */
  readonly #protected = new Set<Write>();
  /** The tasks whose writes count, because the user has not given up their copy. */
  readonly #writers = new Set<Access>();
  /** Choices that take effect when a task starts, as `HOST/STREAM`. */
  readonly #permits = new Set<string>();
  /** The copies from which a move has taken the data. */
  readonly #movedAway = new WeakSet<Contents>();
  #restoredTo = Number.POSITIVE_INFINITY;
  #nextId = 1;
  accessCount = 0;

  constructor(hosts: readonly OracleHost[], now: () => number) {
    this.#hosts = hosts;
    this.#now = now;
  }

  /** Rule 1: a task or an export sees the last write. */
  open(access: Access): void {
    const { who, host, volume, stream, isSticky, taskId = "" } = access;
    this.accessCount += 1;
    if (this.#permits.delete(`${host.name}/${stream}`)) this.choose(host, volume, stream);
    this.#writers.add(access);
    const contents = host.volumes.get(volume) ?? [];
    const latest = this.latestOf(stream).filter((it) => !it.concurrentIds.includes(taskId));
    const seen = lastOf(contents, stream);
    if (latest.length === 0 || seen?.isLatest) return;
    const holdersOf = (write: Write) =>
      this.#hosts.filter(({ volumes }) => volumes.get(volume)?.includes(write));
    const isAway = (other: OracleHost) => other.unavailableAt > this.#now() - schedulingMs;
    if (!isSticky && latest.some((write) => holdersOf(write).some(isAway))) return;
    // Nothing can tell a restored swarm about data on a host that it has never heard from, except the origin of a move.
    const isHidden = (write: Write) =>
      write.changedAt >= this.#restoredTo &&
      holdersOf(write).some((it) => !it.isKnown || it.earlierIds.includes(taskId));
    if (latest.some(isHidden) && !(seen && this.#movedAway.has(contents))) {
      if (seen?.isGivenUp) this.#writers.delete(access);
      return;
    }
    const places = latest.flatMap(holdersOf).map(({ name }) => name);
    const what = seen === undefined ? "no data" : "outdated data";
    const message = `${who} sees ${what} in ${stream} on ${host.name}; the last write is on ${places.join(", ") || "no host under that name"}`;
    throw new DataViolation("last write", message);
  }

  write(access: Access): void {
    const contents = access.host.volumes.get(access.volume) ?? [];
    access.host.volumes.set(access.volume, contents);
    this.#append(contents, access.stream, this.#writers.has(access));
  }

  /** Returns the contents of an archive that replaces `old`. */
  import(stream: string, concurrentIds: readonly string[], old: Contents = []): Contents {
    const replaced = lastOf(old, stream);
    // The original of a move shares its last write with the copy, which this leaves alone.
    if (replaced !== undefined && !this.#movedAway.has(old)) replaced.isLatest = false;
    const contents: Contents = [];
    this.#append(contents, stream, true, concurrentIds);
    return contents;
  }

  /** The user has chosen what the host has, even if that is nothing. */
  choose(host: OracleHost, volume: string, stream: string): void {
    for (const write of this.latestOf(stream))
      Object.assign(write, { isLatest: false, isGivenUp: true });
    for (const writer of this.#writers) {
      if (writer.stream === stream && writer.host !== host) this.#writers.delete(writer);
    }
    const chosen = lastOf(host.volumes.get(volume) ?? [], stream);
    if (chosen !== undefined)
      Object.assign(chosen, { isLatest: true, isGivenUp: false, changedAt: this.#now() });
  }

  permit(host: string, stream: string, isPermitted: boolean): void {
    if (isPermitted) this.#permits.add(`${host}/${stream}`);
    else this.#permits.delete(`${host}/${stream}`);
  }

  moved(original: Contents): void {
    this.#movedAway.add(original);
  }

  restored(savedAt: number): void {
    this.#restoredTo = Math.min(this.#restoredTo, savedAt);
    for (const host of this.#hosts) host.isKnown = false;
  }

  /** Rule 2: only `--force` removes the only copy of any data. */
  removed(contents: Contents, isForced: boolean): void {
    const remaining = new Set(this.#hosts.flatMap(({ volumes }) => [...volumes.values()].flat()));
    for (const write of contents.filter((one) => !remaining.has(one))) {
      if (!isForced) throw new DataViolation("only copy", `a write to ${write.stream} is gone`);
      this.#protected.delete(write);
    }
    // What is left of the data may be an outdated copy, which the user can no longer expect to be used.
    if (isForced) for (const write of contents) if (!this.#isTail(write)) write.isLatest = false;
  }

  /** Returns one write for each version of the stream's data. */
  latestOf(stream: string): readonly Write[] {
    return [...this.#protected].filter((write) => write.stream === stream && write.isLatest);
  }

  #isTail(write: Write): boolean {
    return this.#hosts.some(({ volumes }) =>
      [...volumes.values()].some((it) => it.includes(write) && !this.#movedAway.has(it)),
    );
  }

  #append(
    contents: Contents,
    stream: string,
    isLatest: boolean,
    concurrentIds: readonly string[] = [],
  ): void {
    const previous = lastOf(contents, stream);
    if (previous !== undefined) previous.isLatest = false;
    const write = {
      id: this.#nextId++,
      stream,
      isLatest,
      isGivenUp: !isLatest,
      changedAt: this.#now(),
      concurrentIds,
    };
    contents.push(write);
    this.#protected.add(write);
  }
}

function lastOf(contents: Contents, stream: string): Write | undefined {
  return contents.findLast((write) => write.stream === stream);
}
