// Restores one service. The data is first loaded into staging volumes while the service keeps running, so a failure up to
// that point changes nothing. Then the volumes' users are stopped, and the staging volumes replace the real ones.
import type { BackupEntry, Service, Task } from "@swarmkit/proto/types";
import { isTerminal, taskName } from "@swarmkit/spec";
import {
  isRestoreActive,
  type RestoreRecord,
  restoreRecords,
  statusRecords,
} from "@swarmkit/spec/backups";
import { slotKey, type VolumeInspection } from "@swarmkit/spec/local-data";
import { toMarker } from "@swarmkit/spec/records";
import { toArchivePath } from "../../../core/backups/backup-plan.ts";
import { listHistory } from "../../../core/backups/lineage.ts";
import { describeMissing, omitSuperseded } from "../../../core/backups/recovered-volumes.ts";
import type { RestoreJob } from "../../../core/backups/repository-planner.ts";
import {
  describeLease,
  planRestore,
  type RestorePlan,
  type SlotTarget,
} from "../../../core/backups/restore-plan.ts";
import {
  adviseOnLoader,
  describeReplacement,
  findLoaderTask,
  findVolumeUser,
  holdVolumes,
  listAbandoned,
  planMarkers,
  recordRestored,
  removeLoader,
  selectLoaded,
  startLoader,
} from "../../../core/backups/restore-steps.ts";
import { refuse, succeed } from "../../../core/lib/outcome.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { VolumeCheckpoint } from "../../../core/local-data/volume-request.ts";
import { inForce } from "../../../core/records/in-force.ts";
import { changeRecord, findRecord } from "../../../core/records/records.ts";
import { isNodeLost, mayRun } from "../../../core/records/task-liveness.ts";
import type { ReadView, WriteTransaction } from "../../../core/store/types.ts";
import { messageOf } from "../../base/message-of.ts";
import { pause } from "../../base/pause.ts";
import { unwrap } from "../../base/refusal-error.ts";
import { type JobContext, removeStaged, volumesOn } from "./job-context.ts";
import { TaskCommand } from "./task-command.ts";

const progressIntervalMs: Millis = 1000;
/** For a node that the restore can do without. */
const answerMsMax: Millis = 10_000;
const pollMs: Millis = 200;
/** For a task to start, which includes pulling its image, or to stop. */
const taskMsMax: Millis = 10 * 60_000;
/**
 * The wait before each attempt to load a dump. A database initializes an empty volume first, and may pass its health check
 * while it does. A failed attempt may have loaded a part, so the next one starts from new volumes.
 */
const loadDelaysMs: readonly Millis[] = [10_000, 30_000, 90_000];

export class RestoreRun {
  readonly #context: JobContext;
  readonly #job: RestoreJob;
  readonly #abort: AbortController;
  /** The staging volumes of each slot, by the volumes that they will replace. */
  readonly #staged = new Map<number, Map<string, string>>();
  /** By staging volume, the size of its archive, unless that has no files. */
  readonly #sizes = new Map<string, number>();
  readonly #notes: string[] = [];
  #loadedBytes = 0;

  /** Aborting `abort` aborts the context's signal. */
  constructor(context: JobContext, job: RestoreJob, abort: AbortController) {
    this.#context = context;
    this.#job = job;
    this.#abort = abort;
  }

  async run(): Promise<void> {
    const { key, restore } = this.#job;
    const begun: SlotTarget[] = [];
    void this.#reportProgress();
    try {
      await this.#change({ phase: "loading", loadedBytes: 0, notes: "" });
      const backup = await this.#findBackup();
      await this.#waitWhile((view) => describeLease(view, restore));
      const plan = await this.#write((tx, service) => {
        changeRecord(tx, restoreRecords, key, { savedAt: backup.timeMs });
        return planRestore({ view: tx, service, restore }, backup);
      }).then(unwrap);
      const slots: SlotTarget[] = [];
      for (const target of plan.slots) {
        begun.push(target);
        slots.push(await this.#load(target));
      }
      await this.#replace({ ...plan, slots });
      const missing = await this.#write(describeMissing);
      if (missing !== undefined) throw new Error(missing);
    } finally {
      for (const target of begun)
        await removeStaged(
          volumesOn(this.#context, target),
          target.volumes.map(({ name }) => name),
        );
    }
  }

  async #findBackup(): Promise<BackupEntry> {
    const { key, restore } = this.#job;
    const catalog = await this.#context.restic.list();
    const { backupId } = restore;
    const backup = backupId
      ? catalog.complete.find(({ id }) => id === backupId)
      : listHistory(this.#context.store.view(), catalog).findLast(({ service }) => service === key);
    if (backup !== undefined && backup.method !== "swarm") return backup;
    throw new Error(backupId ? `backup ${backupId} does not exist` : "the service has no backup");
  }

