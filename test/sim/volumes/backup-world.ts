// Adds backups and restores to the volume sequences, with the rules that the oracle cannot check by itself.

import { newRestore, restoreRecords } from "../../../packages/spec/src/backups/index.ts";
import { splitList } from "../../../packages/spec/src/local-data/index.ts";
import { toMarker } from "../../../packages/spec/src/records/index.ts";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { enableBackups } from "../../../packages/swarmd/src/core/backups/backup-status.ts";
import type {
  RepositoryJob,
  RestoreJob,
} from "../../../packages/swarmd/src/core/backups/repository-planner.ts";
import { listAllVolumes } from "../../../packages/swarmd/src/core/backups/restore-requests.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import {
  findRecord,
  listRecords,
  putRecord,
} from "../../../packages/swarmd/src/core/records/records.ts";
import { present } from "../engine/present.ts";
import { Random } from "../engine/random.ts";
import { DataViolation, type Write } from "./data-oracle.ts";
import { type NodeRequest, RepositoryHost, type RepositoryWorld } from "./repository-host.ts";
import { mountsOf, streamOf, type VolumeHost } from "./volume-host.ts";
import { VolumeWorld } from "./volume-world.ts";

interface Archive {
  readonly backupId: string;
  readonly volume: string;
  readonly host: string;
  readonly last: Write | undefined;
}

/** A restore needs this long to stop the tasks of a node that is connected. */
const stopMs = 3000;

export class BackupWorld extends VolumeWorld implements RepositoryWorld {
  readonly counts = { saved: 0, restored: 0 };
  /** The hosts whose volumes are unrelated to the restored ones, so that their tasks may keep running. */
  readonly separateHosts = new Set<string>();
  readonly #repository: RepositoryHost;
  /** The repository stores an index into this list. */
  readonly #archives: Archive[] = [];
  /** The archive in each staging volume, by `HOST/VOLUME`. */
  readonly #staged = new Map<string, string>();
  /** The writes that have been the latest at some time during the running backup. */
  readonly #current = new Set<Write>();
  /** The volumes that each service's unfinished restore has replaced. */
  readonly #replaced = new Map<string, Set<string>>();
  /** For each stream, what the success of its latest restore means to the oracle. */
  readonly #choices = new Map<
    string,
    { readonly job: RestoreJob; readonly note: string; choose(): void }
  >();
  /** Since when a volume has been both held and in use, by `HOST/VOLUME`. */
  #usedSince = new Map<string, number>();
  #begunAt = 0;
  #activationCount = 0;
  #error: unknown;

