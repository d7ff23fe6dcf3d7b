// Performs the steps of a sequence. A step is one of these, or an event of VolumeWorld such as `wait 5` or `power-off h1`:
//
// - `file|flags MANNER SERVICE CHANGE...` and `grpc|docker SERVICE CHANGE...` change a service; see changes.ts and user.ts.
//   In place of a change, `rollback` returns to the previous spec, and in the file `remove` and `rename=NAME` work too.
// - `ctl MANNER COMMAND...` runs any other command, and `deploy MANNER` deploys the file again.
// - `backup SERVICE`, `restore MANNER SERVICE first|last`, `import MANNER VOLUME` and `undo`.
// - `after SECONDS EVENT` lets an event of VolumeWorld interrupt the next steps.
// - `writing STEP` lets all containers write everywhere immediately before that step.
// - `safe` switches the defaults, `crash SERVICE` ends its containers, and `write` lets all containers write everywhere.
// - `flush` lets all containers write everywhere as they stop, from then on.
// - `recover same|new` rebuilds the swarm from its kit, and the hosts return with the same or with new node IDs.
// - `files HOST PATH` puts files on a host. `exchange PATH` puts another directory in its place, until `return`.
import type { Service } from "../../../packages/proto/gen/types.ts";
import { restoreRecords } from "../../../packages/spec/src/backups/index.ts";
import { isWanted } from "../../../packages/spec/src/index.ts";
import { findHoldReason } from "../../../packages/spec/src/releases/holds.ts";
import { listRecords } from "../../../packages/swarmd/src/core/records/records.ts";
import { sharePath } from "../volumes/task-mounts.ts";
import { imageVolume, readChange, resolveSource, stack, toCommand } from "./changes.ts";
import { DataCommands } from "./data-commands.ts";
import { keepData, recover } from "./recovery.ts";
import { ReplicaWorld } from "./replica-world.ts";
import type { Sight } from "./sights.ts";
import { overlaps } from "./sources.ts";
import { type Manner, User } from "./user.ts";
import { Violation } from "./violation.ts";

export class Scenario {
  readonly world: ReplicaWorld;
  readonly #user: User;
  readonly #data: DataCommands;
  /** The directories that have been exchanged. */
  readonly #exchanged: { readonly host: string; readonly path: string }[] = [];
  /** A replica that has not run since the exchange has never had the other directory. */
  #sightsAtExchange: readonly Sight[] = [];
  #returnCount = 0;

  constructor(seed: number) {
    this.world = new ReplicaWorld(seed);
    this.#user = new User(this.world);
    this.#data = new DataCommands(this.world, this.#user, () => this.#isCalm());
  }

