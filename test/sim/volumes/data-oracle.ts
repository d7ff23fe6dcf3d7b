// Judges what happens to the contents of volumes and directories. It imports nothing from the product, and knows only the
// values that were written, the hosts' power and membership, and the user's explicit choices.
import { isHostPath, isPromised } from "./task-mounts.ts";

/** The disks hold only the text of a copy's last write, which stands for that write and all that it follows. */
export interface Write {
  readonly text: string;
  readonly previous: Write | undefined;
  stream: string;
  /** False once a later write has followed it, or the user has given it up. */
  isLatest: boolean;
  isGivenUp: boolean;
  /** When it was written or chosen. Older snapshots do not know that. */
  changedAt: number;
  /** The tasks that were already on their nodes when this was imported, so that their start counts as earlier. */
  concurrentIds: readonly string[];
}

export interface OracleHost {
  readonly name: string;
  /** When the host was last down, drained or outside the swarm. Infinity while it is. */
  unavailableAt: number;
  /** False from a restore until the host has connected to the restored swarm. */
  isKnown: boolean;
  /** The tasks that were already on their nodes at that moment. */
  earlierIds: readonly string[];
  /** Returns the last write in a volume or at a path. */
  read(source: string): Write | undefined;
  write(source: string, text: string): void;
  /** The volumes, except staging volumes, and the paths that have been written to. */
  listSources(): readonly string[];
}

export interface Access {
  readonly who: string;
  readonly host: OracleHost;
  readonly source: string;
  readonly stream: string;
  readonly isSticky: boolean;
  readonly taskId?: string;
}

/** An archive's data has taken the place of `replaced`. */
export interface Arrival extends Pick<Access, "host" | "source" | "stream"> {
  readonly replaced: Write | undefined;
  readonly concurrentIds?: readonly string[];
}

export class DataViolation extends Error {
  readonly rule: string;

  constructor(rule: string, message: string) {
    super(`${rule}: ${message}`);
    this.rule = rule;
  }
}

/** All texts have the same length, so neither rsync nor a backup can tell two writes apart by their size. */
export const writePattern = /write-\d{6}/;
/** A task can start this long after it was scheduled. */
const schedulingMs = 90_000;

export class DataOracle {
  readonly #hosts: readonly OracleHost[];
  readonly #now: () => number;
  readonly #byText = new Map<string, Write>();
  /** Every write that must still be on some disk. */
  readonly #protected = new Set<Write>();
  /** The tasks whose writes count, because the user has not given up their copy. */
  readonly #writers = new Set<Access>();
  /** The number of choices that take effect when a task starts, by `HOST/STREAM`. */
  readonly #permits = new Map<string, number>();
  /** The slots whose next task may lack a stream's data, as `SLOT/STREAM`. */
  readonly #excused = new Set<string>();
  /** The copies from which a move has taken the data, as `HOST/VOLUME`. */
  readonly #movedAway = new Set<string>();
  /** The copies that the user has removed with their data, as `HOST/VOLUME`. */
  readonly #erased = new Set<string>();
  #restoredTo = Number.POSITIVE_INFINITY;
  /** The latest choice for each source. */
  readonly choices = new Map<string, { readonly host: OracleHost; readonly at: number }>();
  accessCount = 0;

  constructor(hosts: readonly OracleHost[], now: () => number) {
    this.#hosts = hosts;
    this.#now = now;
  }

  /** Returns the write that a file, an archive or a dump has. */
  find(text: string): Write | undefined {
    return this.#byText.get(writePattern.exec(text)?.[0] ?? "");
  }

