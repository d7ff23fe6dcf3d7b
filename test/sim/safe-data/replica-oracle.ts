// Judges what replicas see. It imports nothing from the product, and knows only the files that each replica has written or
// read at each container path, and what the user has consented to. Each write is a file with a name of its own.
import { type Container, type Disks, describe, keyOf, type Mounted, type Sight } from "./sights.ts";
import { isBelow, overlaps } from "./sources.ts";
import { Violation } from "./violation.ts";

/** Something that is a violation unless the user has consented. */
interface Doubt {
  readonly rule: "sight" | "same data" | "one writer";
  /** Any of these consents suffices. */
  readonly keys: readonly string[];
  readonly message: string;
  readonly displaced?: Sight;
  /** Whether the path has another mount now, or none. */
  readonly isRemounted?: boolean;
}

export type RoleOf = (service: string, path: string) => string | undefined;

export const slotsMax = 3;

export class ReplicaOracle {
  /** The writes that replicas have lost with consent, oldest first. */
  readonly displaced: Sight[] = [];
  readonly #disks: Disks;
  readonly #roleOf: RoleOf;
  readonly #stillWrites: (sight: Sight) => boolean;
  readonly #isScratchVolume: (source: string) => boolean;
  readonly #running = new Set<Container>();
  /** By `REPLICA:PATH`. */
  readonly #sights = new Map<string, Sight>();
  /** The last container of each replica. */
  readonly #latest = new Map<string, Container>();
  /** `REPLICA:PATH` may lose its data, and `SERVICE`, `SERVICE/PATH` or `SERVICE SOURCE` may have further writers. */
  readonly #consents = new Set<string>();
  /** The writes that must stay on some disk. */
  readonly #kept = new Set<string>();
  /** `SLOT HOST SOURCE` for each copy that a replica has mounted. */
  readonly #visited = new Set<string>();
  /** `REPLICA:PATH` for each reader of a directory that may join a writer on another host. */
  readonly #followers = new Set<string>();
  /** `REPLICA:PATH` for each mount that has ever been marked as scratch. */
  readonly #formerScratch = new Set<string>();
  /** By write, the mark of the mount through which it was made. */
  readonly #writeRoles = new Map<string, string | undefined>();
  readonly #doubts: Doubt[] = [];
  /** The writes that were made while the last change was under way. */
  #concurrent: readonly string[] = [];
  /** The sources of which replicas had separate copies at the switch. */
  readonly #separate = new Set<string>();
  readonly #rejoined = new Set<string>();
  readonly #unreported = new Set<string>();
  /** `HOST PATH` for each directory that has been renamed. */
  readonly #renamed = new Set<string>();
  #isProtecting = false;

  constructor(
    disks: Disks,
    roleOf: RoleOf,
    stillWrites: (sight: Sight) => boolean,
    isScratchVolume: (source: string) => boolean,
  ) {
    this.#isScratchVolume = isScratchVolume;
    this.#stillWrites = stillWrites;
    this.#disks = disks;
    this.#roleOf = roleOf;
  }