  get counts() {
    return { started: this.world.startCount, ...this.#user.counts, ...this.#data.counts };
  }

  async do(step: string): Promise<void> {
    const [kind = "", ...words] = step
      .replace(/^writing /, "")
      .split(" ")
      .filter(Boolean);
    const perform = this.#steps[kind];
    if (kind === "after") this.world.schedule(Number(words[0]), words.slice(1).join(" "));
    else if (perform === undefined) await this.world.do(step);
    else {
      this.world.log.push(`$ ${step}`);
      this.world.work(kind === "write" || step.startsWith("writing "));
      const isChange = /^(file|flags|grpc|docker|deploy|ctl)$/.test(kind);
      await (isChange ? this.world.replicas.during(() => perform(words)) : perform(words));
      // A consent must outlast the moment in which the leader has yet to act on its change.
      await this.world.wait(2000);
    }
    this.world.judge();
  }

  /** Ends all faults. Rule: a replica then runs, unless its data is on several hosts or a constraint excludes it. */
  async finish(): Promise<void> {
    const { world } = this;
    await this.do("return");
    while (world.hasScheduled) await this.do("wait 1");
    for (const { agent, name } of world.hosts)
      if (agent.isCutOff) await this.do(`power-on ${name}`);
    await this.do("wait 10");
    for (const { agent, name } of world.hosts)
      if (world.view.get("node", agent.nodeId)?.spec.availability !== "ACTIVE")
        await this.do(`ctl script node activate ${name}`);
    for (const verb of ["promote --force", "resume"])
      for (const { spec } of world.services.filter((it) => findHoldReason(it) !== undefined)) {
        await this.do(`ctl accept service ${verb} -d ${spec.annotations.name}`);
        // The user reads the released task's error only once its node has seen it.
        await this.do("wait 4");
      }
    for (const service of world.services) await this.#declareVolume(service);
    for (const service of world.services) await this.#giveUpTakeOver(service);
    for (const service of world.services) await this.#acceptEmptied(service);
    for (const service of world.services) await this.#bringTogether(service);
    const findStuck = () =>
      world.services.find(
        (it) => !this.#isRunning(it) && this.#hasOneHost(it) && !this.#hasSplitSlot(it),
      );
    for (let left = 30; left > 0 && findStuck() !== undefined; left -= 1) await this.do("wait 10");
    const stuck = findStuck()?.spec.annotations.name;
    if (stuck !== undefined && world.replicas.isProtecting) {
      await this.#user.run(`task why ${stuck}`);
      throw new Violation("progress", `${stuck} does not run`);
    }
    await this.do("undo");
  }

  /** A node rejects an image's VOLUME that may take the place of other files, until the user mounts a volume there. */
  async #declareVolume(service: Service): Promise<void> {
    const { id: serviceId, spec } = service;
    const tasks = this.world.view.find("task", { by: "service", serviceId });
    const isRejected = tasks.some(({ status }) => status.err.includes("the image's new VOLUME"));
    if (!isRejected || this.#isRunning(service)) return;
    const line = toCommand(spec.annotations.name, { [imageVolume]: "anonymous" }, spec);
    await this.#user.run(line, "accept");
  }

  /** An accepted second writer can fill a volume before it has taken over an anonymous one. The user then follows the advice. */
  async #giveUpTakeOver(service: Service): Promise<void> {
    const tasks = this.world.view.find("task", { by: "service", serviceId: service.id });
    const isAdvised = tasks.some(({ status }) => status.err.includes("roll the service back"));
    if (isAdvised && !this.#isRunning(service))
      await this.do(`ctl accept service rollback -d ${service.spec.annotations.name}`);
  }

  /** A restore on another host, or an accepted risk, can part a replica's data. The user then follows the advice. */
  async #bringTogether(service: Service): Promise<void> {
    const tasks = this.world.view.find("task", { by: "service", serviceId: service.id });
    for (const { slot, status } of tasks.filter((it) => isWanted(it) && it.nodeId === "")) {
      const [, host] = /the task's other data is on (\w+)/.exec(status.err) ?? [];
      if (host === undefined || !this.#hasOneHost(service)) continue;
      await this.do(`ctl accept service move ${service.spec.annotations.name}.${slot} ${host}`);
    }
  }

  /** A replica whose files are no longer at its path, as after a restore of the directory around it, waits for the user. */
  async #acceptEmptied(service: Service): Promise<void> {
    const { disks, replicas, view } = this.world;
    for (const { nodeId, status } of view.find("task", { by: "service", serviceId: service.id })) {
      const [, path = ""] = /^bind source path [^:]*: (\S+)/.exec(status.err) ?? [];
      const { name: host = "", node } = this.world.hostOf(nodeId) ?? {};
      const isGone = ({ source, writes }: Sight) =>
        source === path && writes.some((it) => !disks.read(host, path).includes(it));
      const isMissing = disks.isEmptied(host, path) || replicas.sights.some(isGone);
      if (this.#isRunning(service) || path === "" || !isMissing) continue;
      replicas.forget(path);
      node?.write(path, { ".gitkeep": "none" });
      await this.#user.run(`volume choose ${path} --node ${host} --force`, "accept");
      return;
    }
  }

  readonly #steps: Readonly<Record<string, (words: readonly string[]) => unknown>> = {
    file: ([manner, name = "", ...words]) => this.#editFile(manner as Manner, name, words),
    flags: ([manner, name = "", ...words]) => this.#useFlags(manner as Manner, name, words),
    grpc: (words) => this.#request("grpc", words),
    docker: (words) => this.#request("docker", words),
    deploy: ([manner]) => this.#user.deploy(this.#user.project, manner as Manner),
    ctl: ([manner, ...words]) => this.#runCommand(manner as Manner, words.join(" ")),
    backup: ([name = ""]) => this.#data.backUp(fullName(name)),
    restore: ([manner, name = "", which = ""]) =>
      this.#data.restore(fullName(name), which, manner as Manner),
    import: ([manner, name = ""]) => this.#data.import(resolveSource(name), manner as Manner),
    undo: () => this.#data.undo(),
    safe: () => this.#switchDefaults(),
    crash: ([name = ""]) => this.#crash(fullName(name)),
    write: () => undefined,
    flush: () => {
      this.world.isFlushing = true;
    },
    files: ([host = "", path = ""]) => this.#provide(host, resolveSource(path)),
    exchange: ([path = ""]) => this.#exchange(resolveSource(path)),
    rejoin: ([host]) => this.#rejoin(`rejoin ${host}`),
    recover: ([ids]) => this.#recover(ids === "new"),
    return: () => this.#return(),
  };