  /** Returns the target with the volumes that are to be replaced. */
  async #load(target: SlotTarget): Promise<SlotTarget> {
    if (target.load === undefined) return await this.#stage(target).then(() => target);
    let lastError = "";
    for (const delayMs of loadDelaysMs) {
      await this.#stage(target);
      const { error, since } = await this.#runLoader(target, target.load, delayMs);
      if (error === undefined) return await this.#selectChanged(target, since);
      await this.#change({ error });
      lastError = error;
    }
    throw new Error(lastError);
  }

  async #selectChanged(target: SlotTarget, since: number): Promise<SlotTarget> {
    const { signal } = this.#context;
    const staged = this.#staged.get(target.slot) ?? new Map<string, string>();
    const changed: string[] = [];
    for (const [name, volume] of staged) {
      const call = { volume, operation: "changes", query: `since=${since}` } as const;
      let bytes = 0;
      for await (const paths of volumesOn(this.#context, target).stream(call, signal))
        bytes += paths.length;
      if (bytes > 0) changed.push(name);
      else this.#notes.push(`volume ${name} is not in the backup`);
    }
    return unwrap(await this.#write((tx, service) => selectLoaded(tx, service, target, changed)));
  }

  async #stage(target: SlotTarget): Promise<void> {
    const { restic, signal } = this.#context;
    const node = volumesOn(this.#context, target);
    const staged = new Map<string, string>();
    this.#staged.set(target.slot, staged);
    for (const { name: volume, archive } of target.volumes) {
      const bytesBefore = this.#loadedBytes;
      const source = archive && {
        query: `archive&${new URLSearchParams({ idShift: archive.idShift })}`,
        body: this.#count(restic.read(archive)),
      };
      const call = { volume, operation: "restore", ...source } as const;
      const { staging } = await node.ask<{ staging: string }>(call, signal).catch((error) => {
        throw signal.aborted ? signal.reason : error;
      });
      staged.set(volume, staging);
      const inspect = { volume: staging, operation: "inspect" } as const;
      if (archive && (await node.ask<VolumeInspection>(inspect, signal)).hasFiles)
        this.#sizes.set(staging, this.#loadedBytes - bytesBefore);
    }
  }

  /** Returns the command's error, and when it began by the node's clock. Other failures are thrown, because another attempt would not help. */
  async #runLoader(
    target: SlotTarget,
    { dump, words }: NonNullable<SlotTarget["load"]>,
    delayMs: Millis,
  ): Promise<{ readonly error: string | undefined; readonly since: number }> {
    const { callNode, clock, ids, restic, signal, store } = this.#context;
    const loader = {
      id: ids(),
      staged: this.#staged.get(target.slot) ?? new Map(),
      now: clock.now(),
    };
    await this.#write((tx, service) => startLoader(tx, service, target, loader));
    const findTask = (): Task | undefined => findLoaderTask(store.view(), loader.id);
    const isStarting = (): string | undefined => {
      const { state = "NEW", err = "" } = findTask()?.status ?? {};
      if (isTerminal(state))
        throw new Error(
          `the service does not start on empty volumes: ${err || state}${adviseOnLoader(findTask())}`,
        );
      if (isNodeLost(store.view().get("node", target.nodeId)))
        throw new Error(`${target.hostname} is down`);
      return state === "RUNNING"
        ? undefined
        : `the task that loads the data is ${state} ${err}`.trim();
    };
    await this.#waitWhile(isStarting, () => adviseOnLoader(findTask()));
    await pause(clock, delayMs, signal);
    await this.#waitWhile(isStarting);
    const task = findTask() as Task;
    const [volume = ""] = loader.staged.values();
    const node = volumesOn(this.#context, target);
    const { seconds: since } = await node.ask<VolumeCheckpoint>(
      { volume, operation: "checkpoint" },
      signal,
    );
    const command = new TaskCommand({ callNode, task, words, signal, view: () => store.view() });
    const error = await command
      .load(this.#count(restic.read(dump)))
      .then(() => undefined, messageOf);
    // A program that keeps its data in memory saves it when it stops, so it must not have crashed.
    isStarting();
    await this.#write((tx) => removeLoader(tx, this.#job.key));
    await this.#waitWhile((view) => {
      const stopping = findTask();
      return stopping && mayRun(view, stopping)
        ? "the task that has loaded the data is still running"
        : undefined;
    });
    return { error, since };
  }

  async #replace(loaded: RestorePlan): Promise<void> {
    const { ids, signal } = this.#context;
    const { key } = this.#job;
    const { plan, abandoned } = await this.#write((tx, service) => {
      holdVolumes(tx, key, loaded);
      const plan = omitSuperseded(tx, service, loaded);
      return { plan, abandoned: listAbandoned(tx, service, plan) };
    });
    await this.#waitWhile((view) => {
      const user = findVolumeUser(view, plan);
      return user && `task ${taskName(user)} has not stopped`;
    });
    // Fails, before anything is replaced, if a container that the swarm does not manage uses a volume.
    for (const target of plan.slots) {
      for (const { name: volume } of target.volumes)
        await volumesOn(this.#context, target).ask({ volume, operation: "unused" }, signal);
    }
    // Such a container on another node keeps its files, but its writes no longer reach the service.
    for (const copy of abandoned) {
      const risk = `a container may keep using the previous data of volume ${copy.name}`;
      const limited = AbortSignal.any([signal, AbortSignal.timeout(answerMsMax)]);
      await volumesOn(this.#context, copy)
        .ask({ volume: copy.name, operation: "unused" }, limited)
        .catch((error) => this.#notes.push(`${risk} on ${messageOf(error)}`));
    }
    const markers = await this.#write((tx, service) => {
      changeRecord(tx, restoreRecords, key, { isIncomplete: true });
      this.#notes.push(...plan.notes, ...describeReplacement(tx, service, plan));
      return planMarkers(tx, service, plan, ids);
    });
    const notes = this.#notes;
    // The next backup is compared with what has been restored.
    const sizes: Record<string, number | undefined> = {};
    for (const [target, copies] of markers) {
      for (const copy of copies) {
        const staging = this.#staged.get(target.slot)?.get(copy.name) ?? "";
        sizes[toArchivePath(slotKey(key, target.slot), copy.name)] = this.#sizes.get(staging);
        const query = String(
          new URLSearchParams({ staging, marker: JSON.stringify(toMarker(copy)) }),
        );
        const call = { volume: copy.name, operation: "activate", query } as const;
        const { keptAs } = await volumesOn(this.#context, target).ask<{ keptAs?: string }>(
          call,
          signal,
        );
        const kept = keptAs === undefined ? "" : `, and its previous data is in volume ${keptAs}`;
        notes.push(`volume ${copy.name} is on ${target.hostname}${kept}`);
      }
      await this.#write((tx, service) => {
        recordRestored(tx, service, target, copies);
        changeRecord(tx, statusRecords, key, { sizes: JSON.stringify(sizes) });
        changeRecord(tx, restoreRecords, key, { notes: notes.join("\n") });
      });
    }
  }

  /** A failure of restic aborts the restore, so that the node's complaint about its input does not hide the cause. */
  async *#count(data: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    try {
      for await (const chunk of data) {
        this.#loadedBytes += chunk.length;
        yield chunk;
      }
    } catch (error) {
      this.#abort.abort(error);
      throw error;
    }
  }

  /** Also notices that the restore has been canceled. */
  async #reportProgress(): Promise<void> {
    const { clock, signal } = this.#context;
    while (!signal.aborted) {
      await pause(clock, progressIntervalMs, signal);
      await this.#change({ loadedBytes: this.#loadedBytes }).catch((error) =>
        this.#abort.abort(error),
      );
    }
  }

  /** `describe` returns what is still missing. */
  async #waitWhile(
    describe: (view: ReadView) => string | undefined,
    advise = (): string => "",
  ): Promise<void> {
    const { clock, signal, store } = this.#context;
    const endAt = clock.now() + taskMsMax;
    for (let missing = describe(store.view()); missing; missing = describe(store.view())) {
      if (clock.now() > endAt)
        throw new Error(`${missing} after ${taskMsMax / 60_000} minutes${advise()}`);
      await pause(clock, pollMs, signal);
      signal.throwIfAborted();
    }
  }

  async #change(changes: Partial<RestoreRecord>): Promise<void> {
    await this.#write((tx) => changeRecord(tx, restoreRecords, this.#job.key, changes));
  }

  /** Resolves when the change is committed. Throws if the restore has been canceled or its service removed. */
  async #write<T>(change: (tx: WriteTransaction, service: Service) => T): Promise<T> {
    const { signal, store } = this.#context;
    const { key, restore } = this.#job;
    signal.throwIfAborted();
    const outcome = await store.write((tx) => {
      const [record, service] = [
        findRecord(tx, restoreRecords, key),
        tx.get("service", restore.serviceId),
      ];
      if (record?.id !== restore.id || !isRestoreActive(record) || service === undefined)
        return refuse("aborted", "the restore was canceled");
      return succeed(change(tx, inForce(tx, service)));
    });
    return unwrap(outcome);
  }
}
