// The commands that save, replace and put back data, with the rules for their results.
import type { Service } from "../../../packages/proto/gen/types.ts";
import { restoreRecords } from "../../../packages/spec/src/backups/index.ts";
import { upMsMin } from "../../../packages/spec/src/local-data/staying-up.ts";
import { findHoldReason, hasCanaries } from "../../../packages/spec/src/releases/holds.ts";
import { findRecord } from "../../../packages/spec/src/swarm-state.ts";
import { toArchive } from "../node/memory-programs.ts";
import type { ReplicaWorld } from "./replica-world.ts";
import { keyOf, type Mounted, type Sight } from "./sights.ts";
import { overlaps } from "./sources.ts";
import type { Manner, Reply, User } from "./user.ts";
import { Violation } from "./violation.ts";

interface Backup {
  readonly id: string;
  readonly service: string;
  readonly loader: string | undefined;
  /** The service's mounts, whether or not a replica was running. */
  readonly mounts: readonly Pick<Sight, "path" | "source">[];
  readonly sights: readonly Sight[];
}

interface OldCopy {
  readonly Name: string;
  readonly Node: string;
}

export class DataCommands {
  readonly counts = { saved: 0, restored: 0, reverted: 0 };
  readonly #world: ReplicaWorld;
  readonly #user: User;
  readonly #backups: Backup[] = [];
  /** Whether nothing outside the swarm's control gives a command a reason to fail. */
  readonly #isCalm: () => boolean;

  constructor(world: ReplicaWorld, user: User, isCalm: () => boolean) {
    this.#world = world;
    this.#user = user;
    this.#isCalm = isCalm;
  }

