// Restores one service. The data is first loaded into staging volumes while the service keeps running, so a failure up to
// that point changes nothing. Then the volumes' users are stopped, and the staging volumes replace the real ones.

import type { BackupEntry, Service } from "@swarmkit/proto/types";
import { taskName } from "@swarmkit/spec";
import {
  isRestoreActive,
  type RestoreRecord,
  restoreRecords,
  statusRecords,
  toDumpPath,
} from "@swarmkit/spec/backups";
import { copyOn, listData, toData } from "@swarmkit/spec/data-model";
import { findVersionFor, inForce } from "@swarmkit/spec/in-force";
import { slotKey, slotOfService } from "@swarmkit/spec/local-data";
import { toMarker, toNumberMap } from "@swarmkit/spec/records";
import { formatRestoreCommand, nodeName } from "@swarmkit/spec/text";
import { toArchivePath } from "../../../core/backups/backup-plan.ts";
import { listWarnings } from "../../../core/backups/catalog.ts";
import { findCheck } from "../../../core/backups/check-job.ts";
import { findLineage, listHistory } from "../../../core/backups/lineage.ts";
import {
  describeMissing,
  listNewerCopies,
  type NewerCopy,
  omitSuperseded,
} from "../../../core/backups/recovered-volumes.ts";
import type { RestoreJob } from "../../../core/backups/repository-planner.ts";
import {
  describeLease,
  planRestore,
  type RestorePlan,
  type SlotTarget,
} from "../../../core/backups/restore-plan.ts";
import {
  describeReplacement,
  holdVolumes,
  listAbandoned,
  listGuardedPaths,
  planMarkers,
  recordRestored,
  removeLoader,
  selectLoaded,
  startLoader,
} from "../../../core/backups/restore-steps.ts";
import { isPath } from "../../../core/backups/saved-paths.ts";
import {
  describeSharingRefusal,
  listCommonNames,
  listSharingConflicts,
  omitUnloadedPaths,
  type Sharers,
  sortByPrecedence,
} from "../../../core/backups/shared-restore.ts";
import { refuse, succeed } from "../../../core/lib/outcome.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { findHeldTask } from "../../../core/local-data/restore-holds.ts";
import { changeRecord, findRecord } from "../../../core/records/records.ts";
import type { WriteTransaction } from "../../../core/store/types.ts";
import { messageOf } from "../../base/message-of.ts";
import { pause } from "../../base/pause.ts";
import { unwrap } from "../../base/refusal-error.ts";
import { BackupLoader, waitWhile } from "./backup-loader.ts";
import { type JobContext, removeStaged, volumesOn } from "./job-context.ts";
import { groupSharers, inspectOn, selectSharing } from "./shared-directories.ts";

const progressIntervalMs: Millis = 1000;
/** For a node that the restore can do without. */
const answerMsMax: Millis = 10_000;

export class RestoreRun {
  readonly #context: JobContext;
  readonly #job: RestoreJob;
  readonly #abort: AbortController;
  readonly #loader: BackupLoader;
  readonly #notes: string[] = [];

