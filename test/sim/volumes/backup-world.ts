// Adds backups and restores to the volume sequences, with the rules for backups and for what a restore prints.

import type { BackupFile } from "../../../packages/proto/gen/types.ts";
import { newRestore, restoreRecords } from "../../../packages/spec/src/backups/index.ts";
import { readRequestName } from "../../../packages/spec/src/local-data/directories.ts";
import { splitList } from "../../../packages/spec/src/local-data/index.ts";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { enableBackups } from "../../../packages/swarmd/src/core/backups/backup-status.ts";
import type {
  RepositoryJob,
  RestoreJob,
} from "../../../packages/swarmd/src/core/backups/repository-planner.ts";
import { listAllVolumes } from "../../../packages/swarmd/src/core/backups/restores/restore-requests.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import {
  findRecord,
  listRecords,
  putRecord,
} from "../../../packages/swarmd/src/core/records/records.ts";
import type {
  EngineCall,
  EngineReply,
} from "../../../packages/swarmd/src/shell/manager/api/engine-api.ts";
import { present } from "../engine/present.ts";
import { Random } from "../engine/random.ts";
import { DataViolation, historyOf, type Write } from "./data-oracle.ts";
import { RepositoryHost, type RepositoryWorld } from "./repository-host.ts";
import { RestoreOracle } from "./restore-oracle.ts";
import { createValueDatabase, TaskCommands } from "./task-commands.ts";
import { isPromised, mountsOf, placeOf, type TaskMount } from "./task-mounts.ts";
import type { Activation, VolumeHost } from "./volume-host.ts";
import { VolumeWorld } from "./volume-world.ts";