  /** Rule: a backup that succeeds has all that the replicas can write to. */
  async backUp(service: string): Promise<void> {
    const { archives, replicas } = this.#world;
    const wasSettled = this.#isSettled(service);
    const sights = wasSettled ? this.#listWritable(service) : [];
    const earlier = archives.length;
    const { exitCode, stdout } = await this.#user.run(`backup run ${service}`);
    if (exitCode === 9) await this.#user.run(`backup run ${service} --cancel`);
    if (exitCode !== 0 || !replicas.isProtecting) return;
    const saved = archives.slice(earlier).flatMap((it) => (it.service === service ? it.data : []));
    const missed = sights.filter(({ writes }) => writes.some((it) => !saved.join().includes(it)));
    if (missed.length > 0)
      throw new Violation("backup", `it succeeds without ${missed.map(describe).join(", ")}`);
    const mounts = [...this.#world.listMounts(service), ...sights];
    const loader = this.#findLoader(service);
    this.#backups.push({ id: stdout.trim(), service, loader, mounts, sights });
    this.counts.saved += 1;
  }

  /** Rules: a backup stays restorable while the service has its mounts, and the replicas then see all of it. */
  async restore(service: string, which: string, manner: Manner): Promise<void> {
    const world = this.#world;
    const backup = this.#backups
      .filter((it) => it.service === service)
      .at(which === "first" ? 0 : -1);
    if (backup === undefined || world.findService(service) === undefined) return;
    const isMounted = (saved: Sight) =>
      this.#listWritable(service).some(
        (it) => keyOf(it) === keyOf(saved) && it.source === saved.source,
      );
    const isDue =
      this.#isCalm() &&
      this.#isSettled(service) &&
      // Such a service counts as settled if its held version has no replicas, but the command reports the pause.
      world.findService(service)?.updateStatus?.state !== "PAUSED" &&
      [undefined, this.#findLoader(service)].includes(backup.loader) &&
      backup.sights.length > 0 &&
      backup.sights.every(isMounted);
    const line = `backup restore ${service} --id ${backup.id}`;
    let reply = await this.#user.run(line, manner);
    const isForced = reply.exitCode !== 0 && manner === "accept" && reply.text.includes("--force");
    if (isForced) reply = await this.#user.run(`${line} --force`, manner);
    if (reply.isRefused) return;
    const isSaved = ({ path, source }: Pick<Sight, "path" | "source">) =>
      backup.mounts.some((it) => it.path === path || overlaps(it.source, source));
    const filled = world.listMounts(service).filter(isSaved);
    world.replicas.giveUp(
      (it) =>
        (it.service === service && (isForced || isSaved(it))) ||
        filled.some(({ source }) => overlaps(source, it.source)),
    );
    if (reply.exitCode !== 0 && !(await this.#staysUp(service, reply))) {
      await this.#user.run(`backup restore ${service} --cancel`);
      if (isDue && manner === "accept")
        throw new Violation("restorable", `the backup of ${service} cannot be restored`);
      return;
    }
    await this.#awaitTasks();
    const now = this.#listWritable(service);
    const missed = backup.sights.filter((saved) => {
      const own = now.filter(({ replica }) => replica === saved.replica);
      const seen = own.flatMap(({ writes }) => writes);
      const { location, source } = own.find(({ path }) => path === saved.path) ?? {};
      // A volume or directory that has moved to this path gets its own archive.
      const hasMoved = (it: Sight) => it.source === source && it.path !== saved.path;
      if (source && source !== saved.source && backup.sights.some(hasMoved)) return false;
      // With --force, the user accepts that replicas which now share a mount get only the first one's data.
      const first = now
        .filter((it) => it.location === location)
        .map(({ replica }) => replica)
        .sort()[0];
      if (isForced && first !== saved.replica) return false;
      // It also accepts that a path whose mount now overlaps another gets that one's data.
      const isMerged = (it: Sight) =>
        it.path !== saved.path && overlaps(it.location, location ?? "");
      if (isForced && own.some(isMerged)) return false;
      const paths = world.listMounts(service).filter((it) => it.source === saved.source);
      if ([saved, ...paths].some(({ path }) => world.roleOf(service, path) === "scratch"))
        return false;
      // An archive for which the service has no mount stays in the backup, and the command must say so.
      if (location === undefined && (own.length === 0 || reply.text.includes("was skipped")))
        return false;
      return saved.writes.some((it) => !seen.includes(it));
    });
    if (missed.length > 0)
      throw new Violation("restore", `it succeeds without ${missed.map(describe).join(", ")}`);
    this.counts.restored += 1;
  }

  /** Rule: the users of a volume see what an import has put there. */
  async import(volume: string, manner: Manner): Promise<void> {
    const write = this.#world.disks.create();
    const files = { "a.tar": toArchive({ [write]: write }) };
    const line = `volume import ${volume} /srv/shop/a.tar --replace`;
    const { exitCode } = await this.#user.run(line, manner, files);
    const isMounted = ({ service }: Sight) =>
      this.#world.findService(service) === undefined ||
      this.#world.listMounts(service).some(({ source }) => source === volume);
    // A replica that is pinned to another host has a separate copy.
    const isReached = (it: Sight) =>
      !it.isPinned || this.#world.disks.read(it.host, volume).includes(write);
    if (exitCode === 0)
      this.#world.replicas.replace(volume, write, (it) => isMounted(it) && isReached(it));
  }

  /** Rule: whatever was displaced is listed as an old copy, unless a service still has it. Then puts the last one back. */
  async undo(): Promise<void> {
    const { disks, replicas } = this.#world;
    const current = replicas.sights.filter((it) => this.#world.isMounted(it));
    const unmounted = replicas.sights.filter((it) => it.isWritable && !current.includes(it));
    const displaced = [...unmounted, ...replicas.displaced];
    if (displaced.length === 0 || !this.#isCalm()) return;
    const { stdout } = await this.#user.run("volume ls --old --format '{{.Name}} {{.Node}}'");
    const copies = [...stdout.matchAll(/^(\S+) (\S+)$/gm)].map(([, Name = "", Node = ""]) => ({
      Name,
      Node,
    }));
    // A directory that has returned to a mounted path is in use, although a running container still has its stand-in.
    const listReturned = ({ host, location, source }: Mounted & { host: string }) =>
      source.startsWith("/") && location !== source ? disks.read(host, source) : [];
    // A slot that has been scaled away returns to all that its volume has by then.
    const listAwaiting = ({ host, isWritable, replica, source }: Sight) =>
      isWritable && source !== "" && !replicas.isRunning(replica) ? disks.read(host, source) : [];
    const inUse = new Set([
      ...current.flatMap((it) => [...it.writes, ...listAwaiting(it)]),
      ...[...current, ...this.#world.listRunningMounts()].flatMap(listReturned),
    ]);
    let last: readonly [Sight, OldCopy] | undefined;
    // A directory that contains a mount, even a read-only or scratch one, must not be offered for removal.
    const isAround = ({ host, source }: Sight) =>
      [...current, ...this.#world.listRunningMounts()].some(
        (it) => it.host === host && source !== "" && it.source.startsWith(`${source}/`),
      );
    for (const sight of displaced.filter((it) => !this.#isAwaited(it) && !isAround(it))) {
      const writes = sight.writes.filter((it) => replicas.isKept(it) && !inUse.has(it));
      const has = ({ Name, Node }: OldCopy, write: string) =>
        disks.read(Node, Name).includes(write);
      const unlisted = writes.filter((write) => !copies.some((it) => has(it, write)));
      if (unlisted.length > 0)
        throw new Violation(
          "listed",
          `no old copy has ${describe({ ...sight, writes: unlisted })}`,
        );
      const copy = copies.find((it) => writes.every((write) => has(it, write)));
      if (writes.length > 0 && copy !== undefined) last = [{ ...sight, writes }, copy];
    }
    if (last !== undefined) await this.#revert(...last);
  }

  /** Rule: one command gives a replica that still has the path its displaced data. */
  async #revert(displaced: Sight, { Name, Node }: OldCopy): Promise<void> {
    const { replicas } = this.#world;
    const { service, serviceId } = displaced;
    const isThere = (it: Sight) => keyOf(it) === keyOf(displaced) && it.serviceId === serviceId;
    // The command waits for the data's other users too.
    if (!this.#world.services.every((it) => this.#world.isSettled(it))) return;
    const { location } = this.#listWritable(service).find(isThere) ?? {};
    if (location === undefined) return;
    // The command refuses to replace another mount's files with the directory around them.
    const isInside = (it: Sight) => it.isWritable && it.location.startsWith(`${location}/`);
    if (replicas.sights.some(isInside)) return;
    const mounts = this.#world.services.flatMap(({ spec }) => spec.task.container?.mounts ?? []);
    if (mounts.some((it) => !it.readonly && it.source.startsWith(`${location}/`))) return;
    // The data returns to a volume of its name, where the oracle does not see it if that is now scratch space.
    const isScratch = (name: string) =>
      this.#world
        .listMounts(name)
        .some(
          (it) => it.source === displaced.source && this.#world.roleOf(name, it.path) === "scratch",
        );
    if (this.#world.services.some(({ spec }) => isScratch(spec.annotations.name))) return;
    // Data that has been mounted at another path since then returns there by default.
    const lastPath = this.#world.lastPaths.get(`${service} ${displaced.source}`) ?? displaced.path;
    // So does data that another service has had.
    const hasOtherUser = [...this.#world.lastPaths.keys()].some(
      (it) => it.endsWith(` ${displaced.source}`) && !it.startsWith(`${service} `),
    );
    const isPlain =
      lastPath === displaced.path && !(hasOtherUser && ![location, ""].includes(displaced.source));
    const to = isPlain ? "" : ` --to ${location}`;
    const line = `volume revert ${Name} --node ${Node}${to}`;
    const first = await this.#user.run(line, "accept");
    // Nothing records which mount has replaced scratch space.
    const asksForTarget = first.text.includes("with --to") && replicas.wasScratch(displaced);
    const { exitCode, stdout } = asksForTarget
      ? await this.#user.run(`${line} --to ${location}`, "accept")
      : first;
    if (exitCode !== 0) throw new Violation("undo", `${describe(displaced)} cannot be put back`);
    replicas.giveUp((it) => overlaps(it.location, stdout.trim()) || isThere(it));
    await this.#awaitTasks();
    const seen = new Set(replicas.sights.flatMap(({ writes }) => writes));
    if (displaced.writes.some((it) => !seen.has(it)))
      throw new Violation("undo", `no replica sees ${describe(displaced)} again`);
    this.counts.reverted += 1;
  }

  /** Whether a service or a replica that does not run yet, or any more, mounts the data. */
  #isAwaited({ location, path, replica, service, source }: Sight): boolean {
    // The previous version is still in force until its update is complete.
    const owner = this.#world.findService(service);
    const wasMounted = owner?.previousSpec?.task.container?.mounts.some((it) => it.target === path);
    if (owner && (findHoldReason(owner) || (wasMounted && !this.#world.isSettled(owner))))
      return true;
    const isHeldOn = (it: Service) =>
      (findHoldReason(it) || hasCanaries(it)) &&
      it.previousSpec?.task.container?.mounts.some((m) => m.source === source);
    if (source !== "" && this.#world.services.some(isHeldOn)) return true;
    // The files of a task that predates the switch pass to the kept volume of their path.
    const isKept = (mount: { path: string; source: string }) =>
      source === "" && mount.path === path && mount.source.startsWith(`${service}-anon.`);
    const isIdle = (it: Service) =>
      it.spec.annotations.name === service && !this.#world.replicas.isRunning(replica);
    return this.#world.services.some(
      (it) =>
        (!this.#world.isSettled(it) || it.spec.replicated?.replicas === 0 || isIdle(it)) &&
        this.#world
          .listMounts(it.spec.annotations.name)
          .some((mount) => overlaps(mount.source, location) || isKept(mount)),
    );
  }

  /** Returns the command without which nothing can load the service's dump. */
  #findLoader(service: string): string | undefined {
    return this.#world.findService(service)?.spec.annotations.labels["swarmkit.ts.restore-command"];
  }

  /** A command that times out after the data has been replaced leaves the restore to watch the service. */
  async #staysUp(service: string, { text }: Reply): Promise<boolean> {
    if (!/stay up.*the restore continues in the background/s.test(text)) return false;
    await this.#world.wait(upMsMin);
    return findRecord(this.#world.view, restoreRecords, service)?.phase === "done";
  }

  async #awaitTasks(): Promise<void> {
    await this.#world.wait(8000);
    this.#world.judge();
  }

  #isSettled(name: string): boolean {
    const service = this.#world.findService(name);
    return service !== undefined && this.#world.isSettled(service);
  }

  #listWritable(service: string): readonly Sight[] {
    const { replicas } = this.#world;
    return replicas.sights.filter(
      (it) => it.service === service && it.isWritable && replicas.isRunning(it.replica),
    );
  }
}

function describe(sight: Sight): string {
  return `${sight.writes.join(" ")} of ${keyOf(sight)} (${sight.source || "anonymous"})`;
}