  /** Rule: a task or an export sees the last write. */
  open(access: Access): void {
    const { host, source, stream, taskId = "" } = access;
    this.accessCount += 1;
    if (this.#permits.delete(`${host.name}/${stream}`)) this.choose(host, source, stream);
    this.#writers.add(access);
    const latest = this.latestOf(stream).filter((it) => !it.concurrentIds.includes(taskId));
    const seen = lastOf(host.read(source), stream);
    const isExcused = this.#excused.delete(`${access.who}/${stream}`);
    if (latest.length === 0 || seen?.isLatest) return;
    if (isPromised(source) && !isExcused) this.#checkExcused(access, latest, seen);
    // The task's data is now whatever it has found.
    else if (isHostPath(source)) this.choose(host, source, stream);
  }

  #checkExcused(access: Access, latest: readonly Write[], seen: Write | undefined): void {
    const { who, host, source, stream, isSticky, taskId = "" } = access;
    const hostsOf = (write: Write) =>
      this.#hosts.filter((other) => historyOf(other.read(source)).includes(write));
    const isAway = (other: OracleHost) => other.unavailableAt > this.#now() - schedulingMs;
    const mayLeave = !isSticky && !isHostPath(source);
    // Data that was imported beside a service's own does not take its place unless the user chooses it.
    const isSeparate = (write: Write) => write.previous === undefined;
    if (mayLeave && this.#erased.has(`${host.name}/${source}`) && latest.every(isSeparate)) return;
    if (mayLeave && latest.some((write) => hostsOf(write).some(isAway))) return;
    // Nothing can tell a restored swarm about a directory, which has no marker, or about data on a host that it has never
    // heard from, except the origin of a move.
    const isHidden = (write: Write) =>
      write.changedAt >= this.#restoredTo &&
      (isHostPath(source) ||
        hostsOf(write).some((it) => !it.isKnown || it.earlierIds.includes(taskId)));
    if (latest.some(isHidden) && !(seen && this.#movedAway.has(`${host.name}/${source}`))) {
      if (seen?.isGivenUp) this.#writers.delete(access);
      return;
    }
    const places = latest.flatMap(hostsOf).map(({ name }) => name);
    const what = seen === undefined ? "no data" : "outdated data";
    const message = `${who} sees ${what} in ${stream} on ${host.name}; the last write is on ${places.join(", ") || "no host under that name"}`;
    throw new DataViolation("last write", message);
  }

  write(access: Access): void {
    const { host, source, stream } = access;
    const previous = host.read(source);
    const followed = lastOf(previous, stream);
    if (followed !== undefined) followed.isLatest = false;
    const isLatest = this.#writers.has(access);
    const write = Object.assign(this.create(previous), { stream, isLatest, isGivenUp: !isLatest });
    this.#protected.add(write);
    host.write(source, write.text);
  }

  /** Returns a write that belongs to no stream yet, as in an archive that has not arrived. */
  create(previous?: Write): Write {
    const text = `write-${String(this.#byText.size + 1).padStart(6, "0")}`;
    const state = { isLatest: false, isGivenUp: false, changedAt: this.#now() };
    const write = { ...state, text, previous, stream: "", concurrentIds: [] };
    this.#byText.set(text, write);
    return write;
  }

  /** An import or a restore has filled a copy. Call `kept` afterward. */
  arrive({ host, source, stream, replaced, concurrentIds = [] }: Arrival): void {
    // Two stacks that write to one directory both lose their data.
    const lost = isHostPath(source) ? historyOf(replaced) : [lastOf(replaced, stream)];
    // The original of a move shares its last write with the copy, which this leaves alone.
    if (!this.#movedAway.has(`${host.name}/${source}`))
      for (const write of lost) if (write !== undefined) write.isLatest = false;
    const write = host.read(source);
    if (write === undefined) return;
    Object.assign(write, { stream, isLatest: true, changedAt: this.#now(), concurrentIds });
    this.#protected.add(write);
  }

  /** Rule: a node keeps the data that it replaces, in the volume that it names. */
  kept(host: OracleHost, source: string, replaced: Write | undefined, keptAs = ""): void {
    if (this.#movedAway.delete(`${host.name}/${source}`))
      this.#movedAway.add(`${host.name}/${keptAs}`);
    if (replaced !== undefined && (keptAs === "" || host.read(keptAs) !== replaced))
      throw new DataViolation(
        "previous data",
        `${host.name} has not kept ${source} in '${keptAs}'`,
      );
  }

  /** The user has chosen what the host has, even if that is nothing. */
  choose(host: OracleHost, source: string, stream: string): void {
    this.choices.set(source, { host, at: this.#now() });
    this.#movedAway.delete(`${host.name}/${source}`);
    for (const write of this.latestOf(stream))
      Object.assign(write, { isLatest: false, isGivenUp: true });
    for (const writer of this.#writers) {
      if (writer.stream === stream && writer.host !== host) this.#writers.delete(writer);
    }
    const chosen = lastOf(host.read(source), stream);
    if (chosen !== undefined)
      Object.assign(chosen, { isLatest: true, isGivenUp: false, changedAt: this.#now() });
  }

  permit(host: string, stream: string, isPermitted: boolean): void {
    const key = `${host}/${stream}`;
    const count = (this.#permits.get(key) ?? 0) + (isPermitted ? 1 : -1);
    if (count > 0) this.#permits.set(key, count);
    else this.#permits.delete(key);
  }

  excuse(who: string, stream: string): void {
    this.#excused.add(`${who}/${stream}`);
  }

  movedFrom(host: OracleHost, volume: string): void {
    this.#movedAway.add(`${host.name}/${volume}`);
  }

  restored(savedAt: number): void {
    this.#restoredTo = Math.min(this.#restoredTo, savedAt);
    for (const host of this.#hosts) host.isKnown = false;
  }

  /** Rule: only `--force` removes the only copy of any data. `last` is the last write that the volume had. */
  removed(host: OracleHost, volume: string, last: Write | undefined, isForced: boolean): void {
    const gone = `${host.name}/${volume}`;
    const isChosen = !this.#movedAway.delete(gone) && this.choices.get(volume)?.host === host;
    const remaining = this.#listStored((copy) => copy !== gone);
    for (const write of historyOf(last).filter((one) => !remaining.has(one))) {
      if (!isForced) throw new DataViolation("only copy", `a write to ${write.stream} is gone`);
      this.#protected.delete(write);
    }
    if (!isForced) return;
    if (last?.isLatest) this.#erased.add(gone);
    // What is left of the data may be an outdated or a discarded copy, which the user can no longer expect to be used.
    const isOld = (copy: string) =>
      this.#movedAway.has(copy) || (isChosen && copy.endsWith(`/${volume}`));
    const usable = this.#listStored((copy) => copy !== gone && !isOld(copy));
    for (const write of historyOf(last)) if (!usable.has(write)) write.isLatest = false;
  }

  /** The same rule, for whatever the nodes' own code has removed or overwritten. */
  checkStored(): void {
    const stored = this.#listStored(() => true);
    for (const write of this.#protected)
      if (!stored.has(write))
        throw new DataViolation("only copy", `${write.text} to ${write.stream} is on no disk`);
  }

  /** Returns one write for each version of the stream's data. */
  latestOf(stream: string): readonly Write[] {
    return this.listLatest().filter((write) => write.stream === stream);
  }

  listLatest(): readonly Write[] {
    return [...this.#protected].filter(({ isLatest }) => isLatest);
  }

  #listStored(counts: (copy: string) => boolean): ReadonlySet<Write> {
    return new Set(
      this.#hosts.flatMap((host) =>
        host
          .listSources()
          .filter((source) => counts(`${host.name}/${source}`))
          .flatMap((source) => historyOf(host.read(source))),
      ),
    );
  }
}

/** Returns the write and all that it follows, newest first. */
export function historyOf(last: Write | undefined): readonly Write[] {
  const writes: Write[] = [];
  for (let write = last; write !== undefined; write = write.previous) writes.push(write);
  return writes;
}

export function lastOf(last: Write | undefined, stream: string): Write | undefined {
  return historyOf(last).find((write) => write.stream === stream);
}