export class BackupWorld extends VolumeWorld implements RepositoryWorld {
  readonly restores = new RestoreOracle(this);
  readonly #repository: RepositoryHost;
  readonly #commands = new TaskCommands(
    createValueDatabase((host, source) => {
      this.#reading = { host, source };
    }),
  );
  /** The restore that has filled each staging volume. */
  readonly #stagedBy = new Map<string, RestoreJob>();
  /** The writes that were the latest when the running backup began. */
  #current: readonly Write[] = [];
  /** By restore, the hosts that were available when it began. */
  readonly #openHosts = new Map<string, readonly VolumeHost[]>();
  #job: RepositoryJob | undefined;
  /** The data that the running backup is saving. */
  #reading: { readonly host: VolumeHost; readonly source: string } | undefined;
  #begunAt = 0;
  #savedCount = 0;

  constructor(seed: number) {
    super(seed);
    this.#repository = new RepositoryHost(this, new Random(seed, "repository"));
    const { onCommit, onStep } = this;
    this.onCommit = (commit) => {
      onCommit(commit);
      this.#repository.handle(commit);
      if (commit.events.some(({ table }) => table === "resource" || table === "service"))
        this.guard(() => this.restores.observe());
    };
    this.onStep = () => {
      onStep();
      this.#repository.step();
      this.swarm.settle();
      this.restores.checkHolds();
    };
    for (const host of this.hosts) this.#watch(host);
    const kit = { RESTIC_REPOSITORY: "/backups" };
    this.swarm.write((tx) => enableBackups(tx, kit, this.swarm.now));
  }

  get counts(): { readonly saved: number; readonly restored: number } {
    return { saved: this.#savedCount, restored: this.restores.doneCount };
  }

  override async do(step: string): Promise<string> {
    const before = this.restores.swapCount;
    const printed = await super.do(step);
    if (printed.includes("unknown option")) throw new Error(printed);
    if (printed.includes("its data is unchanged") && this.restores.swapCount > before)
      this.#checkUnchanged(step);
    const [, name] = /^(\w+): volume \S+ is on /m.exec(printed) ?? [];
    if (name !== undefined) await this.#checkRuns(name, printed);
    return printed;
  }

  protected override async happen(step: string): Promise<boolean> {
    const [event, word = ""] = step.split(" ");
    if (event === "repository") {
      this.#repository.isDown = word === "down";
      this.#repository.isStalled = word === "stalled";
      this.#repository.isSlow = word === "slow";
    } else if (event === "await") await this.#awaitActivation(word === "unanswered");
    else if (event === "recover") await this.#recover(word);
    else if (!(await super.happen(step))) return false;
    if (event === "new-leader") this.#repository.changeLeader();
    return true;
  }

  override callNode(nodeId: string, call: EngineCall, signal: AbortSignal): Promise<EngineReply> {
    const host = present(this.hostOf(nodeId), nodeId);
    return this.#commands.serve(host, call) ?? super.callNode(nodeId, call, signal);
  }

  override activated(activation: Activation): void {
    const job = this.#stagedBy.get(activation.staging);
    if (job === undefined) super.activated(activation);
    else this.restores.activated(job, activation);
  }

  protected override moved(slot: string, target: VolumeHost, written: readonly TaskMount[]): void {
    super.moved(slot, target, written);
    this.restores.moved(
      written.map(({ stream }) => stream),
      target.name,
    );
  }

  begun(job: RepositoryJob): void {
    this.#job = job;
    this.#current = this.oracle.listLatest();
    this.#reading = undefined;
    this.#begunAt = this.swarm.now;
    if (job.kind === "restore" && !this.#openHosts.has(job.restore.id))
      this.#openHosts.set(job.restore.id, this.hosts.filter(isOpen));
  }

  /** Rule: a backup has data that was current at some time while it ran. */
  saved(job: RepositoryJob, data: string): void {
    if (this.#reading === undefined || job.kind !== "save") return;
    const { host, source } = this.#reading;
    // Two stacks can write to one directory, and each backup is judged by its own stack's writes.
    const writes = historyOf(this.oracle.find(data));
    const stack = job.key.replace(/_.*/, "");
    const last = writes.find(({ stream }) => stream.startsWith(`${stack}:`)) ?? writes[0];
    this.#reading = undefined;
    this.#savedCount += 1;
    const current = this.#current.filter(({ stream }) => stream === (last?.stream ?? source));
    const isCurrent =
      last !== undefined && (current.includes(last) || last.changedAt >= this.#begunAt);
    if (!isCurrent && current.length > 0 && isPromised(source))
      throw new DataViolation(
        "backup",
        `${job.key} has saved outdated ${source} from ${host.name}`,
      );
  }

  loaded(_: RepositoryJob, { snapshotId }: BackupFile, data: string): string {
    const saved = this.oracle.find(data);
    const { id: backupId = "" } =
      this.#repository.catalog.complete.find(({ files }) =>
        files.some((it) => it.snapshotId === snapshotId),
      ) ?? {};
    return saved ? data.replace(saved.text, this.restores.load({ backupId, saved }).text) : data;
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

  #watch(host: VolumeHost): void {
    host.node.before.export = ({ volume, query }) => {
      // The method `pause` exports a staging volume, which is named after the data.
      const name = volume.replace(/\.incoming-\w+$/, "");
      if (query.trailer !== undefined)
        this.#reading = { host, source: readRequestName(name) ?? name };
    };
    host.node.after.restore = ({ volume: source }, result) => {
      const job = this.#job;
      if (job?.kind !== "restore" || !("staging" in result)) return;
      this.#stagedBy.set(result.staging, job);
      this.stops.uses(job.key, { source, stream: placeOf(host.name, source) }, host.name);
    };
  }

  #checkUnchanged(step: string): void {
    const [, , name = ""] = step.split(" ");
    if (!step.includes("--as") && this.restores.hasChangedData(name))
      throw new DataViolation("unchanged", `the failed restore has changed the data of ${name}`);
  }

  /** Rule: after a restore, the restored replicas are placed, whatever has become of their old nodes. */
  async #checkRuns(name: string, printed: string): Promise<void> {
    const restore = findRecord(this.view, restoreRecords, name);
    const isHeld = [...listRecords(this.view, restoreRecords).values()].some(
      ({ heldVolumes }) => heldVolumes.length > 0,
    );
    const wasOpen = (host: VolumeHost) => this.#openHosts.get(restore?.id ?? "")?.includes(host);
    const isHealthy = this.hosts
      .filter(({ name: hostname }) => printed.includes(`is on ${hostname}`))
      .every((host) => host.isConnected && (isOpen(host) || !wasOpen(host)));
    if (restore?.phase !== "done" || isHeld || !isHealthy) return;
    await this.wait(5000);
    this.restores.checkStarted(restore);
    for (const task of this.view.find("task", { by: "service", serviceId: restore.serviceId })) {
      const isRestored =
        !printed.includes("is not in the backup") && mountsOf(task).every((it) => it.isWritable);
      if (task.desiredState === "RUNNING" && task.status.state === "PENDING" && isRestored)
        throw new DataViolation("runs again", `${name}.${task.slot}: ${task.status.err}`);
    }
  }

  /** Requests the restores that a recovery would, for comma-separated services. */
  async #recover(names: string): Promise<void> {
    this.swarm.write((tx) => {
      for (const name of splitList(names)) {
        const service = present(tx.find("service", { by: "name", name })[0], name);
        const held = { heldVolumes: listAllVolumes(tx, service), isIncomplete: true };
        const request = { id: name, serviceId: service.id, isRecovery: true };
        putRecord(tx, restoreRecords, name, { ...newRestore, ...held, ...request });
      }
      return succeed(undefined);
    });
    await this.wait(30_000);
  }

  /** Lets the next fault fall into the replacement of the volumes, and optionally before the node's response. */
  async #awaitActivation(isUnanswered: boolean): Promise<void> {
    const [{ link }, { swapCount: before }] = [this.#repository, this.restores];
    link.delaysResponses = isUnanswered;
    for (
      let left = isUnanswered ? 60 : 30;
      left > 0 && this.restores.swapCount === before;
      left -= 1
    )
      await this.wait(1000);
    link.delaysResponses = false;
  }
}

function isOpen({ unavailableAt }: VolumeHost): boolean {
  return unavailableAt !== Number.POSITIVE_INFINITY;
}