  async #editFile(manner: Manner, name: string, words: readonly string[]): Promise<void> {
    if (words[0] === "rollback")
      return await this.#runCommand(manner, `stack rollback -d ${stack}`);
    const { [name]: earlier, ...others } = this.#user.project;
    const { rename = name, ...change } = readChange(words);
    const own = words[0] === "remove" ? {} : { [rename]: { ...earlier, ...change } };
    const { accepted } = this.#user.counts;
    const { replicas } = this.world;
    const sights = replicas.sights.filter(
      (it) => it.service === fullName(name) && replicas.isRunning(it.replica),
    );
    const service = this.world.findService(fullName(name));
    // Without its image or any of its named data, the service in the file is another one.
    const inFile = Object.values(earlier ?? {}).flatMap((it) =>
      [1, 2, 3].map((slot) => resolveSource(it).replace("{{.Task.Slot}}", String(slot))),
    );
    const isAlike =
      service?.spec.task.container?.image === (earlier?.["image"] ?? "box") ||
      sights.some((it) => it.isWritable && it.source !== "" && inFile.includes(it.source));
    const isFollowed =
      isAlike &&
      !this.world.findService(fullName(rename)) &&
      service &&
      this.world.isSettled(service);
    await this.#user.deploy({ ...others, ...own }, manner);
    if (isFollowed && this.#user.counts.accepted === accepted)
      await this.#checkRenamed(sights, fullName(rename));
  }