  /** Aborting `abort` aborts the context's signal. */
  constructor(context: JobContext, job: RestoreJob, abort: AbortController) {
    this.#context = context;
    this.#job = job;
    this.#abort = abort;
    this.#loader = new BackupLoader(context, abort, {
      start: (target, loader) =>
        this.#write((tx, service) => startLoader(tx, service, target, loader)),
      stop: () => this.#write((tx) => removeLoader(tx, job.key)),
      warn: (warning) => this.#notes.push(warning),
      attemptFailed: (error) => this.#change({ error }),
    });
  }

  async run(): Promise<void> {
    const { key, restore } = this.#job;
    const begun: SlotTarget[] = [];
    void this.#reportProgress();
    try {
      await this.#change({ phase: "loading", loadedBytes: 0, notes: "" });
      const backup = await this.#findBackup();
      this.#notes.push(...listWarnings(backup));
      await waitWhile(this.#context, (view) => describeLease(view, restore));
      const plan = await this.#write((tx, service) => {
        changeRecord(tx, restoreRecords, key, { savedAt: backup.timeMs });
        return planRestore({ view: tx, service, restore }, backup);
      }).then(unwrap);
      for (const target of plan.slots) await this.#protectProduction(target);
      const ordered = sortByPrecedence(plan.slots, backup);
      const groups = await groupSharers(this.#context, ordered, listCommonNames);
      this.#checkSharing(groups);
      const slots: SlotTarget[] = [];
      for (const [target, sharers] of groups) {
        begun.push(target);
        slots.push(await this.#load(target), ...sharers);
      }
      await this.#replace({ ...plan, slots: omitUnloadedPaths(slots) }, backup);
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
    if (backup !== undefined && findCheck(this.#context.store.view()).lostIds.includes(backup.id))
      throw new Error(
        `backup ${backup.id} is lost, because the repository is damaged; choose another one from 'swarmctl backup ls ${backup.service}' with --id`,
      );
    if (backup !== undefined && backup.method !== "swarm") return backup;
    throw new Error(backupId ? `backup ${backupId} does not exist` : "the service has no backup");
  }

  get #forcedCommand(): string {
    const { key, restore } = this.#job;
    const { backupId, command } = restore;
    const flags = [backupId && `--id ${backupId}`, command && "--command COMMAND", "--force"];
    return [formatRestoreCommand(key, restore), ...flags.filter(Boolean)].join(" ");
  }

  async #protectProduction(target: SlotTarget): Promise<void> {
    const { restore } = this.#job;
    const view = this.#context.store.view();
    const service = view.get("service", restore.serviceId);
    for (const path of service ? listGuardedPaths(view, inForce(view, service), target) : [])
      if ((await inspectOn(this.#context, target, path)).hasFiles)
        throw new Error(
          `this is a drill, and ${path} on ${target.hostname} has files that may be production's; unmount the share and repeat the recovery; if the files can be replaced, run '${this.#forcedCommand}'`,
        );
  }

  #checkSharing(groups: Sharers): void {
    const conflicts = listSharingConflicts(groups, findLineage(this.#context.store.view()).isDrill);
    if (conflicts.length > 0 && !this.#job.restore.isForced)
      throw new Error(describeSharingRefusal(this.#forcedCommand, conflicts));
    for (const { what, result } of conflicts)
      this.#notes.push(`${what}, so the restore has left ${result}`);
  }

  /** Adds the plan's nodes that have those copies through a share. */
  async #findNewerCopies({ slots }: RestorePlan): Promise<readonly NewerCopy[]> {
    const view = this.#context.store.view();
    const loaded = listNewerCopies(view, this.#job.restore.serviceId);
    const copies = [...loaded];
    for (const copy of loaded.filter(isPath)) {
      const node = view.get("node", copy.nodeId);
      if (node?.status.state !== "READY") continue;
      const others = slots.filter(
        ({ nodeId, volumes }) =>
          volumes.some(({ name }) => name === copy.name) &&
          !copies.some((it) => it.name === copy.name && it.nodeId === nodeId),
      );
      const place = { nodeId: node.id, hostname: nodeName(node) };
      for (const { nodeId } of await selectSharing(this.#context, copy.name, place, others))
        copies.push({ ...copy, nodeId });
    }
    return copies;
  }

  /** Returns the target with the volumes that are to be replaced. */
  async #load(target: SlotTarget): Promise<SlotTarget> {
    const changed = await this.#loader.load(target);
    if (target.load === undefined) return target;
    for (const { name } of target.volumes)
      if (!changed.includes(name)) this.#notes.push(`volume ${name} is not in the backup`);
    return unwrap(await this.#write((tx, service) => selectLoaded(tx, service, target, changed)));
  }

  async #replace(loaded: RestorePlan, { files }: BackupEntry): Promise<void> {
    const { ids, signal } = this.#context;
    const { key } = this.#job;
    const plan = omitSuperseded(loaded, await this.#findNewerCopies(loaded));
    const abandoned = await this.#write((tx, service) => {
      const targets = loaded.slots.flatMap(({ nodeId, volumes }) =>
        volumes.map(({ name }) => copyOn(tx, toData(name), nodeId)),
      );
      holdVolumes(tx, service, targets);
      return listAbandoned(tx, service, plan);
    });
    await waitWhile(this.#context, (view) => {
      const user = findHeldTask(view, findRecord(view, restoreRecords, key) ?? this.#job.restore);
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
      for (const { slot, volumes } of plan.slots) {
        const mounted = listData(
          slotOfService(findVersionFor(tx, service, { slot, nodeId: "" }), slot),
        );
        const dropped = volumes.find(
          ({ name }) => !mounted.some((it) => it.name === name && it.isWritable),
        );
        if (dropped) throw new Error(`the service no longer writes to volume ${dropped.name}`);
      }
      changeRecord(tx, restoreRecords, key, { isIncomplete: true });
      this.#notes.push(...plan.notes, ...describeReplacement(tx, service, plan));
      return planMarkers(tx, service, plan, ids);
    });
    const notes = this.#notes;
    // The next backup is compared with what has been restored.
    const sizes: Record<string, number | undefined> = {};
    for (const [target, copies] of markers) {
      sizes[toDumpPath(slotKey(key, target.slot))] =
        target.load && this.#loader.sizes.get(target.load.dump.path);
      for (const copy of copies) {
        const staging = this.#loader.staged.get(target.slot)?.get(copy.name);
        // An earlier slot has filled the directory that this one shares.
        if (staging === undefined) continue;
        const { archive } = target.volumes.find(({ name }) => name === copy.name) ?? {};
        const sharers = files.filter((it) => it !== archive && it.path === archive?.path);
        for (const { slot } of [target, ...sharers])
          sizes[toArchivePath(slotKey(key, slot), copy.name)] = this.#loader.sizes.get(staging);
        const query = { staging, marker: toMarker(copy) };
        const call = { volume: copy.name, operation: "activate", query } as const;
        const { keptAs } = await volumesOn(this.#context, target).ask(call, signal);
        const kept = keptAs === undefined ? "" : `, and its previous data is in volume ${keptAs}`;
        notes.push(`volume ${copy.name} is on ${target.hostname}${kept}`);
      }
      await this.#write((tx, service) => {
        recordRestored(tx, service, target, copies);
        changeRecord(tx, statusRecords, key, { sizes: toNumberMap(sizes) });
        changeRecord(tx, restoreRecords, key, { notes: notes.join("\n") });
      });
    }
  }

  /** Also notices that the restore has been canceled. */
  async #reportProgress(): Promise<void> {
    const { clock, signal } = this.#context;
    while (!signal.aborted) {
      await pause(clock, progressIntervalMs, signal);
      await this.#change({ loadedBytes: this.#loader.loadedBytes }).catch((error) =>
        this.#abort.abort(error),
      );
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
      const record = findRecord(tx, restoreRecords, key);
      const service = tx.get("service", restore.serviceId);
      if (record?.id !== restore.id || !isRestoreActive(record) || service === undefined)
        return refuse("aborted", "the restore was canceled");
      return succeed(change(tx, inForce(tx, service)));
    });
    return unwrap(outcome);
  }
}
