// Proves that a backup can be restored: loads it into scratch volumes, runs the verify command, and discards the result.
import type { BackupEntry, Service, Task } from "@swarmkit/proto/types";
import { splitCommand, swarmKey, verifyCommandPolicy } from "@swarmkit/spec/backups";
import { inForce } from "@swarmkit/spec/in-force";
import { readPolicy } from "@swarmkit/spec/policies";
import { type BackupOutcome, findStatus } from "../../../core/backups/backup-status.ts";
import { listDistinctFiles, listWarnings } from "../../../core/backups/catalog.ts";
import { listHistory } from "../../../core/backups/lineage.ts";
import {
  findLoaderTask,
  type Loader,
  unchangedError,
} from "../../../core/backups/restores/restore-dumps.ts";
import type { Fill, Load } from "../../../core/backups/restores/restore-types.ts";
import {
  isOwnBackup,
  type VerifyJob,
  type VerifyOutcome,
} from "../../../core/backups/verification.ts";
import {
  listWantedPaths,
  planVerification,
  removeVerifiers,
  toVerifierSpec,
} from "../../../core/backups/verify-loader.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { scratchPrefix } from "../../../core/local-data/volume-request.ts";
import { createJob } from "../../../core/releases/runs.ts";
import { pause } from "../../base/pause.ts";
import { unwrap } from "../../base/refusal-error.ts";
import { BackupLoader } from "./backup-loader.ts";
import {
  commit,
  imagesFile,
  type JobContext,
  removeStaged,
  toJobError,
  volumesOn,
} from "./job-context.ts";
import { verifyImages } from "./restore-images.ts";
import { TaskCommand } from "./task-command.ts";

const renewalIntervalMs: Millis = 250;
const answerMsMax: Millis = 30_000;
/** A higher status means that the command could not be run, or was killed. */
const ownExitStatusMax = 125;

export class VerifyRun {
  readonly #context: JobContext;
  readonly #job: VerifyJob;
  readonly #abort: AbortController;
  readonly #loader: BackupLoader;
  #loaderId = "";
  #savedAt: Millis = 0;
  #isRejected = false;