  constructor(seed: number) {
    super(seed);
    this.#repository = new RepositoryHost(this, new Random(seed, "repository"));
    const stepHosts = this.onStep;
    this.onCommit = (commit) => {
      this.#repository.handle(commit);
      this.#forgetFinished();
    };
    this.onStep = () => {
      if (this.#error !== undefined) throw this.#error;
      stepHosts();
      this.#repository.step();
      this.swarm.settle();
      this.#checkHolds();
    };
    const kit = { RESTIC_REPOSITORY: "/backups" };
    this.swarm.write((tx) => enableBackups(tx, kit, this.swarm.now));
  }

  override async do(step: string): Promise<string> {
    const [event, word = ""] = step.split(" ");
    if (event === "wait" || event === "repository" || event === "await") {
      this.log.push(`$ ${step}`);
      if (event === "wait") await this.#wait(Number(word));
      else if (event === "repository")
        Object.assign(this.#repository, { isDown: word === "down", isStalled: word === "stalled" });
      else await this.#awaitActivation(word === "unanswered");
      return "";
    }
    if (event === "recover") return await this.#recover(word);
    const before = this.#activationCount;
    const printed = await super.do(step);
    if (printed.includes("unknown option")) throw new Error(printed);
    if (event === "new-leader") this.#repository.changeLeader();
    if (event === "power-off" || event === "leave" || event === "rejoin") {
      for (const key of this.#staged.keys()) if (key.startsWith(word)) this.#staged.delete(key);
    }
    if (printed.includes("its data is unchanged") && this.#activationCount > before)
      this.#checkUnchanged(step);
    const [, name] = /^(\w+): volume \S+ is on /m.exec(printed) ?? [];
    if (name !== undefined) await this.#checkRuns(name, printed);
    return printed;
  }

  isReachable(nodeId: string): boolean {
    return this.hostOf(nodeId)?.isConnected === true;
  }

  guard(step: () => void): void {
    try {
      step();
    } catch (error) {
      this.#error ??= error;
    }
  }

  begun(): void {
    this.#current.clear();
    for (const write of this.#listWrites()) if (write.isLatest) this.#current.add(write);
    this.#begunAt = this.swarm.now;
  }

  /** Rule: a backup has data that was current at some time while it ran. */
  saved(job: RepositoryJob, data: string): void {
    const archive = this.#archives[Number(data)];
    if (archive === undefined || job.kind !== "save") return;
    const { host, last, volume } = archive;
    this.counts.saved += 1;
    const isCurrent =
      last === undefined
        ? ![...this.#current].some(({ stream }) => stream === volume)
        : this.#current.has(last) ||
          last.changedAt >= this.#begunAt ||
          ![...this.#current].some(({ stream }) => stream === last.stream);
    if (!isCurrent)
      throw new DataViolation("backup", `${job.key} has saved outdated ${volume} from ${host}`);
  }

  serve(request: NodeRequest): string | object {
    const { job, volume, operation, query, body } = request;
    const host = this.hostOf(request.nodeId) as VolumeHost;
    const [contents, key] = [host.volumes.get(volume), `${host.name}/${volume}`];
    if (operation === "inspect" && this.#staged.has(volume))
      return { hasFiles: this.#archives[Number(this.#staged.get(volume))]?.last !== undefined };
    if (operation === "inspect") return { hasFiles: (contents ?? []).length > 0 };
    if (operation === "export" && job.kind === "save") {
      if (contents === undefined) throw new Error(`volume ${volume} does not exist`);
      const archive = { backupId: job.head.id, volume, host: host.name, last: contents.at(-1) };
      return String(this.#archives.push(archive) - 1).padStart(8) + query.get("trailer");
    }
    if (operation === "restore") this.#staged.set(key, body);
    else if (operation === "unstage") this.#staged.delete(key);
    else if (host.unmanaged.has(volume))
      throw new Error(`${volume} is in use by container compose`);
    else if (host.findUsers(volume, "any").length > 0) throw new Error(`${volume} is in use`);
    else if (operation === "activate") return { keptAs: this.#activate(host, request) };
    return { staging: key };
  }

  protected override extendHandlers(handlers: Handlers): Handlers {
    return super.extendHandlers({
      ...handlers,
      ListBackups: ({ service }) => ({
        backups: this.#repository.catalog.complete.filter(
          (it) => service === "" || it.service === service,
        ),
      }),
    });
  }

  /** Until the restore reports the volume, data that is current on another host remains as valid as the backup's. */
  #activate(host: VolumeHost, { job, volume, query }: NodeRequest): string | undefined {
    const staging = query.get("staging") ?? "";
    const archive = this.#archives[Number(this.#staged.get(staging))];
    if (archive === undefined || job.kind !== "restore") throw new Error("no such staging volume");
    this.#staged.delete(staging);
    const restored = toMarker(JSON.parse(query.get("marker") ?? ""));
    const stream = streamOf(volume, Number(restored.writer.split(".").at(-1)));
    this.guard(() => {
      if (!job.restore.isRecovery && archive.backupId !== job.restore.backupId)
        throw new DataViolation("restore", `${volume} gets the data of another backup`);
      const user = this.#listUsingHosts(volume)[0];
      if (user !== undefined)
        throw new DataViolation("hold", `${volume} is replaced while ${user.name} uses it`);
    });
    const old = host.volumes.get(volume);
    const isInPlace = old?.some((write) => write.stream === stream && write.isLatest);
    const keptAs = host.replace(volume, this.oracle.import(stream, [], old), { restored });
    const choose = () => this.oracle.choose(host, volume, stream);
    if (isInPlace) choose();
    this.log.push(`(${host.name} has replaced ${volume})`);
    if (job.restore.isRecovery) this.log.push(`(${volume} has the backup of ${job.key})`);
    this.#activationCount += 1;
    this.#choices.set(stream, { job, note: `volume ${volume} is on ${host.name}`, choose });
    this.#replaced.set(job.key, (this.#replaced.get(job.key) ?? new Set<string>()).add(volume));
    return keptAs;
  }

  /** Rule: once a restore has reported a volume, its users see the backup's data, even if the restore never finishes. */
  #forgetFinished(): void {
    for (const [stream, { job, note, choose }] of this.#choices) {
      const { id, notes = "", phase } = findRecord(this.view, restoreRecords, job.key) ?? {};
      const isReported = phase === "done" || notes.includes(note);
      if (id === job.restore.id && isReported && this.#choices.delete(stream)) choose();
    }
    for (const name of this.#replaced.keys()) {
      const { phase, serviceId = "" } = findRecord(this.view, restoreRecords, name) ?? {};
      if (phase === "done") this.counts.restored += 1;
      if (phase === "done" || phase === "canceled" || !this.view.get("service", serviceId))
        this.#replaced.delete(name);
    }
  }

  /** Rules: a restore that has replaced a volume holds it until the restore is done or given up, and no task uses it. */
  #checkHolds(): void {
    const restores = listRecords(this.view, restoreRecords);
    for (const [key, volumes] of this.#replaced) {
      const { phase, heldVolumes = [] } = restores.get(key) ?? {};
      for (const volume of volumes) {
        const isUsed = this.#listUsingHosts(volume).length > 0;
        if (isUsed || !heldVolumes.includes(volume))
          throw new DataViolation("hold", `${volume} is free, but the restore is ${phase}`);
      }
    }
    const held = [...restores.values()].flatMap(({ heldVolumes }) => heldVolumes);
    const used = held.flatMap((volume) =>
      this.#listUsingHosts(volume).map(({ name }) => `${name}/${volume}`),
    );
    const { now } = this.swarm;
    this.#usedSince = new Map(used.map((key) => [key, this.#usedSince.get(key) ?? now]));
    for (const [key, since] of this.#usedSince)
      if (now - since > stopMs) throw new DataViolation("hold", `a task still runs on ${key}`);
  }

  #checkUnchanged(step: string): void {
    const [, , name = ""] = step.split(" ");
    if (!step.includes("--as") && this.#replaced.has(name))
      throw new DataViolation("unchanged", `the failed restore has changed the data of ${name}`);
  }

  /** Rule: after a restore, the restored replicas are placed, whatever has become of their old nodes. */
  async #checkRuns(name: string, printed: string): Promise<void> {
    const restore = findRecord(this.view, restoreRecords, name);
    const isHeld = [...listRecords(this.view, restoreRecords).values()].some(
      ({ heldVolumes }) => heldVolumes.length > 0,
    );
    const isHealthy = this.hosts.every(
      (host) => !printed.includes(`is on ${host.name}`) || host.isConnected,
    );
    if (restore?.phase !== "done" || isHeld || !isHealthy) return;
    await this.#wait(5);
    for (const task of this.view.find("task", { by: "service", serviceId: restore.serviceId })) {
      const isRestored =
        !printed.includes("is not in the backup") && mountsOf(task).every((it) => it.isWritable);
      if (task.desiredState === "RUNNING" && task.status.state === "PENDING" && isRestored)
        throw new DataViolation("runs again", `${name}.${task.slot}: ${task.status.err}`);
    }
  }

  /** Requests the restores that a recovery would, for comma-separated services. */
  async #recover(names: string): Promise<string> {
    this.swarm.write((tx) => {
      for (const name of splitList(names)) {
        const service = present(tx.find("service", { by: "name", name })[0], name);
        const held = { heldVolumes: listAllVolumes(tx, service), isIncomplete: true };
        const request = { id: name, serviceId: service.id, isRecovery: true };
        putRecord(tx, restoreRecords, name, { ...newRestore, ...held, ...request });
      }
      return succeed(undefined);
    });
    await this.#wait(30);
    return "";
  }

  /** Lets the next fault fall into the replacement of the volumes, and optionally before the node's response. */
  async #awaitActivation(isUnanswered: boolean): Promise<void> {
    const before = this.#activationCount;
    this.#repository.delaysResponses = isUnanswered;
    for (let left = isUnanswered ? 30 : 12; left > 0 && this.#activationCount === before; left -= 1)
      await this.#wait(1);
    this.#repository.delaysResponses = false;
  }

  async #wait(seconds: number): Promise<void> {
    for (let left = seconds; left > 0; left -= 1) {
      this.advance(1000);
      await new Promise(setImmediate);
    }
  }

  /** Nothing can stop the tasks of a host that is cut off. */
  #listUsingHosts(volume: string): readonly VolumeHost[] {
    return this.hosts
      .filter((it) => it.isConnected && !this.separateHosts.has(it.name))
      .filter((it) => it.findUsers(volume, "any").length > 0);
  }

  #listWrites(): readonly Write[] {
    return this.hosts.flatMap(({ volumes }) => [...volumes.values()].flat());
  }
}