  get sights(): readonly Sight[] {
    return [...this.#sights.values()];
  }

  get isProtecting(): boolean {
    return this.#isProtecting;
  }

  isRunning(replica: string): boolean {
    const latest = this.#latest.get(replica);
    return latest !== undefined && this.#running.has(latest);
  }

  /** The rules apply from now on, to the data that the running replicas have, and with the writers that it has. */
  protect(): void {
    if (this.#isProtecting) return;
    for (const [key, { replica }] of this.#sights)
      if (!this.isRunning(replica)) this.#sights.delete(key);
    this.#isProtecting = true;
    for (const { service, source } of this.sights)
      if (this.#hasSeparateCopies(service)) this.#separate.add(source);
    this.settleWriters();
  }

  start(container: Container): void {
    const { replica, serviceId } = container;
    const previous = this.#latest.get(replica);
    const isFirst = previous?.serviceId !== serviceId;
    this.#latest.set(replica, container);
    for (const [key, sight] of this.#sights) {
      if (sight.replica !== replica) continue;
      const mount = container.mounts.find(({ path }) => path === sight.path);
      // A new service that reads a removed global one's volume continues none of its tasks.
      const isOther = sight.isGlobal && !container.isGlobal && sight.serviceId !== serviceId;
      if (mount?.source === sight.source && !(isOther && !mount.isWritable)) continue;
      // The user is free to choose the mounts of a new service, and the read-only ones of any.
      const isFree = sight.serviceId !== serviceId || !sight.isWritable;
      if (!isFree && mount !== undefined) continue;
      if (!isFree) this.#compare(sight, undefined);
      this.#sights.delete(key);
    }
    for (const mount of this.#listData(container)) {
      const isKnown =
        this.#sights.get(keyOf({ replica, ...mount }))?.source === mount.source ||
        (previous?.host === container.host &&
          previous.mounts.some((it) => it.source === mount.source));
      if (!isKnown) this.#checkJoined(container, mount, isFirst);
      this.#checkWriters(container, mount);
    }
    for (const { source } of container.mounts)
      this.#visited.add(`${replica.slice(-1)} ${container.host} ${source}`);
    this.#running.add(container);
    this.#look(container);
  }

  /** Rule: a hook has the files that its service's first replica has in the same mount, or its global task on that host. */
  checkHook(service: string, host: string, mounts: readonly Mounted[]): void {
    // An update may have stopped that host's task, and has yet to start the next one.
    const stopped = this.#latest.get(`${service}.1`)?.isGlobal ? this.#latest.values() : [];
    const { replica = `${service}.1` } =
      [...this.#running, ...stopped].find(
        (it) => it.service === service && it.isGlobal && it.host === host,
      ) ?? {};
    for (const mount of mounts) {
      const before = this.#sights.get(keyOf({ replica, ...mount }));
      const writes = this.#disks.read(host, mount.location);
      if (before?.source === mount.source && before.isWritable && this.isRunning(before.replica))
        this.#compare(before, { ...before, host, writes });
    }
  }

  stop(container: Container): void {
    this.#running.delete(container);
  }

  /** Lets the container write to the paths that `wants` selects. */
  write(container: Container, wants: (path: string) => boolean): void {
    const { host, mounts, service } = container;
    for (const { isWritable, location, path } of mounts)
      if (isWritable && wants(path))
        this.#writeRoles.set(this.#disks.write(host, location), this.#roleOf(service, path));
    this.#look(container);
  }

  /** The host has renamed a directory, which the running containers keep. */
  renamed(host: string, from: string, to: string): void {
    this.#renamed.add(`${host} ${from}`);
    for (const container of this.#running)
      for (const mount of container.host === host ? container.mounts : [])
        if (isBelow(mount.location, from)) mount.location = to + mount.location.slice(from.length);
  }

  /** Nobody can ask about a mount that gets its first files after a change has begun. They must still become an old copy. */
  async during(change: () => unknown): Promise<void> {
    const before = this.#disks.listStored();
    await change();
    this.#concurrent = [...this.#disks.listStored()].filter((it) => !before.has(it));
  }

  /** Nobody learns of a mount's first files if their host fails at once. They must still become an old copy. */
  cutOff(writes: readonly string[]): void {
    for (const write of writes) this.#unreported.add(write);
  }

  noteRejoin(host: string): void {
    this.#rejoined.add(host);
  }

  /** Without a path, for all of the service's mounts. */
  acceptWriters(service: string, path = ""): void {
    this.#consents.add(service + path);
  }

  acceptLoss(service: string, path: string, firstSlot: number): void {
    for (let slot = firstSlot; slot <= slotsMax; slot += 1)
      this.#consents.add(keyOf({ replica: `${service}.${slot}`, path }));
  }

  /** The user has asked to replace or leave the selected data, which concerns all of its users. */
  giveUp(selects: (sight: Sight) => boolean): void {
    const chosen = this.sights.filter(selects);
    for (const sight of this.sights)
      if (chosen.some((it) => it === sight || overlaps(it.source, sight.source)))
        this.#consents.add(keyOf(sight));
  }

  /** The user continues without files that something other than the swarm's placement has taken from the path. */
  forget(path: string): void {
    for (const [key, { source }] of this.#sights) if (source === path) this.#sights.delete(key);
  }

  /** The user has moved a replica without its data. The readers of its directories follow it only when they start again. */
  moveWithoutData(replica: string): void {
    this.giveUp((it) => it.replica === replica);
    const own = this.sights.filter((it) => it.replica === replica && it.isWritable);
    for (const sight of this.sights.filter((it) => !it.isWritable && it.source.startsWith("/")))
      if (own.some((it) => overlaps(it.source, sight.source))) this.#followers.add(keyOf(sight));
  }

  /** A replica that the user has removed or scaled away returns as a new reader of its directories, and so joins their writers. */
  keepOnly(replicas: ReadonlySet<string>): void {
    for (const sight of this.sights.filter((it) => !it.isWritable && it.source.startsWith("/")))
      if (!replicas.has(sight.replica)) this.#followers.add(keyOf(sight));
  }

  /** The user has replaced the files of a volume with one write, which its users must see from now on. */
  replace(source: string, write: string, isMounted: (sight: Sight) => boolean): void {
    for (const [key, sight] of this.#sights) {
      if (sight.source !== source) continue;
      if (sight.isWritable && this.#isProtecting) this.displaced.push(sight);
      if (isMounted(sight)) this.#sights.set(key, { ...sight, writes: [write] });
    }
  }

  /** A consent is for one change. It ends when the replica runs as its service now specifies. */
  settle(replica: string): void {
    for (const key of this.#consents) if (key.startsWith(`${replica}:`)) this.#consents.delete(key);
  }

  /** Once all replicas have settled, only the further writers that exist remain accepted, and those of removed services. */
  settleWriters(): void {
    const services = new Set([...this.#running].map(({ service }) => service));
    const isRemoved = (key: string) => key.includes(" ") && !services.has(key.split(" ")[0] ?? "");
    const awaited = this.#listAwaitedWriters();
    for (const key of this.#consents)
      if (!/^\S+\.\d+:/.test(key) && !isRemoved(key)) this.#consents.delete(key);
    for (const key of awaited) this.#consents.add(key);
    for (const container of this.#running)
      for (const mount of container.mounts)
        if (this.#listOtherWriters(container, mount).length > 0)
          this.#consents.add(this.#writerKey(container, mount));
  }

  /** A writer that the user has accepted beside another one keeps that consent while they are on separate hosts. */
  #listAwaitedWriters(): readonly string[] {
    const writers = this.sights.filter((it) => it.isWritable && this.isRunning(it.replica));
    const isAwaited = (own: Sight, other: Sight) =>
      other.service !== own.service && overlaps(other.source, own.source);
    return writers
      .filter((own) => writers.some((other) => isAwaited(own, other)))
      .map(({ service, source }) => `${service} ${source}`)
      .filter((key) => this.#consents.has(key));
  }

  /** The user has mounted displaced data at its path again, and marked it, even if no replica has started on it since. */
  releaseScratch(isMounted: (sight: Sight) => boolean): void {
    for (const sight of this.displaced)
      if (isMounted(sight) && this.#roleOf(sight.service, sight.path) === "scratch")
        for (const write of sight.writes) this.#kept.delete(write);
  }

  /** Call it after each step, since the user's answer is known only when the command has ended. */
  judge(): void {
    for (const container of this.#running) this.#look(container);
    // A deployment can start the new writer before it has stored the other one's mark.
    for (const container of this.#running)
      for (const mount of container.mounts)
        if (this.#listOtherWriters(container, mount).length > 0)
          this.#acceptMarked(container, mount);
    for (const sight of this.sights)
      if (this.#roleOf(sight.service, sight.path) === "scratch") {
        this.#consents.add(`${keyOf(sight)} scratch`);
        for (const write of sight.writes) this.#kept.delete(write);
      }
    const doubts = this.#doubts.splice(0);
    const open = doubts.filter(
      (it) => !it.keys.some((key) => this.#consents.has(key)) && !this.#isUnforeseen(it),
    );
    for (const doubt of doubts)
      if (doubt.displaced && !open.includes(doubt)) this.displaced.push(doubt.displaced);
    const stored = this.#disks.listStored();
    const gone = [...this.#kept].filter((write) => !stored.has(write));
    for (const write of gone) this.#kept.delete(write);
    if (open[0] !== undefined)
      throw new Violation(open[0].rule, open.map(({ message }) => message).join("; "));
    if (gone.length > 0) throw new Violation("kept", `${gone.join(", ")} is on no disk`);
  }

  hasVisited(host: string, source: string, slot = ""): boolean {
    return [...this.#visited].some((it) => it.endsWith(`${slot} ${host} ${source}`));
  }

  isKept(write: string): boolean {
    return this.#kept.has(write);
  }

  wasScratch(sight: Sight): boolean {
    return this.#formerScratch.has(keyOf(sight));
  }

  #isUnforeseen({ displaced, isRemounted }: Doubt): boolean {
    const isUnknown = (write: string) =>
      this.#unreported.has(write) || (isRemounted === true && this.#concurrent.includes(write));
    return displaced?.writes.every(isUnknown) === true;
  }

  #listData({ mounts, service }: Container): readonly Mounted[] {
    return mounts.filter(({ path }) => this.#roleOf(service, path) !== "scratch");
  }

  /** Rule: a replica sees whatever it has seen before. */
  #look(container: Container): void {
    if (this.#latest.get(container.replica) !== container) return;
    const { mounts, ...owner } = container;
    for (const mount of mounts) {
      const writes = this.#disks.read(owner.host, mount.location);
      const before = this.#sights.get(keyOf({ ...owner, ...mount }));
      const writingHosts = this.sights
        .filter((it) => it.isGlobal && it.isWritable && it.source === mount.source)
        .map(({ host }) => host);
      const knownHosts = before?.source === mount.source ? before.globalHosts : [];
      const globalHosts = [...new Set([...writingHosts, ...knownHosts])];
      const sight = { ...owner, ...mount, writes, globalHosts };
      // The user may replace files that no replica writes to, as with a site's build, and any host's will do. A constraint chooses a reader's.
      const isInput =
        before &&
        (before.host === owner.host
          ? !this.#isWritten(before, owner.host)
          : !before.isWritable &&
            mount.source.startsWith("/") &&
            (owner.isPinned || (writes.length > 0 && !this.#isWritten(before))));
      if (before !== undefined && !isInput && !this.#follows(before, sight))
        this.#compare(before, sight);
      if (this.#roleOf(owner.service, mount.path) === "scratch") {
        this.#sights.delete(keyOf(sight));
        this.#consents.add(`${keyOf(sight)} scratch`);
        this.#formerScratch.add(keyOf(sight));
        for (const write of writes) this.#kept.delete(write);
        continue;
      }
      this.#sights.set(keyOf(sight), sight);
      if (this.#isProtecting && mount.isWritable) for (const write of writes) this.#kept.add(write);
    }
  }

  /** Uses up the reader's consent. */
  #follows(before: Sight, after: Sight): boolean {
    if (before.host === after.host || before.isWritable) return false;
    // Each node has separate data in a global writer's volume, so its reader may fail over.
    const hosts = [...before.globalHosts, ...after.globalHosts];
    if (!before.source.startsWith("/") && [before, after].every((it) => hosts.includes(it.host)))
      return true;
    // Any of the copies that a service's replicas have had apart will do for a reader whose host has left.
    if (this.#separate.has(before.source) && this.#rejoined.has(before.host)) return true;
    return (
      this.#followers.delete(keyOf(before)) &&
      this.sights.some(
        (it) => it.isWritable && it.host === after.host && overlaps(it.source, after.source),
      )
    );
  }

  /** With a host, only the writers of its copy count. */
  #isWritten({ isWritable, source }: Mounted, host?: string): boolean {
    const placeOn = (it: string) => this.#disks.placeOf(it, source);
    const writers = this.sights
      .filter((it) => it.isWritable && this.#stillWrites(it))
      .filter((it) => placeOn(it.host) === placeOn(host ?? it.host));
    // A writer around a directory may replace it, as with a site's build, and nobody can tell who has renamed it.
    const matches = this.#renamed.has(`${host} ${source}`) ? isBelow : overlaps;
    return isWritable || writers.some((it) => matches(it.source, source));
  }

  #compare(before: Sight, after: Sight | undefined): void {
    // A reader has no claim to files that are disposable to all of their writers.
    if (!before.isWritable && this.#isScratchVolume(before.source)) return;
    const isDisposable = (it: string) =>
      !before.isWritable && this.#writeRoles.get(it) === "scratch" && !this.#kept.has(it);
    const lost = before.writes.filter((it) => !after?.writes.includes(it) && !isDisposable(it));
    if (lost.length === 0) return;
    const isRemounted = after?.source !== before.source;
    // The mark may be gone by the time that its change reaches the replica.
    const wasScratch = this.#consents.has(`${keyOf(before)} scratch`);
    if (wasScratch || this.#roleOf(before.service, before.path) === "scratch") {
      for (const write of lost) this.#kept.delete(write);
      return;
    }
    const message = `${keyOf(before)} had ${lost.join(", ")} in ${describe(before)}, and now has ${after ? describe(after) : "no mount"}`;
    const displaced = before.isWritable ? { displaced: { ...before, writes: lost } } : {};
    this.#doubt({ rule: "sight", keys: [keyOf(before)], message, isRemounted, ...displaced });
  }

  /** Rule: a name or a path means the data that its other users have, or else the files that a host has there. */
  #checkJoined(container: Container, mount: Mounted, isFirst: boolean): void {
    const { isInCheckout, location, path, source } = mount;
    const { host, isPinned, replica, service } = container;
    if (source === "" || isPinned || isInCheckout || this.#hasSeparateCopies(service)) return;
    const others = this.sights.filter((it) => it.source === source && it.replica !== replica);
    const used = others.filter((it) => this.isRunning(it.replica));
    const isOpen = isFirst && source.startsWith("/") && !mount.hasPinnedWriter;
    const hosts = isOpen ? this.#disks.hosts : [];
    const expected =
      used.length > 0
        ? used.flatMap(({ writes }) => writes)
        : hosts.flatMap((it) => this.#disks.read(it, source));
    // A service may take the place of one that has had a separate copy.
    const isHeir = others.some(
      (it) => it.host === host && !it.writes.some((write) => expected.includes(write)),
    );
    const seen = this.#disks.read(host, location);
    // A slot may return to its separate copy, also under a new name, and any host's files will do if no replica writes to them.
    const isOwn = this.#visited.has(`${replica.slice(-1)} ${host} ${source}`);
    if (seen.length > 0 && (isOwn || !this.#isWritten(mount))) return;
    // So may one whose copy is still empty, if its other data is on this host.
    const isStaying = this.sights.some(
      (it) => it.replica === replica && it.host === host && it.isWritable && it.writes.length > 0,
    );
    if (isOwn && isStaying) return;
    if (expected.length === 0 || isHeir || expected.some((write) => seen.includes(write))) return;
    // Of users that constraints keep apart, one inside the path will do too.
    const isInner = (it: Sight) => it.isPinned && it.host === host && isBelow(it.source, source);
    if (used.every((it) => it.isPinned) && this.sights.some(isInner)) return;
    // Each node has separate data inside a path whose only writer is global.
    const isRead = [mount, ...used].every((it) => !it.isWritable);
    if (isRead && this.sights.some((it) => it.isGlobal && it.isWritable && isInner(it))) return;
    const whose = used.length > 0 ? "its other users have" : "another host has";
    const message = `${replica}:${path} starts on ${host} without the files that ${whose} in ${source}`;
    this.#doubt({ rule: "same data", keys: [keyOf({ replica, path })], message });
  }

  /** Such replicas stay apart, so they cannot have any local data in common. */
  #hasSeparateCopies(service: string): boolean {
    const own = this.sights.filter(
      (it) => it.service === service && it.source !== "" && it.writes.length > 0,
    );
    const placeOf = ({ host, source }: Sight) => this.#disks.placeOf(host, source);
    const isApart = (one: Sight, other: Sight) =>
      one.source === other.source &&
      placeOf(one) !== placeOf(other) &&
      !one.writes.some((it) => other.writes.includes(it));
    return own.some((one) => own.some((other) => isApart(one, other)));
  }

  /** Rule: data has one writer. */
  #checkWriters(container: Container, mount: Mounted): void {
    const own = [container, mount] as const;
    for (const other of this.#listOtherWriters(container, mount)) {
      this.#acceptMarked(...own);
      this.#acceptMarked(...other);
      const keys = [own, other].flatMap(([one, its]) => [
        one.service,
        ...one.mounts
          .filter((it) => it.location === its.location)
          .map((it) => one.service + it.path),
        this.#writerKey(one, its),
      ]);
      const message = `${container.replica} and ${other[0].replica} both write to ${mount.location}`;
      this.#doubt({ rule: "one writer", keys, message });
    }
  }

  #acceptMarked(container: Container, mount: Mounted): void {
    if (this.#roleOf(container.service, mount.path) !== undefined)
      this.#consents.add(this.#writerKey(container, mount));
  }

  #listOtherWriters(container: Container, mount: Mounted): (readonly [Container, Mounted])[] {
    const place = this.#disks.placeOf(container.host, mount.location);
    const others = [...this.#running].filter((it) => it !== container && mount.isWritable);
    return others.flatMap((other) =>
      other.mounts
        .filter(
          (it) => it.isWritable && overlaps(this.#disks.placeOf(other.host, it.location), place),
        )
        .map((it) => [other, it] as const),
    );
  }

  #writerKey({ service }: Container, { source }: Mounted): string {
    return `${service} ${source}`;
  }

  #doubt(doubt: Doubt): void {
    if (this.#isProtecting) this.#doubts.push(doubt);
  }
}