  constructor(context: JobContext, job: VerifyJob, abort: AbortController) {
    this.#context = context;
    this.#job = job;
    this.#abort = abort;
    this.#loader = new BackupLoader(context, abort, {
      start: (target, loader) => this.#start(target, loader),
      stop: () => commit(context, removeVerifiers),
      check: (task) => this.#check(task),
    });
  }

  async run(): Promise<VerifyOutcome> {
    const backup = await this.#findBackup();
    return await this.#verify(backup).catch((error: unknown) => {
      if (!this.#isRejected || this.#context.signal.aborted) throw error;
      return { error: toJobError(error), failedId: backup.id };
    });
  }

  async #verify(backup: BackupEntry): Promise<BackupOutcome> {
    const { restic, store } = this.#context;
    this.#savedAt = backup.timeMs;
    const isSwarm = this.#job.key === swarmKey;
    const slots = isSwarm ? [] : unwrap(planVerification(store.view(), this.#service, backup));
    for (const target of slots) await this.#verifySlot(target);
    // restic authenticates what it reads, which is all that can be proven of the files that go into no volume.
    const loaded = [imagesFile, ...slots.flatMap(listFiles)];
    for (const file of listDistinctFiles(backup).filter(({ path }) => !loaded.includes(path)))
      for await (const _ of restic.read(file));
    await verifyImages(this.#context, backup);
    const warning = listWarnings(backup).join("; ");
    return { backupId: backup.id, savedAt: backup.timeMs, bytes: 0, sizes: {}, warning };
  }

  get #service(): Service {
    const view = this.#context.store.view();
    const service = view.get("service", this.#job.before.serviceId);
    if (service === undefined) throw new Error("the service has been removed");
    return inForce(view, service);
  }

  get #words(): readonly string[] {
    return splitCommand(readPolicy(verifyCommandPolicy, this.#service.spec));
  }

  /** A deployer's command must not get to see another service's data. */
  async #findBackup(): Promise<BackupEntry> {
    const { restic, store } = this.#context;
    const { before, key } = this.#job;
    const wanted = before.isRequested ? before.requestedId : "";
    const backup = listHistory(store.view(), await restic.list()).findLast(
      ({ id, service }) => service === key && ["", id].includes(wanted),
    );
    if (backup === undefined) throw new Error(`${key} has no backup ${wanted}`.trim());
    if (key === swarmKey || isOwnBackup(this.#service, backup)) return backup;
    const remedy = `save a new one, or test it with 'swarmctl backup restore ${key} --as COPY'`;
    throw new Error(
      `backup ${backup.id} is of an earlier service, which may have had another owner; ${remedy}`,
    );
  }

  async #verifySlot(planned: Load): Promise<void> {
    const { clock, ids, signal, store } = this.#context;
    // Staging under a volume's own name would remove the staging volumes of its move or backup.
    const lease = scratchPrefix + ids();
    const { dump, fills } = planned;
    const toScratch = <T extends Fill>(fill: T, index: number): T => ({
      ...fill,
      name: `${lease}.${index}`,
    });
    const standIns = dump?.standIns.map((it, index) => toScratch(it, fills.length + index)) ?? [];
    const target = { ...planned, fills: fills.map(toScratch), dump: dump && { ...dump, standIns } };
    const volumes = [...target.fills, ...standIns];
    const node = volumesOn(this.#context, target);
    const reserve = (bytes: number): Promise<unknown> =>
      node.ask({ volume: lease, operation: "scratch", query: { bytes } }, limit(signal));
    const { sizes } = findStatus(store.view(), this.#job.key);
    await reserve(listFiles(target).reduce((sum, path) => sum + (sizes[path] ?? 0), 0));
    let isOver = false;
    const renew = async (): Promise<void> => {
      while (!isOver && !signal.aborted)
        await Promise.all([reserve(0), pause(clock, renewalIntervalMs, signal)]);
    };
    renew().catch((error) => isOver || this.#abort.abort(error));
    try {
      const staged = await this.#loader.load(target);
      const emptied = staged.filter((it) => it.isEmptied);
      if (emptied.length > 0 && emptied.every((it) => it.isUnfilled || it.archive))
        throw new Error(unchangedError);
      if (target.dump === undefined && this.#words.length > 0)
        await this.#check(await this.#loader.startTask(target, staged));
    } catch (error) {
      throw signal.aborted ? signal.reason : error;
    } finally {
      isOver = true;
      // The planner and the node remove whatever this leaves.
      await Promise.allSettled([this.#kill(), commit(this.#context, removeVerifiers)]);
      await removeStaged(
        node,
        volumes.map(({ name }) => name),
      );
    }
  }

  async #start(target: Load, loader: Loader): Promise<void> {
    const { signal, store } = this.#context;
    const inertPaths: string[] = [];
    for (const volume of listWantedPaths(this.#service, target, loader))
      await volumesOn(this.#context, target)
        .ask({ volume, operation: "inert" }, limit(signal))
        .then(
          () => inertPaths.push(volume),
          () => undefined,
        );
    signal.throwIfAborted();
    const spec = toVerifierSpec(store.view(), this.#service, target, {
      ...loader,
      inertPaths,
      savedAt: this.#savedAt,
    });
    this.#loaderId = loader.id;
    await commit(this.#context, (tx) => createJob(tx, loader.id, spec, loader.now));
  }

  async #check(task: Task): Promise<void> {
    const words = this.#words;
    if (words.length === 0) return;
    const command = new TaskCommand(this.#context, task, words);
    await command.load([], "verify").catch((error: unknown) => {
      const { exitCode = 0 } = command;
      this.#isRejected = exitCode > 0 && exitCode <= ownExitStatusMax;
      throw error;
    });
  }

  /** A container could fill the disk during its stop grace period. */
  async #kill(): Promise<void> {
    const { callNode, store } = this.#context;
    const task = this.#loaderId === "" ? undefined : findLoaderTask(store.view(), this.#loaderId);
    if (!task?.status.container?.containerId) return;
    const path = `/containers/${task.status.container.containerId}/kill`;
    const { body } = await callNode(task.nodeId, { method: "POST", path, headers: {} }, limit());
    for await (const _ of body);
  }
}

function listFiles({ dump, fills }: Load): readonly string[] {
  return [dump?.file, ...fills.map((it) => (it.isEmptied ? undefined : it.archive))].flatMap(
    (it) => it?.path ?? [],
  );
}

function limit(...signals: readonly AbortSignal[]): AbortSignal {
  return AbortSignal.any([...signals, AbortSignal.timeout(answerMsMax)]);
}