  /** Rule: a service that is renamed without a word about a risk has its data under the new name. */
  async #checkRenamed(before: readonly Sight[], service: string): Promise<void> {
    await this.world.wait(6000);
    const { isProtecting, sights } = this.world.replicas;
    const now = sights.filter(
      (it) => it.service === service && this.world.replicas.isRunning(it.replica),
    );
    const others = sights.filter(
      (it) => it.service !== service && this.world.replicas.isRunning(it.replica),
    );
    for (const { isWritable, path, replica, source, writes } of isProtecting ? before : []) {
      const own = now.filter((it) => it.replica.endsWith(replica.slice(-2)));
      // Without a mount at the path, the new service may be another one, and the data stays with its other users.
      const seen = own.find((it) => it.path === path)?.writes ?? others.flatMap((it) => it.writes);
      const isAwaited = ({ spec }: Service) =>
        spec.replicated?.replicas === 0 &&
        this.world.listMounts(spec.annotations.name).some((it) => it.source === source);
      if (this.world.roleOf(service, path) === "scratch") continue;
      if (!own.some((it) => it.path === path) && this.world.services.some(isAwaited)) continue;
      if (isWritable && own.length > 0 && writes.some((it) => !seen.includes(it)))
        throw new Violation("sight", `${service} lacks the data of ${replica}:${path}`);
    }
  }

  /** Rule: a change that leaves the mounts, the placement and the writers alone needs no consent. */
  async #useFlags(manner: Manner, short: string, words: readonly string[]): Promise<void> {
    const name = fullName(short);
    const service = this.world.findService(name);
    const spec = service?.spec;
    // Only the file creates the stack's services.
    if (spec === undefined && (name !== short || words[0] === "rollback")) return;
    const line =
      words[0] === "rollback"
        ? `service rollback -d ${name}`
        : toCommand(name, readChange(words), spec);
    const { isRefused } = await this.#user.run(line, manner);
    // A change to a held service can release the version that waits, with its other mounts.
    const isFree = service !== undefined && findHoldReason(service) === undefined;
    const isHarmless = isFree && /^(version=\d+|replicas=0)$/.test(words.join(" "));
    // A paused node would not start the replacement.
    const hasPaused = this.world.view
      .find("node", { by: "all" })
      .some((it) => it.role === "WORKER" && it.spec.availability === "PAUSE");
    if (isHarmless && !hasPaused && this.world.replicas.isProtecting && isRefused)
      throw new Violation("needless", `'${line}' needs consent`);
  }

  #request(api: string, [name = "", ...words]: readonly string[]): Promise<void> {
    return this.#user.request(
      api,
      fullName(name),
      words[0] === "rollback" ? "rollback" : readChange(words),
    );
  }

  async #runCommand(manner: Manner, line: string): Promise<void> {
    const { exitCode, text } = await this.#user.run(line, manner);
    const [, replica] = /^service move (\S+) .*--no-copy/.exec(line) ?? [];
    // After a timeout, the move continues. It also stands if the task then fails to run on the target.
    const isMoved = exitCode === 0 || exitCode === 9 || text.includes(" has moved, but ");
    if (replica && isMoved) this.world.replicas.moveWithoutData(replica);
  }

  /** Rule: the switch restarts nothing. */
  async #switchDefaults(): Promise<void> {
    const { world } = this;
    const isSettled = world.services.every((it) => world.isSettled(it));
    const before = world.startCount;
    const { exitCode } = await this.#user.run("cluster update --defaults safe", "yes");
    if (exitCode !== 0) throw new Violation("switch", "it fails");
    const waiting = world.replicas.isProtecting
      ? []
      : world.services.filter((it) => !world.isSettled(it));
    world.replicas.protect();
    // These writers date from before the switch too, although they have yet to start.
    for (const { spec } of waiting) world.replicas.acceptWriters(spec.annotations.name);
    await world.wait(5000);
    if (isSettled && world.startCount > before) throw new Violation("switch", "it restarts a task");
  }

  /** A task that waits for a node's files stops waiting once the user has removed that node. */
  async #rejoin(event: string): Promise<void> {
    if (this.world.services.every((it) => this.world.isSettled(it))) await this.world.do(event);
  }

  /** The hosts return with their disks, so the recovery keeps all data. */
  async #recover(hasNewIds: boolean): Promise<void> {
    const { world } = this;
    if (!this.#isCalm() || !world.services.every((it) => world.isSettled(it))) return;
    await world.wait(4000);
    await recover(world, "", hasNewIds);
    await keepData(world);
    // A service without a backup or any files waits for the user's word.
    for (const [name, { isIncomplete }] of listRecords(world.view, restoreRecords))
      if (isIncomplete) await this.#user.run(`backup restore ${name} --cancel`);
  }

  #crash(service: string): void {
    for (const host of this.world.hosts)
      for (const { id, serviceAnnotations } of host.listRunning())
        if (serviceAnnotations.name === service) host.agent.exit(id, "FAILED");
  }

  /** Files that appear under a mount are not the swarm's concern. */
  #provide(host: string, path: string): void {
    const { disks, replicas } = this.world;
    if (!replicas.sights.some(({ source }) => overlaps(source, path))) disks.write(host, path);
  }

  /** As after a new clone of a project, or with a disk that is not mounted. */
  async #exchange(path: string): Promise<void> {
    await this.world.wait(2000);
    // A node cannot recognize a directory in which it has yet to see files.
    for (const { node } of this.world.hosts) node.report().catch(() => undefined);
    await this.world.wait(1000);
    if (this.#exchanged.length > 0) return;
    this.#sightsAtExchange = this.world.replicas.sights;
    for (const { name: host, node } of this.world.hosts) {
      if (this.world.disks.read(host, path).length === 0) continue;
      this.#rename(host, path, `${path}.away`);
      node.write(path, { ".gitkeep": "none" });
      this.#exchanged.push({ host, path });
    }
  }

  #return(): void {
    for (const { host, path } of this.#exchanged.splice(0)) {
      // A replica that has had its first start on the other directory would rightly wait for that one.
      if (this.#hasWriter(host, path)) continue;
      this.#returnCount += 1;
      this.#rename(host, path, `${path}.other${this.#returnCount}`);
      this.#rename(host, `${path}.away`, path);
    }
  }

  #hasWriter(host: string, path: string): boolean {
    const running = this.world.hosts.find(({ name }) => name === host)?.listRunning() ?? [];
    const users = running.filter((it) => it.spec.container?.mounts.some((m) => m.source === path));
    return this.world.replicas.sights
      .filter((it) => !this.#sightsAtExchange.includes(it))
      .filter((it) => it.isWritable && it.host === host && it.location === path)
      .some(({ serviceId }) => users.some((it) => it.serviceId === serviceId));
  }

  #rename(host: string, from: string, to: string): void {
    this.world.hosts.find(({ name }) => name === host)?.node.rename(from, to);
    this.world.replicas.renamed(host, from, to);
  }

  #isCalm(): boolean {
    const isOpen = (id: string) => this.world.view.get("node", id)?.spec.availability === "ACTIVE";
    return (
      this.#exchanged.length === 0 &&
      !this.world.hasScheduled &&
      this.world.hosts.every((it) => it.isConnected && isOpen(it.agent.nodeId))
    );
  }

  #isRunning(service: Service): boolean {
    const tasks = this.world.hosts.flatMap((host) => host.listRunning());
    const own = tasks.filter(({ serviceId }) => serviceId === service.id);
    return own.length >= this.world.countReplicas(service);
  }

  /** Whether a replica has files in volumes of its own, and no host has all of those. */
  #hasSplitSlot({ spec }: Service): boolean {
    const { disks } = this.world;
    const mounts = spec.task.container?.mounts.filter((it) => it.source.includes("{{")) ?? [];
    const has = (host: string, name: string) => disks.read(host, name).length > 0;
    return Array.from({ length: spec.replicated?.replicas ?? 0 }, (_, at) =>
      mounts
        .map(({ source }) => source.replace("{{.Task.Slot}}", String(at + 1)))
        .filter((name) => disks.hosts.some((host) => has(host, name))),
    ).some((names) => !disks.hosts.some((host) => names.every((name) => has(host, name))));
  }

  /** Whether the constraints and the local data of the service, and of those that share data with it, name at most one host. */
  #hasOneHost(service: Service): boolean {
    const { disks, replicas, services } = this.world;
    const sourcesOf = ({ spec }: Service) =>
      (spec.task.container?.mounts ?? []).map(({ source }) =>
        source.replace("{{.Task.Slot}}", "1"),
      );
    // Replicas that share a local volume or path must bring their own data to its host.
    const listOwn = (one: Service) =>
      sourcesOf(one).every((it) => !/^shop_(own|spare)$|^\/srv\//.test(it))
        ? sourcesOf(one)
        : this.world.listMounts(one.spec.annotations.name).map(({ source }) => source);
    const group = new Set([service]);
    for (const one of group)
      for (const other of services)
        if (sourcesOf(one).some((own) => sourcesOf(other).some((it) => overlaps(own, it))))
          group.add(other);
    const hosts = [...group].flatMap((one) => [
      ...(one.spec.task.placement?.constraints ?? []).map((it) => it.slice(-2)),
      ...replicas.sights
        .filter(({ service: name }) => name === one.spec.annotations.name)
        .map(({ host }) => host),
      ...listOwn(one).flatMap((source) =>
        disks.hosts.filter(
          (it) => disks.placeOf(it, source).startsWith(it) && disks.read(it, source).length > 0,
        ),
      ),
      // A share that is not marked as one keeps a replica on its host too.
      ...(one.spec.task.placement?.constraints.length ? sourcesOf(one) : [])
        .filter((it) => it.startsWith(sharePath))
        .flatMap((source) => disks.hosts.filter((it) => replicas.hasVisited(it, source))),
      // So does a copy that only a further replica has had, even without files.
      ...((one.spec.replicated?.replicas ?? 0) > 1 ? sourcesOf(one) : []).flatMap((source) =>
        disks.hosts.filter(
          (it) =>
            disks.placeOf(it, source).startsWith(it) &&
            replicas.hasVisited(it, source) &&
            !replicas.hasVisited(it, source, "1"),
        ),
      ),
      // And an empty volume that another service uses too.
      ...sourcesOf(one)
        .filter((it) => /^shop_(own|spare)$/.test(it))
        .filter((it) => services.some((other) => other !== one && sourcesOf(other).includes(it)))
        .filter((source) => disks.hosts.every((it) => disks.read(it, source).length === 0))
        .flatMap((source) => disks.hosts.filter((it) => replicas.hasVisited(it, source))),
      // Relative paths are on the host that the deployment has named.
      ...sourcesOf(one).flatMap((it) =>
        it.startsWith(resolveSource(".")) ? this.world.homeHost : [],
      ),
    ]);
    return new Set(hosts).size <= 1;
  }
}

/** `solo` belongs to no stack. */
export function fullName(service: string): string {
  return service === "solo" ? service : `${stack}_${service}`;
}
